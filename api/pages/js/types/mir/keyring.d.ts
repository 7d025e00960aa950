export type Time = import("./keyend.js").Time;
export type Signature = {
    key: string;
    logged: Time;
};
export type DomainKey = {
    fingerprint: string;
    unseen?: boolean;
    removed?: Time;
    revoked?: Time;
    stolen?: Time;
};
export type Endorsement = {
    by: string;
    key: string;
    logged?: Time;
    until?: Time;
    past?: Time;
};
export type Change = Signature & {
    from: string;
    to: string;
};
export type Reach = {
    /**
     * the domain publishes the key itself
     */
    published: number;
    /**
     * it is published or endorsed, whatever the issuer's record says
     */
    vouched: number;
    /**
     * it is vouched for, and the issuer's record has not ended the endorsements
     */
    anchored: number;
    /**
     * the domain has revoked neither it nor its endorsers
     */
    unrevoked: number;
    /**
     * it was not stolen, nor endorsed by a thief
     */
    unstolen: number;
    /**
     * a successor vouches for it, or for its endorser
     */
    inherited: number;
    /**
     * of the endorsement that lasts longest
     */
    endorser: string;
};
/** @typedef {import("./keyend.js").Time} Time */
/** @typedef {{key: string, logged: Time}} Signature a key's verified signature, and when its record was logged */
/** @typedef {{fingerprint: string, unseen?: boolean, removed?: Time, revoked?: Time, stolen?: Time}} DomainKey */
/** @typedef {{by: string, key: string, logged?: Time, until?: Time, past?: Time}} Endorsement */
/** @typedef {Signature & {from: string, to: string}} Change a verified signature on a change of domain */
/**
 * @typedef {object} Reach says until when something holds for one key's signatures, in milliseconds
 * @property {number} published the domain publishes the key itself
 * @property {number} vouched it is published or endorsed, whatever the issuer's record says
 * @property {number} anchored it is vouched for, and the issuer's record has not ended the endorsements
 * @property {number} unrevoked the domain has revoked neither it nor its endorsers
 * @property {number} unstolen it was not stolen, nor endorsed by a thief
 * @property {number} inherited a successor vouches for it, or for its endorser
 * @property {string} endorser of the endorsement that lasts longest
 */
/**
 * compromised reports whether a signature was logged at or after the time since which others are said to have had its
 * key. A signature without a time is in doubt too.
 * @param {Time | undefined} since absent or Infinity if nobody says so @param {Time | undefined} logged
 */
export declare const compromised: (since: Time | undefined, logged: Time | undefined) => boolean;
/** Keyring has the keys of one issuer that one domain vouches for. */
export declare class Keyring {
    #private;
    /** @param {DomainKey[]} keys @param {Endorsement[]} endorsements */
    constructor(keys?: DomainKey[], endorsements?: Endorsement[]);
    /** hasPublished reports whether the domain has ever published one of the keys. */
    hasPublished(): boolean;
    /** anchor says who vouches for a signature. @param {Signature} signature */
    anchor({ key, logged }: Signature): {
        anchor: string;
        endorsedBy?: undefined;
    } | {
        anchor: string;
        endorsedBy: string;
    };
    /** vouched reports whether the domain vouched for a signature, whatever the home says. @param {Signature} signature */
    vouched({ key, logged }: Signature): boolean;
    /** speaks reports whether a signature is the domain's own. @param {Signature} signature */
    speaks(signature: Signature): boolean;
    /** inherited reports whether a successor of the key vouches for a signature. @param {Signature} signature */
    inherited({ key, logged }: Signature): boolean;
    /** replaced reports whether a successor vouches for a key's past, and nothing for its future. @param {string} key */
    replaced(key: string): boolean;
    /** stolen reports whether the domain says that others had the key, or its endorser. @param {Signature} signature */
    stolen({ key, logged }: Signature): boolean;
    /** barred reports whether the domain has disowned a signature. @param {Signature} signature */
    barred({ key, logged }: Signature): boolean;
    /** mayExtend reports whether a content code counts for an assertion. @param {Signature} assertion @param {Signature} code */
    mayExtend(assertion: Signature, code: Signature): boolean;
    /** mayEnd reports whether a revocation ends an assertion. @param {Signature} assertion @param {Signature} ending */
    mayEnd(assertion: Signature, ending: Signature): boolean;
}
