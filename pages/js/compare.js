// The share page: compares a reader's copy with the file that the page is about. The copy is never sent.
import "./buttons.js";
import { kindOf } from "./codes.js";
import { element, find, say } from "./dom.js";
import { sendsOnlyHash } from "./exact.js";
import { onFiles } from "./files.js";
import { onPaste } from "./paste.js";
import { aboutFile } from "./record.js";
import { showResults } from "./results.js";

/** @typedef {"same" | "alike" | "different" | "no-difference" | "part" | "crop" | "possibly" | "unsent" | "unheard" | "other"} Outcome */

/** @type {Record<string, Outcome>} the outcome for each kind of good match in the node's answer */
const OUTCOMES = { copy: "no-difference", differs: "different", part: "part", crop: "crop", alike: "alike" };

/** @param {Outcome} outcome */
function outcomeBox(outcome) {
  const box = element("div", "compared", element("h2", "outcome", ...say(`js.compare.${outcome}`)));
  box.dataset.outcome = outcome;
  if (outcome !== "same") box.append(element("p", "", ...say(`js.compare.${outcome}.why`)));
  return box;
}

/** @param {File[]} files */
function compare(files) {
  const original = find("#results").dataset.hash;
  // Anybody can publish any code for this file, so only that of the issuer who leads the page counts.
  const leading = document.querySelector("main > .reading [data-id]")?.getAttribute("data-id");
  showResults(files, async (file, hash, status) => {
    if (hash === original) return outcomeBox("same");
    const own = await aboutFile(file, hash, status);
    if (!original) return own; // the page is about somebody else's copy
    const match = own.querySelector(`[data-alike="${leading}"]`);
    const likeness = OUTCOMES[match?.getAttribute("data-match") ?? ""] ?? "possibly";
    const unmatched = (await kindOf(file)).soundType ? "unheard" : "other";
    const unlike = sendsOnlyHash() ? "unsent" : unmatched;
    const outcome = match ? likeness : unlike;
    return element("div", "", outcomeBox(outcome), element("p", "eyebrow", ...say("js.compare.own")), own);
  });
}

if (document.querySelector("#files")) {
  onFiles(compare);
  onPaste(compare);
}
