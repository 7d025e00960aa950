// Finds out whose statement an assertion is if its issuer has had several domains.
// assertions/proof/formerdomain.go does the same in Go, and explains the rules.
import { hex } from "./bytes.js";
import { keyOf } from "./indexed.js";
import { millis } from "./keyring.js";
import { readIssuer } from "./parties.js";
import { signatureOf, timely } from "./statement.js";

/** @typedef {import("./comparison.js").Comparison} Comparison */
/** @typedef {import("./keyring.js").Change} Change */
/** @typedef {import("./statement.js").Statement} Statement */

/**
 * domainAt returns the domain that the home's logs gave an ID at an entry, or else the first one afterwards, or "".
 * It is certain if the proof shows every record from the one with that domain up to the entry.
 * @param {Comparison} c @param {string} id @param {{origin: string, index: number}} at
 */
export function domainAt(c, id, at) {
  let domain = "";
  let certain = false;
  let passed = false; // the entry's log
  for (const log of c.logs) {
    for (const item of log.keys?.get(hex(keyOf("issuer", id)))?.items ?? []) {
      const later = passed || (log.origin === at.origin && item.index > at.index);
      if (later && domain) return { domain, certain };
      const record = readIssuer(c.records.get(item.record)?.body);
      if (!record && item.kind === "issuer") certain = false;
      if (record?.home === log.domain && record.domain) {
        domain = record.domain;
        certain = !later;
      }
    }
    passed ||= log.origin === at.origin;
  }
  return { domain, certain };
}

/** changesOf returns the changes of domain that are valid and timely. @param {import("./dossier.js").Dossier} d */
async function changesOf(d) {
  /** @type {Change[]} */
  const valid = [];
  for (const { value, hash } of d.evidence) {
    const { issuerId, from, to, issuedAt, keyFingerprint: key } = value;
    const payload = `mir-domain-change:1:${issuerId}:${from}:${to}:${issuedAt}`;
    const logged = d.loggedAt(hash);
    if (!value.mirDomainChange || !(await d.signed(issuerId, { ...value, payload }))) continue;
    if (timely(d, { key, logged })) valid.push({ from, to, key, logged: logged ?? issuedAt });
  }
  return valid;
}

/**
 * successorsOf returns the domains to which an issuer has moved since a time, or none if it is where it began.
 * @param {string} domain @param {number} since @param {Change[]} changes @param {(c: Change) => Promise<boolean>} counts
 */
async function successorsOf(domain, since, changes, counts) {
  /** @type {Pick<Change, "to" | "logged">} */
  let last = { to: domain, logged: since };
  const path = [];
  for (;;) {
    const from = last.to;
    for (const c of changes) {
      if (c.from === from && millis(c.logged) > millis(last.logged) && (await counts(c))) last = c;
    }
    if (last.to === domain) return [];
    if (last.to === from) return path;
    path.push(last.to);
  }
}

/**
 * hasLeftFor reports whether a dossier's domain has signed that the issuer left it, on a way that leads to another.
 * @param {import("./dossier.js").Dossier} d @param {string} domain
 */
export async function hasLeftFor(d, domain) {
  const left = d.issuer.domain ?? "";
  /** @param {Change} change */
  const counts = async (change) => d.keyring.speaks(change) || (await d.under(change.from)).keyring.speaks(change);
  const path = await successorsOf(left, 1, await changesOf(d), counts);
  return d.records[0].domain !== left && path.includes(domain);
}

/**
 * attribute gives a statement to the domain under which it was logged.
 * @param {Statement} s @param {string} held @param {boolean} asked the reader has asked about the dossier's domain
 */
export async function attribute(s, held, asked) {
  const d = s.by;
  if (!held || s.afterMove) return;
  if (asked && held !== d.issuer.domain) s.elsewhere = held;
  const former = await d.under(held);
  const weaker = !former.keyring.hasPublished() && d.keyring.hasPublished();
  const changes = await changesOf(d);
  const { logged } = signatureOf(s);
  if (!former.issuer.domain || (s.elsewhere && (held === d.records[0].domain || weaker))) {
    const adopting = await successorsOf(held, logged, changes, async (change) => d.keyring.speaks(change));
    if (adopting.includes(d.issuer.domain ?? "")) s.adoptedFrom = held;
    return;
  }
  const path = await successorsOf(held, logged, changes, async (change) => {
    const { keyring } = await d.under(change.to);
    const left = former.keyring.speaks(change) || (await d.under(change.from)).keyring.speaks(change);
    return left && (keyring.hasPublished() ? keyring : d.keyring).speaks(change);
  });
  const arrived = path.at(-1);
  const present = arrived ? await d.under(arrived) : undefined;
  s.by = present?.keyring.vouched(signatureOf(s)) ? former.continuedBy(present) : former;
}

/**
 * compareElsewhere handles a statement that was logged under another domain than the one that the reader asked about.
 * @param {Comparison} c @param {Statement} s @param {boolean} shown the answer has it
 */
export function compareElsewhere(c, { id, by, at, payload, elsewhere }, shown) {
  const asked = c.dossiers.get(payload.issuerId)?.issuer.domain;
  if (shown && (by.issuer.movedTo ?? by.issuer.domain) === asked) return;
  c.find(
    { verdict: "unproved", origin: at.origin },
    `The issuer of ${asked} had the domain ${elsewhere} when ${id} was logged. Ask about that domain too.`,
  );
}
