// Comparing a copy with a detail code.
import { align, fitOf } from "./align.js";
import { LEAST_DETAIL, LEAST_PIXELS, missOf, probesOf, signOf } from "./code.js";
import { PER_CELL } from "./measure.js";
import { blurred, clamp, median, mirrorImage, newPlane, reduction, scaled, thinned } from "./plane.js";
import { fitting, SMALLEST_SCALE, search, shrunk } from "./search.js";

/** @typedef {import("./code.js").Code} Code */
/** @typedef {import("./plane.js").Box} Box */
/** @typedef {import("./plane.js").Plane} Plane */
/** @typedef {ReturnType<typeof refine>} Aligned */
/** @typedef {import("./measure.js").Measures & {seen: Uint8Array, pixels: number}} Measured */
/**
 * @typedef {object} Tolerance
 * @property {number} levels by which a value may miss its interval
 * @property {number} share of its cell's contrast that is added to those
 * @property {typeof missOf} miss gives the grey levels that count against a value
 * @property {(usual: number[], pixels: number) => number} peak gives the limit for some ascending scores
 */
/**
 * @typedef {object} Result Its boxes are in shares of the copy's width and height.
 * @property {"no-difference" | "different" | "layout" | "unknown"} outcome
 * @property {Box} [frame] the part of the copy that was compared
 * @property {number} [covered] the share of the signed picture that was compared
 * @property {number} [cutOff] the largest share of its width or height that lies beyond one edge of the copy
 * @property {number} [excess] the worst cell's score as a multiple of what is tolerated
 * @property {boolean} [mirrored] the copy is a mirror image of the signed picture
 * @property {number} [limit] the score above which a cell differs
 * @property {Plane[]} [excesses] of each cell of a video's signed frame, for recurrenceOf
 * @property {Box[]} regions where the copy differs
 */

const MOST_SURROUNDINGS = 8;
const LEAST_FIT = 0.5;
const HOPELESS_FIT = 0.4;
const CLEARLY_BETTER = 0.02;
const LEAST_PEAK = 12;
const NOISE_GAIN = 24;
const MOST_PER_PIXEL = 5;
const MOST_NOISE = 52;
export const USUAL_PIXELS = 8;
const MOST_PIXELS = 24;

/** Searches a shrunk copy, aligns the guesses coarsely, and returns the one that fits best. @param {Code} code @param {Plane} small */
export function bestGuess(code, small) {
  const { width, height } = small;
  let goal = HOPELESS_FIT;
  let best;
  for (const guess of search(code, small)) {
    const alignment = align(
      code,
      guess.mirrored ? mirrorImage(small) : small,
      scaled(guess.frame, width, height),
      true,
    );
    const fit = fitOf(code, alignment);
    if (fit > goal) {
      best = { ...guess, frame: scaled(alignment.frame, 1 / width, 1 / height) };
      goal = fit + CLEARLY_BETTER;
    }
    if (fit <= HOPELESS_FIT || goal >= 1) break;
  }
  return best;
}

/** Aligns and measures a copy. @param {Code} code @param {Plane} whole @param {import("./search.js").Guess} guess */
export function refine(code, whole, { frame: guessed, mirrored }) {
  const factor = reduction((guessed.width * whole.width) / code.columns);
  const grey = thinned(whole, factor);
  const width = whole.width / factor;
  const height = whole.height / factor;
  const alignment = align(code, mirrored ? mirrorImage(grey) : grey, scaled(guessed, width, height), false);
  const { values, contrast, seen, frame, gain } = alignment;
  if (mirrored) frame.x = grey.width - frame.x - frame.width;
  return {
    values: values.map((value) => value * gain),
    contrast: contrast.map((value) => value * gain),
    seen,
    mirrored,
    frame: scaled(frame, 1 / width, 1 / height),
    fit: fitOf(code, alignment),
    pixels: (frame.width * factor) / code.columns,
  };
}

/**
 * Says for each cell how badly it and its neighbours miss their intervals.
 * @param {Code} code @param {Measured} cells @param {Tolerance} tolerance
 */
export function scoresOf(code, { values, contrast, seen, pixels }, { levels, share, miss: missIn }) {
  const WORST_MISS = 5;
  const own = newPlane(code.columns, code.rows);
  for (let i = 0; i < values.length; i++) {
    const cell = Math.floor(i / PER_CELL);
    const tolerance = ((levels + share * contrast[cell]) * USUAL_PIXELS) / clamp(pixels, 1, MOST_PIXELS);
    const miss = Math.min(Math.abs(missIn(code, i, values[i])) / tolerance, WORST_MISS);
    own.values[cell] += seen[cell] * 9 * miss * miss;
  }
  return blurred(own).values;
}

