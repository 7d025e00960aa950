// Creates private keys with WebCrypto.

/** WebKitGTK fails to create about one Ed25519 key in a hundred. Each attempt draws a new random key. */
const ATTEMPTS = 5;

/**
 * Creates a private key for signing. It throws WebCrypto's error if the browser lacks the algorithm, or
 * if every attempt fails.
 * @param {{name: string, namedCurve?: string}} algorithm
 * @returns {Promise<Uint8Array<ArrayBuffer>>} PKCS #8
 */
export async function newPrivateKey(algorithm) {
  for (let attempt = 1; ; attempt++) {
    try {
      const pair = /** @type {CryptoKeyPair} */ (await crypto.subtle.generateKey(algorithm, true, ["sign"]));
      return new Uint8Array(await crypto.subtle.exportKey("pkcs8", pair.privateKey));
    } catch (error) {
      if (attempt === ATTEMPTS || /** @type {Error} */ (error).name !== "OperationError") throw error;
    }
  }
}
