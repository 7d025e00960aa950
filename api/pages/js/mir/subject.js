// Subjects: the pseudonyms under which a domain's users appear in claims.
import { bytesOf, hex } from "./bytes.js";
import { isDomain } from "./claim.js";
import { sha256 } from "./sha256.js";

const MIN_SECRET_BYTES = 16;

/** @param {string} domain @param {string} userId */
function subjectText(domain, userId) {
  if (typeof domain !== "string" || !isDomain(domain)) {
    throw new TypeError("the domain must be a name such as shop.example");
  }
  if (typeof userId !== "string" || /^(?:undefined|null|NaN|\[object Object\])?$/.test(userId)) {
    throw new TypeError("the user's ID must be a string, and not what JavaScript writes for a missing value");
  }
  if (userId.trim() !== userId || /\p{Surrogate}/u.test(userId)) {
    throw new TypeError("the user's ID must be valid text without white space around it");
  }
  return `${domain.toLowerCase()}:${userId}`;
}

/**
 * Derives a user's subject with the domain's secret (HMAC-SHA-256), as `mir subject --secret-file` does. Line breaks
 * at the end of the secret are not part of it.
 * @param {string | Uint8Array} secret at least 16 bytes
 * @param {string} domain
 * @param {string} userId your own ID of the user
 * @returns {Promise<string>} 64 hex digits
 */
export async function deriveSubject(secret, domain, userId) {
  const text = subjectText(domain, userId);
  if (typeof secret !== "string" && !(secret instanceof Uint8Array)) {
    throw new TypeError("the secret must be a string or bytes");
  }
  let bytes = typeof secret === "string" ? bytesOf(secret) : new Uint8Array(secret);
  while (bytes.at(-1) === 0x0a || bytes.at(-1) === 0x0d) bytes = bytes.subarray(0, -1);
  if (bytes.length < MIN_SECRET_BYTES) {
    throw new TypeError(`the secret needs at least ${MIN_SECRET_BYTES} bytes: create one with "openssl rand -hex 32"`);
  }
  if (hex(bytes.subarray(0, 3)) === "efbbbf") {
    throw new TypeError("the secret begins with a byte order mark, which would change every subject");
  }
  const key = await crypto.subtle.importKey("raw", bytes, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  return hex(new Uint8Array(await crypto.subtle.sign("HMAC", key, bytesOf(text))));
}

/**
 * Derives a subject without a secret (SHA-256). Anybody who can guess the ID can compute the subject, so use this only
 * for random IDs of at least 128 bits.
 * @param {string} domain
 * @param {string} userId
 * @returns {string} 64 hex digits
 */
export function plainSubject(domain, userId) {
  return hex(sha256(subjectText(domain, userId)));
}
