// The look-up page: files are hashed and claims are verified here, and neither is ever sent.
import "./buttons.js";
import { aboutDocument, aboutText } from "./answer.js";
import { isPrivate } from "./document.js";
import { find, plainText } from "./dom.js";
import { onFiles } from "./files.js";
import { onPaste } from "./paste.js";
import { restoreResults, showResults } from "./results.js";
import { onShared } from "./sharetarget.js";

const searchBox = /** @type {HTMLInputElement} */ (find("#q"));

/** Shrinks the form to one line, and moves the rest below the results, so that the tab order follows the screen. */
function makeRoom() {
  const main = find("main");
  if (!main.classList.contains("answered")) {
    find("#results").after(...main.querySelectorAll(".exact, #clipboard, .mirror"));
    find("form").after(...main.querySelectorAll(".samples"));
    find(".drop .button").classList.remove("main");
    main.classList.add("answered");
  }
  scrollTo(0, 0);
}

/** @param {File[]} files */
function lookUp(files) {
  if (files.length === 0) return;
  makeRoom();
  showResults(files, aboutDocument);
}

/** Checks a text here if it must not reach the node, and reports whether it did. @param {string} text */
function takePrivate(text) {
  if (!isPrivate(text)) return false;
  makeRoom();
  showResults([new File([text], plainText("js.claim.pasted"))], aboutText);
  return true;
}

/** Continues with a text that another app has shared. @param {string} text */
function search(text) {
  if (!takePrivate(text)) location.replace(`/?${new URLSearchParams({ q: text.slice(0, searchBox.maxLength) })}`);
}

// This listener comes first, because a word processor adds a picture of the claim that was copied.
document.addEventListener("paste", (event) => {
  if (takePrivate(event.clipboardData?.getData("text/plain") ?? "")) event.preventDefault();
});
// A browser would hand a dropped text to its search engine.
document.addEventListener("dragover", (event) => {
  if (event.target !== searchBox && event.dataTransfer?.types.includes("text/plain")) event.preventDefault();
});
document.addEventListener("drop", (event) => {
  if (takePrivate(event.dataTransfer?.getData("text/plain") ?? "")) event.preventDefault();
});
// Some phones' keyboards insert the clipboard as typed text.
find("form").addEventListener("submit", (event) => {
  if (takePrivate(searchBox.value)) event.preventDefault();
});
if (restoreResults()) makeRoom();
onFiles(lookUp);
onPaste(lookUp);
onShared(lookUp, search);
// Only now is it safe to put a claim into the search box.
searchBox.removeAttribute("pattern");
searchBox.removeAttribute("title");
find("#examples span").hidden = false;
