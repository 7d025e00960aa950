// The reader's search for files that look like theirs.
import { codesOf, isVideo } from "./codes.js";
import { element, say } from "./dom.js";
import { extentOf } from "./extent.js";
import { progressOf } from "./files.js";

/**
 * @typedef {object} Search
 * @property {object} [body] the codes to send, if the file has any
 * @property {object[]} [reframed] the codes to send next, if those have no strong match
 * @property {import("./extent.js").Extent} [extent] the part of the file that the codes describe
 * @property {boolean} [skipped] the reader has stopped the search
 * @property {(Node | string)[]} checked says what those codes compare
 * @property {(Node | string)[]} cautions say what could not be compared
 */

/** Says what a search compares. @param {import("./codes.js").Codes} codes */
function checked({ list, video }) {
  if (!video) return list.length > 0 ? say("js.checked.views", list.length) : say("js.checked.whole");
  const frames = say(list.length === 1 ? "js.checked.frames.1" : "js.checked.frames", list.length);
  return [...frames, " ", ...say("js.checked.browser")];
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
  if (isVideo(file)) {
    const skip = element("button", "", ...say("js.code.video.skip"));
    skip.addEventListener("click", () => skipping.abort());
    status(element("p", "", ...say("js.code.video.reading")), progress, skip);
  } else {
    status(...say("js.check.running"));
  }
  const codes = await codesOf(file, "ask", progress, skipping.signal);
  status(...say("js.check.running"));

  const { code, list, timeline, seconds, video, caution, unreadable } = codes;
  const cautions = caution ? [caution, " ", ...say(unreadable ? "js.code.screenshot" : "js.code.lookup")] : [];
  if (!code && list.length === 0) return { checked: [], cautions, skipped: skipping.signal.aborted };
  const body = video ? { frames: list, timeline, seconds } : { code, views: list, keypoints: codes.keypoints };
  const reframed = codes.reframed?.map((other) => ({ frames: other.list, timeline: other.timeline, seconds }));
  const extent = video ? "" : await extentOf(file);
  return { body, reframed, extent, checked: checked(codes), cautions };
}
