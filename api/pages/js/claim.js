// The answer about a claim. It keeps three facts apart: this browser's verdict on the signature, the
// node's record, and the end of the key. internal/reading/words/claim.go words the same headlines for the node.
import { caution, label, markRejected, newReading } from "./card.js";
import { checkSignature, findEntry, parseClaim } from "./claimcheck.js";
import { keyEndWords, showFacts } from "./claimfacts.js";
import { element, find, hasText, plainText, reason, say } from "./dom.js";
import { sendsOnlyHash } from "./exact.js";
import { failed, onRecord } from "./record.js";
import { day } from "./steps.js";

/** @typedef {import("./claimcheck.js").Claim} Claim */
/** @typedef {import("./claimcheck.js").Entry} Entry */
/** @typedef {import("./claimcheck.js").Signature} Signature */
/**
 * @typedef {object} Options
 * @property {string} [inside] the name of the document around the claim
 * @property {{logged: object | null}} [proved] is set if that document is a valid saved proof
 * @property {boolean} [mayNameDomain] whether the node may learn a domain that it does not know of
 * @property {() => Promise<HTMLElement>} [verify] makes the result again once the reader has agreed to that
 */

/** @param {Claim} claim @param {boolean} confirmed whether the claim is known to be its domain's own */
function headlineOf({ type, domain, dated }, confirmed) {
  const key = hasText(`event.${type}`) ? `event.${type}` : "event.other";
  const event = element("span", "", ...say(key, day(dated.toISOString()), element("q", "", element("bdi", "", type))));
  const speaker = Object.assign(element("span", "domain", element("b", "", domain)), { translate: false });
  return say(confirmed ? "event.says" : "event.unconfirmed", speaker, event);
}

/** @param {HTMLElement} reading */
const callGenuine = (reading) => find("h2", reading).after(element("p", "genuine", ...say("js.claim.genuine")));

/**
 * Returns why nobody should rely on a claim that has no record, or null. `mir lookup` rejects the same claims.
 * @param {Claim} claim @param {Entry} entry @param {Signature} signature
 */
function objectionTo(claim, entry, { state, keyEnd, afterEnd }) {
  if (state === "future") return say("js.claim.future");
  if (state !== "valid" && state !== "no-key") return null;
  // A node that cannot tell may have missed a record from before the key's end.
  if (state === "valid" && entry.state === "failed" && entry.notKept && !afterEnd) return null;
  if (keyEnd && (keyEnd.cause !== "expired" || afterEnd)) return keyEndWords(keyEnd);
  return state === "no-key" ? say("js.claim.unpublished", claim.domain) : null;
}

/**
 * Words a claim that the node's own page does not cover.
 * @param {Claim} claim @param {Entry} entry @param {Signature} signature
 */
function readingOf(claim, entry, signature) {
  if (signature.state === "forged") return newReading("refused", say("js.claim.forged"), say("js.claim.forged.caveat"));
  if (signature.state === "valid" && !signature.keyEnd) {
    const reading = newReading("confirmed", headlineOf(claim, true), say("state.claim.caveat"));
    callGenuine(reading);
    return reading;
  }
  const objection = objectionTo(claim, entry, signature);
  const look = objection ? "refused" : "doubtful";
  const reading = newReading(look, headlineOf(claim, false), say("state.unconfirmed.caveat"));
  if (objection) caution(reading, [element("b", "", ...say("claim.rejected")), " ", ...objection]);
  else if (signature.keyEnd) caution(reading, keyEndWords(signature.keyEnd));
  return reading;
}

/**
 * Adds this browser's verdict to the node's own words about a claim. The headline names the domain as the speaker
 * only if the signature verifies.
 * @param {HTMLElement} reading @param {Claim} claim @param {boolean} late @param {Signature} signature
 */
function addVerdict(reading, claim, late, { state }) {
  if (late || state === "no-key") markRejected(reading);
  if (state === "valid") {
    if (!late) callGenuine(reading);
    return;
  }
  find(".headline", reading).classList.add("doubtful");
  find("h2", reading).replaceChildren(...headlineOf(claim, false));
  find(".caveat", reading).replaceChildren(...say("state.unconfirmed.caveat"));
  const removed = state === "no-key" && !late;
  caution(reading, removed ? say("claim.removed", claim.domain, plainText("js.server")) : say("js.claim.unverified"));
}

