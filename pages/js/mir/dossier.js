// Turns an issuer's records, and what its domain publishes today, into the input of position.js.
// assertions/proof/dossier.go does the same in Go, and explains the rules.
import { base64url, hex } from "./bytes.js";
import { end, Keyring } from "./keyring.js";
import { readKeys, verifies } from "./keys.js";
import { signedBy } from "./migration.js";
import { keyIn, read } from "./parties.js";
import { sha256 } from "./sha256.js";

/** @typedef {import("./parties.js").Signed} Signed */
/** @typedef {(domain: string) => string[] | Promise<string[]>} Tokens gives the TXT records at _mir-verify in a domain */
/** @typedef {{keys: import("./keys.js").Keys, tokensOf?: Tokens}} Resolver */
/** @typedef {{value: any, form: string, hash: string}} Evidence a record about keys that the index does not file */

const MAX_CANDIDATES = 3;
const MAX_FORMER_DOMAINS = 4;
const LONG_AGO = 1; // milliseconds since 1970
const END_OF_TIME = "9999-01-01T00:00:00Z";

/** NOTHING_PUBLISHED stands in for domains that are too many to ask. @type {Resolver} */
export const NOTHING_PUBLISHED = { keys: () => "{}" };

/** readEvidence parses those of the bodies that are declarations by an issuer's or a domain's keys. @param {unknown[]} bodies */
export function readEvidence(bodies) {
  return bodies.flatMap((body) => {
    const record = read(body);
    const marks = ["mirEndorsement", "mirPredecessor", "mirDomainChange", "mirKeyRevocation", "mirKeyCompromise"];
    return record && marks.some((mark) => record.value[mark] === 1)
      ? { ...record, hash: hex(sha256(String(body))) }
      : [];
  });
}

/** holdsToken reports whether a domain's TXT records name an issuer. @param {any} record @param {string} domain @param {string[]} tokens */
export function holdsToken({ id, domainNonce }, domain, tokens) {
  const token = `mir-verify=${hex(sha256(`mir-verify\n${id}\n${domain}\n${domainNonce}`)).slice(0, 32)}`;
  return tokens.some((text) => text.includes(token));
}

/** Dossier has the records about one issuer, under all its IDs. Call verify, and then identify. */
export class Dossier {
  /** @type {import("./position.js").Issuer} */
  issuer;
  keyring = new Keyring();
  /** @type {string[]} of the issuer's domain */
  tokens = [];
  /** @type {any[]} the payloads of the valid revocations of keys */
  #keyRevocations = [];
  /** @type {{domain: string, keyFingerprint: string}[]} the valid revocations of its keys for a domain */
  #revokedKeys = [];
  /** @type {Resolver} */
  #dns = NOTHING_PUBLISHED;
  /** @type {Map<string, Dossier>} the results of under, by domain */
  #former = new Map();

  /**
   * @param {object} parts
   * @param {any[]} parts.records one for each ID, which its home has logged; the present ID's is first
   * @param {any[]} parts.claimed any records of these IDs, which only say which domains to ask
   * @param {any[]} parts.moves their payloads, each with the keyFingerprint of its record
   * @param {Evidence[]} parts.evidence
   * @param {(hash: string) => number | undefined} parts.loggedAt when a home is proved to have logged a record
   */
  constructor({ records, claimed, moves, evidence, loggedAt }) {
    this.records = records;
    this.claimed = claimed;
    this.moves = moves;
    this.evidence = evidence;
    this.loggedAt = loggedAt;
    const [{ id, status, verifiedBy }] = records;
    this.issuer = { id, status: status === "VERIFIED" && verifiedBy === "domain" ? "UNVERIFIED" : status };
  }

  /** verify takes the valid ones among revocations of keys. @param {Signed[]} keyRevocations */
  async verify(keyRevocations) {
    for (const { record, payload } of keyRevocations) {
      if (await this.signed(payload.issuerId, record)) this.#keyRevocations.push(payload);
    }
    for (const { value, form } of this.evidence) {
      const ours = value.mirKeyRevocation && value.network === this.records[0].network;
      if (ours && (await this.signed(this.issuer.id, { ...value, payload: form }))) this.#revokedKeys.push(value);
    }
  }

