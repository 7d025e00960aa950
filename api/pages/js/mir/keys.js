// What a domain publishes: {"keys":[{pub, fingerprint, alg, created, expires}]}. An entry that is not in order is no key.
// A node adds keyFacts to that document, which say whether a key is revoked or stolen.
import { base64url, bytesOf, hex } from "./bytes.js";
import { lookup, parse } from "./json.js";
import { justAfter } from "./keyend.js";
import { Rejection } from "./rejection.js";
import { sha256 } from "./sha256.js";
import { timestamp } from "./time.js";

const MAX_DOCUMENT = 64 * 1024;
const MAX_KEPT_KEYS = 1024;
const P = 2n ** 255n - 19n;
const D = mod(-121665n * inverse(121666n));
export const P256_ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {{fingerprint: string, raw: Bytes, expires: bigint | null, ends: import("./keyend.js").Ends}} Key expires: in nanoseconds */
/** @typedef {(domain: string) => string | Bytes | Promise<string | Bytes>} Keys gives a domain's mir.json */

/**
 * verifies checks a signature in its normal form. It throws where the platform has no such algorithm.
 * @param {Bytes} raw an Ed25519 key, or the 65 bytes of a P-256 key @param {string} text @param {Bytes | null} signature
 */
export async function verifies(raw, text, signature) {
  if (!globalThis.crypto?.subtle) throw new Error("this browser checks signatures only on HTTPS pages and in files");
  const ecdsa = raw.length === 65;
  if (signature?.length !== 64 || (ecdsa && BigInt(`0x${hex(signature.subarray(32))}`) > P256_ORDER / 2n)) return false;
  const algorithm = ecdsa ? { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } : "Ed25519";
  return crypto.subtle.verify(algorithm, await imported(raw, algorithm), signature, bytesOf(text));
}

/** @type {Map<string, CryptoKey>} by their bytes in hex. It says nothing about who owns a key, or whether it has ended. */
const importedKeys = new Map();

/** imported returns a key in the platform's form. @param {Bytes} raw @param {string | EcKeyImportParams} algorithm */
async function imported(raw, algorithm) {
  const digits = hex(raw);
  const known = importedKeys.get(digits);
  if (known) return known;
  const key = await crypto.subtle.importKey("raw", raw, algorithm, false, ["verify"]);
  if (importedKeys.size === MAX_KEPT_KEYS) importedKeys.clear();
  importedKeys.set(digits, key);
  return key;
}

/** readKeys gives the keys of a document by fingerprint. @param {string | Bytes} document */
export function readKeys(document, usable = isKey) {
  /** @type {Map<string, Key>} */
  const keys = new Map();
  const bytes = bytesOf(document);
  const mark = hex(bytes.subarray(0, 3)) === "efbbbf" ? 3 : 0;
  let root;
  try {
    root = bytes.length > MAX_DOCUMENT ? null : parse(bytes.subarray(mark), 32);
  } catch (e) {
    if (!(e instanceof Rejection)) throw e;
  }
  const list = root?.kind === "object" ? lookup(root, "keys") : null;
  for (const entry of list?.kind === "array" ? list.items : []) {
    const key = entry.kind === "object" ? readKey(entry) : null;
    if (key && !keys.has(key.fingerprint) && usable(key.raw)) keys.set(key.fingerprint, key);
  }
  if (root?.kind === "object" && lookup(root, "keyFacts")?.kind === "array") {
    addFacts(keys, JSON.parse(new TextDecoder().decode(bytes)).keyFacts);
  }
  return keys;
}

/**
 * theftOfClaims returns the notice that a node counts for a key's claims. Proofs saved before 0.9 do not name it.
 * @param {any} facts @returns {{since: string} | undefined}
 */
export function theftOfClaims({ thefts, compromises }) {
  const counting = thefts
    ? [thefts].flat().filter((theft) => !theft?.issuers)
    : [compromises].flat().filter((notice) => notice?.linked && !notice.signerRevoked);
  return counting.at(-1);
}

