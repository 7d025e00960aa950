/**
 * verifyLookup derives what the logs have about a file, and what each domain therefore says. Show its `positions`
 * instead of the answer's, because only the main members of the answer are compared with the proof. Only the verdict
 * "complete" means that nothing is missing. `uncovered` lists the answer's assertions about which the proof
 * says nothing. `unproved` lists those of them whose log could not be verified, or whose issuer the asked domain does
 * not name today: show them as the node's word. `unnamed` has only the latter, which no other node can prove either.
 * Do the same with `formerDomains`, which has by ID the domains that issuers have left, and that no longer confirm
 * their assertions.
 * @param {any} answer of GET /assertions?hash=…&prove=true, parsed
 * @param {string} hash the file's SHA-256 in hex, as you have computed it
 * @param {import("./proof/types.js").LookupOptions} options
 */
export declare function verifyLookup(answer: any, hash: string, options: import("./proof/types.js").LookupOptions): Promise<{
    verdict: import("./proof/types.js").Verdict;
    asOf: Date | null;
    logs: import("./proof/types.js").LogVerdict[];
    findings: import("./proof/types.js").Finding[];
    issuers: string[];
    formerDomains: Record<string, string>;
    uncovered: string[];
    unproved: string[];
    unnamed: string[];
    positions: import("./position.js").Position[];
}>;
