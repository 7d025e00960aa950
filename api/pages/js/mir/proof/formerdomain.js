// Finds out whose statement an assertion is if its issuer has had several domains.
// assertions/proof/formerdomain.go does the same in Go, and explains the rules.
import { millis } from "../keyend.js";
import { Keyring } from "../keyring.js";
import { hasKey, NO_DOMAIN } from "./dns.js";
import { timely, useKeysOf } from "./keys.js";
import { loggedAt } from "./residence.js";
import { signatureOf } from "./statement.js";

/** @typedef {import("../keyring.js").Change} Change */
/** @typedef {import("./dns.js").Publication} Publication */
/** @typedef {import("./dossier.js").Dossier} Dossier */
/** @typedef {import("./statement.js").Statement} Statement */

/**
 * under returns a dossier with what one of the issuer's domains publishes. The result has no domain if that one does
 * not confirm the issuer.
 * @param {Dossier} d @param {string} name
 */
async function under(d, name) {
  const known = name === d.issuer.domain ? d : d.former.get(name);
  if (known) return known;
  const other = d.copy();
  const domain = await d.dns.lookUp(name);
  await useKeysOf(other, d.confirmedBy(domain) || handedOverBy(d, domain) ? domain : NO_DOMAIN);
  d.former.set(name, other);
  return other;
}

/**
 * handedOverBy reports whether a former domain names one of the issuer's IDs, and still publishes the key that signed
 * the change to the dossier's domain.
 * @param {Dossier} d @param {Publication} former
 */
const handedOverBy = (d, former) =>
  former.issuers.some((id) => d.passes(id)) &&
  changesOf(d).some(({ from, to, key }) => from === former.name && to === d.issuer.domain && hasKey(former, key));

/**
 * mayBeNamedBy reports whether a domain that does not confirm the issuer might do so with further records.
 * @param {Dossier} d @param {Publication} domain
 */
function mayBeNamedBy(d, { issuers }) {
  const missing = d.homes.some((r) => r.history.slice(1).some((entry) => !r.recordAt(entry)));
  return issuers.some((id) => (id ? d.passes(id) : missing));
}

/**
 * changesOf returns the changes of domain that were signed while their keys were in use.
 * @param {Dossier} d @returns {Change[]}
 */
export function changesOf(d) {
  return d.declared.flatMap((record) => {
    const { kind, value, keyFingerprint: key } = record;
    const logged = loggedAt(d.homes, record);
    if (kind !== "domain-change" || !d.home(value.issuerId) || !timely(d, { key, logged })) return [];
    return { from: value.from, to: value.to, key, logged: logged ?? value.issuedAt };
  });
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
 * @param {Dossier} d @param {string} domain
 */
export async function hasLeftFor(d, domain) {
  const left = d.issuer.domain ?? "";
  /** @param {Change} change */
  const counts = async (change) => d.keyring.speaks(change) || (await under(d, change.from)).keyring.speaks(change);
  const path = await successorsOf(left, 1, changesOf(d), counts);
  return d.present.domain !== left && path.includes(domain);
}

/** isElsewhere reports whether a statement was logged under another domain than the asked one. @param {Statement} s */
export const isElsewhere = ({ asked, held }) => Boolean(asked && held.domain) && held.domain !== asked;

/**
 * predatesFormerDomain reports whether a statement was logged before the issuer's first domain, and the reader asks
 * about a domain that the issuer has left. Nodes list it only under the present one.
 * @param {Statement} s
 */
export const predatesFormerDomain = ({ asked, held, by }) =>
  Boolean(held.later && asked && by.present.domain) && by.present.domain !== asked;

/** attribute gives a statement to the domain under which it was logged. @param {Statement} s */
export async function attribute(s) {
  const d = s.by;
  const held = s.held.domain;
  if (!held || s.afterMove) return;
  const former = await under(d, held);
  if (!former.issuer.domain && mayBeNamedBy(d, await d.dns.lookUp(held))) s.held.certain = false;
  const weaker = former.domain.keys.length === 0 && d.domain.keys.length > 0;
  const changes = changesOf(d);
  const { logged } = signatureOf(s);
  if (!former.issuer.domain || (isElsewhere(s) && (held === d.present.domain || weaker))) {
    const adopting = await successorsOf(held, logged, changes, async (change) => d.keyring.speaks(change));
    s.adopted = adopting.includes(d.issuer.domain ?? "");
    return;
  }
  const path = await successorsOf(held, logged, changes, async (change) => {
    const { keyring } = await under(d, change.to);
    const left = former.keyring.speaks(change) || (await under(d, change.from)).keyring.speaks(change);
    return left && (keyring.hasPublished() ? keyring : d.keyring).speaks(change);
  });
  const arrived = path.at(-1);
  const present = arrived ? await under(d, arrived) : undefined;
  s.by = present?.keyring.vouched(signatureOf(s)) ? continuedBy(former, present) : former;
}

/**
 * continuedBy returns the dossier of a domain that the issuer has left with its own signature.
 * @param {Dossier} former @param {Dossier} present
 */
function continuedBy(former, present) {
  const stolen = (former.issuer.keys ?? []).filter((key) => key.stolen).map((key) => ({ ...key, unseen: true }));
  const keys = [...stolen, ...(present.issuer.keys ?? [])];
  const issuer = { ...former.issuer, keys, movedTo: present.issuer.domain };
  const openThefts = new Map([...former.openThefts, ...present.openThefts]);
  return former.copy({ issuer, openThefts, keyring: new Keyring(keys, issuer.endorsements) });
}
