// Finding the blobs of a picture, and choosing its keypoints among them.
import { clamp, reduced, sample } from "../detail/plane.js";
import { isNear, LEAST_SIGNED, MOST_ASPECT, MOST_SIGNED, newSet } from "./set.js";

/** @typedef {import("../detail/plane.js").Picture} Picture */
/** @typedef {import("../detail/plane.js").Plane} Plane */
/** @typedef {import("./set.js").Point} Point */
/** @typedef {{x: number, y: number, size: number, strength: number, level: Plane, step: number}} Spot a blob */
/** @typedef {{levels: Plane[], differences: Float64Array[], width: number, step: number}} Octave */

const SMALLEST_SIDE = 20;
const FIRST_SIGMA = 1.3;
const LEVEL_RATIO = 1.259921;
const PATCH_REACH = 4;
const PATCH_SIDE = 20;
const CROWDING_PIXELS = 30;
const CROWDING_FACTOR = 0.75;
const SIGNED_SIZE = 2.8;
const MOST_ASKED = 128;

const COSINES = Array.from({ length: 8 }, (_, frequency) =>
  Float64Array.from({ length: PATCH_SIDE }, (_, i) => Math.cos((Math.PI * frequency * (i + 0.5)) / PATCH_SIDE)),
);

/** @param {number} level */
const sigmaOf = (level) => FIRST_SIGMA * LEVEL_RATIO ** level;

/** Returns the blur that turns a level into the next one. @param {number} level */
const blurAfter = (level) => sigmaOf(level) * Math.sqrt(LEVEL_RATIO ** 2 - 1);

/**
 * Takes a sample every step pixels, with a Gaussian whose standard deviation is sigma pixels.
 * @param {Plane} plane @param {number} step @param {number} sigma
 */
function sampled(plane, step, sigma) {
  const ASSUMED_VARIANCE = 0.15; // which sample subtracts
  const width = Math.floor(plane.width / step);
  const height = Math.floor(plane.height / step);
  const part = { x: 0, y: 0, width: width * step, height: height * step };
  return sample(plane, part, width, height, Math.sqrt(sigma * sigma + ASSUMED_VARIANCE) / step);
}

/** @param {Float64Array} a @param {Float64Array} b */
function subtract(a, b) {
  const out = new Float64Array(a.length);
  for (let i = 0; i < out.length; i++) out[i] = a[i] - b[i];
  return out;
}

/** @param {Plane} grey @param {number} step @returns {Octave} */
function newOctave(grey, step) {
  const levels = [grey];
  const differences = [];
  for (let i = 0; i < 5; i++) {
    levels.push(sampled(levels[i], 1, blurAfter(i)));
    differences.push(subtract(levels[i].values, levels[i + 1].values));
  }
  return { levels, differences, width: grey.width, step };
}

/** @param {Octave} octave @param {number} level @param {number} at */
function isExtreme({ differences, width }, level, at) {
  const value = differences[level][at];
  for (let i = level - 1; i <= level + 1; i++) {
    const d = differences[i];
    for (let row = at - width; row <= at + width; row += width) {
      if (Math.max(value * d[row - 1], value * d[row], value * d[row + 1]) > value * value) return false;
    }
  }
  return true;
}

/**
 * Locates an extreme between the samples. It returns null for one on an edge.
 * @param {Octave} octave @param {number} level @param {number} at @returns {Spot | null}
 */
function spotAt({ levels, differences, width, step }, level, at) {
  const d = differences[level];
  const dx = (d[at + 1] - d[at - 1]) / 2;
  const dy = (d[at + width] - d[at - width]) / 2;
  const xx = d[at + 1] + d[at - 1] - 2 * d[at];
  const yy = d[at + width] + d[at - width] - 2 * d[at];
  const xy = (d[at + width + 1] + d[at - width - 1] - d[at + width - 1] - d[at - width + 1]) / 4;
  const determinant = xx * yy - xy * xy;
  const squaredTrace = (xx + yy) ** 2;
  const finer = differences[level - 1][at];
  const coarser = differences[level + 1][at];
  const bend = finer + coarser - 2 * d[at];
  if (12 * determinant <= squaredTrace || bend === 0) return null;
  const size = sigmaOf(level + (finer - coarser) / (2 * bend)) * step;
  return {
    x: ((at % width) + 0.5 - (yy * dx - xy * dy) / determinant) * step,
    y: (Math.floor(at / width) + 0.5 - (xx * dy - xy * dx) / determinant) * step,
    size,
    strength: Math.sqrt(((d[at] * d[at] * determinant) / squaredTrace) * size),
    level: levels[level - 1],
    step,
  };
}

/** @param {Spot[]} spots @param {Octave} octave @param {number} level */
function addSpots(spots, octave, level) {
  const d = octave.differences[level];
  for (let at = octave.width + 1; at < d.length - octave.width - 1; at++) {
    const square = d[at] * d[at];
    const standsOut = square >= 0.5 && d[at] * d[at - 1] <= square && d[at] * d[at + 1] <= square;
    const spot = standsOut && isExtreme(octave, level, at) && spotAt(octave, level, at);
    if (spot) spots.push(spot);
  }
}

