// A log's verifiable index: signed heads, and paths that prove what it has under a name.
// Package internal/format/vindex describes the formats.
import { base64, bytesOf, hex, latin1 } from "./bytes.js";
import { verifies } from "./keys.js";
import { rootOf as logRootOf, readOrigin } from "./receipt.js";
import { sha256 } from "./sha256.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {{index: number, kind: string, record: string, logged?: {at: string, path?: string}}} Item an entry of a log */
/**
 * @typedef {object} IndexKey the proof for one name
 * @property {string} space
 * @property {string} name
 * @property {string} [path]
 * @property {string} [other]
 * @property {Item[]} [items]
 * @property {{count: number, chain: string}} [earlier]
 */

const SPACES = ["artifact", "assertion", "issuer"];
const MAX_ITEMS = 256;
const STEP_BYTES = 33;
const HEAD =
  /^mir-index-head\/v1\n(?<facts>(?<origin>\S+)\n(?<size>0|[1-9]\d{0,14})\n(?<logRoot>\S{44})\n(?<root>\S{44})\n)(?<time>0|[1-9]\d{0,14})\n\n(?<line>— (?<signer>\S+) \S+\n)$/;
const SELECTION =
  /^(?<text>mir-index-selection\/v1\n(?<origin>\S+)\n(?<size>\d{1,15})\n(?<artifact>\S+)\n(?<issuer>\S+)\n(?<items>(?:\d{1,15} [0-9a-f]{64}\n){0,256}))\n(?<line>— (?<signer>\S+) \S+\n)$/;

/** @param {string} digits */
const fromHex = (digits) => Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));

/** @param {number} n */
const bigEndian = (n) => fromHex(n.toString(16).padStart(16, "0"));

/** @param {unknown} n */
const isCount = (n) => Number.isSafeInteger(n) && Number(n) >= 0;

/** keyOf returns the place of a name in the tree. @param {string} space @param {string} name */
export function keyOf(space, name) {
  const lower = name.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
  return Uint8Array.of(SPACES.indexOf(space) + 1, ...sha256(`mir-index-key/v1\n${space}\n${lower}`).subarray(0, 31));
}

/** valueOfItems returns the hash that stands for a key's items, or null. @param {IndexKey} proof */
function valueOfItems({ items = [], earlier }) {
  let chain = earlier ? base64(String(earlier.chain)) : new Uint8Array(32);
  if (chain?.length !== 32 || items.length > MAX_ITEMS) return null;
  if (earlier && (!isCount(earlier.count) || earlier.count === 0)) return null;
  for (const { index, kind, record } of items) {
    if (!isCount(index) || typeof kind !== "string" || typeof record !== "string") return null;
    if (!/^[0-9a-f]{64}$/.test(record)) return null;
    chain = sha256("\x02", chain, bigEndian(index), fromHex(record), kind);
  }
  return sha256("\x03", bigEndian((earlier?.count ?? 0) + items.length), chain);
}

/** leafOf returns the hash at the lower end of a path, or null. @param {IndexKey} proof @param {Bytes} key */
function leafOf(proof, key) {
  if (proof.items?.length) {
    const value = proof.other ? null : valueOfItems(proof);
    return value && sha256("\x00", key, value);
  }
  if (proof.earlier) return null;
  if (!proof.other && !proof.path) return sha256(); // the tree is empty
  const other = base64(String(proof.other));
  return other?.length === 64 && hex(other.subarray(0, 32)) !== hex(key) ? sha256("\x00", other) : null;
}

/** rootOf returns the root that a proof leads to in base64, or null if it is malformed. @param {IndexKey} proof */
export function rootOf(proof) {
  if (!SPACES.includes(proof?.space) || typeof proof.name !== "string") return null;
  if (!Array.isArray(proof.items ?? [])) return null;
  const key = keyOf(proof.space, proof.name);
  const path = base64(String(proof.path ?? ""));
  let hash = leafOf(proof, key);
  if (!hash || !path || path.length % STEP_BYTES !== 0) return null;
  for (let at = 0, below = 256; at < path.length; below = path[at], at += STEP_BYTES) {
    const bit = path[at];
    if (bit >= below) return null;
    const sibling = path.slice(at + 1, at + STEP_BYTES);
    const right = (key[bit >> 3] >> (7 - (bit % 8))) & 1;
    hash = sha256(Uint8Array.of(1, bit), right ? sibling : hash, right ? hash : sibling);
  }
  return btoa(latin1(hash));
}

/** speaksFor reports whether one log's key may sign for another. A node signs for its earlier logs with its current key. @param {string} signer @param {string} origin */
function speaksFor(signer, origin) {
  const [earlier, later] = [readOrigin(origin), readOrigin(signer)];
  return (
    earlier && later?.domain === earlier.domain && later.network === earlier.network && later.epoch >= earlier.epoch
  );
}

/** readSelection parses a selection without verifying it. It returns null if it is malformed. @param {unknown} note */
export function readSelection(note) {
  const groups = typeof note === "string" ? SELECTION.exec(note)?.groups : undefined;
  if (!groups || !speaksFor(groups.signer, groups.origin)) return null;
  const { text, origin, artifact, issuer, line } = groups;
  const items = [...groups.items.matchAll(/(\d+) (\w+)/g)].map(([, index, record]) => ({
    index: Number(index),
    kind: "assertion",
    record,
  }));
  return { text, origin, artifact, issuer, line, size: Number(groups.size), items };
}

/**
 * timeOf returns when a log took an item, in milliseconds, or null if its proof does not lead to the log's root.
 * @param {Item} item @param {{size: number, logRoot: string}} head
 */
export function timeOf({ index, kind, record, logged }, { size, logRoot }) {
  const [at, path] = [new Date(String(logged?.at)), base64(String(logged?.path ?? ""))];
  if (!isCount(index) || !path || Number.isNaN(at.getTime())) return null;
  const hashes = [];
  for (let i = 0; i < path.length; i += 32) hashes.push(btoa(latin1(path.slice(i, i + 32))));
  const entry = bytesOf(JSON.stringify({ ingestedAt: at.toISOString(), kind, record }));
  return logRootOf(entry, BigInt(index), BigInt(size) - 1n, hashes) === logRoot ? at.getTime() : null;
}

/** readHead parses a head without verifying it. It returns null if it is malformed. @param {unknown} note */
export function readHead(note) {
  const groups = typeof note === "string" ? HEAD.exec(note)?.groups : undefined;
  if (!groups) return null;
  const { facts, origin, size, logRoot, root, time, line, signer } = groups;
  if (!speaksFor(signer, origin)) return null;
  const [text, checkText] = [`mir-index-head/v1\n${facts}${time}\n`, `mir-index-check/v1\n${facts}`];
  return { origin, signer, size: Number(size), logRoot, root, time: new Date(Number(time)), line, text, checkText };
}

/**
 * signsNote reports whether a signature line is by one of some keys.
 * @param {import("./keys.js").Key[]} keys @param {string} text @param {string} line
 */
export async function signsNote(keys, text, line) {
  const [, name, encoded] = /^— (\S+) (\S+)\n$/.exec(line) ?? [];
  const bytes = base64(encoded ?? "");
  if (bytes?.length !== 68) return false;
  const id = hex(bytes.subarray(0, 4));
  const key = keys.find(({ raw }) => hex(sha256(name, "\n\x01", raw)).startsWith(id));
  return key ? verifies(key.raw, text, bytes.slice(4)) : false;
}
