export type Coverage = import("./mir/client.js").Coverage;
export type Pixels = {
    data: Uint8Array | Uint8ClampedArray;
    width: number;
    height: number;
};
export type Said = {
    /**
     * "whose" for a claim or a denial, and otherwise "else"
     */
    topic: string;
    /**
     * the verified domain for which it speaks
     */
    domain?: string;
    /**
     * that domain has not confirmed the signing key
     */
    unconfirmed?: boolean;
    /**
     * it is by the speaker in the headline
     */
    own?: boolean;
    /**
     * a standard term, such as "ai" or "satire"
     */
    label?: string;
    /**
     * the hash of the file that it is about
     */
    file: string;
    /**
     * such as "exact", "copy", "differs" or "alike"
     */
    match: string;
    /**
     * how much of your picture was compared, up to 1
     */
    share?: number;
    assertion: import("./mir/client.js").Assertion;
};
export type Result = {
    artifactHash: string;
    state: string;
    headline: string;
    sentences: {
        text: string;
        cautions?: string[];
        about?: string;
        quote?: string;
        source?: string;
    }[];
    caveat: string;
    /**
     * the statements behind the sentences, in reading order
     */
    shown?: Said[];
    related?: Said;
    counted?: Said[];
    dispute?: string;
    opposite?: string;
    undecided?: boolean;
    search: string;
    incomplete?: boolean;
    coverage?: Coverage;
    /**
     * the URL of the node that answered
     */
    node: string;
    link: string;
    /**
     * the file's content codes, for `concerns`
     */
    codes: string[];
};
/**
 * Asks the fastest of some nodes, and moves on when a node is down, busy, not current, or does not keep a
 * record. It sends no credentials. Keep one for the life of the program, since it remembers which nodes answer well.
 */
export declare class Reader {
    #private;
    /**
     * @param {string} nodes up to 16 addresses, with commas between them; in Node.js, domains work too
     * @param {{timeout?: number}} [options] the timeout of each request is in milliseconds, and 10 seconds by default
     */
    constructor(nodes: string, { timeout }?: {
        timeout?: number;
    });
    /**
     * Hashes a file, searches for the files that it may be a copy of, compares it with them, and returns the answer.
     * The file is not sent. A search that fails is an error, which is a TypeError if the file itself is the cause.
     * @param {Blob | Uint8Array | ArrayBuffer} file
     * @param {{pixels?: Pixels, onlyHash?: boolean}} [options] Node.js needs a picture's pixels
     * @returns {Promise<Result>}
     */
    check(file: Blob | Uint8Array | ArrayBuffer, { pixels, onlyHash }?: {
        pixels?: Pixels;
        onlyHash?: boolean;
    }): Promise<Result>;
    /**
     * Reads anything else, such as a claim. The question may be called for several nodes in turn, so it must not write.
     * @template T @param {(node: import("./mir.js").Client) => Promise<T>} question
     * @returns {Promise<{answer: T, node: string}>}
     */
    ask<T>(question: (node: import("./mir.js").Client) => Promise<T>): Promise<{
        answer: T;
        node: string;
    }>;
}
