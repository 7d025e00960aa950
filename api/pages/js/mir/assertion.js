// Assertions, from an answer of GET /assertions/{id}. Package assertions/proof does the same in Go.
import { base64url, bytesOf, hex } from "./bytes.js";
import { canonical } from "./canonical.js";
import { parse } from "./json.js";
import { compromised } from "./keyring.js";
import { readKeys, verifies } from "./keys.js";
import { publicKeyOf, readParty } from "./migration.js";
import { verifyReceipt } from "./receipt.js";
import { need } from "./rejection.js";
import { sha256 } from "./sha256.js";
import { timestamp } from "./time.js";

/** @typedef {import("./receipt.js").Trust} Trust */
/** @typedef {{record: string, receipt: string}} Proven */

const MAX_RECORD = 16 * 1024;
const [CLOCKS_DIFFER, WRITE_WAITS] = [300_000, 30_000]; // milliseconds
export const TYPES = ["ISSUED_BY", "NOT_ISSUED_BY", "DISPUTE", "ROLE_SCOPE", "INTENT", "METHOD", "LICENSED_TO", "TRANSFORMED_BY"];
const MARKS = { issuer: "mirIssuer", assertion: "mirAssertion", revocation: "mirRevocation", "assertion-metadata": "mirAssertionMetadata" };

/** readObject gives an object's members, and its canonical form without sig. @param {unknown} text @param {string} what */
export function readObject(text, what) {
  need(typeof text === "string" && text.length <= MAX_RECORD, "INVALID_SCHEMA", `${what} is missing or too long`);
  const tree = parse(bytesOf(text), 8);
  need(tree.kind === "object", "INVALID_SCHEMA", `${what} is not an object`);
  const form = canonical({ kind: "object", members: tree.members.filter((m) => m.name !== "sig") }, false);
  need(!form.fault, "CANONICALIZATION_ERROR", form.fault);
  return { value: JSON.parse(text), form: form.text };
}

/** inLog reads a record that a log has. @param {Proven} proven @param {keyof typeof MARKS} kind @param {Trust} trust */
async function inLog({ record, receipt }, kind, trust) {
  const { value, form } = readObject(record, `the ${kind} record`);
  const logged = await verifyReceipt(receipt, trust);
  const same = value[MARKS[kind]] === 1 && logged.kind === kind && logged.record === hex(sha256(record));
  need(same, "INVALID_SCHEMA", `the ${kind} record is not the one in the log`);
  return { value, form, logged };
}

/** byHome reads a statement of the node whose log has it. @param {Proven} proven @param {keyof typeof MARKS} kind @param {Trust} trust */
async function byHome(proven, kind, trust) {
  const { value, form, logged } = await inLog(proven, kind, trust);
  const here = value.home === logged.domain && value.network === (trust.network ?? "production");
  need(here, "INVALID_SCHEMA", `the ${kind} record is not in its home's log`);
  const key = readKeys(await trust.keys(value.home)).get(value.keyFingerprint);
  const valid = key && (await verifies(key.raw, form, base64url(value.sig, 86)));
  need(valid, "INVALID_SIGNATURE", `the ${kind} record is not signed by a known key of ${value.home}`);
  return { value, logged };
}

/**
 * byIssuer reads an assertion or a revocation.
 * @param {Proven} proven @param {keyof typeof MARKS} kind @param {Awaited<ReturnType<typeof byHome>>} issuer @param {Trust} trust
 */
async function byIssuer(proven, kind, issuer, trust) {
  const { value, logged } = await inLog(proven, kind, trust);
  const { value: payload, form } = readObject(value.payload, "the payload");
  const own = payload.version === 1 && payload.issuerId === issuer.value.id && logged.domain === issuer.value.home;
  need(own, "INVALID_SCHEMA", `the ${kind} belongs to another issuer, or is not in its home's log`);
  const key = issuer.value.keys?.find((/** @type {any} */ k) => k.fingerprint === value.keyFingerprint);
  const raw = publicKeyOf(key);
  need(raw, "KEY_NOT_FOUND", `the issuer's record does not list the key of the ${kind}`);
  // Within the time that a write may wait, the log's order says whether the key was revoked before.
  const at = Date.parse(logged.at), revoked = Date.parse(key.revokedAt);
  const earlier = logged.origin === issuer.logged.origin && logged.index < issuer.logged.index && at <= revoked + WRITE_WAITS;
  const current = at >= Date.parse(key.created) - CLOCKS_DIFFER && (!key.revokedAt || at < revoked || earlier);
  need(current, "KEY_EXPIRED", `the key was not valid when the home received the ${kind}`);
  const apart = Math.abs(Number(timestamp(String(payload.timestamp)) ?? NaN) / 1e6 - at);
  need(apart <= CLOCKS_DIFFER + WRITE_WAITS, "CLAIM_EXPIRED", `the time of the ${kind} does not match the log`);
  const valid = await verifies(raw, value.payload, base64url(value.sig, 86));
  need(valid, "INVALID_SIGNATURE", `the signature of the ${kind} is wrong`);
  const stolen = compromised(key.compromisedAt, at);
  return { id: `${kind}_${hex(sha256(form))}`, payload, metadata: value.metadata, key, compromised: stolen, logged };
}

