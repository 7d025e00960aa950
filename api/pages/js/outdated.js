// The warning that the node is out of date, for an answer that the script has put together.
import { element, parseHTML } from "./dom.js";

const PATIENCE = 30_000; // milliseconds

/** @param {Document} frontPage */
const warningIn = (frontPage) => frontPage.querySelector("main")?.dataset.outdated ?? "";

/** Returns the node's warning as of now, or "". The page may have been open for days, so it is fetched again. */
async function currentWarning() {
  const headers = { Accept: "text/html", "Accept-Language": document.documentElement.lang };
  try {
    const answer = await fetch("/", { headers, cache: "no-cache", signal: AbortSignal.timeout(PATIENCE) });
    return warningIn(answer.ok ? parseHTML(await answer.text()) : document);
  } catch {
    return warningIn(document);
  }
}

/** Puts any warning above an answer, which then has it only once. @param {HTMLElement} answer */
export async function addWarning(answer) {
  const aboutFile = answer.querySelector(".reading:not([data-state=claim])"); // the node has worded that warning
  const worded = [...(aboutFile?.querySelectorAll(".caution") ?? [])].map((caution) => caution.textContent);
  for (const caution of answer.querySelectorAll("[data-state=claim] .caution")) {
    if (worded.includes(caution.textContent)) caution.remove();
  }
  const warning = aboutFile ? "" : await currentWarning();
  if (!warning) return;
  for (const caution of answer.querySelectorAll(".caution")) {
    if (caution.textContent === warning) caution.remove();
  }
  answer.querySelector(":scope > .eyebrow:last-child")?.remove(); // the title of a caution that has just gone
  answer.prepend(element("p", "caution outdated", warning));
}