/** @param {string} href @param {string} key of its text */
const link = (href, key) => element("p", "", Object.assign(element("a", "", ...say(key)), { href }));

/** Reports whether the node has this very claim, and therefore knows its domain. @param {string} signed */
export async function isLogged(signed) {
  try {
    const claim = parseClaim(signed);
    return (await findEntry(claim.id, claim)).state === "logged";
  } catch {
    return false;
  }
}

/**
 * Checks a claim that the reader has supplied, and returns the result.
 * @param {string} signed @param {Options} [options] @returns {Promise<HTMLElement>}
 */
export async function aboutClaim(signed, options = {}) {
  const { inside, proved, mayNameDomain = !sendsOnlyHash() } = options;
  /** @type {Claim} */
  let claim;
  try {
    claim = parseClaim(signed);
  } catch (error) {
    return newReading("refused", say("js.claim.malformed"), say("js.claim.malformed.caveat", reason(error)));
  }
  const entry = await findEntry(claim.id, claim);
  /** @type {Signature} */
  const signature = mayNameDomain || entry.state === "logged" ? await checkSignature(claim) : { state: "unsent" };
  // A signature fits only one text, so the node's other record also exposes a copy whose domain or key was changed.
  if (entry.state === "different" && signature.state !== "valid") signature.state = "forged";
  // A mirror asks no domain on a reader's behalf, so it may lack a new key.
  const mayLackKey = entry.state !== "logged" && document.querySelector("#claim[data-mirror]");
  if (signature.state === "no-key" && mayLackKey) signature.state = "silent";

  const isOnRecord = entry.state === "logged" && signature.state !== "forged";
  const reading = isOnRecord ? await onRecord(claim.id) : readingOf(claim, entry, signature);
  if (isOnRecord) addVerdict(reading, claim, entry.late, signature);
  // Only a valid signature shows that the erased claim was this one.
  if (entry.state === "erased" && signature.state === "valid") caution(reading, say("js.claim.erased"));
  showFacts(reading, claim, entry, signature, options);
  if (inside) {
    label(reading, say("claim.inside.title", inside));
    find(".caveat", reading).before(element("p", "caution", ...say(proved ? "js.proof.around" : "claim.inside")));
  }
  if (entry.state === "different") {
    const { lang } = document.body.dataset;
    reading.append(link(`/a/${claim.id}${lang ? `?lang=${lang}` : ""}`, "js.claim.original"));
  }
  if (signature.state === "unsent") {
    const verify = options.verify ?? (() => aboutClaim(signed, { ...options, mayNameDomain: true }));
    reading.append(offerToVerify(verify, reading));
  }
  if (!isOnRecord) reading.append(element("p", "quiet", element("small", "", ...say("js.claim.private"))));
  return reading;
}

/**
 * Returns the button with which a reader agrees to send a claim's domain.
 * @param {() => Promise<HTMLElement>} verify @param {HTMLElement} reading
 */
function offerToVerify(verify, reading) {
  const button = element("button", "", ...say("js.claim.verify"));
  button.addEventListener("click", async () => {
    const verified = await verify().catch(failed);
    reading.replaceWith(verified);
    Object.assign(verified.querySelector("h2") ?? verified, { tabIndex: -1 }).focus();
  });
  return element("div", "actions", button);
}

/** Verifies the claim that a page is about. The page's own words stand if the node does not send it. @param {HTMLElement} reading */
async function verifyShown(reading) {
  const entry = await findEntry(String(reading.dataset.claim));
  if (entry.state !== "logged") {
    caution(reading, say("js.claim.unverified"));
    return;
  }
  const signature = await checkSignature(entry.claim);
  addVerdict(reading, entry.claim, entry.late, signature);
  showFacts(reading, entry.claim, entry, signature);
}

const shown = /** @type {HTMLElement | null} */ (document.querySelector("main > [data-claim]"));
if (shown) verifyShown(shown);
