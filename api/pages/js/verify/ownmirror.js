// The mirror that a reader has declared to be their own. The Go package internal/reading/ownmirror has the same rules.
import { isLoopback } from "../mir/loopback.js";

export class OwnMirror {
  #confirmed = false;

  /** Checks the address, and warns if others on the network could read the connection. @param {string} url */
  constructor(url) {
    if (typeof url !== "string" || !/^https?:\/\/[^,?#@]+$/i.test(url)) {
      throw new TypeError("ownMirror must be one URL without a password or a query, such as http://127.0.0.1:8080");
    }
    const { protocol, host } = new URL(url);
    if (protocol === "https:" || isLoopback(url)) return;
    console.warn(
      `Your mirror at ${host} is reached over plain HTTP, so anybody on that network can read your look-ups and ` +
        "forge the answers.",
    );
  }

  /** Makes sure that the node is a mirror before it gets its first question. @param {import("../mir.js").Client} node */
  async confirm(node) {
    if (!this.#confirmed) this.demand((await node.request("GET", "/coverage"))?.coverage);
  }

  /** Throws unless an answer comes from a mirror. @param {import("../mir/api.js").Coverage} [coverage] */
  demand(coverage) {
    this.#confirmed = Boolean(coverage?.mirrorOf);
    if (!this.#confirmed) throw new Error("this node is not a mirror, so a look-up there would not be private");
  }
}
