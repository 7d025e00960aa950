// Bytes and their spellings.

/** @typedef {Uint8Array<ArrayBuffer>} Bytes */

/** bytesOf encodes text in UTF-8. @param {string | Bytes | ArrayBuffer} data @returns {Bytes} */
export function bytesOf(data) {
  if (typeof data === "string") return new TextEncoder().encode(data);
  if (data instanceof Uint8Array || data instanceof ArrayBuffer) return new Uint8Array(data);
  throw new TypeError("claims and keys must be the text or bytes that you received, not parsed JSON");
}

/** latin1 gives one character for each byte. @param {Uint8Array} bytes */
export const latin1 = (bytes) => bytes.reduce((text, b) => text + String.fromCharCode(b), "");

/** @param {Uint8Array} bytes */
export const hex = (bytes) => bytes.reduce((text, b) => text + b.toString(16).padStart(2, "0"), "");

/** base64 decodes the one spelling of bytes: with padding, and the bits left over zero. @param {string} s */
export function base64(s) {
  if (s.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(s) || btoa(atob(s)) !== s) return null;
  return Uint8Array.from(atob(s), (c) => c.charCodeAt(0));
}

/** base64url is the same for so many characters without padding. @param {unknown} s @param {number} characters */
export function base64url(s, characters) {
  if (typeof s !== "string" || s.length !== characters || /[^\w-]/.test(s)) return null;
  return base64(s.replaceAll("-", "+").replaceAll("_", "/").padEnd(Math.ceil(characters / 4) * 4, "="));
}

/** toBase64 encodes with padding. @param {Uint8Array} bytes */
export const toBase64 = (bytes) => btoa(latin1(bytes));

/** toBase64url encodes without padding. @param {Uint8Array} bytes */
export const toBase64url = (bytes) => toBase64(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
