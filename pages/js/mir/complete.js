// Checks that an answer leaves nothing out, by comparing it with the proof from the logs' indexes.
// Package assertions/proof does the same in Go. The manual: /manual/guides/prove-a-look-up.
import { TYPES } from "./assertion.js";
import { hex } from "./bytes.js";
import { Comparison, listOf } from "./comparison.js";
import { keyIn, readSigned } from "./parties.js";
import { checkOptions, need } from "./rejection.js";
import { sha256 } from "./sha256.js";

/** @typedef {import("./parties.js").Signed} Signed */
/** @typedef {{origin: string, index: number}} Position */
/** @typedef {{id: string, issuerId: string, fingerprint: string, at: Position}} Subject an assertion in a log */

const CLOCKS_DIFFER = 300_000; // milliseconds

/**
 * verifyLookup checks that the answer about a file shows every assertion that the logs have about it,
 * with its true type and issuer, and that it hides no revocation and invents none. Only the verdict
 * "complete" means that it does. It does not verify the assertions' own signatures, or the names and
 * badges of their issuers. `uncovered` lists the assertions about which the proof says nothing.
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
  /** @type {string[]} */
  let uncovered = [];
  if (!answer.index) {
    c.find({ verdict: "unproved" }, "The node gave no proof. It may run an older version.");
  } else if (answer.artifactHash !== hash.toLowerCase()) {
    c.find({ verdict: "invalid" }, "The answer is about another file.");
  } else {
    await c.read(answer.index);
    uncovered = await compareArtifact(c, answer);
  }
  return { ...c.conclude(), uncovered };
}

/**
 * notRevokedAt returns a time at which the logs of the issuer's homes had no revocation of a verified
 * assertion, or null if the proof does not show one. It throws a Rejection if the proof contradicts the answer.
 * @param {Awaited<ReturnType<typeof import("./assertion.js").verifyAssertion>>} verified
 * @param {any} shown what the answer says about it @param {any} index @param {import("./receipt.js").Trust} trust
 */
export async function notRevokedAt({ id, issuer, key, logged, revocation }, shown, index, trust) {
  if (!index || revocation) return null;
  const c = new Comparison({ ...trust, issuer: issuer.id, maxAge: Infinity });
  await c.read(index);
  await compareEnd(c, { id, issuerId: issuer.id, fingerprint: key.fingerprint, at: logged }, shown);
  const { verdict, asOf, logs, findings } = c.conclude();
  const wrong = findings.find((f) => f.verdict === "invalid" || (f.verdict === "incomplete" && !f.admitted));
  need(!wrong, "INVALID_SCHEMA", `the answer contradicts the proof from the index: ${wrong?.text.slice(0, -1)}`);
  const covered = logs.some(({ origin, size = 0 }) => origin === logged.origin && size > logged.index);
  return verdict === "complete" && covered && !shown.reportedRevocation ? asOf : null;
}

/**
 * compareArtifact requires every assertion that the logs have about a file, and returns the IDs of
 * the others that the answer shows.
 * @param {Comparison} c @param {any} answer
 */
async function compareArtifact(c, answer) {
  const covered = new Set();
  for (const log of c.logs) {
    for (const item of c.items(log, "artifact", answer.artifactHash)) {
      const a = readSigned(c.body(log, item, "an assertion about this file"), "mirAssertion");
      if (!a || !TYPES.includes(a.payload.type)) continue;
      const { issuerId } = a.payload;
      const home = c.parties.issuers.get(issuerId)?.home ?? log.domain; // only the home's log counts
      if (home !== log.domain || (c.filtered && !c.selected.includes(issuerId))) continue;
      const id = `assertion_${hex(sha256(a.form))}`;
      const at = { origin: log.origin, index: item.index };
      await compareAssertion(c, answer, { id, issuerId, fingerprint: a.record.keyFingerprint, at }, a.payload);
      covered.add(id);
    }
  }
  return listOf(answer.assertions)
    .map(({ id }) => String(id))
    .filter((id) => !covered.has(id));
}

/**
 * compareAssertion requires that the answer shows an assertion as it was signed.
 * @param {Comparison} c @param {any} answer @param {Subject} a @param {any} payload
 */
async function compareAssertion(c, answer, a, { type, scope, context }) {
  const { id, issuerId, at } = a;
  /** @param {unknown} admitted @param {string} text */
  const find = (admitted, text) =>
    c.find({ verdict: "incomplete", origin: at.origin, admitted: Boolean(admitted) }, text);
  const copies = listOf(answer.assertions).filter((shown) => shown.id === id);
  for (const shown of copies) {
    const words = (shown.scope || "") === (scope || "") && (!context || shown.context === context);
    if (shown.type !== type || shown.issuer?.id !== issuerId || !words) {
      find(shown.withheld, `The answer does not show ${id} as it was signed. It is a ${type} by ${issuerId}.`);
    }
    await compareEnd(c, a, shown);
  }
  if (copies.length > 0 || (c.filtered && c.parties.afterMove(issuerId, at))) return;
  const what = `${id}, a ${type} by ${issuerId}`;
  if (answer.truncated) find(true, `The answer has further pages, and this one does not show ${what}.`);
  else find(false, `The answer leaves out entry ${at.index} of ${at.origin}: ${what}.`);
}

