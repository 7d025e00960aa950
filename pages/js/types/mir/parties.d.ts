export type Signed = {
    record: any;
    payload: any;
    form: string;
};
/** @typedef {{record: any, payload: any, form: string}} Signed a record, its payload, and the payload's canonical form */
/** @param {unknown} id */
export declare const isIssuerID: (id: unknown) => boolean;
/** read parses a JSON object strictly, and returns null if it is malformed. @param {unknown} text */
export declare function read(text: unknown): {
    value: any;
    form: string;
} | null;
/**
 * readSigned parses a record that an issuer has signed, or returns null. It verifies nothing.
 * @param {string | undefined} body @param {...string} marks the version members of the kinds that it may have
 * @returns {Signed | null}
 */
export declare function readSigned(body: string | undefined, ...marks: string[]): Signed | null;
/** readIssuer parses an issuer's record whose ID fits its home, or returns null. @param {string | undefined} body */
export declare function readIssuer(body: string | undefined): any;
/** Parties has the records about issuers that come with a proof. */
export declare class Parties {
    /** @type {any[]} all issuers' records, whether or not a log has them */
    claimed: any[];
    /** @type {Map<string, any>} by ID: the latest record that a log of the home is said to have */
    issuers: Map<string, any>;
    /** @type {any[]} the payloads of the moves that a key of both IDs has signed */
    moves: any[];
    /** @type {Map<string, any>} by ID: a move that only this ID is seen to have signed */
    halfMoves: Map<string, any>;
    /** @type {Signed[]} */
    keyRevocations: Signed[];
    /** @type {(Signed & {hash: string})[]} */
    directRevocations: (Signed & {
        hash: string;
    })[];
    /**
     * read sorts the records.
     * @param {Map<string, {body?: string}>} records @param {Map<string, any>} logs by name @param {string} network
     */
    read(records: Map<string, {
        body?: string;
    }>, logs: Map<string, any>, network: string): Promise<void>;
    /** partyOf returns an ID with all the IDs that its issuer had before and after moves. @param {string} id */
    partyOf(id: string): string[];
    /** left reports whether the issuer has moved away from an ID. @param {string} id */
    left(id: string): boolean;
    /**
     * afterMove reports whether a home logged an entry after the issuer with this ID had left it.
     * @param {string} id @param {{origin: string, index: number}} at
     */
    afterMove(id: string, at: {
        origin: string;
        index: number;
    }): boolean;
}
/** keyIn returns a key of an issuer's record. @param {any} issuer @param {string} fingerprint */
export declare const keyIn: (issuer: any, fingerprint: string) => any;
