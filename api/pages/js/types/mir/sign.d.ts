export type JSONObject = import("./json.js").JSONObject;
export type SigningKey = import("./signingkey.js").SigningKey;
export type ClaimDraft = {
    /**
     * a core type, or your own: shop.example:review.sent
     */
    type: typeof CORE_TYPES[number] | `${string}:${string}`;
    domain: string;
    /**
     * see `deriveSubject`
     */
    subject: string;
    /**
     * when it happened; a string is RFC 3339, with a time zone
     */
    timestamp: string | Date;
    /**
     * public and permanent; at most 4 KiB
     */
    metadata?: Record<string, unknown>;
    /**
     * the key that has to sign
     */
    keyFingerprint?: string;
    mir?: 1;
};
export type AssertionDraft = {
    type: "ISSUED_BY" | "NOT_ISSUED_BY" | "DISPUTE" | "ROLE_SCOPE" | "INTENT" | "METHOD" | "LICENSED_TO" | "TRANSFORMED_BY";
    issuerId: string;
    /**
     * the file's SHA-256; see `hashFile`
     */
    artifactHash: string;
    context?: string;
    scope?: string;
    /**
     * the ID of an assertion
     */
    disputes?: string;
    /**
     * the ID of an assertion
     */
    supersedes?: string;
    artifactMimeType?: string;
    artifactByteSize?: number;
    /**
     * now by default; the home node allows five minutes of difference
     */
    timestamp?: string | Date;
};
export type RevocationDraft = {
    issuerId: string;
    assertionId: string;
    /**
     * REVOKE by default
     */
    action?: "REVOKE" | "SUPERSEDE";
    reason?: string;
    /**
     * now by default
     */
    timestamp?: string | Date;
};
export type Signed = {
    payload: string;
    signature: string;
    keyFingerprint: string;
};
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
export declare const CORE_TYPES: readonly ["mir.transaction.initiated", "mir.transaction.completed", "mir.transaction.fulfilled", "mir.transaction.cancelled", "mir.transaction.refunded", "mir.transaction.disputed", "mir.transaction.chargeback", "mir.account.created", "mir.account.updated", "mir.account.verified", "mir.account.suspended", "mir.account.closed", "mir.message.sent", "mir.message.received", "mir.response.provided"];
/**
 * Signs a claim. The same draft and key always give the same claim. It throws a Rejection for what a conformant signer
 * must not sign, such as personal data in the metadata or a time in the future, and then does not use the key.
 * @param {ClaimDraft | string | Uint8Array} draft an object, or the JSON of a claim without its sig
 * @param {SigningKey} key an Ed25519 key that the domain publishes
 * @returns {Promise<string>} the claim as JSON, to be stored and sent unchanged
 */
export declare function signClaim(draft: ClaimDraft | string | Uint8Array, key: SigningKey): Promise<string>;
/**
 * Signs an assertion about a file, for `Client.createAssertion`. The home node checks the optional members.
 * @param {AssertionDraft} draft
 * @param {SigningKey} key a key that the issuer has registered
 * @returns {Promise<Signed>}
 */
export declare function signAssertion(draft: AssertionDraft, key: SigningKey): Promise<Signed>;
/**
 * Signs the revocation of an assertion, for `Client.revokeAssertion`.
 * @param {RevocationDraft} draft
 * @param {SigningKey} key a key that the issuer has registered
 * @returns {Promise<Signed>}
 */
export declare function signRevocation(draft: RevocationDraft, key: SigningKey): Promise<Signed>;