/** Returns an empty set of the picture's shape, and its blobs. @param {Picture} picture */
function detect(picture) {
  /** @type {Spot[]} */
  const spots = [];
  const { width, height } = picture;
  const shorter = Math.min(width, height);
  if (shorter < SMALLEST_SIDE || Math.max(width, height) >= MOST_ASPECT * shorter) return { set: newSet(1), spots };
  const set = newSet(width / height);
  const factor = Math.max(Math.floor(width / set.width), 1);
  const scale = width / set.width / factor;
  let grey = sampled(reduced(picture, factor), scale, Math.sqrt(Math.max((FIRST_SIGMA * scale) ** 2 - 0.25, 0.25)));
  for (let step = 1; Math.min(grey.width, grey.height) >= SMALLEST_SIDE; step *= 2) {
    const octave = newOctave(grey, step);
    for (const level of [1, 2, 3]) addSpots(spots, octave, level);
    grey = sampled(octave.levels[2], 2, blurAfter(2));
  }
  /** @param {Spot} spot */
  const isInside = ({ x, y, size }) => Math.min(x, y, set.width - x, set.height - y) > 0.8 * PATCH_REACH * size;
  return { set, spots: spots.filter(isInside) };
}

/** Interpolates the value at a position. @param {Plane} plane @param {number} across @param {number} along */
function valueAt({ values, width, height }, across, along) {
  const x = clamp(across - 0.5, 0, width - 1.001);
  const y = clamp(along - 0.5, 0, height - 1.001);
  const right = x - Math.floor(x);
  const down = y - Math.floor(y);
  const at = Math.floor(y) * width + Math.floor(x);
  const above = values[at] * (1 - right) + values[at + 1] * right;
  const below = values[at + width] * (1 - right) + values[at + width + 1] * right;
  return above * (1 - down) + below * down;
}

/** Multiplies one line of a patch by a cosine. @param {Float64Array} lines @param {number} line @param {number} frequency */
function coefficient(lines, line, frequency) {
  const cosine = COSINES[frequency];
  let sum = 0;
  for (let i = 0; i < PATCH_SIDE; i++) sum += lines[line * PATCH_SIDE + i] * cosine[i];
  return sum;
}

/** Returns the keypoint with its word. @param {Spot} spot @returns {Point} */
function described({ x, y, size, level, step }) {
  const offset = (/** @type {number} */ i) => ((2 * i + 1) / PATCH_SIDE - 1) * PATCH_REACH * size;
  const line = new Float64Array(PATCH_SIDE);
  const rows = new Float64Array(8 * PATCH_SIDE);
  for (let j = 0; j < PATCH_SIDE; j++) {
    for (let i = 0; i < PATCH_SIDE; i++) line[i] = valueAt(level, (x + offset(i)) / step, (y + offset(j)) / step);
    for (let k = 0; k < 8; k++) rows[k * PATCH_SIDE + j] = coefficient(line, 0, k);
  }
  const halves = [0, 0];
  for (let bit = 0; bit < 64; bit++) {
    if (coefficient(rows, bit % 8, bit >> 3) > 0) halves[bit >> 5] |= 1 << (bit % 32);
  }
  return { x, y, size, high: halves[1], low: halves[0] };
}

/** Returns the position of the strongest blob. @param {Spot[]} spots */
function strongestOf(spots) {
  let best = 0;
  for (let i = 1; i < spots.length; i++) if (spots[i].strength > spots[best].strength) best = i;
  return best;
}

/** @param {Spot[]} spots @param {number} x @param {number} y */
function weakenAround(spots, x, y) {
  for (let i = 0; i < spots.length; i++) {
    const across = spots[i].x - x;
    const down = spots[i].y - y;
    if (across * across + down * down < CROWDING_PIXELS * CROWDING_PIXELS) spots[i].strength *= CROWDING_FACTOR;
  }
}

/**
 * Returns strong blobs that are spread over the picture. With distinct, it leaves out repeated shapes.
 * @param {Spot[]} spots which it changes @param {number} count @param {boolean} distinct
 */
function choose(spots, count, distinct) {
  /** @type {Point[]} */
  const chosen = [];
  while (chosen.length < count && spots.length > 0) {
    const [best] = spots.splice(strongestOf(spots), 1);
    const point = described(best);
    if (distinct && chosen.some((other) => isNear(point, other))) continue;
    chosen.push(point);
    weakenAround(spots, point.x, point.y);
  }
  return chosen;
}

/** Returns a signer's keypoints, or null if the picture has too few. @param {Picture} picture with its borders */
export function signedSet(picture) {
  const { set, spots } = detect(picture);
  const large = spots.filter(({ size }) => size >= SIGNED_SIZE);
  const points = choose(large, MOST_SIGNED, true);
  return points.length < LEAST_SIGNED ? null : { ...set, points };
}

/** Returns a reader's keypoints. @param {Picture} picture with its borders */
export function askedSet(picture) {
  const { set, spots } = detect(picture);
  return { ...set, points: choose(spots, MOST_ASKED, false) };
}
