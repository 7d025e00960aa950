/**
 * keysAt has a node look up the keys of domains, each once: a browser cannot ask DNS. That node is trusted for them,
 * and says which of them are revoked or stolen.
 * @param {string} node its URL
 * @param {import("../deadline.js").Limits} [limits] for all requests together
 * @returns {import("./keys.js").Keys}
 */
export declare function keysAt(node: string, limits?: import("../deadline.js").Limits): import("./keys.js").Keys;
