export type Change = import("./api.js").Change;
export type Page = {
    changes: Change[];
    files?: string[];
};
export type Prepared = {
    hashes: Set<string | undefined>;
    codes: string[];
    starts: Int32Array;
};
/**
 * Tells whether a page of changes, or one change, may alter the answer about a file. Prefer the page, which also
 * names the files whose statements are gone. Nothing is sent. Check such a file again, because similar codes
 * alone prove nothing.
 * @param {Page | Change} changed it is read only once, so do not alter it between calls
 * @param {{artifactHash: string, codes: string[], matched?: string[]}} file as in the result of `Reader.check`
 */
export declare function concerns(changed: Page | Change, { artifactHash, codes, matched }: {
    artifactHash: string;
    codes: string[];
    matched?: string[];
}): boolean;
