// The list of a reader's files, each with its name, its thumbnail and an answer.
import { element, find, say } from "./dom.js";
import { hash, nameOf, progressOf } from "./files.js";
import { load } from "./load.js";
import { failed } from "./record.js";
import { recall, remember } from "./revisit.js";
import { thumbnail } from "./thumbnail.js";

/** @typedef {(file: File, hash: string, status: import("./record.js").Status) => Promise<HTMLElement>} Answer */

/** Files take turns, so that a hundred of them need no more memory than one. */
let queue = Promise.resolve();

/** @param {File} file @param {HTMLElement} waiting @param {Answer} answer */
async function answerFor(file, waiting, answer) {
  const progress = progressOf(file);
  waiting.replaceChildren(progress);
  const sum = await hash(file, progress);
  if (!sum) return element("p", "caution", ...say("js.file.unreadable"));
  if (file.size === 0) return element("p", "caution", ...say("js.file.empty"));
  return answer(file, sum, (...shown) => waiting.replaceChildren(...shown));
}

/** The links to other languages, each with the address that the node gave it. */
const languageLinks = [...document.querySelectorAll(":is(header, footer) a[hreflang]")].map((link) => ({
  link,
  original: String(link.getAttribute("href")),
}));

/** The fragment that makes a page ask for the file that it has lost. */
const AGAIN = "#again";

export const askForFile = () => element("p", "caution", ...say("js.file.again"));

/**
 * Returns the address of the page that has a result's answer, or null. No page has a rejection, or the document
 * around a claim.
 * @param {Element} result
 */
export function pageOf(result) {
  const link = result.querySelector("[data-rejected], .linked") ? null : result.querySelector(".page a");
  return link && new URL(String(link.getAttribute("href")), location.href);
}

/**
 * A new page would have lost the file, so the links to other languages lead to the page of the latest answer.
 * If it has none, or there are several files, the new page asks for them again.
 */
export function keepOnSwitch() {
  const latest = document.querySelector("#results > .result");
  const page = latest?.matches("[data-alone]") ? pageOf(latest) : null;
  for (const { link, original } of languageLinks) {
    page?.searchParams.set("lang", String(link.getAttribute("hreflang")));
    link.setAttribute("href", page?.href ?? original + AGAIN);
  }
}

/** Leaves the page's one main button with the topmost answer. */
export function keepOneMainButton() {
  const kept = document.querySelector("#results .main");
  for (const button of kept ? document.querySelectorAll("main .main") : []) {
    button.classList.toggle("main", button === kept);
  }
}

/** @param {File} file @param {Answer} answer */
function resultOf(file, answer) {
  const name = nameOf(file);
  const title = element("p", "file", element("bdi", "", name));
  const waiting = element("div", "quiet", progressOf(file));
  const result = element("section", "result", title, waiting);
  result.tabIndex = -1;
  const show = async () => {
    const shown = await answerFor(file, waiting, answer).catch(failed);
    waiting.replaceWith(shown);
    result.dataset.time = String(Date.now());
    keepOnSwitch();
    keepOneMainButton();
    remember(find("#results"));
    if (document.activeElement === result) result.scrollIntoView({ block: "nearest" });
    find("#spoken").textContent = `${name}: ${(shown.querySelector("h2, .outcome") ?? shown).textContent}`;
  };
  queue = queue.then(async () => title.prepend(await thumbnail(file))).then(show);
  // This event comes when the reader has agreed to a wider search, or has returned to the page.
  result.addEventListener("lookagain", () => {
    result.replaceChildren(title, waiting);
    delete result.dataset.time;
    result.focus();
    queue = queue.then(show);
  });
  return result;
}

/** showResults puts files at the top of #results, and reads each answer out. @param {File[]} files @param {Answer} answer */
export function showResults(files, answer) {
  const results = files.map((file) => resultOf(file, answer));
  document.querySelector("#results > .caution")?.remove(); // it has asked for these files
  find("#results").prepend(...results);
  results[0]?.toggleAttribute("data-alone", files.length === 1);
  results[0]?.focus();
  keepOnSwitch();
}

/** Asks for the answers again if the reader has come back to this page, and reports whether there are any. */
export function restoreResults() {
  const results = recall();
  const ask = () => find("#results").append(Object.assign(askForFile(), { role: "alert" }));
  if (results.length > 0) load("renew.js").then(({ showRenewed }) => showRenewed(results), ask);
  else if (location.hash === AGAIN) ask();
  return results.length > 0;
}

// A browser may keep the whole page while the reader is away, and its files with it.
addEventListener("pageshow", ({ persisted }) => {
  const results = persisted ? [...document.querySelectorAll(".result[data-time]")] : [];
  for (const result of results.reverse()) result.dispatchEvent(new Event("lookagain"));
});
