// The share page: compares a reader's copy with the file that the page is about. The copy is never sent.
import "./buttons.js";
import { element, find, say } from "./dom.js";
import { onFiles, onPaste } from "./files.js";
import { aboutFile } from "./record.js";
import { showResults } from "./results.js";

/** @param {"same" | "alike" | "other"} outcome */
function outcomeBox(outcome) {
  const box = element("div", "compared", element("h2", "outcome", ...say(`js.compare.${outcome}`)));
  box.dataset.outcome = outcome;
  if (outcome !== "same") box.append(element("p", "", ...say(`js.compare.${outcome}.why`)));
  return box;
}

/** @param {File[]} files */
function compare(files) {
  const original = find("#results").dataset.hash;
  showResults(files, async (file, hash, status) => {
    if (hash === original) return outcomeBox("same");
    const own = await aboutFile(file, hash, status);
    const outcome = own.querySelector(`[data-alike="${original}"]`) ? "alike" : "other";
    return element("div", "", outcomeBox(outcome), element("p", "eyebrow", ...say("js.compare.own")), own);
  });
}

if (document.querySelector("#files")) {
  onFiles(compare);
  onPaste(compare);
}
