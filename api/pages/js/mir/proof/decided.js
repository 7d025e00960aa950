// Applies the steps of a proved look-up to one assertion of a saved proof.
// assertions/proof/standing.go and anchor.go do the same in Go, and explain the rules.
import { millis } from "../keyend.js";
import { need } from "../rejection.js";
import { hiddenBy } from "./compare.js";
import { hasKey } from "./dns.js";
import { Dossier } from "./dossier.js";
import { doubtsOf } from "./doubts.js";
import { attribute } from "./formerdomain.js";
import { Inquiry } from "./gather.js";
import { undated } from "./keys.js";
import { checkMoves, succeeds } from "./moves.js";
import { readRecord } from "./records.js";
import { accuses, conclude } from "./report.js";
import { loggedAt, Residence } from "./residence.js";
import {
  actOf,
  decideOn,
  heldDomain,
  noteRemovedKeys,
  signatureOf,
  statementOf,
  timelyRevocations,
} from "./statement.js";

/** @typedef {import("./records.js").Parsed} Parsed */
/**
 * @typedef {object} SavedAssertion
 * @property {{assertion: any, proof: any}} answer
 * @property {Awaited<ReturnType<typeof import("../assertion.js").verifyAssertion>>} verified the result for that answer
 * @property {unknown[]} evidence the records about the issuer's keys
 * @property {unknown} index the proof from the index, if there is one
 * @property {import("../receipt.js").Trust} trust
 */

/** parse reads a record that verifyAssertion has accepted. @param {string} body */
function parse(body) {
  const record = readRecord(body);
  need(record, "INVALID_SCHEMA", "a record is malformed");
  return record;
}

/** @param {any} proof @returns {string[]} */
const issuersIn = (proof) => [proof.issuer, ...(proof.migration?.issuers ?? [])];

/** @param {{origin: string, size?: number}[]} logs @param {{origin: string, index: number}} entry */
const include = (logs, entry) => logs.some(({ origin, size = 0 }) => origin === entry.origin && size > entry.index);

/**
 * inquire returns an inquiry about the assertion's issuer, whose heads may be of any age.
 * @param {SavedAssertion} saved
 */
function inquire({ answer, verified, evidence, index, trust }) {
  const q = new Inquiry(index, { ...trust, issuer: verified.issuer.id, maxAge: Infinity });
  for (const body of [...evidence, ...issuersIn(answer.proof)]) q.store.add(body);
  return q;
}

/**
 * notRevokedAt returns a time at which the logs of the issuer's homes had no revocation of the assertion, or null if
 * the proof does not show one. It throws a Rejection if the proof contradicts the answer.
 * @param {SavedAssertion} saved
 */
export async function notRevokedAt(saved) {
  const { answer, verified } = saved;
  if (!saved.index || verified.revocation) return null;
  /** @param {string | undefined} text */
  const refuse = (text) =>
    need(!text, "INVALID_SCHEMA", `the answer contradicts the proof from the index: ${text?.slice(0, -1)}`);
  const q = inquire(saved);
  const assertion = parse(answer.proof.record);
  const by = await q.relyOn(verified.issuer.id);
  let disputed = Boolean(answer.assertion.reportedRevocation);
  if (by && (await by.signed(assertion))) {
    const s = statementOf(assertion, by, verified.logged);
    s.afterMove = verified.afterMove;
    s.revocations = await q.revocationsOf(s.id, by);
    s.finding.withdrawn = timelyRevocations(s).length > 0;
    refuse(hiddenBy(answer.assertion, s));
    disputed ||= s.revocations.length > 0;
  }
  const { verdict, asOf, logs, findings } = conclude(q);
  refuse(findings.find(accuses)?.text);
  return verdict === "complete" && include(logs, verified.logged) && !disputed ? asOf : null;
}

/**
 * decided returns what the domain's keys make of the assertion, with a sentence for each doubt that remains. It
 * returns null if nothing can be learned about the issuer's domain.
 * @param {SavedAssertion} saved
 */
