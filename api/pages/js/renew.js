// Replaces the answers from the tab's history with today's, because a denial may have come since.
import { element, find } from "./dom.js";
import { failed, onRecord } from "./record.js";
import { askForFile, keepOneMainButton, keepOnSwitch, pageOf } from "./results.js";

/**
 * Asks the node for a result's page. Only the file could bring back an answer that has no page, or this browser's
 * verdict on a claim, so the reader is asked for the file then. A rejection stays.
 * @param {Element} result
 */
async function renew(result) {
  const title = find(".file", result);
  const page = result.querySelector("[data-claim]") ? null : pageOf(result);
  if (!page) {
    result.replaceChildren(title, ...result.querySelectorAll("[data-rejected]"), askForFile());
    return;
  }
  result.replaceChildren(title, Object.assign(element("progress", ""), { ariaLabel: title.textContent }));
  const today = await onRecord(page.pathname.slice("/a/".length) + page.search).catch(failed);
  today.querySelector(".linked")?.remove(); // the match is the reader's own
  result.replaceChildren(title, today);
  keepOnSwitch();
  keepOneMainButton();
}

/** Adds earlier results to the page, without their earlier answers. @param {Element[]} results */
export function showRenewed(results) {
  for (const result of results) {
    result.addEventListener("lookagain", () => renew(result));
    renew(result);
  }
  find("#results").append(...results);
  keepOnSwitch();
}
