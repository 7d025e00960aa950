// mir.js verifies MIR claims, assertions, receipts and saved proofs, and hashes files of any size, in browsers and in
// Node.js 20 or later. A node serves this module and its parts as one file. The manual: /manual/pages#the-module.
export { verifyAssertion } from "./mir/assertion.js";
export { verifyClaim } from "./mir/claim.js";
export { verifyLookup } from "./mir/complete.js";
export { keysAt } from "./mir/node.js";
export { verifyReceipt } from "./mir/receipt.js";
export { Rejection } from "./mir/rejection.js";
export { MAX_SAVED_BYTES, savedKeys, verifySaved } from "./mir/saved.js";
export { hashFile } from "./mir/sha256.js";
