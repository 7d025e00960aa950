// The look-up page: files are hashed here, and never sent.
import { verifyHere } from "./buttons.js";
import { element, say } from "./dom.js";
import { onFiles, textOf } from "./files.js";
import { onPaste } from "./paste.js";
import { aboutFile, failed, onRecord } from "./record.js";
import { showResults } from "./results.js";
import { onShared } from "./sharetarget.js";
import { showSteps } from "./steps.js";

/** @type {typeof import("./mir.js").MAX_SAVED_BYTES} needed before mir.js is loaded; the type keeps the two equal */
const MAX_SAVED_BYTES = 8_388_608;

/** savedProof gives the text of a file that is one, also if an editor saved it as UTF-16. @param {File} file */
async function savedProof(file) {
  if (file.size > MAX_SAVED_BYTES) return null;
  const text = await textOf(file);
  return /^\s*</.test(text) && text.includes('="mir-proof"') ? text : null;
}

/** aboutProof checks a saved proof, and adds what is on record today. @param {string} page */
async function aboutProof(page) {
  const box = element("div", "check");
  const verified = await showSteps(box, () => verifyHere(page), "js.limits.dropped");
  if (!verified) return box;
  const today = await onRecord(verified.claim?.id ?? verified.assertions[0].artifactHash).catch(failed);
  return element("div", "", box, element("p", "eyebrow", ...say("js.today")), today);
}

/** @param {File[]} files */
function lookUp(files) {
  showResults(files, async (file, hash, status) => {
    const page = await savedProof(file);
    return page ? aboutProof(page) : aboutFile(file, hash, status);
  });
}

onFiles(lookUp);
onPaste(lookUp);
onShared(lookUp);
