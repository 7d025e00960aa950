// The page "This key is not ours", where an older key of the domain reports a stranger's key.
import { define, refresh, sure } from "./actions.js";
import { ask, element, nodeTime, text } from "./common.js";
import { normalise } from "./endorse.js";
import { readKeyFile } from "./keyfile.js";
import { held, load, unlock } from "./keyring.js";

const date = element("[name=since]", HTMLInputElement);
const suggested = new Date(Number(date.dataset.suggested));
date.valueAsNumber = suggested.getTime() - suggested.getTimezoneOffset() * 60_000;

/**
 * Returns the key in the chosen file, or else the oldest published key that this browser has.
 * @param {FormData} data
 */
async function chooseKey(data) {
  const signers = [...document.querySelectorAll("[data-signer]")].map((key) => String(key.getAttribute("data-signer")));
  const file = data.get("file");
  if (file instanceof File && file.name) {
    const loaded = await load(await readKeyFile(await file.text(), String(data.get("passphrase"))));
    if (!signers.includes(loaded.fingerprint)) throw new Error(text("do.not-ours.unpublished"));
    return /** @type {import("./keyring.js").Held} */ (loaded); // it is unlocked, and is not stored
  }
  const key = signers.map(held).find(Boolean);
  if (!key) throw new Error(text("do.not-ours.needed"));
  return key;
}

define({
  // The page is fetched again after every action.
  "look-again": async () => text("do.not-ours.checked"),
  async "report-key"(compromised, data, form) {
    const since = new Date(String(data.get("since")));
    if (since > nodeTime()) throw new Error(text("do.not-ours.future"));
    await refresh(); // the question says whether the key is published now
    if (!(await sure(element("button", HTMLButtonElement, form), String(element("#consequence").textContent)))) return;
    const key = await chooseKey(data);
    const sign = await unlock(key);
    const { domain, network } = form.dataset;
    const issuedAt = nodeTime();
    // The members are in the order that the format requires.
    const members = { compromised, domain, issuedAt, keyFingerprint: key.fingerprint, mirKeyCompromise: 1, network };
    const sig = normalise(key.algorithm, await sign(JSON.stringify({ ...members, since })));
    await ask("POST", "/declarations/key-compromise", { ...members, sig, since });
    return text("do.not-ours.done");
  },
});
