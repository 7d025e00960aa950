// Grey values, and how they are scaled and blurred. The Go package internal/format/detail takes the
// same steps as the files in this folder, and explains them.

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

/** Returns the means of squares of factor by factor values. @param {Picture} picture @param {number} factor */
export function reduced({ values, width, height }, factor) {
  const out = newPlane(Math.floor(width / factor), Math.floor(height / factor));
  if (factor === 1) {
    out.values.set(values);
    return out;
  }
  const share = 1 / (factor * factor);
  for (let y = 0; y < out.height * factor; y++) {
    const row = Math.floor(y / factor) * out.width;
    for (let x = 0, from = y * width; x < out.width; x++) {
      let sum = 0;
      for (const end = from + factor; from < end; from++) sum += values[from];
      out.values[row + x] += sum * share;
    }
  }
  return out;
}

/** @param {Plane} plane */
export function mirror({ values, width, height }) {
  for (let y = 0; y < height; y++) values.subarray(y * width, (y + 1) * width).reverse();
}

/**
 * Returns the Gaussian weights of count samples along one axis of size pixels.
 * @param {number} count @param {number} start @param {number} length @param {number} size
 */
function kernels(count, start, length, size) {
  const SIGMA = 0.6;
  const step = length / count;
  const variance = Math.max(SIGMA * SIGMA * step * step - 0.15, 0.2);
  const reach = 3 * Math.sqrt(variance);
  const all = [];
  for (let i = 0; i < count; i++) {
    const at = clamp(start + (i + 0.5) * step - 0.5, 0, size - 1);
    const first = Math.max(Math.ceil(at - reach), 0) | 0;
    const weights = [];
    let total = 0;
    for (let pixel = first; pixel <= Math.min(at + reach, size - 1); pixel++) {
      const weight = Math.exp((-(pixel - at) * (pixel - at)) / (2 * variance));
      weights.push(weight);
      total += weight;
    }
    for (let j = 0; j < weights.length; j++) weights[j] /= total;
    all.push({ first, weights });
  }
  return all;
}

/**
 * Sets a line to the weighted sum of some rows. Most of a comparison's time goes here, so it takes four at once.
 * @param {Float64Array} line @param {Float64Array} values @param {{first: number, weights: number[]}} kernel
 */
function blendRows(line, values, { first, weights }) {
  const width = line.length;
  line.fill(0);
  let j = 0;
  for (; j + 4 <= weights.length; j += 4) {
    const [a, b, c, d] = [weights[j], weights[j + 1], weights[j + 2], weights[j + 3]];
    for (let x = 0, at = (first + j) * width; x < width; x++, at++) {
      line[x] += a * values[at] + b * values[at + width] + c * values[at + 2 * width] + d * values[at + 3 * width];
    }
  }
  for (; j < weights.length; j++) {
    for (let x = 0, at = (first + j) * width; x < width; x++, at++) line[x] += weights[j] * values[at];
  }
}

/**
 * Returns a part of a plane with another width and height.
 * @param {Plane} plane @param {Box} part @param {number} width @param {number} height
 */
export function sample(plane, part, width, height) {
  const out = newPlane(width, height);
  const line = new Float64Array(plane.width);
  const across = kernels(width, part.x, part.width, plane.width);
  const down = kernels(height, part.y, part.height, plane.height);
  for (let y = 0; y < height; y++) {
    blendRows(line, plane.values, down[y]);
    for (let x = 0; x < width; x++) {
      const { first, weights } = across[x];
      let sum = 0;
      for (let j = 0; j < weights.length; j++) sum += weights[j] * line[first + j];
      out.values[y * width + x] = sum;
    }
  }
  return out;
}

/** Returns the mean of each 3 by 3 values, with the edges repeated. @param {Plane} plane */
export function blurred({ values, width, height }) {
  const out = newPlane(width, height);
  for (let y = 0; y < height; y++) {
    const row = y * width;
    const above = y > 0 ? row - width : row;
    const below = y < height - 1 ? row + width : row;
    let here = values[above] + values[row] + values[below];
    let left = here;
    for (let x = 0; x < width; x++) {
      const next = x + 1 < width ? x + 1 : x;
      const right = values[above + next] + values[row + next] + values[below + next];
      out.values[row + x] = (left + here + right) / 9;
      left = here;
      here = right;
    }
  }
  return out;
}
