// Writing and reading the parts of a sound code.
import { isNear, marksOf } from "./marks.js";
import { countLoud, LEAST_SHARED, readWords, STEP, viewOf, WORD_BYTES, writeWords } from "./word.js";

/** @typedef {import("./listen.js").Sound} Sound */
/** @typedef {{checks: import("./word.js").Word[], stretch: number, delay: number}} Code */

const MOST_PARTS = 8;
const PART_CHECKS = 200;
const PART_MARKS = 48;
const PART_FRAMES = PART_CHECKS * STEP;
const MOST_STRETCH = 16;
const HEADER_BYTES = 6;
const DELAY_UNIT = 0.01;
const SIGNED_REACH = 25;

/** @param {Sound} sound @returns {Promise<Code>} */
async function codeOf(sound) {
  const stretch = Math.max(Math.ceil(sound.rows[0].length / (MOST_PARTS * PART_FRAMES)), 1);
  const { checks } = await viewOf(sound, stretch, 1);
  return { checks: checks.filter((_, t) => t % STEP === STEP / 2), stretch, delay: sound.delay };
}

/** Reports whether a recording has nothing but silence or an even tone. @param {Sound} sound */
export async function isSteady(sound) {
  const { checks, stretch } = await codeOf(sound);
  return countLoud(checks) * stretch < LEAST_SHARED / 2;
}

/** Returns the data of the attachments. Silence and very short speech have none. @param {Sound} sound */
export async function encode(sound) {
  const { checks, stretch } = await codeOf(sound);
  if (countLoud(checks) < LEAST_SHARED) return [];
  const count = Math.ceil(checks.length / PART_CHECKS);
  const delay = Math.min(Math.max(Math.round(sound.delay / DELAY_UNIT), -0x8000), 0x7fff);
  return Array.from({ length: count }, (_, n) => {
    const from = n * PART_FRAMES * stretch;
    const to = Math.min(from + PART_FRAMES * stretch, sound.rows[0].length);
    const marks = marksOf(sound.rows, from, to, SIGNED_REACH, PART_MARKS);
    const words = [...marks, ...checks.slice(n * PART_CHECKS, (n + 1) * PART_CHECKS)];
    return Uint8Array.of(n, count, stretch, marks.length, delay >> 8, delay, ...writeWords(words));
  });
}

/** Returns null unless these are all the parts of one code. @param {Uint8Array[]} parts @returns {Code | null} */
export function parse(parts) {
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