/**
 * compareEnd requires that the answer shows an assertion as revoked if, and only if, its issuer has revoked it.
 * @param {Comparison} c @param {Subject} a @param {any} shown
 */
async function compareEnd(c, a, shown) {
  const { origin } = a.at;
  const party = c.parties.partyOf(a.issuerId);
  for (const member of party) c.checkIssuer(member);
  // A direct revocation proves itself, even if it comes from a log that the verdict does not rest on.
  const candidates = [
    ...loggedRevocations(c, a, party, shown.revoked),
    ...(shown.revoked ? [] : c.parties.directRevocations),
  ];
  const valid = [];
  for (const r of candidates) {
    if (await revokes(c, r, a.id, party)) valid.push(r);
  }
  if (shown.revoked) {
    const text =
      `The answer shows ${a.id} as revoked, but the proof has no valid revocation. ` +
      "If it was revoked just now, ask again in a minute.";
    if (valid.length === 0) c.find({ verdict: "unproved", origin }, text);
    return;
  }
  // Nodes refuse a revocation by an unanchored key and report it. Anchors are their own finding.
  if (valid.some((r) => !shown.reportedRevocation || r.record.keyFingerprint === a.fingerprint)) {
    c.find({ verdict: "incomplete", origin }, `The answer shows ${a.id} as active, but its issuer has revoked it.`);
  }
  await compareKey(c, a, shown, party);
}

/**
 * loggedRevocations returns the revocations of an assertion that the logs have. One that the node
 * does not show matters only if the answer calls the assertion active.
 * @param {Comparison} c @param {Subject} a @param {string[]} party @param {boolean} ended
 */
function loggedRevocations(c, a, party, ended) {
  return c.logs.flatMap((log) => {
    const atHome = party.some((member) => (c.parties.issuers.get(member)?.home ?? log.domain) === log.domain);
    return c.items(log, "assertion", a.id).flatMap((item) => {
      const left = c.parties.afterMove(a.issuerId, { origin: log.origin, index: item.index });
      const counts = item.kind === "direct-revocation" || (item.kind === "revocation" && atHome && !left);
      if (!counts || (ended && !c.records.get(item.record)?.body)) return [];
      return readSigned(c.body(log, item, `a revocation of ${a.id}`), "mirRevocation", "mirDirectRevocation") ?? [];
    });
  });
}

/**
 * revokes reports whether one of the issuer's keys signed a revocation of an assertion while that key was valid.
 * @param {Comparison} c @param {Signed} revocation @param {string} id @param {string[]} party
 */
async function revokes(c, { record, payload }, id, party) {
  if (String(payload.assertionId).toLowerCase() !== id || !party.includes(payload.issuerId)) return false;
  const key = await c.parties.signer(party, record);
  const late = Date.parse(payload.timestamp) > Date.parse(key?.revokedAt) + CLOCKS_DIFFER;
  return Boolean(key) && (!late || c.parties.left(payload.issuerId));
}

/**
 * compareKey requires that the answer warns of a revoked or stolen key, and of an assertion that an
 * old home logged after the issuer had left.
 * @param {Comparison} c @param {Subject} a @param {any} shown @param {string[]} party
 */
async function compareKey(c, { id, issuerId, fingerprint, at }, shown, party) {
  const { parties } = c;
  /** @param {string} what */
  const find = (what) => c.find({ verdict: "incomplete", origin: at.origin }, `The answer does not say that ${what}.`);
  if (parties.afterMove(issuerId, at)) {
    if (!shown.issuer?.afterMove) find(`${id} was logged after its issuer had left that home`);
    return;
  }
  const present = party.filter((member) => !parties.left(member));
  const ends = present.map((member) => keyIn(parties.issuers.get(member), fingerprint)).filter((key) => key?.revokedAt);
  for (const { record, payload } of parties.keyRevocations) {
    const fits = payload.fingerprint === fingerprint && party.includes(payload.issuerId);
    if (fits && (await parties.signer(party, record))) ends.push(payload);
  }
  if (ends.some((end) => !shown.keyRevokedAt || (end.compromisedAt && !shown.keyCompromisedAt))) {
    find(`the key which signed ${id} has been revoked or stolen`);
  }
}
