// Finding the signed picture in a copy to within half a cell.
import { probesOf, signOf } from "./code.js";
import { PER_CELL } from "./measure.js";
import { newPlane, rowOf, sample, scaled } from "./plane.js";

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
const LEVELS = 127;
const { imul } = Math;

/** Returns the width of the largest frame that fits into a picture. @param {Code} code @param {{width: number, height: number}} size */
export const fitting = (code, { width, height }) => Math.min(width, height * code.aspect);

/** @param {Float64Array} sums @param {Float64Array} above @param {Float64Array} values */
function sumRow(sums, above, values) {
  for (let x = 0, line = 0; x < values.length; x++) {
    line += values[x];
    sums[x + 1] = above[x + 1] + line;
  }
}

/** Returns the sum of all values above and to the left of each corner between pixels. @param {Plane} plane */
function summed(plane) {
  const sums = newPlane(plane.width + 1, plane.height + 1);
  for (let y = 0; y < plane.height; y++) sumRow(rowOf(sums, y + 1), rowOf(sums, y), rowOf(plane, y));
  return sums;
}

/**
 * Draws one row of a picture's own sketch, for a cell of side pixels at every pixel.
 * @param {Int8Array} out @param {Plane} sums @param {number} y @param {number} side @param {number} unit
 */
function sketchRow(out, { values, width, height }, y, side, unit) {
  const top = y * width;
  const bottom = top + side * width;
  const above = Math.max(y - side, 0) * width;
  const below = Math.min(y + 2 * side, height - 1) * width;
  const rows = (below - above) / width;
  for (let x = 0; x < width - side; x++) {
    const left = x > side ? x - side : 0;
    const right = x + 2 * side < width ? x + 2 * side : width - 1;
    const cell = values[bottom + x + side] - values[bottom + x] - values[top + x + side] + values[top + x];
    const around = values[below + right] - values[below + left] - values[above + right] + values[above + left];
    const lighter = cell / (side * side) - around / ((right - left) * rows);
    out[x] = (LEVELS * lighter) / (Math.abs(lighter) + unit / 2);
  }
}

/** Returns the pixels, half a cell apart, at which a frame may begin. @param {number} length @param {number} cell @param {number} size */
function positions(length, cell, size) {
  const all = [];
  for (let at = -OVERHANG * length; at <= size - (1 - OVERHANG) * length; at += cell / 2) all.push(Math.round(at));
  return Int32Array.from(all);
}

/**
 * Returns the sum of the probes at a position, or 0 as soon as a batch of them stays below its limit.
 * @param {Int8Array} sketch @param {number} at @param {Int32Array} offsets @param {Int8Array} signs @param {Int32Array} limits
 */
function sumAt(sketch, at, offsets, signs, limits) {
  let sum = 0;
  for (let i = 0, batch = 0; batch < limits.length; batch++) {
    // Most of a search's time goes here, and four independent products are faster than one.
    for (const end = i + PROBES_AT_ONCE; i < end; i += 4) {
      const first = imul(signs[i], sketch[at + offsets[i]]) + imul(signs[i + 1], sketch[at + offsets[i + 1]]);
      const second = imul(signs[i + 2], sketch[at + offsets[i + 2]]) + imul(signs[i + 3], sketch[at + offsets[i + 3]]);
      sum = (sum + first + second) | 0;
    }
    if (sum < limits[batch]) return 0;
  }
  return sum;
}

/** The state of one search. */
class Searcher {
  floor = LEAST_SCORE;
  side = 0;

  /** @param {Code} code @param {Plane} small */
  constructor(code, small) {
    this.code = code;
    this.small = small;
    this.sums = summed(small);
    this.cells = Int32Array.from(probesOf(code));
    // The last batch is filled up with probes whose sign is zero.
    this.limits = new Int32Array(Math.ceil(this.cells.length / PROBES_AT_ONCE));
    this.offsets = new Int32Array(this.limits.length * PROBES_AT_ONCE);
    this.signs = new Int8Array(this.offsets.length);
    this.signs.set(this.cells.map((cell) => signOf(code, PER_CELL * cell)));
    const cells = OVERHANG * Math.max(code.columns, code.rows) + 2;
    this.margin = Math.floor(cells * SEARCH_PIXELS * LARGEST_SCALE * 1.25) + 1;
    this.stride = small.width + 2 * this.margin;
    this.sketch = new Int8Array(this.stride * (small.height + 2 * this.margin));
    this.setFloor(LEAST_SCORE);
  }

