// Generated from mirnode's api/pages/js by `go generate ./api/pages`. Do not edit.
// Every node serves the manual for this code at /manual/guides/look-up-a-file.

// js/base64url.js
var fromBase64url = (text) => Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (letter) => letter.charCodeAt(0));

// js/detail.js
import { decoded } from "./decoded.js";

// js/detail/plane.js
var clamp = (value, least, most) => Math.min(Math.max(value, least), most);
var median = (values) => values.sort((a, b) => a - b)[values.length >> 1] ?? 0;
var scaled = ({ x, y, width, height }, across, down) => ({
  x: x * across,
  y: y * down,
  width: width * across,
  height: height * down
});
var newPlane = (width, height) => ({ values: new Float64Array(width * height), width, height });
var reduction = (cell) => Math.max(Math.floor(cell / 9), 1);
function reduceRow(line, values, first, factor) {
  const share = 1 / (factor * factor);
  for (let x = 0, from = first; x < line.length; x++) {
    let sum = 0;
    for (const end = from + factor; from < end; from++) sum += values[from];
    line[x] += sum * share;
  }
}
var rowOf = ({ values, width }, y) => values.subarray(y * width, (y + 1) * width);
function reduced({ values, width, height }, factor) {
  if (factor === 1)
    return { values: values instanceof Float64Array ? values : new Float64Array(values), width, height };
  const out = newPlane(Math.floor(width / factor), Math.floor(height / factor));
  for (let y = 0; y < out.height * factor; y++)
    reduceRow(rowOf(out, Math.floor(y / factor)), values, y * width, factor);
  return out;
}
function mirrorImage({ values, width, height }) {
  const out = { values: values.slice(), width, height };
  for (let y = 0; y < height; y++) rowOf(out, y).reverse();
  return out;
}
function kernels(count, start, length, size, sigma) {
  const step = length / count;
  const variance = Math.max(sigma * sigma * step * step - 0.15, 0.2);
  const reach = 3 * Math.sqrt(variance);
  const firsts = new Int32Array(count);
  const starts = new Int32Array(count + 1);
  const weights = new Float64Array(count * Math.min(Math.ceil(2 * reach + 1), size));
  for (let i = 0, end = 0; i < count; i++) {
    const at = clamp(start + (i + 0.5) * step - 0.5, 0, size - 1);
    const last = Math.min(at + reach, size - 1);
    firsts[i] = Math.max(Math.ceil(at - reach), 0);
    let total = 0;
    for (let pixel = firsts[i]; pixel <= last; pixel++, end++) {
      weights[end] = Math.exp(-(pixel - at) * (pixel - at) / (2 * variance));
      total += weights[end];
    }
    for (let j = starts[i]; j < end; j++) weights[j] /= total;
    starts[i + 1] = end;
  }
  return { firsts, starts, weights };
}
function addFourRows(line, values, row, weights, j) {
  const width = line.length;
  const a = weights[j];
  const b = weights[j + 1];
  const c = weights[j + 2];
  const d = weights[j + 3];
  for (let x = 0, at = row * width; x < width; x++, at++) {
    line[x] += a * values[at] + b * values[at + width] + c * values[at + 2 * width] + d * values[at + 3 * width];
  }
}
function addRow(line, values, row, weight) {
  for (let x = 0, at = row * line.length; x < line.length; x++, at++) line[x] += weight * values[at];
}
function sampleRow(out, line, { firsts, starts, weights }) {
  for (let x = 0, j = 0; x < out.length; x++) {
    let sum = 0;
    for (let at = firsts[x], end = starts[x + 1]; j < end; j++, at++) sum += weights[j] * line[at];
    out[x] = sum;
  }
}
function sample(plane, part, width, height, sigma = 0.6) {
  const out = newPlane(width, height);
  const line = new Float64Array(plane.width);
  const across = kernels(width, part.x, part.width, plane.width, sigma);
  const { firsts, starts, weights } = kernels(height, part.y, part.height, plane.height, sigma);
  for (let y = 0, j = 0; y < height; y++) {
    let row = firsts[y];
    line.fill(0);
    for (; j + 4 <= starts[y + 1]; j += 4, row += 4) addFourRows(line, plane.values, row, weights, j);
    for (; j < starts[y + 1]; j++, row++) addRow(line, plane.values, row, weights[j]);
    sampleRow(rowOf(out, y), line, across);
  }
  return out;
}
function blurRow(out, { values, width, height }, y) {
  const row = y * width;
  const above = Math.max(y - 1, 0) * width;
  const below = Math.min(y + 1, height - 1) * width;
  let here = values[above] + values[row] + values[below];
  let left = here;
  for (let x = 0; x < width; x++) {
    const next = x + 1 < width ? x + 1 : x;
    const right = values[above + next] + values[row + next] + values[below + next];
    out[row + x] = (left + here + right) / 9;
    left = here;
    here = right;
  }
}
function blurred(plane) {
  const out = newPlane(plane.width, plane.height);
  for (let y = 0; y < plane.height; y++) blurRow(out.values, plane, y);
  return out;
}
function thinned(picture, factor) {
  const SIGMA = 0.5;
  const plane = reduced(picture, 1);
  if (factor === 1) return plane;
  const width = Math.floor(plane.width / factor);
  const height = Math.floor(plane.height / factor);
  return sample(plane, { x: 0, y: 0, width: width * factor, height: height * factor }, width, height, SIGMA);
}

