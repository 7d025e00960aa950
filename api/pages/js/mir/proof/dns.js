// The reader's own look-ups, where all trust begins. assertions/proof/dns.go does the same in Go.
import { endAt } from "../keyend.js";
import { readKeys } from "../keys.js";

/**
 * @typedef {object} PublishedKey
 * @property {string} fingerprint
 * @property {import("../keyend.js").Ends} ends
 * @property {boolean} current it can sign now
 * @property {string[]} lineage the keys that it continues, if it has signed a compromise notice
 * @property {import("./records.js").Parsed[]} declared what it has signed
 */
/**
 * @typedef {object} Publication what a domain says today
 * @property {string} [name]
 * @property {boolean} [silent] it did not answer, or was not asked
 * @property {boolean} [hasTokens] the reader can look up its tokens
 * @property {PublishedKey[]} keys
 * @property {string[]} issuers the IDs that its tokens name; "" for a token that the proof does not explain
 */

const MAX_DOMAINS = 128;

/** @type {Publication} */
export const NO_DOMAIN = { keys: [], issuers: [] };

/** tokensIn returns the tokens among TXT records. @param {string[] | undefined} records */
export const tokensIn = (records) => (records ?? []).flatMap((text) => /mir-verify=[0-9a-f]{32}/.exec(text) ?? []);

/**
 * hasKey reports whether a domain publishes a key that can sign now.
 * @param {Publication} domain @param {string} key
 */
export const hasKey = (domain, key) => domain.keys.some(({ fingerprint, current }) => fingerprint === key && current);

/** Resolver asks each domain once. */
export class Resolver {
  /** @type {Map<string, Publication>} */
  #known = new Map();

  /**
   * @param {import("./types.js").LookupOptions} options @param {import("./store.js").Store} store @param {number} now
   */
  constructor(options, store, now) {
    this.options = options;
    this.store = store;
    this.now = now;
    const asked = options.domain?.toLowerCase();
    /** The domains that the filter stands for, whose tokens are in the options. */
    this.meant = asked ? [asked, asked.replace(/^www\.(?=.*\.)/, "")] : [];
  }

  /** @param {string} name @returns {Promise<Publication>} */
  async lookUp(name) {
    const known = this.#known.get(name);
    if (known) return known;
    const found = this.#known.size < MAX_DOMAINS ? await this.#ask(name) : null;
    const isMeant = this.meant.includes(name);
    const keys = [];
    for (const { fingerprint, raw, ends } of found?.keys.values() ?? []) {
      const declared = await this.store.declaredBy(fingerprint, () => raw);
      const hasNotices = declared.some(({ kind }) => kind === "key-compromise");
      const lineage = hasNotices ? await this.store.lineage(name, declared) : [];
      keys.push({ fingerprint, ends, current: !endAt(ends, this.now), lineage, declared });
    }
    const issuers = tokensIn(isMeant ? this.options.tokens : found?.tokens).map((t) => this.store.holder(name, t));
    const publication = { name, silent: !found, hasTokens: isMeant || Boolean(this.options.tokensOf), keys, issuers };
    this.#known.set(name, publication);
    return publication;
  }

  /** ask returns null if the domain does not answer. @param {string} name */
  async #ask(name) {
    try {
      return { tokens: await this.options.tokensOf?.(name), keys: readKeys(await this.options.keys(name)) };
    } catch {
      return null;
    }
  }
}
