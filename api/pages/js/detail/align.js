// Refining a guess to a small fraction of a cell, by the method of Gauss and Newton.
import { missOf, signOf } from "./code.js";
import { measure, measureSketch, PER_CELL, visible } from "./measure.js";
import { clamp } from "./plane.js";

/** @typedef {import("./code.js").Code} Code */
/** @typedef {import("./measure.js").Measures} Measures */
/** @typedef {import("./plane.js").Box} Box */
/** @typedef {import("./plane.js").Plane} Plane */
/** @typedef {{across: Float64Array, down: Float64Array}} Slopes */
/** @typedef {Measures & {frame: Box, seen: Uint8Array, gain: number}} Alignment */

const UNKNOWNS = 5;
const COARSE_STEPS = 3;
const FINE_STEPS = 7;
const NUDGE = 0.05;
const STALE = 0.15;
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
 * @param {Code} code @param {Alignment} alignment @param {Slopes} slopes @param {boolean} coarse
 */
function bestMove(code, { values, contrast, seen, gain }, { across, down }, coarse) {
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
 * Returns how much each value changes for each cell that the frame moves. It overwrites the nudged values.
 * @param {Float64Array} here @param {Float64Array} nudged
 */
function slopesOf(here, nudged) {
  for (let i = 0; i < here.length; i++) nudged[i] = (nudged[i] - here[i]) / NUDGE;
  return nudged;
}

/** Says how well the sketch agrees, up to 1. @param {Code} code @param {Pick<Alignment, "values" | "seen">} cells */
export function fitOf(code, { values, seen }) {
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
 * Returns the frame in which the copy agrees best with the code, and what the copy shows there.
 * @param {Code} code @param {Plane} grey @param {Box} guess @param {boolean} coarse whether only the sketch is used
 */
export function align(code, grey, guess, coarse) {
  /** @param {Box} frame */
  const measureIn = (frame) => (coarse ? measureSketch : measure)(code, grey, frame);
  /** @param {Box} frame @param {number} gain @returns {Alignment} */
  const alignedIn = (frame, gain) => ({ ...measureIn(frame), frame, seen: visible(code, grey, frame), gain });
  let here = alignedIn(guess, 1);
  let slopes;
  let moved = 0;
  for (let left = coarse ? COARSE_STEPS : FINE_STEPS; left > 0; left--) {
    const { frame, values, gain } = here;
    const cell = frame.width / code.columns;
    if (!slopes || moved > STALE) {
      slopes = {
        across: slopesOf(values, measureIn({ ...frame, x: frame.x + NUDGE * cell }).values),
        down: slopesOf(values, measureIn({ ...frame, y: frame.y + NUDGE * cell }).values),
      };
      moved = 0;
    }
    const move = bestMove(code, here, slopes, coarse);
    const longest = Math.max(...move.slice(0, 4).map(Math.abs));
    if (Math.max(longest, Math.abs(move[4])) < SETTLED) break;
    moved += longest;
    const [x, y, width, height] = move.map((part) => clamp(part, -LONGEST_MOVE, LONGEST_MOVE) * cell);
    const next = { x: frame.x + x, y: frame.y + y, width: frame.width + width, height: frame.height + height };
    here = alignedIn(next, coarse ? gain : clamp(gain + move[4], 0.8, 1.3));
  }
  return here;
}
