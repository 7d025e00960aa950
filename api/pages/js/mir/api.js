// The types of a node's requests and answers. scripts/npm-types generates schemas.d.ts from the OpenAPI document, with
// the operations that test/browser/apitypes/generate.mjs names.

/** @typedef {import("./schemas.js").components["schemas"]} Schemas */
/** @typedef {import("./schemas.js").operations} Operations */

/** @typedef {Schemas["Assertion"]} Assertion the node's word; `verifyAssertion` returns what is proved */
/** @typedef {Schemas["AuditRow"]} AuditRow a row of the access log, in the Elastic Common Schema */
/** @typedef {Schemas["BatchItem"]} BatchItem */
/** @typedef {Operations["listChanges"]["responses"][200]["content"]["application/json"]} Changes */
/** @typedef {Changes["changes"][number]} Change */
/** @typedef {Schemas["Coverage"]} Coverage which logs an answer draws on; see /manual/reference/coverage */
/** @typedef {Operations["eraseEvents"]["requestBody"]["content"]["application/json"]} ErasureOrder */
/** @typedef {Schemas["ErasureProgress"]} ErasureProgress */
/** @typedef {Schemas["ErasureStatus"]} ErasureStatus */
/** @typedef {Schemas["LinkStatus"]} LinkStatus */
/** @typedef {Schemas["Lookup"]} Lookup */
/** @typedef {Schemas["LookupEntry"] & {coverage?: Coverage}} LookupEntry the answer about one of several files */
/** @typedef {Schemas["ProvenAssertion"]} ProvenAssertion */
/** @typedef {Schemas["Run"]} Run */
/** @typedef {Schemas["StoredClaim"]} StoredClaim the node's word; `verifyClaim` checks the signature */
/** @typedef {Schemas["Submitted"]} Submitted */
/** @typedef {Schemas["Withheld"]} Withheld */
/** @typedef {Schemas["WriteResult"]} WriteResult the outcome of one write in a batch of assertions */
/** @typedef {Schemas["WrittenAssertion"]} WrittenAssertion */

/**
 * How much a person has done. `coverage.state` is "unknown" if the node does not say how complete the answer is.
 * @typedef {Omit<Schemas["History"], "coverage"> &
 *   {coverage: Omit<Coverage, "state"> & {state: Coverage["state"] | "unknown"}}} History
 */
/** @typedef {{userExternalId: string} | {subject: string}} Person one of your users, by your own ID or by its subject */
/** @typedef {Omit<Schemas["Event"], "occurredAt"> & {occurredAt: string | Date}} UserEvent */
/** @typedef {(Person | {link: string}) & Pick<Schemas["Person"], "returnUrl">} Invitee */
/** @typedef {Schemas["LinkStatus"] & {code: string, url: string}} Invitation */
/**
 * The outcome of one event or claim of a list, whose place in the whole list is `index`. It is stored only if it has a
 * `claimId`. If `temporary` is true, send it again later.
 * @typedef {BatchItem & {temporary: boolean}} ListResult
 */
/** @typedef {NonNullable<Operations["findClaims"]["parameters"]["query"]>} ClaimQuery */
/** @typedef {NonNullable<Operations["runs"]["parameters"]["query"]>} RunQuery */
/**
 * @typedef {Omit<NonNullable<Operations["auditEvents"]["parameters"]["query"]>,
 *   "organisation" | "format" | "proofs" | "follow">} AccessLogQuery
 */

export {};
