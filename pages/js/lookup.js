// The look-up page: files are hashed and claims are verified here, and neither is ever sent.
import { verifyHere } from "./buttons.js";
import { element, find, plainText, say } from "./dom.js";
import { sendsOnlyHash } from "./exact.js";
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

/** Reports whether a file's text is meant as one claim, or as a node's answer with one. @param {string} text */
function isClaim(text) {
  try {
    const members = JSON.parse(text);
    return ("mir" in members && "sig" in members) || ("claimId" in members && "claim" in members);
  } catch {
    return false;
  }
}

/** Recognises a list of claims, or a damaged claim, by its beginning. @param {File} file */
async function mayContainClaims(file) {
  const text = await textOf(file.slice(0, 65_536));
  return /^\s*[{[]/.test(text) && text.includes("keyFingerprint") && text.includes("subject");
}

/** Loads the verifier only now, because most readers never need it. */
const loadClaims = () => import("./claim.js").catch(() => Promise.reject(new Error(plainText("js.unreachable"))));

/** @param {string} text @param {boolean} [mayNameDomain] */
const aboutClaim = async (text, mayNameDomain) => (await loadClaims()).aboutClaim(text, mayNameDomain);

/** Adds any statements about a file to the answer about its content. @param {HTMLElement | Promise<HTMLElement>} content @param {string} hash */
async function withStatements(content, hash) {
  const [claim, file] = await Promise.all([content, onRecord(hash).catch(failed)]);
  if (file.dataset.state === "none") return claim;
  return element("div", "", claim, element("p", "eyebrow", ...say("js.claim.file")), file);
}

/**
 * Checks a saved proof, and adds what is on record today.
 * @param {string} page @param {boolean} [mayNameDomain] @returns {Promise<HTMLElement>}
 */
async function aboutProof(page, mayNameDomain = !sendsOnlyHash()) {
  const signed = claimIn(page);
  if (signed && !mayNameDomain) {
    const claims = await loadClaims();
    if (!(await claims.isLogged(signed))) return claims.aboutClaim(signed, false, () => aboutProof(page, true));
  }
  const box = element("div", "check");
  const verified = await showSteps(box, () => verifyHere(page), "js.limits.dropped");
  if (!verified) return box;
  const today = verified.claim ? aboutClaim(signed, mayNameDomain) : onRecord(verified.assertions[0].artifactHash);
  return element("div", "", box, element("p", "eyebrow", ...say("js.today")), await today.catch(failed));
}

/** Returns the claim in a saved proof, or "" if it has none. @param {string} page */
function claimIn(page) {
  try {
    const [, rest] = page.split('<script type="application/json" id="mir-proof">');
    return String(JSON.parse(rest.split("</script>")[0]).claim.record);
  } catch {
    return "";
  }
}

/** @type {import("./results.js").Answer} */
async function answer(file, hash, status) {
  const text = file.size <= MAX_SAVED_BYTES ? await textOf(file) : "";
  if (pasted.has(file)) return aboutClaim(text);
  if (isClaim(text)) return withStatements(aboutClaim(text), hash);
  if (/^\s*</.test(text) && text.includes('="mir-proof"')) return aboutProof(text);
  if (await mayContainClaims(file)) return withStatements(element("p", "caution", ...say("js.claim.several")), hash);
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
// Only now is it safe to put a claim into the search box.
find("#q").removeAttribute("pattern");
find("#q").removeAttribute("title");
find("#examples span").hidden = false;
