/** Rejection is a verdict, with a code of the protocol. Any other error means that there is none. */
export declare class Rejection extends Error {
    code: string;
    /** @param {string} code @param {string} why */
    constructor(code: string, why: string);
}
/** @type {(condition: unknown, code: string, why: string) => asserts condition} */
export declare function need(condition: unknown, code: string, why: string): void;
/** checkOptions keeps a caller's mistake from becoming a verdict. @param {{keys?: unknown, network?: string, maxAge?: number}} options */
export declare function checkOptions({ keys, network, maxAge }?: {
    keys?: unknown;
    network?: string;
    maxAge?: number;
}): void;
