// Finding the moments of the reader's video that should show the signed frames.
import { momentOf } from "./frame.js";
import { fitsOf, mirrorOf, motionIn } from "./motion.js";
import { PER_SECOND, TILE_SIDE } from "./outline.js";

/** @typedef {import("./frame.js").Frame} Frame */
/** @typedef {import("./frame.js").Motion} Motion */
/** @typedef {ReturnType<typeof bestView>} View a guess at where and when the reader's video shows the signed one */
/** @typedef {{frame: Frame, seconds: number, fit: number, moved: boolean}} Place */

export const LIKELY_FIT = 0.55;
const CLEARLY_BETTER = 0.15;
const EDGE_MOMENTS = 2;
const STRETCHES = [1, 0.8, 1.25, 0.64, 1.56, 0.5, 2];

/** @param {number[]} values */
const largest = (values) => values.reduce((a, b) => Math.max(a, b));

/** Finds the offset in moments at which the frames fit best together. @param {Motion} motion @param {Frame[]} frames */
function align(motion, frames) {
  const UNSHIFTED = 1.05;
  const weight = (/** @type {number} */ fit) => Math.max(fit, 0) ** 4;
  const last = momentOf(frames[frames.length - 1]);
  const sums = Array(last + motion.length).fill(0); // by offset + last
  const fits = frames.map((frame) => fitsOf(motion, frame));
  let score = 0;
  for (const [i, frame] of frames.entries()) {
    for (const [moment, fit] of fits[i].entries()) sums[moment - momentOf(frame) + last] += weight(fit);
    score += weight(largest(fits[i]));
  }
  sums[last] *= UNSHIFTED;
  return { motion, fits, score, offset: sums.indexOf(largest(sums)) - last };
}

/** Tries each framing, and its mirror image. @param {import("./outline.js").Outline} outline @param {Frame[]} frames */
export function bestView(outline, frames) {
  const { aspect, columns, rows } = frames[0].code;
  const signedAspect = (aspect * (columns + 1) * rows) / (columns * (rows + 1));
  return [outline.picture(), outline.centred(signedAspect), ...outline.framings]
    .filter(({ width, height }) => Math.min(width, height) >= TILE_SIDE)
    .flatMap((box) => {
      const facing = motionIn(outline, box);
      return [
        { box, mirrored: false, ...align(facing, frames) },
        { box, mirrored: true, ...align(mirrorOf(facing), frames) },
      ];
    })
    .reduce((best, view) => (view.score > best.score ? view : best));
}

/** Returns the fit above which a frame cannot be confused with another moment of its video. @param {Frame} frame */
export function unmistakableFit({ rival }) {
  const MARGIN = 0.05;
  const LEAST = 0.65;
  return Math.max(rival + MARGIN, LEAST);
}

/**
 * Returns a frame's best place at any time and speed, if its fit is better than needed.
 * @param {Motion} motion @param {Frame} frame @param {number} needed
 */
function elsewhere(motion, frame, needed) {
  /** @type {Place | undefined} */
  let best;
  for (const stretch of needed < 1 ? STRETCHES : []) {
    for (const [moment, fit] of fitsOf(motion, frame, stretch).entries()) {
      if (fit > (best?.fit ?? needed)) best = { frame, seconds: moment / PER_SECOND, fit, moved: true };
    }
  }
  return best;
}

/** Returns up to two places for each frame, in the reader's order. @param {View} view @param {Frame[]} frames */
export function placesOf({ motion, fits, offset }, frames) {
  /** @type {Place[]} */
  const places = [];
  for (const [i, frame] of frames.entries()) {
    let needed = unmistakableFit(frame);
    const moment = momentOf(frame) + offset;
    if (moment >= EDGE_MOMENTS && moment < motion.length - EDGE_MOMENTS) {
      const fit = fits[i][moment];
      needed = fit + CLEARLY_BETTER;
      places.push({ frame, seconds: frame.seconds + offset / PER_SECOND, fit, moved: false });
    }
    const other = elsewhere(motion, frame, Math.max(needed, LIKELY_FIT));
    if (other) places.push(other);
  }
  return places.sort((a, b) => a.seconds - b.seconds);
}
