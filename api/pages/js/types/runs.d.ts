export type Run = {
    runId: string;
    kind: "assertions" | "events";
    /**
     * the sender's name for it, which only the issuer's team sees
     */
    source?: string;
    maker?: {
        accountId?: string;
        apiKeyId?: string;
        name?: string;
        own: boolean;
    };
    startedAt: string;
    /**
     * how many assertions or events it has stored, including any that have ended since
     */
    count: number;
    undoneAt?: string;
};
export type RunAssertion = {
    id: string;
    type: string;
    artifactHash: string;
    originalFilename?: string;
    /**
     * the ID that undoing the run has to revoke, if any
     */
    active?: string;
    /**
     * the ID of a successor that undoing this run leaves alone
     */
    supersededBy?: string;
};
export type RunDetails = Run & {
    assertions?: RunAssertion[];
    nextCursor?: string;
};
export type WriteResult = {
    status: number;
    proven?: {
        assertion: {
            id: string;
            revoked: boolean;
        };
    };
    error?: string;
    hint?: string;
    code?: string;
    retryAfter?: number;
};
export type Revoker = {
    /**
     * returns a page of the run
     */
    read: (page: {
        limit: number;
        cursor?: string;
    }) => Promise<RunDetails>;
    /**
     * returns a signed revocation
     */
    sign: (assertionId: string) => Promise<object>;
    /**
     * posts to /assertions/batch
     */
    send: (batch: object) => Promise<{
        results: WriteResult[];
    }>;
    /**
     * explains a revocation that was refused, or that does not count
     */
    errorOf: (result: WriteResult) => Error;
    /**
     * may repeat an attempt that has failed
     */
    retry?: (attempt: () => Promise<void>) => Promise<void>;
    onProgress?: (revoked: number) => void;
};
/** Returns the ID for a new run. */
export declare function newRunId(): string;
/**
 * Returns the headers that put a request into a run.
 * @param {string} id @param {string} source may be "" @returns {Record<string, string>}
 */
export declare function runHeaders(id: string, source: string): Record<string, string>;
/**
 * Revokes those assertions of a run that are still active, and counts them and the ones that have been replaced. After
 * a failure, another call continues the work, because the home says what is left.
 * @param {Revoker} revoker
 */
export declare function revokeRun({ read, sign, send, errorOf, retry, onProgress }: Revoker): Promise<{
    revoked: number;
    replaced: number;
}>;
