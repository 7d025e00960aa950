// Comparing a reader's video with the signed frames.
import { compareAmong } from "../detail/among.js";
import { scaled } from "../detail/plane.js";
import { LEAST_FRAMES } from "./frame.js";
import { bestView, LIKELY_FIT, placesOf } from "./locate.js";
import { SIDE } from "./outline.js";
import { burstAt, partOf, rateOf } from "./source.js";
import { isChanged, misfitOf, UNKNOWN, verdict } from "./verdict.js";

/** @typedef {import("./outline.js").Box} Box */
/** @typedef {import("./verdict.js").Sighting} Sighting */

/** Adds an eighth on each side, as far as the frame allows. @param {Box} box @returns {Box} */
function widened({ x, y, width, height }) {
  const left = Math.max(x - (width >> 3), 0);
  const top = Math.max(y - (height >> 3), 0);
  const right = Math.min(x + width + (width >> 3), SIDE);
  const bottom = Math.min(y + height + (height >> 3), SIDE);
  return { x: left, y: top, width: right - left, height: bottom - top };
}

/** Converts shares of a part to shares of the whole. @param {Box} box @param {Box} part @param {Box} whole */
function inWhole(box, part, whole) {
  const { x, y, width, height } = scaled(box, part.width, part.height);
  const moved = { x: x + part.x - whole.x, y: y + part.y - whole.y, width, height };
  return scaled(moved, 1 / whole.width, 1 / whole.height);
}

/**
 * Looks for a signed frame in and around the view's box.
 * @param {import("./locate.js").View} view @param {import("./locate.js").Place} place
 * @param {import("./source.js").Burst} burst @returns {Sighting}
 */
function sightingIn({ box, mirrored }, place, burst) {
  const SAME_RATE = 0.9;
  const searched = widened(box);
  const parts = burst.map(({ picture }) => partOf(picture, searched));
  const expected = inWhole({ x: 0, y: 0, width: 1, height: 1 }, box, searched);
  if (mirrored) expected.x = 1 - expected.x - expected.width;
  const rate = rateOf(burst);
  const dropped = rate < SAME_RATE * place.frame.rate ? Math.min(place.frame.rate / rate - 1, 1) : 0;
  const { at, result } = compareAmong(place.frame.code, parts, { box: expected, mirrored, dropped });
  const { seconds, picture } = burst[at];
  const inFrame = (/** @type {Box} */ found) => inWhole(found, parts[at], { x: 0, y: 0, ...picture });
  const frame = result.frame && inFrame(result.frame);
  return { ...result, frame, regions: result.regions.map(inFrame), seconds, place, dropped };
}

/** Chooses between each frame's places. @param {Sighting[]} seen */
function oneForEachFrame(seen) {
  const FACTOR = 1.5;
  const MARGIN = 0.2;
  const moved = new Set();
  for (const one of seen.filter((other) => other.place.moved && !isChanged(other))) {
    const expected = seen.find(({ place }) => place.frame === one.place.frame && !place.moved);
    if (!expected || misfitOf(expected) >= FACTOR * misfitOf(one) + MARGIN) moved.add(one.place.frame);
  }
  return seen.filter(({ place }) => place.moved === moved.has(place.frame));
}

/**
 * Looks for signed frames in a video, which may be scaled, compressed, mirrored, between bars or an excerpt.
 * It rejects if the source does.
 * @param {import("./frame.js").Frame[]} frames @param {import("./outline.js").Outline} outline
 * @param {import("./source.js").Source} read
 */
export async function compare(frames, outline, read) {
  if (frames.length < LEAST_FRAMES || outline.seconds === 0) return UNKNOWN;
  const view = bestView(outline, frames);
  const places = placesOf(view, frames);
  if (places.length < LEAST_FRAMES || places.every(({ fit }) => fit < LIKELY_FIT)) return UNKNOWN;
  const seen = [];
  for (const place of places) {
    const burst = await burstAt(read, place.seconds, view.box);
    if (burst.length > 0) seen.push(sightingIn(view, place, burst));
  }
  return verdict(outline, oneForEachFrame(seen), frames[0].length);
}
