// Finds published codes that do not fit their file, as signing.Wrong does in Go. Some browsers have made wrong
// codes of pictures, and the key of a code may no longer count.
import { comparePicture } from "../../js/files.js";
import { ask, issuer } from "./common.js";
import { patiently } from "./many.js";

/** @typedef {{artifactHash: string, matched: string, distance: number, detail?: string}} Match */

/** JPEG decoders differ, which moves the code of one file by up to so many bits. */
const DECODER_BITS = 10;

/** Returns the matches of a search that are the issuer's own file. @param {string} hash @param {object} codes */
async function find(hash, codes) {
  /** @type {{similar: Match[]}} */
  const { similar } = await patiently(() => ask("POST", "/assertions/similar", { ...codes, issuer }));
  return similar.filter((match) => match.artifactHash === hash);
}

/** Reports whether a picture differs from its own published detail code. @param {File} file @param {Match} own */
async function differsInDetail(file, own) {
  if (!own.detail) return false;
  const { detail } = JSON.parse(JSON.parse(own.detail).payload);
  const [result] = (await comparePicture(file, [{ detail }])) || [];
  return result?.outcome === "different" || result?.outcome === "layout";
}

/**
 * Looks a picture or a video up by its own codes, and returns the families whose published records do not fit it.
 * @param {File} file @param {string} hash @param {import("../../js/codes.js").Codes} codes
 */
export async function wrongFamilies(file, hash, { code, list, video }) {
  if (code) {
    const own = (await find(hash, { code })).find(({ matched }) => matched === "whole");
    // All of a picture's codes were made from the same pixels.
    if (!own || own.distance > DECODER_BITS || (await differsInDetail(file, own))) {
      return ["code", "further", "detail", "keypoints"];
    }
  }
  if (list.length === 0) return [];
  const found = await find(hash, { [video ? "frames" : "views"]: list });
  return found.some(({ matched }) => matched !== "whole") ? [] : ["further"];
}