// js/detail/measure.js
var MAX_CELLS = 1500;
var PER_CELL = 3;
var FINE = 3;
var PATTERNS = new Int32Array(MAX_CELLS);
for (let state = 2654435769 | 0, count = 0; count < MAX_CELLS; ) {
  state ^= state << 13;
  state ^= state >>> 17;
  state ^= state << 5;
  const differing = ((state ^ state >>> 9) & 511).toString(2).replaceAll("0", "").length;
  if (differing === 4 || differing === 5) PATTERNS[count++] = state;
}
function measure({ columns, rows }, grey, frame) {
  const samples = sample(grey, frame, FINE * columns, FINE * rows);
  const smooth = blurred(blurred(blurred(samples)));
  const means = reduced(samples, FINE);
  const around = blurred(means);
  const values = new Float64Array(PER_CELL * columns * rows);
  const contrast = new Float64Array(columns * rows);
  for (let cell = 0; cell < contrast.length; cell++) {
    const corner = FINE * (Math.floor(cell / columns) * samples.width + cell % columns);
    let signs = PATTERNS[cell];
    let first = 0;
    let second = 0;
    let energy = 0;
    for (let y = 0; y < FINE; y++) {
      for (let x = 0, at = corner + y * samples.width; x < FINE; x++, at++, signs >>= 1) {
        const band = samples.values[at] - smooth.values[at];
        first += band * ((signs & 1) * 2 - 1);
        second += band * ((signs >> 9 & 1) * 2 - 1);
        energy += band * band;
      }
    }
    values[PER_CELL * cell] = means.values[cell] - around.values[cell];
    values[PER_CELL * cell + 1] = first / FINE;
    values[PER_CELL * cell + 2] = second / FINE;
    contrast[cell] = Math.sqrt(energy) / FINE;
  }
  return { values, contrast };
}
function measureSketch({ columns, rows }, grey, frame) {
  const SIGMA = 0.33;
  const means = sample(grey, frame, columns, rows, SIGMA);
  const around = blurred(means).values;
  const values = new Float64Array(PER_CELL * around.length);
  const contrast = new Float64Array(around.length);
  for (let cell = 0; cell < around.length; cell++) {
    values[PER_CELL * cell] = means.values[cell] - around[cell];
    contrast[cell] = Math.abs(values[PER_CELL * cell]);
  }
  return { values, contrast };
}
function inside(count, start, length, size) {
  const MARGIN = 0.8;
  const cell = length / count;
  return Uint8Array.from({ length: count }, (_, i) => {
    const first = Math.max(i - 1, 0) + 0.5 - MARGIN;
    const last = Math.min(i + 1, count - 1) + 0.5 + MARGIN;
    return Number(start + first * cell > 0 && start + last * cell < size);
  });
}
function visible({ columns, rows }, grey, frame) {
  const across = inside(columns, frame.x, frame.width, grey.width);
  const down = inside(rows, frame.y, frame.height, grey.height);
  const seen = new Uint8Array(columns * rows);
  for (let y = 0; y < rows; y++) {
    const corner = Math.max(2 - Math.min(y, rows - 1 - y), 0);
    if (down[y]) seen.set(across.subarray(corner, columns - corner), y * columns + corner);
  }
  return seen;
}

// js/detail/code.js
var LEAST_PIXELS = 3;
var LEAST_DETAIL = 60;
var HEADER_BYTES = 6;
var LEAST_UNIT = 8;
var SKETCH_STEPS = [-0.7, 0.7];
var CHECK_STEPS = [-2.5, -1.23, -0.61, -0.3, 0.3, 0.61, 1.23, 2.5];
function isGrid(columns, rows) {
  const sides = Math.min(columns, rows) >= 12 && Math.max(columns, rows) <= 125;
  return sides && columns * rows > MAX_CELLS / 2 && columns * rows <= MAX_CELLS;
}
var unitOf = (values) => Math.floor(clamp(4 * median([...values].map(Math.abs).filter((size) => size > 1)), LEAST_UNIT, 255));
var stepOf = (value, steps, unit) => steps.filter((step) => step < 4 * value / unit).length;
function encode(picture) {
  const cell = Math.sqrt(picture.width * picture.height / MAX_CELLS);
  const columns = Math.max(Math.round(picture.width / cell), 1);
  const rows = Math.floor(MAX_CELLS / columns);
  if (cell < LEAST_PIXELS || !isGrid(columns, rows)) return null;
  const grey = thinned(picture, reduction(cell));
  const width = grey.width * columns / (columns + 1);
  const height = grey.height * rows / (rows + 1);
  const frame = { x: (grey.width - width) / 2, y: (grey.height - height) / 2, width, height };
  const { values } = measure({ columns, rows }, grey, frame);
  const sketchUnit = unitOf(values.filter((_, i) => i % PER_CELL === 0));
  const checkUnit = unitOf(values.filter((_, i) => i % PER_CELL !== 0));
  const aspect = Math.round(32768 + 4096 * Math.log(width / height));
  const data = [columns, rows, aspect >> 8, aspect & 255, sketchUnit, checkUnit];
  for (let i = 0; i < values.length; i += PER_CELL) {
    const checks = 9 * stepOf(values[i + 1], CHECK_STEPS, checkUnit) + stepOf(values[i + 2], CHECK_STEPS, checkUnit);
    data.push(81 * stepOf(values[i], SKETCH_STEPS, sketchUnit) + checks);
  }
  const bytes = Uint8Array.from(data);
  const code = parse(bytes);
  return code && probesOf(code).length >= LEAST_DETAIL ? bytes : null;
}
function parse(data) {
  const [columns, rows, upper, lower, sketchUnit, checkUnit] = data;
  const cells = data.subarray(HEADER_BYTES);
  const aspect = Math.exp((256 * upper + lower - 32768) / 4096);
  const shape = aspect * rows / columns;
  if (!isGrid(columns, rows) || cells.length !== columns * rows || shape < 0.8 || shape > 1.25) return null;
  if (cells.some((cell) => cell >= 3 * 81) || Math.min(sketchUnit, checkUnit) < LEAST_UNIT) return null;
  const low = new Float64Array(PER_CELL * cells.length);
  const high = new Float64Array(low.length);
  const place3 = (i, step, steps, unit) => {
    low[i] = (steps[step - 1] ?? -Infinity) * unit / 4;
    high[i] = (steps[step] ?? Infinity) * unit / 4;
  };
  for (const [i, cell] of cells.entries()) {
    place3(PER_CELL * i, Math.floor(cell / 81), SKETCH_STEPS, sketchUnit);
    place3(PER_CELL * i + 1, Math.floor(cell / 9) % 9, CHECK_STEPS, checkUnit);
    place3(PER_CELL * i + 2, cell % 9, CHECK_STEPS, checkUnit);
  }
  return { columns, rows, aspect, sketchUnit: sketchUnit / 4, low, high };
}
var signOf = ({ low, high }, i) => Number(low[i] > 0) - Number(high[i] < 0);
var missOf = ({ low, high }, i, value) => clamp(value, low[i], high[i]) - value;
function probesOf(code) {
  const PRIME = 1511;
  const STRIDE = 933;
  return Array.from({ length: PRIME }, (_, i) => i * STRIDE % PRIME).filter((cell) => {
    const x = cell % code.columns;
    const y = Math.floor(cell / code.columns);
    const inner = x > 0 && y > 0 && x < code.columns - 1 && y < code.rows - 1;
    return inner && signOf(code, PER_CELL * cell) !== 0;
  });
}

