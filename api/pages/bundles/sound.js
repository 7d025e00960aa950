// Generated from mirnode's api/pages/js by `go generate ./api/pages`. Do not edit.
// Every node serves the manual for this code at /manual/guides/look-up-a-file.

// js/mir/bytes.js
var latin1 = (bytes) => bytes.reduce((text, b) => text + String.fromCharCode(b), "");
var toBase64 = (bytes) => btoa(latin1(bytes));
var toBase64url = (bytes) => toBase64(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");

// js/sound/listen.js
var RATE = 8e3;
var BANDS = 64;
var ROWS = 33;
var FRAME_SIZE = 512;
var HOP = 120;
var FRAME_SECONDS = HOP / RATE;
var FRAMES_BETWEEN_RESTS = 512;
var COMPRESSION = 0.4;
var bandOf = (hertz) => (BANDS - 1) * Math.log((hertz + 700) / 1e3) / Math.log(3.7);
var hertzOf = (band) => 1e3 * 3.7 ** (band / (BANDS - 1)) - 700;
var ANGLES = Float64Array.from({ length: FRAME_SIZE }, (_, i) => 2 * Math.PI * i / FRAME_SIZE);
var COSINES = ANGLES.map(Math.cos);
var SINES = ANGLES.map(Math.sin);
var PLACES = ANGLES.map((_, i) => bandOf(i * RATE / FRAME_SIZE) + 1);
var REVERSED = new Uint16Array(FRAME_SIZE);
for (let i = 1; i < FRAME_SIZE; i++) REVERSED[i] = REVERSED[i >> 1] + (i & 1) * FRAME_SIZE >> 1;
var newRows = (length) => Array.from({ length: ROWS }, () => new Float32Array(length));
var cosinesAt = (pitch) => newRows(BANDS).map(
  (row, v) => row.map((_, band) => {
    const at = (bandOf(hertzOf(band) / pitch) + 0.5) / BANDS;
    return at > 0 && at < 1 ? Math.cos(Math.PI * v * at) / BANDS : 0;
  })
);
function dot(weights, values, from = 0) {
  let sum = 0;
  for (let i = 0; i < weights.length; i++) sum += weights[i] * values[from + i];
  return sum;
}
var real = new Float64Array(FRAME_SIZE);
var imaginary = new Float64Array(FRAME_SIZE);
function transform(samples) {
  imaginary.fill(0);
  for (let i = 0; i < FRAME_SIZE; i++) real[REVERSED[i]] = samples[i] * (0.5 - 0.5 * COSINES[i]);
  for (let half = 1; half < FRAME_SIZE; half *= 2) {
    const stride = FRAME_SIZE / (2 * half);
    for (let k = 0; k < half; k++) {
      const cosine = COSINES[k * stride];
      const sine = SINES[k * stride];
      for (let i = k; i < FRAME_SIZE; i += 2 * half) {
        const x = cosine * real[i + half] + sine * imaginary[i + half];
        const y = cosine * imaginary[i + half] - sine * real[i + half];
        real[i + half] = real[i] - x;
        imaginary[i + half] = imaginary[i] - y;
        real[i] += x;
        imaginary[i] += y;
      }
    }
  }
}
function bandsOf(samples) {
  transform(samples);
  const power = new Float32Array(BANDS + 2);
  for (let i = 0; PLACES[i] < BANDS + 1; i++) {
    if (PLACES[i] < 0) continue;
    const kilohertz = i * RATE / FRAME_SIZE / 1e3;
    const weighted = (real[i] * real[i] + imaginary[i] * imaginary[i]) * kilohertz;
    const band = Math.floor(PLACES[i]);
    const upper = PLACES[i] - band;
    power[band] += weighted * (1 - upper);
    power[band + 1] += weighted * upper;
  }
  return power.subarray(1, -1).map((value) => value ** COMPRESSION);
}
async function listen(samples, rest = () => {
}) {
  const frames = Math.max(Math.floor((samples.length - FRAME_SIZE) / HOP) + 1, 0);
  const rows = newRows(frames);
  const cosines = cosinesAt(1);
  for (let t = 0; t < frames; t++) {
    if (t % FRAMES_BETWEEN_RESTS === 0) await rest();
    const bands = bandsOf(samples.subarray(t * HOP));
    for (let v = 0; v < ROWS; v++) rows[v][t] = dot(cosines[v], bands);
  }
  return { rows, rest, delay: 0 };
}

// js/sound/track.js
function middle(rows, frames) {
  const margin = Math.max(rows[0].length - frames, 0) >> 1;
  return rows.map((row) => row.subarray(margin, row.length - margin));
}
function averaged(rows, frames) {
  if (frames === 1) return rows;
  const means = newRows(Math.floor(rows[0].length / frames));
  for (let t = 0; t < means[0].length; t++) {
    const from = t * frames;
    const to = (t + 1) * frames;
    for (let f = Math.floor(from); f < to && f < rows[0].length; f++) {
      const share = (Math.min(to, f + 1) - Math.max(from, f)) / frames;
      for (let v = 0; v < means.length; v++) means[v][t] += share * rows[v][f];
    }
  }
  return means;
}
function lowered(rows, pitch) {
  if (pitch === 1) return rows;
  const plain = cosinesAt(1);
  return cosinesAt(pitch).map((shifted) => {
    const sums = new Float32Array(rows[0].length);
    for (const [u, row] of rows.entries()) {
      const weight = (u > 0 ? 2 : 1) * BANDS * dot(shifted, plain[u]);
      for (let t = 0; t < row.length; t++) sums[t] += weight * row[t];
    }
    return sums;
  });
}
function weigh(row, weights, t) {
  const from = t - weights.length / 2;
  if (from >= 0 && from + weights.length <= row.length) return dot(weights, row, from);
  return weights.reduce((sum, weight, i) => sum + weight * row[Math.min(Math.max(from + i, 0), row.length - 1)], 0);
}

// js/sound/word.js
var STEP = 20;
var LEAST_SHARED = 6;
var WORD_BYTES = 8;
var BITS = 64;
var LOUD_BIT = 1 << 31;
var LOUD_LEVEL = 0.35;
var LEVEL_FRAMES = 200;
var sumOf = (values) => values.reduce((sum, value) => sum + value, 0);
function newPattern(frames, rows, firstWave, waves) {
  const angles = Array.from({ length: frames }, (_, i) => Math.PI * (i + 0.5) / frames);
  return Array.from({ length: BITS }, (_, bit) => {
    const u = firstWave + 3 * bit % waves;
    const mean = sumOf(angles.map((angle) => Math.sin(angle) * Math.cos(u * angle))) / sumOf(angles.map(Math.sin));
    const wave = Float32Array.from(angles, (angle) => Math.sin(angle) * (Math.cos(u * angle) - mean));
    return { row: 1 + Math.floor(bit * rows / BITS), wave };
  });
}
var CHECK_PATTERN = newPattern(36, 32, 1, 4);
var MARK_PATTERN = newPattern(136, 22, 2, 14);
var sumsAt = (rows, t, pattern = CHECK_PATTERN) => pattern.map(({ row, wave }) => weigh(rows[row], wave, t));
function signsOf(sums) {
  const word = { high: 0, low: 0 };
  for (let bit = 0; bit < 32; bit++) {
    if (sums[bit] >= 0) word.low |= 1 << bit;
    if (sums[bit + 32] >= 0) word.high |= 1 << bit;
  }
  return word;
}
var markAt = (rows, t) => signsOf(sumsAt(rows, t, MARK_PATTERN));
function countOnes(bits) {
  const pairs = bits - (bits >>> 1 & 1431655765);
  const fours = (pairs & 858993459) + (pairs >>> 2 & 858993459);
  return Math.imul(fours + (fours >>> 4) & 252645135, 16843009) >>> 24;
}
var distance = (a, b) => countOnes(a.high ^ b.high) + countOnes(a.low ^ b.low);
var isLoud = (check) => check.high < 0;
var countLoud = (checks) => checks.filter(isLoud).length;
function writeWords(words) {
  const data = new DataView(new ArrayBuffer(WORD_BYTES * words.length));
  for (const [i, { high, low }] of words.entries()) {
    data.setInt32(WORD_BYTES * i, high);
    data.setInt32(WORD_BYTES * i + 4, low);
  }
  return new Uint8Array(data.buffer);
}
function readWords(bytes) {
  const data = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  return Array.from({ length: bytes.length / WORD_BYTES }, (_, i) => ({
    high: data.getInt32(WORD_BYTES * i),
    low: data.getInt32(WORD_BYTES * i + 4)
  }));
}
function levelsOf(totals) {
  const squares = [0];
  for (const [t, total] of totals.entries()) squares.push(squares[t] + total * total);
  const usual = (from, to) => Math.sqrt((squares[to] - squares[from]) / (to - from));
  return totals.map((total, t) => {
    const nearby = usual(Math.max(t - LEVEL_FRAMES, 0), Math.min(t + LEVEL_FRAMES, totals.length));
    return total / Math.max(nearby, usual(0, totals.length) / 3, 1);
  });
}
async function viewOf(sound, frames, pitch) {
  if (sound.latest?.frames === frames && sound.latest.pitch === pitch) return sound.latest;
  const rows = lowered(averaged(sound.rows, frames), pitch);
  const checks = [];
  const totals = [];
  for (let t = 0; t < rows[0].length; t++) {
    if (t % FRAMES_BETWEEN_RESTS === 0) await sound.rest();
    const sums = sumsAt(rows, t);
    checks.push(signsOf(sums));
    totals.push(sumOf(sums.map(Math.abs)));
  }
  const levels = levelsOf(totals);
  for (const [t, check] of checks.entries()) {
    check.high = levels[t] > LOUD_LEVEL ? check.high | LOUD_BIT : check.high & ~LOUD_BIT;
  }
  sound.latest = { frames, pitch, rows, checks, levels };
  return sound.latest;
}
function agreementOf({ rows }, { high, low }, t) {
  const sums = sumsAt(rows, t);
  const agreeing = sums.map((sum, bit) => {
    if (bit === BITS - 1) return Math.abs(sum);
    const isSet = (bit < 32 ? low : high) >>> bit % 32 & 1;
    return isSet ? sum : -sum;
  });
  return sumOf(agreeing) / (sumOf(sums.map(Math.abs)) + 1e-3);
}

// js/sound/marks.js
var MOST_ASKED = 128;
var ASKED_REACH = 3;
var NEAR_BITS = 11;
var SILENCE = 0.02;
var BLUR = Float32Array.from([1, 3, 5, 7, 8, 8, 8, 8, 7, 5, 3, 1], (weight) => weight / 64);
var isNear = (word, others) => others.some((other) => distance(word, other) <= NEAR_BITS);
function peaksOf(rows, from, to, leastReach) {
  const loudness = Float32Array.from({ length: to - from }, (_, t) => weigh(rows[0], BLUR, from + t));
  const peaks = [];
  for (const [t, own] of loudness.entries()) {
    const beaten = (at) => at >= 0 && at < loudness.length && loudness[at] >= own;
    let reach = 1;
    while (reach < loudness.length && !beaten(t - reach) && !beaten(t + reach)) reach++;
    if (reach >= leastReach && own > SILENCE) peaks.push({ frame: from + t, reach });
  }
  return peaks;
}
function marksOf(rows, from, to, leastReach, most) {
  const words = [];
  for (const { frame } of peaksOf(rows, from, to, leastReach).sort((a, b) => b.reach - a.reach)) {
    if (words.length === most) break;
    const word = markAt(rows, frame);
    if (!isNear(word, words)) words.push(word);
  }
  return words.sort((a, b) => (a.high >>> 0) - (b.high >>> 0) || (a.low >>> 0) - (b.low >>> 0));
}
function askedMarks({ rows }) {
  const frames = rows[0].length;
  return writeWords(frames < LEAST_SHARED * STEP ? [] : marksOf(rows, 0, frames, ASKED_REACH, MOST_ASKED));
}

// js/sound/code.js
var MOST_PARTS = 8;
var PART_CHECKS = 200;
var PART_MARKS = 48;
var PART_FRAMES = PART_CHECKS * STEP;
var MOST_STRETCH = 16;
var HEADER_BYTES = 6;
var DELAY_UNIT = 0.01;
var SIGNED_REACH = 25;
async function codeOf(sound) {
  const stretch = Math.max(Math.ceil(sound.rows[0].length / (MOST_PARTS * PART_FRAMES)), 1);
  const { checks } = await viewOf(sound, stretch, 1);
  return { checks: checks.filter((_, t) => t % STEP === STEP / 2), stretch, delay: sound.delay };
}
async function isSteady(sound) {
  const { checks, stretch } = await codeOf(sound);
  return countLoud(checks) * stretch < LEAST_SHARED / 2;
}
async function encode(sound) {
  const { checks, stretch } = await codeOf(sound);
  if (countLoud(checks) < LEAST_SHARED) return [];
  const count = Math.ceil(checks.length / PART_CHECKS);
  const delay = Math.min(Math.max(Math.round(sound.delay / DELAY_UNIT), -32768), 32767);
  return Array.from({ length: count }, (_, n) => {
    const from = n * PART_FRAMES * stretch;
    const to = Math.min(from + PART_FRAMES * stretch, sound.rows[0].length);
    const marks = marksOf(sound.rows, from, to, SIGNED_REACH, PART_MARKS);
    const words = [...marks, ...checks.slice(n * PART_CHECKS, (n + 1) * PART_CHECKS)];
    return Uint8Array.of(n, count, stretch, marks.length, delay >> 8, delay, ...writeWords(words));
  });
}
function parse(parts) {
  const stretch = parts[0]?.[2] ?? 0;
  if (parts.length > MOST_PARTS || stretch < 1 || stretch > MOST_STRETCH) return null;
  const all = [];
  let delay = 0;
  for (const [n, data] of parts.entries()) {
    const [number, count, ownStretch, markCount] = data;
    const belongs = number === n && count === parts.length && ownStretch === stretch;
    if (!belongs || data.length % WORD_BYTES !== HEADER_BYTES || markCount > PART_MARKS) return null;
    const checks = readWords(data.subarray(HEADER_BYTES));
    const marks = checks.splice(0, markCount);
    const leastChecks = n < count - 1 ? PART_CHECKS : 1;
    if (checks.length < leastChecks || checks.length > PART_CHECKS) return null;
    if (marks.some((mark, i) => isNear(mark, marks.slice(0, i)))) return null;
    all.push(...checks);
    delay = DELAY_UNIT * new DataView(data.buffer, data.byteOffset).getInt16(4);
  }
  return { checks: all, stretch, delay };
}

// js/sound/align.js
var EVEN_BITS = 20;
var MOST_LOSS = 4;
var DRIFT_COST = 4;
var JUMP_COST = 32;
var MOST_SLIP = 3;
var shiftOf = ({ frame, check }) => frame - check * STEP;
function improve(path, other, cost = 0) {
  if (other.score - cost <= path.score) return;
  path.score = other.score - cost;
  path.last = other.last;
}
function runsOf({ last }) {
  const runs = [];
  let run = [];
  for (let hit = last; hit; hit = hit.before) {
    run.push(hit);
    if (!hit.before || Math.abs(shiftOf(hit) - shiftOf(hit.before)) > MOST_SLIP) {
      runs.push(run.reverse());
      run = [];
    }
  }
  return runs.reverse();
}
async function align(signed, own, rest) {
  const KEPT = STEP + 2;
  const recent = Array.from(
    { length: KEPT },
    () => Array.from({ length: signed.length + 1 }, () => ({ score: -JUMP_COST, last: null }))
  );
  const best = [{ score: 0, last: null }];
  const advance = (t) => {
    const [now, early, even, late] = [0, STEP + 1, STEP, STEP - 1].map((ago) => recent[(t - ago + KEPT) % KEPT]);
    const jump = best[Math.max(t - STEP * 3 / 4, 0)];
    const leading = { score: best[t].score, last: best[t].last };
    for (let i = 0; i < signed.length; i++) {
      const path = now[i + 1];
      path.score = jump.score - JUMP_COST;
      path.last = jump.last;
      improve(path, even[i]);
      improve(path, early[i], DRIFT_COST);
      improve(path, late[i], DRIFT_COST);
      const gain = isLoud(signed[i]) ? Math.max(EVEN_BITS - distance(signed[i], own[t]), -MOST_LOSS) : 0;
      path.score += gain;
      if (gain > 0) path.last = { frame: t, check: i, before: path.last };
      improve(leading, path);
    }
    best.push(leading);
  };
  for (const t of own.keys()) {
    if (t % FRAMES_BETWEEN_RESTS === 0) await rest();
    advance(t);
  }
  return { runs: runsOf(best[own.length]), score: best[own.length].score };
}
function speedOf(runs) {
  let own = 0;
  let signed = 0;
  for (const run of runs) {
    const last = run[run.length - 1];
    own += last.frame - run[0].frame;
    signed += (last.check - run[0].check) * STEP;
  }
  return Math.abs(own - signed) <= Math.max(MOST_SLIP, own / 200) ? 1 : signed / own;
}
async function guessSpeed({ rows, rest }, { checks, stretch }) {
  const RATIO = 1.05;
  const STEPS = 8;
  const TRIED_CHECKS = 40;
  const part = { rows: middle(rows, TRIED_CHECKS * STEP * stretch), rest, delay: 0 };
  let best = { score: 0, speed: 0, pitch: 0 };
  for (let n = -STEPS; n <= STEPS; n++) {
    const tried = RATIO ** n;
    for (const exponent of [0, 1]) {
      const view = await viewOf(part, stretch / tried, tried ** exponent);
      const { runs, score } = await align(checks, view.checks, rest);
      const speed = tried * speedOf(runs);
      if (score > best.score) best = { score, speed, pitch: speed ** exponent };
    }
  }
  return best;
}

// js/sound/compare.js
var LEAST_OTHER = 10;
var LEAST_AGREEMENT = 0.65;
var CLEAR_AGREEMENT = 0.9;
var ADDED_LEVEL = 0.7;
var MUTED_LEVEL = 0.1;
var SAME_SPEED = 0.01;
var JOINED_SECONDS = 0.5;
var MOST_LAG = 0.5;
var LONGEST_EDGE = 2;
var loudOutside = (checks, from, to) => checks.some((check, i) => isLoud(check) && (i < Math.trunc(from) || i >= Math.trunc(to)));
var Comparison = class {
  /** @type {number[]} of the checks that agree */
  agreements = [];
  /** @type {{from: number, to: number}[]} */
  differs = [];
  /**
   * @param {Code} code @param {import("./word.js").View} own @param {import("./align.js").Hit[][]} runs
   * @param {number} speed @param {number} delay of the reader's sound
   */
  constructor(code, own, runs, speed, delay) {
    this.signed = code.checks;
    this.signedDelay = code.delay;
    this.delay = delay;
    this.own = own;
    this.runs = runs;
    this.speed = speed;
    this.judgeAll();
    const count = this.agreements.length;
    this.share = count < LEAST_SHARED ? 0 : Math.min(count * STEP / countLoud(own.checks), 1);
    this.clarity = this.agreements.sort((a, b) => a - b)[count >> 2] ?? 0;
  }
  judgeAll() {
    let last;
    let next = 0;
    for (const run of this.runs) {
      if (last) {
        next = run[0].check;
        this.addDifference(last.frame, run[0].frame);
      }
      for (last of run) {
        for (; next <= last.check; next++) this.judge(next, shiftOf(last));
      }
    }
    for (; last && next < this.signed.length; next++) this.judge(next, shiftOf(last));
  }
  /** @param {number} check @param {number} shift */
  judge(check, shift) {
    const t = shift + check * STEP;
    if (t < STEP / 2 || t >= this.own.checks.length - STEP / 2) return;
    const level = this.own.levels[t];
    if (!isLoud(this.signed[check]) && level < ADDED_LEVEL) return;
    const agreement = agreementOf(this.own, this.signed[check], t);
    const spansEnd = check === this.signed.length - 1 && t + STEP < this.own.checks.length;
    if (agreement >= LEAST_AGREEMENT && level > MUTED_LEVEL) this.agreements.push(agreement);
    else if (!spansEnd) this.addDifference(t - STEP / 2, t + STEP / 2);
  }
  /** Returns the time of a frame as a player shows it, in tenths of a second. @param {number} frame */
  secondsAt(frame) {
    return Math.round((Math.max(this.delay, 0) + frame * this.own.frames * FRAME_SECONDS) * 10) / 10;
  }
  /** Says whether more than LONGEST_EDGE seconds differ before the first hit, or after the last. */
  differsAtAnEdge() {
    const hits = this.runs.flat();
    const first = this.secondsAt(hits[0].frame);
    const last = this.secondsAt(hits[hits.length - 1].frame);
    let before = 0;
    let after = 0;
    for (const { from, to } of this.differs) {
      before += Math.max(0, Math.min(to, first) - from);
      after += Math.max(0, to - Math.max(from, last));
    }
    return Math.max(before, after) > LONGEST_EDGE;
  }
  /** Notes the time between two frames. @param {number} start @param {number} end */
  addDifference(start, end) {
    const from = this.secondsAt(start);
    const to = this.secondsAt(end);
    const last = this.differs.at(-1);
    if (last && from < last.to + JOINED_SECONDS) last.to = Math.max(last.to, to);
    else this.differs.push({ from, to });
  }
  /** Says whether the reader has sound before or after the signer's, and the other way round. */
  ends() {
    const { signed, own } = this;
    const hits = this.runs.flat();
    const first = shiftOf(hits[0]);
    const last = shiftOf(hits[hits.length - 1]);
    return {
      extended: loudOutside(own.checks, first - STEP * 3 / 2, last + (signed.length + 1) * STEP),
      excerpt: loudOutside(signed, (STEP - 1 - first) / STEP, (own.checks.length - last + STEP + MOST_SLIP) / STEP)
    };
  }
  /** @param {boolean} isAlone @returns {Heard} */
  result(isAlone) {
    const { share, differs } = this;
    if (share === 0) return { outcome: countLoud(this.own.checks) < LEAST_OTHER * STEP ? "unknown" : "unrelated" };
    const retimed = this.runs.length > 1 || Math.abs(this.speed - 1) > SAME_SPEED;
    const changed = retimed || differs.length > 0;
    const { extended, excerpt } = this.ends();
    if (share <= 0.5) return { outcome: "shared-part", share, extended: extended && !changed };
    if (!retimed && this.clarity < CLEAR_AGREEMENT) return { outcome: "unknown", share };
    if (changed && isAlone && this.differsAtAnEdge()) return { outcome: "shared-part", share };
    if (changed) return { outcome: "different", share, retimed, differs, extended };
    const frame = this.own.frames * FRAME_SECONDS;
    const lag = (shiftOf(this.runs[0][0]) - STEP / 2) * frame + this.delay - this.signedDelay;
    const shifted = Math.abs(lag) - frame > MOST_LAG;
    return { outcome: excerpt ? "cropped" : "no-difference", share, extended, shifted };
  }
};
async function compareAt(sound, code, speed, pitch) {
  const own = await viewOf(sound, code.stretch / speed, pitch);
  const { runs } = await align(code.checks, own.checks, sound.rest);
  return new Comparison(code, own, runs, speed * speedOf(runs), sound.delay);
}
async function compare(sound, code, isAlone = false) {
  const plain = await compareAt(sound, code, 1, 1);
  if (plain.share > 0.5 && plain.speed === 1) return plain.result(isAlone);
  const { speed, pitch } = await guessSpeed(sound, code);
  const other = speed > 0 ? await compareAt(sound, code, speed, pitch) : plain;
  return (other.share * other.clarity > plain.share * plain.clarity ? other : plain).result(isAlone);
}
function inVideo({ shifted, ...track }, frames) {
  const wholeVideo = frames?.outcome === "no-difference" && !frames.extended;
  return shifted && wholeVideo ? { ...track, outcome: "different", retimed: true } : track;
}
export {
  RATE,
  askedMarks,
  compare,
  encode,
  inVideo,
  isSteady,
  listen,
  parse,
  toBase64url
};
