export type Tokens = (domain: string) => string[] | Promise<string[]>;
export type Verdict = "complete" | "unproved" | "stale" | "incomplete" | "invalid";
export type LookupOptions = {
    keys: import("../keys.js").Keys;
    /**
     * whose logs count; "production" if absent
     */
    network?: string;
    /**
     * the filter of the look-up; it needs tokens
     */
    domain?: string;
    /**
     * the TXT records at _mir-verify in that domain, and in the same without "www."
     */
    tokens?: string[];
    /**
     * looks up those records for the domains of issuers. Without it,
     * a domain other than the filter's is confirmed only if it publishes one of the issuer's keys.
     */
    tokensOf?: Tokens;
    /**
     * the filter of the look-up, instead of domain
     */
    issuer?: string;
    /**
     * the domains of nodes whose logs must be proved
     */
    nodes?: string[];
    /**
     * how old a head may be, in seconds; 600 if absent
     */
    maxAge?: number;
    now?: Date;
};
export type Finding = {
    verdict: Verdict;
    /**
     * a sentence without free text from the node or an issuer
     */
    text: string;
    /**
     * the log that it concerns
     */
    origin?: string;
    /**
     * the node says itself that it does not show the record
     */
    admitted?: boolean;
};
export type LogVerdict = {
    origin: string;
    verdict: Verdict;
    asOf?: Date;
    size?: number;
    /**
     * the other nodes that have recomputed the root of the index
     */
    checkedBy?: string[];
    /**
     * the log's own node has stated which assertions belong to the selected issuers
     */
    selected?: boolean;
    /**
     * the selected issuers have left this home, so the age of its proof does not matter
     */
    closed?: boolean;
    /**
     * it is not proved, and does not count for the node's coverage either
     */
    setAside?: boolean;
};
/**
 * @typedef {(domain: string) => string[] | Promise<string[]>} Tokens gives the TXT records at _mir-verify in a domain
 */
/** @typedef {"complete" | "unproved" | "stale" | "incomplete" | "invalid"} Verdict from the best to the worst */
/**
 * @typedef {object} LookupOptions Nothing in them may come from the node that gave the answer.
 * @property {import("../keys.js").Keys} keys
 * @property {string} [network] whose logs count; "production" if absent
 * @property {string} [domain] the filter of the look-up; it needs tokens
 * @property {string[]} [tokens] the TXT records at _mir-verify in that domain, and in the same without "www."
 * @property {Tokens} [tokensOf] looks up those records for the domains of issuers. Without it,
 *   a domain other than the filter's is confirmed only if it publishes one of the issuer's keys.
 * @property {string} [issuer] the filter of the look-up, instead of domain
 * @property {string[]} [nodes] the domains of nodes whose logs must be proved
 * @property {number} [maxAge] how old a head may be, in seconds; 600 if absent
 * @property {Date} [now]
 */
/**
 * @typedef {object} Finding one reason why an answer is not proved to be complete
 * @property {Verdict} verdict
 * @property {string} text a sentence without free text from the node or an issuer
 * @property {string} [origin] the log that it concerns
 * @property {boolean} [admitted] the node says itself that it does not show the record
 */
/**
 * @typedef {object} LogVerdict
 * @property {string} origin
 * @property {Verdict} verdict
 * @property {Date} [asOf]
 * @property {number} [size]
 * @property {string[]} [checkedBy] the other nodes that have recomputed the root of the index
 * @property {boolean} [selected] the log's own node has stated which assertions belong to the selected issuers
 * @property {boolean} [closed] the selected issuers have left this home, so the age of its proof does not matter
 * @property {boolean} [setAside] it is not proved, and does not count for the node's coverage either
 */
export {};
