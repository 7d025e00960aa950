// A rough record of a whole video.

/** @typedef {import("../detail/plane.js").Box} Box */

/** The moments in a second. */
export const PER_SECOND = 8;
/** The side of the square in which an outline's boxes lie. */
export const SIDE = 256;
export const TILES = 32;
export const TILE_SIDE = SIDE / TILES;

/** Returns the box between bars of these widths. @param {number} x @param {number} y @returns {Box} */
const between = (x, y) => ({ x, y, width: SIDE - 2 * x, height: SIDE - 2 * y });

/** Sums the differences between a and the start of b. @param {ArrayLike<number>} a @param {ArrayLike<number>} b */
export function distance(a, b) {
  let sum = 0;
  for (let i = 0; i < a.length; i++) sum += Math.abs(a[i] - b[i]);
  return sum;
}

/** An outline takes half a megabyte for each minute. */
export class Outline {
  /** @type {Uint8Array[]} the mean grey value of each tile, at each moment */
  moments = [];
  /** The least distance from the edges at which any frame has shown something other than a bar. */
  #margins = { x: SIDE, y: SIDE };

  /** @param {number} aspect width / height @param {Box[]} framings guesses at where the video proper lies */
  constructor(aspect, framings = []) {
    this.aspect = aspect;
    this.framings = framings;
  }

  /** Takes the frame of the next moment, stretched to a square of SIDE. @param {ArrayLike<number>} values */
  add(values) {
    const TOLERANCE = 24; // grey levels
    const border = values[0] > 127 ? 255 : 0;
    const sums = new Uint16Array(TILES * TILES);
    const margins = this.#margins;
    for (let y = 0; y < SIDE; y++) {
      const row = Math.floor(y / TILE_SIDE) * TILES;
      for (let x = 0; x < SIDE; x++) {
        const value = values[y * SIDE + x];
        sums[row + Math.floor(x / TILE_SIDE)] += value;
        if ((value ^ border) <= TOLERANCE) continue;
        margins.x = Math.min(margins.x, x, SIDE - 1 - x);
        margins.y = Math.min(margins.y, y, SIDE - 1 - y);
      }
    }
    this.moments.push(Uint8Array.from(sums, (sum) => Math.round(sum / TILE_SIDE ** 2)));
  }

  get seconds() {
    return this.moments.length / PER_SECOND;
  }

  /** Returns the part of the frames between the bars. */
  picture() {
    /** @param {number} margin */
    const bar = (margin) => (margin > 0 && margin < SIDE ? Math.min(margin + 1, SIDE / 2 - TILE_SIDE) : 0);
    return between(bar(this.#margins.x), bar(this.#margins.y));
  }

  /** Returns the largest box of an aspect in the middle of the frames. @param {number} aspect */
  centred(aspect) {
    const bar = (/** @type {number} */ share) => Math.round((SIDE * (1 - Math.min(share, 1))) / 2);
    return between(bar(aspect / this.aspect), bar(this.aspect / aspect));
  }
}
