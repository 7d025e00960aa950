// Generated from mirnode's api/pages/js by `go generate ./api/pages`. Do not edit.
// Every node serves the manual for this code at /manual/guides/look-up-a-file.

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
  const around2 = blurred(means);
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
    values[PER_CELL * cell] = means.values[cell] - around2.values[cell];
    values[PER_CELL * cell + 1] = first / FINE;
    values[PER_CELL * cell + 2] = second / FINE;
    contrast[cell] = Math.sqrt(energy) / FINE;
  }
  return { values, contrast };
}
function measureSketch({ columns, rows }, grey, frame) {
  const SIGMA = 0.33;
  const means = sample(grey, frame, columns, rows, SIGMA);
  const around2 = blurred(means).values;
  const values = new Float64Array(PER_CELL * around2.length);
  const contrast = new Float64Array(around2.length);
  for (let cell = 0; cell < around2.length; cell++) {
    values[PER_CELL * cell] = means.values[cell] - around2[cell];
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
  const place2 = (i, step, steps, unit) => {
    low[i] = (steps[step - 1] ?? -Infinity) * unit / 4;
    high[i] = (steps[step] ?? Infinity) * unit / 4;
  };
  for (const [i, cell] of cells.entries()) {
    place2(PER_CELL * i, Math.floor(cell / 81), SKETCH_STEPS, sketchUnit);
    place2(PER_CELL * i + 1, Math.floor(cell / 9) % 9, CHECK_STEPS, checkUnit);
    place2(PER_CELL * i + 2, cell % 9, CHECK_STEPS, checkUnit);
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
    means.values = means.values.map((around2, cell) => SPREAD * around2 + signOf(code, PER_CELL * cell));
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
  let agreeing2 = 0;
  let marked = 1;
  for (let cell = 0; cell < seen.length; cell++) {
    const sign = seen[cell] * signOf(code, PER_CELL * cell);
    agreeing2 += values[PER_CELL * cell] < 0 ? -sign : sign;
    marked += Math.abs(sign);
  }
  return agreeing2 / marked;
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
    const around2 = values[below + right] - values[below + left] - values[above + right] + values[above + left];
    const lighter = cell / (side * side) - around2 / ((right - left) * rows);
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
    const fit = fitOf(code, alignment);
    if (fit > goal) {
      best = { ...guess, frame: scaled(alignment.frame, 1 / width, 1 / height) };
      goal = fit + CLEARLY_BETTER;
    }
    if (fit <= HOPELESS_FIT || goal >= 1) break;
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

// js/detail/at.js
function frameIn({ columns, rows }, { x, y, width, height }) {
  const across = width / (columns + 1);
  const down = height / (rows + 1);
  return { x: x + across / 2, y: y + down / 2, width: width - across, height: height - down };
}

// js/detail/among.js
var IN_VIDEO = { levels: 1.5, share: 0.15, miss: missOf, peak: toleratedInVideo };
function toleratedInVideo(usual) {
  const CLEAN_PEAK = 8;
  const CLEAN_GAIN = 18;
  const USUAL_PEAK = 14;
  const USUAL_GAIN = 6;
  const MOST_PEAK = 120;
  const WORSE_PERCENT = 85;
  const MOST_OVER_MEDIAN = 6;
  const worse = usual[Math.floor(usual.length * WORSE_PERCENT / 100)];
  const noise = Math.min(worse, 1 + MOST_OVER_MEDIAN * usual[usual.length >> 1]);
  return Math.min(CLEAN_PEAK + CLEAN_GAIN * noise, USUAL_PEAK + USUAL_GAIN * noise, MOST_PEAK);
}
function misfitOf(code, measured, weigh = (score) => score) {
  const scores = scoresOf(code, measured, IN_VIDEO).filter((_, cell) => measured.seen[cell]);
  return scores.reduce((sum, score) => sum + weigh(score), 0) / (scores.length + 1);
}
function distanceOf(code, frame) {
  const SMALL_SCORE = 0.25;
  return misfitOf(code, frame, (score) => Math.log1p(score / SMALL_SCORE));
}
function distanceInPlace(code, grey, { frame, mirrored }) {
  const box = scaled(frame, grey.width, grey.height);
  const measures = measure(code, mirrored ? mirrorImage(grey) : grey, box);
  return distanceOf(code, { ...measures, seen: visible(code, grey, box), pixels: USUAL_PIXELS });
}
function guessFrom({ frame, mirrored }) {
  return { frame: mirrored ? { ...frame, x: 1 - frame.x - frame.width } : frame, mirrored, score: 0 };
}
function mayBeDropped(code, best, [before, after], share) {
  const FAST_MISFIT = 30;
  const values = best.values.map((value, i) => {
    const low = Math.min(value, before.values[i], after.values[i]);
    const high = Math.max(value, before.values[i], after.values[i]);
    const slack = share * (high - low);
    return clamp(value + missOf(code, i, value), low - slack, high + slack);
  });
  const mixed = { ...best, values, fit: fitOf(code, { values, seen: best.seen }) };
  const misfit = misfitOf(code, best);
  const fast = misfit > FAST_MISFIT && misfitOf(code, mixed) < misfit * 2 / 3;
  return fast || judge(code, mixed, IN_VIDEO).outcome === "no-difference";
}
function unexplainedMiss({ low, high }, i, value) {
  const FADED = 0.7;
  const SKETCH_WEIGHT = 2.7;
  const CHECK_WEIGHT = 0.9;
  const miss = clamp(value, Math.min(low[i], FADED * low[i]), Math.max(high[i], FADED * high[i])) - value;
  return miss * (i % PER_CELL === 0 ? SKETCH_WEIGHT : CHECK_WEIGHT);
}
function excessesOf(code, frame, limit) {
  return [missOf, unexplainedMiss].map((miss) => {
    const scores = scoresOf(code, frame, { ...IN_VIDEO, miss });
    const values = scores.map((score, cell) => frame.seen[cell] * score / limit);
    return { values, width: code.columns, height: code.rows };
  });
}
function compareAmong(code, frames, { box, mirrored, dropped }) {
  const middle = frames.length >> 1;
  const factor = reductionOf(code, frames[middle]);
  if (!factor) return { at: middle, result: { outcome: "unknown", regions: [] } };
  const planeAt = (i) => thinned(frames[clamp(i, 0, frames.length - 1)], factor);
  const grey = planeAt(middle);
  const rough = bestGuess(code, shrunk(code, grey)) ?? { frame: frameIn(code, box), mirrored, score: 0 };
  const guess = guessFrom(refine(code, grey, rough));
  const distances = frames.map((_, i) => distanceInPlace(code, planeAt(i), guess));
  let at = distances.indexOf(Math.min(...distances));
  let best = refine(code, planeAt(at), guess);
  for (const step of [-1, 1]) {
    for (; frames[at + step]; at += step) {
      const other = refine(code, planeAt(at + step), guessFrom(best));
      if (distanceOf(code, other) >= distanceOf(code, best)) break;
      best = other;
    }
  }
  best = enlarged(best, frames[at], factor);
  const result = judge(code, best, IN_VIDEO);
  if (result.limit) result.excesses = excessesOf(code, best, result.limit);
  if (dropped === 0 || result.outcome === "no-difference") return { at, result };
  const neighbours = [at - 1, at + 1].map((i) => refine(code, planeAt(i), guessFrom(best)));
  return { at, result: mayBeDropped(code, best, neighbours, dropped) ? { outcome: "unknown", regions: [] } : result };
}
function recurrenceOf(frames) {
  const sums = [[], []];
  for (const { excesses = [] } of frames) {
    for (const [way, plane] of excesses.entries()) {
      for (const [cell, excess] of blurred(plane).values.entries()) {
        sums[way][cell] = (sums[way][cell] ?? 0) + Math.sqrt(Math.min(excess, 1)) / frames.length;
      }
    }
  }
  return Math.max(0, ...sums.flat());
}

// js/footage/outline.js
var PER_SECOND = 8;
var SIDE = 256;
var TILES = 32;
var TILE_SIDE = SIDE / TILES;
var between = (x, y) => ({ x, y, width: SIDE - 2 * x, height: SIDE - 2 * y });
function distance(a, b) {
  let sum = 0;
  for (let i = 0; i < a.length; i++) sum += Math.abs(a[i] - b[i]);
  return sum;
}
var Outline = class {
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
    const TOLERANCE = 24;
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
    const bar = (margin) => margin > 0 && margin < SIDE ? Math.min(margin + 1, SIDE / 2 - TILE_SIDE) : 0;
    return between(bar(this.#margins.x), bar(this.#margins.y));
  }
  /** Returns the largest box of an aspect in the middle of the frames. @param {number} aspect */
  centred(aspect) {
    const bar = (share) => Math.round(SIDE * (1 - Math.min(share, 1)) / 2);
    return between(bar(aspect / this.aspect), bar(this.aspect / aspect));
  }
};

// js/footage/frame.js
var MAX_FRAMES = 6;
var LEAST_FRAMES = 3;
var AREAS_ACROSS = 5;
var AREAS = AREAS_ACROSS ** 2;
var MOTION_REACH = PER_SECOND;
var MOTION_STEPS = 2 * MOTION_REACH + 1;
var MAX_SECONDS = 2 * 60 * 60;
var HEADER_BYTES2 = 10;
var CODE_START = HEADER_BYTES2 + MOTION_STEPS * AREAS;
var momentOf = ({ seconds }) => Math.round(seconds * PER_SECOND);
function parse2(data) {
  const code = parse(data.subarray(CODE_START));
  if (!code) return null;
  const header = new DataView(data.buffer, data.byteOffset);
  const seconds = header.getUint32(0) / 1e3;
  const length = header.getUint32(4) / 1e3;
  if (seconds >= length || length > MAX_SECONDS) return null;
  const steps = new Int8Array(data.subarray(HEADER_BYTES2, CODE_START));
  const motion = Array.from({ length: MOTION_STEPS }, (_, i) => steps.subarray(i * AREAS, (i + 1) * AREAS));
  return { seconds, length, rival: data[8] / 255, rate: data[9], motion, code };
}
function parseAll(attachments) {
  const frames = [];
  for (const frame of attachments.slice(0, MAX_FRAMES).map(parse2)) {
    const last = frames.at(-1);
    if (frame && (!last || frame.length === last.length && frame.seconds > last.seconds)) frames.push(frame);
  }
  return frames;
}
function write({ seconds, length, rival, rate, motion }, code) {
  const data = new Uint8Array(CODE_START + code.length);
  const header = new DataView(data.buffer);
  header.setUint32(0, Math.round(1e3 * seconds));
  header.setUint32(4, Math.round(1e3 * length));
  header.setUint8(8, Math.round(255 * rival));
  header.setUint8(9, Math.round(rate));
  for (const [i, step] of motion.entries()) data.set(step, HEADER_BYTES2 + i * AREAS);
  data.set(code, CODE_START);
  return data;
}

// js/footage/motion.js
function overlaps(start, length) {
  const size = length / AREAS_ACROSS / TILE_SIDE;
  return Array.from({ length: AREAS_ACROSS }, (_, area) => {
    const from = start / TILE_SIDE + area * size;
    const all = Array.from({ length: TILES }, (_2, tile) => ({
      tile,
      share: (Math.min(from + size, tile + 1) - Math.max(from, tile)) / size
    }));
    return all.filter(({ share }) => share > 0);
  });
}
function motionIn({ moments }, box) {
  const STEPS = 16;
  const UNIT = 0.5;
  const across = overlaps(box.x, box.width);
  const down = overlaps(box.y, box.height);
  return moments.map((_, moment) => {
    const before = moments[moment - 1];
    const after = moments[moment + 1];
    if (!before || !after) return new Int8Array(AREAS);
    return new Int8Array(AREAS).map((_2, area) => {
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
var mirrorOf = (motion) => motion.map((step) => step.map((_, area) => step[area + AREAS_ACROSS - 1 - 2 * (area % AREAS_ACROSS)]));
var around = (motion, moment) => Array.from({ length: MOTION_STEPS }, (_, i) => motion[moment - MOTION_REACH + i] ?? new Int8Array(AREAS));
function product(a, b) {
  let sum = 4 * AREAS;
  for (let i = 0; i < AREAS; i++) sum += a[i] * b[i];
  return sum;
}
function fitsOf(motion, frame, stretch = 1) {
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

// js/footage/locate.js
var LIKELY_FIT = 0.55;
var CLEARLY_BETTER2 = 0.15;
var EDGE_MOMENTS = 2;
var STRETCHES = [1, 0.8, 1.25, 0.64, 1.56, 0.5, 2];
var largest = (values) => values.reduce((a, b) => Math.max(a, b));
function align2(motion, frames) {
  const UNSHIFTED = 1.05;
  const weight = (fit) => Math.max(fit, 0) ** 4;
  const last = momentOf(frames[frames.length - 1]);
  const sums = Array(last + motion.length).fill(0);
  const fits = frames.map((frame) => fitsOf(motion, frame));
  let score = 0;
  for (const [i, frame] of frames.entries()) {
    for (const [moment, fit] of fits[i].entries()) sums[moment - momentOf(frame) + last] += weight(fit);
    score += weight(largest(fits[i]));
  }
  sums[last] *= UNSHIFTED;
  return { motion, fits, score, offset: sums.indexOf(largest(sums)) - last };
}
function bestView(outline, frames) {
  const { aspect, columns, rows } = frames[0].code;
  const signedAspect = aspect * (columns + 1) * rows / (columns * (rows + 1));
  return [outline.picture(), outline.centred(signedAspect), ...outline.framings].filter(({ width, height }) => Math.min(width, height) >= TILE_SIDE).flatMap((box) => {
    const facing = motionIn(outline, box);
    return [
      { box, mirrored: false, ...align2(facing, frames) },
      { box, mirrored: true, ...align2(mirrorOf(facing), frames) }
    ];
  }).reduce((best, view) => view.score > best.score ? view : best);
}
function unmistakableFit({ rival }) {
  const MARGIN = 0.05;
  const LEAST = 0.65;
  return Math.max(rival + MARGIN, LEAST);
}
function elsewhere(motion, frame, needed) {
  let best;
  for (const stretch of needed < 1 ? STRETCHES : []) {
    for (const [moment, fit] of fitsOf(motion, frame, stretch).entries()) {
      if (fit > (best?.fit ?? needed)) best = { frame, seconds: moment / PER_SECOND, fit, moved: true };
    }
  }
  return best;
}
function placesOf({ motion, fits, offset }, frames) {
  const places = [];
  for (const [i, frame] of frames.entries()) {
    let needed = unmistakableFit(frame);
    const moment = momentOf(frame) + offset;
    if (moment >= EDGE_MOMENTS && moment < motion.length - EDGE_MOMENTS) {
      const fit = fits[i][moment];
      needed = fit + CLEARLY_BETTER2;
      places.push({ frame, seconds: frame.seconds + offset / PER_SECOND, fit, moved: false });
    }
    const other = elsewhere(motion, frame, Math.max(needed, LIKELY_FIT));
    if (other) places.push(other);
  }
  return places.sort((a, b) => a.seconds - b.seconds);
}

// js/footage/source.js
var REACH = 0.2;
var LONGEST_SIDE = 640;
var HIGHEST_RATE = 60;
function burstAt(read, seconds, box) {
  const fitting2 = (side) => Math.floor(LONGEST_SIDE * SIDE / Math.max(side, SIDE / 2));
  return read(seconds - REACH, seconds + REACH, { width: fitting2(box.width), height: fitting2(box.height) });
}
function rateOf(burst) {
  const last = burst.length - 1;
  return last < 2 ? 0 : Math.min((last - 1) / (burst[last].seconds - burst[1].seconds), HIGHEST_RATE);
}
function partOf(picture, box) {
  const x = Math.round(box.x * picture.width / SIDE);
  const y = Math.round(box.y * picture.height / SIDE);
  const width = Math.round((box.x + box.width) * picture.width / SIDE) - x;
  const height = Math.round((box.y + box.height) * picture.height / SIDE) - y;
  const values = new Uint8Array(width * height);
  for (let row = 0; row < height; row++) {
    const first = (y + row) * picture.width + x;
    values.set(picture.values.subarray(first, first + width), row * width);
  }
  return { values, x, y, width, height };
}

// js/footage/verdict.js
var MOST_DRIFT = 0.4;
var MOST_CUT_OFF = 0.02;
var GAP_SLACK = 0.1;
var MOST_EXCESS = 8;
var MOST_MISFIT = 0.75;
var MOST_RECURRENCE = 0.5;
var CLEAR_RECURRENCE = 0.58;
var MANY_DROPPED = 0.5;
var UNKNOWN = { outcome: "unknown", frames: [] };
var isChanged = ({ outcome }) => outcome !== "no-difference";
var misfitOf2 = ({ outcome, excess = 1 }) => outcome === "layout" ? MOST_EXCESS : Math.min(excess, MOST_EXCESS);
var offsetOf = ({ place: place2 }) => place2.seconds - place2.frame.seconds;
var inStep = (a, b) => Math.abs(offsetOf(a) - offsetOf(b)) <= MOST_DRIFT;
var sumOf = (values) => values.reduce((sum, value) => sum + value, 0);
var areaOf = (box) => box ? box.width * box.height : 0;
var changedArea = ({ outcome, regions }) => outcome === "layout" ? 1 : Math.min(sumOf(regions.map(areaOf)), 1);
function agreeing(seen) {
  const known = seen.filter((one) => !isChanged(one) || one.outcome === "different" && one.place.fit >= LIKELY_FIT);
  return seen.map((centre) => known.filter((one) => inStep(one, centre))).reduce((largest2, group) => group.length > largest2.length ? group : largest2, []);
}
function retimings(unchanged) {
  const spans = [];
  for (const [i, later] of unchanged.entries()) {
    const last = spans.at(-1);
    const earlier = unchanged.slice(0, i).findLast((one) => !inStep(one, later));
    if (!earlier || last && earlier.seconds < last.to) continue;
    if (last?.to === earlier.seconds) last.to = later.seconds;
    else spans.push({ from: earlier.seconds, to: later.seconds });
  }
  return spans;
}
var surelyAligned = (outline, anchors, length) => anchors.some((one) => {
  const sameSpan = Math.abs(offsetOf(one)) <= MOST_DRIFT && Math.abs(outline.seconds - length) <= MOST_DRIFT;
  return sameSpan || one.place.fit > unmistakableFit(one.place.frame);
});
function leastChanged(frames) {
  if (recurrenceOf(frames) > CLEAR_RECURRENCE) return 1;
  return frames.some((one) => isChanged(one) && one.dropped > MANY_DROPPED) ? 3 : 2;
}
function extentInSpace(outline, anchors) {
  const compared = Math.max(...anchors.map(({ frame }) => areaOf(frame)));
  return {
    cropped: anchors.every(({ cutOff = 0 }) => cutOff > MOST_CUT_OFF),
    area: Math.min(compared * SIDE * SIDE / areaOf(outline.picture()), 1)
  };
}
function extentInTime({ seconds }, anchors, length) {
  const before = offsetOf(anchors[0]);
  const after = seconds - length - offsetOf(anchors[anchors.length - 1]);
  const added = Math.max(before, after) > MOST_DRIFT ? Math.max(before, 0) + Math.max(after, 0) : 0;
  return { excerpt: Math.min(before, after) < -MOST_DRIFT, share: 1 - added / seconds };
}
function longestGap(outline, frames, length) {
  const start = Math.max(offsetOf(frames[0]), 0);
  const end = Math.min(offsetOf(frames[frames.length - 1]) + length, outline.seconds);
  const times = [start, ...frames.map(({ seconds }) => seconds), end];
  return Math.ceil(Math.max(...times.slice(1).map((time, i) => time - times[i])) - GAP_SLACK);
}
function verdict(outline, seen, length) {
  const frames = seen.filter(({ outcome }) => outcome !== "unknown");
  const altered = frames.filter(isChanged);
  const unchanged = frames.filter((one) => !isChanged(one));
  const changed = sumOf(altered.map(changedArea)) / seen.length;
  const cuts = retimings(unchanged);
  if (cuts.length > 0) {
    const extent2 = { ...extentInSpace(outline, unchanged), share: 1 };
    return { outcome: "different", frames, changed, retimed: true, differs: cuts, ...extent2 };
  }
  const anchors = agreeing(frames);
  if (anchors.length < LEAST_FRAMES) return UNKNOWN;
  const extent = { ...extentInSpace(outline, anchors), ...extentInTime(outline, anchors, length) };
  const misfit = sumOf(seen.map(misfitOf2)) / seen.length;
  const fitsWell = misfit <= MOST_MISFIT && recurrenceOf(frames) <= MOST_RECURRENCE;
  if (altered.length === 0 && fitsWell) {
    return { outcome: "no-difference", frames, gap: longestGap(outline, anchors, length), ...extent };
  }
  if (altered.length < leastChanged(frames) || !surelyAligned(outline, anchors, length)) return UNKNOWN;
  const differs = altered.map(({ seconds }) => ({ from: seconds, to: seconds }));
  return { outcome: "different", frames, changed, differs, ...extent };
}

// js/footage/compare.js
function widened({ x, y, width, height }) {
  const left = Math.max(x - (width >> 3), 0);
  const top = Math.max(y - (height >> 3), 0);
  const right = Math.min(x + width + (width >> 3), SIDE);
  const bottom = Math.min(y + height + (height >> 3), SIDE);
  return { x: left, y: top, width: right - left, height: bottom - top };
}
function inWhole(box, part, whole) {
  const { x, y, width, height } = scaled(box, part.width, part.height);
  const moved = { x: x + part.x - whole.x, y: y + part.y - whole.y, width, height };
  return scaled(moved, 1 / whole.width, 1 / whole.height);
}
function sightingIn({ box, mirrored }, place2, burst) {
  const SAME_RATE = 0.9;
  const searched = widened(box);
  const parts = burst.map(({ picture: picture2 }) => partOf(picture2, searched));
  const expected = inWhole({ x: 0, y: 0, width: 1, height: 1 }, box, searched);
  if (mirrored) expected.x = 1 - expected.x - expected.width;
  const rate = rateOf(burst);
  const dropped = rate < SAME_RATE * place2.frame.rate ? Math.min(place2.frame.rate / rate - 1, 1) : 0;
  const { at, result } = compareAmong(place2.frame.code, parts, { box: expected, mirrored, dropped });
  const { seconds, picture } = burst[at];
  const inFrame = (found) => inWhole(found, parts[at], { x: 0, y: 0, ...picture });
  const frame = result.frame && inFrame(result.frame);
  return { ...result, frame, regions: result.regions.map(inFrame), seconds, place: place2, dropped };
}
function oneForEachFrame(seen) {
  const FACTOR = 1.5;
  const MARGIN = 0.2;
  const moved = /* @__PURE__ */ new Set();
  for (const one of seen.filter((other) => other.place.moved && !isChanged(other))) {
    const expected = seen.find(({ place: place2 }) => place2.frame === one.place.frame && !place2.moved);
    if (!expected || misfitOf2(expected) >= FACTOR * misfitOf2(one) + MARGIN) moved.add(one.place.frame);
  }
  return seen.filter(({ place: place2 }) => place2.moved === moved.has(place2.frame));
}
async function compare(frames, outline, read) {
  if (frames.length < LEAST_FRAMES || outline.seconds === 0) return UNKNOWN;
  const view = bestView(outline, frames);
  const places = placesOf(view, frames);
  if (places.length < LEAST_FRAMES || places.every(({ fit }) => fit < LIKELY_FIT)) return UNKNOWN;
  const seen = [];
  for (const place2 of places) {
    const burst = await burstAt(read, place2.seconds, view.box);
    if (burst.length > 0) seen.push(sightingIn(view, place2, burst));
  }
  return verdict(outline, oneForEachFrame(seen), frames[0].length);
}

// js/footage/encode.js
var SHORTEST_SECONDS = 2;
var contrastOf = (tiles) => distance(tiles.subarray(TILES), tiles);
function steadyMoments({ moments }) {
  const EDGE = 3;
  const inner = moments.length - 2 * EDGE;
  const margin = Math.floor(inner / MAX_FRAMES / 5);
  return Array.from({ length: MAX_FRAMES }, (_, n) => {
    const from = EDGE + Math.floor(n * inner / MAX_FRAMES) + margin;
    const to = EDGE + Math.floor((n + 1) * inner / MAX_FRAMES) - margin;
    const richest = Math.max(...moments.slice(from, to).map(contrastOf));
    let best = { moment: from, moved: Infinity };
    for (let moment = from; moment < to; moment++) {
      const here = moments[moment];
      const moved = distance(here, moments[moment - 1]) + distance(here, moments[moment + 1]);
      if (moved < best.moved && 2 * contrastOf(here) >= richest) best = { moment, moved };
    }
    return best.moment / PER_SECOND;
  });
}
function steadiest(burst, time) {
  const NEAR = 0.06;
  let best = { picture: burst[0].picture, seconds: time, moved: Infinity };
  for (const [i, { picture, seconds }] of burst.entries()) {
    if (seconds <= time - NEAR) best.picture = picture;
    if (Math.abs(seconds - time) >= NEAR) continue;
    const [before, after] = [i - 1, i + 1].map((other) => burst[other]?.picture ?? picture);
    const moved = distance(picture.values, before.values) + distance(picture.values, after.values);
    if (moved < best.moved) best = { picture, seconds, moved };
  }
  return best;
}
async function encode2(outline, read) {
  if (outline.seconds < SHORTEST_SECONDS) return [];
  const box = outline.picture();
  const whole = motionIn(outline, box);
  const attachments = [];
  for (const time of steadyMoments(outline)) {
    const burst = await burstAt(read, time, box);
    if (burst.length === 0) continue;
    const { picture, seconds } = steadiest(burst, time);
    const code = encode(partOf(picture, box));
    if (!code) continue;
    const timing = { seconds, length: outline.seconds, motion: around(whole, momentOf({ seconds })) };
    const rivals = fitsOf(whole, timing).filter((_, moment) => Math.abs(moment / PER_SECOND - seconds) > MOST_DRIFT);
    attachments.push(write({ ...timing, rival: Math.max(0, ...rivals), rate: rateOf(burst) }, code));
  }
  return attachments.length < LEAST_FRAMES ? [] : attachments;
}
export {
  MAX_FRAMES,
  Outline,
  PER_SECOND,
  compare,
  encode2 as encode,
  parseAll,
  revealedBy
};
