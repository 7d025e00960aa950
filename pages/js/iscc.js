// The Image-Code of ISO 24138, with 256 bits. The Go packages iscc and iscc/media take the same
// steps, and explain them.
import { uprightPicture } from "./upright.js";

/** The width and the height of a normalised picture. */
export const SIDE = 32;
const MAX_PIXELS = 128_000_000;
const STRIP = 128;

/**
 * A view of grey values, in which the value of x, y is at first + x + y * down.
 * @typedef {{values: Uint8ClampedArray, width: number, height: number, first: number, down: number}} Grey
 */

/** @template T @param {number} length @param {(i: number) => T} make */
export const times = (length, make) => Array.from({ length }, (_, i) => make(i));

/** The divisors of each step of the transform, by the number of its values. */
const DIVISORS = times(SIDE + 1, (n) => times(n >> 1, (i) => 2 * Math.cos(((i + 0.5) * Math.PI) / n)));

/** The DCT-II by Lee's method. @param {number[]} v @returns {number[]} */
function transform(v) {
  const n = v.length;
  if (n === 1) return v;
  const even = [];
  const odd = [];
  for (let i = 0; i < n / 2; i++) {
    even.push(v[i] + v[n - 1 - i]);
    odd.push((v[i] - v[n - 1 - i]) / DIVISORS[n][i]);
  }
  const evens = transform(even);
  const odds = transform(odd);
  const result = [];
  for (let i = 0; i < n / 2; i++) result.push(evens[i], odds[i] + (odds[i + 1] ?? 0));
  return result;
}

/**
 * Returns the 256 bits of 32 by 32 grey values, or no bits if the picture has no features.
 * @param {ArrayLike<number>} grey
 */
export function bitsOf(grey) {
  const rows = times(SIDE, (y) => transform(times(SIDE, (x) => grey[y * SIDE + x])));
  const columns = times(9, (x) => transform(rows.map((row) => row[x])));
  const bits = times(4, (n) => {
    const block = times(64, (i) => columns[(n % 2) + (i % 8)][(n >> 1) + (i >> 3)]);
    const sorted = block.toSorted((a, b) => a - b);
    return block.map((value) => Number(value > (sorted[31] + sorted[32]) / 2));
  }).flat();
  return bits.filter(Boolean).length < 64 ? [] : bits;
}

/** Returns the code that has these bits, or "" if there are none. @param {number[]} bits */
export function textOf(bits) {
  if (bits.length === 0) return "";
  const header = "0010" + "0001" + "0000" + "0111"; // content, image, version 0, 256 bits
  const letterOf = (/** @type {string} */ five) => "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"[Number.parseInt(five, 2)];
  return `ISCC:${`${header}${bits.join("")}000`.replace(/.{5}/g, letterOf)}`;
}

/** Returns the code of 32 by 32 grey values, or "" if they have no features. @param {ArrayLike<number>} grey */
export const ofPixels = (grey) => textOf(bitsOf(grey));

/** Returns the grey value of a canvas's pixel, by BT.601. @param {Uint8ClampedArray} data @param {number} i */
export const greyAt = (data, i) =>
  (19595 * data[4 * i] + 38470 * data[4 * i + 1] + 7471 * data[4 * i + 2] + 32768) >> 16;

/**
 * Returns the pixels in the first rows of a canvas whose remaining row was filled with white. It
 * throws if that row comes back as noise, which is how some browsers resist fingerprinting.
 * @param {OffscreenCanvasRenderingContext2D} context
 */
export function pixelsOf(context) {
  const { width, height } = context.canvas;
  const { data } = context.getImageData(0, 0, width, height);
  if (data.subarray(4 * width * (height - 1)).some((white) => white < 250)) {
    throw new Error("this browser hides what a canvas shows");
  }
  return data;
}

/** Returns a canvas for pixelsOf, which paints in white. @param {number} width @param {number} rows */
export function newCanvas(width, rows) {
  const canvas = new OffscreenCanvas(width, rows + 1);
  const context = /** @type {OffscreenCanvasRenderingContext2D} */ (
    canvas.getContext("2d", { willReadFrequently: true })
  );
  context.fillStyle = "#fff";
  return context;
}

