export type Schemas = import("./schemas.js").components["schemas"];
export type Operations = import("./schemas.js").operations;
export type Assertion = Schemas["Assertion"];
export type AuditRow = Schemas["AuditRow"];
export type BatchItem = Schemas["BatchItem"];
export type Changes = Operations["listChanges"]["responses"][200]["content"]["application/json"];
export type Change = Changes["changes"][number];
export type Coverage = Schemas["Coverage"];
export type ErasureOrder = Operations["eraseEvents"]["requestBody"]["content"]["application/json"];
export type ErasureProgress = Schemas["ErasureProgress"];
export type ErasureStatus = Schemas["ErasureStatus"];
export type LinkStatus = Schemas["LinkStatus"];
export type Lookup = Schemas["Lookup"];
export type LookupEntry = Schemas["LookupEntry"] & {
    coverage?: Coverage;
};
export type ProvenAssertion = Schemas["ProvenAssertion"];
export type Run = Schemas["Run"];
export type StoredClaim = Schemas["StoredClaim"];
export type Submitted = Schemas["Submitted"];
export type Withheld = Schemas["Withheld"];
export type WriteResult = Schemas["WriteResult"];
export type WrittenAssertion = Schemas["WrittenAssertion"];
export type History = Omit<Schemas["History"], "coverage"> & {
    coverage: Omit<Coverage, "state"> & {
        state: Coverage["state"] | "unknown";
    };
};
export type Person = {
    userExternalId: string;
} | {
    subject: string;
};
export type UserEvent = Omit<Schemas["Event"], "occurredAt"> & {
    occurredAt: string | Date;
};
export type Invitee = (Person | {
    link: string;
}) & Pick<Schemas["Person"], "returnUrl">;
export type Invitation = Schemas["LinkStatus"] & {
    code: string;
    url: string;
};
export type ListResult = BatchItem & {
    temporary: boolean;
};
export type ClaimQuery = NonNullable<Operations["findClaims"]["parameters"]["query"]>;
export type RunQuery = NonNullable<Operations["runs"]["parameters"]["query"]>;
export type AccessLogQuery = Omit<NonNullable<Operations["auditEvents"]["parameters"]["query"]>, "organisation" | "format" | "proofs" | "follow">;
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
