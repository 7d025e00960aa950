// Concluding from the frames that were compared.
import { recurrenceOf } from "../detail/among.js";
import { LEAST_FRAMES } from "./frame.js";
import { LIKELY_FIT, unmistakableFit } from "./locate.js";
import { SIDE } from "./outline.js";

/** @typedef {import("./outline.js").Outline} Outline */
/** @typedef {{seconds: number, place: import("./locate.js").Place, dropped: number}} Whereabouts */
/** @typedef {import("../detail/compare.js").Result & Whereabouts} Sighting the result for one signed frame */
/**
 * @typedef {object} Result like footage.Result in Go
 * @property {"no-difference" | "different" | "unknown"} outcome
 * @property {Sighting[]} frames
 * @property {{from: number, to: number}[]} [differs]
 * @property {boolean} [retimed]
 * @property {boolean} [excerpt]
 * @property {boolean} [cropped]
 * @property {number} [share]
 * @property {number} [area]
 * @property {number} [changed]
 * @property {number} [gap]
 */

export const MOST_DRIFT = 0.4;
const MOST_CUT_OFF = 0.02;
const GAP_SLACK = 0.1;
const MOST_EXCESS = 8;
const MOST_MISFIT = 0.75;
const MOST_RECURRENCE = 0.5;
const CLEAR_RECURRENCE = 0.58;
const MANY_DROPPED = 0.5;

/** @type {Result} */
export const UNKNOWN = { outcome: "unknown", frames: [] };

/** @param {Sighting} sighting */
export const isChanged = ({ outcome }) => outcome !== "no-difference";

/** Returns how much of the tolerance a frame's worst cell uses. @param {Sighting} sighting */
export const misfitOf = ({ outcome, excess = 1 }) =>
  outcome === "layout" ? MOST_EXCESS : Math.min(excess, MOST_EXCESS);

/** @param {Sighting} sighting */
const offsetOf = ({ place }) => place.seconds - place.frame.seconds;

/** @param {Sighting} a @param {Sighting} b */
const inStep = (a, b) => Math.abs(offsetOf(a) - offsetOf(b)) <= MOST_DRIFT;

/** @param {number[]} values */
const sumOf = (values) => values.reduce((sum, value) => sum + value, 0);

/** @param {import("./outline.js").Box} [box] */
const areaOf = (box) => (box ? box.width * box.height : 0);

/** @param {Sighting} sighting */
const changedArea = ({ outcome, regions }) => (outcome === "layout" ? 1 : Math.min(sumOf(regions.map(areaOf)), 1));

/** Returns the largest group of recognised frames that agree about the offset. @param {Sighting[]} seen */
function agreeing(seen) {
  const known = seen.filter((one) => !isChanged(one) || (one.outcome === "different" && one.place.fit >= LIKELY_FIT));
  return seen
    .map((centre) => known.filter((one) => inStep(one, centre)))
    .reduce((largest, group) => (group.length > largest.length ? group : largest), []);
}

/** Returns the spans between frames that disagree about the offset. @param {Sighting[]} unchanged */
function retimings(unchanged) {
  /** @type {{from: number, to: number}[]} */
  const spans = [];
  for (const [i, later] of unchanged.entries()) {
    const last = spans.at(-1);
    const earlier = unchanged.slice(0, i).findLast((one) => !inStep(one, later));
    if (!earlier || (last && earlier.seconds < last.to)) continue;
    if (last?.to === earlier.seconds) last.to = later.seconds;
    else spans.push({ from: earlier.seconds, to: later.seconds });
  }
  return spans;
}

/** @param {Outline} outline @param {Sighting[]} anchors @param {number} length */
const surelyAligned = (outline, anchors, length) =>
  anchors.some((one) => {
    const sameSpan = Math.abs(offsetOf(one)) <= MOST_DRIFT && Math.abs(outline.seconds - length) <= MOST_DRIFT;
    return sameSpan || one.place.fit > unmistakableFit(one.place.frame);
  });

/** Returns how many changed frames make a difference. @param {Sighting[]} frames */
function leastChanged(frames) {
  if (recurrenceOf(frames) > CLEAR_RECURRENCE) return 1;
  return frames.some((one) => isChanged(one) && one.dropped > MANY_DROPPED) ? 3 : 2;
}

/** Says how much of each picture the other one covers. @param {Outline} outline @param {Sighting[]} anchors */
function extentInSpace(outline, anchors) {
  const compared = Math.max(...anchors.map(({ frame }) => areaOf(frame)));
  return {
    cropped: anchors.every(({ cutOff = 0 }) => cutOff > MOST_CUT_OFF),
    area: Math.min((compared * SIDE * SIDE) / areaOf(outline.picture()), 1),
  };
}

/** @param {Outline} outline @param {Sighting[]} anchors @param {number} length */
function extentInTime({ seconds }, anchors, length) {
  const before = offsetOf(anchors[0]);
  const after = seconds - length - offsetOf(anchors[anchors.length - 1]);
  const added = Math.max(before, after) > MOST_DRIFT ? Math.max(before, 0) + Math.max(after, 0) : 0;
  return { excerpt: Math.min(before, after) < -MOST_DRIFT, share: 1 - added / seconds };
}

/**
 * Returns the longest time without a compared frame, in whole seconds.
 * @param {Outline} outline @param {Sighting[]} frames @param {number} length
 */
function longestGap(outline, frames, length) {
  const start = Math.max(offsetOf(frames[0]), 0);
  const end = Math.min(offsetOf(frames[frames.length - 1]) + length, outline.seconds);
  const times = [start, ...frames.map(({ seconds }) => seconds), end];
  return Math.ceil(Math.max(...times.slice(1).map((time, i) => time - times[i])) - GAP_SLACK);
}

/** @param {Outline} outline @param {Sighting[]} seen @param {number} length of the signed video @returns {Result} */
export function verdict(outline, seen, length) {
  const frames = seen.filter(({ outcome }) => outcome !== "unknown");
  const altered = frames.filter(isChanged);
  const unchanged = frames.filter((one) => !isChanged(one));
  const changed = sumOf(altered.map(changedArea)) / seen.length;
  const cuts = retimings(unchanged);
  if (cuts.length > 0) {
    const extent = { ...extentInSpace(outline, unchanged), share: 1 };
    return { outcome: "different", frames, changed, retimed: true, differs: cuts, ...extent };
  }
  const anchors = agreeing(frames);
  if (anchors.length < LEAST_FRAMES) return UNKNOWN;
  const extent = { ...extentInSpace(outline, anchors), ...extentInTime(outline, anchors, length) };
  const misfit = sumOf(seen.map(misfitOf)) / seen.length;
  const fitsWell = misfit <= MOST_MISFIT && recurrenceOf(frames) <= MOST_RECURRENCE;
  if (altered.length === 0 && fitsWell) {
    return { outcome: "no-difference", frames, gap: longestGap(outline, anchors, length), ...extent };
  }
  if (altered.length < leastChanged(frames) || !surelyAligned(outline, anchors, length)) return UNKNOWN;
  const differs = altered.map(({ seconds }) => ({ from: seconds, to: seconds }));
  return { outcome: "different", frames, changed, differs, ...extent };
}
