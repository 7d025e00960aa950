// Private keys as PKCS #8 in PEM, encrypted by PBES2 (RFC 8018): what mir and openssl read and write. Web Crypto does
// the cryptography, and leaves the DER around it to us.
import { text } from "./common.js";

/** @typedef {Uint8Array<ArrayBuffer>} Bytes */

/** @param {ArrayBuffer | Bytes} bytes */
export const toHex = (bytes) => Array.from(new Uint8Array(bytes), (b) => b.toString(16).padStart(2, "0")).join("");
/** @param {string} hex */
export const fromHex = (hex) => Uint8Array.from(hex.match(/../g) ?? [], (pair) => parseInt(pair, 16));
/** @param {ArrayBuffer | Bytes} bytes */
export const toBase64 = (bytes) => btoa(String.fromCharCode(...new Uint8Array(bytes)));
/** @param {number} length */
export const random = (length) => crypto.getRandomValues(new Uint8Array(length));

const ITERATIONS = 600_000, MAX_ITERATIONS = 10_000_000; // OWASP's for SHA-256, as in mir
const [INTEGER, OCTETS, NULL, OID, SEQUENCE] = ["02", "04", "05", "06", "30"];
const PBES2 = "2a864886f70d01050d", PBKDF2 = "2a864886f70d01050c", EC = "2a8648ce3d0201", P256 = "2a8648ce3d030107";
const SHA256 = "2a864886f70d0209", AES256 = "60864801650304012a";
const hashes = new Map([[SHA256, "SHA-256"], ["2a864886f70d020b", "SHA-512"], ["2a864886f70d0207", "SHA-1"]]);
const keyLengths = new Map([[AES256, 256], ["608648016503040102", 128]]);

/** Writes a value of DER, all in hex. @param {string} tag @param {...string} parts */
function der(tag, ...parts) {
  const body = parts.join(""), length = body.length / 2;
  return tag + (length < 128 ? "" : length < 256 ? "81" : "82") + length.toString(16).padStart(length < 256 ? 2 : 4, "0") + body;
}

/** Returns the contents of the values that follow each other. @param {Bytes} bytes */
function split(bytes) {
  const values = [];
  for (let at = 0; at < bytes.length;) {
    const more = Math.max(bytes[at + 1] - 128, 0), start = at + 2 + more;
    at = start + (more ? parseInt(toHex(bytes.subarray(at + 2, start)), 16) : bytes[at + 1]);
    if (!(at <= bytes.length)) throw new RangeError("cut off");
    values.push(bytes.subarray(start, at));
  }
  return values;
}

/** @param {string} passphrase @param {{salt: Bytes, iterations: number, hash: string, length: number}} how */
async function derive(passphrase, { length, ...cost }) {
  const secret = await crypto.subtle.importKey("raw", new TextEncoder().encode(passphrase), "PBKDF2", false, ["deriveKey"]);
  return crypto.subtle.deriveKey({ name: "PBKDF2", ...cost }, secret, { name: "AES-CBC", length }, false, ["encrypt", "decrypt"]);
}

/** @param {Bytes} pkcs8 @param {string} passphrase */
export async function writeKeyFile(pkcs8, passphrase) {
  const salt = random(16), iv = random(16);
  const key = await derive(passphrase, { salt, iterations: ITERATIONS, hash: "SHA-256", length: 256 });
  const sealed = await crypto.subtle.encrypt({ name: "AES-CBC", iv }, key, pkcs8);
  /** @param {string} oid @param {string} parameters */
  const named = (oid, parameters) => der(SEQUENCE, der(OID, oid), parameters);
  const cost = der(SEQUENCE, der(OCTETS, toHex(salt)), der(INTEGER, ITERATIONS.toString(16).padStart(6, "0")), named(SHA256, der(NULL)));
  const scheme = named(PBES2, der(SEQUENCE, named(PBKDF2, cost), named(AES256, der(OCTETS, toHex(iv)))));
  const lines = toBase64(fromHex(der(SEQUENCE, scheme, der(OCTETS, toHex(sealed))))).replace(/.{1,64}/g, "$&\n");
  return `-----BEGIN ENCRYPTED PRIVATE KEY-----\n${lines}-----END ENCRYPTED PRIVATE KEY-----\n`;
}

/** Returns how a key is encrypted, or null if Web Crypto cannot undo that. @param {Bytes} scheme */
function readScheme(scheme) {
  const [name, parameters] = split(scheme);
  if (toHex(name) !== PBES2) return null;
  const [[derivation, cost], [cipher, iv]] = split(parameters).map(split);
  if (toHex(derivation) !== PBKDF2) return null;
  const [salt, count, ...optional] = split(cost), hmac = optional.find((value) => value.length > 2);
  const hash = hmac ? hashes.get(toHex(split(hmac)[0])) : "SHA-1", length = keyLengths.get(toHex(cipher));
  const iterations = parseInt(toHex(count), 16);
  return hash && length && iterations <= MAX_ITERATIONS ? { salt, iterations, hash, length, iv } : null;
}

/** Returns the PKCS #8 of a file's first private key. Errors are for people. @param {string} file @param {string} passphrase */
export async function readKeyFile(file, passphrase) {
  const [, kind, body] = file.match(/-----BEGIN (\w+ )?PRIVATE KEY-----([^]*?)(-----END|$)/) ?? [];
  if (body === undefined) throw new Error(text("do.key.none"));
  if (kind === "OPENSSH ") throw new Error(text("do.key.ssh"));
  const unknown = new Error(text("do.key.cipher"));
  if (body.includes("DEK-Info")) throw unknown;
  let how, sealed;
  try {
    const bytes = Uint8Array.from(atob(body.replace(/\\[rn]|\s/g, "")), (c) => c.charCodeAt(0)), parts = split(split(bytes)[0]);
    if (kind === "EC ") return fromHex(der(SEQUENCE, der(INTEGER, "00"), der(SEQUENCE, der(OID, EC), der(OID, P256)), der(OCTETS, toHex(bytes))));
    if (kind !== "ENCRYPTED ") return bytes;
    [how, sealed] = [readScheme(parts[0]), parts[1]];
  } catch {
    throw new Error(text("do.key.damaged"));
  }
  if (!how) throw unknown;
  try {
    const pkcs8 = new Uint8Array(await crypto.subtle.decrypt({ name: "AES-CBC", iv: how.iv }, await derive(passphrase, how), sealed));
    split(split(pkcs8)[0]); // one wrong passphrase in 256 gives a good padding
    return pkcs8;
  } catch {
    throw new Error(text("do.key.wrong"));
  }
}
