// The page about a domain that may have a new owner, on which a member confirms that it is back.
import { define, leave } from "./actions.js";
import { ask, issuer, nodeTime, text, usePasskey } from "./common.js";
import { readKeyFile } from "./keyfile.js";
import { heldKeys, load, unlock } from "./keyring.js";

/** @param {object} [signed] the members of a key's signature */
async function confirmDomain(signed) {
  await ask("POST", "/auth/domain-back", { issuerId: issuer, ...signed });
  await leave(`/portal?issuer=${issuer}`);
}

/** @param {import("./keyring.js").Held} key @param {string} domain */
async function confirmWithKey(key, domain) {
  const sign = await unlock(key);
  const time = nodeTime();
  const signature = await sign(`mir-domain-back:1:${issuer}:${domain}:${Math.floor(time.getTime() / 1000)}`);
  await confirmDomain({ keyFingerprint: key.fingerprint, time, signature });
}

define({
  enter: async () => {
    await usePasskey();
    await leave("/portal");
  },
  "by-passkey": async () => {
    await usePasskey();
    await confirmDomain();
  },
  "by-held-key": async (domain) => {
    const held = (await heldKeys()).find(({ state }) => state === "active");
    if (!held) throw new Error(text("do.sold.no-key"));
    await confirmWithKey(held.key, domain);
  },
  "by-key-file": async (domain, form) => {
    const file = await /** @type {File} */ (form.get("file")).text();
    const key = await load(await readKeyFile(file, String(form.get("passphrase"))));
    await confirmWithKey({ ...key, file, chosen: 0, saved: true }, domain);
  },
});
