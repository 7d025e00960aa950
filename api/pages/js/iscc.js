// The Image-Code of ISO 24138, with 256 bits. The Go packages iscc and internal/media/likeness take
// the same steps, and explain them.

/** The width and the height of a normalised picture. */
export const SIDE = 32;

/**
 * A view of grey values, in which the value of x, y is at first + x + y * down.
 * @typedef {{values: Uint8ClampedArray, width: number, height: number, first: number, down: number}} Grey
 */

/** @template T @param {number} length @param {(i: number) => T} make */
export function times(length, make) {
  const all = [];
  for (let i = 0; i < length; i++) all.push(make(i));
  return all;
}

/** The divisors of each step of the transform, by the number of its values. */
const DIVISORS = times(SIDE + 1, (n) => times(n >> 1, (i) => 2 * Math.cos(((i + 0.5) * Math.PI) / n)));

/**
 * The DCT-II by Lee's method, of n values from a first one on. It overwrites them, and the same part of spare.
 * @param {Float64Array} v @param {Float64Array} spare @param {number} first @param {number} n
 */
function transform(v, spare, first, n) {
  if (n === 1) return;
  const half = n >> 1;
  const odds = first + half;
  for (let i = 0; i < half; i++) {
    spare[first + i] = v[first + i] + v[first + n - 1 - i];
    spare[odds + i] = (v[first + i] - v[first + n - 1 - i]) / DIVISORS[n][i];
  }
  transform(spare, v, first, half);
  transform(spare, v, odds, half);
  for (let i = 0; i < half; i++) {
    v[first + 2 * i] = spare[first + i];
    v[first + 2 * i + 1] = spare[odds + i] + (i + 1 < half ? spare[odds + i + 1] : 0);
  }
}

/**
 * Returns the 256 bits of 32 by 32 grey values, or no bits if the picture has no features.
 * @param {ArrayLike<number>} grey
 */
export function bitsOf(grey) {
  const rows = new Float64Array(grey);
  const spare = new Float64Array(SIDE * SIDE);
  for (let y = 0; y < SIDE; y++) transform(rows, spare, y * SIDE, SIDE);
  const columns = new Float64Array(9 * SIDE);
  for (let x = 0; x < 9; x++) {
    for (let y = 0; y < SIDE; y++) columns[x * SIDE + y] = rows[y * SIDE + x];
    transform(columns, spare, x * SIDE, SIDE);
  }
  const bits = [];
  const block = new Float64Array(64);
  for (let n = 0; n < 4; n++) {
    for (let i = 0; i < 64; i++) block[i] = columns[((n % 2) + (i % 8)) * SIDE + (n >> 1) + (i >> 3)];
    const sorted = block.toSorted();
    for (const value of block) bits.push(Number(value > (sorted[31] + sorted[32]) / 2));
  }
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

/** The kernel of Catmull and Rom, from 0 to 2. @param {number} t */
const cubic = (t) => (t < 1 ? (1.5 * t - 2.5) * t * t + 1 : ((-0.5 * t + 2.5) * t - 4) * t + 2);

/**
 * Writes the weighted sums of four rows from y on, or of as many as there are. Summing them side by
 * side keeps the processor busy.
 * @param {Uint8ClampedArray} out @param {Grey} grey @param {number} y
 * @param {{from: number, weights: Float64Array, total: number}[]} kernels
 */
function weighRows(out, { values, height, first, down }, y, kernels) {
  const second = Math.min(1, height - 1 - y);
  const third = Math.min(2, height - 1 - y);
  const fourth = Math.min(3, height - 1 - y);
  for (let x = 0, to = y; x < kernels.length; x++, to += height) {
    const { from, weights, total } = kernels[x];
    let a = 0;
    let b = 0;
    let c = 0;
    let d = 0;
    for (let i = 0, at = first + y * down + from; i < weights.length; i++, at++) {
      const weight = weights[i];
      a += weight * values[at];
      b += weight * values[at + second * down];
      c += weight * values[at + third * down];
      d += weight * values[at + fourth * down];
    }
    out[to] = (a / total + 0.5) | 0;
    out[to + second] = (b / total + 0.5) | 0;
    out[to + third] = (c / total + 0.5) | 0;
    out[to + fourth] = (d / total + 0.5) | 0;
  }
}

/**
 * Scales each row to n values and makes it a column, so two calls scale a picture in both directions.
 * @param {Grey} grey
 * @param {number} n
 * @param {number[]} [margins] the shares of the width to leave out on the left and on the right
 * @returns {Grey}
 */
export function resample(grey, n, [before, after] = [0, 0]) {
  const { width, height } = grey;
  const out = new Uint8ClampedArray(n * height);
  const [left, right] = [before * width, (1 - after) * width];
  const scale = (right - left) / n;
  const stretch = Math.max(scale, 1);
  const kernels = times(n, (x) => {
    const centre = left + (x + 0.5) * scale;
    const from = Math.round(Math.max(centre - 2 * stretch, left));
    const to = Math.round(Math.min(centre + 2 * stretch, right));
    const weights = new Float64Array(to - from);
    let total = 0;
    for (let i = 0; i < weights.length; i++) {
      weights[i] = cubic(Math.abs(from + i + 0.5 - centre) / stretch);
      total += weights[i];
    }
    return { from, weights, total };
  });
  for (let y = 0; y < height; y += 4) weighRows(out, grey, y, kernels);
  return { values: out, width: height, height: n, first: 0, down: height };
}

/** Returns the 32 by 32 values of which a picture's code is made. @param {Grey} grey */
export const normalised = (grey) => resample(resample(grey, SIDE), SIDE).values;
