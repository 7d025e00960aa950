export type Signed = import("./sign.js").Signed;
export type Run = import("../runs.js").Run;
export type Submitted = {
    claimId: string;
    sigHash: string;
    ingestedAt: string;
    duplicate: boolean;
    receipt?: string;
};
export type UserEvent = {
    userExternalId: string;
    eventType: string;
    occurredAt: string | Date;
    /**
     * your own ID of the event, such as an order's number; the node keeps only a digest
     */
    eventExternalId?: string;
};
export type History = {
    subject: string;
    tier: number;
    events: number;
    days: number;
    linked: boolean;
    firstSeen?: string;
    lastSeen?: string;
    counts: {
        domain: string;
        type: string;
        events: number;
    }[];
};
export type Assertion = {
    id: string;
    type: string;
    artifactHash: string;
    createdAt: string;
    revoked: boolean;
    issuer: {
        id: string;
        name: string;
    };
    scope?: string | null;
    context?: string | null;
};
export type Coverage = {
    /**
     * "current", "stale" or "partial"
     */
    state: string;
    logs: number;
    currentAsOf?: string;
    stale?: number;
    missing?: number;
    setAside?: number;
    lacking?: number;
    reasons?: string[];
    staleHomes?: string[];
    /**
     * nodes without recent news
     */
    silent?: {
        nodes: number;
        of: number;
        since: string;
        domains: string[];
    };
    /**
     * more than half of the other nodes are silent
     */
    cutOff?: boolean;
    /**
     * the node follows no other, so it has searched only its own records
     */
    alone?: boolean;
    /**
     * the list or history may lack claims whose keys the node cannot confirm
     */
    unverifiedClaims?: boolean;
    /**
     * the URL of a public node, if the one that answers is a mirror without a domain
     */
    mirrorOf?: string;
};
export type Position = {
    domain?: string;
    unconfirmed?: boolean;
    /**
     * its ID
     */
    assertion: string;
    type: string;
    withdrawn?: boolean;
    similar?: string;
    also?: string;
    caution?: boolean;
    leading?: boolean;
    contradicts?: boolean;
    orderUnknown?: boolean;
};
export type Lookup = {
    artifactHash: string;
    assertions: Assertion[];
    conflicts: boolean;
    truncated?: boolean;
    positions?: Position[];
    coverage?: Coverage;
};
export type Change = {
    domain: string;
    assertion: Assertion;
    codes: string[];
    inForce?: boolean;
};
/** @typedef {import("./sign.js").Signed} Signed */
/** @typedef {import("../runs.js").Run} Run */
/** @typedef {{claimId: string, sigHash: string, ingestedAt: string, duplicate: boolean, receipt?: string}} Submitted */
/**
 * @typedef {object} UserEvent
 * @property {string} userExternalId
 * @property {string} eventType
 * @property {string | Date} occurredAt
 * @property {string} [eventExternalId] your own ID of the event, such as an order's number; the node keeps only a digest
 */
/**
 * @typedef {object} History
 * @property {string} subject
 * @property {number} tier
 * @property {number} events
 * @property {number} days
 * @property {boolean} linked
 * @property {string} [firstSeen]
 * @property {string} [lastSeen]
 * @property {{domain: string, type: string, events: number}[]} counts
 */
/**
 * @typedef {object} Assertion what a node says about an assertion; `verifyAssertion` returns what is proved
 * @property {string} id
 * @property {string} type
 * @property {string} artifactHash
 * @property {string} createdAt
 * @property {boolean} revoked
 * @property {{id: string, name: string}} issuer
 * @property {string | null} [scope]
 * @property {string | null} [context]
 */
