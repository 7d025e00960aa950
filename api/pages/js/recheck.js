// What the button "Verify" does: it checks an answer's statements, and that none is left out.
import { showCompleteness } from "./completeness.js";
import { element, fetchText, say } from "./dom.js";
import { showSteps } from "./steps.js";
import { loadVerifier } from "./verifier.js";

/** Fetches a proof, and verifies it. @param {string} id of a claim, or a file's hash */
async function verifyProofOf(id) {
  const [{ mir, trust }, page] = await Promise.all([loadVerifier(), fetchText(`/proof/${id}`)]);
  const found = await mir.verifySaved(page, trust);
  if (found.claim ? found.claim.id === id : found.assertions.every((a) => a.artifactHash === id)) return found;
  throw new mir.Rejection("INVALID_SCHEMA", "the node sent the proof of something else");
}

/** @param {HTMLElement} box @param {HTMLElement} reading @param {string} id */
async function showSignatures(box, reading, id) {
  const verified = await showSteps(box, () => verifyProofOf(id), "js.limits.node");
  if (!verified) return;
  const checked = new Set([verified.claim, ...verified.assertions].map((record) => record?.id));
  const statements = [...reading.querySelectorAll(".statement")];
  const rest = statements.filter((card) => !checked.has(card.getAttribute("data-id") ?? ""));
  if (rest.length > 0) box.firstChild?.after(element("p", "caution", ...say("js.check.partly", rest.length)));
}

/** @param {HTMLElement} reading @param {string} id of a claim, or a file's hash */
export function recheck(reading, id) {
  const whole = reading.querySelector(".completeness");
  if (whole instanceof HTMLElement) showCompleteness(whole, reading, id);
  const box = reading.querySelector(".check");
  if (box instanceof HTMLElement) showSignatures(box, reading, id);
}
