// Finding the signed picture in a copy to within half a cell.
import { probesOf, signOf } from "./code.js";
import { PER_CELL } from "./measure.js";
import { newPlane, sample, scaled } from "./plane.js";

/** @typedef {import("./code.js").Code} Code */
/** @typedef {import("./plane.js").Plane} Plane */
/** @typedef {{frame: import("./plane.js").Box, mirrored: boolean, score: number}} Guess */

const LARGEST_SCALE = 1.15;
export const SMALLEST_SCALE = 0.55;
const OVERHANG = 0.125;
const SEARCH_PIXELS = 5.6;
const LEAST_SCORE = 0.15;
const NEAR_BEST = 0.8;
const PROBES_AT_ONCE = 16;
const MAX_GUESSES = 3;

/** Returns the width of the largest frame that fits into a picture. @param {Code} code @param {{width: number, height: number}} size */
export const fitting = (code, { width, height }) => Math.min(width, height * code.aspect);

/** Returns the sum of all values above and to the left of each corner between pixels. @param {Plane} plane */
function summed({ values, width, height }) {
  const sums = newPlane(width + 1, height + 1);
  for (let y = 0; y < height; y++) {
    for (let x = 0, line = 0, at = (y + 1) * sums.width + 1; x < width; x++, at++) {
      line += values[y * width + x];
      sums.values[at] = sums.values[at - sums.width] + line;
    }
  }
  return sums;
}

/** Returns the mean of the part of a square that lies inside the picture. @param {Plane} sums @param {number} x @param {number} y @param {number} side */
function meanOf({ values, width, height }, x, y, side) {
  const left = Math.max(x, 0);
  const right = Math.min(x + side, width - 1);
  const top = Math.max(y, 0);
  const bottom = Math.min(y + side, height - 1);
  const sum = values[bottom * width + right] - values[bottom * width + left] - values[top * width + right];
  return (sum + values[top * width + left]) / ((right - left) * (bottom - top));
}

/**
 * Returns a picture's own sketch for a cell of side pixels at every pixel, inside a margin of zeros.
 * @param {Plane} sums @param {number} side @param {number} margin @param {number} unit
 */
function sketchOf(sums, side, margin, unit) {
  const sketch = newPlane(sums.width - 1 + 2 * margin, sums.height - 1 + 2 * margin);
  for (let y = 0; y < sums.height - side; y++) {
    for (let x = 0, at = (y + margin) * sketch.width + margin; x < sums.width - side; x++, at++) {
      const lighter = meanOf(sums, x, y, side) - meanOf(sums, x - side, y - side, 3 * side);
      sketch.values[at] = lighter / (Math.abs(lighter) + unit / 2);
    }
  }
  return sketch;
}

/** Returns the pixels, half a cell apart, at which a frame may begin. @param {number} length @param {number} cell @param {number} size */
function positions(length, cell, size) {
  const all = [];
  for (let at = -OVERHANG * length; at <= size - (1 - OVERHANG) * length; at += cell / 2) all.push(Math.round(at));
  return Int32Array.from(all);
}

/**
 * Returns how well the probes agree with the copy at a position, or 0 as soon as they cannot reach the floor.
 * @param {Float64Array} sketch @param {number} at @param {Int32Array} offsets @param {Float64Array} signs @param {number} floor
 */
function scoreAt(sketch, at, offsets, signs, floor) {
  const CHANCE = 1.3;
  let sum = 0;
  let i = 0;
  while (i + PROBES_AT_ONCE <= offsets.length) {
    // Most of a search's time goes here, and four independent products are faster than one.
    for (const end = i + PROBES_AT_ONCE; i < end; i += 4) {
      const first = signs[i] * sketch[at + offsets[i]] + signs[i + 1] * sketch[at + offsets[i + 1]];
      const second = signs[i + 2] * sketch[at + offsets[i + 2]] + signs[i + 3] * sketch[at + offsets[i + 3]];
      sum += first + second;
    }
    if (sum < i * floor - CHANCE * Math.sqrt(i)) return 0;
  }
  for (; i < offsets.length; i++) sum += signs[i] * sketch[at + offsets[i]];
  return sum / offsets.length;
}

