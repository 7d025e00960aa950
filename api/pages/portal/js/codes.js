// Publishing a file's content codes, by which readers find its copies.
import { reason } from "../../js/dom.js";
import { text } from "./common.js";
import { COPIES, complete } from "./records.js";

/** @typedef {import("../../js/codes.js").Codes} Codes */

/** Returns the records of the file's own code, and of its crops or frames. @param {Codes} codes */
export function recordsOf({ code, list, video }) {
  /** @type {import("./records.js").Unsigned[]} */
  const records = code ? [{ name: "code", value: code }] : [];
  if (list.length > 0) records.push({ name: "further", value: list, video });
  return records;
}

/** Says why a picture or a video lacks codes, or returns "". @param {Codes} codes */
export const lacking = ({ caution }) => caution && `${caution} ${text("do.code.later")}`;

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
 * @param {import("./records.js").Sign} sign @param {import("./records.js").Statement} statement
 * @param {Codes} codes
 */
export async function publishCodes(sign, statement, codes) {
  try {
    await complete(sign, [statement], COPIES, recordsOf(codes));
  } catch (error) {
    return { message: text("do.code.failed", reason(error)), failed: true };
  }
  return { message: `${published(codes)} ${lacking(codes)}`.trim(), failed: false };
}