/** addFacts adds the ends that a node knows of. @param {Map<string, Key>} keys @param {any[]} keyFacts */
function addFacts(keys, keyFacts) {
  for (const facts of keyFacts) {
    const ends = keys.get(facts?.fingerprint)?.ends;
    if (!ends) continue;
    ends.stolen = theftOfClaims(facts)?.since;
    ends.revoked = justAfter(facts.revokedAt);
  }
}

/** @param {import("./json.js").JSONObject} entry @returns {Key | null} */
function readKey(entry) {
  /** @param {string} name */
  const text = (name) => lookup(entry, name)?.text;
  const raw = base64url(text("pub") ?? "", 43);
  if (text("alg") !== "Ed25519" || !raw) return null;
  const fingerprint = hex(sha256(raw));
  const [created, expires] = [time(lookup(entry, "created")), time(lookup(entry, "expires"))];
  if (text("fingerprint") !== fingerprint || created === undefined || expires === undefined) return null;
  const expired = expires === null ? undefined : new Date(Number(expires / 1_000_000n));
  return { fingerprint, raw, expires, ends: { expired } };
}

const [FIRST, LAST] = ["0001-01-01T00:00:00Z", "9999-12-31T23:59:59.999999999Z"].map((s) => timestamp(s) ?? 0n);

/** time reads a time that may be absent: null. One that cannot be read must not pass for none: undefined. @param {import("./json.js").Value} [value] */
function time(value) {
  if (!value || value.kind === "null") return null;
  const at = value.kind === "string" ? timestamp(value.text) : null;
  return at !== null && at > FIRST && at <= LAST ? at : undefined;
}

/**
 * isKey tells whether 32 bytes are a point of the curve, in its one spelling, and not of small order: under such a point anybody can sign.
 * @param {Bytes} raw
 */
export function isKey(raw) {
  const digits = hex(raw);
  if (validKeys.has(digits)) return true;
  if (!isPoint(raw)) return false;
  if (validKeys.size === MAX_KEPT_KEYS) validKeys.clear();
  validKeys.add(digits);
  return true;
}

/** @type {Set<string>} Checking a key takes milliseconds, and a proof uses the same few keys many times. */
const validKeys = new Set();

/** @param {Bytes} raw */
function isPoint(raw) {
  const number = BigInt(`0x${hex(raw.toReversed())}`);
  const sign = number >> 255n;
  const y = number & (2n ** 255n - 1n);
  if (y >= P) return false;
  let x = root(mod((y * y - 1n) * inverse(D * y * y + 1n)));
  if (x === null || (x === 0n && sign === 1n)) return false;
  if ((x & 1n) !== sign) x = P - x;
  let point = [x, y];
  for (let i = 0; i < 3; i++) point = double(point);
  return !(point[0] === 0n && point[1] === 1n);
}

/** @param {bigint[]} point */
function double([x, y]) {
  const k = mod(D * x * x * y * y);
  return [mod(2n * x * y * inverse(1n + k)), mod((y * y + x * x) * inverse(1n - k))];
}

/** root is a square root, or null: P is 5 modulo 8. @param {bigint} square */
function root(square) {
  let x = power(square, (P + 3n) / 8n);
  if (mod(x * x - square) !== 0n) x = mod(x * power(2n, (P - 1n) / 4n));
  return mod(x * x - square) === 0n ? x : null;
}

/** @param {bigint} base @param {bigint} exponent */
function power(base, exponent) {
  let result = 1n;
  for (base = mod(base); exponent > 0n; exponent >>= 1n, base = mod(base * base)) {
    if (exponent & 1n) result = mod(result * base);
  }
  return result;
}

/** @param {bigint} n @returns {bigint} */
function inverse(n) {
  return power(n, P - 2n);
}

/** @param {bigint} n */
function mod(n) {
  return ((n % P) + P) % P;
}
