// Signing claims, assertions and revocations. A claim is refused by the same rules as in package protocol.
import { TYPES } from "./assertion.js";
import { bytesOf } from "./bytes.js";
import { canonical } from "./canonical.js";
import { forms, MAX_DEPTH, readClaim, SKEW } from "./claim.js";
import { lookup, parse } from "./json.js";
import { need } from "./rejection.js";
import { screen } from "./screen.js";

/** @typedef {import("./json.js").JSONObject} JSONObject */
/** @typedef {import("./signingkey.js").SigningKey} SigningKey */
/**
 * @typedef {object} ClaimDraft
 * @property {typeof CORE_TYPES[number] | `${string}:${string}`} type a core type, or your own: shop.example:review.sent
 * @property {string} domain
 * @property {string} subject see `deriveSubject`
 * @property {string | Date} timestamp when it happened; a string is RFC 3339, with a time zone
 * @property {Record<string, unknown>} [metadata] public and permanent; at most 4 KiB
 * @property {string} [keyFingerprint] the key that has to sign
 * @property {1} [mir]
 */
/**
 * @typedef {object} AssertionDraft
 * @property {"ISSUED_BY" | "NOT_ISSUED_BY" | "DISPUTE" | "ROLE_SCOPE" | "INTENT" | "METHOD" | "LICENSED_TO"
 *   | "TRANSFORMED_BY"} type
 * @property {string} issuerId
 * @property {string} artifactHash the file's SHA-256; see `hashFile`
 * @property {string} [context]
 * @property {string} [scope]
 * @property {string} [disputes] the ID of an assertion
 * @property {string} [supersedes] the ID of an assertion
 * @property {string} [artifactMimeType]
 * @property {number} [artifactByteSize]
 * @property {string | Date} [timestamp] now by default; the home node allows five minutes of difference
 */
/**
 * @typedef {object} RevocationDraft
 * @property {string} issuerId
 * @property {string} assertionId
 * @property {"REVOKE" | "SUPERSEDE"} [action] REVOKE by default
 * @property {string} [reason]
 * @property {string | Date} [timestamp] now by default
 */
/** @typedef {{payload: string, signature: string, keyFingerprint: string}} Signed what an issuer sends to its home */

/** The claim types that the protocol defines. */
export const CORE_TYPES = /** @type {const} */ ([
  "mir.transaction.initiated",
  "mir.transaction.completed",
  "mir.transaction.fulfilled",
  "mir.transaction.cancelled",
  "mir.transaction.refunded",
  "mir.transaction.disputed",
  "mir.transaction.chargeback",
  "mir.account.created",
  "mir.account.updated",
  "mir.account.verified",
  "mir.account.suspended",
  "mir.account.closed",
  "mir.message.sent",
  "mir.message.received",
  "mir.response.provided",
]);

/**
 * Signs a claim. The same draft and key always give the same claim. It throws a Rejection for what a conformant signer
 * must not sign, such as personal data in the metadata or a time in the future, and then does not use the key.
 * @param {ClaimDraft | string | Uint8Array} draft an object, or the JSON of a claim without its sig
 * @param {SigningKey} key an Ed25519 key that the domain publishes
 * @returns {Promise<string>} the claim as JSON, to be stored and sent unchanged
 */
