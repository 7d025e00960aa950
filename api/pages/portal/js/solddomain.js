// The page about a domain that may have a new owner, on which a member gets back in, or ends the bar.
import { define, leave } from "./actions.js";
import { ask, element, issuer, nodeTime, Refusal, text, usePasskey } from "./common.js";
import { readKeyFile } from "./keyfile.js";
import { held, load, unlock } from "./keyring.js";

/** @param {object} [signed] the members of a key's signature */
async function confirmDomain(signed) {
  const sessionOnly = !element("#still-ours", HTMLInputElement).checked;
  try {
    await ask("POST", "/auth/domain-back", { issuerId: issuer, sessionOnly, ...signed });
  } catch (error) {
    const lacksRecord = !sessionOnly && error instanceof Refusal && error.status === 404;
    if (lacksRecord) return text("do.sold.no-record");
    throw error;
  }
  await leave(`/portal?issuer=${issuer}`);
}

/** @param {import("./keyring.js").Held} key @param {string} domain */
async function confirmWithKey(key, domain) {
  const sign = await unlock(key);
  const time = nodeTime();
  const signature = await sign(`mir-domain-back:1:${issuer}:${domain}:${Math.floor(time.getTime() / 1000)}`);
  return confirmDomain({ keyFingerprint: key.fingerprint, time, signature });
}

define({
  "by-passkey": async () => {
    await usePasskey();
    return confirmDomain();
  },
  "by-held-key": async (domain) => {
    // Only a key from before the gap counts, and the issuer's record lists the oldest first.
    /** @type {{keys: {fingerprint: string, revokedAt?: string}[]}} */
    const { keys } = await ask("GET", `/issuers/${issuer}`);
    const oldest = keys.find((key) => !key.revokedAt && held(key.fingerprint));
    if (!oldest) throw new Error(text("do.sold.no-key"));
    return confirmWithKey(held(oldest.fingerprint), domain);
  },
  "by-key-file": async (domain, form) => {
    const file = await /** @type {File} */ (form.get("file")).text();
    const key = await load(await readKeyFile(file, String(form.get("passphrase"))));
    return confirmWithKey({ ...key, file, chosen: 0, saved: true }, domain);
  },
});
