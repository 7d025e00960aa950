/**
 * keysAt has a node look up the keys of domains, each once: a browser cannot ask DNS. That node is trusted for them,
 * and says which of them are revoked or stolen.
 * @param {string} node its URL @returns {import("./keys.js").Keys}
 */
export function keysAt(node) {
  const found = new Map();
  /** @param {string} domain */
  async function ask(domain) {
    const answer = await fetch(new URL(`/domains/${encodeURIComponent(domain)}/keys`, node));
    const { keys, keyFacts = [], agreement, error = "the domain does not answer" } = await answer.json();
    if (!answer.ok || (agreement === "unknown" && keys.length === 0)) throw new Error(`the keys of ${domain}: ${error}`);
    const published = new Set(keys.map((/** @type {any} */ key) => key.fingerprint));
    // Anybody can add facts about other keys, and a thief can add notices. Neither may make the document too large.
    const relevant = keyFacts
      .filter((/** @type {any} */ facts) => published.has(facts.fingerprint) && (facts.revokedAt || facts.compromises))
      .map((/** @type {any} */ { fingerprint, revokedAt, compromises = [] }) => ({
        fingerprint,
        revokedAt,
        compromises: compromises.filter((/** @type {any} */ notice) => notice.linked && !notice.signerRevoked).slice(-1),
      }));
    return JSON.stringify({ keys, keyFacts: relevant.length > 0 ? relevant : undefined });
  }
  return async (domain) => found.get(domain) ?? found.set(domain, await ask(domain)).get(domain);
}
