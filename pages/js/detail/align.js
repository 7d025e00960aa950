// Refining a guess to a small fraction of a cell, by the method of Gauss and Newton.
import { missOf, signOf } from "./code.js";
import { measure, PER_CELL, visible } from "./measure.js";
import { clamp } from "./plane.js";

/** @typedef {import("./code.js").Code} Code */
/** @typedef {import("./measure.js").Measures} Measures */
/** @typedef {import("./plane.js").Box} Box */
/** @typedef {import("./plane.js").Plane} Plane */
/** @typedef {{across: Float64Array, down: Float64Array}} Slopes */

const UNKNOWNS = 5;
const MAX_STEPS = 10;
const COARSE_STEPS = 3;
const NUDGE = 0.05;
const LONGEST_MOVE = 0.7;
const SETTLED = 0.004;

/** Solves linear equations whose matrix is positive definite. @param {Float64Array[]} system */
function solve(system) {
  for (const [i, pivot] of system.entries()) {
    for (const row of system.filter((other) => other !== pivot)) {
      const factor = row[i] / pivot[i];
      for (let column = 0; column < row.length; column++) row[column] -= factor * pivot[column];
    }
  }
  return system.map((row, i) => row[UNKNOWNS] / row[i]);
}

/**
 * Returns the change of the frame and the contrast that removes most of the misses.
 * @param {Code} code @param {Measures} measures @param {Slopes} slopes @param {Uint8Array} seen
 * @param {number} gain @param {boolean} coarse
 */
function bestMove(code, { values, contrast }, { across, down }, seen, gain, coarse) {
  const BOLDNESS = 1.6;
  const terms = new Float64Array(UNKNOWNS + 1);
  const system = Array.from({ length: UNKNOWNS }, (_, row) => terms.map((_, column) => Number(row === column)));
  for (let i = 0; i < values.length; i += coarse ? PER_CELL : 1) {
    const cell = Math.floor(i / PER_CELL);
    const miss = missOf(code, i, gain * values[i]);
    if (miss === 0 || !seen[cell]) continue;
    const noise = 2 + 0.3 * contrast[cell];
    const weight = 1 / (miss * miss + noise * noise);
    terms[0] = across[i];
    terms[1] = down[i];
    terms[2] = (across[i] * (cell % code.columns)) / (code.columns - 1);
    terms[3] = (down[i] * Math.floor(cell / code.columns)) / (code.rows - 1);
    terms[4] = values[i];
    terms[5] = BOLDNESS * miss;
    for (let row = 0; row < UNKNOWNS; row++) {
      for (let column = 0; column <= UNKNOWNS; column++) system[row][column] += weight * terms[row] * terms[column];
    }
  }
  return solve(system);
}

/**
 * Returns how much each value changes for each cell that the frame moves.
 * @param {Code} code @param {Plane} grey @param {Box} frame @param {Measures} here @returns {Slopes}
 */
function slopesAt(code, grey, frame, here) {
  const nudge = (NUDGE * frame.width) / code.columns;
  /** @param {Box} moved */
  const towards = (moved) => measure(code, grey, moved).values.map((value, i) => (value - here.values[i]) / NUDGE);
  return { across: towards({ ...frame, x: frame.x + nudge }), down: towards({ ...frame, y: frame.y + nudge }) };
}

/** Says how well the sketch agrees, up to 1. @param {Code} code @param {Float64Array} values @param {Uint8Array} seen */
export function fitOf(code, values, seen) {
  let agreeing = 0;
  let marked = 1;
  for (let cell = 0; cell < seen.length; cell++) {
    const sign = seen[cell] * signOf(code, PER_CELL * cell);
    agreeing += values[PER_CELL * cell] < 0 ? -sign : sign;
    marked += Math.abs(sign);
  }
  return agreeing / marked;
}

/**
 * Returns the frame in which the copy agrees best with the code, and the factor that restores the contrast.
 * @param {Code} code @param {Plane} grey @param {Box} guess
 * @param {number} goal the fit that the coarse steps must exceed
 */
export function align(code, grey, guess, goal) {
  let frame = guess;
  let gain = 1;
  let slopes;
  let moved = 0;
  for (let step = 0; step < MAX_STEPS; step++) {
    const coarse = step < COARSE_STEPS;
    const measures = measure(code, grey, frame);
    const seen = visible(code, grey, frame);
    if (step === COARSE_STEPS && fitOf(code, measures.values, seen) <= goal) break;
    if (!slopes || moved > NUDGE) {
      slopes = slopesAt(code, grey, frame, measures);
      moved = 0;
    }
    const move = bestMove(code, measures, slopes, seen, gain, coarse);
    const cell = frame.width / code.columns;
    const [x, y, width, height] = move.map((part) => clamp(part, -LONGEST_MOVE, LONGEST_MOVE) * cell);
    frame = { x: frame.x + x, y: frame.y + y, width: frame.width + width, height: frame.height + height };
    const longest = Math.max(...move.slice(0, 4).map(Math.abs));
    moved += longest;
    if (coarse) continue;
    gain = clamp(gain + move[4], 0.8, 1.3);
    if (Math.max(longest, Math.abs(move[4])) < SETTLED) break;
  }
  return { frame, gain };
}
