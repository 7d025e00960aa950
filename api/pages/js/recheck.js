// What the button "Verify" does: it checks an answer's statements, and that none is left out.
import { showCompleteness } from "./completeness.js";
import { element, fetchText, say } from "./dom.js";
import { showSteps } from "./steps.js";
import { loadVerifier } from "./verifier.js";

/** @param {Element} card of a statement about the file, or about a similar one */
const idOf = (card) => card.getAttribute("data-id") ?? card.getAttribute("data-alike") ?? "";

/**
 * Fetches the proof of an answer, and verifies it.
 * @param {string} id of a claim, or a file's hash @param {string} query of the answer's link
 * @param {string[]} listed the IDs of the answer's statements
 */
async function verifyProofOf(id, query, listed) {
  const [{ mir, trust }, page] = await Promise.all([loadVerifier(), fetchText(`/proof/${id}${query}`)]);
  const found = await mir.verifySaved(page, trust);
  const isAsked =
    found.assertions.every((a) => a.artifactHash === id) || found.assertions.some((a) => listed.includes(a.id));
  if (found.claim ? found.claim.id === id : isAsked) return found;
  throw new mir.Rejection("INVALID_SCHEMA", "the node sent the proof of something else");
}

/** @param {HTMLElement} box @param {HTMLElement} reading @param {string} id @param {string} query */
async function showSignatures(box, reading, id, query) {
  const listed = [...reading.querySelectorAll(".statement")].map(idOf);
  const verified = await showSteps(box, () => verifyProofOf(id, query, listed), "js.limits.node");
  if (!verified) return;
  const checked = new Set([verified.claim, ...verified.assertions].map((record) => record?.id));
  const rest = listed.filter((one) => !checked.has(one));
  if (rest.length > 0) box.firstChild?.after(element("p", "caution", ...say("js.check.partly", rest.length)));
}

/** @param {HTMLElement} reading @param {string} id of a claim, or a file's hash @param {string} query of its link */
export function recheck(reading, id, query) {
  const whole = reading.querySelector(".completeness");
  if (whole instanceof HTMLElement) showCompleteness(whole, reading, id);
  const box = reading.querySelector(".check");
  if (box instanceof HTMLElement) showSignatures(box, reading, id, query);
}
