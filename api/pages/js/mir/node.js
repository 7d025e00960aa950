import { Deadline } from "../deadline.js";
import { baseOf } from "./address.js";
import { keyDocumentOf } from "./keyreport.js";

/**
 * keysAt has a node look up the keys of domains, each once: a browser cannot ask DNS. That node is trusted for them,
 * and says which of them are revoked or stolen.
 * @param {string} node its URL
 * @param {import("../deadline.js").Limits} [limits] for all requests together
 * @returns {import("./keys.js").Keys}
 */
export function keysAt(node, limits) {
  const deadline = new Deadline(limits);
  const found = new Map();
  /** @param {string} domain @param {AbortSignal} signal */
  async function ask(domain, signal) {
    const answer = await fetch(new URL(`${baseOf(node)}/domains/${encodeURIComponent(domain)}/keys`), { signal });
    const report = await answer.json();
    if (!answer.ok) throw new Error(`the keys of ${domain}: ${report.error ?? "the domain does not answer"}`);
    return keyDocumentOf(domain, report);
  }
  return (domain) => {
    // Callers that come while the node is being asked share that request. A failure is not kept.
    if (!found.has(domain)) {
      const asking = deadline.within((signal) => ask(domain, signal));
      found.set(domain, asking);
      asking.catch(() => found.delete(domain));
    }
    return found.get(domain);
  };
}
