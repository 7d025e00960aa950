// Looks up the keys that domains publish. It asks only DNS: a node chooses these domains, and `fetch` cannot be
// kept from reaching the reader's private network.
import { base64url, hex } from "../mir/bytes.js";
import { keyDocumentOf } from "../mir/keyreport.js";
import { isKey, readKeys } from "../mir/keys.js";
import { isLoopback } from "../mir/loopback.js";
import { sha256 } from "../mir/sha256.js";

const MAX_CACHED = 1_000;
// In milliseconds. Node.js does not tell a TXT record's time to live.
const KEEP_ANSWER = 300_000;
const KEEP_FAILURE = 10_000;
const DNS_TIMEOUT = 2_000;

/** @typedef {{fingerprint: string, ends: import("../mir/keyend.js").Ends}} PublishedKey */

/** Returns a name's TXT records, or undefined in a browser. It throws without an answer. @param {string} name */
async function textsInDNS(name) {
  // Unlike an import, this call is invisible to bundlers for browsers.
  const dns = Object(globalThis).process?.getBuiltinModule?.("node:dns");
  if (!dns) return undefined;
  const resolver = new dns.promises.Resolver({ timeout: DNS_TIMEOUT, tries: 2 });
  resolver.setServers(dns.getServers());
  /** @type {string[][]} */
  const texts = await resolver.resolveTxt(name).catch((/** @type {{code: string}} */ error) => {
    if (error.code === dns.NOTFOUND || error.code === dns.NODATA) return [];
    throw error;
  });
  return texts.map((parts) => parts.join("").trim());
}

/** @param {string} domain @returns {Promise<PublishedKey[] | undefined>} */
async function keysInDNS(domain) {
  const texts = await textsInDNS(`_mir-key.${domain}`);
  return texts?.flatMap((text) => {
    const raw = base64url(/^mir-key=(?<key>.*)$/.exec(text)?.groups?.key, 43);
    return raw && isKey(raw) ? [{ fingerprint: hex(sha256(raw)), ends: {} }] : [];
  });
}

export class Domains {
  #keys;
  /** @type {Map<string, {until: number, keys: Promise<PublishedKey[] | undefined>}>} oldest first */
  #cache = new Map();

  /** @param {import("../mir/keys.js").Keys} [keys] takes the place of DNS */
  constructor(keys) {
    this.#keys = keys;
  }

  /** Returns a source that asks only the reader's own mirror. @param {import("../mir/client.js").Client} mirror */
  static atMirror(mirror) {
    return new Domains(async (domain) => keyDocumentOf(domain, await mirror.request("GET", `/domains/${domain}/keys`)));
  }

  /** It is true if websites are not asked, so that a domain may publish more keys than are found. */
  get asksOnlyDNS() {
    return !this.#keys;
  }

  /** @param {string} domain */
  async #lookUp(domain) {
    if (!/^(?:[a-z0-9-]{1,63}\.)+[a-z][a-z0-9-]*$/.test(domain)) return undefined;
    if (!this.#keys) return keysInDNS(domain);
    const document = await this.#keys(domain);
    return document ? [...readKeys(document).values()] : undefined;
  }

  /**
   * Returns the source of keys for one answer. A mirror on this machine has asked the domains itself, so it takes the
   * place of DNS. Any node can call itself a mirror, so that only counts at a loopback address.
   * @param {import("../mir/client.js").Client} node @param {string} url of that node
   * @param {import("../mir/api.js").Coverage} [coverage] of its answer
   */
  at(node, url, coverage) {
    const isOwnMirror = coverage?.mirrorOf && isLoopback(url);
    return isOwnMirror && !this.#keys ? Domains.atMirror(node) : this;
  }

  /**
   * Tells whether a domain has answered without any key or issuer's token. A source that takes the place of DNS is only
   * asked for keys.
   * @param {string} domain
   */
  async isVacant(domain) {
    if ((await this.published(domain))?.length !== 0) return false;
    if (this.#keys) return true;
    const texts = await textsInDNS(`_mir-verify.${domain}`).catch(() => undefined);
    return texts?.every((text) => !text.includes("mir-verify=")) ?? false;
  }

  /** Returns a domain's keys, or undefined without an answer. @param {string} domain */
  published(domain) {
    const cached = this.#cache.get(domain);
    if (cached && performance.now() < cached.until) return cached.keys;
    const entry = {
      until: performance.now() + KEEP_ANSWER,
      keys: this.#lookUp(domain).catch(() => {
        entry.until = performance.now() + KEEP_FAILURE;
        return undefined;
      }),
    };
    this.#cache.delete(domain);
    this.#cache.set(domain, entry);
    const [oldest] = this.#cache.keys();
    if (this.#cache.size > MAX_CACHED) this.#cache.delete(oldest);
    return entry.keys;
  }
}
