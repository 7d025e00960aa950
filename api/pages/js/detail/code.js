// Writing and reading a detail code.
import { MAX_CELLS, measure, PER_CELL } from "./measure.js";
import { clamp, median, reduction, thinned } from "./plane.js";

/**
 * @typedef {object} Code
 * @property {number} columns
 * @property {number} rows
 * @property {number} aspect
 * @property {number} sketchUnit in grey levels
 * @property {Float64Array} low where the interval of each of the signer's values begins
 * @property {Float64Array} high where it ends
 */

/** How many pixels a cell's side needs, and how many cells must show something. */
export const LEAST_PIXELS = 3;
export const LEAST_DETAIL = 60;

const HEADER_BYTES = 6;
const LEAST_UNIT = 8;
const SKETCH_STEPS = [-0.7, 0.7];
const CHECK_STEPS = [-2.5, -1.23, -0.61, -0.3, 0.3, 0.61, 1.23, 2.5];

/** @param {number} columns @param {number} rows */
function isGrid(columns, rows) {
  const sides = Math.min(columns, rows) >= 12 && Math.max(columns, rows) <= 125;
  return sides && columns * rows > MAX_CELLS / 2 && columns * rows <= MAX_CELLS;
}

/** Returns the typical size of the values that are not flat, in quarters of a grey level. @param {Float64Array} values */
const unitOf = (values) =>
  Math.floor(clamp(4 * median([...values].map(Math.abs).filter((size) => size > 1)), LEAST_UNIT, 255));

/** @param {number} value @param {number[]} steps @param {number} unit */
const stepOf = (value, steps, unit) => steps.filter((step) => step < (4 * value) / unit).length;

/**
 * Returns the code of a picture with its borders, or null if it is too small, too narrow or too plain.
 * @param {import("./plane.js").Picture} picture
 */
export function encode(picture) {
  const cell = Math.sqrt((picture.width * picture.height) / MAX_CELLS);
  const columns = Math.max(Math.round(picture.width / cell), 1);
  const rows = Math.floor(MAX_CELLS / columns);
  if (cell < LEAST_PIXELS || !isGrid(columns, rows)) return null;
  const grey = thinned(picture, reduction(cell));
  const width = (grey.width * columns) / (columns + 1);
  const height = (grey.height * rows) / (rows + 1);
  const frame = { x: (grey.width - width) / 2, y: (grey.height - height) / 2, width, height };
  const { values } = measure({ columns, rows }, grey, frame);

  const sketchUnit = unitOf(values.filter((_, i) => i % PER_CELL === 0));
  const checkUnit = unitOf(values.filter((_, i) => i % PER_CELL !== 0));
  const aspect = Math.round(32768 + 4096 * Math.log(width / height));
  const data = [columns, rows, aspect >> 8, aspect & 0xff, sketchUnit, checkUnit];
  for (let i = 0; i < values.length; i += PER_CELL) {
    const checks = 9 * stepOf(values[i + 1], CHECK_STEPS, checkUnit) + stepOf(values[i + 2], CHECK_STEPS, checkUnit);
    data.push(81 * stepOf(values[i], SKETCH_STEPS, sketchUnit) + checks);
  }
  const bytes = Uint8Array.from(data);
  const code = parse(bytes);
  return code && probesOf(code).length >= LEAST_DETAIL ? bytes : null;
}

/** Returns null if the bytes are not a detail code. @param {Uint8Array} data @returns {Code | null} */
export function parse(data) {
  const [columns, rows, upper, lower, sketchUnit, checkUnit] = data;
  const cells = data.subarray(HEADER_BYTES);
  const aspect = Math.exp((256 * upper + lower - 32768) / 4096);
  const shape = (aspect * rows) / columns;
  if (!isGrid(columns, rows) || cells.length !== columns * rows || shape < 0.8 || shape > 1.25) return null;
  if (cells.some((cell) => cell >= 3 * 81) || Math.min(sketchUnit, checkUnit) < LEAST_UNIT) return null;
  const low = new Float64Array(PER_CELL * cells.length);
  const high = new Float64Array(low.length);
  /** @param {number} i @param {number} step @param {number[]} steps @param {number} unit */
  const place = (i, step, steps, unit) => {
    low[i] = ((steps[step - 1] ?? -Infinity) * unit) / 4;
    high[i] = ((steps[step] ?? Infinity) * unit) / 4;
  };
  for (const [i, cell] of cells.entries()) {
    place(PER_CELL * i, Math.floor(cell / 81), SKETCH_STEPS, sketchUnit);
    place(PER_CELL * i + 1, Math.floor(cell / 9) % 9, CHECK_STEPS, checkUnit);
    place(PER_CELL * i + 2, cell % 9, CHECK_STEPS, checkUnit);
  }
  return { columns, rows, aspect, sketchUnit: sketchUnit / 4, low, high };
}

/** Returns 1 or -1 if the signer's value was clearly above or below zero, and otherwise 0. @param {Code} code @param {number} i */
export const signOf = ({ low, high }, i) => Number(low[i] > 0) - Number(high[i] < 0);

/** Returns what must be added to a value to bring it into its interval. @param {Code} code @param {number} i @param {number} value */
export const missOf = ({ low, high }, i, value) => clamp(value, low[i], high[i]) - value;

/** Returns the inner cells that are darker or lighter than their neighbours, in a scattered order. @param {Code} code */
export function probesOf(code) {
  const PRIME = 1511;
  const STRIDE = 933;
  return Array.from({ length: PRIME }, (_, i) => (i * STRIDE) % PRIME).filter((cell) => {
    const x = cell % code.columns;
    const y = Math.floor(cell / code.columns);
    const inner = x > 0 && y > 0 && x < code.columns - 1 && y < code.rows - 1;
    return inner && signOf(code, PER_CELL * cell) !== 0;
  });
}
