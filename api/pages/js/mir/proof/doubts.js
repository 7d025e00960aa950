// A missing record can only weaken a verdict. assertions/proof/doubts.go does the same in Go, and explains the rules.
import { endAt } from "../keyend.js";
import { compromised } from "../keyring.js";
import { changesOf, isElsewhere } from "./formerdomain.js";
import { disowned, retired } from "./keys.js";
import { loggedBetween } from "./residence.js";
import { endsInTime, signatureOf, timelyRevocations } from "./statement.js";
import { dependsOnNotice, UNPROVABLE_AGE } from "./thefts.js";

/** @typedef {import("./dossier.js").Dossier} Dossier */
/** @typedef {import("./statement.js").Statement} Statement */

/**
 * doubtsOf returns a sentence for each part of a statement's finding that the proof does not settle.
 * @param {Statement} s
 */
export function doubtsOf(s) {
  const { id, by, finding } = s;
  const revocation = `a revocation of ${id}`;
  const doubts = s.afterMove ? [] : [doubtAbout(by, signatureOf(s), id), doubtAboutDomain(s), doubtAboutNotices(s)];
  if (!s.logged && retired(by, s.key)) {
    doubts.push(`The proof does not show when ${id} was logged, although its key has been revoked or stolen.`);
  }
  if (finding.withdrawn) {
    doubts.push(doubtAbout(by, signatureOf(timelyRevocations(s)[finding.ignored ?? 0]), revocation));
    return doubts.filter(Boolean);
  }
  for (const r of s.revocations) {
    if (!endsInTime(by, r)) {
      doubts.push(
        `The key that signed ${revocation} has been revoked or stolen, and the proof does not show that this came later.`,
      );
    } else if (!by.keyring.barred(signatureOf(r))) {
      doubts.push(unvouched(by, r.key, revocation));
    }
  }
  return doubts.filter(Boolean);
}

/**
 * doubtAbout returns why a hidden declaration could change what a signature counts for, or "".
 * @param {Dossier} d @param {import("../keyring.js").Signature} signature @param {string} record
 */
function doubtAbout(d, signature, record) {
  if (d.domain.keys.length === 0) return ""; // without a key, the domain can have declared nothing
  if (!d.keyring.vouched(signature)) return unvouched(d, signature.key, record);
  if (!compromised(d.issuer.reported?.[signature.key], signature.logged) || d.keyring.barred(signature)) return "";
  return (
    `The key that signed ${record} is reported stolen, and the proof cannot show whether ${d.domain.name} has ` +
    "declared that theft."
  );
}

/**
 * unvouched returns the doubt about a record for whose key the domain does not vouch.
 * @param {Dossier} d @param {string} key @param {string} record
 */
function unvouched(d, key, record) {
  const { domain } = d.issuer;
  const doubt = `There is no sign that ${domain ?? "the issuer's domain"} vouches for the key which signed ${record}.`;
  const listed = d.domain.keys.find(({ fingerprint }) => fingerprint === key);
  if ((domain && disowned(d, key)) || endAt({ revoked: listed?.ends.revoked })) {
    return `${doubt} It has revoked that key, and no proof shows when.`;
  }
  if (listed) return `${doubt} That key had expired by then.`;
  return (
    `${doubt} Either the issuer's home added that key, or the domain does not publish it, or the node leaves out ` +
    "its endorsement."
  );
}

/**
 * doubtAboutNotices returns a doubt if the choice of a notice matters to a statement, to one of its revocations or to
 * a change of domain, and otherwise "".
 * @param {Statement} s
 */
function doubtAboutNotices(s) {
  const signatures = [signatureOf(s), ...s.revocations.map(signatureOf), ...changesOf(s.by)];
  if (!signatures.some((signature) => dependsOnNotice(s.by, signature))) return "";
  return (
    `A report of a stolen key may concern ${s.id}, but the proof does not show which report counts, ` +
    `if any. ${UNPROVABLE_AGE}`
  );
}

/** doubtAboutDomain returns why a statement may be another domain's than it seems, or "". @param {Statement} s */
function doubtAboutDomain(s) {
  const { domain, movedTo } = s.by.issuer;
  if (!s.held.certain) {
    return (
      `The proof does not show which domain the issuer had when ${s.id} was logged. ` +
      "The node may run an older version."
    );
  }
  if (isElsewhere(s) && (movedTo ?? domain) !== s.asked) return elsewhere(s, s.asked);
  return domain && s.held.domain && domain !== s.held.domain && !s.adopted ? elsewhere(s, domain) : "";
}

/**
 * elsewhere returns the doubt about a statement that was logged under another domain.
 * @param {Statement} s @param {string} domain
 */
export const elsewhere = ({ id, held }, domain) =>
  `The issuer of ${domain} had the domain ${held.domain} when ${id} was logged. Ask about that domain too.`;

/** @param {Statement} s */
const speakerOf = ({ by, finding, afterMove, payload }) =>
  by.issuer.movedTo ?? finding.domain ?? (afterMove ? payload.issuerId : by.issuer.id);

/**
 * addDoubts adds a gap for each doubt about a statement, and about its order among some others of its speaker.
 * @param {import("./gather.js").Inquiry} q @param {Statement} s @param {Statement[]} others
 */
export function addDoubts(q, s, others) {
  const doubts = doubtsOf(s);
  const { from, until } = loggedBetween(s);
  const unordered = others
    .filter((other) => speakerOf(other) === speakerOf(s))
    .find((other) => from < loggedBetween(other).until && loggedBetween(other).from < until);
  if (unordered) doubts.push(`The proof does not show whether ${unordered.id} or ${s.id} was logged first.`);
  for (const text of doubts) q.gaps.push({ origin: s.at.origin, text });
}
