// Compares the node's answer with the finished result, which can only lower the verdict.
// assertions/proof/compare.go does the same in Go.
import { elsewhere } from "./doubts.js";
import { isElsewhere, predatesFormerDomain } from "./formerdomain.js";
import { listOf } from "./records.js";
import { predatesDomain } from "./statement.js";
import { UNPROVABLE_AGE } from "./thefts.js";

/** @typedef {import("./gather.js").Inquiry} Inquiry */
/** @typedef {import("./statement.js").Statement} Statement */

/** describe gives "a DISPUTE by issuer_…". @param {Statement} s */
const describe = ({ payload: { type, issuerId } }) => `${/^[AEIOU]/.test(type) ? "an" : "a"} ${type} by ${issuerId}`;

/**
 * compare requires that the answer shows a statement as it is proved.
 * @param {Inquiry} q @param {any} answer @param {Statement} s
 */
export function compare(q, answer, s) {
  const copies = listOf(answer.assertions).filter((shown) => shown.id === s.id);
  const gaps = copies.length > 0 ? copies.map((shown) => difference(shown, s)) : [omission(answer, s)];
  for (const gap of gaps) {
    if (gap.text) q.gaps.push({ ...gap, origin: s.at.origin });
  }
}

/** @param {any} answer @param {Statement} s @returns {import("./report.js").Gap} */
function omission(answer, s) {
  if (isElsewhere(s)) return { text: elsewhere(s, s.asked) }; // a node finds it only if it knows of a signed change
  if (predatesFormerDomain(s)) {
    const reason = `The issuer had no domain when ${s.id} was logged, and no longer has ${s.asked}.`;
    return { text: `${reason} Ask about its present domain too.` };
  }
  const text = answer.truncated
    ? `The answer has further pages, and this one does not show ${s.id}, ${describe(s)}.`
    : `The answer leaves out entry ${s.at.index} of ${s.at.origin}: ${s.id}, ${describe(s)}.`;
  return { verdict: "incomplete", admitted: Boolean(answer.truncated), text };
}

/**
 * difference has no text if there is none.
 * @param {any} shown @param {Statement} s @returns {import("./report.js").Gap}
 */
function difference(shown, s) {
  const { id, finding } = s;
  const { type, scope, context, issuerId } = s.payload;
  const sameWords = (shown.scope || "") === (scope || "") && (!context || shown.context === context);
  if (shown.type !== type || shown.issuer?.id !== issuerId || !sameWords) {
    const text = `The answer does not show ${id} as it was signed. It is ${describe(s)}.`;
    return { verdict: "incomplete", admitted: Boolean(shown.withheld), text };
  }
  let text = hiddenBy(shown, s);
  // The node may follow a later home than the proof can.
  const movedOn = shown.issuer.movedTo && shown.issuer.movedTo.issuerId !== s.by.homes[0].id;
  if (text) return { verdict: movedOn ? "unproved" : "incomplete", text };
  if (shown.revoked && !finding.withdrawn) {
    text =
      `The answer shows ${id} as revoked, but the proof has no valid revocation. ` +
      "If it was revoked just now, ask again in a minute.";
  } else if (!shown.revoked && finding.withdrawn) {
    text = `The node says that the revocation of ${id} does not count, but the proof does not show why.`;
  } else if (shown.keyStolen && !finding.stolen) {
    text =
      `The node says that the key which signed ${id} was stolen or revoked by then, but the proof does not ` +
      `show that. ${UNPROVABLE_AGE}`;
  } else if (!shown.keyStolen && finding.stolen) {
    text = `The node does not count the report that the key which signed ${id} was stolen, but the proof does not show why.`;
  } else if (s.keysRemoved) {
    text =
      "The node says that the domain used to publish a key of the issuer, and does not vouch for " +
      `the key which signed ${id}.`;
  } else if (!hasDomainOf(shown, s)) {
    text = `The node and the proof disagree about the domain behind ${id}.`;
  }
  return { text };
}

/**
 * hiddenBy returns a sentence about the logged fact that an answer hides, or "".
 * @param {any} shown @param {Statement} s
 */
export function hiddenBy(shown, { id, key, by, payload, finding, afterMove }) {
  if (finding.withdrawn && !shown.revoked && !shown.reportedRevocation) {
    return `The answer shows ${id} as active, but its issuer has revoked it.`;
  }
  if (afterMove && !shown.issuer?.afterMove) {
    return `The answer does not say that ${id} was logged after its issuer had left that home.`;
  }
  // Nodes apply a former home's revocations of keys only to the ID at that home.
  const homes = by.homes.filter((r, i) => i === 0 || r.id === payload.issuerId);
  const { revoked, compromised } = by.copy({ homes }).ended(key);
  const silent = (revoked < Infinity && !shown.keyRevokedAt) || (compromised < Infinity && !shown.keyCompromisedAt);
  if (afterMove || shown.revoked || !silent) return "";
  return `The answer does not say that the key which signed ${id} has been revoked or stolen.`;
}

/**
 * hasDomainOf reports whether the node and the reader agree on a statement's domain.
 * @param {any} shown @param {Statement} s
 */
function hasDomainOf({ issuer, domainWhenLogged }, s) {
  const now = issuer.verification?.by === "domain" && issuer.verification.domain;
  let then = !domainWhenLogged?.unconfirmed && domainWhenLogged?.domain;
  if (s.adopted && then === s.held.domain) then = domainWhenLogged.movedTo || then;
  // Only a node can know that a gap in the domain's verification has stayed open.
  const inOpenGap = domainWhenLogged && !then && !s.held.later && s.held.domain === now;
  // A node does not say which domain came first after the statement.
  const added = s.held.later && now && now === s.by.issuer.movedTo ? s.finding.domain : now;
  if (s.finding.domain) return (then || added) === s.finding.domain && !issuer.afterMove && !inOpenGap;
  const addedLater = predatesDomain(s) && domainWhenLogged && then !== s.by.issuer.domain;
  return !now || addedLater || !s.by.dns.options.tokensOf;
}

/**
 * findUncovered returns the IDs of the answer's assertions that the proof does not have, those of them that can
 * only be the node's word, and those of these whose issuer the asked domain does not name.
 * @param {Inquiry} q @param {any} answer @param {Statement[]} statements
 */
export function findUncovered(q, answer, statements) {
  const uncovered = listOf(answer.assertions).filter((shown) => !statements.some(({ id }) => id === shown.id));
  const unproved = [];
  const unnamed = [];
  const [domain] = q.dns.meant;
  for (const shown of uncovered) {
    const homes = q.logs.filter(({ node }) => node === shown.issuer?.home);
    q.require(homes);
    if (homes.length === 0 && q.options.nodes?.length && !q.filtered) continue; // the reader has not asked about its log
    if (q.logs.length === 0 || homes.some((log) => !log.verified)) {
      unproved.push(String(shown.id)); // a gap already says why
    } else if (domain && !q.unexplained && !q.issuers.has(shown.issuer?.id)) {
      unproved.push(String(shown.id));
      unnamed.push(String(shown.id));
      const text =
        `The node shows a statement by an issuer that ${domain} does not name today. A proof covers ` +
        "only the issuers that are in the domain's DNS.";
      q.gaps.push({ text });
    } else {
      q.gaps.push({
        text: "The node shows an assertion that is not in the proof. If it was made just now, ask again in a minute.",
      });
    }
  }
  return { uncovered: uncovered.map(({ id }) => String(id)), unproved, unnamed };
}
