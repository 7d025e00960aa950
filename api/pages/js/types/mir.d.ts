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
export { Client, NodeError } from "./mir/client.js";
export { CORE_TYPES, signAssertion, signClaim, signRevocation } from "./mir/sign.js";
export { externalKey, generateKey, importKey } from "./mir/signingkey.js";
export { deriveSubject, plainSubject } from "./mir/subject.js";
export { newRunId } from "./runs.js";
export type AssertionDraft = import("./mir/sign.js").AssertionDraft;
export type ClaimDraft = import("./mir/sign.js").ClaimDraft;
export type Run = import("./runs.js").Run;
export type Signed = import("./mir/sign.js").Signed;
export type SigningKey = import("./mir/signingkey.js").SigningKey;
export type Trust = import("./mir/receipt.js").Trust;
/** @typedef {import("./mir/sign.js").AssertionDraft} AssertionDraft */
/** @typedef {import("./mir/sign.js").ClaimDraft} ClaimDraft */
/** @typedef {import("./runs.js").Run} Run */
/** @typedef {import("./mir/sign.js").Signed} Signed */
/** @typedef {import("./mir/signingkey.js").SigningKey} SigningKey */
/** @typedef {import("./mir/receipt.js").Trust} Trust */
