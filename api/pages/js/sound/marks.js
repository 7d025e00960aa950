// The long words at loud moments, by which a node finds a recording.
import { weigh } from "./track.js";
import { distance, LEAST_SHARED, markAt, STEP, writeWords } from "./word.js";

/** @typedef {import("./listen.js").Rows} Rows */
/** @typedef {import("./word.js").Word} Word */

const MOST_ASKED = 128;
const ASKED_REACH = 3;
const NEAR_BITS = 11;
const SILENCE = 0.02;
const BLUR = Float32Array.from([1, 3, 5, 7, 8, 8, 8, 8, 7, 5, 3, 1], (weight) => weight / 64);

/** @param {Word} word @param {Word[]} others */
export const isNear = (word, others) => others.some((other) => distance(word, other) <= NEAR_BITS);

/** @param {Rows} rows @param {number} from @param {number} to @param {number} leastReach */
function peaksOf(rows, from, to, leastReach) {
  const loudness = Float32Array.from({ length: to - from }, (_, t) => weigh(rows[0], BLUR, from + t));
  const peaks = [];
  for (const [t, own] of loudness.entries()) {
    const beaten = (/** @type {number} */ at) => at >= 0 && at < loudness.length && loudness[at] >= own;
    let reach = 1;
    while (reach < loudness.length && !beaten(t - reach) && !beaten(t + reach)) reach++;
    if (reach >= leastReach && own > SILENCE) peaks.push({ frame: from + t, reach });
  }
  return peaks;
}

/**
 * Returns the words of the peaks with the longest reach, in ascending order.
 * @param {Rows} rows @param {number} from @param {number} to @param {number} leastReach @param {number} most
 */
export function marksOf(rows, from, to, leastReach, most) {
  /** @type {Word[]} */
  const words = [];
  for (const { frame } of peaksOf(rows, from, to, leastReach).sort((a, b) => b.reach - a.reach)) {
    if (words.length === most) break;
    const word = markAt(rows, frame);
    if (!isNear(word, words)) words.push(word);
  }
  return words.sort((a, b) => (a.high >>> 0) - (b.high >>> 0) || (a.low >>> 0) - (b.low >>> 0));
}

/**
 * Returns the words that a reader can send, which reveal something about what is said. A recording that is
 * silent or too short has none.
 * @param {import("./listen.js").Sound} sound
 */
export function askedMarks({ rows }) {
  const frames = rows[0].length;
  return writeWords(frames < LEAST_SHARED * STEP ? [] : marksOf(rows, 0, frames, ASKED_REACH, MOST_ASKED));
}
