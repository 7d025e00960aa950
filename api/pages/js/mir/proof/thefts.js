// Finds the compromise notice that counts. assertions/proof/thefts.go does the same in Go, and explains the rules.
import { end } from "../keyend.js";
import { Keyring } from "../keyring.js";
import { loggedAt } from "./residence.js";

/** @typedef {import("./dossier.js").Dossier} Dossier */
/** @typedef {{since: number, issued: number, logged?: number, entitled: boolean}} Notice */
/**
 * @typedef {object} Theft what a domain's notices say about one key, in milliseconds
 * @property {number} since the likeliest start
 * @property {number} earliest of the possible starts
 * @property {number} latest Infinity if it is possible that no notice counts
 * @property {number} reported the date of the first notice
 */

/** UNPROVABLE_AGE ends each doubt that may come from an older key's report about a younger one. */
export const UNPROVABLE_AGE =
  "A report by an unrelated key counts only if that key is older, which a reader cannot verify.";

/** corrects reports whether a notice is proved to follow another. @param {Notice} n @param {Notice} other */
const corrects = (n, other) => (n.logged ?? -Infinity) > (other.logged ?? Infinity) && n.issued >= other.issued;

/**
 * noticesAbout returns the notices about a key by those keys of a domain that can sign now.
 * @param {Dossier} d @param {import("./dns.js").Publication} domain @param {string} fingerprint @returns {Notice[]}
 */
function noticesAbout(d, domain, fingerprint) {
  return domain.keys.flatMap(({ current, declared, lineage }) => {
    const own = declared.filter(({ value }) => value.domain === domain.name);
    if (!current || own.some(({ kind }) => kind === "key-revocation")) return [];
    const vouches = declared.some(
      ({ kind, value }) => kind === "predecessor" && value.previousKey === fingerprint && d.home(value.issuerId),
    );
    const entitled = vouches || lineage.includes(fingerprint);
    return own
      .filter(({ kind, value }) => kind === "key-compromise" && value.compromised === fingerprint)
      .map((record) => {
        const { since, issuedAt } = record.value;
        return { since: end(since), issued: end(issuedAt), logged: loggedAt(d.homes, record), entitled };
      });
  });
}

/**
 * theftOf returns what the keys that a domain publishes have declared about a key, if anything.
 * @param {Dossier} d @param {import("./dns.js").Publication} domain @param {string} fingerprint
 * @returns {Theft | undefined}
 */
export function theftOf(d, domain, fingerprint) {
  const all = noticesAbout(d, domain, fingerprint);
  if (all.length === 0) return undefined;
  const anyEntitled = all.some(({ entitled }) => entitled);
  const notices = all.filter(({ entitled }) => entitled === anyEntitled);
  const starts = notices
    .filter((n) => !notices.some((later) => corrects(later, n)))
    .sort((a, b) => a.issued - b.issued || a.since - b.since)
    .map(({ since }) => since);
  return {
    since: starts[starts.length - 1],
    earliest: Math.min(...starts),
    latest: anyEntitled ? Math.max(...starts) : Infinity,
    reported: Math.min(...all.map(({ issued }) => issued)),
  };
}

/**
 * redated returns when the issuer or its home revoked a key, and the date that counts for a theft that they report.
 * @param {Dossier} d @param {string} fingerprint
 */
export function redated(d, fingerprint) {
  const { revoked, compromised } = d.ended(fingerprint);
  const theft = theftOf(d, d.domain, fingerprint);
  const replaced = compromised < Infinity && theft && theft.latest < Infinity;
  return { revoked, compromised: replaced ? Math.min(theft.earliest, revoked) : compromised };
}

/**
 * dependsOnNotice reports whether a signature's standing depends on which of the possible notices counts.
 * @param {Dossier} d @param {import("../keyring.js").Signature} signature
 */
export function dependsOnNotice({ openThefts, issuer }, signature) {
  if (openThefts.size === 0) return false;
  /** @param {"earliest" | "latest"} start */
  function keyringIf(start) {
    const keys = (issuer.keys ?? []).map((key) => {
      const theft = key.stolen && openThefts.get(key.fingerprint);
      return theft ? { ...key, stolen: theft[start] } : key;
    });
    return new Keyring(keys, issuer.endorsements);
  }
  const strict = keyringIf("earliest");
  const lenient = keyringIf("latest");
  return (
    strict.stolen(signature) !== lenient.stolen(signature) || strict.vouched(signature) !== lenient.vouched(signature)
  );
}
