// Finds a picture or a video in the middle of its own blurred enlargement. The Go package
// internal/media/likeness takes the same steps in backdrop.go, and explains them.

/** @typedef {import("./iscc.js").Grey} Grey */
/** @typedef {import("./likeness.js").Box} Box */
/** @typedef {{lines: number, length: number, start: number, across: number, along: number}} Axis Pixel i of a line is at start + line * across + i * along. */

const ROUGH_IN_PICTURES = 5;
const ROUGH_IN_VIDEOS = 12;
const MOST_ROUGH = 0.08;
const LEAST_EDGE = 0.2;
const NARROWEST = 0.2;
const EDGE_LINES = 3;
const BLOCK_LINES = 8;
const THINNEST = 0.035;

/**
 * Returns the share of rough pixels in the two lines at a distance from the ends, and the mean
 * difference of each from the line outside it.
 * @param {Grey[]} frames @param {Axis} axis @param {number} distance
 */
function measureLines(frames, { lines, length, start, across, along }, distance) {
  const pixels = length * frames.length;
  const roughLevels = frames.length > 1 ? ROUGH_IN_VIDEOS : ROUGH_IN_PICTURES;
  let rough = 0;
  const steps = [1, -1].map((inwards, end) => {
    const line = end * (lines - 1) + inwards * distance;
    let step = 0;
    for (const { values, first } of frames) {
      for (let i = 0, at = first + start + line * across; i < length; i++, at += along) {
        const outer = values[at - inwards * across];
        if (Math.abs(outer - 2 * values[at] + values[at + inwards * across]) >= roughLevels) rough++;
        step += Math.abs(values[at] - outer);
      }
    }
    return step / pixels;
  });
  return { rough: rough / (2 * pixels), steps };
}

/** Returns how many of the lines at either end belong to a backdrop. @param {Grey[]} frames @param {Axis} axis */
function backdropWidths(frames, axis) {
  const seen = [{ rough: 0, steps: [0, 0] }];
  let best = 0;
  let bestEdge = LEAST_EDGE;
  let outside = 0;
  for (let distance = 1; distance < Math.floor((axis.lines * 2) / 5); distance++) {
    seen.push(measureLines(frames, axis, distance));
    if (distance < 2 * EDGE_LINES) continue;
    outside += seen[distance - EDGE_LINES].rough;
    if (outside > MOST_ROUGH * distance) break;
    const edge = seen[distance].rough - seen[distance - EDGE_LINES].rough;
    if (edge > bestEdge) [best, bestEdge] = [distance, edge];
  }
  if (best <= THINNEST * axis.lines) return [0, 0];
  while (seen.length < Math.min(best + BLOCK_LINES, axis.lines >> 1))
    seen.push(measureLines(frames, axis, seen.length));
  return [0, 1].map((end) => {
    let found = best - EDGE_LINES + 1;
    for (let distance = found; distance < Math.min(best + BLOCK_LINES, seen.length); distance++) {
      if (seen[distance].steps[end] > seen[found].steps[end]) found = distance;
    }
    return found;
  });
}

/** Returns the part of some frames that lies inside a smooth backdrop, or their bounds. @param {Grey[]} frames @returns {Box} */
export function withinBackdrop(frames) {
  const { width, height, down } = frames[0];
  /** @param {number} left @param {number} right */
  const rows = (left, right) =>
    backdropWidths(frames, { lines: height, length: width - left - right, start: left, across: down, along: 1 });
  let [top, bottom] = rows(0, 0);
  const columns = { lines: width, length: height - top - bottom, start: top * down, across: 1, along: down };
  const [left, right] = backdropWidths(frames, columns);
  if (left > 0) [top, bottom] = rows(left, right);
  if (top + bottom < NARROWEST * height && left + right < NARROWEST * width) return { left: 0, top: 0, width, height };
  return { left, top, width: width - left - right, height: height - top - bottom };
}

/** Reports whether no edge of two boxes is more than two pixels apart. @param {Box} a @param {Box} b */
export function nearlySame(a, b) {
  const [left, top] = [a.left - b.left, a.top - b.top];
  return [left, top, left + a.width - b.width, top + a.height - b.height].every((apart) => Math.abs(apart) <= 2);
}
