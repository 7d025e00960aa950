// The detail codes of picture files. This module works in a worker, and is served as one bundle.
import { decoded } from "./decoded.js";
import { encode, parse } from "./detail/code.js";
import { compare } from "./detail/compare.js";
import { revealedBy } from "./detail/reveal.js";

/** @typedef {import("./decoded.js").Source} Source */
/** @typedef {{code: string, revealed: ImageData}} Detail a code in base64url, and what it shows of its picture */

/** Returns a picture with its borders, or null if this browser cannot read it. @param {Source} file */
async function uncropped(file) {
  const grey = (await decoded(file)).whole;
  return grey ? { values: grey.values, width: grey.width, height: grey.height } : null;
}

/** Returns null for a file that gets no detail code. @param {Source} file @returns {Promise<Detail | null>} */
export async function detailOf(file) {
  const picture = await uncropped(file);
  const bytes = picture && encode(picture);
  const code = bytes && parse(bytes);
  if (!code) return null;
  const base64 = btoa(String.fromCharCode(...bytes));
  return { code: base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", ""), revealed: revealedBy(code) };
}

/**
 * Compares a copy with each of some codes in base64url.
 * @param {Source} file @param {string[]} codes @returns {Promise<import("./detail/compare.js").Result[]>}
 */
export async function compareWith(file, codes) {
  const picture = await uncropped(file);
  if (!picture) throw new Error("this browser cannot read the picture");
  return codes.map((text) => {
    const binary = atob(text.replaceAll("-", "+").replaceAll("_", "/"));
    const code = parse(Uint8Array.from(binary, (letter) => letter.charCodeAt(0)));
    return code ? compare(code, picture) : { outcome: "unknown", regions: [] };
  });
}
