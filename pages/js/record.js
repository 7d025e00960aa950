// What is on record about a file, cut out of its share page.
import { searchFor } from "./alike.js";
import { element, fetchText, find, parseHTML, reason, say } from "./dom.js";
import { sendsOnlyHash } from "./exact.js";

/** @typedef {(...progress: (Node | string)[]) => void} Status replaces what a waiting reader sees */

/** @param {unknown} error */
export const failed = (error) => element("p", "caution", ...say("js.file.failed", reason(error)));

/**
 * @param {string} id of a claim, or a file's hash @param {object} [codes] to find similar files too
 * @param {string[]} [compared] the outcomes of comparing the file with their detail codes
 * @param {"" | "failed" | "unsupported"} [search] why there are no codes, unless the reader chose to send none
 */
export async function onRecord(id, codes, compared = [], search = "") {
  const domain = new URLSearchParams(location.search).get("domain");
  const parameters = new URLSearchParams(compared.map((outcome) => ["compared", outcome]));
  if (domain) parameters.set("domain", domain);
  if (search) parameters.set("search", search);
  const query = String(parameters) && `?${parameters}`;
  return find(".reading", parseHTML(await fetchText(`/a/${id}${query}`, undefined, codes)));
}

const STRONG = 2;

/** Returns STRONG for an answer with a strong match, 1 for one with weak matches, and 0 otherwise. @param {HTMLElement} reading */
const likenessIn = (reading) =>
  reading.querySelector("[data-alike]:not([data-weak])") ? STRONG : Number(reading.matches(":has([data-alike])"));

/**
 * aboutFile asks by hash, and by appearance too if it can and may.
 * @param {File} file @param {string} hash @param {Status} [status]
 */
export async function aboutFile(file, hash, status = () => {}) {
  const exact = sendsOnlyHash();
  /** @type {import("./alike.js").Search} */
  let {
    body,
    reframed = [],
    skipped,
    checked,
    cautions,
  } = exact ? { checked: [], cautions: [] } : await searchFor(file, status);
  const withoutCodes = cautions.length > 0 ? "failed" : "unsupported";
  let reading = await onRecord(hash, body, [], body || exact || skipped ? "" : withoutCodes).catch((error) => {
    if (!body) throw error;
    [checked, cautions] = [[], say("js.code.failed", reason(error))];
    return onRecord(hash, undefined, [], "failed");
  });
  for (const other of reframed) {
    if (likenessIn(reading) === STRONG) break;
    const next = await onRecord(hash, other).catch(() => reading);
    if (likenessIn(next) > likenessIn(reading)) reading = next;
  }
  if (reading.querySelector("[data-detail]")) {
    status(...say("js.detail.running"));
    try {
      const { lookCloser } = await import("./closer.js");
      reading = await lookCloser(reading, file, (outcomes) => onRecord(hash, body, outcomes));
    } catch {
      cautions = say("js.detail.failed");
    }
  }
  const headline = find(".headline div", reading);
  if (checked.length > 0) find(".id", reading).after(element("p", "quiet", ...checked));
  if (cautions.length > 0) headline.append(element("p", "caution", ...cautions));
  if (reading.dataset.state === "none") {
    const miss = await import("./miss.js").catch(() => null); // the answer stands without its hints
    headline.append(...((await miss?.hintsFor(file, { exact, searched: Boolean(body) })) ?? []));
  }
  return reading;
}
