export type Bytes = import("./bytes.js").Bytes;
export type Algorithm = "Ed25519" | "ES256";
export type SigningKey = {
    /**
     * Domains sign with Ed25519, and issuers with either.
     */
    algorithm: Algorithm;
    /**
     * in base64url, as a domain publishes it
     */
    publicKey: string;
    fingerprint: string;
    /**
     * returns a verified signature in base64url
     */
    sign: (text: string) => Promise<string>;
};
/**
 * Wraps a private key that is kept elsewhere, such as in a key management service. Every signature that comes back is
 * verified before it is used. Safari and some vaults sign differently each time, and a claim's ID comes from its
 * signature, so the key answers a text that it has just signed with the same signature.
 * @param {string} publicKey in PEM or base64url
 * @param {(message: Bytes) => Uint8Array | ArrayBuffer | Promise<Uint8Array | ArrayBuffer>} sign signs the whole
 * message. For ES256 it may return r and s, or their DER.
 * @returns {Promise<SigningKey>}
 */
export declare function externalKey(publicKey: string, sign: (message: Bytes) => Uint8Array | ArrayBuffer | Promise<Uint8Array | ArrayBuffer>): Promise<SigningKey>;
/**
 * Reads an Ed25519 or P-256 private key without a passphrase, as `mir key new` and `openssl genpkey` write it.
 * @param {string} pem PKCS #8
 * @returns {Promise<SigningKey>}
 */
export declare function importKey(pem: string): Promise<SigningKey>;
/**
 * Creates a private key. Store the result as a secret, and pass it to `importKey`.
 * @param {Algorithm} [algorithm] Ed25519 by default
 * @returns {Promise<string>} PKCS #8 in PEM
 */
export declare function generateKey(algorithm?: Algorithm): Promise<string>;
