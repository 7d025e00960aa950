// Finds out what the proof from the logs' indexes shows, and checks that the answer says the same.
// Package assertions/proof does the same in Go. The manual: /manual/guides/prove-a-look-up.
import { accuses, Comparison, listOf } from "./comparison.js";
import { compareElsewhere } from "./formerdomain.js";
import { gather, recordsOf, revocationsOf } from "./gather.js";
import { checkOptions, need } from "./rejection.js";
import { borrowOrder, decideOn, doubtsOf, predatesDomain, timelyRevocations } from "./statement.js";

/** @typedef {import("./statement.js").Statement} Statement */

/** withArticle gives "a DISPUTE", but "an INTENT". @param {string} type */
const withArticle = (type) => `${/^[AEIOU]/.test(type) ? "an" : "a"} ${type}`;

/**
 * verifyLookup finds out what the logs have about a file, and what each domain therefore says: show `positions`,
 * which take nothing from the node's answer but the order of several domains. It also checks that the answer shows
 * every such assertion, with its true type, issuer and domain, and that it hides no revocation and invents nothing.
 * Only the verdict "complete" means that it does. `uncovered` lists the answer's assertions about which the proof
 * says nothing. `unproved` lists those of them whose log could not be verified: show them as the node's word.
 * Do the same with `formerDomains`, which has by ID the domains that issuers have left, and that no longer confirm
 * their assertions.
 * @param {any} answer of GET /assertions?hash=…&prove=true, parsed
 * @param {string} hash the file's SHA-256 in hex, as you have computed it
 * @param {import("./comparison.js").LookupOptions} options
 */
export async function verifyLookup(answer, hash, options) {
  checkOptions(options);
  if (!/^[0-9a-f]{64}$/i.test(hash)) throw new TypeError("hash must be a SHA-256 in hex");
  if (!Array.isArray(answer?.assertions)) {
    throw new TypeError(answer?.error ?? "this is not the parsed answer of GET /assertions");
  }
  const c = new Comparison(options);
  if (!answer.index || answer.artifactHash !== hash.toLowerCase()) {
    if (answer.index) c.find({ verdict: "invalid" }, "The answer is about another file.");
    else c.find({ verdict: "unproved" }, "The node gave no proof. It may run an older version.");
    return { ...c.conclude(), uncovered: [], unproved: [], positions: [] };
  }
  await c.read(answer.index);
  const statements = await gather(c, answer.artifactHash);
  const { findings } = decideOn(statements, "");
  for (const [i, s] of statements.entries()) {
    for (const doubt of doubtsOf(s, findings[i])) c.find({ verdict: "unproved", origin: s.at.origin }, doubt);
    compareStatement(c, answer, s, findings[i]);
  }
  borrowOrder(statements, listOf(answer.assertions));
  const { positions } = decideOn(statements, options.domain?.toLowerCase() ?? "");
  const uncovered = listOf(answer.assertions).filter((shown) => !statements.some(({ id }) => id === shown.id));
  /** @type {string[]} */
  const unproved = [];
  for (const shown of uncovered) {
    const homes = c.logs.filter(({ domain }) => domain === shown.issuer?.home);
    if (!c.filtered && homes.length === 0 && options.nodes?.length) continue; // the reader has not asked about its log
    for (const log of homes) c.require(log);
    if (c.logs.length === 0 || homes.some((log) => !log.keys)) {
      unproved.push(String(shown.id)); // there is a finding that says why
      continue;
    }
    const home = c.filtered ? undefined : homes[0];
    const text =
      "The node shows an assertion that is not in the proof. If it was made just now, ask again in a minute.";
    c.find({ verdict: "unproved", origin: home?.origin }, text);
  }
  if (answer.coverage?.state === "partial" && statements.length === 0) {
    c.find(
      { verdict: "unproved" },
      "The node says that it lacks some records, so it cannot prove that there are none.",
    );
  }
  return { ...c.conclude(), uncovered: uncovered.map(({ id }) => String(id)), unproved, positions };
}

/**
 * notRevokedAt returns a time at which the logs of the issuer's homes had no revocation of a verified
 * assertion, or null if the proof does not show one. It throws a Rejection if the proof contradicts the answer.
 * @param {Awaited<ReturnType<typeof import("./assertion.js").verifyAssertion>>} verified
 * @param {any} shown what the answer says about it @param {any} index @param {import("./receipt.js").Trust} trust
 */
export async function notRevokedAt({ id, issuer, key, payload, logged, afterMove, revocation }, shown, index, trust) {
  if (!index || revocation) return null;
  const c = new Comparison({ ...trust, issuer: issuer.id, maxAge: Infinity });
  await c.read(index);
  const by = await recordsOf(c, issuer.id);
  const revocations = by ? await revocationsOf(c, id, issuer.id, by) : [];
  if (by) {
    const s = { id, key: key.fingerprint, payload, by, at: logged, afterMove, revocations };
    compareKey(c, s, shown);
    compareEnd(c, s, shown, timelyRevocations(s).length > 0);
  }
  const { verdict, asOf, logs, findings } = c.conclude();
  const wrong = findings.find(accuses);
  need(!wrong, "INVALID_SCHEMA", `the answer contradicts the proof from the index: ${wrong?.text.slice(0, -1)}`);
  const covered = logs.some(({ origin, size = 0 }) => origin === logged.origin && size > logged.index);
  return verdict === "complete" && covered && !shown.reportedRevocation && revocations.length === 0 ? asOf : null;
}

