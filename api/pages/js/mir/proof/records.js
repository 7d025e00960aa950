// Parses the records in a proof. Nothing here verifies a signature.
import { readObject, TYPES } from "../assertion.js";
import { hex } from "../bytes.js";
import { readOrigin } from "../receipt.js";
import { Rejection } from "../rejection.js";
import { sha256 } from "../sha256.js";

/**
 * @typedef {object} Parsed
 * @property {string} kind
 * @property {string} hash the SHA-256 of its bytes
 * @property {any} value the members of its payload if it has one, and otherwise its own
 * @property {string} form the canonical form of that value
 * @property {string} keyFingerprint
 * @property {string} payload the text that is signed
 * @property {string} sig
 */

/** @param {unknown} id */
const isIssuerID = (id) => typeof id === "string" && /^issuer_[0-9a-f]{32}$/.test(id);

/** @param {unknown} name */
const isHost = (name) => typeof name === "string" && readOrigin(`${name}/mir`)?.domain === name;

/** @param {...unknown} values */
const areTexts = (...values) => values.every((value) => typeof value === "string");

/** @param {unknown} time */
const isTime = (time) => typeof time === "string" && !Number.isNaN(Date.parse(time));

/** @param {any} record */
function isIssuer({ id, home, nonce, keys, domain, domainNonce }) {
  const hasKeys = Array.isArray(keys) && keys.every((key) => areTexts(key?.fingerprint, key?.pub));
  const validDomain = domain === undefined || (isHost(domain) && areTexts(domainNonce));
  if (!hasKeys || !validDomain || !isHost(home) || !areTexts(nonce)) return false;
  return id === `issuer_${hex(sha256(`${home}\n${nonce}`)).slice(0, 32)}`;
}

/**
 * The kinds, by their version members. A kind signs its payload, the text that it names, or else its canonical form.
 * @type {Record<string, {kind: string, valid: (value: any) => boolean, wraps?: true, text?: (value: any) => string}>}
 */
const KINDS = {
  mirIssuer: { kind: "issuer", valid: isIssuer },
  mirAssertion: {
    kind: "assertion",
    wraps: true,
    valid: (a) => TYPES.includes(a.type) && areTexts(a.artifactHash, a.disputes ?? ""),
  },
  mirRevocation: { kind: "revocation", wraps: true, valid: (r) => areTexts(r.assertionId) },
  mirDirectRevocation: { kind: "direct-revocation", wraps: true, valid: (r) => areTexts(r.assertionId) },
  mirIssuerKeyRevocation: {
    kind: "issuer-key-revocation",
    wraps: true,
    valid: (r) => r.action === "REVOKE_KEY" && isTime(r.compromisedAt ?? r.timestamp),
  },
  mirIssuerMove: {
    kind: "issuer-move",
    wraps: true,
    valid: (m) => m.action === "MOVE" && isIssuerID(m.to) && isPosition(m.log, m.logSize),
  },
  mirEndorsement: {
    kind: "endorsement",
    valid: (e) => areTexts(e.issuerId, e.endorsedKey),
    text: (e) => `mir-key-endorsement:1:${e.issuerId}:${e.endorsedKey}`,
  },
  mirPredecessor: {
    kind: "predecessor",
    valid: (p) => areTexts(p.issuerId, p.previousKey) && isTime(p.until),
    text: (p) => `mir-key-predecessor:1:${p.issuerId}:${p.previousKey}:${p.until}`,
  },
  mirDomainChange: {
    kind: "domain-change",
    valid: (c) => areTexts(c.issuerId) && isHost(c.from) && isHost(c.to) && isTime(c.issuedAt),
    text: (c) => `mir-domain-change:1:${c.issuerId}:${c.from}:${c.to}:${c.issuedAt}`,
  },
  mirKeyRevocation: { kind: "key-revocation", valid: (r) => areTexts(r.network) },
  mirKeySuccession: { kind: "key-succession", valid: (s) => areTexts(s.network, s.previous, s.previousSig) },
  mirKeyCompromise: {
    kind: "key-compromise",
    valid: (n) => areTexts(n.network) && [n.since, n.issuedAt].every(isTime),
  },
};

/** @param {unknown} log @param {unknown} size */
const isPosition = (log, size) => typeof log === "string" && readOrigin(log) !== null && Number.isSafeInteger(size);

/**
 * readRecord returns null for a malformed record, or one of another kind.
 * @param {any} body @returns {Parsed | null}
 */
export function readRecord(body) {
  try {
    const record = readObject(body, "a record");
    const { keyFingerprint, payload, sig } = record.value;
    const [, rules] = Object.entries(KINDS).find(([mark]) => record.value[mark] === 1) ?? [];
    if (!rules || !areTexts(keyFingerprint, sig)) return null;
    const { value, form } = rules.wraps ? readObject(payload, "the payload") : record;
    if (rules.wraps && !(isIssuerID(value.issuerId) && isTime(value.timestamp))) return null;
    if (!rules.valid(value)) return null;
    const signed = rules.wraps ? payload : (rules.text?.(value) ?? form);
    return { kind: rules.kind, hash: hex(sha256(body)), value, form, keyFingerprint, payload: signed, sig };
  } catch (error) {
    if (error instanceof Rejection) return null;
    throw error;
  }
}

/** linkText returns what the earlier key of a key succession has signed. @param {object} value of that record */
export const linkText = (value) => readObject(JSON.stringify({ ...value, previousSig: undefined }), "a link").form;

/** formerHome returns the node that a move leaves. @param {Parsed} move @returns {string} */
export const formerHome = (move) => move.value.log.split("/")[0];

/** listOf returns the objects in what a node sent as a list. @param {unknown} value @returns {any[]} */
export const listOf = (value) => (Array.isArray(value) ? value.filter((one) => one && typeof one === "object") : []);
