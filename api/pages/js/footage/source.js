// The consecutive frames around one moment.
import { SIDE } from "./outline.js";

/** @typedef {import("./outline.js").Box} Box */
/** @typedef {{width: number, height: number}} Size */
/** @typedef {Size & {values: Uint8Array | Uint8ClampedArray}} Picture */
/** @typedef {{seconds: number, picture: Picture}[]} Burst */
/**
 * @typedef {(from: number, to: number, size: Size) => Promise<Burst>} Source returns the different frames that a
 * player shows between two times, in order. They are grey, have their true shape, and are reduced to fit the size.
 */

const REACH = 0.2;
const LONGEST_SIDE = 640;
const HIGHEST_RATE = 60;

/** Reads frames at the size at which a box is compared. @param {Source} read @param {number} seconds @param {Box} box */
export function burstAt(read, seconds, box) {
  const fitting = (/** @type {number} */ side) => Math.floor((LONGEST_SIDE * SIDE) / Math.max(side, SIDE / 2));
  return read(seconds - REACH, seconds + REACH, { width: fitting(box.width), height: fitting(box.height) });
}

/** Returns the frames a second, or 0 if there are too few. @param {Burst} burst */
export function rateOf(burst) {
  const last = burst.length - 1;
  return last < 2 ? 0 : Math.min((last - 1) / (burst[last].seconds - burst[1].seconds), HIGHEST_RATE);
}

/** Returns the part of a frame for a box of the outline, with its place. @param {Picture} picture @param {Box} box */
export function partOf(picture, box) {
  const x = Math.round((box.x * picture.width) / SIDE);
  const y = Math.round((box.y * picture.height) / SIDE);
  const width = Math.round(((box.x + box.width) * picture.width) / SIDE) - x;
  const height = Math.round(((box.y + box.height) * picture.height) / SIDE) - y;
  const values = new Uint8Array(width * height);
  for (let row = 0; row < height; row++) {
    const first = (y + row) * picture.width + x;
    values.set(picture.values.subarray(first, first + width), row * width);
  }
  return { values, x, y, width, height };
}
