// The reader's search for files that look like theirs.
import { codesOf, kindOf } from "./codes.js";
import { element, say } from "./dom.js";
import { extentOf } from "./extent.js";
import { comparePicture, progressOf } from "./files.js";

/** @typedef {import("./evidence.js").Copy & Remarks} Search */
/**
 * @typedef {object} Remarks
 * @property {(Node | string)[]} checked says what those codes compare
 * @property {(Node | string)[]} cautions say what could not be compared
 * @property {(reading: HTMLElement) => void} [finish] adds to the answer
 */

/** Says what a search compares. @param {import("./codes.js").Codes} codes */
function checked({ list, video, isDocument }) {
  if (!video) return isDocument ? say("js.checked.whole") : say("js.checked.views", list.length);
  const frames = say("js.checked.frames", list.length);
  return [...frames, " ", ...say("js.checked.browser")];
}

/**
 * @param {import("./codes.js").Codes} codes @param {File} file @param {import("./record.js").Status} status
 * @returns {Promise<Search>}
 */
async function searchWith(codes, file, status) {
  const { code, list, timeline, seconds, caution, unreadable, blank } = codes;
  const advice = blank ? [] : [" ", ...say(unreadable ? "js.code.screenshot" : "js.code.lookup")];
  const cautions = caution ? [caution, ...advice] : [];
  // No search is tried for these, and the answer says what to do instead.
  if (codes.sound || (!code && file.type === "application/pdf")) return { checked: [], cautions };
  if (!code && list.length === 0) return { checked: [], cautions, search: caution ? "failed" : "unsupported" };
  if (codes.video) {
    const reframed = codes.reframed?.map((other) => ({ frames: other.list, timeline: other.timeline, seconds }));
    return { body: { frames: list, timeline, seconds }, reframed, checked: checked(codes), cautions };
  }
  return {
    body: { code, views: list, keypoints: codes.keypoints },
    extent: await extentOf(file),
    checked: checked(codes),
    cautions,
    compare(signed) {
      status(...say("js.detail.running"));
      return comparePicture(file, signed);
    },
  };
}

/**
 * Makes the codes of a reader's file. A video can take a minute, so the reader sees the progress and
 * may skip it.
 * @param {File} file @param {import("./record.js").Status} status
 * @returns {Promise<Search>}
 */
export async function searchFor(file, status) {
  const progress = progressOf(file);
  const skipping = new AbortController();
  if ((await kindOf(file)).isVideo) {
    const skip = element("button", "", ...say("js.code.video.skip"));
    skip.addEventListener("click", () => skipping.abort());
    status(element("p", "", ...say("js.code.video.reading")), progress, skip);
  } else {
    status(...say("js.check.running"));
  }
  const codes = await codesOf(file, "ask", progress, skipping.signal);
  status(...say("js.check.running"));

  const search = await searchWith(codes, file, status);
  if (skipping.signal.aborted) return { ...search, search: undefined };
  if (!codes.video && !codes.sound) return search;
  const recorded = await import("./recorded.js").catch(() => null);
  return recorded?.withRecording(search, file, codes.film, status) ?? { ...search, cautions: say("js.detail.failed") };
}
