// Grey values, and how they are scaled and blurred. The Go package internal/media/detail takes the
// same steps as the files in this folder, and explains them.
//
// A page usually compares only once, so the time until the browser has optimised the code matters. That
// is why the inner loops are small functions of their own, which work on one row.

/** @typedef {{x: number, y: number, width: number, height: number}} Box */
/** @typedef {{values: Float64Array, width: number, height: number}} Plane */
/** @typedef {{values: ArrayLike<number>, width: number, height: number}} Picture */

/** @param {number} value @param {number} least @param {number} most */
export const clamp = (value, least, most) => Math.min(Math.max(value, least), most);

/** Sorts the values, and returns 0 if there are none. @param {number[]} values */
export const median = (values) => values.sort((a, b) => a - b)[values.length >> 1] ?? 0;

/** @param {Box} box @param {number} across @param {number} down @returns {Box} */
export const scaled = ({ x, y, width, height }, across, down) => ({
  x: x * across,
  y: y * down,
  width: width * across,
  height: height * down,
});

/** @param {number} width @param {number} height @returns {Plane} */
export const newPlane = (width, height) => ({ values: new Float64Array(width * height), width, height });

/** Returns the whole factor that leaves at least nine pixels to a cell's side. @param {number} cell */
export const reduction = (cell) => Math.max(Math.floor(cell / 9), 1);

/**
 * Adds one row of a picture to the means of its squares.
 * @param {Float64Array} line @param {ArrayLike<number>} values @param {number} first @param {number} factor
 */
function reduceRow(line, values, first, factor) {
  const share = 1 / (factor * factor);
  for (let x = 0, from = first; x < line.length; x++) {
    let sum = 0;
    for (const end = from + factor; from < end; from++) sum += values[from];
    line[x] += sum * share;
  }
}

/** @param {Plane} plane @param {number} y */
export const rowOf = ({ values, width }, y) => values.subarray(y * width, (y + 1) * width);

/** Returns the means of squares of factor by factor values. @param {Picture} picture @param {number} factor */
export function reduced({ values, width, height }, factor) {
  if (factor === 1)
    return { values: values instanceof Float64Array ? values : new Float64Array(values), width, height };
  const out = newPlane(Math.floor(width / factor), Math.floor(height / factor));
  for (let y = 0; y < out.height * factor; y++)
    reduceRow(rowOf(out, Math.floor(y / factor)), values, y * width, factor);
  return out;
}

/** @param {Plane} plane @returns {Plane} */
export function mirrorImage({ values, width, height }) {
  const out = { values: values.slice(), width, height };
  for (let y = 0; y < height; y++) rowOf(out, y).reverse();
  return out;
}

/**
 * Sample i is the weighted sum of the pixels from firsts[i] on. Its weights lie between starts[i] and starts[i + 1].
 * @typedef {{firsts: Int32Array, starts: Int32Array, weights: Float64Array}} Kernels
 */

/**
 * Returns the Gaussian weights of count samples along one axis of size pixels.
 * @param {number} count @param {number} start @param {number} length @param {number} size @param {number} sigma
 * @returns {Kernels}
 */
function kernels(count, start, length, size, sigma) {
  const step = length / count;
  const variance = Math.max(sigma * sigma * step * step - 0.15, 0.2);
  const reach = 3 * Math.sqrt(variance);
  const firsts = new Int32Array(count);
  const starts = new Int32Array(count + 1);
  const weights = new Float64Array(count * Math.min(Math.ceil(2 * reach + 1), size));
  for (let i = 0, end = 0; i < count; i++) {
    const at = clamp(start + (i + 0.5) * step - 0.5, 0, size - 1);
    const last = Math.min(at + reach, size - 1);
    firsts[i] = Math.max(Math.ceil(at - reach), 0);
    let total = 0;
    for (let pixel = firsts[i]; pixel <= last; pixel++, end++) {
      weights[end] = Math.exp((-(pixel - at) * (pixel - at)) / (2 * variance));
      total += weights[end];
    }
    for (let j = starts[i]; j < end; j++) weights[j] /= total;
    starts[i + 1] = end;
  }
  return { firsts, starts, weights };
}

/**
 * Adds four weighted rows to a line. Most of an alignment's time goes here.
 * @param {Float64Array} line @param {Float64Array} values @param {number} row @param {Float64Array} weights @param {number} j
 */
function addFourRows(line, values, row, weights, j) {
  const width = line.length;
  const a = weights[j];
  const b = weights[j + 1];
  const c = weights[j + 2];
  const d = weights[j + 3];
  for (let x = 0, at = row * width; x < width; x++, at++) {
    line[x] += a * values[at] + b * values[at + width] + c * values[at + 2 * width] + d * values[at + 3 * width];
  }
}

/** @param {Float64Array} line @param {Float64Array} values @param {number} row @param {number} weight */
function addRow(line, values, row, weight) {
  for (let x = 0, at = row * line.length; x < line.length; x++, at++) line[x] += weight * values[at];
}

/** @param {Float64Array} out @param {Float64Array} line @param {Kernels} across */
function sampleRow(out, line, { firsts, starts, weights }) {
  for (let x = 0, j = 0; x < out.length; x++) {
    let sum = 0;
    for (let at = firsts[x], end = starts[x + 1]; j < end; j++, at++) sum += weights[j] * line[at];
    out[x] = sum;
  }
}

/**
 * Returns a part of a plane with another width and height, blurred by sigma samples.
 * @param {Plane} plane @param {Box} part @param {number} width @param {number} height
 */
export function sample(plane, part, width, height, sigma = 0.6) {
  const out = newPlane(width, height);
  const line = new Float64Array(plane.width);
  const across = kernels(width, part.x, part.width, plane.width, sigma);
  const { firsts, starts, weights } = kernels(height, part.y, part.height, plane.height, sigma);
  for (let y = 0, j = 0; y < height; y++) {
    let row = firsts[y];
    line.fill(0);
    for (; j + 4 <= starts[y + 1]; j += 4, row += 4) addFourRows(line, plane.values, row, weights, j);
    for (; j < starts[y + 1]; j++, row++) addRow(line, plane.values, row, weights[j]);
    sampleRow(rowOf(out, y), line, across);
  }
  return out;
}

/** @param {Float64Array} out @param {Plane} plane @param {number} y */
function blurRow(out, { values, width, height }, y) {
  const row = y * width;
  const above = Math.max(y - 1, 0) * width;
  const below = Math.min(y + 1, height - 1) * width;
  let here = values[above] + values[row] + values[below];
  let left = here;
  for (let x = 0; x < width; x++) {
    const next = x + 1 < width ? x + 1 : x;
    const right = values[above + next] + values[row + next] + values[below + next];
    out[row + x] = (left + here + right) / 9;
    left = here;
    here = right;
  }
}

/** Returns the mean of each 3 by 3 values, with the edges repeated. @param {Plane} plane */
export function blurred(plane) {
  const out = newPlane(plane.width, plane.height);
  for (let y = 0; y < plane.height; y++) blurRow(out.values, plane, y);
  return out;
}

/** Reduces a picture by a whole factor, with a slight blur that prevents moiré. @param {Picture} picture @param {number} factor */
export function thinned(picture, factor) {
  const SIGMA = 0.5;
  const plane = reduced(picture, 1);
  if (factor === 1) return plane;
  const width = Math.floor(plane.width / factor);
  const height = Math.floor(plane.height / factor);
  return sample(plane, { x: 0, y: 0, width: width * factor, height: height * factor }, width, height, SIGMA);
}
