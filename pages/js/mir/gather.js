// Gathers the statements about a file from the proved logs, without looking at the answer.
// assertions/proof/gather.go and selected.go do the same in Go, and explain the rules.
import { TYPES } from "./assertion.js";
import { hex } from "./bytes.js";
import { Dossier, holdsToken, NOTHING_PUBLISHED } from "./dossier.js";
import { attribute, domainAt, hasLeftFor } from "./formerdomain.js";
import { checkMoves, residentsOf } from "./formerhome.js";
import { keyOf, readSelection, signsNote } from "./indexed.js";
import { covers } from "./migration.js";
import { readSigned } from "./parties.js";
import { sha256 } from "./sha256.js";

/** @typedef {import("./comparison.js").Comparison} Comparison */
/** @typedef {import("./comparison.js").Log} Log */
/** @typedef {import("./indexed.js").Item} Item */
/** @typedef {import("./statement.js").Statement} Statement */

const MAX_IDENTIFIED = 64; // issuers whose domains are asked

/** gather returns the assertions that the logs have about a file, if the question is about them. @param {Comparison} c @param {string} hash */
export async function gather(c, hash) {
  for (const id of c.selected) {
    if (c.parties.left(id)) await dossierOf(c, id); // a forged move matters even if nothing is found
  }
  /** @type {Map<string, Statement>} */
  const statements = new Map();
  for (const log of c.logs) {
    for (const item of await assertionItems(c, log, hash)) {
      if (c.filtered && log.left && !covers(log.left, { origin: log.origin, index: item.index })) continue;
      c.require(log);
      const a = readSigned(c.body(log, item, "an assertion about this file"), "mirAssertion");
      if (!a || !TYPES.includes(a.payload.type) || String(a.payload.artifactHash).toLowerCase() !== hash) continue;
      const id = `assertion_${hex(sha256(a.form))}`;
      const statement = statements.has(id) ? null : await statementOf(c, log, item, { ...a, id });
      if (statement) statements.set(id, statement);
    }
  }
  return [...statements.values()];
}

/** assertionItems returns the entries of a log that may be assertions in question. @param {Comparison} c @param {Log} log @param {string} hash */
async function assertionItems(c, log, hash) {
  if (!c.filtered) return c.items(log, "artifact", hash);
  const residents = residentsOf(c, log.domain);
  if (residents.length === 0) return [];
  const { items = [], earlier } = log.keys?.get(hex(keyOf("artifact", hash))) ?? {};
  const { selected, size } = await selectedItems(c, log, hash, residents);
  if (size === 0 || items.length === 0 || (earlier && items[0].index > size)) return c.items(log, "artifact", hash);
  [log.selected, log.checkedBy] = [true, undefined];
  const open = items.filter(({ index, record }) => index >= size || c.records.get(record)?.body);
  return [...selected, ...open.filter(({ record }) => !selected.some((item) => item.record === record))];
}

/**
 * selectedItems returns the issuers' entries according to the log's selections, and how many entries those cover.
 * @param {Comparison} c @param {Log} log @param {string} hash @param {string[]} issuers
 */
async function selectedItems(c, { origin, domain, selections = [], size = 0 }, hash, issuers) {
  /** @type {Map<string, {size: number, items: Item[]}>} */
  const valid = new Map();
  for (const s of selections.map(readSelection)) {
    if (s?.origin !== origin || s.artifact !== hash) continue;
    if (await signsNote((await c.keysOf(domain)) ?? "", s.text, s.line)) valid.set(s.issuer, s);
  }
  return {
    selected: issuers.flatMap((id) => valid.get(id)?.items ?? []).filter(({ index }) => index < size),
    size: Math.min(size, ...issuers.map((id) => valid.get(id)?.size ?? 0)),
  };
}

/**
 * statementOf verifies an assertion in a log. It returns null unless the question is about it.
 * @param {Comparison} c @param {Log} log @param {Item} item @param {import("./parties.js").Signed & {id: string}} assertion
 * @returns {Promise<Statement | null>}
 */
