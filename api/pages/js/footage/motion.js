// How the areas of a video brighten and darken, by which a reader finds a signed frame's moment.
import { AREAS, AREAS_ACROSS, MOTION_REACH, MOTION_STEPS, momentOf } from "./frame.js";
import { PER_SECOND, TILE_SIDE, TILES } from "./outline.js";

/** @typedef {import("./frame.js").Motion} Motion */

/** Divides a range of pixels into areas, and gives each tile's share. @param {number} start @param {number} length */
function overlaps(start, length) {
  const size = length / AREAS_ACROSS / TILE_SIDE;
  return Array.from({ length: AREAS_ACROSS }, (_, area) => {
    const from = start / TILE_SIDE + area * size;
    const all = Array.from({ length: TILES }, (_, tile) => ({
      tile,
      share: (Math.min(from + size, tile + 1) - Math.max(from, tile)) / size,
    }));
    return all.filter(({ share }) => share > 0);
  });
}

/** @param {import("./outline.js").Outline} outline @param {import("./outline.js").Box} box @returns {Motion} */
export function motionIn({ moments }, box) {
  const STEPS = 16;
  const UNIT = 0.5; // grey levels
  const across = overlaps(box.x, box.width);
  const down = overlaps(box.y, box.height);
  return moments.map((_, moment) => {
    const before = moments[moment - 1];
    const after = moments[moment + 1];
    if (!before || !after) return new Int8Array(AREAS);
    return new Int8Array(AREAS).map((_, area) => {
      let change = 0;
      for (const row of down[Math.floor(area / AREAS_ACROSS)]) {
        for (const column of across[area % AREAS_ACROSS]) {
          const tile = row.tile * TILES + column.tile;
          change += row.share * column.share * (after[tile] - before[tile]);
        }
      }
      return Math.round(STEPS * Math.asinh(change / UNIT));
    });
  });
}

/** @param {Motion} motion */
export const mirrorOf = (motion) =>
  motion.map((step) => step.map((_, area) => step[area + AREAS_ACROSS - 1 - 2 * (area % AREAS_ACROSS)]));

/** Returns the motion that is published with a frame. @param {Motion} motion @param {number} moment */
export const around = (motion, moment) =>
  Array.from({ length: MOTION_STEPS }, (_, i) => motion[moment - MOTION_REACH + i] ?? new Int8Array(AREAS));

/** Multiplies two steps, and adds the energy that noise alone gives. @param {Int8Array} a @param {Int8Array} b */
function product(a, b) {
  let sum = 4 * AREAS;
  for (let i = 0; i < AREAS; i++) sum += a[i] * b[i];
  return sum;
}

/**
 * Says how well a frame's motion fits at each moment, from -1 to 1, if the video takes stretch times as long.
 * @param {Motion} motion @param {import("./frame.js").Timing} frame
 */
export function fitsOf(motion, frame, stretch = 1) {
  const energies = motion.map((step) => product(step, step));
  const sums = motion.map(() => ({ both: 0, signed: 0, own: 0 }));
  for (const [i, step] of frame.motion.entries()) {
    const at = momentOf(frame) + i - MOTION_REACH;
    if (at < 1 || at >= Math.floor(frame.length * PER_SECOND) - 1) continue;
    const energy = product(step, step);
    const shift = Math.round((i - MOTION_REACH) * stretch);
    const end = Math.min(motion.length - 1 - shift, motion.length);
    for (let moment = Math.max(1 - shift, 0); moment < end; moment++) {
      sums[moment].both += product(step, motion[moment + shift]);
      sums[moment].signed += energy;
      sums[moment].own += energies[moment + shift];
    }
  }
  return sums.map(({ both, signed, own }) => both / Math.max(Math.sqrt(signed * own), 1));
}
