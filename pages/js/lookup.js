// The look-up page: files are hashed here, and never sent.
import { verifyHere } from "./buttons.js";
import { element, find, say } from "./dom.js";
import { hash, nameOf, onFiles, progressOf, textOf } from "./files.js";
import { MAX_SAVED_BYTES } from "./mir.js";
import { aboutFile, failed, onRecord } from "./record.js";
import { showSteps } from "./steps.js";

let queue = Promise.resolve();

/** savedProof gives the text of a file that is one, also if an editor saved it as UTF-16. @param {File} file */
async function savedProof(file) {
  if (file.size > MAX_SAVED_BYTES) return null;
  const text = await textOf(file);
  return /^\s*</.test(text) && text.includes('="mir-proof"') ? text : null;
}

/** @param {File} file @param {HTMLProgressElement} progress */
async function answer(file, progress) {
  const sum = await hash(file, progress);
  if (!sum || file.size === 0) return element("p", "caution", ...say(sum ? "js.file.empty" : "js.file.unreadable"));
  const page = await savedProof(file);
  if (page) {
    const box = element("div", "check");
    const verified = await showSteps(box, () => verifyHere(page), "js.limits.dropped");
    if (!verified) return box;
    const today = await onRecord(verified.claim?.id ?? verified.assertions[0].artifactHash).catch(failed);
    return element("div", "", box, element("p", "eyebrow", ...say("js.today")), today);
  }
  return aboutFile(file, sum);
}

/** @param {File[]} files */
function take(files) {
  const results = files.map((file) => {
    const progress = progressOf(file), name = nameOf(file);
    const result = element("section", "result", element("p", "file", element("bdi", "", name)), progress);
    queue = queue.then(async () => {
      const shown = await answer(file, progress).catch(failed);
      progress.replaceWith(shown);
      if (document.activeElement === result) result.scrollIntoView({ block: "nearest" });
      find("#spoken").textContent = `${name}: ${(shown.querySelector("h2, .outcome") ?? shown).textContent}`;
    });
    return Object.assign(result, { tabIndex: -1 });
  });
  find("#results").prepend(...results);
  results[0]?.focus();
}

onFiles(take);
