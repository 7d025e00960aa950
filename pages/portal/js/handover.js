// Signs what keeps earlier statements valid: a theft, the past of a revoked key, and a change of domain.
// The members of each record are in the order that its format requires.
import { reason } from "../../js/dom.js";
import { define, refresh } from "./actions.js";
import { ask, element, issuer, nodeTime, text } from "./common.js";
import { normalise } from "./endorse.js";
import { held, unlock } from "./keyring.js";

/** @typedef {{keyFingerprint: string, sign: (message: string) => Promise<string>}} Signer */

/** Returns what the page lists under a name, each with its time. @param {string} name */
function listed(name) {
  return [...document.querySelectorAll(`#handover [data-${name}]`)].map((item) => ({
    value: String(item.getAttribute(`data-${name}`)),
    time: new Date(Number(item.getAttribute("data-at"))).toISOString(),
  }));
}

/** Unlocks a key of this browser that the domain publishes. @returns {Promise<Signer>} */
async function publishedSigner() {
  const key = listed("signer")
    .map(({ value }) => held(value))
    .find(Boolean);
  if (!key) throw new Error(text("do.handover.needed"));
  const sign = await unlock(key);
  return { keyFingerprint: key.fingerprint, sign: async (message) => normalise(key.algorithm, await sign(message)) };
}

/** @param {Signer} signer @param {string} previousKey @param {string} until */
async function vouch({ keyFingerprint, sign }, previousKey, until) {
  const sig = await sign(`mir-key-predecessor:1:${issuer}:${previousKey}:${until}`);
  const record = { issuerId: issuer, keyFingerprint, mirPredecessor: 1, previousKey, sig, until };
  await ask("POST", "/declarations/predecessor", record);
}

/** @param {Signer} signer @param {string} compromised @param {string} since */
async function declareTheft({ keyFingerprint, sign }, compromised, since) {
  const { domain, network } = element("#handover ul").dataset;
  // The browser knows the node's time only to the second, and a notice must not precede the theft.
  const issuedAt = new Date(Math.max(nodeTime().getTime(), Date.parse(since))).toISOString();
  const members = { compromised, domain, issuedAt, keyFingerprint, mirKeyCompromise: 1, network };
  const sig = await sign(JSON.stringify({ ...members, since }));
  await ask("POST", "/declarations/key-compromise", { ...members, sig, since });
}

/** @param {Signer} signer @param {string} from */
async function signChange({ keyFingerprint, sign }, from) {
  const to = element("#handover ul").dataset.domain;
  const issuedAt = nodeTime().toISOString();
  const sig = await sign(`mir-domain-change:1:${issuer}:${from}:${to}:${issuedAt}`);
  const record = { from, issuedAt, issuerId: issuer, keyFingerprint, mirDomainChange: 1, sig, to };
  await ask("POST", "/declarations/domain-change", record);
}

define({
  async "hand-over"() {
    // The page may change while the key is being unlocked, and only what the person saw is to be signed.
    const [thefts, predecessors, domains] = ["theft", "predecessor", "from"].map(listed);
    const signer = await publishedSigner();
    for (const { value, time } of thefts) await declareTheft(signer, value, time);
    for (const { value, time } of predecessors) await vouch(signer, value, time);
    for (const { value } of domains) await signChange(signer, value);
    return text("do.handover.done");
  },
  async "revoke-key"(fingerprint, data, form) {
    const since = String(data.get("compromisedAt"));
    const members = since ? { compromisedAt: new Date(since).toISOString() } : {};
    await ask("POST", `/issuers/${issuer}/keys/${fingerprint}/revoke`, members);
    await refresh();
    const past = listed("predecessor").find(({ value }) => value === fingerprint);
    if (!past) return form.dataset.done;
    try {
      await vouch(await publishedSigner(), fingerprint, past.time);
      return text("do.handover.revoked");
    } catch (error) {
      return text("do.handover.pending", reason(error));
    }
  },
});
