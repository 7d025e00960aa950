// What is on record about a file, cut out of its share page.
import { element, fetchText, find, parseHTML, reason, say } from "./dom.js";
import { contentCode, whyNoCode } from "./files.js";

/** @typedef {(...progress: (Node | string)[]) => void} Status replaces what a waiting reader sees */

/** @param {unknown} error */
export const failed = (error) => element("p", "caution", ...say("js.file.failed", reason(error)));

/** @param {string} id of a claim, or a file's hash */
export async function onRecord(id, query = "") {
  const reading = find(".reading", parseHTML(await fetchText(`/a/${id}${query}`)));
  const share = element("a", "button", ...say("js.share"));
  share.href = `/a/${id}`;
  reading.querySelector(".actions")?.append(share);
  return reading;
}

/**
 * similarQuery gives the query that searches for files which look like this one, or "". Its notes tell
 * the reader what could not be searched.
 * @param {File} file @param {Status} status
 * @returns {Promise<{query: string, notes: (Node | string)[]}>}
 */
async function similarQuery(file, status) {
  status(...say("js.check.running"));
  const code = await contentCode(file);
  if (code) return { query: `?similar=${code}`, notes: [] };
  const why = whyNoCode(file);
  return { query: "", notes: why ? [why, " ", ...say("js.code.lookup")] : [] };
}

/**
 * aboutFile asks by hash, and by appearance too if it can.
 * @param {File} file @param {string} hash @param {Status} [status]
 */
export async function aboutFile(file, hash, status = () => {}) {
  let { query, notes } = await similarQuery(file, status);
  const reading = await onRecord(hash, query).catch((error) => {
    if (!query) throw error;
    notes = say("js.code.failed", reason(error));
    return onRecord(hash);
  });
  if (notes.length > 0) find(".headline div", reading).append(element("p", "caution", ...notes));
  return reading;
}