/** The state of one search. */
class Searcher {
  floor = LEAST_SCORE;
  side = 0;
  sketch = newPlane(0, 0);

  /** @param {Code} code @param {Plane} small */
  constructor(code, small) {
    this.code = code;
    this.small = small;
    this.sums = summed(small);
    this.cells = Int32Array.from(probesOf(code));
    this.signs = Float64Array.from(this.cells, (cell) => signOf(code, PER_CELL * cell));
    const cells = OVERHANG * Math.max(code.columns, code.rows) + 2;
    this.margin = Math.floor(cells * SEARCH_PIXELS * LARGEST_SCALE * 1.25) + 1;
  }

  /** Returns where each probe lies in the sketch. @param {number} cellWidth @param {number} cellHeight @param {boolean} mirrored */
  offsets(cellWidth, cellHeight, mirrored) {
    const { columns } = this.code;
    return this.cells.map((cell) => {
      const column = mirrored ? columns - 1 - (cell % columns) : cell % columns;
      const x = Math.trunc((column + 0.5) * cellWidth - this.side / 2 + 0.5);
      const y = Math.trunc((Math.floor(cell / columns) + 0.5) * cellHeight - this.side / 2 + 0.5);
      return (y + this.margin) * this.sketch.width + x + this.margin;
    });
  }

  /** Returns the best position for cells of a width. Its score is 0 if none is good enough. @param {number} cellWidth @returns {Guess} */
  atScale(cellWidth) {
    const { code, small } = this;
    if (Math.round(cellWidth) !== this.side) {
      this.side = Math.round(cellWidth);
      this.sketch = sketchOf(this.sums, this.side, this.margin, code.sketchUnit);
    }
    const width = cellWidth * code.columns;
    const height = width / code.aspect;
    const across = positions(width, cellWidth, small.width);
    let best = { x: 0, y: 0, mirrored: false, score: 0 };
    for (const mirrored of [false, true]) {
      const offsets = this.offsets(cellWidth, height / code.rows, mirrored);
      for (const y of positions(height, height / code.rows, small.height)) {
        for (let i = 0; i < across.length; i++) {
          const score = scoreAt(this.sketch.values, y * this.sketch.width + across[i], offsets, this.signs, this.floor);
          if (score <= best.score) continue;
          best = { x: across[i], y, mirrored, score };
          this.floor = Math.max(this.floor, NEAR_BEST * score);
        }
      }
    }
    const frame = scaled({ x: best.x, y: best.y, width, height }, 1 / small.width, 1 / small.height);
    if (best.mirrored) frame.x = 1 - frame.x - frame.width;
    return { frame, mirrored: best.mirrored, score: best.score };
  }
}

/** Correlates the sketch with the copy at every scale and half cell, and returns the best guesses. @param {Code} code @param {Plane} grey */
export function search(code, grey) {
  const { width, height } = grey;
  const zoom = (SEARCH_PIXELS * code.columns) / fitting(code, grey);
  const small = sample(grey, { x: 0, y: 0, width, height }, Math.round(width * zoom), Math.round(height * zoom));
  const searcher = new Searcher(code, small);
  const step = Math.exp(-1 / Math.max(code.columns, code.rows));
  const guesses = [];
  for (let scale = LARGEST_SCALE; scale > SMALLEST_SCALE; scale *= step) {
    guesses.push(searcher.atScale(scale * SEARCH_PIXELS));
  }
  return guesses
    .filter((guess) => guess.score >= searcher.floor)
    .sort((a, b) => b.score - a.score)
    .slice(0, MAX_GUESSES);
}
