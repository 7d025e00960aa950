// Publishing a file's content codes, by which readers find its copies.
import { reason } from "../../js/dom.js";
import { ask, issuer, text } from "./common.js";
import { patiently } from "./many.js";

/** @typedef {import("../../js/codes.js").Codes} Codes */
/** @typedef {(members: object) => Promise<object>} Sign */
/** @typedef {{value?: string, crops?: string[], frames?: string[]}} Part what one record says about a file */

/** JPEG decoders differ, which moves the code of one file by up to so many bits. */
const DECODER_BITS = 10;

/** Returns the records to publish: the file's own code, and its crops or frames. @param {Codes} codes */
export function partsOf({ code, list, video }) {
  /** @type {Part[]} */
  const parts = code ? [{ value: code }] : [];
  if (list.length > 0) parts.push(video ? { frames: list } : { crops: list });
  return parts;
}

/** Says why a picture or a video lacks codes, or returns "". @param {Codes} codes */
export const lacking = ({ caution }) => caution && `${caution} ${text("do.code.later")}`;

/** @param {Sign} sign @param {string} id of an assertion @param {string} artifactHash @param {Part} part */
export const publishPart = (sign, id, artifactHash, part) =>
  patiently(async () =>
    ask("POST", `/assertions/${id}/content-code`, await sign({ artifactHash, algorithm: "io.iscc.v0", ...part })),
  );

/** Says what readers can find by these codes. @param {Codes} codes */
function published({ code, list, video, sound, caution, isDocument }) {
  if (list.length === 0 && !code) return caution || sound ? "" : text("do.code.exact");
  if (isDocument) return `${text("do.code.done")} ${text("do.code.plain")}`;
  const key = video ? "do.code.frames" : "do.code.crops";
  return `${code ? text("do.code.done") : ""} ${text(list.length === 1 ? `${key}.1` : key, list.length)}`;
}

/**
 * Publishes all codes of a file, and describes the outcome. A failure leaves the
 * assertion as it is.
 * @param {Sign} sign @param {string} id of an assertion @param {string} artifactHash @param {Codes} codes
 */
export async function publishCodes(sign, id, artifactHash, codes) {
  try {
    for (const part of partsOf(codes)) await publishPart(sign, id, artifactHash, part);
  } catch (error) {
    return { message: text("do.code.failed", reason(error)), failed: true };
  }
  return { message: `${published(codes)} ${lacking(codes)}`.trim(), failed: false };
}

/**
 * Returns the records that the issuer has yet to publish, because they are missing or have wrong codes.
 * If a picture's own code is wrong, the codes of its crops are wrong too.
 * @param {string} artifactHash @param {Codes} codes
 */
export async function missingParts(artifactHash, codes) {
  const missing = [];
  for (const part of partsOf(codes)) {
    const asked = { code: part.value, views: part.crops, frames: part.frames, issuer };
    /** @type {{similar: {artifactHash: string, matched: string, distance: number}[]}} */
    const { similar } = await patiently(() => ask("POST", "/assertions/similar", asked));
    const found = similar.find((m) => m.artifactHash === artifactHash && (m.matched === "whole") === "value" in part);
    if (part.value && (!found || found.distance > DECODER_BITS)) return partsOf(codes);
    if (!found) missing.push(part);
  }
  return missing;
}