  /** revokedIn reports whether a key has been revoked for one of the domains. @param {string} key @param {string[]} domains */
  #revokedIn(key, domains) {
    return this.#revokedKeys.some(({ keyFingerprint, domain }) => keyFingerprint === key && domains.includes(domain));
  }

  /** disowned reports whether the issuer's domain has revoked a key. @param {string} key */
  disowned(key) {
    return this.#revokedIn(key, this.issuer.domain ? [this.issuer.domain] : this.candidates());
  }

  /** declaredStolen reports whether the domain says that a key, or its endorser, was ever stolen. @param {string} key */
  declaredStolen(key) {
    return this.keyring.stolen({ key, logged: END_OF_TIME });
  }

  /**
   * undated reports whether the domain has revoked a key without saying that it was safe at the time of a signature.
   * @param {import("./keyring.js").Signature} signature
   */
  undated(signature) {
    return this.disowned(signature.key) && !this.declaredStolen(signature.key) && !this.keyring.inherited(signature);
  }

  /** copy returns a dossier with the same records, and without a domain. */
  #copy() {
    const other = new Dossier(this);
    other.#keyRevocations = this.#keyRevocations;
    other.#revokedKeys = this.#revokedKeys;
    return other;
  }

  /**
   * under returns the dossier with what one of the issuer's domains publishes. The result has no domain if that one
   * does not confirm the issuer.
   * @param {string} domain @returns {Promise<Dossier>}
   */
  async under(domain) {
    const known = domain === this.issuer.domain ? this : this.#former.get(domain);
    if (known) return known;
    const other = this.#copy();
    await other.identify(this.#former.size < MAX_FORMER_DOMAINS ? this.#dns : NOTHING_PUBLISHED, "", [domain]);
    this.#former.set(domain, other);
    return other;
  }

  /** continuedBy returns the dossier of a domain that the issuer has left with its signature. @param {Dossier} present */
  continuedBy(present) {
    const shared = this.#copy();
    const stolen = (this.issuer.keys ?? []).filter((key) => key.stolen).map((key) => ({ ...key, unseen: true }));
    const keys = [...stolen, ...(present.issuer.keys ?? [])];
    shared.issuer = { ...this.issuer, keys, movedTo: present.issuer.domain };
    shared.keyring = new Keyring(keys, this.issuer.endorsements);
    return shared;
  }

  /** @param {string} id */
  has(id) {
    return this.records.some((record) => record.id === id);
  }

  /** signed reports whether one of the issuer's keys has signed a record's payload. @param {string} id @param {any} record */
  async signed(id, record) {
    const listing = this.records.find((issuer) => keyIn(issuer, record.keyFingerprint));
    return this.has(id) && signedBy(listing, record);
  }

  /** @param {string} fingerprint */
  #listed(fingerprint) {
    return this.records.map((record) => keyIn(record, fingerprint)).find(Boolean);
  }

  /**
   * ended returns when a key was revoked, and since when others may have had it; Infinity is never.
   * @param {string} fingerprint @param {string} [seenFrom] an ID whose record comes before those of other former homes
   */
  ended(fingerprint, seenFrom) {
    const first = this.records.filter(({ id }, i) => i === 0 || id === seenFrom);
    const key = [...first, ...this.records].map((record) => keyIn(record, fingerprint)).find(Boolean);
    const own = this.#keyRevocations.filter((payload) => payload.fingerprint === fingerprint);
    return {
      revoked: Math.min(end(key?.revokedAt), ...own.map(({ timestamp }) => end(timestamp))),
      compromised: Math.min(end(key?.compromisedAt), ...own.map(({ compromisedAt }) => end(compromisedAt))),
    };
  }

  /** candidates returns the domains that may be the issuer's, the likeliest first. @returns {string[]} */
  candidates() {
    return [...new Set([...this.records, ...this.claimed].flatMap(({ domain }) => domain || []))].slice(
      0,
      MAX_CANDIDATES,
    );
  }

  /**
   * identify finds the issuer's domain and the keys that it vouches for, and reports whether the domains answered.
   * @param {Resolver} dns @param {string} asked the domain whose token has selected the issuer, or ""
   * @param {string[]} domains those to ask
   */
  async identify(dns, asked, domains = asked ? [asked] : this.candidates()) {
    this.#dns = dns;
    let answered = true;
    for (const domain of domains) {
      const published = await lookUp(dns, domain);
      answered &&= published.answered;
      const named = Boolean(asked) || this.claimed.some((record) => holdsToken(record, domain, published.tokens));
      const keys = await this.#domainKeys(domain, published.keys, named);
      // A reader that cannot ask for tokens, such as a browser, relies on the keys alone.
      if (named || (!dns.tokensOf && keys.some(({ unseen }) => !unseen))) {
        Object.assign(this.issuer, { domain, keys });
        [this.tokens, answered] = [published.tokens, published.answered];
        break;
      }
      // The domain may still be the issuer's, so its warnings count.
      if (!dns.tokensOf) this.issuer.keys = [...(this.issuer.keys ?? []), ...keys];
    }
    this.issuer.reported = {};
    for (const { fingerprint } of this.records.flatMap(({ keys }) => keys)) {
      const { revoked, compromised } = this.ended(fingerprint);
      if (revoked < Infinity) this.issuer.reported[fingerprint] = Math.min(revoked, compromised);
    }
    this.issuer.endorsements = await this.#endorsements();
    this.keyring = new Keyring(this.issuer.keys, this.issuer.endorsements);
    return answered;
  }

  /**
   * domainKeys returns those of the issuer's keys that a domain publishes, or has declared stolen. One that it has
   * revoked vouches for nothing by being published, and one whose theft it reports was its own until then.
   * @param {string} domain @param {ReturnType<typeof readKeys>} published @param {boolean} named it names the issuer
   */
  async #domainKeys(domain, published, named) {
    const notices = [];
    for (const { value, form } of this.evidence) {
      const ours = value.mirKeyCompromise && value.domain === domain && value.network === this.records[0].network;
      const signer = ours && published.get(value.keyFingerprint);
      if (signer && (await verifies(signer.raw, form, base64url(value.sig, 86)))) notices.push(value);
    }
    const keys = [];
    for (const fingerprint of new Set([...published.keys(), ...notices.map(({ compromised }) => compromised)])) {
      if (!this.#listed(fingerprint)) continue;
      const expires = published.get(fingerprint)?.expires;
      const [unseen, revoked] = [!published.has(fingerprint), this.#revokedIn(fingerprint, [domain])];
      const thefts = notices.filter(({ compromised }) => compromised === fingerprint);
      const expiry = expires ? Number(expires / 1_000_000n) : undefined;
      const stolen = thefts.length > 0 ? Math.min(...thefts.map(({ since }) => end(since))) : undefined;
      const report = thefts.find(({ keyFingerprint }) => !this.#revokedIn(keyFingerprint, [domain]));
      if ((unseen || revoked) && named && report) keys.push({ fingerprint, removed: report.issuedAt, stolen });
      else keys.push({ fingerprint, unseen, removed: revoked ? LONG_AGO : expiry, stolen });
    }
    return keys;
  }

  /** endorsements returns the valid endorsements, including those of a predecessor's past. */
  async #endorsements() {
    const valid = [];
    for (const { value, hash } of this.evidence) {
      const past = value.mirPredecessor ? String(value.until) : undefined;
      const key = past ? value.previousKey : value.mirEndorsement && value.endorsedKey;
      const payload = past
        ? `mir-key-predecessor:1:${value.issuerId}:${key}:${past}`
        : `mir-key-endorsement:1:${value.issuerId}:${key}`;
      if (!key || !(await this.signed(value.issuerId, { ...value, payload }))) continue;
      const logged = this.loggedAt(hash);
      const { revoked, compromised } = this.ended(value.keyFingerprint);
      if (logged && logged > revoked) continue;
      const endsWithKey = revoked < Infinity && (!logged || logged >= compromised);
      valid.push({
        by: value.keyFingerprint,
        key,
        past,
        logged,
        until: endsWithKey ? revoked : undefined,
      });
    }
    return valid;
  }
}

/** lookUp returns what a domain publishes. @param {Resolver} dns @param {string} domain */
async function lookUp(dns, domain) {
  try {
    return { answered: true, tokens: (await dns.tokensOf?.(domain)) ?? [], keys: readKeys(await dns.keys(domain)) };
  } catch {
    return { answered: false, tokens: [], keys: readKeys("{}") };
  }
}
