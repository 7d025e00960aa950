// Words of 64 bits that say how the spectrum moves around one moment.
import { FRAMES_BETWEEN_RESTS } from "./listen.js";
import { averaged, lowered, weigh } from "./track.js";

/** @typedef {import("./listen.js").Rows} Rows */
/** @typedef {{high: number, low: number}} Word as two signed numbers of 32 bits */
/** @typedef {{frames: number, pitch: number, rows: Rows, checks: Word[], levels: number[]}} View */

/** The frames from one of a signer's checks to the next. */
export const STEP = 20;
/** So many checks must agree before two recordings have anything in common. */
export const LEAST_SHARED = 6;
export const WORD_BYTES = 8;
const BITS = 64;
const LOUD_BIT = 1 << 31;
const LOUD_LEVEL = 0.35;
const LEVEL_FRAMES = 200;

/** @param {number[]} values */
const sumOf = (values) => values.reduce((sum, value) => sum + value, 0);

/** @param {number} frames @param {number} rows @param {number} firstWave @param {number} waves */
function newPattern(frames, rows, firstWave, waves) {
  const angles = Array.from({ length: frames }, (_, i) => (Math.PI * (i + 0.5)) / frames);
  return Array.from({ length: BITS }, (_, bit) => {
    const u = firstWave + ((3 * bit) % waves);
    const mean = sumOf(angles.map((angle) => Math.sin(angle) * Math.cos(u * angle))) / sumOf(angles.map(Math.sin));
    const wave = Float32Array.from(angles, (angle) => Math.sin(angle) * (Math.cos(u * angle) - mean));
    return { row: 1 + Math.floor((bit * rows) / BITS), wave };
  });
}

const CHECK_PATTERN = newPattern(36, 32, 1, 4);
const MARK_PATTERN = newPattern(136, 22, 2, 14);

/** @param {Rows} rows @param {number} t */
const sumsAt = (rows, t, pattern = CHECK_PATTERN) => pattern.map(({ row, wave }) => weigh(rows[row], wave, t));

/** @param {number[]} sums @returns {Word} */
function signsOf(sums) {
  const word = { high: 0, low: 0 };
  for (let bit = 0; bit < 32; bit++) {
    if (sums[bit] >= 0) word.low |= 1 << bit;
    if (sums[bit + 32] >= 0) word.high |= 1 << bit;
  }
  return word;
}

/** @param {Rows} rows @param {number} t */
export const markAt = (rows, t) => signsOf(sumsAt(rows, t, MARK_PATTERN));

/** @param {number} bits */
function countOnes(bits) {
  const pairs = bits - ((bits >>> 1) & 0x55555555);
  const fours = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

/** @param {Word} a @param {Word} b */
export const distance = (a, b) => countOnes(a.high ^ b.high) + countOnes(a.low ^ b.low);

/** @param {Word} check */
export const isLoud = (check) => check.high < 0;

/** @param {Word[]} checks */
export const countLoud = (checks) => checks.filter(isLoud).length;

/** @param {Word[]} words */
export function writeWords(words) {
  const data = new DataView(new ArrayBuffer(WORD_BYTES * words.length));
  for (const [i, { high, low }] of words.entries()) {
    data.setInt32(WORD_BYTES * i, high);
    data.setInt32(WORD_BYTES * i + 4, low);
  }
  return new Uint8Array(data.buffer);
}

/** @param {Uint8Array} bytes @returns {Word[]} */
export function readWords(bytes) {
  const data = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  return Array.from({ length: bytes.length / WORD_BYTES }, (_, i) => ({
    high: data.getInt32(WORD_BYTES * i),
    low: data.getInt32(WORD_BYTES * i + 4),
  }));
}

/** Says how much the sound moves in each frame, against the seconds around it. @param {number[]} totals */
function levelsOf(totals) {
  const squares = [0];
  for (const [t, total] of totals.entries()) squares.push(squares[t] + total * total);
  /** @param {number} from @param {number} to */
  const usual = (from, to) => Math.sqrt((squares[to] - squares[from]) / (to - from));
  return totals.map((total, t) => {
    const nearby = usual(Math.max(t - LEVEL_FRAMES, 0), Math.min(t + LEVEL_FRAMES, totals.length));
    return total / Math.max(nearby, usual(0, totals.length) / 3, 1);
  });
}

/**
 * Returns a check for every frame.
 * @param {import("./listen.js").Sound} sound
 * @param {number} frames how many of the sound's frames make one
 * @param {number} pitch the factor by which its pitch is too high
 * @returns {Promise<View>}
 */
export async function viewOf(sound, frames, pitch) {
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

/**
 * Returns 1 if a check has the signs of frame t, and about 0 by chance.
 * @param {View} view @param {Word} check @param {number} t
 */
export function agreementOf({ rows }, { high, low }, t) {
  const sums = sumsAt(rows, t);
  const agreeing = sums.map((sum, bit) => {
    if (bit === BITS - 1) return Math.abs(sum); // that bit says whether the check is loud
    const isSet = ((bit < 32 ? low : high) >>> (bit % 32)) & 1;
    return isSet ? sum : -sum;
  });
  return sumOf(agreeing) / (sumOf(sums.map(Math.abs)) + 1e-3);
}
