import { theftOfClaims } from "./keys.js";

/**
 * Turns a node's report on a domain's keys into a document for readKeys. It throws if the domain has not answered.
 * @param {string} domain @param {any} report
 */
export function keyDocumentOf(domain, { keys, keyFacts = [], agreement }) {
  if (agreement === "unknown" && keys.length === 0) {
    throw new Error(`the keys of ${domain}: the domain does not answer`);
  }
  const published = new Set(keys.map((/** @type {any} */ key) => key.fingerprint));
  // Anybody can add facts about other keys, and a thief can add notices. Neither may make the document too large.
  const relevant = keyFacts
    .filter((/** @type {any} */ facts) => published.has(facts.fingerprint) && (facts.revokedAt || facts.compromises))
    .map((/** @type {any} */ facts) => ({
      fingerprint: facts.fingerprint,
      revokedAt: facts.revokedAt,
      [facts.thefts ? "thefts" : "compromises"]: [theftOfClaims(facts)].filter(Boolean),
    }));
  return JSON.stringify({ keys, keyFacts: relevant.length > 0 ? relevant : undefined });
}
