// The share page: compares a reader's copy with the file that the page is about. The copy is never sent.
import "./buttons.js";
import { aboutDocument } from "./answer.js";
import { kindOf } from "./codes.js";
import { element, find, say } from "./dom.js";
import { sendsOnlyHash } from "./exact.js";
import { onFiles } from "./files.js";
import { onPaste } from "./paste.js";
import { aboutFile } from "./record.js";
import { restoreResults, showResults } from "./results.js";

/**
 * @typedef {"same" | "alike" | "different" | "no-difference" | "mirrored" | "part" | "crop" | "possibly" | "unsent"
 *   | "unheard" | "other"} Outcome
 */

/** @type {Record<string, Outcome>} the outcome for each kind of good match in the node's answer */
const OUTCOMES = { copy: "no-difference", differs: "different", part: "part", crop: "crop", alike: "alike" };

/** @param {Outcome} outcome */
function outcomeBox(outcome) {
  const box = element("div", "compared", element("h2", "outcome", ...say(`js.compare.${outcome}`)));
  box.dataset.outcome = outcome;
  if (outcome !== "same") box.append(element("p", "", ...say(`js.compare.${outcome}.why`)));
  return box;
}

/**
 * Says how a file relates to the page's file, which has another hash.
 * @param {File} file @param {HTMLElement} own the answer about it
 * @param {(domain: string) => Promise<HTMLElement>} askDomain returns what one domain says about it
 * @returns {Promise<Outcome>}
 */
async function likenessOf(file, own, askDomain) {
  // Anybody can publish any code for this file, so only that of the issuer who leads the page counts.
  const leading = document.querySelector("main > .reading [data-id]")?.getAttribute("data-id");
  const selector = `[data-alike="${leading}"]`;
  let match = own.querySelector(selector);
  const domain = new URLSearchParams(location.search).get("domain");
  const mayBeCrowdedOut = !match && own.querySelector("[data-alike]");
  if (domain && mayBeCrowdedOut) match = (await askDomain(domain).catch(() => own)).querySelector(selector);
  if (match?.matches("[data-match=copy][data-mirrored]")) return "mirrored";
  if (match) return OUTCOMES[match.getAttribute("data-match") ?? ""] ?? "possibly";
  if (sendsOnlyHash()) return "unsent";
  return (await kindOf(file)).soundType ? "unheard" : "other";
}

/** Gives each file the whole look-up, which the author of the page's link cannot narrow. @param {File[]} files */
function compare(files) {
  const original = find("#results").dataset.hash;
  showResults(files, async (file, hash, status) => {
    const own = await aboutDocument(file, hash, status);
    if (!original) return own; // the page is about somebody else's copy
    const isClaimOrProof = !own.matches(".reading");
    if (isClaimOrProof && hash !== original) return own;
    const askDomain = (/** @type {string} */ domain) => aboutFile(file, hash, status, domain);
    const outcome = hash === original ? "same" : await likenessOf(file, own, askDomain);
    const answer = [element("p", "eyebrow", ...say("js.compare.own")), own];
    // A match must not be read before the answer, which may be a denial that the page does not show.
    const isMatch = ["same", "no-difference", "mirrored"].includes(outcome);
    if (isMatch) return element("div", "", ...answer, outcomeBox(outcome));
    return element("div", "", outcomeBox(outcome), ...answer);
  });
}

if (document.querySelector("#files")) {
  restoreResults();
  onFiles(compare);
  onPaste(compare);
}
