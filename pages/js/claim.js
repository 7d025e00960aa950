// The answer about a claim. It keeps three facts apart: this browser's verdict on the signature, the
// node's record, and the end of the key. words/claim.go words the same headlines for the node.
import { checkSignature, findEntry, parseClaim, unwrapClaim } from "./claimcheck.js";
import { element, find, hasText, plainText, reason, say } from "./dom.js";
import { sendsOnlyHash } from "./exact.js";
import { failed, onRecord } from "./record.js";
import { day, minute } from "./steps.js";

/** @typedef {import("./claimcheck.js").Claim} Claim */
/** @typedef {import("./claimcheck.js").Entry} Entry */
/** @typedef {import("./claimcheck.js").Signature} Signature */
/** @typedef {(Node | string)[]} Words */

/** @param {Date} at */
const timeOf = (at) => minute(at.toISOString());

/** Explains an error. A request that got no answer has no reason that a reader could use. @param {unknown} error */
function why(error) {
  const unanswered = error instanceof TypeError || error instanceof SyntaxError;
  return unanswered ? plainText("js.unreachable") : reason(error);
}

/** @param {Claim} claim @param {Signature} signature */
function signatureWords(claim, { state, error }) {
  return say(`js.claim.signature.${state}`, state === "failed" ? why(error) : claim.domain);
}

/** @param {Entry} entry @returns {Words} */
function entryWords(entry) {
  switch (entry.state) {
    case "logged":
      return [timeOf(entry.loggedAt), " ", element("span", "quiet", ...say("fact.recorded.by"))];
    case "erased":
      return say("js.claim.entry.erased", timeOf(entry.erasedAt));
    case "failed":
      return say("js.claim.entry.failed", why(entry.error));
    default:
      return say(`js.claim.entry.${entry.state}`);
  }
}

/** Judges the key as of the log's time, or else as of now. @param {Entry} entry @param {Signature} signature */
function keyWords(entry, signature) {
  const logged = entry.state === "logged";
  const { keyEnd } = logged ? entry : signature;
  if (logged && !keyEnd) return say(entry.late ? "js.claim.key.after" : "js.claim.key.in-use");
  if (!keyEnd) return signature.state === "valid" ? say("js.claim.key.current") : [];

  let effect = "undated";
  if (logged) effect = entry.late ? "after" : "before";
  return [...say(`js.claim.key.${keyEnd.cause}`, timeOf(keyEnd.since)), " ", ...say(`js.claim.key.${effect}`)];
}

