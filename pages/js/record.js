// What is on record, as a part of the share page.
import { element, fetchText, find, parseHTML, reason, say } from "./dom.js";
import { contentCode, whyNoCode } from "./files.js";

/** @param {unknown} error */
export const failed = (error) => element("p", "caution", ...say("js.file.failed", reason(error)));

/** @param {string} id of a claim, or a file's hash */
export async function onRecord(id, query = "") {
  const reading = find(".reading", parseHTML(await fetchText(`/a/${id}${query}`)));
  reading.querySelector(".actions")?.append(Object.assign(element("a", "button", ...say("js.share")), { href: `/a/${id}` }));
  return reading;
}

/** aboutFile asks by hash, and by content code if that finds no verified word. @param {File} file @param {string} hash */
export async function aboutFile(file, hash) {
  const exact = await onRecord(hash);
  if (!("unsettled" in exact.dataset)) return exact;
  const code = await contentCode(file), why = whyNoCode(file);
  if (code) return onRecord(hash, `?similar=${code}`);
  if (why) find(".headline div", exact).append(element("p", "caution", why, " ", ...say("js.code.lookup")));
  return exact;
}