// An RFC 3339 time in whole milliseconds. Date.parse alone would take local times, and drop further digits.
const WHOLE_MILLIS = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,3}0*)?(?:Z|[+-]\d\d:\d\d)$/;

/** @param {unknown} digits */
const lower = (digits) => String(digits).toLowerCase();

/**
 * verifyAssertion gives what the records of an answer prove, or throws a Rejection. Show that, and not the answer's
 * other members, of which only the main ones are compared.
 * @param {any} answer of GET /assertions/{id}, parsed @param {Trust} trust
 */
export async function verifyAssertion(answer, trust) {
  const { proof, assertion: shown } = answer ?? {};
  if (!proof || !shown) throw new TypeError(answer?.error ?? "this is not the parsed answer of GET /assertions/{id}");
  const issuer = await byHome({ record: proof.issuer, receipt: proof.issuerReceipt }, "issuer", trust);
  const { id, home, nonce } = issuer.value;
  need(id === `issuer_${hex(sha256(`${home}\n${nonce}`)).slice(0, 32)}`, "INVALID_SCHEMA", "the issuer has a different home");
  const signed = await byIssuer(proof, "assertion", issuer, trust);
  const { type, scope } = signed.payload, artifactHash = lower(signed.payload.artifactHash);
  need(TYPES.includes(type) && /^[0-9a-f]{64}$/.test(artifactHash), "INVALID_SCHEMA", "the payload is not an assertion");

  const { present, afterMove, byParty } = await readParty(proof.migration, issuer.value, signed.logged, trust, readObject);
  for (const text of proof.migration?.keyRevocations ?? []) {
    const { payload } = await byParty(text, "mirIssuerKeyRevocation");
    need(payload.action === "REVOKE_KEY" && payload.fingerprint === signed.key.fingerprint, "INVALID_SCHEMA", "another key was revoked");
    signed.compromised ||= compromised(payload.compromisedAt ?? payload.timestamp, signed.logged.at);
  }
  /** Any node may have logged what the issuer signed without its home. @param {Proven} proven @param {string} kind @param {string} mark */
  const elsewhere = async (proven, kind, mark) => {
    const { payload, form } = await byParty(proven.record, mark);
    return { id: `${kind}_${hex(sha256(form))}`, payload, logged: { at: payload.timestamp } };
  };
  const direct = proof.revocation && readObject(proof.revocation.record, "the revocation").value.mirDirectRevocation;
  const revocation = direct ? await elsewhere(proof.revocation, "revocation", "mirDirectRevocation")
    : proof.revocation ? await byIssuer(proof.revocation, "revocation", issuer, trust) : null;
  need(!revocation || lower(revocation.payload.assertionId) === signed.id, "INVALID_SCHEMA", "another assertion was revoked");
  const successor = direct && proof.successor ? await elsewhere(proof.successor, "assertion", "mirAssertion")
    : proof.successor ? await byIssuer(proof.successor, "assertion", issuer, trust) : null;
  const follows = lower(successor?.payload.supersedes) === signed.id && lower(successor?.payload.artifactHash) === artifactHash;
  need(!successor || follows, "INVALID_SCHEMA", "the successor replaces another assertion");
  if (proof.metadata) {
    const { value: edit } = await byHome(proof.metadata, "assertion-metadata", trust);
    need(edit.assertionId === signed.id && edit.issuerId === id && edit.home === home, "INVALID_SCHEMA", "another assertion was edited");
    signed.metadata = edit.metadata;
  }
  const context = signed.payload.context ?? signed.metadata?.context;
  const proved = { id: signed.id, type, artifactHash, scope, context, revoked: !!revocation };
  for (const [member, value] of Object.entries(proved)) {
    need((shown[member] ?? undefined) === value, "INVALID_SCHEMA", `the answer's ${member} does not match its records`);
  }
  const sameInstant = WHOLE_MILLIS.test(shown.createdAt) && Date.parse(shown.createdAt) === Date.parse(signed.logged.at);
  need(sameInstant, "INVALID_SCHEMA", "the answer's createdAt does not match its records");
  const sameText = shown.signed?.timestamp === signed.payload.timestamp;
  need(sameText, "INVALID_SCHEMA", "the answer's timestamp does not match its records");
  const sameIssuer = shown.issuer?.id === id && shown.issuer.name === present.name && Boolean(shown.issuer.afterMove) === afterMove;
  need(sameIssuer, "INVALID_SCHEMA", "the answer's issuer does not match its records");
  return { ...signed, type, artifactHash, issuer: issuer.value, present, afterMove, revocation, successor };
}
