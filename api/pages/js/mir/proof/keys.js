// Finds the keys that a domain vouches for, as the input of position.js. A declaration that no home's log dates counts
// as signed just now. assertions/proof/keys.go does the same in Go, and explains the rules.
import { endAt, justAfter } from "../keyend.js";
import { compromised, Keyring } from "../keyring.js";
import { publicKeyOf } from "../migration.js";
import { loggedAt } from "./residence.js";
import { redated, theftOf } from "./thefts.js";

/** @typedef {import("../keyring.js").DomainKey} DomainKey */
/** @typedef {import("./dns.js").Publication} Publication */
/** @typedef {import("./dossier.js").Dossier} Dossier */
/** @typedef {import("./records.js").Parsed} Parsed */

const LONG_AGO = 1; // milliseconds since 1970
const END_OF_TIME = "9999-01-01T00:00:00Z";

/**
 * useKeysOf makes a domain the issuer's.
 * @param {Dossier} d @param {Publication} domain @param {DomainKey[]} warnings of unconfirmed domains
 */
export async function useKeysOf(d, domain, warnings = []) {
  const { id, status, verifiedBy } = d.present;
  d.domain = domain;
  d.former = new Map();
  d.declared = [];
  d.openThefts = new Map();
  /** @type {Record<string, number>} */
  const reported = {};
  for (const [fingerprint, key] of d.keys()) {
    const theft = theftOf(d, domain, fingerprint);
    if (theft && theft.earliest !== theft.latest) d.openThefts.set(fingerprint, theft);
    const ended = redated(d, fingerprint);
    if (ended.revoked < Infinity) reported[fingerprint] = Math.min(ended.revoked, ended.compromised);
    d.declared.push(...(await d.dns.store.declaredBy(fingerprint, () => publicKeyOf(key))));
  }
  d.issuer = {
    id,
    domain: domain.name,
    status: status === "VERIFIED" && verifiedBy === "domain" ? "UNVERIFIED" : status, // the domain decides that
    reported,
    keys: [...domainKeys(d, domain), ...warnings],
    endorsements: d.declared.flatMap((record) => endorsementIn(d, record) ?? []),
  };
  d.keyring = new Keyring(d.issuer.keys, d.issuer.endorsements);
}

/**
 * domainKeys returns those of the issuer's keys that a domain publishes, or has declared stolen. One that it has
 * revoked vouches for nothing by being published, and one whose theft a successor reports was its own until then.
 * @param {Dossier} d @param {Publication} domain
 */
export function domainKeys(d, domain) {
  const declared = domain.keys.flatMap((key) => key.declared);
  /** @type {DomainKey[]} */
  const keys = [];
  for (const fingerprint of d.keys().keys()) {
    const own = domain.keys.find((key) => key.fingerprint === fingerprint);
    const theft = theftOf(d, domain, fingerprint);
    // The node that supplies the keys may know what the proof leaves out.
    const stolen = theft?.since ?? own?.ends.stolen;
    const revoked = revokedIn(declared, fingerprint, [domain.name]) || endAt({ revoked: own?.ends.revoked });
    const wasOwn = theft && theft.latest < Infinity && domain.hasTokens;
    if ((!own || revoked) && wasOwn) {
      keys.push({ fingerprint, stolen, removed: theft.reported });
    } else if (own || stolen) {
      keys.push({ fingerprint, stolen, unseen: !own, removed: revoked ? LONG_AGO : own?.ends.expired });
    }
  }
  return keys;
}

/**
 * endorsementIn returns what a declaration endorses, if its key was safe then.
 * @param {Dossier} d @param {Parsed} record
 */
function endorsementIn(d, record) {
  const { kind, value, keyFingerprint: by } = record;
  const ended = redated(d, by);
  const dated = loggedAt(d.homes, record);
  const logged = dated ?? d.dns.now;
  const inUse = !endAt({ revoked: justAfter(ended.revoked) }, dated);
  if (!d.home(value.issuerId) || !inUse || compromised(ended.compromised, logged)) return null;
  if (kind === "predecessor") return { by, logged, key: value.previousKey, past: value.until };
  return kind === "endorsement" ? { by, logged, key: value.endorsedKey } : null;
}

/** @param {Parsed[]} declared @param {string} key @param {unknown[]} domains */
const revokedIn = (declared, key, domains) =>
  declared.some((r) => r.kind === "key-revocation" && r.keyFingerprint === key && domains.includes(r.value.domain));

/** disowned reports whether the issuer's domain has revoked a key. @param {Dossier} d @param {string} key */
export const disowned = (d, key) => revokedIn(d.declared, key, d.issuer.domain ? [d.issuer.domain] : d.candidates());

/** @param {Dossier} d @param {string} key */
const declaredStolen = (d, key) => d.keyring.stolen({ key, logged: END_OF_TIME });

/**
 * undated reports whether the domain has revoked a key without saying that it was safe at the time of a signature.
 * @param {Dossier} d @param {import("../keyring.js").Signature} signature
 */
export const undated = (d, signature) =>
  disowned(d, signature.key) && !declaredStolen(d, signature.key) && !d.keyring.inherited(signature);

/** retired reports whether a key has been revoked, stolen or replaced. @param {Dossier} d @param {string} key */
export const retired = (d, key) => d.ended(key).revoked < Infinity || declaredStolen(d, key) || d.keyring.replaced(key);

/**
 * timely reports whether a key was in use when a home logged a record. Without that time, it must still be in use.
 * @param {Dossier} d @param {{key: string, logged?: number}} signature
 */
export function timely(d, { key, logged }) {
  if (logged) return !endAt({ revoked: justAfter(d.ended(key).revoked) }, logged);
  const expired = d.keyring.vouched({ key, logged: LONG_AGO }) && !d.keyring.vouched({ key, logged: d.dns.now });
  return !expired && !retired(d, key);
}
