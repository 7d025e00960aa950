// Decides what somebody was sent: a claim, a text with a claim in it, a saved proof or any other file. The Go
// package internal/format/document explains the rule, and both are held to its table of documents.

/** @typedef {"claim" | "answer" | "inside"} Readable the kinds that have exactly one claim to verify */
/**
 * @typedef {{kind: Readable, claim: string}
 *   | {kind: "proof" | "duplicate" | "several" | "damaged" | "mention" | "file", claim?: undefined}} Identity
 */
/**
 * @typedef {object} Value a JSON value in a text
 * @property {number} start
 * @property {number} end
 * @property {Map<string, Value>} [members] of an object
 * @property {Value[]} claims the value itself if it is a claim, or else the outermost claims in it
 * @property {boolean} duplicate whether any object in it has two members of one name
 */

/** How many bytes at the start of a file decide what it is. */
export const HEAD_BYTES = 65_536;

/** @type {typeof import("./mir.js").MAX_SAVED_BYTES} needed before mir.js is loaded; the type keeps the two equal */
const MAX_SAVED_BYTES = 8_388_608;
const MAX_LEVELS = 64;

const ANSWER_MEMBERS = new Set([
  "claimId",
  "sigHash",
  "ingestedAt",
  "ageAtIngestSeconds",
  "verified",
  "places",
  "fresh",
  "loggedAt",
  "key",
  "fetched",
  "private",
  "claim",
  "coverage",
  "salt",
  "list",
  "receipt",
]);

