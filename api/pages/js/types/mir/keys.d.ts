export declare const P256_ORDER = 115792089210356248762697446949407573529996955224135760342422259061068512044369n;
export type Bytes = import("./bytes.js").Bytes;
export type Key = {
    fingerprint: string;
    raw: Bytes;
    expires: bigint | null;
    ends: import("./keyend.js").Ends;
};
export type Keys = (domain: string) => string | Bytes | Promise<string | Bytes>;
/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {{fingerprint: string, raw: Bytes, expires: bigint | null, ends: import("./keyend.js").Ends}} Key expires: in nanoseconds */
/** @typedef {(domain: string) => string | Bytes | Promise<string | Bytes>} Keys gives a domain's mir.json */
/**
 * verifies checks a signature in its normal form. It throws where the platform has no such algorithm.
 * @param {Bytes} raw an Ed25519 key, or the 65 bytes of a P-256 key @param {string} text @param {Bytes | null} signature
 */
export declare function verifies(raw: Bytes, text: string, signature: Bytes | null): Promise<boolean>;
/** readKeys gives the keys of a document by fingerprint. @param {string | Bytes} document */
export declare function readKeys(document: string | Bytes, usable?: typeof isKey): Map<string, Key>;
/**
 * theftOfClaims returns the notice that a node counts for a key's claims. Proofs saved before 0.9 do not name it.
 * @param {any} facts @returns {{since: string} | undefined}
 */
export declare function theftOfClaims({ thefts, compromises }: any): {
    since: string;
} | undefined;
/**
 * isKey tells whether 32 bytes are a point of the curve, in its one spelling, and not of small order: under such a point anybody can sign.
 * @param {Bytes} raw
 */
export declare function isKey(raw: Bytes): boolean;
