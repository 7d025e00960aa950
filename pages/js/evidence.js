// The steps from a reader's codes to the answer, for both the page and the library. The Go package
// internal/reading/gather takes the same steps. Here the node weighs the evidence, so it learns the
// outcome of each comparison, but neither the copy nor where it differs.

/** @typedef {import("./detail.js").Result} Result */
/** @typedef {{id: string, weak?: boolean}} Candidate a statement about a similar file */
/** @typedef {import("./detail.js").Signed & {id: string}} Comparable a statement whose picture has a detail code */
/**
 * @typedef {object} Question
 * @property {object} [body] the codes to send
 * @property {string[]} [compared] the outcomes of comparing the file with detail codes
 * @property {import("./extent.js").Extent} [extent] the part of the file that the codes describe
 * @property {"failed" | "unsupported"} [search] why there are no codes, unless the reader chose to send none
 */
/**
 * @typedef {object} Copy
 * @property {object} [body]
 * @property {object[]} [reframed] the codes to send next, if the first have no strong match
 * @property {Question["extent"]} [extent]
 * @property {Question["search"]} [search]
 * @property {(pictures: Comparable[]) => Promise<Result[] | "">} [compare] compares the file with detail codes
 */

const STRONG = 2;

/** Returns STRONG for a strong match, 1 for weak matches, and 0 for none. @param {{candidates: Candidate[]}} reply */
const likenessIn = ({ candidates }) => (candidates.some(({ weak }) => !weak) ? STRONG : Math.min(candidates.length, 1));

/** Returns an outcome, with the share of the copy that was compared. @param {Result} [result] */
function outcomeOf(result) {
  const share = result?.frame ? result.frame.width * result.frame.height : 0;
  return `${result?.caveat ?? result?.outcome}:${share.toFixed(3)}`;
}

/** Returns the query of a question with its "?", or "". @param {Question} question @param {string | null} [domain] */
export function queryOf({ compared = [], search, extent }, domain) {
  const parameters = new URLSearchParams(compared.map((outcome) => ["compared", outcome]));
  if (domain) parameters.set("domain", domain);
  if (search) parameters.set("search", search);
  if (extent) parameters.set("extent", extent);
  return String(parameters) && `?${parameters}`;
}

/**
 * Searches, compares, and asks again with the outcomes. It rejects if a search fails. If only the
 * comparison fails, it returns the earlier answer, with the error in `uncompared`.
 * @template T
 * @param {Copy} copy
 * @param {(question: Question) => Promise<{answer: T, candidates: Candidate[], comparables?: Comparable[]}>} ask
 * @returns {Promise<{answer: T, results?: Map<string, Result>, uncompared?: unknown}>} results are by statement
 */
export async function gatherEvidence({ body, reframed = [], search, extent, compare }, ask) {
  let reply = await ask({ body, search, extent });
  for (const other of reframed) {
    if (likenessIn(reply) === STRONG) break;
    const next = await ask({ body: other });
    if (likenessIn(next) > likenessIn(reply)) reply = next;
  }
  const { comparables = [] } = reply;
  if (comparables.length === 0 || !compare) return { answer: reply.answer };
  try {
    const found = await compare(comparables);
    if (!found) throw new Error("the comparison failed");
    const results = new Map(comparables.map(({ id }, i) => [id, found[i]]));
    // The node leaves out a candidate without an outcome, so it need not hear of those that do not count.
    const compared = comparables
      .filter(({ role }, i) => !role || found[i].outcome === "no-difference" || found[i].caveat === "shared-part")
      .map(({ id }) => `${id}:${outcomeOf(results.get(id))}`);
    if (compared.length === 0) return { answer: reply.answer };
    return { answer: (await ask({ body, compared, extent })).answer, results };
  } catch (uncompared) {
    return { answer: reply.answer, uncompared };
  }
}