export async function decided(saved) {
  const { answer, verified, trust } = saved;
  const s = await statementBy(await dossierOf(saved), saved);
  await attribute(s);
  const { domain: shown } = heldDomain(answer.assertion);
  const dropped = Boolean(shown) && shown !== verified.present.domain;
  if (!s.by.issuer.domain && (dropped || s.by.silent || !trust.tokensOf)) return null;
  noteRemovedKeys([s], [answer.assertion]);
  const [finding] = decideOn([s], "").findings;
  const onlyThen = s.by.keyring.vouched(signatureOf(s)) && !s.by.keyring.vouched({ key: s.key, logged: Date.now() });
  if (verified.logged.keyEnded && !finding.stolen && onlyThen) return null; // all depends on a time that is not proved
  const doubts = doubtsOf(s);
  if (s.by.homes.length < issuersIn(answer.proof).length) {
    doubts.push("Nothing here shows that the issuer's domain vouched for the key that signed its move.");
  }
  if (answer.assertion.keyStolen && answer.assertion.keyStolenSince && !finding.stolen) {
    doubts.push("The node says that the domain has reported the key as stolen, but the proof does not show that.");
  }
  if (s.keysRemoved) {
    doubts.push("The node says that the domain used to publish a key of the issuer, and does not vouch for this one.");
  }
  if (undated(s.by, signatureOf(s))) {
    doubts.push(`The issuer's domain has revoked the key which signed ${s.id}, and no proof shows when.`);
  }
  if (s.adopted) doubts.push(`The issuer's former domain, ${s.held.domain}, no longer confirms ${s.id}.`);
  const withdrawnAt = finding.withdrawn ? new Date(signatureOf(s.revocations[0]).logged) : null;
  return { ...finding, withdrawnAt, doubts };
}

/**
 * dossierOf returns the verified records about the issuer. If one of the answer's moves does not count, the
 * assertion's own ID stands alone.
 * @param {SavedAssertion} saved
 */
async function dossierOf(saved) {
  const q = inquire(saved);
  const { proof } = saved.answer;
  const records = issuersIn(proof).map((body) => parse(body).value);
  /** @param {string} id @param {Parsed} [left] */
  async function residenceOf(id, left) {
    const record = records.find((issuer) => issuer.id === id);
    const r = new Residence(id, await q.store.logs(record.home));
    if (!r.record || r.record.sequence < record.sequence) r.record = record;
    r.left = left;
    r.released = left !== undefined && r.hasReleased(left);
    return r;
  }
  /** @param {Residence[]} homes */
  async function identified(homes) {
    const d = new Dossier(q.dns, homes);
    await d.addKeyRevocations((proof.migration?.keyRevocations ?? []).map(parse));
    await d.addKeyRevocations(homes.flatMap((r) => r.keyRevocations));
    await d.identify();
    return d;
  }
  const own = await identified([await residenceOf(records[0].id)]);
  /** @type {Parsed[]} the latest first */
  const moves = (proof.migration?.moves ?? []).map(parse).reverse();
  if (moves.length === 0) return own;
  const homes = [await residenceOf(moves[0].value.to)];
  for (const move of moves) homes.push(await residenceOf(move.value.issuerId, move));
  const d = await identified(homes);
  await checkMoves(d);
  const arrived = moves.every(
    (move, i) => homes[i].arrival?.hash === move.hash || hasKey(d.domain, move.keyFingerprint),
  );
  const released = own.candidates().length === 0 || (await succeeds(q, d, own));
  return d.gaps.length === 0 && arrived && released ? d : own;
}

/**
 * statementBy returns the assertion, with its revocation if a key in the dossier has signed that.
 * @param {Dossier} d @param {SavedAssertion} saved
 */
async function statementBy(d, { answer: { proof }, verified: { issuer, logged, afterMove, revocation } }) {
  const home = d.home(issuer.id);
  const s = statementOf(parse(proof.record), d, logged, millis(logged.at));
  s.afterMove = afterMove && Boolean(home?.left);
  if (home?.gaps.length === 0 && include(home.logs, logged)) {
    s.held = home.tenureAt(s);
  } else {
    s.held = { domain: issuer.domain, certain: !issuer.domain || millis(issuer.verifiedAt) <= millis(logged.at) };
  }
  const ending = readRecord((proof.revocation ?? proof.reportedRevocation)?.record);
  if (ending && String(ending.value.assertionId).toLowerCase() === s.id && (await d.signed(ending))) {
    const hasReceipt = revocation && ending.kind === "revocation";
    s.revocations = [actOf(ending, hasReceipt ? millis(revocation.logged.at) : loggedAt(d.homes, ending))];
  }
  return s;
}
