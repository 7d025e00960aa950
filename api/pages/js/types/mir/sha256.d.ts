export type Bytes = import("./bytes.js").Bytes;
/** @param {...(string | Bytes)} parts */
export declare function sha256(...parts: (string | Bytes)[]): Uint8Array<ArrayBuffer>;
/**
 * hashFile gives a file's SHA-256 in hex. Its memory does not grow with the file. In a page, call it in a worker.
 * @param {Blob | Bytes | ArrayBuffer | AsyncIterable<Uint8Array>} file @param {(bytes: number) => void} [progress]
 */
export declare function hashFile(file: Blob | Bytes | ArrayBuffer | AsyncIterable<Uint8Array>, progress?: (bytes: number) => void): Promise<string>;
