// Choosing the frames that a signer publishes.
import { encode as encodeDetail } from "../detail/code.js";
import { LEAST_FRAMES, MAX_FRAMES, momentOf, write } from "./frame.js";
import { around, fitsOf, motionIn } from "./motion.js";
import { distance, PER_SECOND, TILES } from "./outline.js";
import { burstAt, partOf, rateOf } from "./source.js";
import { MOST_DRIFT } from "./verdict.js";

/** @typedef {import("./outline.js").Outline} Outline */

const SHORTEST_SECONDS = 2;

/** @param {Uint8Array} tiles */
const contrastOf = (tiles) => distance(tiles.subarray(TILES), tiles);

/** Returns the time at which least moves in the middle of each sixth. @param {Outline} outline */
function steadyMoments({ moments }) {
  const EDGE = 3;
  const inner = moments.length - 2 * EDGE;
  const margin = Math.floor(inner / MAX_FRAMES / 5);
  return Array.from({ length: MAX_FRAMES }, (_, n) => {
    const from = EDGE + Math.floor((n * inner) / MAX_FRAMES) + margin;
    const to = EDGE + Math.floor(((n + 1) * inner) / MAX_FRAMES) - margin;
    const richest = Math.max(...moments.slice(from, to).map(contrastOf));
    let best = { moment: from, moved: Infinity };
    for (let moment = from; moment < to; moment++) {
      const here = moments[moment];
      const moved = distance(here, moments[moment - 1]) + distance(here, moments[moment + 1]);
      if (moved < best.moved && 2 * contrastOf(here) >= richest) best = { moment, moved };
    }
    return best.moment / PER_SECOND;
  });
}

/**
 * Returns the frame near a time that differs least from both its neighbours.
 * @param {import("./source.js").Burst} burst @param {number} time
 */
function steadiest(burst, time) {
  const NEAR = 0.06; // seconds
  let best = { picture: burst[0].picture, seconds: time, moved: Infinity };
  for (const [i, { picture, seconds }] of burst.entries()) {
    if (seconds <= time - NEAR) best.picture = picture;
    if (Math.abs(seconds - time) >= NEAR) continue;
    const [before, after] = [i - 1, i + 1].map((other) => burst[other]?.picture ?? picture);
    const moved = distance(picture.values, before.values) + distance(picture.values, after.values);
    if (moved < best.moved) best = { picture, seconds, moved };
  }
  return best;
}

/**
 * Returns three to six attachments, or none if the video is too short or too plain.
 * @param {Outline} outline @param {import("./source.js").Source} read
 */
export async function encode(outline, read) {
  if (outline.seconds < SHORTEST_SECONDS) return [];
  const box = outline.picture();
  const whole = motionIn(outline, box);
  const attachments = [];
  for (const time of steadyMoments(outline)) {
    const burst = await burstAt(read, time, box);
    if (burst.length === 0) continue;
    const { picture, seconds } = steadiest(burst, time);
    const code = encodeDetail(partOf(picture, box));
    if (!code) continue;
    const timing = { seconds, length: outline.seconds, motion: around(whole, momentOf({ seconds })) };
    const rivals = fitsOf(whole, timing).filter((_, moment) => Math.abs(moment / PER_SECOND - seconds) > MOST_DRIFT);
    attachments.push(write({ ...timing, rival: Math.max(0, ...rivals), rate: rateOf(burst) }, code));
  }
  return attachments.length < LEAST_FRAMES ? [] : attachments;
}
