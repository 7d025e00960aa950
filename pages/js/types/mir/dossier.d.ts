import { Keyring } from "./keyring.js";
export type Signed = import("./parties.js").Signed;
export type Tokens = (domain: string) => string[] | Promise<string[]>;
export type Resolver = {
    keys: import("./keys.js").Keys;
    tokensOf?: Tokens;
};
export type Evidence = {
    value: any;
    form: string;
    hash: string;
};
/** NOTHING_PUBLISHED stands in for domains that are too many to ask. @type {Resolver} */
export declare const NOTHING_PUBLISHED: Resolver;
/** readEvidence parses those of the bodies that are declarations by an issuer's or a domain's keys. @param {unknown[]} bodies */
export declare function readEvidence(bodies: unknown[]): {
    hash: string;
    value: any;
    form: string;
}[];
/** holdsToken reports whether a domain's TXT records name an issuer. @param {any} record @param {string} domain @param {string[]} tokens */
export declare function holdsToken({ id, domainNonce }: any, domain: string, tokens: string[]): boolean;
/** Dossier has the records about one issuer, under all its IDs. Call verify, and then identify. */
export declare class Dossier {
    #private;
    records: any[];
    claimed: any[];
    moves: any[];
    evidence: Evidence[];
    loggedAt: (hash: string) => number | undefined;
    /** @type {import("./position.js").Issuer} */
    issuer: import("./position.js").Issuer;
    keyring: Keyring;
    /** @type {string[]} of the issuer's domain */
    tokens: string[];
    /**
     * @param {object} parts
     * @param {any[]} parts.records one for each ID, which its home has logged; the present ID's is first
     * @param {any[]} parts.claimed any records of these IDs, which only say which domains to ask
     * @param {any[]} parts.moves their payloads, each with the keyFingerprint of its record
     * @param {Evidence[]} parts.evidence
     * @param {(hash: string) => number | undefined} parts.loggedAt when a home is proved to have logged a record
     */
    constructor({ records, claimed, moves, evidence, loggedAt }: {
        records: any[];
        claimed: any[];
        moves: any[];
        evidence: Evidence[];
        loggedAt: (hash: string) => number | undefined;
    });
    /** verify takes the valid ones among revocations of keys. @param {Signed[]} keyRevocations */
    verify(keyRevocations: Signed[]): Promise<void>;
    /** disowned reports whether the issuer's domain has revoked a key. @param {string} key */
    disowned(key: string): boolean;
    /** declaredStolen reports whether the domain says that a key, or its endorser, was ever stolen. @param {string} key */
    declaredStolen(key: string): boolean;
    /**
     * undated reports whether the domain has revoked a key without saying that it was safe at the time of a signature.
     * @param {import("./keyring.js").Signature} signature
     */
    undated(signature: import("./keyring.js").Signature): boolean;
    /**
     * under returns the dossier with what one of the issuer's domains publishes. The result has no domain if that one
     * does not confirm the issuer.
     * @param {string} domain @returns {Promise<Dossier>}
     */
    under(domain: string): Promise<Dossier>;
    /** continuedBy returns the dossier of a domain that the issuer has left with its signature. @param {Dossier} present */
    continuedBy(present: Dossier): Dossier;
    /** @param {string} id */
    has(id: string): boolean;
    /** signed reports whether one of the issuer's keys has signed a record's payload. @param {string} id @param {any} record */
    signed(id: string, record: any): Promise<boolean>;
    /**
     * ended returns when a key was revoked, and since when others may have had it; Infinity is never.
     * @param {string} fingerprint @param {string} [seenFrom] an ID whose record comes before those of other former homes
     */
    ended(fingerprint: string, seenFrom?: string): {
        revoked: number;
        compromised: number;
    };
    /** candidates returns the domains that may be the issuer's, the likeliest first. @returns {string[]} */
    candidates(): string[];
    /**
     * identify finds the issuer's domain and the keys that it vouches for, and reports whether the domains answered.
     * @param {Resolver} dns @param {string} asked the domain whose token has selected the issuer, or ""
     * @param {string[]} domains those to ask
     */
    identify(dns: Resolver, asked: string, domains?: string[]): Promise<boolean>;
}
