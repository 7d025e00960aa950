export type WriteResult = import("./mir/api.js").WriteResult;
export type Revoker = {
    /**
     * returns a page
     */
    read: (page: {
        limit: number;
        cursor?: string;
    }) => Promise<import("./mir/api.js").Run>;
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
    retry: (attempt: () => Promise<void>) => Promise<void>;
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
