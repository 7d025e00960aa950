// Decides whether an answer of success is a node's answer to the request. Proxies, caches and filters for robots report
// success too. The Go package internal/format/reply does the same.
import { bytesOf, hex } from "./bytes.js";
import { canonical } from "./canonical.js";
import { parse } from "./json.js";
import { sha256 } from "./sha256.js";

/**
 * The texts and lists that every node sends, by names such as "assertion.id". If the request determines a member, its
 * value is given, and is compared regardless of case.
 * @typedef {Record<string, string | undefined>} Wanted
 */

/** Stands for any text or list in a Wanted. */
export const ANY = undefined;

/** Returns an answer, or throws unless it has the wanted members. @param {any} answer @param {Wanted} wanted */
export function confirmed(answer, wanted) {
  for (const [member, text] of Object.entries(wanted)) {
    const value = member.split(".").reduce((object, name) => object?.[name], answer);
    if (typeof value !== "string" && !Array.isArray(value)) {
      throw new Error(`something other than a node answered: the answer has no ${member}`);
    }
    if (text && String(value).toLowerCase() !== String(text).toLowerCase()) {
      throw new Error(`something other than a node answered: the answer is not about ${text}`);
    }
  }
  return answer;
}

/**
 * Returns the ID of a claim, or undefined if it has no signature, which the node then says.
 * @param {string | {sig?: string}} claim
 */
export function idOfClaim(claim) {
  try {
    const { sig } = typeof claim === "string" ? JSON.parse(claim) : claim;
    return `claim_${hex(sha256(sig))}`;
  } catch {
    return undefined;
  }
}

/**
 * Returns the ID of an assertion, or undefined if its payload is malformed, which the node then says.
 * @param {string | object} payload
 */
export function idOfAssertion(payload) {
  try {
    const text = typeof payload === "string" ? payload : JSON.stringify(payload);
    return `assertion_${hex(sha256(canonical(parse(bytesOf(text), 8), false).text))}`;
  } catch {
    return undefined;
  }
}
