// Whether a key could sign at a given time. Package internal/reading/keyend does the same in Go, and explains
// the rules.

/** @typedef {string | number | Date} Time in RFC 3339, or in milliseconds since 1970 */
/** @typedef {"stolen" | "revoked" | "withdrawn" | "expired"} Cause */
/** @typedef {Partial<Record<Cause, Time>>} Ends the first moment at which each cause applies; absent if it does not */

/** @type {Cause[]} the gravest first */
const CAUSES = ["stolen", "revoked", "withdrawn", "expired"];

/** millis returns a time in milliseconds. @param {Time} time */
export const millis = (time) => new Date(time).getTime();

/** end returns when something ends, which is never if there is no time. @param {Time | undefined} time */
export const end = (time) => (time && time !== Infinity ? millis(time) : Infinity);

/**
 * endAt returns the gravest reason why a key could not sign what was logged at a time, or undefined. Without that
 * time, every end applies.
 * @param {Ends} ends @param {Time} [logged]
 */
export const endAt = (ends, logged) =>
  CAUSES.find((cause) => end(ends[cause]) < Infinity && end(logged) >= end(ends[cause]));

/** firstEnd returns the first moment at which a key could not sign, or Infinity. @param {Ends} ends */
export const firstEnd = (ends) => Math.min(...CAUSES.map((cause) => end(ends[cause])));

/**
 * justAfter returns the end for a record that leaves the entries of its own millisecond alone.
 * @param {Time | undefined} logged
 */
export const justAfter = (logged) => end(logged) + 1;

/**
 * endsOfClaim returns the ends in a node's facts about a claim's key.
 * @param {{status?: string, since?: Time, compromisedSince?: Time, expiredAt?: Time}} [key] @returns {Ends}
 */
export function endsOfClaim(key) {
  const cause = key?.status === "revoked" ? "revoked" : "withdrawn";
  return { stolen: key?.compromisedSince, expired: key?.expiredAt, [cause]: justAfter(key?.since) };
}
