export type Bytes = import("./bytes.js").Bytes;
export type Trust = {
    keys: import("./keys.js").Keys;
    network?: string;
    tokensOf?: import("./proof/types.js").Tokens;
};
/** readOrigin reads the name of a log. @param {string} name */
export declare function readOrigin(name: string): {
    domain: string;
    network: string;
    epoch: number;
} | null;
/** rootOf follows a path (RFC 9162, 2.1.3.2). @param {Bytes} entry @param {bigint} index @param {bigint} last @param {string[]} path */
export declare function rootOf(entry: Bytes, index: bigint, last: bigint, path: string[]): string | null;
/**
 * verifyReceipt gives the entry that a log is proved to have, or throws a Rejection. Compare its record with yours.
 * Cosigners whose keys cannot be found are left out. If `keyEnded` is set, the log's key has expired, or is revoked or
 * stolen, so its holder may have backdated the entry.
 * @param {string} receipt @param {Trust} trust
 */
export declare function verifyReceipt(receipt: string, trust: Trust): Promise<{
    origin: string;
    domain: string;
    index: number;
    size: number;
    at: string;
    kind: string;
    record: string;
    cosigners: {
        domain: string;
        at: Date;
    }[];
    keyEnded?: import("./keyend.js").Cause | undefined;
}>;
