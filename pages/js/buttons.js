// The buttons that copy, share and verify.
import "./copy.js";
import "./share.js";
import { showCompleteness } from "./completeness.js";
import { element, fetchText, find, say } from "./dom.js";
import { showSteps } from "./steps.js";
import { loadVerifier } from "./verifier.js";

/** verifyHere verifies a saved proof with the keys that domains publish now. @param {string} page */
export async function verifyHere(page) {
  const { mir, trust } = await loadVerifier();
  return mir.verifySaved(page, trust);
}

/** @param {HTMLElement} reading @param {string} id of a claim, or a file's hash */
async function verify(reading, id) {
  const box = find(".check", reading);
  const verified = await showSteps(box, async () => {
    const [{ mir, trust }, page] = await Promise.all([loadVerifier(), fetchText(`/proof/${id}`)]);
    const found = await mir.verifySaved(page, trust);
    if (found.claim ? found.claim.id === id : found.assertions.every((a) => a.artifactHash === id)) return found;
    throw new mir.Rejection("INVALID_SCHEMA", "the node sent the proof of something else");
  }, "js.limits.node");
  const checked = new Set([verified?.claim, ...(verified?.assertions ?? [])].map((v) => v?.id));
  const rest = [...reading.querySelectorAll(".statement")].filter((card) => !checked.has(card.getAttribute("data-id") ?? ""));
  if (verified && rest.length > 0) box.firstChild?.after(element("p", "caution", ...say("js.check.partly", rest.length)));
}

document.addEventListener("click", ({ target }) => {
  if (!(target instanceof HTMLButtonElement)) return;
  const block = /** @type {HTMLElement | null} */ (target.closest(".reading"));
  const id = target.dataset.verify;
  if (!block || !id) return;
  const whole = /** @type {HTMLElement | null} */ (block.querySelector(".completeness"));
  if (whole) showCompleteness(whole, block, id);
  if (block.querySelector(".check")) verify(block, id);
});
