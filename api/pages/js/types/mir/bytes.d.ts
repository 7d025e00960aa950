export type Bytes = Uint8Array<ArrayBuffer>;
/** @typedef {Uint8Array<ArrayBuffer>} Bytes */
/** bytesOf encodes text in UTF-8. @param {string | Bytes | ArrayBuffer} data @returns {Bytes} */
export declare function bytesOf(data: string | Bytes | ArrayBuffer): Bytes;
/** latin1 gives one character for each byte. @param {Uint8Array} bytes */
export declare const latin1: (bytes: Uint8Array) => string;
/** @param {Uint8Array} bytes */
export declare const hex: (bytes: Uint8Array) => string;
/** base64 decodes the one spelling of bytes: with padding, and the bits left over zero. @param {string} s */
export declare function base64(s: string): Uint8Array<ArrayBuffer> | null;
/** base64url is the same for so many characters without padding. @param {unknown} s @param {number} characters */
export declare function base64url(s: unknown, characters: number): Uint8Array<ArrayBuffer> | null;
/** toBase64 encodes with padding. @param {Uint8Array} bytes */
export declare const toBase64: (bytes: Uint8Array) => string;
/** toBase64url encodes without padding. @param {Uint8Array} bytes */
export declare const toBase64url: (bytes: Uint8Array) => string;