  /** Sets the score that a position must reach, and with it the limit after each full batch. @param {number} floor */
  setFloor(floor) {
    const CHANCE = 1.3;
    this.floor = floor;
    for (let batch = 0, n = PROBES_AT_ONCE; n <= this.cells.length; batch++, n += PROBES_AT_ONCE) {
      this.limits[batch] = Math.ceil(LEVELS * (n * floor - CHANCE * Math.sqrt(n)));
    }
  }

  /** Draws the copy's sketch inside a margin of zeros. @param {number} side */
  drawSketch(side) {
    const { sketch, sums, margin, stride } = this;
    this.side = side;
    sketch.fill(0);
    for (let y = 0; y < sums.height - side; y++) {
      sketchRow(sketch.subarray((y + margin) * stride + margin), sums, y, side, this.code.sketchUnit);
    }
  }

  /** Notes where each probe lies in the sketch. @param {number} cellWidth @param {number} cellHeight @param {boolean} mirrored */
  placeProbes(cellWidth, cellHeight, mirrored) {
    const { cells, offsets, side, margin, stride } = this;
    const { columns } = this.code;
    const last = columns - 1;
    for (let i = 0; i < cells.length; i++) {
      const column = Math.abs((mirrored ? last : 0) - (cells[i] % columns));
      const x = Math.trunc((column + 0.5) * cellWidth - side / 2 + 0.5);
      const y = Math.trunc((Math.floor(cells[i] / columns) + 0.5) * cellHeight - side / 2 + 0.5);
      offsets[i] = (y + margin) * stride + x + margin;
    }
    offsets.fill(offsets[0], cells.length);
  }

  /** Returns the index of the next position in a row whose sum exceeds another, or -1. @param {Int32Array} across @param {number} from @param {number} y @param {number} sum */
  nextBetter(across, from, y, sum) {
    const { sketch, offsets, signs, limits, stride } = this;
    for (let i = from; i < across.length; i++) {
      if (sumAt(sketch, y * stride + across[i], offsets, signs, limits) > sum) return i;
    }
    return -1;
  }

  /** Returns the best position for cells of a width. Its score is 0 if none is good enough. @param {number} cellWidth @returns {Guess} */
  atScale(cellWidth) {
    const { code, small } = this;
    if (Math.round(cellWidth) !== this.side) this.drawSketch(Math.round(cellWidth));
    const width = cellWidth * code.columns;
    const height = width / code.aspect;
    const across = positions(width, cellWidth, small.width);
    const down = positions(height, height / code.rows, small.height);
    let best = { x: 0, y: 0, mirrored: false, score: 0 };
    let sum = 0;
    for (const mirrored of [false, true]) {
      this.placeProbes(cellWidth, height / code.rows, mirrored);
      for (const y of down) {
        for (let i = this.nextBetter(across, 0, y, sum); i >= 0; i = this.nextBetter(across, i + 1, y, sum)) {
          sum = sumAt(this.sketch, y * this.stride + across[i], this.offsets, this.signs, this.limits);
          best = { x: across[i], y, mirrored, score: sum / (LEVELS * this.cells.length) };
          this.setFloor(Math.max(this.floor, NEAR_BEST * best.score));
        }
      }
    }
    const frame = scaled({ x: best.x, y: best.y, width, height }, 1 / small.width, 1 / small.height);
    if (best.mirrored) frame.x = 1 - frame.x - frame.width;
    return { frame, mirrored: best.mirrored, score: best.score };
  }
}

/** Returns a copy at the size at which it is searched. @param {Code} code @param {Plane} grey */
export function shrunk(code, grey) {
  const { width, height } = grey;
  const zoom = (SEARCH_PIXELS * code.columns) / fitting(code, grey);
  return sample(grey, { x: 0, y: 0, width, height }, Math.round(width * zoom), Math.round(height * zoom));
}

/** Correlates the sketch with a shrunk copy at every scale and half cell, and returns the best guesses. @param {Code} code @param {Plane} small */
export function search(code, small) {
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
