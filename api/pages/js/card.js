// The card of an answer that the script words itself, and the lines that it adds to any card.
import { element, find } from "./dom.js";

/** @typedef {(Node | string)[]} Words */

/**
 * Returns a copy of the look-up page's empty answer.
 * @param {"confirmed" | "doubtful" | "refused"} look @param {Words} headline @param {Words} caveat
 */
export function newReading(look, headline, caveat) {
  const { content } = /** @type {HTMLTemplateElement} */ (find("#claim"));
  const reading = document.importNode(find(".reading", content), true);
  find(".headline", reading).classList.add(look);
  find("h2", reading).append(...headline);
  find(".caveat", reading).append(...caveat);
  if (look === "refused") markRejected(reading);
  return reading;
}

/** Marks an answer that must come before anything else about its document. @param {HTMLElement} reading */
export const markRejected = (reading) => reading.toggleAttribute("data-rejected", true);

/** @param {HTMLElement} answer */
export const isRejected = (answer) => answer.hasAttribute("data-rejected");

/** Puts a caution before any others under the headline. @param {HTMLElement} reading @param {Words} words */
export function caution(reading, words) {
  const above = reading.querySelector(".genuine") ?? find("h2", reading);
  above.after(element("p", "caution", ...words));
}

/** Says above the headline what an answer is about. @param {HTMLElement} reading @param {Words} words */
export const label = (reading, words) => reading.prepend(element("p", "linked", ...words));

/** Adds a line at the end of the headline's block. @param {HTMLElement} reading @param {HTMLElement} line */
export const addLine = (reading, line) => find(".headline div", reading).append(line);

/** Returns the cautions under an answer's headline. @param {HTMLElement} reading */
export const cautionsOf = (reading) => [...reading.querySelectorAll(".headline .caution")];
