export type Statement = import("./statement.js").Statement;
/**
 * verifyLookup finds out what the logs have about a file, and what each domain therefore says: show `positions`,
 * which take nothing from the node's answer but the order of several domains. It also checks that the answer shows
 * every such assertion, with its true type, issuer and domain, and that it hides no revocation and invents nothing.
 * Only the verdict "complete" means that it does. `uncovered` lists the answer's assertions about which the proof
 * says nothing. `unproved` lists those of them whose log could not be verified: show them as the node's word.
 * Do the same with `formerDomains`, which has by ID the domains that issuers have left, and that no longer confirm
 * their assertions.
 * @param {any} answer of GET /assertions?hash=…&prove=true, parsed
 * @param {string} hash the file's SHA-256 in hex, as you have computed it
 * @param {import("./comparison.js").LookupOptions} options
 */
export declare function verifyLookup(answer: any, hash: string, options: import("./comparison.js").LookupOptions): Promise<{
    verdict: import("./comparison.js").Verdict;
    asOf: Date | null;
    logs: import("./comparison.js").LogVerdict[];
    findings: import("./comparison.js").Finding[];
    issuers: string[];
    formerDomains: Record<string, string>;
    uncovered: string[];
    unproved: string[];
    positions: import("./position.js").Position[];
}>;
/**
 * notRevokedAt returns a time at which the logs of the issuer's homes had no revocation of a verified
 * assertion, or null if the proof does not show one. It throws a Rejection if the proof contradicts the answer.
 * @param {Awaited<ReturnType<typeof import("./assertion.js").verifyAssertion>>} verified
 * @param {any} shown what the answer says about it @param {any} index @param {import("./receipt.js").Trust} trust
 */
export declare function notRevokedAt({ id, issuer, key, payload, logged, afterMove, revocation }: Awaited<ReturnType<typeof import("./assertion.js").verifyAssertion>>, shown: any, index: any, trust: import("./receipt.js").Trust): Promise<Date | null>;
