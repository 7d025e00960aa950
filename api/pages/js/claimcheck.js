// Gathers the evidence about a signed claim, for claim.js to put into words. The claim may be private, so
// only its ID and its domain are sent to the page's node. This module is bundled with the parts of mir.js
// that it needs.
import { bytesOf, hex } from "./mir/bytes.js";
import { canonical } from "./mir/canonical.js";
import { forms, MAX_DEPTH, readClaim, SKEW, verifyClaim } from "./mir/claim.js";
import { lookup, parse } from "./mir/json.js";
import { endAt, endsOfClaim, justAfter } from "./mir/keyend.js";
import { theftOfClaims } from "./mir/keys.js";
import { Rejection } from "./mir/rejection.js";
import { sha256 } from "./mir/sha256.js";

/**
 * @typedef {{id: string, type: string, domain: string, subject: string, dated: Date, keyFingerprint: string,
 *   metadata: [name: string, value: string][], text: string}} Claim
 */
/** @typedef {{cause: import("./mir/keyend.js").Cause, since: Date}} KeyEnd */
/**
 * What the node has under a claim's ID. A forged copy has the genuine claim's ID, hence the state "different".
 * It is "wrong" if the node has sent a record with another ID. A node that keeps only some claims fails with notKept.
 * @typedef {{state: "logged", claim: Claim, loggedAt: Date, late: boolean, keyEnd?: KeyEnd}
 *   | {state: "erased", erasedAt: Date} | {state: "absent" | "different" | "withheld" | "wrong"}
 *   | {state: "failed", error: unknown, notKept?: boolean}} Entry
 */
/**
 * The browser's verdict on a signature, and the end of its key as of now.
 * @typedef {object} Signature
 * @property {"valid" | "forged" | "no-key" | "silent" | "future" | "unsent" | "failed"} state it is "no-key" if the
 * domain has answered without the key, "silent" if it has not answered, and "future" for a claim with such a date
 * @property {unknown} [error] why the check has failed
 * @property {KeyEnd} [keyEnd]
 * @property {boolean} [afterEnd] whether the claim's own date is too late for it to be logged before that end
 */

const PATIENCE = 30_000; // milliseconds

/**
 * Reads a claim without verifying it, or throws a Rejection. The result has its canonical record as `text`,
 * and its metadata as names and values. A value is canonical JSON, unless it is a text.
 * @param {string} signed @returns {Claim}
 */
export function parseClaim(signed) {
  const claim = readClaim(bytesOf(signed));
  forms(claim); // it refuses what the canonical record could not hold
  const { type, domain, subject, keyFingerprint } = claim;
  const dated = new Date(Number(claim.at / 1_000_000n));
  const { text } = canonical(claim.root, false);
  const members = claim.metadata?.kind === "object" ? claim.metadata.members : [];
  /** @type {Claim["metadata"]} */
  const metadata = members.map(({ name, value }) => [name, value.text || canonical(value, false).text]);
  return { id: `claim_${hex(sha256(claim.sig))}`, type, domain, subject, dated, keyFingerprint, metadata, text };
}

/** Asks the node, and throws its reason unless the status is expected. @param {string} path @param {number[]} expected */
async function ask(path, expected) {
  // A cached answer could hide an erasure or a theft.
  const response = await fetch(path, { cache: "no-cache", signal: AbortSignal.timeout(PATIENCE) });
  const text = await response.text();
  const answer = JSON.parse(text);
  if (!expected.includes(response.status)) throw new Error(answer.error);
  return { status: response.status, text, answer };
}

/** @param {import("./mir/keyend.js").Ends} ends @param {Date} at @returns {KeyEnd | undefined} */
function keyEndAt(ends, at) {
  const cause = endAt(ends, at);
  return cause && { cause, since: new Date(ends[cause] ?? 0) };
}

/**
 * Returns what the node has under an ID. It never rejects.
 * @param {string} id @param {Claim} [given] the reader's copy, which the node's record must equal
 * @returns {Promise<Entry>}
 */
export async function findEntry(id, given) {
  try {
    const { status, text, answer } = await ask(`/claims/${id}`, [200, 403, 404, 410, 421, 451]);
    if (status === 404) return { state: "absent" };
    if (status === 403 || status === 451 || answer.withheld) return { state: "withheld" };
    if (status === 421) return { state: "failed", error: new Error(answer.error), notKept: true };
    if (status === 410) return { state: "erased", erasedAt: new Date(answer.erasedAt) };

    const exact = parse(bytesOf(text), MAX_DEPTH + 1); // JSON.parse would round the claim's numbers
    const stored = exact.kind === "object" && lookup(exact, "claim");
    const claim = stored && parseClaim(canonical(stored, false).text);
    if (!claim || claim.id !== id) return { state: "wrong" };
    if (given && given.text !== claim.text) return { state: "different" };

    const loggedAt = new Date(answer.loggedAt ?? answer.ingestedAt);
    const ends = endsOfClaim(answer.key);
    const keyEnd = keyEndAt(ends, loggedAt) ?? keyEndAt(ends, new Date());
    return { state: "logged", claim, loggedAt, late: Boolean(answer.key?.loggedAfterEnd), keyEnd };
  } catch (error) {
    return { state: "failed", error };
  }
}

/**
 * Reports whether a domain has answered on both channels. Only then is a missing key known not to be published.
 * @param {{dns?: {status: string}, wellKnown?: {status: string}}} report
 */
const hasAnswered = ({ dns, wellKnown }) =>
  [dns, wellKnown].every((channel) => channel && channel.status !== "unreachable");

/**
 * Verifies a claim with the keys that the node finds at its domain. It never rejects.
 * @param {Claim} claim @returns {Promise<Signature>}
 */
export async function checkSignature(claim) {
  /** @type {KeyEnd | undefined} */
  let keyEnd;
  try {
    const { answer: report } = await ask(`/domains/${claim.domain}/keys`, [200]);
    const isSigner = (/** @type {{fingerprint: string}} */ key) => key.fingerprint === claim.keyFingerprint;
    const key = report.keys.find(isSigner);
    const facts = report.keyFacts?.find(isSigner) ?? {};
    const ends = { stolen: theftOfClaims(facts)?.since, revoked: justAfter(facts.revokedAt), expired: key?.expires };
    keyEnd = keyEndAt(ends, new Date());
    if (!key) return { state: hasAnswered(report) ? "no-key" : "silent", keyEnd };

    // The verifier refuses an ended key before it looks at the signature, so it is not told of any end.
    await verifyClaim(claim.text, { keys: () => JSON.stringify({ keys: [{ ...key, expires: null }] }) });
    const afterEnd = Boolean(endAt(ends, new Date(claim.dated.getTime() - Number(SKEW / 1_000_000n))));
    return { state: "valid", keyEnd, afterEnd };
  } catch (error) {
    const code = error instanceof Rejection ? error.code : "";
    if (code === "INVALID_SIGNATURE" || code === "CANONICALIZATION_ERROR") return { state: "forged" };
    return code === "CLAIM_EXPIRED" ? { state: "future", keyEnd } : { state: "failed", error, keyEnd };
  }
}
