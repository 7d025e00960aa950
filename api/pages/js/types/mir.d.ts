export { verifyAssertion } from "./mir/assertion.js";
export { concerns } from "./mir/changes.js";
export { verifyClaim } from "./mir/claim.js";
export { verifyLookup } from "./mir/complete.js";
export { gradeMatch } from "./mir/grade.js";
export { keysAt } from "./mir/node.js";
export { verifyReceipt } from "./mir/receipt.js";
export { Rejection } from "./mir/rejection.js";
export { MAX_SAVED_BYTES, savedKeys, verifySaved } from "./mir/saved.js";
export { hashFile } from "./mir/sha256.js";
export { Client } from "./mir/client.js";
export { ClaimsKept, NodeError } from "./mir/refusal.js";
export { CORE_TYPES, signAssertion, signClaim, signRevocation } from "./mir/sign.js";
export { externalKey, generateKey, importKey } from "./mir/signingkey.js";
export { deriveSubject, plainSubject } from "./mir/subject.js";
export { newRunId } from "./runs.js";
export type AssertionDraft = import("./mir/sign.js").AssertionDraft;
export type ClaimDraft = import("./mir/sign.js").ClaimDraft;
export type Signed = import("./mir/sign.js").Signed;
export type SigningKey = import("./mir/signingkey.js").SigningKey;
export type Trust = import("./mir/receipt.js").Trust;
export type CallOptions = import("./mir/client.js").CallOptions;
export type ClientOptions = import("./mir/client.js").ClientOptions;
export type Sequence<T> = import("./sequence.js").Sequence<T>;
export type AccessLogQuery = import("./mir/api.js").AccessLogQuery;
export type Assertion = import("./mir/api.js").Assertion;
export type AuditRow = import("./mir/api.js").AuditRow;
export type Change = import("./mir/api.js").Change;
export type Changes = import("./mir/api.js").Changes;
export type ClaimQuery = import("./mir/api.js").ClaimQuery;
export type Coverage = import("./mir/api.js").Coverage;
export type ErasureOrder = import("./mir/api.js").ErasureOrder;
export type ErasureStatus = import("./mir/api.js").ErasureStatus;
export type History = import("./mir/api.js").History;
export type Invitation = import("./mir/api.js").Invitation;
export type Invitee = import("./mir/api.js").Invitee;
export type LinkStatus = import("./mir/api.js").LinkStatus;
export type ListResult = import("./mir/api.js").ListResult;
export type Lookup = import("./mir/api.js").Lookup;
export type LookupEntry = import("./mir/api.js").LookupEntry;
export type Person = import("./mir/api.js").Person;
export type ProvenAssertion = import("./mir/api.js").ProvenAssertion;
export type Run = import("./mir/api.js").Run;
export type RunQuery = import("./mir/api.js").RunQuery;
export type StoredClaim = import("./mir/api.js").StoredClaim;
export type Submitted = import("./mir/api.js").Submitted;
export type UserEvent = import("./mir/api.js").UserEvent;
export type WrittenAssertion = import("./mir/api.js").WrittenAssertion;
/** @typedef {import("./mir/sign.js").AssertionDraft} AssertionDraft */
/** @typedef {import("./mir/sign.js").ClaimDraft} ClaimDraft */
/** @typedef {import("./mir/sign.js").Signed} Signed */
/** @typedef {import("./mir/signingkey.js").SigningKey} SigningKey */
/** @typedef {import("./mir/receipt.js").Trust} Trust */
/** @typedef {import("./mir/client.js").CallOptions} CallOptions */
/** @typedef {import("./mir/client.js").ClientOptions} ClientOptions */
/** @template T @typedef {import("./sequence.js").Sequence<T>} Sequence */
/** @typedef {import("./mir/api.js").AccessLogQuery} AccessLogQuery */
/** @typedef {import("./mir/api.js").Assertion} Assertion */
/** @typedef {import("./mir/api.js").AuditRow} AuditRow */
/** @typedef {import("./mir/api.js").Change} Change */
/** @typedef {import("./mir/api.js").Changes} Changes */
/** @typedef {import("./mir/api.js").ClaimQuery} ClaimQuery */
/** @typedef {import("./mir/api.js").Coverage} Coverage */
/** @typedef {import("./mir/api.js").ErasureOrder} ErasureOrder */
/** @typedef {import("./mir/api.js").ErasureStatus} ErasureStatus */
/** @typedef {import("./mir/api.js").History} History */
/** @typedef {import("./mir/api.js").Invitation} Invitation */
/** @typedef {import("./mir/api.js").Invitee} Invitee */
/** @typedef {import("./mir/api.js").LinkStatus} LinkStatus */
/** @typedef {import("./mir/api.js").ListResult} ListResult */
/** @typedef {import("./mir/api.js").Lookup} Lookup */
/** @typedef {import("./mir/api.js").LookupEntry} LookupEntry */
/** @typedef {import("./mir/api.js").Person} Person */
/** @typedef {import("./mir/api.js").ProvenAssertion} ProvenAssertion */
/** @typedef {import("./mir/api.js").Run} Run */
/** @typedef {import("./mir/api.js").RunQuery} RunQuery */
/** @typedef {import("./mir/api.js").StoredClaim} StoredClaim */
/** @typedef {import("./mir/api.js").Submitted} Submitted */
/** @typedef {import("./mir/api.js").UserEvent} UserEvent */
/** @typedef {import("./mir/api.js").WrittenAssertion} WrittenAssertion */
