/**
 * Derives a user's subject with the domain's secret (HMAC-SHA-256), as `mir subject --secret-file` does. Line breaks
 * at the end of the secret are not part of it.
 * @param {string | Uint8Array} secret at least 16 bytes
 * @param {string} domain
 * @param {string} userId your own ID of the user
 * @returns {Promise<string>} 64 hex digits
 */
export declare function deriveSubject(secret: string | Uint8Array, domain: string, userId: string): Promise<string>;
/**
 * Derives a subject without a secret (SHA-256). Anybody who can guess the ID can compute the subject, so use this only
 * for random IDs of at least 128 bits.
 * @param {string} domain
 * @param {string} userId
 * @returns {string} 64 hex digits
 */
export declare function plainSubject(domain: string, userId: string): string;
