// Comparing a detail code with consecutive frames of a video.
import { fitOf } from "./align.js";
import { frameIn } from "./at.js";
import { missOf } from "./code.js";
import { bestGuess, enlarged, judge, reductionOf, refine, scoresOf, USUAL_PIXELS } from "./compare.js";
import { measure, PER_CELL, visible } from "./measure.js";
import { blurred, clamp, mirrorImage, scaled, thinned } from "./plane.js";
import { shrunk } from "./search.js";

/** @typedef {import("./code.js").Code} Code */
/** @typedef {import("./compare.js").Aligned} Aligned */
/** @typedef {import("./compare.js").Measured} Measured */

/** @type {import("./compare.js").Tolerance} */
const IN_VIDEO = { levels: 1.5, share: 0.15, miss: missOf, peak: toleratedInVideo };

/** @param {number[]} usual */
function toleratedInVideo(usual) {
  const CLEAN_PEAK = 8;
  const CLEAN_GAIN = 18;
  const USUAL_PEAK = 14;
  const USUAL_GAIN = 6;
  const MOST_PEAK = 120;
  const WORSE_PERCENT = 85;
  const MOST_OVER_MEDIAN = 6;
  const worse = usual[Math.floor((usual.length * WORSE_PERCENT) / 100)];
  const noise = Math.min(worse, 1 + MOST_OVER_MEDIAN * usual[usual.length >> 1]);
  return Math.min(CLEAN_PEAK + CLEAN_GAIN * noise, USUAL_PEAK + USUAL_GAIN * noise, MOST_PEAK);
}

/** Returns the mean score of the cells that a frame shows. @param {Code} code @param {Measured} measured */
function misfitOf(code, measured, weigh = (/** @type {number} */ score) => score) {
  const scores = scoresOf(code, measured, IN_VIDEO).filter((_, cell) => measured.seen[cell]);
  return scores.reduce((sum, score) => sum + weigh(score), 0) / (scores.length + 1);
}

/** Ranks frames so that a change in one place counts little. @param {Code} code @param {Measured} frame */
function distanceOf(code, frame) {
  const SMALL_SCORE = 0.25;
  return misfitOf(code, frame, (score) => Math.log1p(score / SMALL_SCORE));
}

/** @param {Code} code @param {import("./plane.js").Plane} grey @param {import("./search.js").Guess} guess */
function distanceInPlace(code, grey, { frame, mirrored }) {
  const box = scaled(frame, grey.width, grey.height);
  const measures = measure(code, mirrored ? mirrorImage(grey) : grey, box);
  return distanceOf(code, { ...measures, seen: visible(code, grey, box), pixels: USUAL_PIXELS });
}

/** Returns an alignment as the starting point for another frame. @param {Aligned} aligned */
function guessFrom({ frame, mirrored }) {
  return { frame: mirrored ? { ...frame, x: 1 - frame.x - frame.width } : frame, mirrored, score: 0 };
}

/**
 * Reports whether the signed frame may be a missing neighbour of the best one.
 * @param {Code} code @param {Aligned} best @param {Aligned[]} neighbours @param {number} share
 */
function mayBeDropped(code, best, [before, after], share) {
  const FAST_MISFIT = 30;
  const values = best.values.map((value, i) => {
    const low = Math.min(value, before.values[i], after.values[i]);
    const high = Math.max(value, before.values[i], after.values[i]);
    const slack = share * (high - low);
    return clamp(value + missOf(code, i, value), low - slack, high + slack);
  });
  const mixed = { ...best, values, fit: fitOf(code, { values, seen: best.seen }) };
  const misfit = misfitOf(code, best);
  const fast = misfit > FAST_MISFIT && misfitOf(code, mixed) < (misfit * 2) / 3;
  return fast || judge(code, mixed, IN_VIDEO).outcome === "no-difference";
}

/** Weighs a miss by how unlike compression it is. @type {typeof missOf} */
function unexplainedMiss({ low, high }, i, value) {
  const FADED = 0.7;
  const SKETCH_WEIGHT = 2.7;
  const CHECK_WEIGHT = 0.9;
  const miss = clamp(value, Math.min(low[i], FADED * low[i]), Math.max(high[i], FADED * high[i])) - value;
  return miss * (i % PER_CELL === 0 ? SKETCH_WEIGHT : CHECK_WEIGHT);
}

/**
 * Returns the scores of a frame's cells by each way of counting misses, as multiples of a limit.
 * @param {Code} code @param {Measured} frame @param {number} limit
 */
function excessesOf(code, frame, limit) {
  return [missOf, unexplainedMiss].map((miss) => {
    const scores = scoresOf(code, frame, { ...IN_VIDEO, miss });
    const values = scores.map((score, cell) => (frame.seen[cell] * score) / limit);
    return { values, width: code.columns, height: code.rows };
  });
}

/**
 * Returns the position of the frame that fits best, and the result for that frame.
 * @param {Code} code @param {import("./plane.js").Picture[]} frames at least one, all of the same size
 * @param {{box: import("./plane.js").Box, mirrored: boolean, dropped: number}} hint like detail.Hint in Go
 * @returns {{at: number, result: import("./compare.js").Result}}
 */
export function compareAmong(code, frames, { box, mirrored, dropped }) {
  const middle = frames.length >> 1;
  const factor = reductionOf(code, frames[middle]);
  if (!factor) return { at: middle, result: { outcome: "unknown", regions: [] } };
  const planeAt = (/** @type {number} */ i) => thinned(frames[clamp(i, 0, frames.length - 1)], factor);
  const grey = planeAt(middle);
  const rough = bestGuess(code, shrunk(code, grey)) ?? { frame: frameIn(code, box), mirrored, score: 0 };
  const guess = guessFrom(refine(code, grey, rough));
  const distances = frames.map((_, i) => distanceInPlace(code, planeAt(i), guess));
  let at = distances.indexOf(Math.min(...distances));
  let best = refine(code, planeAt(at), guess);
  for (const step of [-1, 1]) {
    for (; frames[at + step]; at += step) {
      const other = refine(code, planeAt(at + step), guessFrom(best));
      if (distanceOf(code, other) >= distanceOf(code, best)) break;
      best = other;
    }
  }
  best = enlarged(best, frames[at], factor);
  const result = judge(code, best, IN_VIDEO);
  if (result.limit) result.excesses = excessesOf(code, best, result.limit);
  if (dropped === 0 || result.outcome === "no-difference") return { at, result };
  const neighbours = [at - 1, at + 1].map((i) => refine(code, planeAt(i), guessFrom(best)));
  return { at, result: mayBeDropped(code, best, neighbours, dropped) ? { outcome: "unknown", regions: [] } : result };
}

/**
 * Says how much several frames of one video miss in the same place, from 0 to 1.
 * @param {import("./compare.js").Result[]} frames
 */
export function recurrenceOf(frames) {
  /** @type {number[][]} */
  const sums = [[], []];
  for (const { excesses = [] } of frames) {
    for (const [way, plane] of excesses.entries()) {
      for (const [cell, excess] of blurred(plane).values.entries()) {
        sums[way][cell] = (sums[way][cell] ?? 0) + Math.sqrt(Math.min(excess, 1)) / frames.length;
      }
    }
  }
  return Math.max(0, ...sums.flat());
}
