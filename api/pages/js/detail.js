// The detail codes and keypoints of picture files. This module works in a worker, and is one bundle.
import { fromBase64url } from "./base64url.js";
import { decoded } from "./decoded.js";
import { encode, parse } from "./detail/code.js";
import { revealedBy } from "./detail/reveal.js";
import { compareCopy } from "./keypoint/compare.js";
import { askedSet, signedSet } from "./keypoint/detect.js";
import { encodeSet, encodeWords, parseSet } from "./keypoint/set.js";
import { toBase64url } from "./mir/bytes.js";

/** @typedef {import("./decoded.js").Source} Source */
/** @typedef {import("./keypoint/compare.js").Result} Result */
/**
 * @typedef {object} Detail what a signer publishes
 * @property {string} code in base64url
 * @property {string} keypoints in base64url, or "" if the picture has too few
 * @property {ImageData} revealed what the code shows of its picture
 */
/**
 * @typedef {object} Signed a picture to compare a copy with, like words.Comparable in Go
 * @property {string} detail
 * @property {string} [keypoints]
 * @property {string} [issuer]
 * @property {string} [role] "further" or "sharing" for a candidate
 */

/** The keypoints of readers' files. @type {WeakMap<Source, import("./keypoint/set.js").PointSet>} */
const askedSets = new WeakMap();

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
  const set = signedSet(picture);
  return { code: toBase64url(bytes), keypoints: set ? toBase64url(encodeSet(set)) : "", revealed: revealedBy(code) };
}

/** Returns a reader's picture with its keypoints. @param {Source} file */
async function copyOf(file) {
  const picture = await uncropped(file);
  if (!picture) throw new Error("this browser cannot read the picture");
  const set = askedSets.get(file) ?? askedSet(picture);
  askedSets.set(file, set);
  return { picture, set };
}

/** Returns the member "keypoints" of a search. @param {Source} file */
export const keypointsOf = async (file) => toBase64url(encodeWords((await copyOf(file)).set));

/**
 * Compares a copy with some signed pictures. Once it has found the copy in an issuer's series, it skips
 * that issuer's further candidates, whose outcome is then unknown.
 * @param {Source} file @param {Signed[]} pictures @returns {Promise<Result[]>}
 */
export async function compareWith(file, pictures) {
  const copy = await copyOf(file);
  const settled = new Set();
  /** @type {Map<string, Result>} several statements can be about one picture */
  const known = new Map();
  return pictures.map(({ detail, keypoints = "", issuer, role }) => {
    const code = parse(fromBase64url(detail));
    const key = [detail, keypoints, role].join();
    if (code && !known.has(key) && !(role === "further" && settled.has(issuer))) {
      known.set(key, compareCopy(copy, code, parseSet(fromBase64url(keypoints)), role !== "sharing"));
    }
    const result = known.get(key) ?? { outcome: "unknown", regions: [] };
    if (result.outcome === "no-difference" && !result.caveat) settled.add(issuer);
    return result;
  });
}
