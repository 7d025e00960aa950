/**
 * Tells whether a change may alter the answer about a file. It sends nothing. Check such a file again, because
 * similar codes alone prove nothing.
 * @param {import("./client.js").Change} change
 * @param {{artifactHash: string, codes: string[]}} file as in the result of `Reader.check`
 */
export declare function concerns(change: import("./client.js").Change, { artifactHash, codes }: {
    artifactHash: string;
    codes: string[];
}): boolean;
