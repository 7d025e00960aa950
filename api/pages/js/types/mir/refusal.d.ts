/** Reports whether a request with this status may succeed later without a change. @param {number} status */
export declare const isTemporary: (status: number) => boolean;
/** A node's refusal of a request. */
export declare class NodeError extends Error {
    status: number;
    /** The protocol's code, if there is one for this refusal. */
    code: string | undefined;
    /** What to do about it. */
    hint: string | undefined;
    /** Why the record was erased, if the status is 410. */
    reason: string | undefined;
    /** The operator's notice, if the node withholds the record. */
    withheld: {
        id: string;
        what: "text" | "record";
        by: import("./schemas.js").components["schemas"]["Domain"];
        at: string;
        reason: string;
        legal?: boolean;
    } | undefined;
    /** Whether the same request may succeed later. Otherwise, correct it as `hint` says. */
    temporary: boolean;
    /** The seconds after which the same request may succeed, if the node says so. */
    retryAfter: number | undefined;
    /** Names the request in the node's log. Include it when you report an error to the operator. */
    requestId: string | undefined;
    /**
     * All results of a list, if the error is about one of its events or claims.
     * @type {import("./api.js").ListResult[] | undefined}
     */
    results: import("./api.js").ListResult[] | undefined;
    /**
     * @param {{status: number, headers: Headers}} response
     * @param {{error?: string, hint?: string, code?: string, reason?: string,
     *   withheld?: import("./api.js").Withheld}} answer
     */
    constructor(response: {
        status: number;
        headers: Headers;
    }, answer: {
        error?: string;
        hint?: string;
        code?: string;
        reason?: string;
        withheld?: import("./api.js").Withheld;
    });
}
/** An erasure has left public claims, because the node holds no key that may erase them. Trying again does not help. */
export declare class ClaimsKept extends Error {
    /** The node's answer. With its `subject`, you can sign the request yourself: /manual/guides/erase-claims. */
    erasure: {
        erasureId: string;
        domain?: string;
        node?: string;
        state: string;
        dueAt?: string;
        appliedAt?: string;
        erased: number;
        kept: number;
        peers?: import("./schemas.js").components["schemas"]["ErasureProgress"][];
        morePeers?: number;
        erasedPrivate?: number;
        unlogged?: boolean;
        earlierDomains?: import("./schemas.js").components["schemas"]["ErasureStatus"][];
        subject?: string;
        warning?: string;
    };
    /** @param {import("./api.js").ErasureStatus} erasure */
    constructor(erasure: import("./api.js").ErasureStatus);
}
/**
 * Returns the error for an answer other than success. A gateway's page says nothing about the request, so it is only
 * a NodeError if it reports a temporary failure. All of a node's refusals have the members `error` and `hint`.
 * @param {Response} response @param {any} answer its JSON, if it has any
 */
export declare function errorOf(response: Response, answer: any): Error;
/**
 * Returns the error for the refusal of one item in a batch.
 * @param {{status: number, error?: string, hint?: string, code?: string, retryAfter?: number}} result
 * @param {Headers} [headers] of the batch's answer
 */
export declare function errorOfItem(result: {
    status: number;
    error?: string;
    hint?: string;
    code?: string;
    retryAfter?: number;
}, headers?: Headers): NodeError;
