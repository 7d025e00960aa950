// Approves keys, by endorsing them with an anchored key of this browser.
import { ask, issuer, text } from "./common.js";
import { fromHex, toBase64, toHex } from "./keyfile.js";
import { held, unlock } from "./keyring.js";

/** @typedef {{fingerprint: string, algorithm: string, anchor: string, endorsedBy?: string, revokedAt?: string}} Listed */

/** The order of the curve P-256. */
const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

/** Returns an anchored key that this browser has, if there is one. */
async function findEndorser() {
  /** @type {{keys: Listed[]}} */
  const record = await ask("GET", `/issuers/${issuer}`);
  const keys = record.keys.filter((key) => !key.revokedAt);
  const usable = keys.filter((key) => key.anchor !== "home" && held(key.fingerprint));
  // A published key comes first, because an endorsed one may depend on a key that is about to leave DNS.
  const anchored = usable.find((key) => key.anchor === "domain") ?? usable[0];
  return anchored && held(anchored.fingerprint);
}

/**
 * Returns a signature as records have it: in base64url, and for ES256 with the lower of the two valid values of s.
 * @param {string} algorithm @param {string} signature in base64
 */
export function normalise(algorithm, signature) {
  const bytes = Uint8Array.from(atob(signature), (character) => character.charCodeAt(0));
  const s = BigInt(`0x${toHex(bytes.slice(32))}`);
  if (algorithm === "ES256" && s > ORDER / 2n) bytes.set(fromHex((ORDER - s).toString(16).padStart(64, "0")), 32);
  return toBase64(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Endorses a key with an anchored one of this browser. @param {string} endorsed its fingerprint */
export async function endorse(endorsed) {
  const endorser = await findEndorser();
  if (!endorser) throw new Error(text("do.key.endorse.needed"));
  const sign = await unlock(endorser);
  const sig = normalise(endorser.algorithm, await sign(`mir-key-endorsement:1:${issuer}:${endorsed}`));
  // The members are in the order that the record requires.
  const record = {
    endorsedKey: endorsed,
    issuerId: issuer,
    keyFingerprint: endorser.fingerprint,
    mirEndorsement: 1,
    sig,
  };
  await ask("POST", "/declarations/endorsement", record);
  return text("do.key.endorsed");
}

/**
 * Endorses a key that was just registered, if this browser has an anchored one, and reports whether it did. The key
 * works without an endorsement, and the list of keys offers another try.
 * @param {string} fingerprint
 */
export const endorseNewKey = (fingerprint) => endorse(fingerprint).then(Boolean, () => false);

/** Shows the buttons that approve a key, if this browser can do that. */
export async function offerApprovals() {
  const offers = document.querySelectorAll("[data-needs-endorser]");
  if (offers.length === 0) return;
  const endorser = await findEndorser();
  for (const offer of offers) offer.toggleAttribute("hidden", !endorser);
}
