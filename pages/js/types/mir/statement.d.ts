export type Dossier = import("./dossier.js").Dossier;
export type Act = {
    key: string;
    payload: any;
    logged?: number;
};
export type Statement = Act & {
    id: string;
    by: Dossier;
    at: {
        origin: string;
        index: number;
    };
    afterMove: boolean;
    revocations: Act[];
    elsewhere?: string;
    adoptedFrom?: string;
};
/** signatureOf uses the signer's time if the log's is not proved. @param {Act} act */
export declare const signatureOf: ({ key, payload, logged }: Act) => {
    key: string;
    logged: number;
};
/** timely reports whether a key is proved to have been in use when a record was logged. @param {Dossier} by @param {Omit<Act, "payload">} act */
export declare function timely(by: Dossier, { key, logged }: Omit<Act, "payload">): boolean;
/** timelyRevocations returns the revocations whose keys were in use, and may speak for the domain. @param {Statement} s */
export declare function timelyRevocations({ key, by, revocations }: Statement): Act[];
/** heldDomain returns the domain that a node gives an assertion, and since when it has been verified. @param {any} shown */
export declare function heldDomain({ issuer, domainWhenLogged }: any): {
    domain: any;
    since: any;
} | {
    domain?: undefined;
    since?: undefined;
};
/** borrowOrder takes the order of several domains from the node's answer. @param {Statement[]} statements @param {any[]} answer */
export declare function borrowOrder(statements: Statement[], answer: any[]): void;
/** predatesDomain reports whether only the home vouches for the key, and the domain came later. @param {Statement} s */
export declare function predatesDomain({ by, logged, payload }: Statement): boolean;
/** decideOn returns a finding for each statement, and the positions. @param {Statement[]} statements @param {string} asked */
export declare function decideOn(statements: Statement[], asked: string): {
    findings: import("./position.js").Finding[];
    positions: import("./position.js").Position[];
    incomplete: boolean;
};
/**
 * doubtsOf returns a sentence for each record whose effect depends on something that the proof does not show.
 * @param {Statement} s @param {import("./position.js").Finding} finding
 */
export declare function doubtsOf(s: Statement, finding: import("./position.js").Finding): string[];