/**
 * @typedef {object} Coverage which logs an answer draws on; see /manual/reference/coverage
 * @property {string} state "current", "stale" or "partial"
 * @property {number} logs
 * @property {string} [currentAsOf]
 * @property {number} [stale]
 * @property {number} [missing]
 * @property {number} [setAside]
 * @property {number} [lacking]
 * @property {string[]} [reasons]
 * @property {string[]} [staleHomes]
 * @property {{nodes: number, of: number, since: string, domains: string[]}} [silent] nodes without recent news
 * @property {boolean} [cutOff] more than half of the other nodes are silent
 * @property {boolean} [alone] the node follows no other, so it has searched only its own records
 * @property {boolean} [unverifiedClaims] the list or history may lack claims whose keys the node cannot confirm
 * @property {string} [mirrorOf] the URL of a public node, if the one that answers is a mirror without a domain
 */
/**
 * @typedef {object} Position what one domain says about a file
 * @property {string} [domain]
 * @property {boolean} [unconfirmed]
 * @property {string} assertion its ID
 * @property {string} type
 * @property {boolean} [withdrawn]
 * @property {string} [similar]
 * @property {string} [also]
 * @property {boolean} [caution]
 * @property {boolean} [leading]
 * @property {boolean} [contradicts]
 * @property {boolean} [orderUnknown]
 */
/**
 * @typedef {object} Lookup
 * @property {string} artifactHash
 * @property {Assertion[]} assertions
 * @property {boolean} conflicts
 * @property {boolean} [truncated]
 * @property {Position[]} [positions]
 * @property {Coverage} [coverage]
 */
/** @typedef {{domain: string, assertion: Assertion, codes: string[], inForce?: boolean}} Change */
/** A node's refusal of a request. */
export declare class NodeError extends Error {
    status: number;
    /** The protocol's code, if there is one for this refusal. */
    code: string | undefined;
    /** What to do about it. */
    hint: string | undefined;
    /** The operator's notice, if the node withholds the record. */
    withheld: object | undefined;
    /** The seconds after which the same request may succeed, if the node says so. */
    retryAfter: number | undefined;
    /** @param {Response} response @param {{error?: string, hint?: string, code?: string, withheld?: object}} answer */
    constructor(response: Response, answer: {
        error?: string;
        hint?: string;
        code?: string;
        withheld?: object;
    });
}
/**
 * Calls one node. Its methods throw a NodeError if the node refuses, and an Error if the answer is not the node's
 * answer to that request. They never repeat a request.
 */
