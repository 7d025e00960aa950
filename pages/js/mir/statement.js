// Runs position.js on verified records. assertions/proof/statement.go does the same in Go, and explains the rules.
import { millis } from "./keyring.js";
import { decide } from "./position.js";

/** @typedef {import("./dossier.js").Dossier} Dossier */
/** @typedef {{key: string, payload: any, logged?: number}} Act a verified signature; logged is absent unless it is proved */
/**
 * @typedef {Act & {id: string, by: Dossier, at: {origin: string, index: number}, afterMove: boolean, revocations: Act[],
 *   elsewhere?: string, adoptedFrom?: string}} Statement an assertion with the revocations that its issuer's keys have
 *   signed. The domain under which it was logged is in elsewhere if the reader has asked about another one, and in
 *   adoptedFrom if only a later domain confirms it now.
 */

const CLOCKS_DIFFER = 300_000; // milliseconds

/** signatureOf uses the signer's time if the log's is not proved. @param {Act} act */
export const signatureOf = ({ key, payload, logged }) => ({ key, logged: logged ?? millis(payload.timestamp) });

/** timely reports whether a key is proved to have been in use when a record was logged. @param {Dossier} by @param {Omit<Act, "payload">} act */
export function timely(by, { key, logged }) {
  const { revoked } = by.ended(key);
  return logged ? logged <= revoked : revoked === Infinity && !by.declaredStolen(key) && !by.keyring.replaced(key);
}

/** endsInTime is timely for a revocation, which must also be older than the domain's. @param {Dossier} by @param {Act} act */
const endsInTime = (by, act) => timely(by, act) && !by.undated(signatureOf(act));

/** timelyRevocations returns the revocations whose keys were in use, and may speak for the domain. @param {Statement} s */
export function timelyRevocations({ key, by, revocations }) {
  return revocations.filter((r) => {
    const foreign = r.key !== key && !by.keyring.vouched(signatureOf(r));
    return endsInTime(by, r) && !(foreign && by.disowned(key));
  });
}

/** heldDomain returns the domain that a node gives an assertion, and since when it has been verified. @param {any} shown */
export function heldDomain({ issuer, domainWhenLogged }) {
  const held = domainWhenLogged ?? (issuer?.verification?.by === "domain" ? issuer.verification : null);
  return held && !held.unconfirmed && !issuer?.afterMove
    ? { domain: held.domain, since: held.inheritedSince ?? held.since }
    : {};
}

/** borrowOrder takes the order of several domains from the node's answer. @param {Statement[]} statements @param {any[]} answer */
export function borrowOrder(statements, answer) {
  if (new Set(statements.flatMap(({ by }) => by.issuer.domain || [])).size < 2) return;
  for (const { id, by, adoptedFrom } of statements) {
    const given = answer.find((shown) => shown.id === id) ?? {};
    const { domain, since } = heldDomain(adoptedFrom ? { issuer: given.issuer } : given);
    if (domain && domain === by.issuer.domain) Object.assign(by.issuer, { since, firstSight: true });
  }
}

/** predatesDomain reports whether only the home vouches for the key, and the domain came later. @param {Statement} s */
export function predatesDomain({ by, logged, payload }) {
  const verifiedLater = Date.parse(by.records[0].verifiedAt) > (logged ?? millis(payload.timestamp) + CLOCKS_DIFFER);
  const isPresent = Boolean(by.issuer.domain) && by.issuer.domain === by.records[0].domain;
  return isPresent && by.moves.length === 0 && verifiedLater && !by.keyring.hasPublished();
}

/** decideOn returns a finding for each statement, and the positions. @param {Statement[]} statements @param {string} asked */
export function decideOn(statements, asked) {
  return decide({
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
    })),
  });
}

/**
 * doubtsOf returns a sentence for each record whose effect depends on something that the proof does not show.
 * @param {Statement} s @param {import("./position.js").Finding} finding
 */
export function doubtsOf(s, finding) {
  const { id, by } = s;
  /** @param {string} what */
  const unvouched = (what) =>
    `There is no sign that ${by.issuer.domain ?? "the issuer's domain"} vouches for the key which signed ${what}. ` +
    "Either the issuer's home added that key, or the domain no longer publishes it, or the node leaves out its " +
    "endorsement.";
  const doubts = finding.unconfirmed ? [unvouched(id)] : [];
  if (!s.logged && !timely(by, s)) {
    doubts.push(`The proof does not show when ${id} was logged, although its key has been revoked or stolen.`);
  }
  for (const revocation of finding.withdrawn ? [] : s.revocations) {
    if (!endsInTime(by, revocation)) {
      doubts.push(
        `The key that signed a revocation of ${id} has been revoked or stolen, ` +
          "and the proof does not show that this came later.",
      );
    } else if (!by.keyring.barred(signatureOf(revocation))) {
      doubts.push(unvouched(`a revocation of ${id}`));
    }
  }
  return doubts;
}
