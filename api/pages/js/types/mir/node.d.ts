/**
 * keysAt has a node look up the keys of domains, each once: a browser cannot ask DNS. That node is trusted for them,
 * and says which of them are revoked or stolen.
 * @param {string} node its URL @returns {import("./keys.js").Keys}
 */
export declare function keysAt(node: string): import("./keys.js").Keys;
