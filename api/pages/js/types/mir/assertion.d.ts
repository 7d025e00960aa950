export type Trust = import("./receipt.js").Trust;
export type Proven = {
    record: string;
    receipt: string;
};
export declare const TYPES: string[];
/** readObject gives an object's members, and its canonical form without sig. @param {unknown} text @param {string} what */
export declare function readObject(text: unknown, what: string): {
    value: any;
    form: string;
};
/**
 * verifyAssertion gives what the records of an answer prove, or throws a Rejection. Show that, and not the answer's
 * other members, of which only the main ones are compared.
 * @param {any} answer of GET /assertions/{id}, parsed @param {Trust} trust
 */
export declare function verifyAssertion(answer: any, trust: Trust): Promise<{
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
}>;