async function statementOf(c, log, item, { id, record, payload }) {
  const { issuerId } = payload;
  const at = { origin: log.origin, index: item.index };
  const afterMove = c.parties.afterMove(issuerId, at);
  if (c.filtered && (afterMove || !c.selected.includes(issuerId))) return null;
  if ((c.parties.issuers.get(issuerId)?.home ?? log.domain) !== log.domain) return null; // only the home's log counts
  const by = await dossierOf(c, issuerId);
  if (!by || !(await by.signed(issuerId, record))) {
    const text = `Entry ${item.index} of ${log.origin} is not signed by a key that the proof shows for ${issuerId}.`;
    c.find({ verdict: "unproved", origin: log.origin }, text);
    return null;
  }
  const held = domainAt(c, issuerId, at);
  const asked = Boolean(c.options.domain);
  if (asked && held.certain && (await hasLeftFor(by, held.domain))) return null;
  const revocations = await revocationsOf(c, id, issuerId, by);
  const statement = {
    id,
    key: record.keyFingerprint,
    payload,
    logged: log.times?.get(item.record),
    by,
    at,
    afterMove,
    revocations,
  };
  await attribute(statement, held.domain, asked);
  if (!statement.by.keyring.hasPublished()) checkMoves(c, statement.by, issuerId);
  return statement;
}

/** dossierOf returns the dossier of an issuer with its domain, or null. @param {Comparison} c @param {string} id */
async function dossierOf(c, id) {
  const known = c.dossiers.get(id);
  const d = known ?? (await recordsOf(c, id));
  if (known || !d) return d;
  for (const record of d.records) c.dossiers.set(record.id, d);
  /** @param {string} text */
  const doubt = (text) => c.find({ verdict: "unproved", origin: c.homeLog(id) }, text);
  /** @type {import("./dossier.js").Resolver} */
  let dns = c.options;
  if (d.candidates().length > 0) c.identified++;
  if (c.identified > MAX_IDENTIFIED) {
    c.find({ verdict: "unproved" }, `Only the domains of the first ${MAX_IDENTIFIED} issuers were checked.`);
    dns = NOTHING_PUBLISHED;
  }
  const asked = c.meant.find((meant) => d.claimed.some((record) => holdsToken(record, meant, c.options.tokens ?? [])));
  if (!(await d.identify(dns, asked ?? c.meant[0] ?? ""))) {
    doubt(`The domain of ${id} did not answer, so its keys are not known.`);
  }
  checkMoves(c, d, id);
  return d;
}

/** recordsOf requires all that the logs have about an issuer's IDs, and returns it or null. @param {Comparison} c @param {string} id */
export async function recordsOf(c, id) {
  const { parties } = c;
  /** @type {any[]} */
  const records = [];
  for (const member of parties.partyOf(id)) {
    c.checkIssuer(member);
    const record = parties.issuers.get(member);
    if (record && parties.left(member)) records.push(record);
    else if (record) records.unshift(record);
  }
  const ids = new Set(records.map((record) => record.id));
  if (!ids.has(id)) return null;
  const homes = c.logs.filter(({ domain }) => records.some(({ home }) => home === domain));
  const d = new Dossier({
    records,
    claimed: parties.claimed.filter((record) => ids.has(record.id)),
    moves: parties.moves.filter((move) => ids.has(move.issuerId)),
    evidence: c.evidence,
    loggedAt: (hash) => homes.flatMap((log) => log.times?.get(hash) ?? []).sort((a, b) => a - b)[0],
  });
  await d.verify(parties.keyRevocations);
  return d;
}

/**
 * revocationsOf returns the revocations of an assertion that its issuer's keys have signed.
 * @param {Comparison} c @param {string} id @param {string} issuerId @param {Dossier} by
 */
export async function revocationsOf(c, id, issuerId, by) {
  const candidates = [];
  for (const log of c.logs) {
    const atHome = by.records.some(({ home }) => home === log.domain);
    for (const item of c.items(log, "assertion", id)) {
      const counts = item.kind === "direct-revocation" || (item.kind === "revocation" && atHome);
      if (!counts || c.parties.afterMove(issuerId, { origin: log.origin, index: item.index })) continue;
      const revocation = readSigned(c.body(log, item, `a revocation of ${id}`), "mirRevocation");
      if (revocation) candidates.push({ ...revocation, hash: item.record });
    }
  }
  // A direct revocation proves itself, even if it comes from a log that the verdict does not rest on.
  const found = [];
  for (const { record, payload, hash } of [...candidates, ...c.parties.directRevocations]) {
    if (String(payload.assertionId).toLowerCase() !== id || !(await by.signed(payload.issuerId, record))) continue;
    found.push({ key: record.keyFingerprint, payload, logged: by.loggedAt(hash) });
  }
  return found;
}