const SPACE = /[ \t\r\n]*/y;
const STRING = /"(?:[ !#-[\]-\uffff]|\\["\\/bfnrt]|\\u[0-9a-fA-F]{4})*"/y;
const LITERAL = /true|false|null|-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?/y;
const QUOTE_MARKS = /(?<lineStart>^|[\r\n])(?:> ?)+/g;
const BROKEN_CLAIM = /keyFingerprint\\?["'“”„‘’«»][ \t]*:(?<value>[ \t\xa0=]*\\?["'“”„‘’«»])?/g;
const PART_OF_CLAIM = /["“”](?:keyFingerprint|sig|subject|mir)\\?["“”]\s*:/;
const TELLTALE = /keyFingerprint|a2V5RmluZ2VycHJpbn|tleUZpbmdlcnByaW50|rZXlGaW5nZXJwcmlud/;

/** Reports whether a pasted or typed text may be part of a claim, and must stay on the device. @param {string} text */
export const isPrivate = (text) => PART_OF_CLAIM.test(text) || TELLTALE.test(text.replace(/[>= \t\r\n]/g, ""));

/** Reads UTF-8, or UTF-16 as editors and PowerShell save it. @param {Uint8Array} bytes */
export function decode(bytes) {
  const [first, second] = bytes;
  let encoding = "utf-8";
  if ((first === 0xff && second === 0xfe) || (first > 0 && second === 0)) encoding = "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second > 0)) encoding = "utf-16be";
  return new TextDecoder(encoding).decode(bytes);
}

/**
 * Tells what a document is. The claim in the result is spelled exactly as it is in the document.
 * @param {Uint8Array} head the first HEAD_BYTES of the document @param {number} size of the whole document
 * @returns {Identity}
 */
export function identify(head, size) {
  const decoded = decode(head);
  if (decoded.includes("\0")) return { kind: "file" };
  const isHTML = decoded[skipSpace(decoded, 0)] === "<";
  if (isHTML && decoded.includes('name="mir-proof"') && size <= MAX_SAVED_BYTES) return { kind: "proof" };

  const text = decoded.replace(QUOTE_MARKS, "$<lineStart>");
  const { values, rest } = findValues(text);
  const claims = values.flatMap((value) => value.claims);
  const claim = claims.length === 1 ? text.slice(claims[0].start, claims[0].end) : "";
  const isCut = size > HEAD_BYTES;
  const isOneValue = !isCut && text === decoded && values.length === 1 && skipSpace(rest, 0) === rest.length;

  if (isOneValue && claims[0] === values[0]) return { kind: "claim", claim };
  if (values.some((value) => value.duplicate && value.claims.length > 0)) return { kind: "duplicate" };
  if (claims.length > 1) return { kind: "several" };
  const members = [...rest.replace(/[\r\n>]/g, "").matchAll(BROKEN_CLAIM)];
  if (members.some((member) => member.groups?.value || claim)) return { kind: isCut ? "mention" : "damaged" };
  if (claim) return { kind: isOneValue && isAnswer(values[0]) ? "answer" : "inside", claim };
  return { kind: text.includes("keyFingerprint") && text.includes("subject") ? "mention" : "file" };
}

/**
 * Tells what a private text is that somebody has pasted. Without a claim it counts as a damaged one, unless it is
 * intact JSON or too long to tell.
 * @type {typeof identify}
 */
export function identifyPasted(head, size) {
  const found = identify(head, size);
  if (found.kind !== "file" && found.kind !== "mention") return found;
  const text = decode(head).trim();
  return { kind: size > HEAD_BYTES || readValue(text, 0, 1)?.end === text.length ? "mention" : "damaged" };
}

/** Reports whether an object with one claim has nothing but the members of a node's answer. @param {Value} object */
function isAnswer({ members = new Map(), claims }) {
  const allKnown = [...members.keys()].every((name) => ANSWER_MEMBERS.has(name));
  return allKnown && members.has("claimId") && members.get("claim") === claims[0];
}

/** Returns the JSON objects in a text, and what lies between them. @param {string} text */
function findValues(text) {
  const values = [];
  const between = [];
  let end = 0;
  let start = text.indexOf("{");
  while (start >= 0) {
    const value = readValue(text, start, 1);
    if (value) {
      values.push(value);
      between.push(text.slice(end, start));
      end = value.end;
    }
    start = text.indexOf("{", value ? end : start + 1);
  }
  return { values, rest: [...between, text.slice(end)].join(" ") };
}

/** Returns where a match at a position ends, or 0. @param {RegExp} pattern @param {string} text @param {number} at */
function endOf(pattern, text, at) {
  pattern.lastIndex = at;
  return pattern.test(text) ? pattern.lastIndex : 0;
}

/** @param {string} text @param {number} at */
const skipSpace = (text, at) => endOf(SPACE, text, at);

/**
 * Reads the JSON value that begins at a position, or returns null. JSON.parse would not do, because it does not
 * say where a value ends, and hides a duplicate member.
 * @param {string} text @param {number} start @param {number} level @returns {Value | null}
 */
function readValue(text, start, level) {
  if (text[start] === "{" || text[start] === "[") return level > MAX_LEVELS ? null : readContainer(text, start, level);
  const end = endOf(text[start] === '"' ? STRING : LITERAL, text, start);
  return end ? { start, end, claims: [], duplicate: false } : null;
}

/** Reads an object or an array. @param {string} text @param {number} start @param {number} level */
function readContainer(text, start, level) {
  const members = text[start] === "{" ? new Map() : undefined;
  const closing = members ? "}" : "]";
  /** @type {Value} */
  const container = { start, end: start, members, claims: [], duplicate: false };
  let at = skipSpace(text, start + 1);
  for (let count = 0; text[at] !== closing; count++) {
    if (count > 0) {
      if (text[at] !== ",") return null;
      at = skipSpace(text, at + 1);
    }
    const name = members ? readName(text, at) : { text: "", end: at };
    const item = name && readValue(text, name.end, level + 1);
    if (!name || !item) return null;
    container.duplicate ||= item.duplicate || Boolean(members?.has(name.text));
    container.claims.push(...item.claims);
    members?.set(name.text, item);
    at = skipSpace(text, item.end);
  }
  container.end = at + 1;
  if (members?.has("mir") && members.has("sig")) container.claims = [container];
  return container;
}

/** Reads a member's name and its colon, or returns null. @param {string} text @param {number} start */
function readName(text, start) {
  const end = endOf(STRING, text, start);
  const colon = skipSpace(text, end);
  if (!end || text[colon] !== ":") return null;
  return { text: String(JSON.parse(text.slice(start, end))), end: skipSpace(text, colon + 1) };
}
