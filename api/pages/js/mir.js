// mir.js signs and verifies MIR claims and assertions, verifies receipts and saved proofs, derives subjects, hashes
// files of any size and calls a node, in browsers and in Node.js 20 or later. A node serves this module and its parts
// as one file, and `npm pack` makes a package of them. The manual: /manual/reference/javascript.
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
