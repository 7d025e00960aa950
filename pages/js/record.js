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

/** aboutFile asks by hash, and by content code too if the file has one. @param {File} file @param {string} hash */
export async function aboutFile(file, hash) {
  const code = await contentCode(file);
  let missing = [whyNoCode(file)].filter(Boolean).flatMap((why) => [why, " ", ...say("js.code.lookup")]);
  if (code) {
    try {
      return await onRecord(hash, `?similar=${code}`);
    } catch (error) {
      missing = say("js.code.failed", reason(error));
    }
  }
  const exact = await onRecord(hash);
  if (missing.length > 0) find(".headline div", exact).append(element("p", "caution", ...missing));
  return exact;
}
