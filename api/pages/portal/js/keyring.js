// The issuer's private keys in this browser. At rest they are encrypted; unlocked, they live as long as the page.
import { reason } from "../../js/dom.js";
import { choice } from "./actions.js";
import { ask, checkMembership, element, issuer, nodeTime, text } from "./common.js";
import { fromHex, random, readKeyFile, toBase64, toHex } from "./keyfile.js";
import { nameOf, noteOn } from "./teamkeys.js";

/**
 * @typedef {import("./keyfile.js").Bytes} Bytes
 * @typedef {object} Held
 * @property {string} fingerprint
 * @property {string} algorithm
 * @property {string} publicKey raw, in base64
 * @property {string} file the private key under its passphrase
 * @property {string} [label] what its owner called it when creating it
 * @property {number} chosen when, in milliseconds; the latest one signs
 * @property {boolean} saved there is a copy outside of the browser
 * @property {{id: string, salt: string, iv: string, sealed: string}} [passkey] the private key under a passkey's PRF, in hex
 */

/** @type {Record<string, {name: string, namedCurve?: string, hash?: string}>} */
export const algorithms = { Ed25519: { name: "Ed25519" }, ES256: { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } };

const prefix = `mir-key:${issuer}:`;
/** @param {Held} key */
export const keep = (key) => localStorage.setItem(prefix + key.fingerprint, JSON.stringify(key));
/** @param {string} fingerprint */
export const forget = (fingerprint) => (unlocked.delete(fingerprint), localStorage.removeItem(prefix + fingerprint));
/** @param {string} fingerprint @returns {Held} */
export const held = (fingerprint) => JSON.parse(localStorage.getItem(prefix + fingerprint) ?? "null");
/** @param {Held} key */
export const labelOf = (key) => nameOf(key.algorithm, key.fingerprint);

/** Returns this browser's keys with what the issuer's record says of each, the chosen one first. */
export async function heldKeys() {
  /** @type {{keys: {fingerprint: string, revokedAt?: string}[]}} */
  const record = await ask("GET", `/issuers/${issuer}`);
  return Object.keys(localStorage).filter((name) => name.startsWith(prefix)).map((name) => {
    const key = held(name.slice(prefix.length)), listed = record.keys.find((k) => k.fingerprint === key.fingerprint);
    return { key, state: !listed ? "unregistered" : listed.revokedAt ? "revoked" : "active" };
  }).sort((a, b) => b.key.chosen - a.key.chosen);
}

/** @type {Map<string, CryptoKey>} */
const unlocked = new Map();
addEventListener("pagehide", () => unlocked.clear()); // "Back" can bring a page back as it was

/** Unlocks a private key for this page, and describes it. @param {Bytes} pkcs8 */
export async function load(pkcs8) {
  for (const [algorithm, how] of Object.entries(algorithms)) {
    const whole = await crypto.subtle.importKey("pkcs8", pkcs8, how, true, ["sign"]).catch(() => null);
    if (!whole) continue;
    const { kty, crv, x, y } = await crypto.subtle.exportKey("jwk", whole);
    const raw = await crypto.subtle.exportKey("raw", await crypto.subtle.importKey("jwk", { kty, crv, x, y }, how, true, ["verify"]));
    const fingerprint = toHex(await crypto.subtle.digest("SHA-256", raw));
    unlocked.set(fingerprint, await crypto.subtle.importKey("pkcs8", pkcs8, how, false, ["sign"]));
    return { algorithm, fingerprint, publicKey: toBase64(raw) };
  }
  throw new Error(text("do.key.algorithm"));
}

/** Derives a key from a passkey's PRF. The node takes no part. @param {string} salt @param {string} [id] of the passkey */
async function passkeySecret(salt, id) {
  const credential = /** @type {PublicKeyCredential | null} */ (await navigator.credentials.get({
    publicKey: {
      challenge: random(32), userVerification: "required", extensions: { prf: { eval: { first: fromHex(salt) } } },
      allowCredentials: id ? [{ type: "public-key", id: fromHex(id) }] : [],
    },
  }).catch(() => null));
  if (!credential) throw new Error(text("do.passkey.unused"));
  const output = credential.getClientExtensionResults().prf?.results?.first;
  if (!output) throw new Error(text("do.passkey.unable"));
  const secret = await crypto.subtle.deriveKey(
    { name: "HKDF", hash: "SHA-256", salt: fromHex(salt), info: new TextEncoder().encode("mir signing key") },
    await crypto.subtle.importKey("raw", output, "HKDF", false, ["deriveKey"]), { name: "AES-GCM", length: 256 }, false, ["encrypt", "decrypt"]);
  return { secret, id: toHex(credential.rawId) };
}

/** Keeps a second copy of a key, under a passkey. @param {string} fingerprint @param {Bytes} pkcs8 */
export async function sealWithPasskey(fingerprint, pkcs8) {
  const salt = toHex(random(32)), iv = random(12), { secret, id } = await passkeySecret(salt);
  const sealed = toHex(await crypto.subtle.encrypt({ name: "AES-GCM", iv }, secret, pkcs8));
  keep({ ...held(fingerprint), passkey: { id, salt, iv: toHex(iv), sealed } });
}

/** Asks the person until a key opens, and returns its PKCS #8. @param {Held} key */
export async function unseal(key) {
  const field = element("#unlock input", HTMLInputElement), fault = element("#unlock-fault"), { passkey } = key;
  element("#unlock .hint").textContent = labelOf(key);
  Object.assign(element("#unlock [value=passkey]"), { hidden: !passkey, autofocus: Boolean(passkey) });
  for (fault.textContent = ""; ;) {
    const way = await choice("#unlock"), passphrase = field.value;
    field.value = "";
    if (!way) throw new Error(text("do.nothing"));
    try {
      if (way === "passphrase" || !passkey) return await readKeyFile(key.file, passphrase);
      const { secret } = await passkeySecret(passkey.salt, passkey.id);
      return new Uint8Array(await crypto.subtle.decrypt({ name: "AES-GCM", iv: fromHex(passkey.iv) }, secret, fromHex(passkey.sealed)));
    } catch (error) {
      fault.textContent = reason(error) || text("do.passkey.unable");
    }
  }
}

/** Unlocks a key, and returns what signs texts with it. @param {Held} key */
export async function unlock(key) {
  if (!unlocked.has(key.fingerprint)) await load(await unseal(key));
  const secret = /** @type {CryptoKey} */ (unlocked.get(key.fingerprint));
  return async (/** @type {string} */ signed) =>
    toBase64(await crypto.subtle.sign(algorithms[key.algorithm], secret, new TextEncoder().encode(signed)));
}

/** Unlocks the chosen key, and returns what signs payloads, at the node's time. */
export async function signer() {
  const keys = await heldKeys(), key = keys.find(({ state }) => state === "active")?.key;
  const waits = keys.some((other) => noteOn(other.key.fingerprint).state === "waiting");
  if (!key) {
    await checkMembership(); // removing a member revokes their keys
    throw new Error(text(waits ? "do.key.waits" : "do.key.needed"));
  }
  const sign = await unlock(key);
  return async (/** @type {object} */ members) => {
    const all = { version: 1, issuerId: issuer, timestamp: nodeTime().toISOString(), ...members };
    const payload = JSON.stringify(all, Object.keys(all).sort()); // a detail code must be in canonical form
    return { payload, signature: await sign(payload), keyFingerprint: key.fingerprint };
  };
}
