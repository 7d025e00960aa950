// Runs position.js on verified records. assertions/proof/statement.go does the same in Go, and explains the rules.
import { hex } from "../bytes.js";
import { millis } from "../keyend.js";
import { decide } from "../position.js";
import { sha256 } from "../sha256.js";
import { disowned, timely, undated } from "./keys.js";
import { loggedBetween } from "./residence.js";

/** @typedef {import("./records.js").Parsed} Parsed */
/** @typedef {import("./dossier.js").Dossier} Dossier */
/**
 * @typedef {{key: string, payload: any, logged?: number}} Act a verified signature; logged is absent unless it is
 * proved
 */
/**
 * @typedef {object} Context
 * @property {string} id
 * @property {Dossier} by
 * @property {{origin: string, index: number}} at
 * @property {boolean} [afterMove]
 * @property {Act[]} revocations those that its issuer's keys have signed
 * @property {string} asked the domain that the reader has asked about, or ""
 * @property {import("./residence.js").Tenure} held the domain under which it was logged
 * @property {boolean} [adopted] only a later domain confirms it now
 * @property {boolean} [keysRemoved] set by noteRemovedKeys
 * @property {Partial<import("../position.js").Finding>} finding set by decideOn
 */
/** @typedef {Act & Context} Statement an assertion whose signature is verified */

/** @param {Parsed} record @param {number} [logged] @returns {Act} */
export const actOf = ({ keyFingerprint, value }, logged) => ({ key: keyFingerprint, payload: value, logged });

/**
 * @param {Parsed} assertion @param {Dossier} by @param {Context["at"]} at @param {number} [logged] @returns
 * {Statement}
 */
export function statementOf(assertion, by, at, logged) {
  const id = `assertion_${hex(sha256(assertion.form))}`;
  return { ...actOf(assertion, logged), id, by, at, asked: by.asked, revocations: [], held: {}, finding: {} };
}

/** signatureOf uses the signer's time if the log's is not proved. @param {Act} act */
export const signatureOf = ({ key, payload, logged }) => ({ key, logged: logged ?? millis(payload.timestamp) });

/**
 * endsInTime is timely for a revocation, which must also be older than the domain's.
 * @param {Dossier} by @param {Act} act
 */
export const endsInTime = (by, act) => timely(by, act) && !undated(by, signatureOf(act));

/**
 * timelyRevocations returns the revocations whose keys were in use, and may speak for the domain.
 * @param {Statement} s
 */
export function timelyRevocations({ key, by, revocations }) {
  return revocations.filter((r) => {
    const foreign = r.key !== key && !by.keyring.vouched(signatureOf(r));
    return endsInTime(by, r) && !(foreign && disowned(by, key));
  });
}

/**
 * heldDomain returns the domain that a node gives an assertion, and since when it has been verified.
 * @param {any} shown
 */
export function heldDomain({ issuer, domainWhenLogged }) {
  const held = domainWhenLogged ?? (issuer?.verification?.by === "domain" ? issuer.verification : null);
  return held && !held.unconfirmed && !issuer?.afterMove
    ? { domain: held.domain, since: held.inheritedSince ?? held.since }
    : {};
}

/**
 * borrowOrder takes the order of several domains from the node's answer.
 * @param {Statement[]} statements @param {any[]} answer
 */
export function borrowOrder(statements, answer) {
  if (new Set(statements.flatMap(({ by }) => by.issuer.domain || [])).size < 2) return;
  for (const { id, by, adopted } of statements) {
    const given = answer.find((shown) => shown.id === id) ?? {};
    const { domain, since } = heldDomain(adopted ? { issuer: given.issuer } : given);
    if (domain && domain === by.issuer.domain) Object.assign(by.issuer, { since, firstSight: true });
  }
}

/**
 * noteRemovedKeys keeps a position from being stronger than that of a node which has seen a domain remove all keys.
 * @param {Statement[]} statements @param {any[]} answer
 */
export function noteRemovedKeys(statements, answer) {
  for (const s of statements) {
    const hasDomain = s.by.issuer.domain && !s.afterMove && !predatesDomain(s);
    if (!hasDomain || s.by.keyring.hasPublished()) continue;
    s.keysRemoved = answer.some(({ id, issuer, anchor }) => id === s.id && issuer?.hasAnchoredKey && anchor === "home");
  }
}

/** predatesDomain reports whether only the home vouches for the key, and the domain came later. @param {Statement} s */
export function predatesDomain(s) {
  const { issuer, present, homes, keyring } = s.by;
  const isPresent = Boolean(issuer.domain) && issuer.domain === present.domain && homes.length === 1;
  const later = s.held.later || millis(present.verifiedAt) > loggedBetween(s).until;
  return isPresent && later && !keyring.hasPublished();
}

/**
 * decideOn sets the finding of each statement, and returns the decision.
 * @param {Statement[]} statements @param {string} asked
 */
export function decideOn(statements, asked) {
  const decision = decide({
    asked,
    issuers: [...new Set(statements.map(({ by }) => by.issuer))],
    statements: statements.map((s) => ({
      ...signatureOf(s),
      id: s.id,
      issuer: s.afterMove ? s.payload.issuerId : s.by.issuer.id,
      domain: s.afterMove || predatesDomain(s) ? undefined : s.by.issuer.domain,
      type: s.payload.type,
      disputes: s.payload.disputes?.toLowerCase(),
      revocations: timelyRevocations(s).map(signatureOf),
      keysRemoved: s.keysRemoved,
    })),
  });
  for (const [i, s] of statements.entries()) s.finding = decision.findings[i];
  return decision;
}