/**
 * compareStatement requires that the answer shows an assertion as it is proved.
 * @param {Comparison} c @param {any} answer @param {Statement} s @param {import("./position.js").Finding} finding
 */
function compareStatement(c, answer, s, finding) {
  const { id, at } = s;
  const { type, scope, context, issuerId } = s.payload;
  /** @param {unknown} admitted @param {string} text */
  const find = (admitted, text) =>
    c.find({ verdict: "incomplete", origin: at.origin, admitted: Boolean(admitted) }, text);
  const copies = listOf(answer.assertions).filter((shown) => shown.id === id);
  for (const shown of copies) {
    const words = (shown.scope || "") === (scope || "") && (!context || shown.context === context);
    if (shown.type !== type || shown.issuer?.id !== issuerId || !words) {
      find(
        shown.withheld,
        `The answer does not show ${id} as it was signed. It is ${withArticle(type)} by ${issuerId}.`,
      );
    }
    compareEnd(c, s, shown, Boolean(finding.withdrawn));
    compareKey(c, s, shown);
    compareDomain(c, s, shown, finding.domain);
    if (shown.keyStolen && !finding.stolen) {
      c.find(
        { verdict: "unproved", origin: at.origin },
        `The node says that the key which signed ${id} was stolen or revoked by then, but the proof does not show that.`,
      );
    }
  }
  if (s.elsewhere) return compareElsewhere(c, s, copies.length > 0);
  if (copies.length > 0) return;
  const what = `${id}, ${withArticle(type)} by ${issuerId}`;
  if (answer.truncated) find(true, `The answer has further pages, and this one does not show ${what}.`);
  else find(false, `The answer leaves out entry ${at.index} of ${at.origin}: ${what}.`);
}

/**
 * compareEnd requires that the answer shows an assertion as revoked if, and only if, it is withdrawn.
 * @param {Comparison} c @param {Statement} s @param {any} shown @param {boolean} withdrawn
 */
function compareEnd(c, { id, at: { origin } }, shown, withdrawn) {
  if (Boolean(shown.revoked) === withdrawn) return;
  if (shown.revoked) {
    const text =
      `The answer shows ${id} as revoked, but the proof has no valid revocation. ` +
      "If it was revoked just now, ask again in a minute.";
    c.find({ verdict: "unproved", origin }, text);
  } else if (shown.reportedRevocation) {
    const text = `The node says that the revocation of ${id} does not count, but the proof does not show why.`;
    c.find({ verdict: "unproved", origin }, text);
  } else {
    c.find({ verdict: "incomplete", origin }, `The answer shows ${id} as active, but its issuer has revoked it.`);
  }
}

/**
 * compareKey requires that the answer warns of a revoked or stolen key, and of an assertion that an
 * old home logged after the issuer had left.
 * @param {Comparison} c @param {Statement} s @param {any} shown
 */
function compareKey(c, { id, key, by, at, afterMove, payload }, shown) {
  /** @param {string} what */
  const find = (what) => c.find({ verdict: "incomplete", origin: at.origin }, `The answer does not say that ${what}.`);
  const { revoked, compromised } = by.ended(key, payload.issuerId);
  const silent = (revoked < Infinity && !shown.keyRevokedAt) || (compromised < Infinity && !shown.keyCompromisedAt);
  if (afterMove && !shown.issuer?.afterMove) find(`${id} was logged after its issuer had left that home`);
  if (!afterMove && !shown.revoked && silent) find(`the key which signed ${id} has been revoked or stolen`);
}

/**
 * compareDomain requires that the node and the reader agree on the issuer's domain.
 * @param {Comparison} c @param {Statement} s @param {any} shown @param {string | undefined} domain
 */
function compareDomain(c, s, { issuer, domainWhenLogged }, domain) {
  /** @param {string} text */
  const find = (text) => c.find({ verdict: "unproved", origin: s.at.origin }, text);
  const now = issuer?.verification?.by === "domain" && issuer.verification.domain;
  let then = !domainWhenLogged?.unconfirmed && domainWhenLogged?.domain;
  if (then && then === s.adoptedFrom && domainWhenLogged.movedTo === domain) {
    c.formerDomains[s.id] = then;
    then = domain;
  }
  if (predatesDomain(s) && domainWhenLogged && then !== s.by.issuer.domain) return;
  if (domain && ((then || now) !== domain || issuer?.afterMove)) {
    find(`The answer does not attribute ${s.id} to ${domain}, although that domain names its issuer.`);
  } else if (!domain && now && c.options.tokensOf) {
    find(`The answer gives the issuer of ${s.id} a domain that the proof does not confirm.`);
  }
}