/** Fills a row with the grey values of the pixels from a first one on. @param {Uint8ClampedArray} row @param {Uint8ClampedArray} data @param {number} first */
function greyRow(row, data, first) {
  for (let x = 0; x < row.length; x++) row[x] = greyAt(data, first + x);
}

/** Returns the range of a row's pixels without the border at its ends. @param {Int32Array} row @param {number} border */
function insideBorder(row, border) {
  let start = 0;
  let end = row.length;
  while (end > 0 && row[end - 1] === border) end--;
  while (start < end && row[start] === border) start++;
  return { start, end };
}

/**
 * Puts a picture on white and cuts off its plain border. It draws strips, because phones have small
 * canvases. The result is null if the picture has only one colour.
 * @param {ImageBitmap} picture
 * @returns {Grey | null}
 */
function greyOf(picture) {
  const { width, height } = picture;
  const values = new Uint8ClampedArray(width * height);
  const context = newCanvas(width, STRIP);
  let [left, right, top, bottom] = [width, 0, height, 0];
  let border;
  for (let from = 0; from < height; from += STRIP) {
    context.fillRect(0, 0, width, STRIP + 1);
    const rows = Math.min(STRIP, height - from); // WebKit loses a strip that overhangs the picture
    context.drawImage(picture, 0, from, width, rows, 0, 0, width, rows);
    const data = pixelsOf(context);
    const pixels = new Int32Array(data.buffer);
    border ??= pixels[0];
    for (let y = from, i = 0; y < from + rows; y++, i += width) {
      greyRow(values.subarray(y * width, (y + 1) * width), data, i);
      const { start, end } = insideBorder(pixels.subarray(i, i + width), border);
      if (end === 0) continue;
      left = Math.min(left, start);
      right = Math.max(right, end);
      top = Math.min(top, y);
      bottom = y + 1;
    }
  }
  return right ? { values, width: right - left, height: bottom - top, first: top * width + left, down: width } : null;
}

/** The kernel of Catmull and Rom, from 0 to 2. @param {number} t */
const cubic = (t) => (t < 1 ? (1.5 * t - 2.5) * t * t + 1 : ((-0.5 * t + 2.5) * t - 4) * t + 2);

/**
 * Scales each row to n values and makes it a column, so two calls scale a picture in both directions.
 * @param {Grey} grey
 * @param {number} n
 * @param {number[]} [margins] the shares of the width to leave out on the left and on the right
 * @returns {Grey}
 */
export function resample({ values, width, height, first, down }, n, [before, after] = [0, 0]) {
  const out = new Uint8ClampedArray(n * height);
  const [left, right] = [before * width, (1 - after) * width];
  const scale = (right - left) / n;
  const stretch = Math.max(scale, 1);
  for (let x = 0; x < n; x++) {
    const centre = left + (x + 0.5) * scale;
    const from = Math.round(Math.max(centre - 2 * stretch, left));
    const to = Math.round(Math.min(centre + 2 * stretch, right));
    const weights = times(to - from, (i) => cubic(Math.abs(from + i + 0.5 - centre) / stretch));
    const total = weights.reduce((a, b) => a + b);
    for (let y = 0; y < height; y++) {
      let sum = 0;
      for (let i = 0, at = first + y * down + from; i < weights.length; i++) sum += weights[i] * values[at + i];
      out[x * height + y] = Math.round(sum / total);
    }
  }
  return { values: out, width: height, height: n, first: 0, down: height };
}

/** Returns the 32 by 32 values of which a picture's code is made. @param {Grey} grey */
export const normalised = (grey) => resample(resample(grey, SIDE), SIDE).values;

/**
 * Returns the picture in a file as its code sees it, or null if this browser cannot read it as one.
 * @param {Blob} file
 */
export async function readGrey(file) {
  if (file.size > MAX_PIXELS || /^(video|audio)/.test(file.type)) return null; // it would be read into memory
  let picture;
  try {
    picture = await uprightPicture(file);
    return picture.width * picture.height <= MAX_PIXELS ? greyOf(picture) : null;
  } catch {
    return null;
  } finally {
    picture?.close();
  }
}

/** Returns the code of a picture, or "" if this browser cannot read the file as one. @param {Blob} file */
export async function imageCode(file) {
  const grey = await readGrey(file);
  return grey ? ofPixels(normalised(grey)) : "";
}
