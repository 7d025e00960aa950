// The page "This key is not ours", where an older key of the domain reports a stranger's key.
import { confirming, define, refresh, sure } from "./actions.js";
import { ask, element, issuer, nodeTime, text } from "./common.js";
import { normalise } from "./endorse.js";
import { readKeyFile } from "./keyfile.js";
import { held, load, unlock } from "./keyring.js";

const form = element("[data-do=report-key]", HTMLFormElement);
const date = element("[name=since]", HTMLInputElement);
const suggested = new Date(Number(date.dataset.suggested));
date.valueAsNumber = suggested.getTime() - suggested.getTimezoneOffset() * 60_000;

/** Unlocks a key without storing it. @param {string} file @param {string} passphrase */
const loadFile = async (file, passphrase) =>
  /** @type {import("./keyring.js").Held} */ (await load(await readKeyFile(file, passphrase)));

/** Returns the key in the chosen file, or else the oldest published key that this browser has, if any. */
async function chooseKey() {
  const data = new FormData(form);
  const signers = [...document.querySelectorAll("[data-signer]")].map((key) => String(key.getAttribute("data-signer")));
  const file = data.get("file");
  if (file instanceof File && file.name) {
    const loaded = await loadFile(await file.text(), String(data.get("passphrase")));
    if (!signers.includes(loaded.fingerprint)) throw new Error(text("do.not-ours.unpublished"));
    return loaded;
  }
  return signers.map(held).find(Boolean);
}

/**
 * Signs and publishes the report, and returns the node's answer, whose body is the signed report.
 * @param {Date} [from] its date; by default the present
 * @returns {Promise<{body: string}>}
 */
async function report(from) {
  const key = await chooseKey();
  const { id: compromised, domain, network } = form.dataset;
  if (!key) {
    if (!("events" in form.dataset)) throw new Error(text("do.not-ours.needed"));
    return confirming(() => ask("POST", `/issuers/${issuer}/events/key/report`, { compromised, since: from }));
  }
  const sign = await unlock(key);
  const issuedAt = nodeTime();
  const since = from ?? issuedAt;
  // The members are in the order that the format requires.
  const members = { compromised, domain, issuedAt, keyFingerprint: key.fingerprint, mirKeyCompromise: 1, network };
  const sig = normalise(key.algorithm, await sign(JSON.stringify({ ...members, since })));
  return ask("POST", "/declarations/key-compromise", { ...members, sig, since });
}

define({
  // The page is fetched again after every action.
  "look-again": async () => text("do.not-ours.checked"),
  async "report-key"(_, data) {
    const since = new Date(String(data.get("since")));
    if (since > nodeTime()) throw new Error(text("do.not-ours.future"));
    await refresh(); // the question says whether the key is published now
    if (!(await sure(element("button", HTMLButtonElement, form), String(element("#consequence").textContent)))) return;
    await report(since);
    return text("do.not-ours.done");
  },
  async "correct-report"() {
    const { keyFingerprint, since } = JSON.parse((await report()).body);
    await refresh(); // a node also logs a correction that has no effect, such as one by a younger key
    if (!document.querySelector("[data-stands]")) return text("do.not-ours.harmless");
    const stands = document.querySelector(`[data-stands="${keyFingerprint} ${Date.parse(since)}"]`);
    if (!stands) throw new Error(text("do.not-ours.unconfirmed"));
    return text("do.not-ours.corrected");
  },
});