export async function signClaim(draft, key) {
  need(key.algorithm === "Ed25519", "KEY_NOT_FOUND", "domains sign with Ed25519 keys");
  const isJSON = typeof draft === "string" || draft instanceof Uint8Array;
  const root = isJSON ? readObject(draft) : readObject(stringify({ mir: 1, ...draft }));
  need(!lookup(root, "sig"), "INVALID_SCHEMA", "the claim has a sig, so it is already signed");
  const unsigned = lookup(root, "keyFingerprint") ? root : withText(root, "keyFingerprint", key.fingerprint);

  // The verifier checks the formats, with a stand-in for the signature.
  const claim = readClaim(bytesOf(write(withText(unsigned, "sig", "A".repeat(86)))));
  need(claim.keyFingerprint === key.fingerprint, "KEY_NOT_FOUND", "the draft names a key other than the signing key");
  const defined = claim.type.includes(":") || CORE_TYPES.some((type) => type === claim.type);
  need(defined, "INVALID_SCHEMA", `the protocol does not define the type ${claim.type}`);
  need(claim.at <= BigInt(Date.now()) * 1_000_000n + SKEW, "CLAIM_EXPIRED", "the timestamp is in the future");
  const [text, sdk] = forms(claim);
  need(
    !sdk.fault && sdk.text === text.text,
    "CANONICALIZATION_ERROR",
    "not every verifier would accept this metadata: write very large or very small numbers as strings, " +
      "and avoid names that are integers or have characters from U+E000 up",
  );
  if (claim.metadata) screen(claim.metadata, "metadata", "");
  return write(withText(unsigned, "sig", await key.sign(text.text)));
}

/**
 * Signs an assertion about a file, for `Client.createAssertion`. The home node checks the optional members.
 * @param {AssertionDraft} draft
 * @param {SigningKey} key a key that the issuer has registered
 * @returns {Promise<Signed>}
 */
export async function signAssertion(draft, key) {
  need(TYPES.includes(draft.type), "INVALID_SCHEMA", `the type must be one of ${TYPES.join(", ")}`);
  need(/^[0-9a-f]{64}$/i.test(draft.artifactHash), "INVALID_SCHEMA", "artifactHash must be a SHA-256 in hex");
  return signPayload(draft, key);
}

/**
 * Signs the revocation of an assertion, for `Client.revokeAssertion`.
 * @param {RevocationDraft} draft
 * @param {SigningKey} key a key that the issuer has registered
 * @returns {Promise<Signed>}
 */
export async function signRevocation(draft, key) {
  need(/^assertion_[0-9a-f]{64}$/i.test(draft.assertionId), "INVALID_SCHEMA", "assertionId is not an assertion's ID");
  return signPayload({ ...draft, action: draft.action ?? "REVOKE" }, key);
}

/** @param {AssertionDraft | RevocationDraft} draft @param {SigningKey} key */
async function signPayload(draft, key) {
  need(/^issuer_[0-9a-f]{32}$/i.test(draft.issuerId), "INVALID_SCHEMA", "issuerId is not an issuer's ID");
  const payload = write(readObject(stringify({ ...draft, version: 1, timestamp: draft.timestamp ?? new Date() })));
  return { payload, signature: await key.sign(payload), keyFingerprint: key.fingerprint };
}

/** Like JSON.stringify, but refuses the values that it would silently turn into others. @param {object} object */
function stringify(object) {
  return JSON.stringify(object, function (name, value) {
    const original = this[name];
    const lost =
      (typeof value === "number" && !Number.isFinite(value)) ||
      (original instanceof Date && value === null) ||
      original instanceof Map ||
      original instanceof Set ||
      typeof value === "bigint";
    need(!lost, "INVALID_SCHEMA", `JSON cannot hold the value of ${name}`);
    return value;
  });
}

/** @param {string | Uint8Array} json */
function readObject(json) {
  need(typeof json !== "string" || !/\p{Surrogate}/u.test(json), "CANONICALIZATION_ERROR", "text that is not UTF-8");
  const root = parse(typeof json === "string" ? bytesOf(json) : json, MAX_DEPTH);
  need(root.kind === "object", "INVALID_SCHEMA", "the draft must be an object");
  return root;
}

/** @param {JSONObject} object */
function write(object) {
  const { text, fault } = canonical(object, false);
  need(!fault, "CANONICALIZATION_ERROR", fault);
  return text;
}

/** @param {JSONObject} object @param {string} name @param {string} text @returns {JSONObject} */
function withText(object, name, text) {
  const value = /** @type {const} */ ({ kind: "string", text, literal: JSON.stringify(text), bad: false });
  return { kind: "object", members: [...object.members, { name, literal: JSON.stringify(name), bad: false, value }] };
}