// js/detail/reveal.js
var ROUNDS = 60;
var SPREAD = 0.96;
var PIXELS_PER_CELL = 6;
function revealedBy(code) {
  const { columns, rows } = code;
  let means = newPlane(columns, rows);
  for (let round = 0; round < ROUNDS; round++) {
    means = blurred(means);
    means.values = means.values.map((around, cell) => SPREAD * around + signOf(code, PER_CELL * cell));
  }
  const deviation = Math.hypot(...means.values) / Math.sqrt(columns * rows);
  const all = { x: 0, y: 0, width: columns, height: rows };
  const { values, width, height } = sample(means, all, PIXELS_PER_CELL * columns, PIXELS_PER_CELL * rows);
  const picture = new ImageData(width, height);
  picture.data.fill(255);
  for (const [i, value] of values.entries()) picture.data.fill(128 + 56 * value / deviation, 4 * i, 4 * i + 3);
  return picture;
}

// js/detail/align.js
var UNKNOWNS = 5;
var COARSE_STEPS = 3;
var FINE_STEPS = 7;
var NUDGE = 0.05;
var STALE = 0.15;
var LONGEST_MOVE = 0.7;
var SETTLED = 4e-3;
function solve(system) {
  for (const [i, pivot] of system.entries()) {
    for (const row of system.filter((other) => other !== pivot)) {
      const factor = row[i] / pivot[i];
      for (let column = 0; column < row.length; column++) row[column] -= factor * pivot[column];
    }
  }
  return system.map((row, i) => row[UNKNOWNS] / row[i]);
}
function bestMove(code, { values, contrast, seen, gain }, { across, down }, coarse) {
  const BOLDNESS = 1.6;
  const terms = new Float64Array(UNKNOWNS + 1);
  const system = Array.from({ length: UNKNOWNS }, (_, row) => terms.map((_2, column) => Number(row === column)));
  for (let i = 0; i < values.length; i += coarse ? PER_CELL : 1) {
    const cell = Math.floor(i / PER_CELL);
    const miss = missOf(code, i, gain * values[i]);
    if (miss === 0 || !seen[cell]) continue;
    const noise = 2 + 0.3 * contrast[cell];
    const weight = 1 / (miss * miss + noise * noise);
    terms[0] = across[i];
    terms[1] = down[i];
    terms[2] = across[i] * (cell % code.columns) / (code.columns - 1);
    terms[3] = down[i] * Math.floor(cell / code.columns) / (code.rows - 1);
    terms[4] = values[i];
    terms[5] = BOLDNESS * miss;
    for (let row = 0; row < UNKNOWNS; row++) {
      for (let column = 0; column <= UNKNOWNS; column++) system[row][column] += weight * terms[row] * terms[column];
    }
  }
  return solve(system);
}
function slopesOf(here, nudged) {
  for (let i = 0; i < here.length; i++) nudged[i] = (nudged[i] - here[i]) / NUDGE;
  return nudged;
}
function fitOf(code, { values, seen }) {
  let agreeing = 0;
  let marked = 1;
  for (let cell = 0; cell < seen.length; cell++) {
    const sign = seen[cell] * signOf(code, PER_CELL * cell);
    agreeing += values[PER_CELL * cell] < 0 ? -sign : sign;
    marked += Math.abs(sign);
  }
  return agreeing / marked;
}
function align(code, grey, guess, coarse) {
  const measureIn = (frame) => (coarse ? measureSketch : measure)(code, grey, frame);
  const alignedIn = (frame, gain) => ({ ...measureIn(frame), frame, seen: visible(code, grey, frame), gain });
  let here = alignedIn(guess, 1);
  let slopes;
  let moved = 0;
  for (let left = coarse ? COARSE_STEPS : FINE_STEPS; left > 0; left--) {
    const { frame, values, gain } = here;
    const cell = frame.width / code.columns;
    if (!slopes || moved > STALE) {
      slopes = {
        across: slopesOf(values, measureIn({ ...frame, x: frame.x + NUDGE * cell }).values),
        down: slopesOf(values, measureIn({ ...frame, y: frame.y + NUDGE * cell }).values)
      };
      moved = 0;
    }
    const move = bestMove(code, here, slopes, coarse);
    const longest = Math.max(...move.slice(0, 4).map(Math.abs));
    if (Math.max(longest, Math.abs(move[4])) < SETTLED) break;
    moved += longest;
    const [x, y, width, height] = move.map((part) => clamp(part, -LONGEST_MOVE, LONGEST_MOVE) * cell);
    const next = { x: frame.x + x, y: frame.y + y, width: frame.width + width, height: frame.height + height };
    here = alignedIn(next, coarse ? gain : clamp(gain + move[4], 0.8, 1.3));
  }
  return here;
}

