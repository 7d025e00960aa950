export type LinkStatus = import("./api.js").LinkStatus;
export type ListResult = import("./api.js").ListResult;
export type Person = import("./api.js").Person;
export type Run = import("./api.js").Run;
export type Submitted = import("./api.js").Submitted;
export type UserEvent = import("./api.js").UserEvent;
export type WrittenAssertion = import("./api.js").WrittenAssertion;
export type Signed = import("./sign.js").Signed;
export type SigningKey = import("./signingkey.js").SigningKey;
export type Many<T> = import("../sequence.js").Many<T>;
export type Sequence<T> = import("../sequence.js").Sequence<T>;
export type ClientOptions = {
    apiKey?: string;
    /**
     * of each request, in milliseconds; 30 seconds by default
     */
    timeout?: number;
    /**
     * for how many milliseconds a request is repeated while the node is busy or does not
     * answer; a minute by default, and 0 turns that off
     */
    retryFor?: number;
};
export type CallOptions = import("../deadline.js").Limits & Pick<ClientOptions, "retryFor">;
/**
 * Calls one node. Its methods throw a NodeError if the node refuses, and an Error if the answer is not the node's
 * answer to that request. Unless a method says otherwise, it is repeated while the node is busy or does not answer.
 */
export declare class Client {
    #private;
    /** @param {string | URL} url such as https://node.example @param {ClientOptions} [options] */
    constructor(url: string | URL, { apiKey, timeout, retryFor }?: ClientOptions);
    /**
     * Returns the `keys` option of the functions that verify. The node is trusted for those keys, and is asked once for
     * each domain, so call this again for each piece of work.
     * @param {import("../deadline.js").Limits} [limits] for all those requests together
     */
    keys(limits?: import("../deadline.js").Limits): import("./keys.js").Keys;
    /**
     * Sends any request, and returns the JSON of the answer, or undefined if it is empty. Unlike the other methods,
     * it does not check that a node has answered, and it is only repeated if this call has the option `retryFor`.
     * @param {string} method
     * @param {string} path begins with a slash
     * @param {object | string} [body] a string is sent unchanged
     * @param {CallOptions} [options]
     * @returns {Promise<any>}
     */
    request(method: string, path: string, body?: object | string, options?: CallOptions): Promise<any>;
    /**
     * Has the node sign an event. Doing so again is harmless.
     * @param {UserEvent} event @param {CallOptions} [options] @returns {Promise<Submitted>}
     */
    sendEvent(event: UserEvent, options?: CallOptions): Promise<Submitted>;
    /**
     * Has the node sign any number of events. A refused one does not stop the others. If you await the call, it throws a
     * NodeError with `results` unless all are stored. If you iterate, you get each one's result in order.
     *
     * It reads 10,000 events ahead, and keeps a user's events that are less than two minutes apart in one request, so
     * that the node can tell them apart. If a whole request fails, the call ends, and the list can be sent again.
     * @param {Many<UserEvent>} events
     * @param {CallOptions & {receipts?: boolean, inMinutes?: boolean}} [options] `receipts: false` makes the results much
     *   smaller; `inMinutes` says that the source has no seconds, so that each whole minute stands for any time in it
     * @returns {Sequence<ListResult>}
     */
    sendEvents(events: Many<UserEvent>, options?: CallOptions & {
        receipts?: boolean;
        inMinutes?: boolean;
    }): Sequence<ListResult>;
    /**
     * Returns how many events a user has. The user can see that you asked. With a `timeout`, the node answers shortly
     * before it, and lists the nodes that it is still waiting for in `unanswered`. The request is only repeated if this
     * call has the option `retryFor`, because a checkout may be waiting.
     * @param {Person} person @param {CallOptions} [options] @returns {Promise<import("./api.js").History>}
     */
    history(person: Person, options?: CallOptions): Promise<import("./api.js").History>;
    /**
     * Returns a code and a URL with which a user links their account. It replaces any earlier code.
     * @param {import("./api.js").Invitee} person
     * @param {CallOptions} [options]
     * @returns {Promise<import("./api.js").Invitation>}
     */
    invite(person: import("./api.js").Invitee, options?: CallOptions): Promise<import("./api.js").Invitation>;
    /**
     * Reports whether a user has linked an account. A proxy may log the user's ID, which is part of this request's URL.
     * @param {Person} person @param {CallOptions} [options] @returns {Promise<LinkStatus>}
     */
    linkStatus(person: Person, options?: CallOptions): Promise<LinkStatus>;
    /**
     * Ends a user's link, and reports whether there was one. A proxy may log the user's ID, as with `linkStatus`.
     * @param {Person} person @param {CallOptions} [options]
     */
    unlink(person: Person, options?: CallOptions): Promise<boolean>;
    /**
     * Erases a user's events, or up to 100 claims, permanently. It throws a ClaimsKept if public claims remain. Read
     * the answer's `warning` too. After a repeat, the counts leave out what the first attempt has erased.
     * @param {import("./api.js").ErasureOrder} order
     * @param {CallOptions} [options]
     * @returns {Promise<import("./api.js").ErasureStatus>}
     */
    erase(order: import("./api.js").ErasureOrder, options?: CallOptions): Promise<import("./api.js").ErasureStatus>;
    /**
     * Returns the rows of your organisation's access log, by default the oldest first.
     * @param {import("./api.js").AccessLogQuery} [query] its `limit` is the size of a page, and all pages are read
     * @param {CallOptions} [options]
     * @returns {Sequence<import("./api.js").AuditRow>}
     */
    accessLog(query?: import("./api.js").AccessLogQuery, options?: CallOptions): Sequence<import("./api.js").AuditRow>;
    /**
     * Submits a claim. Doing so again is harmless.
     * @param {string} claim @param {CallOptions} [options] @returns {Promise<Submitted>}
     */
    submitClaim(claim: string, options?: CallOptions): Promise<Submitted>;
    /**
     * Submits any number of claims. A refused one does not stop the others. If you await the call, it throws a NodeError
     * with `results` unless all are stored. If you iterate, you get each one's result in order.
     * @param {Many<string>} claims
     * @param {CallOptions & {receipts?: boolean}} [options] `receipts: false` makes the results much smaller
     * @returns {Sequence<ListResult>}
     */
    submitClaims(claims: Many<string>, options?: CallOptions & {
        receipts?: boolean;
    }): Sequence<ListResult>;
    /**
     * Returns a public claim by its ID.
     * @param {string} claimId @param {CallOptions} [options] @returns {Promise<import("./api.js").StoredClaim>}
     */
    claim(claimId: string, options?: CallOptions): Promise<import("./api.js").StoredClaim>;
    /**
     * Lists the public claims of a subject or a domain, the newest first.
     * @param {import("./api.js").ClaimQuery} query its `limit` is the size of a page, and all pages are read
     * @param {CallOptions} [options]
     * @returns {Sequence<import("./api.js").StoredClaim>}
     */
    claims(query: import("./api.js").ClaimQuery, options?: CallOptions): Sequence<import("./api.js").StoredClaim>;
    /**
     * Lists the assertions about a file.
     * @param {string} hash @param {CallOptions} [options] @returns {Promise<import("./api.js").Lookup>}
     */
    lookUp(hash: string, options?: CallOptions): Promise<import("./api.js").Lookup>;
    /**
     * Lists the assertions about any number of files, with one result for each hash, in order. With an API key, which
     * needs the scope `lookup`, it asks about 100 files in each request. Without one, it asks about one at a time.
     * @param {Many<string>} hashes @param {CallOptions} [options] @returns {Sequence<import("./api.js").LookupEntry>}
     */
    lookUpMany(hashes: Many<string>, options?: CallOptions): Sequence<import("./api.js").LookupEntry>;
    /**
     * Lists the files that verified domains have denied, disputed or labelled, in the order of their last change.
     * @param {string} [cursor] that of the previous page, "" for the oldest changes, or "now" to skip the past
     * @param {CallOptions} [options]
     * @returns {Promise<import("./api.js").Changes>}
     */
    changes(cursor?: string, options?: CallOptions): Promise<import("./api.js").Changes>;
    /**
     * Returns an assertion with its proof, for `verifyAssertion`.
     * @param {string} id @param {CallOptions} [options] @returns {Promise<import("./api.js").ProvenAssertion>}
     */
    assertion(id: string, options?: CallOptions): Promise<import("./api.js").ProvenAssertion>;
    /**
     * Publishes an assertion at the issuer's home.
     * @param {Signed} signed from `signAssertion`
     * @param {{displayName?: string, originalFilename?: string, tags?: string[], note?: string, noContentCode?: boolean}}
     *   [metadata] not signed
     * @param {CallOptions} [options]
     * @returns {Promise<WrittenAssertion>}
     */
    createAssertion(signed: Signed, metadata?: {
        displayName?: string;
        originalFilename?: string;
        tags?: string[];
        note?: string;
        noContentCode?: boolean;
    }, options?: CallOptions): Promise<WrittenAssertion>;
    /**
     * Revokes an assertion.
     * @param {Signed} signed from `signRevocation` @param {CallOptions} [options] @returns {Promise<WrittenAssertion>}
     */
    revokeAssertion(signed: Signed, options?: CallOptions): Promise<WrittenAssertion>;
    /**
     * Returns a client whose new assertions and private events belong to a run, so that they can be listed and undone
     * together. A run has one kind, and accepts requests only from its maker.
     * @param {string} id from `newRunId`
     * @param {string} [source] names the run for the issuer's team, such as the file that it was read from
     */
    inRun(id: string, source?: string): Client;
    /**
     * Lists your issuer's runs, the latest first. Those of assertions need the scope `write`, and those of events `manage`.
     * @param {import("./api.js").RunQuery} [query] its `limit` is the size of a page, and all pages are read
     * @param {CallOptions} [options]
     * @returns {Sequence<Run>}
     */
    runs(query?: import("./api.js").RunQuery, options?: CallOptions): Sequence<Run>;
    /**
     * Returns a run, with a page of its assertions.
     * @param {string} runId @param {CallOptions & {limit?: number, cursor?: string}} [options] @returns {Promise<Run>}
     */
    run(runId: string, { limit, cursor, ...options }?: CallOptions & {
        limit?: number;
        cursor?: string;
    }): Promise<Run>;
    /**
     * Undoes a run: it removes its private events, or revokes its assertions permanently. After a failure, another call
     * continues the work. The result counts what this call has removed and revoked, and the assertions that had been
     * replaced, whose successors stay.
     * @param {string} runId
     * @param {CallOptions & {key?: SigningKey, reason?: string}} [options] the key and the reason are for the revocations
     * @returns {Promise<Run & {removed: number, revoked: number, replaced: number}>}
     */
    undoRun(runId: string, { key, reason, ...options }?: CallOptions & {
        key?: SigningKey;
        reason?: string;
    }): Promise<Run & {
        removed: number;
        revoked: number;
        replaced: number;
    }>;
    /**
     * Registers a signing key with an issuer's home, which needs an API key with the scope `manage`. The registration
     * itself is not repeated, because it uses up a challenge.
     * @param {string} issuerId
     * @param {SigningKey} key
     * @param {CallOptions} [options]
     * @returns {Promise<{key: {fingerprint: string}}>}
     */
    registerKey(issuerId: string, key: SigningKey, options?: CallOptions): Promise<{
        key: {
            fingerprint: string;
        };
    }>;
}
