export type Signature = import("./keyring.js").Signature;
export type Time = import("./keyring.js").Time;
export type Issuer = {
    id: string;
    domain?: string;
    /**
     * the domain to which it has moved from this one with its own signature
     */
    movedTo?: string;
    /**
     * since when the domain has been verified
     */
    since?: Time;
    /**
     * the true time may be earlier
     */
    firstSight?: boolean;
    status?: string;
    keys?: import("./keyring.js").DomainKey[];
    endorsements?: import("./keyring.js").Endorsement[];
    /**
     * by fingerprint: since when the issuer's record says that others had a key
     */
    reported?: Record<string, Time>;
};
export type Statement = Signature & {
    id: string;
    issuer: string;
    domain?: string;
    type: string;
    disputes?: string;
    revocations?: Signature[];
    similar?: string;
    code?: Signature;
    keysRemoved?: boolean;
};
export type Finding = {
    id: string;
    domain?: string;
    /**
     * "domain", "endorsement" or "home"
     */
    anchor: string;
    endorsedBy?: string;
    /**
     * the domain vouches for other keys of the issuer, but not for this one
     */
    unconfirmed?: boolean;
    stolen?: boolean;
    /**
     * the statement or its withdrawal was logged during a declared theft
     */
    caution?: boolean;
    withdrawn?: boolean;
    /**
     * how many of the first revocations do not count
     */
    ignored?: number;
};
export type Position = {
    domain?: string;
    unconfirmed?: boolean;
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
export type Found = Finding & {
    statement: Statement;
    issuer?: Issuer;
    similar: string;
};
export type Speaker = Found[];
/**
 * decide returns the position of each domain. The caller has verified all signatures.
 * @param {{asked?: string, issuers: Issuer[], statements: Statement[], coverage?: string}} input
 * @returns {{findings: Finding[], positions: Position[], incomplete: boolean}}
 */
export declare function decide({ asked, issuers, statements, coverage }: {
    asked?: string;
    issuers: Issuer[];
    statements: Statement[];
    coverage?: string;
}): {
    findings: Finding[];
    positions: Position[];
    incomplete: boolean;
};
