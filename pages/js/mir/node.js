/**
 * keysAt has a node look up the keys of domains, each once: a browser cannot ask DNS. That node is trusted for them.
 * @param {string} node its URL @returns {import("./keys.js").Keys}
 */
export function keysAt(node) {
  const found = new Map();
  /** @param {string} domain */
  async function ask(domain) {
    const answer = await fetch(new URL(`/domains/${encodeURIComponent(domain)}/keys`, node));
    const { keys, agreement, error = "the domain does not answer" } = await answer.json();
    if (!answer.ok || (agreement === "unknown" && keys.length === 0)) throw new Error(`the keys of ${domain}: ${error}`);
    return JSON.stringify({ keys });
  }
  return async (domain) => found.get(domain) ?? found.set(domain, await ask(domain)).get(domain);
}
