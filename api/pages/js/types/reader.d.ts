export type Coverage = import("./mir/api.js").Coverage;
export type Limits = import("./deadline.js").Limits;
export type Pixels = {
    data: Uint8Array | Uint8ClampedArray;
    width: number;
    height: number;
};
export type Track = {
    /**
     * such as "no-difference", "cropped", "different" or "unknown"
     */
    outcome: string;
    /**
     * how many frames were compared
     */
    count?: number;
    /**
     * how much of your recording the signed one accounts for, up to 1
     */
    share?: number;
    /**
     * how much of the picture differs, up to 1
     */
    changed?: number;
    /**
     * in seconds from the start of your recording
     */
    differs?: {
        from: number;
        to: number;
    }[];
    /**
     * the longest time without a compared frame, in seconds
     */
    gap?: number;
    /**
     * something was cut, inserted or reordered, or the speed differs
     */
    retimed?: boolean;
    /**
     * your recording has more before or after the signed one
     */
    extended?: boolean;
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
     * it is that domain's own word; act on no other statement
     */
    ownWord?: boolean;
    /**
     * codes such as "key-stolen"
     */
    cautions?: string[];
    /**
     * "earlier" or "later", if the answer has several holders of the domain
     */
    holder?: string;
    /**
     * that domain has not confirmed the signing key, or has disowned it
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
     * its signatures and its match were checked here, and its domain vouches for the keys
     */
    verified: boolean;
    /**
     * why it is only the node's word, such as "no-dns"
     */
    unverified?: string;
    /**
     * the domain's own answer does not show that it vouches for the keys, as the node says
     */
    contradicted?: boolean;
    /**
     * the node says that the domain has lapsed, and DNS agrees; it is never verified then
     */
    lapsed?: boolean;
    /**
     * the hash of the file that it is about
     */
    file: string;
    /**
     * such as "exact", "copy", "differs" or "alike"
     */
    match: string;
    /**
     * the part of your file on which the match rests, such as "first-frame" or "scene"
     */
    extent?: string;
    /**
     * its speaker claims your exact file, so this is about a look-alike
     */
    otherFile?: boolean;
    /**
     * your picture is a mirror image of that file
     */
    mirrored?: boolean;
    /**
     * how much of your picture was compared, up to 1
     */
    share?: number;
    /**
     * for a recording, with up to four differences in each
     */
    tracks?: {
        frames?: Track;
        sound?: Track;
    };
    assertion: import("./mir/api.js").Assertion;
};
export type Result = {
    artifactHash: string;
    state: string;
    /**
     * like all sentences, it comes from the node, and is not verified
     */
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
     * of the sentences, unless they are in English
     */
    language?: string;
    /**
     * says that a model has translated the sentences; show it with them
     */
    notice?: string;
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
    /**
     * the only part of your file that was searched for
     */
    extent?: string;
    /**
     * what your recording holds that was not compared
     */
    extras?: {
        hidden?: boolean;
        subtitles?: boolean;
    };
    incomplete?: boolean;
    /**
     * it is incomplete only because some other node is silent
     */
    onlySilence?: boolean;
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
    /**
     * the hashes of the other files that the answer is about, for `concerns`
     */
    matched: string[];
};
/**
 * Asks the fastest of some nodes, and moves on when a node is down, busy, not current, or does not keep a
 * record. If no other node answers, each request waits for a busy one for up to the timeout. It sends no credentials.
 * Keep one for the life of the program, since it remembers which nodes answer well.
 */
export declare class Reader {
    #private;
    /**
     * @param {string} nodes up to 16 addresses, with commas between them; in Node.js, domains work too
     * @param {object} [options]
     * @param {number} [options.timeout] of each request, in milliseconds; 10 seconds by default
     * @param {import("./mir/keys.js").Keys} [options.keys] gives a domain's mir.json, or "", in place of asking DNS
     * @param {string} [options.ownMirror] the URL of a mirror that you run; it takes the place of `nodes` and `keys`, so
     *   nothing else is contacted
     */
    constructor(nodes: string, { timeout, keys, ownMirror }?: {
        timeout?: number;
        keys?: import("./mir/keys.js").Keys;
        ownMirror?: string;
    });
    /**
     * Hashes a file, searches for the files that it may be a copy of, compares it with them, and returns the answer.
     * The file is not sent. A search that fails is an error, which is a TypeError if the file itself is the cause.
     * Up to eight checks run at a time, and further ones wait for their turn.
     * @param {Blob | Uint8Array | ArrayBuffer} file
     * @param {object} [options]
     * @param {Pixels} [options.pixels] Node.js needs these for a picture
     * @param {boolean} [options.onlyHash]
     * @param {boolean} [options.searchSound] also sends codes of the sound, which reveal something about what is said
     * @param {Float32Array} [options.samples] Node.js needs these for that search: mono, at 8,000 Hz, from -1 to 1
     * @param {string} [options.language] of the sentences, such as "es"; English by default
     * @param {number} [options.timeout] the milliseconds after which the whole check fails with a `TimeoutError`
     * @param {AbortSignal} [options.signal] makes the check fail with the signal's reason
     * @returns {Promise<Result>}
     */
    check(file: Blob | Uint8Array | ArrayBuffer, { pixels, onlyHash, searchSound, samples, language, ...limits }?: {
        pixels?: Pixels;
        onlyHash?: boolean;
        searchSound?: boolean;
        samples?: Float32Array;
        language?: string;
        timeout?: number;
        signal?: AbortSignal;
    }): Promise<Result>;
    /**
     * Returns the answers about any number of files, in the order of their hashes. It finds only exact files, as `check`
     * does with `onlyHash`. The first failure ends the list, and is a TypeError if a hash is malformed.
     * @param {import("./sequence.js").Many<string>} hashes SHA-256 hashes, each as 64 hex digits
     * @param {Limits & {language?: string}} [options] the limits are for the whole list
     * @returns {import("./sequence.js").Sequence<Result>}
     */
    checkHashes(hashes: import("./sequence.js").Many<string>, { language, ...limits }?: Limits & {
        language?: string;
    }): import("./sequence.js").Sequence<Result>;
    /**
     * Reads anything else, such as a claim. The question may be called for several nodes in turn, so it must not write.
     * @template T @param {(node: import("./mir.js").Client) => Promise<T>} question
     * @param {Limits} [limits]
     * @returns {Promise<{answer: T, node: string}>}
     */
    ask<T>(question: (node: import("./mir.js").Client) => Promise<T>, limits?: Limits): Promise<{
        answer: T;
        node: string;
    }>;
}