/** Shows a signer's text, with escapes for the characters that could reorder it. @param {string} text @returns {Words} */
function codeWords(text) {
  const escaped = (/** @type {string} */ character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  const code = element("code", "", text.replace(/[\p{Bidi_Control}\p{Cc}\p{Zl}\p{Zp}]/gu, escaped));
  return text ? [Object.assign(code, { dir: "ltr", translate: false })] : [];
}

/** Puts a caution directly under the headline. @param {HTMLElement} reading @param {Words} words */
const caution = (reading, words) => find("h2", reading).after(element("p", "caution", ...words));

/** Returns the rows of a list of facts, without those that have no words. @param {Record<string, Words>} facts by label */
function rowsOf(facts) {
  return Object.entries(facts)
    .filter(([, words]) => words.length > 0)
    .flatMap(([label, words]) => [element("dt", "", ...say(label)), element("dd", "", ...words)]);
}

/**
 * Fills in the facts under a claim's headline.
 * @param {HTMLElement} reading @param {Claim} claim @param {Entry} entry @param {Signature} signature
 */
function showFacts(reading, claim, entry, signature) {
  const forged = signature.state === "forged";
  const dated = [timeOf(claim.dated), " ", element("span", "quiet", ...say("fact.dated.by"))];
  const rows = rowsOf({
    "js.claim.signature": signatureWords(claim, signature),
    "js.claim.dated": forged ? [] : dated,
    "fact.recorded": entryWords(entry),
    "js.claim.key": forged ? [] : keyWords(entry, signature),
    // A logged claim has its subject under "How we know", which keeps the digits off the first screen.
    "fact.subject": forged || entry.state === "logged" ? [] : codeWords(claim.subject),
    "js.claim.metadata": forged ? [] : codeWords(claim.metadata),
  });
  find(".facts dl", reading).replaceChildren(...rows);
  reading.dataset.signature = signature.state;
}

/** @param {Claim} claim @param {boolean} confirmed whether the claim is known to be its domain's own */
function headlineOf({ type, domain, dated }, confirmed) {
  const key = hasText(`event.${type}`) ? `event.${type}` : "event.other";
  const event = element("span", "", ...say(key, day(dated.toISOString()), element("q", "", element("bdi", "", type))));
  const speaker = Object.assign(element("span", "domain", element("b", "", domain)), { translate: false });
  return say(confirmed ? "event.says" : "event.unconfirmed", speaker, event);
}

/**
 * Returns a copy of the look-up page's empty answer.
 * @param {"confirmed" | "doubtful" | "refused"} look @param {Words} headline @param {Words} caveat
 */
function newReading(look, headline, caveat) {
  const { content } = /** @type {HTMLTemplateElement} */ (find("#claim"));
  const reading = document.importNode(find(".reading", content), true);
  find(".headline", reading).classList.add(look);
  find("h2", reading).append(...headline);
  find(".caveat", reading).append(...caveat);
  return reading;
}

/** Words a claim that the node's own page does not cover. @param {Claim} claim @param {Entry} entry @param {Signature} signature */
function readingOf(claim, entry, signature) {
  if (signature.state === "forged") return newReading("refused", say("js.claim.forged"), say("js.claim.forged.caveat"));
  const confirmed = signature.state === "valid" && !signature.keyEnd;
  const reading = confirmed
    ? newReading("confirmed", headlineOf(claim, true), say("state.claim.caveat"))
    : newReading("doubtful", headlineOf(claim, false), say("state.unconfirmed.caveat"));
  // Only a valid signature shows that the erased claim was this one.
  if (entry.state === "erased" && signature.state === "valid") caution(reading, say("js.claim.erased"));
  if (signature.keyEnd) caution(reading, say(`js.claim.key.${signature.keyEnd.cause}`, timeOf(signature.keyEnd.since)));
  return reading;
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
 * Checks a claim that the reader has supplied, alone or in a node's answer, and returns the result.
 * @param {string} signed @param {boolean} [mayNameDomain] whether the node may learn a domain that it does not know of
 * @param {() => Promise<HTMLElement>} [verify] makes the result again once the reader has agreed to that
 * @returns {Promise<HTMLElement>}
 */
export async function aboutClaim(signed, mayNameDomain = !sendsOnlyHash(), verify = () => aboutClaim(signed, true)) {
  /** @type {Claim} */
  let claim;
  try {
    claim = parseClaim(unwrapClaim(signed));
  } catch (error) {
    return newReading("refused", say("js.claim.malformed"), say("js.claim.malformed.caveat", reason(error)));
  }
  const entry = await findEntry(claim.id, claim);
  /** @type {Signature} */
  const signature = mayNameDomain || entry.state === "logged" ? await checkSignature(claim) : { state: "unsent" };
  // A signature fits only one text, so the node's other record also exposes a copy whose domain or key was changed.
  if (entry.state === "different" && signature.state !== "valid") signature.state = "forged";

  const isOnRecord = entry.state === "logged" && signature.state !== "forged";
  const reading = isOnRecord ? await onRecord(claim.id) : readingOf(claim, entry, signature);
  showFacts(reading, claim, entry, signature);
  if (isOnRecord && signature.state !== "valid") caution(reading, say("js.claim.unverified"));
  if (entry.state === "different") {
    const { lang } = document.body.dataset;
    reading.append(link(`/a/${claim.id}${lang ? `?lang=${lang}` : ""}`, "js.claim.original"));
  }
  if (signature.state === "unsent") reading.append(offerToVerify(verify, reading));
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
  if (entry.state === "logged") showFacts(reading, entry.claim, entry, await checkSignature(entry.claim));
  if (reading.dataset.signature !== "valid") caution(reading, say("js.claim.unverified"));
}

const shown = /** @type {HTMLElement | null} */ (document.querySelector("main > [data-claim]"));
if (shown) verifyShown(shown);
