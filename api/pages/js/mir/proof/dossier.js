// The verified records about one issuer, under all its IDs, as one of its domains sees them.
// assertions/proof/dossier.go does the same in Go, and explains the rules.
import { end } from "../keyend.js";
import { Keyring } from "../keyring.js";
import { signedBy } from "../migration.js";
import { hasKey, NO_DOMAIN } from "./dns.js";
import { domainKeys, useKeysOf } from "./keys.js";

/** @typedef {import("./dns.js").Publication} Publication */
/** @typedef {import("./records.js").Parsed} Parsed */

const MAX_CANDIDATES = 3;

export class Dossier {
  /** @type {Parsed[]} */
  keyRevocations = [];
  /** @type {import("./report.js").Gap[]} */
  gaps = [];

  /** identify has set the following members. */
  identified = false;
  domain = NO_DOMAIN;
  /** A domain that may be the issuer's did not answer. */
  silent = false;
  /** @type {import("../position.js").Issuer} */
  issuer = { id: "" };
  keyring = new Keyring();
  /** @type {Parsed[]} the declarations that the issuer's keys have signed */
  declared = [];
  /** @type {Map<string, import("./thefts.js").Theft>} those whose start the proof does not settle, by fingerprint */
  openThefts = new Map();
  /** @type {Map<string, Dossier>} the results of under, by domain */
  former = new Map();

  /**
   * @param {import("./dns.js").Resolver} dns
   * @param {import("./residence.js").Residence[]} homes the present one first; only the last may lack its record
   * @param {string} asked the one domain to ask, or "" for those that the records name
   */
  constructor(dns, homes, asked = "") {
    this.dns = dns;
    this.homes = homes;
    this.asked = asked;
  }

  /** copy returns a shallow copy. @param {Partial<Dossier>} [changes] @returns {Dossier} */
  copy(changes) {
    return Object.assign(new Dossier(this.dns, this.homes), this, changes);
  }

  /** The record of the issuer's present ID. */
  get present() {
    return this.homes[0].record;
  }

  /**
   * passes reports whether the issuer's moves lead to an ID, whether or not its record is proved.
   * @param {string} id
   */
  passes(id) {
    return this.homes.some((r) => r.id === id);
  }

  /** home returns the residence of an ID whose record is proved. @param {string} id */
  home(id) {
    return this.homes.find((r) => r.id === id && r.record);
  }

  /** keys returns the issuer's keys by fingerprint, each as the latest home that lists it has it. */
  keys() {
    /** @type {Map<string, any>} */
    const keys = new Map();
    for (const key of this.homes.flatMap(({ record }) => record?.keys ?? [])) {
      if (!keys.has(key.fingerprint)) keys.set(key.fingerprint, key);
    }
    return keys;
  }

  /**
   * signed reports whether one of the issuer's keys has signed a record in the name of one of its IDs.
   * @param {Parsed} record
   */
  async signed(record) {
    return Boolean(this.home(record.value.issuerId)) && signedBy({ keys: [...this.keys().values()] }, record);
  }

  /** addKeyRevocations keeps the revocations that the issuer has signed. @param {Parsed[]} records */
  async addKeyRevocations(records) {
    for (const record of records) {
      if (!this.keyRevocations.includes(record) && (await this.signed(record))) this.keyRevocations.push(record);
    }
  }

  /**
   * ended returns when a key was revoked, and since when others may have had it; Infinity is never.
   * @param {string} fingerprint
   */
  ended(fingerprint) {
    const key = this.keys().get(fingerprint);
    const own = this.keyRevocations.filter(({ value }) => value.fingerprint === fingerprint);
    return {
      revoked: Math.min(end(key?.revokedAt), ...own.map(({ value }) => end(value.timestamp))),
      compromised: Math.min(end(key?.compromisedAt), ...own.map(({ value }) => end(value.compromisedAt))),
    };
  }

  /** identify finds the issuer's domain and the keys that it vouches for, unless that is done. */
  async identify() {
    if (this.identified) return;
    this.identified = true;
    this.silent = false;
    const warnings = [];
    for (const name of this.candidates()) {
      const domain = await this.dns.lookUp(name);
      if (this.confirmedBy(domain)) {
        await useKeysOf(this, domain);
        this.silent = Boolean(domain.silent);
        return;
      }
      this.silent ||= Boolean(domain.silent);
      if (!domain.hasTokens) warnings.push(...domainKeys(this, domain)); // it may still be the issuer's
    }
    await useKeysOf(this, NO_DOMAIN, warnings);
  }

  /**
   * confirmedBy reports whether a domain names the issuer. A reader that cannot ask for tokens, such as a browser,
   * relies on the keys alone.
   * @param {Publication} domain
   */
  confirmedBy(domain) {
    if (domain.hasTokens) return this.reachedFrom(domain.issuers, domain);
    return domain.keys.some(({ fingerprint }) => this.keys().has(fingerprint));
  }

  /**
   * reachedFrom reports whether the present ID is one of some trusted IDs, or follows from one of them without its
   * own home's word: each move is in the log that it leaves, or has a key that the domain publishes today, or such a
   * key has signed in the name of a later ID.
   * @param {string[]} ids @param {Publication} domain
   */
  reachedFrom(ids, domain) {
    const declared = domain.keys.flatMap((key) => (key.current ? key.declared : []));
    let acknowledged = false;
    for (const { id, left, released } of this.homes) {
      if (left && !acknowledged && !released && !hasKey(domain, left.keyFingerprint)) return false;
      if (ids.includes(id)) return true;
      acknowledged ||= declared.some(({ kind, value }) => kind === "predecessor" && value.issuerId === id);
    }
    return false;
  }

  /** candidates returns the domains that may be the issuer's, the latest first. @returns {string[]} */
  candidates() {
    if (this.asked) return [this.asked];
    const records = this.homes.flatMap((r) => [r.record, ...r.history.map((entry) => r.recordAt(entry)).reverse()]);
    return [...new Set(records.flatMap((record) => record?.domain ?? []))].slice(0, MAX_CANDIDATES);
  }
}