// js/detail/search.js
var LARGEST_SCALE = 1.15;
var SMALLEST_SCALE = 0.55;
var OVERHANG = 0.125;
var SEARCH_PIXELS = 5.6;
var LEAST_SCORE = 0.15;
var NEAR_BEST = 0.8;
var PROBES_AT_ONCE = 16;
var MAX_GUESSES = 3;
var LEVELS = 127;
var { imul } = Math;
var fitting = (code, { width, height }) => Math.min(width, height * code.aspect);
function sumRow(sums, above, values) {
  for (let x = 0, line = 0; x < values.length; x++) {
    line += values[x];
    sums[x + 1] = above[x + 1] + line;
  }
}
function summed(plane) {
  const sums = newPlane(plane.width + 1, plane.height + 1);
  for (let y = 0; y < plane.height; y++) sumRow(rowOf(sums, y + 1), rowOf(sums, y), rowOf(plane, y));
  return sums;
}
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
    out[x] = LEVELS * lighter / (Math.abs(lighter) + unit / 2);
  }
}
function positions(length, cell, size) {
  const all = [];
  for (let at = -OVERHANG * length; at <= size - (1 - OVERHANG) * length; at += cell / 2) all.push(Math.round(at));
  return Int32Array.from(all);
}
function sumAt(sketch, at, offsets, signs, limits) {
  let sum = 0;
  for (let i = 0, batch = 0; batch < limits.length; batch++) {
    for (const end = i + PROBES_AT_ONCE; i < end; i += 4) {
      const first = imul(signs[i], sketch[at + offsets[i]]) + imul(signs[i + 1], sketch[at + offsets[i + 1]]);
      const second = imul(signs[i + 2], sketch[at + offsets[i + 2]]) + imul(signs[i + 3], sketch[at + offsets[i + 3]]);
      sum = sum + first + second | 0;
    }
    if (sum < limits[batch]) return 0;
  }
  return sum;
}
var Searcher = class {
  floor = LEAST_SCORE;
  side = 0;
  /** @param {Code} code @param {Plane} small */
  constructor(code, small) {
    this.code = code;
    this.small = small;
    this.sums = summed(small);
    this.cells = Int32Array.from(probesOf(code));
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
      const column = Math.abs((mirrored ? last : 0) - cells[i] % columns);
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
};
function shrunk(code, grey) {
  const { width, height } = grey;
  const zoom = SEARCH_PIXELS * code.columns / fitting(code, grey);
  return sample(grey, { x: 0, y: 0, width, height }, Math.round(width * zoom), Math.round(height * zoom));
}
function search(code, small) {
  const searcher = new Searcher(code, small);
  const step = Math.exp(-1 / Math.max(code.columns, code.rows));
  const guesses = [];
  for (let scale = LARGEST_SCALE; scale > SMALLEST_SCALE; scale *= step) {
    guesses.push(searcher.atScale(scale * SEARCH_PIXELS));
  }
  return guesses.filter((guess) => guess.score >= searcher.floor).sort((a, b) => b.score - a.score).slice(0, MAX_GUESSES);
}

// js/detail/compare.js
var MOST_SURROUNDINGS = 8;
var LEAST_FIT = 0.5;
var HOPELESS_FIT = 0.4;
var CLEARLY_BETTER = 0.02;
var LEAST_PEAK = 12;
var NOISE_GAIN = 24;
var MOST_PER_PIXEL = 5;
var MOST_NOISE = 52;
var USUAL_PIXELS = 8;
var MOST_PIXELS = 24;
function bestGuess(code, small) {
  const { width, height } = small;
  let goal = HOPELESS_FIT;
  let best;
  for (const guess of search(code, small)) {
    const alignment = align(
      code,
      guess.mirrored ? mirrorImage(small) : small,
      scaled(guess.frame, width, height),
      true
    );
    const fit2 = fitOf(code, alignment);
    if (fit2 > goal) {
      best = { ...guess, frame: scaled(alignment.frame, 1 / width, 1 / height) };
      goal = fit2 + CLEARLY_BETTER;
    }
    if (fit2 <= HOPELESS_FIT || goal >= 1) break;
  }
  return best;
}
function refine(code, whole, { frame: guessed, mirrored }) {
  const factor = reduction(guessed.width * whole.width / code.columns);
  const grey = thinned(whole, factor);
  const width = whole.width / factor;
  const height = whole.height / factor;
  const alignment = align(code, mirrored ? mirrorImage(grey) : grey, scaled(guessed, width, height), false);
  const { values, contrast, seen, frame, gain } = alignment;
  if (mirrored) frame.x = grey.width - frame.x - frame.width;
  return {
    values: values.map((value) => value * gain),
    contrast: contrast.map((value) => value * gain),
    seen,
    mirrored,
    frame: scaled(frame, 1 / width, 1 / height),
    fit: fitOf(code, alignment),
    pixels: frame.width * factor / code.columns
  };
}
function scoresOf(code, { values, contrast, seen, pixels }, { levels, share, miss: missIn }) {
  const WORST_MISS = 5;
  const own = newPlane(code.columns, code.rows);
  for (let i = 0; i < values.length; i++) {
    const cell = Math.floor(i / PER_CELL);
    const tolerance = (levels + share * contrast[cell]) * USUAL_PIXELS / clamp(pixels, 1, MOST_PIXELS);
    const miss = Math.min(Math.abs(missIn(code, i, values[i])) / tolerance, WORST_MISS);
    own.values[cell] += seen[cell] * 9 * miss * miss;
  }
  return blurred(own).values;
}
function clustersOf({ columns }, changed) {
  const all = [];
  for (const first of changed) {
    changed.delete(first);
    const cells = [first];
    for (const cell of cells) {
      for (let i = 0; i < 9; i++) {
        const x2 = cell % columns + i % 3 - 1;
        const next = (Math.floor(cell / columns) + Math.floor(i / 3) - 1) * columns + x2;
        if (x2 >= 0 && x2 < columns && changed.delete(next)) cells.push(next);
      }
    }
    const xs = cells.map((cell) => cell % columns);
    const ys = cells.map((cell) => Math.floor(cell / columns));
    const x = Math.min(...xs);
    const y = Math.min(...ys);
    all.push({ x, y, width: Math.max(...xs) + 1 - x, height: Math.max(...ys) + 1 - y });
  }
  return all;
}
function place({ columns, rows }, { frame, mirrored }, cells) {
  const x = mirrored ? columns - cells.x - cells.width : cells.x;
  const box = scaled({ ...cells, x }, frame.width / columns, frame.height / rows);
  return { ...box, x: box.x + frame.x, y: box.y + frame.y };
}
function clipped(box) {
  const x = Math.max(box.x, 0);
  const y = Math.max(box.y, 0);
  return { x, y, width: Math.min(box.x + box.width, 1) - x, height: Math.min(box.y + box.height, 1) - y };
}
function cutOffAlong(start, length, cells) {
  const margin = length / cells / 2;
  return Math.max(margin - start, start + length + margin - 1, 0) / (length + 2 * margin);
}
var IN_PICTURE = {
  levels: 1,
  share: 0.25,
  miss: missOf,
  peak: (usual, pixels) => LEAST_PEAK + Math.min(NOISE_GAIN * median(usual), MOST_PER_PIXEL * clamp(pixels, USUAL_PIXELS, MOST_PIXELS))
};
function judge(code, aligned, tolerance = IN_PICTURE) {
  const scores = scoresOf(code, aligned, tolerance);
  const seen = [...scores.keys()].filter((cell) => aligned.seen[cell]);
  const detailed = seen.filter(
    (cell) => aligned.contrast[cell] > 4 || [0, 1, 2].some((i) => signOf(code, PER_CELL * cell + i) !== 0)
  );
  if (aligned.pixels < LEAST_PIXELS || detailed.length < LEAST_DETAIL) return { outcome: "unknown", regions: [] };
  const usual = detailed.map((cell) => scores[cell]).sort((a, b) => a - b);
  const peak = tolerance.peak(usual, aligned.pixels);
  if (aligned.fit < LEAST_FIT || median(usual) > MOST_NOISE) return { outcome: "layout", regions: [] };
  const changed = new Set(seen.filter((cell) => scores[cell] > peak));
  const regions = clustersOf(code, changed).map((cells) => place(code, aligned, cells));
  const outcome = regions.length > 0 ? "different" : "no-difference";
  const { x, y, width, height } = aligned.frame;
  const cutOff = Math.max(cutOffAlong(x, width, code.columns), cutOffAlong(y, height, code.rows));
  const excess = Math.max(...seen.map((cell) => scores[cell])) / peak;
  const covered = seen.length / scores.length;
  const { mirrored } = aligned;
  return { outcome, frame: clipped(aligned.frame), covered, cutOff, excess, mirrored, limit: peak, regions };
}
function reductionOf(code, picture) {
  const widest = fitting(code, picture);
  const cell = widest / code.columns;
  const tooLong = picture.width * picture.height > MOST_SURROUNDINGS * widest * widest / code.aspect;
  return cell < LEAST_PIXELS || tooLong || probesOf(code).length < LEAST_DETAIL ? 0 : reduction(SMALLEST_SCALE * cell);
}
function enlarged(aligned, { width, height }, factor) {
  const kept = (side) => (side - side % factor) / side;
  return { ...aligned, frame: scaled(aligned.frame, kept(width), kept(height)), pixels: aligned.pixels * factor };
}
function compare(code, picture) {
  const factor = reductionOf(code, picture);
  if (!factor) return { outcome: "unknown", regions: [] };
  const grey = thinned(picture, factor);
  const guess = bestGuess(code, shrunk(code, grey));
  if (!guess) return { outcome: "layout", regions: [] };
  return judge(code, enlarged(refine(code, grey, guess), picture, factor));
}

// js/detail/at.js
function frameIn({ columns, rows }, { x, y, width, height }) {
  const across = width / (columns + 1);
  const down = height / (rows + 1);
  return { x: x + across / 2, y: y + down / 2, width: width - across, height: height - down };
}
function compareAt(code, picture, box, mirrored) {
  const grid = frameIn(code, scaled(box, picture.width, picture.height));
  const across = grid.width / code.columns;
  const down = grid.height / code.rows;
  const shortest = Math.min(picture.width, picture.height);
  const square = across < 1.5 * down && down < 1.5 * across;
  if (across < LEAST_PIXELS || across > shortest || !square || probesOf(code).length < LEAST_DETAIL) {
    return { outcome: "unknown", regions: [] };
  }
  const factor = reduction(across);
  const grey = thinned(picture, factor);
  const { frame } = align(code, mirrored ? mirrorImage(grey) : grey, scaled(grid, 1 / factor, 1 / factor), true);
  const best = refine(code, grey, { frame: scaled(frame, 1 / grey.width, 1 / grey.height), mirrored, score: 0 });
  return judge(code, enlarged(best, picture, factor));
}

// js/keypoint/set.js
var WORKING_SIDE = 320;
var MOST_ASPECT = 12;
var LEAST_SIGNED = 12;
var MOST_SIGNED = 48;
var NEAR_BITS = 11;
var HEADER_BYTES2 = 2;
var WORD_BYTES = 8;
var POINT_BYTES = 11;
var newSet = (aspect) => ({
  width: WORKING_SIDE * Math.sqrt(aspect),
  height: WORKING_SIDE / Math.sqrt(aspect),
  points: []
});
function countOnes(bits) {
  let count = 0;
  for (let rest = bits; rest !== 0; rest &= rest - 1) count++;
  return count;
}
var distance = (a, b) => countOnes(a.high ^ b.high) + countOnes(a.low ^ b.low);
var isNear = (a, b) => distance(a, b) <= NEAR_BITS;
var wordOf = ({ high, low }) => BigInt(high >>> 0) << 32n | BigInt(low >>> 0);
function encodeSet({ width, height, points }) {
  const bytes = new Uint8Array(HEADER_BYTES2 + POINT_BYTES * points.length);
  const view = new DataView(bytes.buffer);
  view.setUint16(0, 32768.5 + 4096 * Math.log(width / height));
  for (const [i, point] of points.entries()) {
    const at = HEADER_BYTES2 + POINT_BYTES * i;
    const place3 = [255 * point.x / width, 255 * point.y / height, 32 * Math.log2(point.size)];
    view.setBigUint64(at, wordOf(point));
    bytes.set(place3.map(Math.round), at + WORD_BYTES);
  }
  return bytes;
}
function parseSet(bytes) {
  const count = (bytes.length - HEADER_BYTES2) / POINT_BYTES;
  if (!Number.isInteger(count) || count < LEAST_SIGNED || count > MOST_SIGNED) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const aspect = Math.exp((view.getUint16(0) - 32768) / 4096);
  if (Math.max(aspect, 1 / aspect) > MOST_ASPECT) return null;
  const set = newSet(aspect);
  for (let at = HEADER_BYTES2; at < bytes.length; at += POINT_BYTES) {
    const [x, y, size] = bytes.subarray(at + WORD_BYTES);
    const point = {
      x: x * set.width / 255,
      y: y * set.height / 255,
      size: 2 ** (size / 32),
      high: view.getInt32(at),
      low: view.getInt32(at + 4)
    };
    if (set.points.some((other) => isNear(point, other))) return null;
    set.points.push(point);
  }
  return set;
}
function encodeWords({ points }) {
  const words = BigUint64Array.from(new Set(points.map(wordOf))).sort();
  const view = new DataView(new ArrayBuffer(WORD_BYTES * words.length));
  for (const [i, word] of words.entries()) view.setBigUint64(WORD_BYTES * i, word);
  return new Uint8Array(view.buffer);
}

// js/keypoint/place.js
var ENOUGH_AGREEING = 6;
var SEED_PAIRS = 24;
var SLACK = 0.012 * WORKING_SIDE;
var SAME_PLACE = 8;
var MOST_SCALE = 8;
var MIRROR_BITS = 2863311530;
function meansOf(pairs, axis) {
  const mean = (term) => pairs.reduce((sum, pair) => sum + term(pair), 0) / pairs.length;
  const from = mean(({ signed }) => signed[axis]);
  const to = mean(({ asked }) => asked[axis]);
  const covariance = mean(({ signed, asked }) => signed[axis] * asked[axis]) - from * to;
  return { from, to, covariance, variance: mean(({ signed }) => signed[axis] ** 2) - from * from };
}
function fit(pairs, stretch = false) {
  const x = meansOf(pairs, "x");
  const y = meansOf(pairs, "y");
  const scale = (x.covariance + y.covariance) / (x.variance + y.variance);
  const across = stretch ? x.covariance / x.variance : scale;
  const down = stretch ? y.covariance / y.variance : scale;
  return { across, down, x: x.to - across * x.from, y: y.to - down * y.from, agreeing: pairs.length };
}
function holds({ across, down, x, y }, { signed, asked }) {
  const scale = (across + down) / 2;
  const size = scale * signed.size / asked.size;
  const squaredMiss = (across * signed.x + x - asked.x) ** 2 + (down * signed.y + y - asked.y) ** 2;
  return size > 0.8 && size < 1.25 && squaredMiss < (SLACK * scale) ** 2;
}
function supporters(placement, pairs) {
  const found = [];
  for (const pair of pairs) {
    const beside = ({ signed }) => Math.abs(signed.x - pair.signed.x) + Math.abs(signed.y - pair.signed.y) < SAME_PLACE;
    if (holds(placement, pair) && !found.some(beside)) found.push(pair);
  }
  return found;
}
function place2(ofSigner, ofReader) {
  const pairs = ofSigner.flatMap((signed) => ofReader.filter((asked) => isNear(signed, asked)).map((asked) => ({ signed, asked }))).sort((a, b) => distance(a.signed, a.asked) - distance(b.signed, b.asked));
  let best = { across: 0, down: 0, x: 0, y: 0, agreeing: 0 };
  for (const [i, first] of pairs.slice(0, SEED_PAIRS).entries()) {
    for (const second of pairs.slice(0, i)) {
      const guess = fit([first, second]);
      if (!holds(guess, first) || !holds(guess, second)) continue;
      const agreeing = supporters(guess, pairs);
      if (agreeing.length > Math.max(best.agreeing, 1)) best = fit(agreeing);
    }
  }
  while (best.agreeing >= ENOUGH_AGREEING) {
    const wider = supporters(fit(supporters(best, pairs), true), pairs);
    if (wider.length <= best.agreeing) break;
    best = fit(wider, true);
  }
  return best;
}
var mirrorPoints = ({ width, points }) => points.map((p) => ({ ...p, x: width - p.x, high: p.high ^ MIRROR_BITS, low: p.low ^ MIRROR_BITS }));
function locate(signed, asked) {
  const straight = place2(signed.points, asked.points);
  const reversed = place2(signed.points, mirrorPoints(asked));
  const mirrored = reversed.agreeing > straight.agreeing;
  const { across, down, x, y, agreeing } = mirrored ? reversed : straight;
  const scale = (across + down) / 2;
  const found = agreeing >= ENOUGH_AGREEING && scale < MOST_SCALE && scale > 1 / MOST_SCALE;
  const width = across * signed.width / asked.width;
  const height = down * signed.height / asked.height;
  return found ? { box: { x: x / asked.width, y: y / asked.height, width, height }, mirrored } : null;
}

// js/keypoint/compare.js
var MOST_CUT_OFF = 0.01;
var LEAST_COVER = 0.5;
function byCover(result) {
  const { outcome, covered = 1, cutOff = 0 } = result;
  if (outcome === "different" || covered < LEAST_COVER) return { ...result, caveat: "shared-part" };
  return cutOff > MOST_CUT_OFF ? { ...result, caveat: "cropped" } : result;
}
function compareCopy({ picture, set }, code, signed, alike) {
  const unknown = { outcome: "unknown", regions: [] };
  const place3 = signed && locate(signed, set);
  const placed = place3 ? compareAt(code, picture, place3.box, place3.mirrored) : unknown;
  if (!alike || placed.outcome === "no-difference") return byCover(placed);
  const searched = compare(code, picture);
  if (searched.outcome === "no-difference") return byCover(searched);
  if (signed && !place3 && searched.outcome !== "layout") return { ...unknown, caveat: "unconfirmed" };
  return searched.outcome !== "different" && placed.outcome === "different" ? byCover(placed) : searched;
}

// js/keypoint/detect.js
var SMALLEST_SIDE = 20;
var FIRST_SIGMA = 1.3;
var LEVEL_RATIO = 1.259921;
var PATCH_REACH = 4;
var PATCH_SIDE = 20;
var CROWDING_PIXELS = 30;
var CROWDING_FACTOR = 0.75;
var SIGNED_SIZE = 2.8;
var MOST_ASKED = 128;
var COSINES = Array.from(
  { length: 8 },
  (_, frequency) => Float64Array.from({ length: PATCH_SIDE }, (_2, i) => Math.cos(Math.PI * frequency * (i + 0.5) / PATCH_SIDE))
);
var sigmaOf = (level) => FIRST_SIGMA * LEVEL_RATIO ** level;
var blurAfter = (level) => sigmaOf(level) * Math.sqrt(LEVEL_RATIO ** 2 - 1);
function sampled(plane, step, sigma) {
  const ASSUMED_VARIANCE = 0.15;
  const width = Math.floor(plane.width / step);
  const height = Math.floor(plane.height / step);
  const part = { x: 0, y: 0, width: width * step, height: height * step };
  return sample(plane, part, width, height, Math.sqrt(sigma * sigma + ASSUMED_VARIANCE) / step);
}
function subtract(a, b) {
  const out = new Float64Array(a.length);
  for (let i = 0; i < out.length; i++) out[i] = a[i] - b[i];
  return out;
}
function newOctave(grey, step) {
  const levels = [grey];
  const differences = [];
  for (let i = 0; i < 5; i++) {
    levels.push(sampled(levels[i], 1, blurAfter(i)));
    differences.push(subtract(levels[i].values, levels[i + 1].values));
  }
  return { levels, differences, width: grey.width, step };
}
function isExtreme({ differences, width }, level, at) {
  const value = differences[level][at];
  for (let i = level - 1; i <= level + 1; i++) {
    const d = differences[i];
    for (let row = at - width; row <= at + width; row += width) {
      if (Math.max(value * d[row - 1], value * d[row], value * d[row + 1]) > value * value) return false;
    }
  }
  return true;
}
function spotAt({ levels, differences, width, step }, level, at) {
  const d = differences[level];
  const dx = (d[at + 1] - d[at - 1]) / 2;
  const dy = (d[at + width] - d[at - width]) / 2;
  const xx = d[at + 1] + d[at - 1] - 2 * d[at];
  const yy = d[at + width] + d[at - width] - 2 * d[at];
  const xy = (d[at + width + 1] + d[at - width - 1] - d[at + width - 1] - d[at - width + 1]) / 4;
  const determinant = xx * yy - xy * xy;
  const squaredTrace = (xx + yy) ** 2;
  const finer = differences[level - 1][at];
  const coarser = differences[level + 1][at];
  const bend = finer + coarser - 2 * d[at];
  if (12 * determinant <= squaredTrace || bend === 0) return null;
  const size = sigmaOf(level + (finer - coarser) / (2 * bend)) * step;
  return {
    x: (at % width + 0.5 - (yy * dx - xy * dy) / determinant) * step,
    y: (Math.floor(at / width) + 0.5 - (xx * dy - xy * dx) / determinant) * step,
    size,
    strength: Math.sqrt(d[at] * d[at] * determinant / squaredTrace * size),
    level: levels[level - 1],
    step
  };
}
function addSpots(spots, octave, level) {
  const d = octave.differences[level];
  for (let at = octave.width + 1; at < d.length - octave.width - 1; at++) {
    const square = d[at] * d[at];
    const standsOut = square >= 0.5 && d[at] * d[at - 1] <= square && d[at] * d[at + 1] <= square;
    const spot = standsOut && isExtreme(octave, level, at) && spotAt(octave, level, at);
    if (spot) spots.push(spot);
  }
}
function detect(picture) {
  const spots = [];
  const { width, height } = picture;
  const shorter = Math.min(width, height);
  if (shorter < SMALLEST_SIDE || Math.max(width, height) >= MOST_ASPECT * shorter) return { set: newSet(1), spots };
  const set = newSet(width / height);
  const factor = Math.max(Math.floor(width / set.width), 1);
  const scale = width / set.width / factor;
  let grey = sampled(reduced(picture, factor), scale, Math.sqrt(Math.max((FIRST_SIGMA * scale) ** 2 - 0.25, 0.25)));
  for (let step = 1; Math.min(grey.width, grey.height) >= SMALLEST_SIDE; step *= 2) {
    const octave = newOctave(grey, step);
    for (const level of [1, 2, 3]) addSpots(spots, octave, level);
    grey = sampled(octave.levels[2], 2, blurAfter(2));
  }
  const isInside = ({ x, y, size }) => Math.min(x, y, set.width - x, set.height - y) > 0.8 * PATCH_REACH * size;
  return { set, spots: spots.filter(isInside) };
}
function valueAt({ values, width, height }, across, along) {
  const x = clamp(across - 0.5, 0, width - 1.001);
  const y = clamp(along - 0.5, 0, height - 1.001);
  const right = x - Math.floor(x);
  const down = y - Math.floor(y);
  const at = Math.floor(y) * width + Math.floor(x);
  const above = values[at] * (1 - right) + values[at + 1] * right;
  const below = values[at + width] * (1 - right) + values[at + width + 1] * right;
  return above * (1 - down) + below * down;
}
function coefficient(lines, line, frequency) {
  const cosine = COSINES[frequency];
  let sum = 0;
  for (let i = 0; i < PATCH_SIDE; i++) sum += lines[line * PATCH_SIDE + i] * cosine[i];
  return sum;
}
function described({ x, y, size, level, step }) {
  const offset = (i) => ((2 * i + 1) / PATCH_SIDE - 1) * PATCH_REACH * size;
  const line = new Float64Array(PATCH_SIDE);
  const rows = new Float64Array(8 * PATCH_SIDE);
  for (let j = 0; j < PATCH_SIDE; j++) {
    for (let i = 0; i < PATCH_SIDE; i++) line[i] = valueAt(level, (x + offset(i)) / step, (y + offset(j)) / step);
    for (let k = 0; k < 8; k++) rows[k * PATCH_SIDE + j] = coefficient(line, 0, k);
  }
  const halves = [0, 0];
  for (let bit = 0; bit < 64; bit++) {
    if (coefficient(rows, bit % 8, bit >> 3) > 0) halves[bit >> 5] |= 1 << bit % 32;
  }
  return { x, y, size, high: halves[1], low: halves[0] };
}
function strongestOf(spots) {
  let best = 0;
  for (let i = 1; i < spots.length; i++) if (spots[i].strength > spots[best].strength) best = i;
  return best;
}
function weakenAround(spots, x, y) {
  for (let i = 0; i < spots.length; i++) {
    const across = spots[i].x - x;
    const down = spots[i].y - y;
    if (across * across + down * down < CROWDING_PIXELS * CROWDING_PIXELS) spots[i].strength *= CROWDING_FACTOR;
  }
}
function choose(spots, count, distinct) {
  const chosen = [];
  while (chosen.length < count && spots.length > 0) {
    const [best] = spots.splice(strongestOf(spots), 1);
    const point = described(best);
    if (distinct && chosen.some((other) => isNear(point, other))) continue;
    chosen.push(point);
    weakenAround(spots, point.x, point.y);
  }
  return chosen;
}
function signedSet(picture) {
  const { set, spots } = detect(picture);
  const large = spots.filter(({ size }) => size >= SIGNED_SIZE);
  const points = choose(large, MOST_SIGNED, true);
  return points.length < LEAST_SIGNED ? null : { ...set, points };
}
function askedSet(picture) {
  const { set, spots } = detect(picture);
  return { ...set, points: choose(spots, MOST_ASKED, false) };
}

// js/mir/bytes.js
var latin1 = (bytes) => bytes.reduce((text, b) => text + String.fromCharCode(b), "");
var toBase64 = (bytes) => btoa(latin1(bytes));
var toBase64url = (bytes) => toBase64(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");

// js/detail.js
var askedSets = /* @__PURE__ */ new WeakMap();
async function uncropped(file) {
  const grey = (await decoded(file)).whole;
  return grey ? { values: grey.values, width: grey.width, height: grey.height } : null;
}
async function detailOf(file) {
  const picture = await uncropped(file);
  const bytes = picture && encode(picture);
  const code = bytes && parse(bytes);
  if (!code) return null;
  const set = signedSet(picture);
  return { code: toBase64url(bytes), keypoints: set ? toBase64url(encodeSet(set)) : "", revealed: revealedBy(code) };
}
async function copyOf(file) {
  const picture = await uncropped(file);
  if (!picture) throw new Error("this browser cannot read the picture");
  const set = askedSets.get(file) ?? askedSet(picture);
  askedSets.set(file, set);
  return { picture, set };
}
var keypointsOf = async (file) => toBase64url(encodeWords((await copyOf(file)).set));
async function compareWith(file, pictures) {
  const copy = await copyOf(file);
  const settled = /* @__PURE__ */ new Set();
  const known = /* @__PURE__ */ new Map();
  return pictures.map(({ detail, keypoints = "", issuer, role }) => {
    const code = parse(fromBase64url(detail));
    const key = [detail, keypoints, role].join();
    if (code && !known.has(key) && !(role === "further" && settled.has(issuer))) {
      known.set(key, compareCopy(copy, code, parseSet(fromBase64url(keypoints)), role !== "sharing"));
    }
    const result = known.get(key) ?? { outcome: "unknown", regions: [] };
    if (result.outcome === "no-difference" && !result.caveat) settled.add(issuer);
    return result;
  });
}
export {
  compareWith,
  detailOf,
  keypointsOf
};
