import { Parties } from "./parties.js";
export type Item = import("./indexed.js").Item;
export type Verdict = "complete" | "unproved" | "stale" | "incomplete" | "invalid";
export type LookupOptions = {
    keys: import("./keys.js").Keys;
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
    tokensOf?: import("./dossier.js").Tokens;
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
export type Log = LogVerdict & {
    domain: string;
    optional: boolean;
    excused: Finding[];
    left: any;
    selections?: unknown[];
    keys?: Map<string, import("./indexed.js").IndexKey>;
    times?: Map<string, number>;
    inherited?: boolean;
};
/** accuses reports whether a finding shows that the node is dishonest or broken. @param {Omit<Finding, "text">} f */
export declare const accuses: (f: Omit<Finding, "text">) => boolean;
/** listOf returns the objects in what a node sent as a list. @param {unknown} value @returns {any[]} */
export declare const listOf: (value: unknown) => any[];
/** Comparison is the state of one check. */
export declare class Comparison {
    #private;
    options: LookupOptions;
    network: string;
    filtered: boolean;
    /** The domains that the filter stands for. */
    meant: string[];
    /** @type {Verdict} */
    verdict: Verdict;
    /** @type {Finding[]} */
    findings: Finding[];
    /** @type {Log[]} */
    logs: Log[];
    /** @type {string[]} the IDs that the filter stands for */
    selected: string[];
    /** @type {Map<string, {body?: string, withheld?: unknown}>} by hash */
    records: Map<string, {
        body?: string;
        withheld?: unknown;
    }>;
    parties: Parties;
    /** @type {import("./dossier.js").Evidence[]} */
    evidence: import("./dossier.js").Evidence[];
    /** @type {Map<string, import("./dossier.js").Dossier>} by ID */
    dossiers: Map<string, import("./dossier.js").Dossier>;
    /** How many of the dossiers have a domain to ask. */
    identified: number;
    /** @type {Record<string, string>} by the ID of an assertion; see verifyLookup */
    formerDomains: Record<string, string>;
    /** @param {LookupOptions} options */
    constructor(options: LookupOptions);
    /** find adds a finding, and lowers the verdicts that it concerns. @param {Omit<Finding, "text">} f @param {string} text */
    find(f: Omit<Finding, "text">, text: string): void;
    /** require makes the verdict rest on a log that has a record about the file. @param {Log} log */
    require(log: Log): void;
    /** read verifies the logs that the verdict rests on. @param {any} index the member of the answer */
    read(index: any): Promise<void>;
    /** homeLog returns the name of the first log of an issuer's home, if the verdict rests on one. @param {string} id */
    homeLog(id: string): string | undefined;
    /** keysOf returns a domain's mir.json, or null if it cannot be had. @param {string} domain */
    keysOf(domain: string): Promise<string | import("./bytes.js").Bytes | null>;
    /**
     * items returns the entries that a log has under a name. If the proof does not list them all, that is a finding.
     * @param {Log} log @param {string} space @param {string} name @returns {Item[]}
     */
    items({ origin, keys }: Log, space: string, name: string): Item[];
    /**
     * body returns the record of an entry. If the node does not show it, that is a finding.
     * @param {Log} log @param {Item} item @param {string} what
     */
    body({ origin }: Log, item: Item, what: string): string;
    /** checkIssuer requires an ID's latest record, the revocations of its keys, and its moves. @param {string} id */
    checkIssuer(id: string): void;
    /** conclude returns the result. */
    conclude(): {
        verdict: Verdict;
        asOf: Date | null;
        logs: LogVerdict[];
        findings: Finding[];
        issuers: string[];
        formerDomains: Record<string, string>;
    };
}
