// The rows under a claim's headline: its signature, its record, its key and its signed values.
import { element, find, plainText, reason, say } from "./dom.js";
import { minute } from "./steps.js";

/** @typedef {import("./claimcheck.js").Claim} Claim */
/** @typedef {import("./claimcheck.js").Entry} Entry */
/** @typedef {import("./claimcheck.js").Signature} Signature */
/** @typedef {import("./card.js").Words} Words */

/** @param {Date} at */
const timeOf = (at) => minute(at.toISOString());

/** Explains an error. A request that got no answer has no reason that a reader could use. @param {unknown} error */
function why(error) {
  const unanswered = error instanceof TypeError || error instanceof SyntaxError || error instanceof DOMException;
  return unanswered ? plainText("js.unreachable") : reason(error);
}

/** @param {Claim} claim @param {Signature} signature */
function signatureWords({ domain }, { state, error }) {
  if (state === "silent") return say("js.claim.signature.failed", plainText("js.keys.unavailable", domain));
  return say(`js.claim.signature.${state}`, state === "failed" ? why(error) : domain);
}

/** @param {Entry} entry @param {boolean} isUndated whether to say that nothing confirms the date @returns {Words} */
function entryWords(entry, isUndated) {
  switch (entry.state) {
    case "logged":
      return [timeOf(entry.loggedAt), " ", element("span", "quiet", ...say("fact.recorded.by"))];
    case "erased":
      return say("js.claim.entry.erased", timeOf(entry.erasedAt));
    case "failed":
      return say("js.claim.entry.failed", why(entry.error));
    case "wrong":
      return say("js.claim.entry.failed", plainText("js.claim.entry.wrong"));
    case "absent":
      return isUndated ? say("claim.undated", plainText("js.server")) : say("js.claim.entry.absent");
    default:
      return say(`js.claim.entry.${entry.state}`);
  }
}

/** @param {import("./claimcheck.js").KeyEnd} keyEnd */
export const keyEndWords = ({ cause, since }) => say(`js.claim.key.${cause}`, timeOf(since));

/** Judges the key as of the log's time, or else as of now. @param {Entry} entry @param {Signature} signature */
function keyWords(entry, signature) {
  const logged = entry.state === "logged";
  const { keyEnd } = logged ? entry : signature;
  if (logged && !keyEnd) return say(entry.late ? "js.claim.key.after" : "js.claim.key.in-use");
  if (!keyEnd) return signature.state === "valid" ? say("js.claim.key.current") : [];
  if (logged && !entry.late && signature.state !== "valid") return keyEndWords(keyEnd);

  let effect = "undated";
  if (logged) effect = entry.late ? "after" : "before";
  return [...keyEndWords(keyEnd), " ", ...say(`js.claim.key.${effect}`)];
}

/** Shows a signer's text, with escapes for the characters that could reorder it. @param {string} text */
function signersText(text) {
  const escaped = (/** @type {string} */ character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  const isolated = element("bdi", "", text.replace(/[\p{Bidi_Control}\p{Cc}\p{Zl}\p{Zp}]/gu, escaped));
  return Object.assign(isolated, { translate: false });
}

/** Lists metadata in a box of its own, so that no name in it passes for one of our rows. @param {Claim} claim */
function metadataWords({ metadata }) {
  const rows = metadata.flatMap(([name, value]) => [
    element("dt", "", signersText(name)),
    element("dd", "", signersText(value)),
  ]);
  return rows.length > 0 ? [element("dl", "metadata", ...rows)] : [];
}

/** Returns the rows of a list of facts, without those that have no words. @param {Record<string, Words>} facts by label */
function rowsOf(facts) {
  return Object.entries(facts)
    .filter(([, words]) => words.length > 0)
    .flatMap(([label, words]) => [element("dt", "", ...say(label)), element("dd", "", ...words)]);
}

/**
 * Fills in the facts under a claim's headline.
 * @param {HTMLElement} reading @param {Claim} claim @param {Entry} entry @param {Signature} signature
 * @param {import("./claim.js").Options} [options]
 */
export function showFacts(reading, claim, entry, signature, { inside, proved } = {}) {
  const forged = signature.state === "forged";
  const dated = [timeOf(claim.dated), " ", element("span", "quiet", ...say("fact.dated.by"))];
  // A logged claim has its subject under "How we know", which keeps the digits off the first screen. The text around
  // a claim may name another subject, so the signed one must then be in sight.
  const showsSubject = !forged && (Boolean(inside) || entry.state !== "logged");
  const rows = rowsOf({
    "js.claim.signature": signatureWords(claim, signature),
    "js.claim.dated": forged ? [] : dated,
    "fact.recorded": entryWords(entry, !forged && !proved?.logged),
    "js.claim.key": forged ? [] : keyWords(entry, signature),
    "fact.subject": showsSubject ? [element("code", "", claim.subject)] : [],
    "js.claim.metadata": forged ? [] : metadataWords(claim),
  });
  find(".facts > dl", reading).replaceChildren(...rows);
  reading.dataset.signature = signature.state;
}