export declare class Client {
    #private;
    /**
     * @param {string | URL} url such as https://node.example
     * @param {{apiKey?: string, timeout?: number}} [options] the timeout is in milliseconds, and 30 seconds by default
     */
    constructor(url: string | URL, { apiKey, timeout }?: {
        apiKey?: string;
        timeout?: number;
    });
    /**
     * Returns the `keys` option of the functions that verify. The node is trusted for those keys, and is asked once for
     * each domain, so call this again for each piece of work.
     */
    keys(): import("./keys.js").Keys;
    /**
     * Sends any request, and returns the JSON of the answer, or undefined if it is empty. Unlike the other methods,
     * it does not check that a node has answered.
     * @param {string} method
     * @param {string} path begins with a slash
     * @param {object | string} [body] a string is sent unchanged
     * @returns {Promise<any>}
     */
    request(method: string, path: string, body?: object | string): Promise<any>;
    /** Submits a claim. Doing so again is harmless. @param {string} claim @returns {Promise<Submitted>} */
    submitClaim(claim: string): Promise<Submitted>;
    /** Has the node sign an event. Doing so again is harmless. @param {UserEvent} event @returns {Promise<Submitted>} */
    sendEvent(event: UserEvent): Promise<Submitted>;
    /**
     * Returns how many events a user has. The user can see that you asked.
     * @param {{userExternalId: string} | {subject: string}} person
     * @returns {Promise<History>}
     */
    history(person: {
        userExternalId: string;
    } | {
        subject: string;
    }): Promise<History>;
    /** Lists the assertions about a file. @param {string} hash @returns {Promise<Lookup>} */
    lookUp(hash: string): Promise<Lookup>;
    /**
     * Lists the files that verified domains have denied, disputed or labelled, in the order of their last change.
     * @param {string} [cursor] that of the previous page, "" for the oldest changes, or "now" to skip the past
     * @returns {Promise<{changes: Change[], files?: string[], cursor: string, more: boolean, coverage?: Coverage}>}
     */
    changes(cursor?: string): Promise<{
        changes: Change[];
        files?: string[];
        cursor: string;
        more: boolean;
        coverage?: Coverage;
    }>;
    /**
     * Returns an assertion with its proof, for `verifyAssertion`.
     * @param {string} id
     * @returns {Promise<{assertion: Assertion, proof: unknown, coverage?: Coverage}>}
     */
    assertion(id: string): Promise<{
        assertion: Assertion;
        proof: unknown;
        coverage?: Coverage;
    }>;
    /**
     * Publishes an assertion at the issuer's home.
     * @param {Signed} signed from `signAssertion`
     * @param {{displayName?: string, originalFilename?: string, tags?: string[], note?: string, noContentCode?: boolean}}
     *   [metadata] not signed
     * @returns {Promise<{assertion: Assertion}>}
     */
    createAssertion(signed: Signed, metadata?: {
        displayName?: string;
        originalFilename?: string;
        tags?: string[];
        note?: string;
        noContentCode?: boolean;
    }): Promise<{
        assertion: Assertion;
    }>;
    /** Revokes an assertion. @param {Signed} signed from `signRevocation` @returns {Promise<{assertion: Assertion}>} */
    revokeAssertion(signed: Signed): Promise<{
        assertion: Assertion;
    }>;
    /**
     * Returns a client whose new assertions and private events belong to a run, so that they can be listed and undone
     * together. A run has one kind, and accepts requests only from its maker.
     * @param {string} id from `newRunId`
     * @param {string} [source] names the run for the issuer's team, such as the file that it was read from
     */
    inRun(id: string, source?: string): Client;
    /**
     * Lists an issuer's runs, the latest first. Those of assertions need the scope `write`, and those of events `manage`.
     * @param {string} issuerId
     * @param {{kind?: Run["kind"], limit?: number, cursor?: string}} [options]
     * @returns {Promise<{issuerId: string, runs: Run[], nextCursor?: string}>}
     */
    runs(issuerId: string, options?: {
        kind?: Run["kind"];
        limit?: number;
        cursor?: string;
    }): Promise<{
        issuerId: string;
        runs: Run[];
        nextCursor?: string;
    }>;
    /**
     * Returns a run, with a page of its assertions.
     * @param {string} issuerId
     * @param {string} runId
     * @param {{limit?: number, cursor?: string}} [options]
     * @returns {Promise<import("../runs.js").RunDetails>}
     */
    run(issuerId: string, runId: string, options?: {
        limit?: number;
        cursor?: string;
    }): Promise<import("../runs.js").RunDetails>;
    /**
     * Undoes a run: it removes its private events, or revokes its assertions permanently. After a failure, another call
     * continues the work. The result counts what this call has removed and revoked, and the assertions that had been
     * replaced, whose successors stay.
     * @param {string} issuerId
     * @param {string} runId
     * @param {{key?: import("./signingkey.js").SigningKey, reason?: string}} [options] for the revocations
     * @returns {Promise<Run & {removed: number, revoked: number, replaced: number}>}
     */
    undoRun(issuerId: string, runId: string, { key, reason }?: {
        key?: import("./signingkey.js").SigningKey;
        reason?: string;
    }): Promise<Run & {
        removed: number;
        revoked: number;
        replaced: number;
    }>;
    /**
     * Registers a signing key with an issuer's home, which needs an API key with the scope `manage`.
     * @param {string} issuerId
     * @param {import("./signingkey.js").SigningKey} key
     * @returns {Promise<{key: {fingerprint: string}}>}
     */
    registerKey(issuerId: string, key: import("./signingkey.js").SigningKey): Promise<{
        key: {
            fingerprint: string;
        };
    }>;
}
