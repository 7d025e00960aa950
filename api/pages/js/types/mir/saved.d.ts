/** The size of the largest saved proof. */
export declare const MAX_SAVED_BYTES = 8388608;
/**
 * savedKeys gives the keys and the network that a saved proof names itself. Whoever forges a file can forge these too.
 * @param {string} page @returns {import("./receipt.js").Trust}
 */
export declare function savedKeys(page: string): import("./receipt.js").Trust;
/**
 * verifySaved gives what the records of a saved proof prove, or throws a Rejection. Each assertion also has
 * `shown`, which is what the saving node said about it. That part is not proved. Its `notRevokedAt` is a
 * Date at which its home's log is proved to have had no revocation of it, or null. Its `decided` says which domain
 * it speaks for and whether it is withdrawn, by the keys that the issuer's domain publishes; null if that is not known.
 * `question` is what follows /a/ in the link whose answer was saved, or "". It is not proved, and it can name a copy
 * of the file that the assertions are about.
 * @param {string} page @param {import("./receipt.js").Trust} trust
 */
export declare function verifySaved(page: string, trust: import("./receipt.js").Trust): Promise<{
    assertions: {
        id: string;
        payload: any;
        metadata: any;
        key: any;
        compromised: boolean;
        logged: {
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
        };
        type: any;
        artifactHash: string;
        issuer: any;
        present: any;
        afterMove: boolean;
        revocation: {
            id: string;
            payload: any;
            logged: {
                at: any;
            };
        } | null;
        successor: {
            id: string;
            payload: any;
            logged: {
                at: any;
            };
        } | null;
        notRevokedAt: Date | null;
        decided: {
            id: string;
            domain?: string;
            anchor: string;
            endorsedBy?: string;
            unconfirmed?: boolean;
            stolen?: boolean;
            caution?: boolean;
            withdrawn?: boolean;
            ignored?: number;
            withdrawnAt: Date | null;
            doubts: string[];
        } | null;
        shown: any;
    }[];
    claim: {
        id: string;
        type: string;
        domain: string;
        subject: string;
        timestamp: string;
        keyFingerprint: string;
        record: string;
        keyEnded?: import("./keyend.js").Cause | undefined;
        logged: {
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
        } | null;
    } | null;
    question: string;
}>;
