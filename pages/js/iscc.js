// The Image-Code of ISO 24138, with 256 bits. The steps, and their reasons, are those of the Go packages iscc and iscc/media.
import { uprightPicture } from "./upright.js";

const SIDE = 32, MAX_PIXELS = 128_000_000, STRIP = 128;

/** The DCT-II by Lee's method. @param {number[]} v @returns {number[]} */
function transform(v) {
  const n = v.length, half = v.slice(0, n / 2);
  if (n === 1) return v;
  const odd = transform(half.map((value, i) => (value - v[n - 1 - i]) / (2 * Math.cos((i + 0.5) * Math.PI / n))));
  return transform(half.map((value, i) => value + v[n - 1 - i])).flatMap((even, i) => [even, odd[i] + (odd[i + 1] ?? 0)]);
}

/** @template T @param {number} length @param {(i: number) => T} make */
const times = (length, make) => Array.from({ length }, (_, i) => make(i));

/** ofPixels gives the code of 32 by 32 grey values, or "" if they have no features. @param {ArrayLike<number>} grey */
export function ofPixels(grey) {
  const rows = times(SIDE, (y) => transform(times(SIDE, (x) => grey[y * SIDE + x]))), columns = times(9, (x) => transform(rows.map((row) => row[x])));
  const bits = times(4, (n) => {
    const block = times(64, (i) => columns[n % 2 + i % 8][(n >> 1) + (i >> 3)]), sorted = block.toSorted((a, b) => a - b);
    return block.map((value) => Number(value > (sorted[31] + sorted[32]) / 2));
  }).flat();
  if (bits.filter(Boolean).length < 64) return "";
  const header = "0010" + "0001" + "0000" + "0111"; // content, image, version 0, 256 bits
  return "ISCC:" + `${header}${bits.join("")}000`.replace(/.{5}/g, (five) => "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"[parseInt(five, 2)]);
}

/** @typedef {{values: Uint8ClampedArray, width: number, height: number, first: number, down: number}} Grey */

/** greyOf puts a picture on white, and crops its empty border. It draws strips: phones have small canvases. @param {ImageBitmap} picture */
function greyOf(picture) {
  const { width, height } = picture, values = new Uint8ClampedArray(width * height);
  const canvas = /** @type {OffscreenCanvasRenderingContext2D} */ (new OffscreenCanvas(width, STRIP + 1).getContext("2d", { willReadFrequently: true }));
  let left = width, right = 0, top = height, bottom = 0, border;
  canvas.fillStyle = "#fff";
  for (let from = 0; from < height; from += STRIP) {
    canvas.fillRect(0, 0, width, STRIP + 1);
    canvas.drawImage(picture, 0, from, width, STRIP, 0, 0, width, STRIP);
    const { data } = canvas.getImageData(0, 0, width, STRIP + 1), pixels = new Uint32Array(data.buffer);
    if (data.subarray(4 * width * STRIP).some((white) => white < 250)) throw new Error("this browser hides what a canvas shows");
    border ??= pixels[0];
    for (let y = from, i = 0; y < Math.min(from + STRIP, height); y++) {
      for (let x = 0; x < width; x++, i++) {
        values[y * width + x] = 19595 * data[4 * i] + 38470 * data[4 * i + 1] + 7471 * data[4 * i + 2] + 32768 >> 16;
        if (pixels[i] === border) continue;
        left = Math.min(left, x), right = Math.max(right, x + 1), top = Math.min(top, y), bottom = y + 1;
      }
    }
  }
  return right ? { values, width: right - left, height: bottom - top, first: top * width + left, down: width } : null;
}

/** @param {number} t */
const cubic = (t) => (t < 1 ? (1.5 * t - 2.5) * t * t + 1 : ((-0.5 * t + 2.5) * t - 4) * t + 2);

/** narrow resamples each row to 32 values, and makes it a column. @param {Grey} grey @returns {Grey} */
function narrow({ values, width, height, first, down }) {
  const out = new Uint8ClampedArray(SIDE * height), scale = width / SIDE, stretch = Math.max(scale, 1);
  for (let x = 0; x < SIDE; x++) {
    const centre = (x + 0.5) * scale, from = Math.max(Math.round(centre - 2 * stretch), 0), to = Math.min(Math.round(centre + 2 * stretch), width);
    const weights = times(to - from, (i) => cubic(Math.abs(from + i + 0.5 - centre) / stretch)), total = weights.reduce((a, b) => a + b);
    for (let y = 0; y < height; y++) {
      let sum = 0;
      for (let i = 0, at = first + y * down + from; i < weights.length; i++) sum += weights[i] * values[at + i];
      out[x * height + y] = Math.round(sum / total);
    }
  }
  return { values: out, width: height, height: SIDE, first: 0, down: height };
}

/** imageCode gives "" for what this browser cannot read as a picture. @param {Blob} file */
export async function imageCode(file) {
  if (file.size > MAX_PIXELS || /^(video|audio)/.test(file.type)) return ""; // it would be read into memory
  let picture;
  try {
    picture = await uprightPicture(file);
    const grey = picture.width * picture.height <= MAX_PIXELS && greyOf(picture);
    return grey ? ofPixels(narrow(narrow(grey)).values) : "";
  } catch {
    return "";
  } finally {
    picture?.close();
  }
}
