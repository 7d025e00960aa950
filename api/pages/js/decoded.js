// Decodes a picture file once, for all its codes and its previews. Pages run this in their worker. The
// Go package internal/media/picture takes the same steps.
import { newCanvas, normalised, ofPixels, pixelsOf } from "./iscc.js";
import { uprightPicture } from "./upright.js";

/** @typedef {import("./iscc.js").Grey} Grey */
/** @typedef {{data: Uint8Array | Uint8ClampedArray, width: number, height: number}} Pixels upright, as RGBA */
/** @typedef {Blob | Pixels} Source a file, or a picture that a program has decoded itself */
/** @typedef {(from: number, rows: number) => Uint8ClampedArray} Strips returns some rows on white, as RGBA */
/**
 * @typedef {object} Decoded
 * @property {Grey} [whole] the picture with its border, as detail codes see it
 * @property {Grey} [cropped] the picture without a plain border, as content codes see it
 * @property {ImageBitmap} [preview] the picture in colour
 */

const MAX_PIXELS = 128_000_000;
/** The largest canvas on an iPhone. */
const MAX_CANVAS_PIXELS = 4096 * 4096;
const STRIP = 128;
/** How many pixels a reduced picture keeps on its shorter side. */
const LEAST_SIDE = 640;
/** The most pixels on a preview's longer side. */
const PREVIEW_SIDE = 900;

/** A PNG of coloured blocks, and its code at half the size, at which it ends in the middle of the second strip. */
const KNOWN_PICTURE =
  "iVBORw0KGgoAAAANSUhEUgAAAEAAAAGYAgMAAACPHQy7AAAADFBMVEUUFFrIHh4ovkb65qBL9xJMAAAAiklEQVR42u3YQRLAIAhDUS7pJbkk" +
  "BaLdZ/+ZaatvnUFsnK7MquiqygwAsKG2zhYAeKAw9SI6TvMAgAmvpjltZwIAAyZO2syhtgEDAAP0UZwy91gDAANmMVs1pI4UAFgwfWk2E6t/" +
  "UgIAAzRc63IPAC68a1ncqRoAPFCQxDdjAGDA+8Go463fAODAB6CMUhBLpN5PAAAAAElFTkSuQmCC";
const KNOWN_CODE = "ISCC:EED67DMEH2GSNAD53YMAQ7A2JQANVDOEH2GSNEL5NQMQS7I3JUA7XWI";
/** Some browsers add faint noise to a canvas, which may change so many letters of a code. */
const HARMLESS_LETTERS = 8;

/**
 * Fills a row with the grey values of the pixels from a first one on, by BT.601. Red is the lowest byte.
 * @param {Uint8ClampedArray} row @param {Int32Array} pixels @param {number} first
 */
function greyRow(row, pixels, first) {
  for (let x = 0; x < row.length; x++) {
    const pixel = pixels[first + x];
    row[x] = (19595 * (pixel & 255) + 38470 * ((pixel >> 8) & 255) + 7471 * ((pixel >> 16) & 255) + 32768) >> 16;
  }
}

/**
 * Returns the bits of a pixel that this browser's canvases report faithfully. Some resist fingerprinting
 * by flipping the lowest bits of a few pixels, which would leave no border plain.
 */
function faithfulBits() {
  const context = newCanvas(STRIP, STRIP);
  context.fillRect(0, 0, STRIP, STRIP + 1);
  return new Int32Array(pixelsOf(context).buffer).reduce((bits, white) => bits & white);
}

/**
 * Returns the range of a row's pixels without the border at its ends.
 * @param {Int32Array} row @param {number} border @param {number} bits those that count in each pixel
 */
function insideBorder(row, border, bits) {
  let start = 0;
  let end = row.length;
  while (end > 0 && (row[end - 1] & bits) === border) end--;
  while (start < end && (row[start] & bits) === border) start++;
  return { start, end };
}

/** Returns a reader of strips, because phones have small canvases. @param {ImageBitmap} picture @returns {Strips} */
function stripsOfBitmap(picture) {
  const { width } = picture;
  const context = newCanvas(width, STRIP);
  return (from, rows) => {
    context.fillRect(0, 0, width, STRIP + 1);
    context.drawImage(picture, 0, from, width, rows, 0, 0, width, rows);
    return pixelsOf(context);
  };
}

/** @param {Pixels} picture @returns {Strips} */
function stripsOfPixels({ data, width }) {
  const strip = new Uint8ClampedArray(4 * width * STRIP);
  return (from, rows) => {
    strip.set(data.subarray(4 * width * from, 4 * width * (from + rows)));
    for (let alpha = 3; alpha < strip.length; alpha += 4) {
      if (strip[alpha] === 255) continue;
      for (let i = alpha - 3; i < alpha; i++) strip[i] = 255 - ((255 - strip[i]) * strip[alpha]) / 255;
      strip[alpha] = 255;
    }
    return strip;
  };
}

/**
 * Puts a picture on white and cuts off its plain border. The result is null if it has only one colour.
 * @param {ImageBitmap | Pixels} picture
 * @returns {Grey | null}
 */
function greyOf(picture) {
  const { width, height } = picture;
  const values = new Uint8ClampedArray(width * height);
  const strips = "data" in picture ? stripsOfPixels(picture) : stripsOfBitmap(picture);
  const bits = "data" in picture ? ~0 : faithfulBits();
  let [left, right, top, bottom] = [width, 0, height, 0];
  let border;
  for (let from = 0; from < height; from += STRIP) {
    const rows = Math.min(STRIP, height - from); // WebKit loses a strip that overhangs the picture
    const pixels = new Int32Array(strips(from, rows).buffer);
    border ??= pixels[0] & bits;
    for (let y = from, i = 0; y < from + rows; y++, i += width) {
      greyRow(values.subarray(y * width, (y + 1) * width), pixels, i);
      const { start, end } = insideBorder(pixels.subarray(i, i + width), border, bits);
      if (end === 0) continue;
      left = Math.min(left, start);
      right = Math.max(right, end);
      top = Math.min(top, y);
      bottom = y + 1;
    }
  }
  return right ? { values, width: right - left, height: bottom - top, first: top * width + left, down: width } : null;
}

