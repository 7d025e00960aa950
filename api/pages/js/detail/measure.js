// What each cell of a grid shows.
import { blurred, reduced, sample } from "./plane.js";

/** @typedef {import("./plane.js").Box} Box */
/** @typedef {import("./plane.js").Plane} Plane */
/** @typedef {{columns: number, rows: number}} Grid */
/** @typedef {{values: Float64Array, contrast: Float64Array}} Measures */

export const MAX_CELLS = 1500;
/** The values of a cell are the sketch and two checks. */
export const PER_CELL = 3;
/** The samples along a cell's side. */
export const FINE = 3;

/** Each cell has 18 bits, which are the signs of its two checks. */
export const PATTERNS = new Int32Array(MAX_CELLS);
for (let state = 0x9e3779b9 | 0, count = 0; count < MAX_CELLS; ) {
  state ^= state << 13;
  state ^= state >>> 17;
  state ^= state << 5;
  const differing = ((state ^ (state >>> 9)) & 0x1ff).toString(2).replaceAll("0", "").length;
  if (differing === 4 || differing === 5) PATTERNS[count++] = state;
}

/**
 * Lays the grid over a frame, which may reach beyond the picture.
 * @param {Grid} grid @param {Plane} grey @param {Box} frame @returns {Measures}
 */
export function measure({ columns, rows }, grey, frame) {
  const samples = sample(grey, frame, FINE * columns, FINE * rows);
  const smooth = blurred(blurred(blurred(samples)));
  const means = reduced(samples, FINE);
  const around = blurred(means);
  const values = new Float64Array(PER_CELL * columns * rows);
  const contrast = new Float64Array(columns * rows);
  for (let cell = 0; cell < contrast.length; cell++) {
    const corner = FINE * (Math.floor(cell / columns) * samples.width + (cell % columns));
    let signs = PATTERNS[cell];
    let first = 0;
    let second = 0;
    let energy = 0;
    for (let y = 0; y < FINE; y++) {
      for (let x = 0, at = corner + y * samples.width; x < FINE; x++, at++, signs >>= 1) {
        const band = samples.values[at] - smooth.values[at];
        first += band * ((signs & 1) * 2 - 1);
        second += band * (((signs >> 9) & 1) * 2 - 1);
        energy += band * band;
      }
    }
    values[PER_CELL * cell] = means.values[cell] - around.values[cell];
    values[PER_CELL * cell + 1] = first / FINE;
    values[PER_CELL * cell + 2] = second / FINE;
    contrast[cell] = Math.sqrt(energy) / FINE;
  }
  return { values, contrast };
}

/** Estimates only the sketch, from one sample for each cell. @type {typeof measure} */
export function measureSketch({ columns, rows }, grey, frame) {
  const SIGMA = 0.33;
  const means = sample(grey, frame, columns, rows, SIGMA);
  const around = blurred(means).values;
  const values = new Float64Array(PER_CELL * around.length);
  const contrast = new Float64Array(around.length);
  for (let cell = 0; cell < around.length; cell++) {
    values[PER_CELL * cell] = means.values[cell] - around[cell];
    contrast[cell] = Math.abs(values[PER_CELL * cell]);
  }
  return { values, contrast };
}

/** @param {number} count @param {number} start @param {number} length @param {number} size */
function inside(count, start, length, size) {
  const MARGIN = 0.8; // of a cell
  const cell = length / count;
  return Uint8Array.from({ length: count }, (_, i) => {
    const first = Math.max(i - 1, 0) + 0.5 - MARGIN;
    const last = Math.min(i + 1, count - 1) + 0.5 + MARGIN;
    return Number(start + first * cell > 0 && start + last * cell < size);
  });
}

/**
 * Returns 1 for each cell that lies inside the picture together with all its neighbours, apart from
 * three at each corner, and otherwise 0.
 * @param {Grid} grid @param {Plane} grey @param {Box} frame
 */
export function visible({ columns, rows }, grey, frame) {
  const across = inside(columns, frame.x, frame.width, grey.width);
  const down = inside(rows, frame.y, frame.height, grey.height);
  const seen = new Uint8Array(columns * rows);
  for (let y = 0; y < rows; y++) {
    const corner = Math.max(2 - Math.min(y, rows - 1 - y), 0);
    if (down[y]) seen.set(across.subarray(corner, columns - corner), y * columns + corner);
  }
  return seen;
}
