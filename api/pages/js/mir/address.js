/** Matches the path of a node's own pages and routes. Callers may give such a URL for the node itself. */
const OWN_PATH = new RegExp(
  "^/(\\.well-known|a|account|assertions|auth|badge|claims|coverage|docs|domains|events|healthz|history|issuers|js|" +
    "link|log|login|logs|manual|node|openapi\\.json|peers|portal|proof|readyz|shared|sign|static|status|v1|verify)(/|$)",
);

/**
 * Returns the URL to which a node's routes are appended, without a final slash. It keeps the path under which a proxy
 * serves the node.
 * @param {string | URL} url
 * @returns {string}
 */
export function baseOf(url) {
  const { origin, pathname } = new URL(url);
  return OWN_PATH.test(pathname) ? origin : origin + pathname.replace(/\/+$/, "");
}
