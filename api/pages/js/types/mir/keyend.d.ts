export type Time = string | number | Date;
export type Cause = "stolen" | "revoked" | "withdrawn" | "expired";
export type Ends = Partial<Record<Cause, Time>>;
/** millis returns a time in milliseconds. @param {Time} time */
export declare const millis: (time: Time) => number;
/** end returns when something ends, which is never if there is no time. @param {Time | undefined} time */
export declare const end: (time: Time | undefined) => number;
/**
 * endAt returns the gravest reason why a key could not sign what was logged at a time, or undefined. Without that
 * time, every end applies.
 * @param {Ends} ends @param {Time} [logged]
 */
export declare const endAt: (ends: Ends, logged?: Time) => Cause | undefined;
/** firstEnd returns the first moment at which a key could not sign, or Infinity. @param {Ends} ends */
export declare const firstEnd: (ends: Ends) => number;
/**
 * justAfter returns the end for a record that leaves the entries of its own millisecond alone.
 * @param {Time | undefined} logged
 */
export declare const justAfter: (logged: Time | undefined) => number;
/**
 * endsOfClaim returns the ends in a node's facts about a claim's key.
 * @param {{status?: string, since?: Time, compromisedSince?: Time, expiredAt?: Time}} [key] @returns {Ends}
 */
export declare function endsOfClaim(key?: {
    status?: string;
    since?: Time;
    compromisedSince?: Time;
    expiredAt?: Time;
}): Ends;
