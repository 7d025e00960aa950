// Gathers the evidence about a signed claim, for claim.js to put into words. The claim may be private, so
// only its ID and its domain are sent to the page's node. This module is bundled with the parts of mir.js
// that it needs.
import { bytesOf, hex } from "./mir/bytes.js";
import { canonical } from "./mir/canonical.js";
import { forms, MAX_DEPTH, readClaim, verifyClaim } from "./mir/claim.js";
import { lookup, parse } from "./mir/json.js";
import { endAt, endsOfClaim, justAfter } from "./mir/keyend.js";
import { theftOfClaims } from "./mir/keys.js";
import { Rejection } from "./mir/rejection.js";
import { sha256 } from "./mir/sha256.js";

/**
 * @typedef {{id: string, type: string, domain: string, subject: string, dated: Date, keyFingerprint: string,
 *   metadata: string, text: string}} Claim
 */
/** @typedef {{cause: import("./mir/keyend.js").Cause, since: Date}} KeyEnd */
/**
 * What the node has under a claim's ID. A forged copy has the genuine claim's ID, hence the state "different".
 * @typedef {{state: "logged", claim: Claim, loggedAt: Date, late: boolean, keyEnd?: KeyEnd}
 *   | {state: "erased", erasedAt: Date} | {state: "absent" | "different"} | {state: "failed", error: unknown}} Entry
 */
/**
 * The browser's verdict on a signature, and the end of its key as of now.
 * @typedef {{state: "valid" | "forged" | "no-key" | "unsent" | "failed", error?: unknown, keyEnd?: KeyEnd}} Signature
 */

const PATIENCE = 30_000; // milliseconds

/**
 * Returns the claim in a node's answer to GET /claims/ID exactly as it is spelled there, and any other
 * JSON as it is. It throws a Rejection if the text is not strict JSON.
 * @param {string} text
 */
export function unwrapClaim(text) {
  const root = parse(bytesOf(text), MAX_DEPTH + 1);
  if (root.kind !== "object" || !lookup(root, "claimId")) return text;
  let depth = 0;
  let name = "";
  let start = 0;
  for (const { 0: token, index } of text.matchAll(/"(?:[^"\\]|\\.)*"|[{}[\]]/g)) {
    if (token === "{" || token === "[") {
      if (depth === 1) start = index;
      depth++;
    } else if (token === "}" || token === "]") {
      depth--;
      if (depth === 1 && name === "claim") return text.slice(start, index + 1);
    } else if (depth === 1) {
      name = JSON.parse(token);
    }
  }
  return text;
}

/**
 * Reads a claim without verifying it, or throws a Rejection. The result has its canonical record as `text`,
 * and its metadata as canonical JSON or "".
 * @param {string} signed @returns {Claim}
 */
export function parseClaim(signed) {
  const claim = readClaim(bytesOf(signed));
  forms(claim); // it refuses what the canonical record could not hold
  const { type, domain, subject, keyFingerprint } = claim;
  const dated = new Date(Number(claim.at / 1_000_000n));
  const { text } = canonical(claim.root, false);
  const metadata = claim.metadata ? canonical(claim.metadata, false).text : "";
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
    const { status, text, answer } = await ask(`/claims/${id}`, [200, 404, 410]);
    if (status === 404) return { state: "absent" };
    if (status === 410) return { state: "erased", erasedAt: new Date(answer.erasedAt) };

    const exact = parse(bytesOf(text), MAX_DEPTH + 1); // JSON.parse would round the claim's numbers
    const stored = exact.kind === "object" && lookup(exact, "claim");
    const claim = stored && parseClaim(canonical(stored, false).text);
    if (!claim || claim.id !== id) throw new Error("the server sent another record");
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
    if (!key && report.agreement === "unknown") throw new Error(`the keys of ${claim.domain} cannot be looked up now`);
    if (!key) return { state: "no-key", keyEnd };

    // The verifier refuses an ended key before it looks at the signature, so it is not told of any end.
    await verifyClaim(claim.text, { keys: () => JSON.stringify({ keys: [{ ...key, expires: null }] }) });
    return { state: "valid", keyEnd };
  } catch (error) {
    const mismatch = error instanceof Rejection && ["INVALID_SIGNATURE", "CANONICALIZATION_ERROR"].includes(error.code);
    return mismatch ? { state: "forged" } : { state: "failed", error, keyEnd };
  }
}
