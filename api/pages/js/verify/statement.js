// Compares a statement in a node's answer with its records.
import { demand, lower, readSigned } from "./records.js";

/** @typedef {import("../reader.js").Said} Said */
/** @typedef {import("../verify.js").Findings} Findings */

/** @type {Record<string, string>} */
const ENDINGS = { REVOKE: "REVOKED", SUPERSEDE: "SUPERSEDED" };
/** @type {Record<string, string[]>} the states that an active statement about the exact file can lead to */
const STATES = {
  ISSUED_BY: ["theirs", "shared"],
  NOT_ISSUED_BY: ["not-theirs"],
  DISPUTE: [],
  TRANSFORMED_BY: ["version"],
};

/** @param {Said} said @param {import("./records.js").Signed} record */
function compareMembers(said, { payload, key }) {
  /** @type {any} */
  const shown = said.assertion;
  const { signed } = shown;
  const saysWhose = !shown.revoked && ["ISSUED_BY", "NOT_ISSUED_BY"].includes(payload.type);
  for (const [name, signedValue, ...shownValues] of [
    ["file", lower(payload.artifactHash), said.file, shown.artifactHash || said.file],
    ["type", payload.type, shown.type],
    ["topic", saysWhose ? "whose" : "else", said.topic],
    ["issuer", lower(payload.issuerId), shown.issuer.id],
    ["key", key, shown.keyFingerprint],
    ["scope", payload.scope, shown.scope, signed.scope],
    ["context", payload.context, shown.contextSigned === false ? "" : shown.context, signed.context],
    ["timestamp", Date.parse(payload.timestamp), Date.parse(signed.timestamp)],
    ["disputed statement", lower(payload.disputes), signed.disputes],
    ["predecessor", lower(payload.supersedes), signed.supersedes],
    ["media type", payload.artifactMimeType, signed.artifactMimeType],
    ["size", payload.artifactByteSize, signed.artifactByteSize],
    ["withdrawal", "", shown.revoked ? "" : shown.revocation || shown.revocationReason],
  ]) {
    const same = shownValues.every((value) => (value ?? "") === (signedValue ?? ""));
    demand(same, `its ${name} is not what was signed`);
  }
}

/** @param {any} shown the assertion in the answer @param {string} record @param {Findings} findings */
function compareWithdrawal(shown, record, findings) {
  const revocation = readSigned(record);
  const { action, assertionId, reason = "" } = revocation.payload;
  const isOwn = Object.hasOwn(ENDINGS, action) && lower(assertionId) === shown.id;
  demand(isOwn, "the node's record is not that of its withdrawal");
  const same = shown.revocation === ENDINGS[action] && (!shown.revocationReason || shown.revocationReason === reason);
  demand(same, "its withdrawal is not what was signed");
  findings.signatures.push({ ...revocation, made: Date.parse(shown.revokedAt) });
  if (reason && !shown.revocationReason) findings.gap ??= "no-record"; // a node hides a blocked issuer's reasons
}

/**
 * Compares a statement with its records, and notes their signatures.
 * @param {Said} said @param {import("./records.js").Records} records @param {Findings} findings
 */
export async function compareStatement(said, records, findings) {
  const fetched = await records.of(said.assertion.id);
  if (!fetched) {
    findings.gap ??= "no-record";
    return;
  }
  compareMembers(said, fetched.assertion);
  findings.issuers.push(...fetched.issuers);
  findings.signatures.push({ ...fetched.assertion, made: Date.parse(said.assertion.createdAt) });
  if (said.assertion.revoked !== Boolean(fetched.revocation)) findings.gap ??= "changed";
  else if (fetched.revocation) compareWithdrawal(said.assertion, fetched.revocation, findings);
}

/** Throws if an answer's state says something that its first statement does not. @param {import("../reader.js").Result} answer */
export function compareState({ state, shown: [lead] = [] }) {
  const isExact = lead?.match === "exact";
  const possible = isExact && !lead.assertion.revoked ? (STATES[lead.assertion.type] ?? []) : [];
  const contradicts = Object.values(STATES).flat().includes(state) && !possible.includes(state);
  demand(!contradicts && !(lead && state === "none"), "the answer's state does not follow from it");
}
