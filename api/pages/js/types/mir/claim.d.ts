import { readKeys } from "./keys.js";
export type Bytes = import("./bytes.js").Bytes;
export type Policy = {
    expectDomain?: string;
    maxAge?: number;
    noExpiredKeys?: boolean;
};
export declare const MAX_DEPTH = 32;
export declare const SKEW: bigint;
/** @param {string} s */
export declare const isDomain: (s: string) => boolean;
/** readClaim is steps 1 to 3: the JSON, the members, their formats. @param {Bytes} bytes */
export declare function readClaim(bytes: Bytes): {
    root: import("./json.js").JSONObject;
    metadata: import("./json.js").Value | undefined;
    type: string;
    domain: string;
    subject: string;
    time: string;
    keyFingerprint: string;
    at: bigint;
    sig: string;
    signature: Uint8Array<ArrayBuffer>;
};
/** forms is step 4: what may have been signed. A form that does not exist has a fault. @param {ReturnType<typeof readClaim>} claim */
export declare function forms(claim: ReturnType<typeof readClaim>): {
    text: string;
    fault: string;
}[];
/**
 * verifyClaim gives what a claim says, or throws a Rejection. If `keyEnded` is set, the key has expired or is
 * reported as stolen, and the claim counts only if a log had it before that.
 * @param {string | Bytes} claim as it was received @param {Policy & {keys: import("./keys.js").Keys}} options
 */
export declare function verifyClaim(claim: string | Bytes, options: Policy & {
    keys: import("./keys.js").Keys;
}): Promise<{
    id: string;
    type: string;
    domain: string;
    subject: string;
    timestamp: string;
    keyFingerprint: string;
    record: string;
    keyEnded?: import("./keyend.js").Cause | undefined;
}>;
/**
 * judge goes through the steps in their order. A Rejection is the first that fails.
 * @param {Bytes} bytes @param {(domain: string) => Promise<ReturnType<typeof readKeys>>} keysOf @param {Policy} policy
 * @param {import("./keyend.js").Time} [logged] when a log took the claim, if that is proved
 */
export declare function judge(bytes: Bytes, keysOf: (domain: string) => Promise<ReturnType<typeof readKeys>>, policy: Policy, logged?: import("./keyend.js").Time): Promise<{
    id: string;
    type: string;
    domain: string;
    subject: string;
    timestamp: string;
    keyFingerprint: string;
    record: string;
    keyEnded?: import("./keyend.js").Cause | undefined;
}>;
