// The buttons that copy, share and verify.
import "./copy.js";
import "./share.js";
import { element, find, reason, say } from "./dom.js";
import { load } from "./load.js";

/** @param {HTMLElement} reading @param {string} id of a claim, or a file's hash @param {string} query of its link */
async function verify(reading, id, query) {
  try {
    /** @type {typeof import("./recheck.js")} */
    const { recheck } = await load("recheck.js");
    recheck(reading, id, query);
  } catch (error) {
    const outcome = element("p", "outcome", ...say("js.check.unknown"));
    const why = element("p", "", ...say("js.check.unknown.why", reason(error)));
    find(".completeness, .check", reading).replaceChildren(outcome, why);
  }
}

document.addEventListener("click", ({ target }) => {
  if (!(target instanceof HTMLButtonElement) || !target.dataset.verify) return;
  const reading = target.closest(".reading");
  if (reading instanceof HTMLElement) verify(reading, target.dataset.verify, target.dataset.query ?? "");
});
