// Finds the files that a node's list of changes may concern.
import { parse, similar } from "./grade.js";

/** @typedef {import("./api.js").Change} Change */
/** @typedef {{changes: Change[], files?: string[]}} Page */
/** @typedef {{hashes: Set<string | undefined>, codes: string[], starts: Int32Array}} Prepared */

// Similar codes differ in at most this many of their first 64 bits. That rules out nearly every pair, so
// only those bits are decoded at first.
const SIMILAR_FIRST_BITS = 11;
// The letter that has the last bit of a code's header, and the first four bits of its body.
const FIRST_LETTER = "ISCC:EED".length;

const LETTER_VALUES = new Uint8Array(128);
for (const [value, letter] of [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"].entries()) {
  LETTER_VALUES[letter.charCodeAt(0)] = value;
  LETTER_VALUES[letter.toLowerCase().charCodeAt(0)] = value;
}

/** @type {WeakMap<Page | Change, Prepared>} */
const prepared = new WeakMap();

/** Returns the 30 bits of six letters. @param {string} code @param {number} from */
function sixLetters(code, from) {
  let bits = 0;
  for (let i = from; i < from + 6; i++) bits = (bits << 5) | LETTER_VALUES[code.charCodeAt(i)];
  return bits;
}

/** @param {number} word */
function countOnes(word) {
  const pairs = word - ((word >>> 1) & 0x55555555);
  const nibbles = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

// These two words have 60 of a code's first 64 bits.
const firstWord = (/** @type {string} */ code) => sixLetters(code, FIRST_LETTER + 1);
const secondWord = (/** @type {string} */ code) => sixLetters(code, FIRST_LETTER + 7);

/** @param {Page | Change} changed @returns {Prepared} */
function prepare(changed) {
  const { changes, files = [] } = "changes" in changed ? changed : { changes: [changed] };
  const codes = [...new Set(changes.flatMap((change) => change.codes))];
  const result = {
    hashes: new Set([...files, ...changes.map((change) => change.assertion.artifactHash)]),
    codes,
    starts: Int32Array.from(codes.flatMap((code) => [firstWord(code), secondWord(code)])),
  };
  prepared.set(changed, result);
  return result;
}

/** @param {string} code @param {Prepared} published */
function resembles(code, { codes, starts }) {
  const first = firstWord(code);
  const second = secondWord(code);
  for (let i = 0; i < codes.length; i++) {
    if (countOnes(first ^ starts[2 * i]) + countOnes(second ^ starts[2 * i + 1]) > SIMILAR_FIRST_BITS) continue;
    const own = parse(code);
    const other = parse(codes[i]);
    if (own.video === other.video && similar(own, other)) return true;
  }
  return false;
}

/**
 * Tells whether a page of changes, or one change, may alter the answer about a file. Prefer the page, which also
 * names the files whose statements are gone. Nothing is sent. Check such a file again, because similar codes
 * alone prove nothing.
 * @param {Page | Change} changed it is read only once, so do not alter it between calls
 * @param {{artifactHash: string, codes: string[], matched?: string[]}} file as in the result of `Reader.check`
 */
export function concerns(changed, { artifactHash, codes, matched = [] }) {
  const published = prepared.get(changed) ?? prepare(changed);
  if (published.hashes.has(artifactHash) || matched.some((hash) => published.hashes.has(hash))) return true;
  return codes.some((code) => resembles(code, published));
}