/** Returns the bounds of each group of changed cells that touch each other. It empties the set. @param {Code} code @param {Set<number>} changed */
function clustersOf({ columns }, changed) {
  const all = [];
  for (const first of changed) {
    changed.delete(first);
    const cells = [first];
    for (const cell of cells) {
      for (let i = 0; i < 9; i++) {
        const x = (cell % columns) + (i % 3) - 1;
        const next = (Math.floor(cell / columns) + Math.floor(i / 3) - 1) * columns + x;
        if (x >= 0 && x < columns && changed.delete(next)) cells.push(next);
      }
    }
    const xs = cells.map((cell) => cell % columns);
    const ys = cells.map((cell) => Math.floor(cell / columns));
    const x = Math.min(...xs);
    const y = Math.min(...ys);
    all.push({ x, y, width: Math.max(...xs) + 1 - x, height: Math.max(...ys) + 1 - y });
  }
  return all;
}

/** Returns where some cells lie in the copy. @param {Code} code @param {Aligned} aligned @param {Box} cells */
function place({ columns, rows }, { frame, mirrored }, cells) {
  const x = mirrored ? columns - cells.x - cells.width : cells.x;
  const box = scaled({ ...cells, x }, frame.width / columns, frame.height / rows);
  return { ...box, x: box.x + frame.x, y: box.y + frame.y };
}

/** Returns the part of a box that lies between 0 and 1. @param {Box} box */
function clipped(box) {
  const x = Math.max(box.x, 0);
  const y = Math.max(box.y, 0);
  return { x, y, width: Math.min(box.x + box.width, 1) - x, height: Math.min(box.y + box.height, 1) - y };
}

/**
 * Returns a result's cutOff along one axis. The signed picture reaches half a cell beyond each end of the frame.
 * @param {number} start @param {number} length @param {number} cells
 */
function cutOffAlong(start, length, cells) {
  const margin = length / cells / 2;
  return Math.max(margin - start, start + length + margin - 1, 0) / (length + 2 * margin);
}

/** @type {Tolerance} */
const IN_PICTURE = {
  levels: 1,
  share: 0.25,
  miss: missOf,
  peak: (usual, pixels) =>
    LEAST_PEAK + Math.min(NOISE_GAIN * median(usual), MOST_PER_PIXEL * clamp(pixels, USUAL_PIXELS, MOST_PIXELS)),
};

/** @param {Code} code @param {Aligned} aligned @returns {Result} */
export function judge(code, aligned, tolerance = IN_PICTURE) {
  const scores = scoresOf(code, aligned, tolerance);
  const seen = [...scores.keys()].filter((cell) => aligned.seen[cell]);
  const detailed = seen.filter(
    (cell) => aligned.contrast[cell] > 4 || [0, 1, 2].some((i) => signOf(code, PER_CELL * cell + i) !== 0),
  );
  if (aligned.pixels < LEAST_PIXELS || detailed.length < LEAST_DETAIL) return { outcome: "unknown", regions: [] };
  const usual = detailed.map((cell) => scores[cell]).sort((a, b) => a - b);
  const peak = tolerance.peak(usual, aligned.pixels);
  if (aligned.fit < LEAST_FIT || median(usual) > MOST_NOISE) return { outcome: "layout", regions: [] };
  const changed = new Set(seen.filter((cell) => scores[cell] > peak));
  const regions = clustersOf(code, changed).map((cells) => place(code, aligned, cells));
  const outcome = regions.length > 0 ? "different" : "no-difference";
  const { x, y, width, height } = aligned.frame;
  const cutOff = Math.max(cutOffAlong(x, width, code.columns), cutOffAlong(y, height, code.rows));
  const excess = Math.max(...seen.map((cell) => scores[cell])) / peak;
  const covered = seen.length / scores.length;
  const { mirrored } = aligned;
  return { outcome, frame: clipped(aligned.frame), covered, cutOff, excess, mirrored, limit: peak, regions };
}

/**
 * Returns the factor by which a copy is reduced for a search, or 0 if it cannot be compared.
 * @param {Code} code @param {import("./plane.js").Picture} picture
 */
export function reductionOf(code, picture) {
  const widest = fitting(code, picture);
  const cell = widest / code.columns;
  const tooLong = picture.width * picture.height > (MOST_SURROUNDINGS * widest * widest) / code.aspect;
  return cell < LEAST_PIXELS || tooLong || probesOf(code).length < LEAST_DETAIL ? 0 : reduction(SMALLEST_SCALE * cell);
}

/**
 * Makes what was measured on a reduced picture refer to the picture itself. The reduction has dropped the
 * last few rows and columns, which the copy does not lack.
 * @param {Aligned} aligned @param {import("./plane.js").Picture} picture @param {number} factor
 */
export function enlarged(aligned, { width, height }, factor) {
  const kept = (/** @type {number} */ side) => (side - (side % factor)) / side;
  return { ...aligned, frame: scaled(aligned.frame, kept(width), kept(height)), pixels: aligned.pixels * factor };
}

/**
 * Looks for the signed picture in a copy with its borders, and reports where the two differ.
 * @param {Code} code @param {import("./plane.js").Picture} picture @returns {Result}
 */
export function compare(code, picture) {
  const factor = reductionOf(code, picture);
  if (!factor) return { outcome: "unknown", regions: [] };
  const grey = thinned(picture, factor);
  const guess = bestGuess(code, shrunk(code, grey));
  if (!guess) return { outcome: "layout", regions: [] };
  return judge(code, enlarged(refine(code, grey, guess), picture, factor));
}
