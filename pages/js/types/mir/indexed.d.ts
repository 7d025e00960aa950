export type Bytes = import("./bytes.js").Bytes;
export type Item = {
    index: number;
    kind: string;
    record: string;
    logged?: {
        at: string;
        path?: string;
    };
};
export type IndexKey = {
    space: string;
    name: string;
    path?: string;
    other?: string;
    items?: Item[];
    earlier?: {
        count: number;
        chain: string;
    };
};
/** keyOf returns the place of a name in the tree. @param {string} space @param {string} name */
export declare function keyOf(space: string, name: string): Uint8Array<ArrayBuffer>;
/** rootOf returns the root that a proof leads to in base64, or null if it is malformed. @param {IndexKey} proof */
export declare function rootOf(proof: IndexKey): string | null;
/** readSelection parses a selection without verifying it. It returns null if it is malformed. @param {unknown} note */
export declare function readSelection(note: unknown): {
    text: string;
    origin: string;
    artifact: string;
    issuer: string;
    line: string;
    size: number;
    items: {
        index: number;
        kind: string;
        record: string;
    }[];
} | null;
/**
 * timeOf returns when a log took an item, in milliseconds, or null if its proof does not lead to the log's root.
 * @param {Item} item @param {{size: number, logRoot: string}} head
 */
export declare function timeOf({ index, kind, record, logged }: Item, { size, logRoot }: {
    size: number;
    logRoot: string;
}): number | null;
/** readHead parses a head without verifying it. It returns null if it is malformed. @param {unknown} note */
export declare function readHead(note: unknown): {
    origin: string;
    signer: string;
    size: number;
    logRoot: string;
    root: string;
    time: Date;
    line: string;
    text: string;
    checkText: string;
} | null;
/**
 * signsNote reports whether a signature line is by one of the keys in a domain's mir.json.
 * @param {string | Bytes} document @param {string} text @param {string} line
 */
export declare function signsNote(document: string | Bytes, text: string, line: string): Promise<boolean>;
