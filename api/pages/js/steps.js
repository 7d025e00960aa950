// Shows a verification step by step. All that it says is from the verified records.
import { element, plainText, reason, say } from "./dom.js";
import { signerOf } from "./signer.js";

/** @typedef {Awaited<ReturnType<typeof import("./mir.js").verifySaved>>} Verified */

/** @param {"done" | "open"} state @param {string} key @param {...unknown} values */
const step = (state, key, ...values) => element("li", state, ...say(`js.step.${key}`, ...values));

/** Writes the day of a time as the rest of the page does. @param {string} at in UTC, as in RFC 3339 */
export function day(at) {
  const [year, month, number] = at.slice(0, 10).split("-");
  return plainText("format.date", Number(number), plainText("format.months").split("|")[Number(month) - 1], year);
}

/** Writes a time as the rest of the page does. @param {string} at in UTC, as in RFC 3339 */
export const minute = (at) => plainText("format.time", day(at), at.slice(11, 16));

/** @param {Verified["assertions"][0]["logged"] | null} logged */
function logSteps(logged) {
  if (!logged) return [step("open", "unlogged")];
  const others = logged.cosigners.map((c) => c.domain).join(plainText("format.comma"));
  return [
    step("done", "log", logged.index, logged.origin, minute(logged.at)),
    others ? step("done", "cosigned", others) : step("open", "alone"),
    ...(logged.keyEnded ? [step("open", "ended")] : []),
  ];
}

/** speakerOf is signerOf for an assertion whose domain has been asked. @param {import("./mir/position.js").Finding} finding */
function speakerOf({ domain = "", unconfirmed }) {
  if (!domain) return { key: "speaker.none", domain };
  return { key: unconfirmed ? "speaker.unanchored" : "speaker.domain", domain };
}

/** @param {Verified["assertions"][0]} a @param {string} question of the proof, which may be about a copy */
function assertionSteps(a, question) {
  const { name, home, domain } = a.issuer, { status } = a.present;
  const steps = element("ul", "steps",
    step("done", "signature", a.key.algorithm, a.artifactHash),
    ...[a.payload.scope, a.payload.context].filter(Boolean).map((text) => step("done", "words", text)),
    step("done", "issuer", home, name),
    ...logSteps(a.logged));
  const { decided } = a, endedAt = decided ? decided.withdrawnAt?.toISOString() : a.revocation?.logged.at;
  if (endedAt) steps.append(step("done", "revoked", minute(endedAt)));
  if (a.notRevokedAt) steps.append(step("done", "standing", minute(a.notRevokedAt.toISOString()), home));
  const signer = decided ? speakerOf(decided) : signerOf(a.shown, a.issuer, a.logged.at);
  const who = new Text(plainText("speaker.this"));
  if (signer.key === "speaker.domain") steps.append(step("done", "vouched", signer.domain));
  else if (signer.domain && !decided) steps.append(step("open", "domain", home, signer.domain));
  steps.append(...(decided?.doubts ?? []).map((doubt) => element("li", "open", doubt)));
  if (status === "VERIFIED" && !domain) steps.append(step("open", "activity", home));
  const unproved = signer.key === "speaker.unproved"; // the issuer may have been verified when it signed
  const plain = status === "VERIFIED" || (unproved && status === "UNVERIFIED");
  const cautions = [plain ? "" : status, unproved ? "unproved" : "", a.compromised || decided?.caution ? "compromised" : ""].filter(Boolean);
  steps.append(...cautions.map((key) => element("li", "open", ...capitalised(say(`caution.${key}`, who, home)))));
  const ended = endedAt ? say("js.ended") : [];
  const speaker = new DocumentFragment();
  speaker.append(...say(signer.key, signer.domain, home));
  const sentence = element("span", "", ...ended, ...capitalised(say(`says.${a.type}`, speaker)));
  const isOfSimilar = /^[0-9a-f]{64}\?.*\blike=/.test(question) && !question.startsWith(a.artifactHash);
  return [element("p", "says", ...(isOfSimilar ? say("js.step.similar", sentence) : sentence.childNodes)), steps];
}

/** Gives a sentence a capital letter if it begins with our own words. @param {(Node | string)[]} parts */
function capitalised(parts) {
  const sentence = element("span", "", ...parts);
  sentence.normalize();
  const start = sentence.firstChild;
  if (start instanceof Text) start.data = start.data.replace(/^./, (letter) => letter.toUpperCase());
  return [...sentence.childNodes];
}

/**
 * showSteps fills a box with a verification's outcome, and gives what was verified, or null.
 * @param {HTMLElement} box @param {() => Promise<Verified>} verify @param {string} limits the key of what stays open
 */
export async function showSteps(box, verify, limits) {
  /** @param {string} outcome @param {...Node} rest */
  const show = (outcome, ...rest) => {
    box.dataset.outcome = outcome;
    box.replaceChildren(element("p", "outcome", ...say(`js.check.${outcome}`)), ...rest);
  };
  show("running");
  try {
    const verified = await verify(), { claim } = verified;
    const parts = verified.assertions.flatMap((a) => assertionSteps(a, verified.question));
    if (claim) {
      const signed = step("done", "claim", claim.domain, claim.type, claim.subject, claim.timestamp);
      const ended = claim.keyEnded && !claim.logged?.keyEnded ? [step("open", "ended")] : [];
      parts.push(element("ul", "steps", signed, ...logSteps(claim.logged), ...ended));
    }
    show("passed", element("p", "", ...say("js.check.passed.why")), ...parts, element("p", "quiet", ...say(limits)));
    return verified;
  } catch (error) {
    const outcome = error instanceof Error && error.name === "Rejection" ? "refused" : "unknown";
    show(outcome, element("p", "", ...say(`js.check.${outcome}.why`, reason(error))));
    return null;
  }
}
