// The steps from a reader's codes to the answer, for both the page and the library. The Go package
// internal/reading/gather takes the same steps. Here the node weighs the evidence, so it learns the
// outcome of each comparison, and the first times at which a recording differs, but neither the copy nor
// where a picture differs.

/** @typedef {import("./detail.js").Result | import("./recording.js").Result} Result */
/** @typedef {{id: string, weak?: boolean}} Candidate a statement about a similar file */
/** @typedef {import("./detail.js").Signed & import("./recording.js").Signed & {id: string}} Comparable */
/**
 * @typedef {object} Question
 * @property {object} [body] the codes to send
 * @property {string[]} [compared] the outcomes of comparing the file with detail codes
 * @property {import("./extent.js").Extent} [extent] the part of the file that the codes describe
 * @property {string[]} [extras] what else a recording holds: "hidden" material, or "subtitles"
 * @property {"failed" | "unsupported" | "unheard"} [search] why there are no codes, unless the reader chose to send none
 */
/**
 * @typedef {object} Copy
 * @property {object} [body]
 * @property {object[]} [reframed] the codes to send next, if the first have no strong match
 * @property {string} [sound] the codes of the sound, if the reader has agreed to send them
 * @property {Question["extent"]} [extent]
 * @property {Question["extras"]} [extras]
 * @property {Question["search"]} [search]
 * @property {(pictures: Comparable[]) => Promise<Result[] | "">} [compare] compares the file with detail codes
 */

const STRONG = 2;
/** A sentence names three differences, and a fourth shows that there are others. */
const MOST_SPANS = 4;

/** Returns STRONG for a strong match, 1 for weak matches, and 0 for none. @param {{candidates: Candidate[]}} reply */
const likenessIn = ({ candidates }) => (candidates.some(({ weak }) => !weak) ? STRONG : Math.min(candidates.length, 1));

/** Writes a track for position.CutTracks in Go. @param {string} name @param {import("./recording.js").Track} [track] */
function trackText(name, track) {
  if (!track) return "";
  const { outcome, count, share, changed, gap, retimed, extended, differs = [] } = track;
  const fields = [
    outcome,
    count && `count${count}`,
    share && `share${Math.ceil(100 * share)}`,
    changed && `changed${Math.ceil(1000 * changed)}`,
    gap && `gap${gap}`,
    retimed && "retimed",
    extended && "extended",
    ...differs.slice(0, MOST_SPANS).map(({ from, to }) => `${Math.round(10 * from)}to${Math.round(10 * to)}`),
  ];
  return `~${name}_${fields.filter(Boolean).join("_")}`;
}

/**
 * Returns an outcome, with the share of the copy that was compared. It is "" if the node need not hear of it,
 * since the node leaves out a candidate without an outcome.
 * @param {Comparable} comparable @param {Result} result
 */
function outcomeOf({ id, role }, result) {
  if ("tracks" in result) {
    const { frames, sound } = result.tracks;
    const tracks = trackText("frames", frames) + trackText("sound", sound);
    return tracks && `${id}:${frames?.outcome ?? ""}:${result.area.toFixed(3)}${tracks}`;
  }
  if (role && result.outcome !== "no-difference" && result.caveat !== "shared-part") return "";
  const share = result.frame ? result.frame.width * result.frame.height : 0;
  return `${id}:${result.caveat ?? result.outcome}:${share.toFixed(3)}${result.mirrored ? "~mirrored" : ""}`;
}

/**
 * Returns the query of a question with its "?", or "".
 * @param {Question} question @param {string | null} [domain] @param {string} [language]
 */
export function queryOf({ compared = [], search, extent, extras = [] }, domain, language) {
  const parameters = new URLSearchParams(compared.map((outcome) => ["compared", outcome]));
  if (domain) parameters.set("domain", domain);
  if (language) parameters.set("lang", language);
  if (search) parameters.set("search", search);
  if (extent) parameters.set("extent", extent);
  if (extras.length > 0) parameters.set("extras", extras.join());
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
export async function gatherEvidence({ body: first, reframed = [], sound, search, extent, extras, compare }, ask) {
  const withSound = (/** @type {object | undefined} */ codes) => (sound ? { ...codes, sound } : codes);
  let body = withSound(first);
  let reply = await ask({ body, search, extent, extras });
  for (const other of reframed.map(withSound)) {
    if (likenessIn(reply) === STRONG) break;
    const next = await ask({ body: other, extras });
    if (likenessIn(next) <= likenessIn(reply)) continue;
    reply = next;
    body = other;
  }
  const { comparables = [] } = reply;
  if (comparables.length === 0 || !compare) return { answer: reply.answer };
  try {
    const found = await compare(comparables);
    if (!found) throw new Error("the comparison failed");
    const results = new Map(comparables.map(({ id }, i) => [id, found[i]]));
    const compared = comparables.map((comparable, i) => outcomeOf(comparable, found[i])).filter(Boolean);
    if (compared.length === 0) return { answer: reply.answer };
    return { answer: (await ask({ body, compared, search, extent, extras })).answer, results };
  } catch (uncompared) {
    return { answer: reply.answer, uncompared };
  }
}