/** @param {Uint8ClampedArray} row @param {Grey} grey @param {number} y @param {number} factor */
function reduceRow(row, { values, first, down }, y, factor) {
  const share = 1 / (factor * factor);
  for (let x = 0, corner = first + y * factor * down; x < row.length; x++, corner += factor) {
    let sum = 0;
    for (let i = 0, at = corner; i < factor; i++, at += down) {
      for (let j = 0; j < factor; j++) sum += values[at + j];
    }
    row[x] = (sum * share + 0.5) | 0;
  }
}

/** Divides a large picture's sides by a whole factor. @param {Grey} grey @returns {Grey} */
function reduce(grey) {
  const factor = Math.floor(Math.min(grey.width, grey.height) / LEAST_SIDE);
  if (factor < 2) return grey;
  const width = Math.floor(grey.width / factor);
  const height = Math.floor(grey.height / factor);
  const values = new Uint8ClampedArray(width * height);
  for (let y = 0; y < height; y++) reduceRow(values.subarray(y * width, (y + 1) * width), grey, y, factor);
  return { values, width, height, first: 0, down: width };
}

/** @param {ImageBitmap | Pixels} picture @returns {Decoded} */
function greysOf(picture) {
  const grey = greyOf(picture);
  if (!grey) return {};
  const { width, height } = picture;
  const whole = reduce({ values: grey.values, width, height, first: 0, down: width });
  return { whole, cropped: grey.width === width && grey.height === height ? whole : reduce(grey) };
}

/**
 * Returns a picture at another scale, with its sides rounded down. At exactly a half, every browser gives
 * the mean of four pixels.
 * @param {ImageBitmap} picture @param {number} scale
 */
function scaled(picture, scale) {
  const [width, height] = [picture.width * scale, picture.height * scale];
  const canvas = new OffscreenCanvas(Math.max(Math.floor(width), 1), Math.max(Math.floor(height), 1));
  const context = /** @type {OffscreenCanvasRenderingContext2D} */ (
    canvas.getContext("2d", { willReadFrequently: true })
  );
  context.imageSmoothingQuality = scale < 0.5 ? "medium" : "low";
  context.drawImage(picture, 0, 0, width, height);
  return canvas.transferToImageBitmap();
}

/**
 * Has the browser halve a large picture until it is small, which is much faster than reading every pixel.
 * The result may be the picture itself, which stays open.
 * @param {ImageBitmap} picture
 */
function halved(picture) {
  if (picture.width * picture.height > 4 * MAX_CANVAS_PIXELS) return picture;
  let small = picture;
  while (Math.min(small.width, small.height) >= 2 * LEAST_SIDE) {
    const larger = small;
    small = scaled(larger, 0.5);
    if (larger !== picture) larger.close();
  }
  return small;
}

async function checkKnownPicture() {
  const bytes = Uint8Array.from(atob(KNOWN_PICTURE), (letter) => letter.charCodeAt(0));
  const picture = await uprightPicture(new Blob([bytes], { type: "image/png" }));
  const { cropped } = greysOf(scaled(picture, 0.5));
  const code = cropped ? ofPixels(normalised(cropped)) : "";
  return [...KNOWN_CODE].filter((letter, i) => letter !== code[i]).length <= HARMLESS_LETTERS;
}

/** @type {Promise<boolean> | undefined} */
let checked;

/**
 * Reports whether this browser gives a known picture its known code. If it does not, no picture gets
 * any code, because wrong codes would mislead readers and stay in a signer's log.
 */
export function drawsCorrectly() {
  checked ??= checkKnownPicture().catch(() => false);
  return checked;
}

/** @param {Source} file @returns {Promise<Decoded>} */
async function decode(file) {
  if ("data" in file) return file.data.length === 4 * file.width * file.height ? greysOf(file) : {};
  if (file.size > MAX_PIXELS || /^(video|audio)/.test(file.type)) return {}; // it would be read into memory
  const picture = await uprightPicture(file).catch(async () => {
    const { withEnding } = await import("./ending.js");
    return uprightPicture(await withEnding(file, MAX_PIXELS));
  });
  let small = picture;
  try {
    if (picture.width * picture.height > MAX_PIXELS) return {};
    small = halved(picture);
    const preview = scaled(small, Math.min(PREVIEW_SIDE / Math.max(small.width, small.height), 1));
    if (!(await drawsCorrectly())) return { preview };
    const greys = greysOf(small);
    // Only the full picture shows exactly where a border ends.
    const needsEveryPixel = small !== picture && greys.cropped !== greys.whole;
    return { ...(needsEveryPixel ? greysOf(picture) : greys), preview };
  } finally {
    small.close();
    picture.close();
  }
}

/** @type {WeakMap<Source, Promise<Decoded>>} */
const known = new WeakMap();

/**
 * Returns the picture in a file, which must not be changed. The result is empty if this browser cannot
 * read the file. It has only a preview if the picture is blank, or if the browser draws incorrectly.
 * @param {Source} file @returns {Promise<Decoded>}
 */
export function decoded(file) {
  const picture = known.get(file) ?? decode(file).catch(() => ({}));
  known.set(file, picture);
  return picture;
}
