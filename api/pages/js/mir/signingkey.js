// Keys that sign: those that WebCrypto holds, and those in a vault.
import { newPrivateKey } from "../newkey.js";
import { base64, base64url, bytesOf, hex, toBase64, toBase64url } from "./bytes.js";
import { isKey, P256_ORDER, verifies } from "./keys.js";
import { sha256 } from "./sha256.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {"Ed25519" | "ES256"} Algorithm */
/**
 * @typedef {object} SigningKey
 * @property {Algorithm} algorithm Domains sign with Ed25519, and issuers with either.
 * @property {string} publicKey in base64url, as a domain publishes it
 * @property {string} fingerprint
 * @property {(text: string) => Promise<string>} sign returns a verified signature in base64url
 */

const ALGORITHMS = {
  Ed25519: { name: "Ed25519" },
  ES256: { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" },
};

/** How many of its latest signatures a key remembers. */
const REMEMBERED = 10_000;

/**
 * Wraps a private key that is kept elsewhere, such as in a key management service. Every signature that comes back is
 * verified before it is used. Safari and some vaults sign differently each time, and a claim's ID comes from its
 * signature, so the key answers a text that it has just signed with the same signature.
 * @param {string} publicKey in PEM or base64url
 * @param {(message: Bytes) => Uint8Array | ArrayBuffer | Promise<Uint8Array | ArrayBuffer>} sign signs the whole
 * message. For ES256 it may return r and s, or their DER.
 * @returns {Promise<SigningKey>}
 */
export async function externalKey(publicKey, sign) {
  const raw = await rawPublicKey(publicKey);
  const algorithm = raw.length === 32 ? "Ed25519" : "ES256";
  /** @type {Map<string, string>} signatures by the hash of their text, the oldest first */
  const made = new Map();
  return {
    algorithm,
    publicKey: toBase64url(raw),
    fingerprint: hex(sha256(raw)),
    async sign(text) {
      const id = hex(sha256(bytesOf(text)));
      const earlier = made.get(id);
      if (earlier) return earlier;
      const returned = new Uint8Array(await sign(bytesOf(text)));
      const signature = algorithm === "ES256" ? normalES256(returned) : returned;
      if (!signature || !(await verifies(raw, text, signature))) {
        throw new Error("the signer returned a signature that does not verify with its public key");
      }
      const first = made.get(id) ?? toBase64url(signature); // another call may have finished meanwhile
      made.set(id, first);
      if (made.size > REMEMBERED) made.delete(made.keys().next().value ?? "");
      return first;
    },
  };
}

/**
 * Reads an Ed25519 or P-256 private key without a passphrase, as `mir key new` and `openssl genpkey` write it.
 * @param {string} pem PKCS #8
 * @returns {Promise<SigningKey>}
 */
export async function importKey(pem) {
  const der = readPEM(pem, "PRIVATE KEY");
  if (!der) throw new TypeError("the key must be text that contains -----BEGIN PRIVATE KEY-----, without a passphrase");
  for (const algorithm of Object.values(ALGORITHMS)) {
    const key = await crypto.subtle.importKey("pkcs8", der, algorithm, true, ["sign"]).catch(() => null);
    if (!key) continue;
    const { kty, crv, x, y } = await crypto.subtle.exportKey("jwk", key);
    const publicKey = await crypto.subtle.importKey("jwk", { kty, crv, x, y }, algorithm, true, ["verify"]);
    const raw = new Uint8Array(await crypto.subtle.exportKey("raw", publicKey));
    return externalKey(toBase64url(raw), (message) => crypto.subtle.sign(algorithm, key, message));
  }
  throw new TypeError("the private key is neither an Ed25519 key nor a P-256 key");
}

/**
 * Creates a private key. Store the result as a secret, and pass it to `importKey`.
 * @param {Algorithm} [algorithm] Ed25519 by default
 * @returns {Promise<string>} PKCS #8 in PEM
 */
export async function generateKey(algorithm = "Ed25519") {
  if (!Object.hasOwn(ALGORITHMS, algorithm)) throw new TypeError("the algorithm must be Ed25519 or ES256");
  const der = await newPrivateKey(ALGORITHMS[algorithm]);
  return `-----BEGIN PRIVATE KEY-----\n${toBase64(der).replace(/.{1,64}/g, "$&\n")}-----END PRIVATE KEY-----\n`;
}

/** Returns the bytes of a PEM block, or null. @param {unknown} text @param {string} label */
function readPEM(text, label) {
  const block = new RegExp(`-----BEGIN ${label}-----(?<body>[^-]*)-----END ${label}-----`).exec(String(text));
  // Secret managers and environment files often hold a line break as the two characters \n.
  return block?.groups ? base64(block.groups.body.replace(/\s|\\n/g, "")) : null;
}

/** @param {string} text @returns {Promise<Bytes>} */
async function rawPublicKey(text) {
  const der = readPEM(text, "PUBLIC KEY");
  const bytes = der ?? base64url(text, 43) ?? base64url(text, 87) ?? new Uint8Array();
  for (const algorithm of Object.values(ALGORITHMS)) {
    const key = await crypto.subtle
      .importKey(der ? "spki" : "raw", bytes, algorithm, true, ["verify"])
      .catch(() => null);
    const raw = key && new Uint8Array(await crypto.subtle.exportKey("raw", key));
    if (raw && (raw.length === 65 || isKey(raw))) return raw;
  }
  throw new TypeError("the public key must be a valid Ed25519 or P-256 key, in PEM or base64url");
}

/**
 * Returns r and the lower of the two values of s, which is the form that nodes keep. It returns null for bytes that
 * are no signature.
 * @param {Bytes} signature r and s, or their DER
 */
function normalES256(signature) {
  let parts = [signature.subarray(0, 32), signature.subarray(32)];
  if (signature.length !== 64) {
    const second = 4 + signature[3]; // 30 length 02 length r 02 length s
    if (signature[0] !== 0x30 || signature[2] !== 2 || signature[second] !== 2) return null;
    parts = [signature.subarray(4, second), signature.subarray(second + 2)];
  }
  const [r, s] = parts.map((part) => BigInt(`0x0${hex(part)}`));
  if (r >= P256_ORDER || s >= P256_ORDER) return null;
  const low = s > P256_ORDER / 2n ? P256_ORDER - s : s;
  const both = (r << 256n) | low;
  return Uint8Array.from({ length: 64 }, (_, i) => Number((both >> BigInt(8 * (63 - i))) & 0xffn));
}
