// What is on record about a file, cut out of its share page.
import { searchFor } from "./alike.js";
import { element, fetchText, find, parseHTML, reason, say } from "./dom.js";
import { gatherEvidence, queryOf } from "./evidence.js";
import { sendsOnlyHash } from "./exact.js";

/** @typedef {(...progress: (Node | string)[]) => void} Status replaces what a waiting reader sees */

/** @param {unknown} error */
export const failed = (error) => element("p", "caution", ...say("js.file.failed", reason(error)));

/**
 * @param {string} link what follows /a/ in a link: the ID of a claim or a file's hash, and perhaps a query
 * @param {import("./evidence.js").Question} [question] to find similar files too
 * @param {string} [domain] the only one whose statements are wanted
 */
export async function onRecord(link, question = {}, domain = "") {
  const query = queryOf(question, domain, document.body.dataset.lang);
  const path = `/a/${link}${link.includes("?") ? query.replace("?", "&") : query}`;
  return find(".reading", parseHTML(await fetchText(path, undefined, question.body)));
}

/**
 * Asks for the answer as a part of a page.
 * @param {string} hash @param {import("./evidence.js").Question} question @param {string} domain
 */
async function ask(hash, question, domain) {
  const answer = await onRecord(hash, question, domain);
  const listed = /** @type {NodeListOf<HTMLElement>} */ (answer.querySelectorAll("[data-alike]"));
  const candidates = [...listed].map(({ dataset }) => ({ id: `${dataset.alike}`, weak: "weak" in dataset }));
  const offered = /** @type {NodeListOf<HTMLElement>} */ (answer.querySelectorAll("[data-comparable]"));
  const comparables = [...offered].map(({ dataset }) => ({
    ...dataset,
    id: `${dataset.comparable}`,
    detail: `${dataset.detail}`,
  }));
  return { answer, candidates, comparables };
}

/**
 * aboutFile asks by hash, and by appearance too if it can and may.
 * @param {File} file @param {string} hash @param {Status} [status]
 * @param {string} [domain] the only one whose statements are wanted
 */
export async function aboutFile(file, hash, status = () => {}, domain = "") {
  const exact = sendsOnlyHash();
  /** @type {import("./alike.js").Search} */
  const copy = exact ? { checked: [], cautions: [] } : await searchFor(file, status);
  let { checked, cautions } = copy;
  const found = await gatherEvidence(copy, (question) => ask(hash, question, domain)).catch((error) => {
    if (!copy.body && !copy.sound) throw error;
    [checked, cautions] = [[], say("js.code.failed", reason(error))];
    return gatherEvidence({ search: "failed" }, (question) => ask(hash, question, domain));
  });
  const reading = found.answer;
  try {
    if (found.uncompared) throw found.uncompared;
    if (found.results) await (await import("./closer.js")).addFigures(reading, file, found.results);
  } catch {
    cautions = say("js.detail.failed");
  }
  const headline = find(".headline div", reading);
  if (checked.length > 0) find(".id", reading).after(element("p", "quiet", ...checked));
  if (cautions.length > 0) headline.append(element("p", "caution", ...cautions));
  copy.finish?.(reading);
  if (reading.dataset.state === "none") {
    if (file.type.startsWith("audio/")) reading.querySelector(".by-picture")?.remove();
    const miss = await import("./miss.js").catch(() => null); // the answer stands without its hints
    headline.append(...((await miss?.hintsFor(file, { exact, searched: Boolean(copy.body) })) ?? []));
  }
  return reading;
}
