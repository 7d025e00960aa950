// The look-up page: files are hashed and claims are verified here, and neither is ever sent.
import { verifyHere } from "./buttons.js";
import { element, find, plainText, say } from "./dom.js";
import { onFiles, textOf } from "./files.js";
import { onPaste } from "./paste.js";
import { aboutFile, failed, onRecord } from "./record.js";
import { showResults } from "./results.js";
import { onShared } from "./sharetarget.js";
import { showSteps } from "./steps.js";

/** @type {typeof import("./mir.js").MAX_SAVED_BYTES} needed before mir.js is loaded; the type keeps the two equal */
const MAX_SAVED_BYTES = 8_388_608;

/** Matches any text with a part of a claim, even if a mail program has changed its quotation marks. */
const PART_OF_CLAIM = /["“”](?:keyFingerprint|sig|subject|mir)\\?["“”]\s*:/;

/** @type {WeakSet<File>} the files that stand for a pasted text */
const pasted = new WeakSet();

/** Reports whether a file's text is meant as one signed claim. It need not be valid. @param {string} text */
function isClaim(text) {
  try {
    const members = JSON.parse(text);
    return "mir" in members && "sig" in members;
  } catch {
    return false;
  }
}

/** Loads the verifier only now, because most readers never need it. @param {string} signed */
async function aboutClaim(signed) {
  const claims = await import("./claim.js").catch(() => Promise.reject(new Error(plainText("js.unreachable"))));
  return claims.aboutClaim(signed);
}

/** Checks a claim, and adds any statements about the file that it came in. @param {string} signed @param {string} hash */
async function aboutClaimFile(signed, hash) {
  const [claim, file] = await Promise.all([aboutClaim(signed), onRecord(hash).catch(failed)]);
  if (file.dataset.state === "none") return claim;
  return element("div", "", claim, element("p", "eyebrow", ...say("js.claim.file")), file);
}

/** aboutProof checks a saved proof, and adds what is on record today. @param {string} page */
async function aboutProof(page) {
  const box = element("div", "check");
  const verified = await showSteps(box, () => verifyHere(page), "js.limits.dropped");
  if (!verified) return box;
  const today = verified.claim ? aboutClaim(claimIn(page)) : onRecord(verified.assertions[0].artifactHash);
  return element("div", "", box, element("p", "eyebrow", ...say("js.today")), await today.catch(failed));
}

/** Returns the claim in a saved proof that has been verified. @param {string} page */
function claimIn(page) {
  const [, rest] = page.split('<script type="application/json" id="mir-proof">');
  return String(JSON.parse(rest.split("</script>")[0]).claim.record);
}

/** @type {import("./results.js").Answer} */
async function answer(file, hash, status) {
  const text = file.size <= MAX_SAVED_BYTES ? await textOf(file) : "";
  if (pasted.has(file)) return aboutClaim(text);
  if (isClaim(text)) return aboutClaimFile(text, hash);
  if (/^\s*</.test(text) && text.includes('="mir-proof"')) return aboutProof(text);
  return aboutFile(file, hash, status);
}

/** Shrinks the form to one line, and moves the rest below the results, so that the tab order follows the screen. */
function makeRoom() {
  const main = find("main");
  if (!main.classList.contains("answered")) {
    find("#results").after(...main.querySelectorAll(".exact, #clipboard, .mirror"));
    find("form").after(...main.querySelectorAll(".samples"));
    find(".drop .button").classList.remove("main");
    main.classList.add("answered");
  }
  scrollTo(0, 0);
}

/** @param {File[]} files */
function lookUp(files) {
  if (files.length === 0) return;
  makeRoom();
  showResults(files, answer);
}

/** Checks a claim in a text here, where the search box would send it to the node. @param {Event} event @param {string} text */
function takeClaim(event, text) {
  if (!PART_OF_CLAIM.test(text)) return;
  event.preventDefault();
  const signed = /\{.*\}/s.exec(text)?.[0] ?? text; // without the words of a message around it
  const file = new File([signed], plainText("js.claim.pasted"));
  pasted.add(file);
  lookUp([file]);
}

onFiles(lookUp);
onPaste(lookUp);
onShared(lookUp);
document.addEventListener("paste", (event) => {
  if (!event.defaultPrevented) takeClaim(event, event.clipboardData?.getData("text/plain") ?? "");
});
// Some phones' keyboards insert the clipboard as typed text.
find("form").addEventListener("submit", (event) =>
  takeClaim(event, /** @type {HTMLInputElement} */ (find("#q")).value),
);
