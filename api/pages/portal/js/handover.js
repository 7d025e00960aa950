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
  const { domain, network } = element("#handover [data-domain]").dataset;
  // The browser knows the node's time only to the second, and a notice must not precede the theft.
  const issuedAt = new Date(Math.max(nodeTime().getTime(), Date.parse(since))).toISOString();
  const members = { compromised, domain, issuedAt, keyFingerprint, mirKeyCompromise: 1, network };
  const sig = await sign(JSON.stringify({ ...members, since }));
  await ask("POST", "/declarations/key-compromise", { ...members, sig, since });
}

/** @param {Signer} signer @param {string} from */
async function signChange({ keyFingerprint, sign }, from) {
  const to = element("#handover [data-domain]").dataset.domain;
  const issuedAt = nodeTime().toISOString();
  const sig = await sign(`mir-domain-change:1:${issuer}:${from}:${to}:${issuedAt}`);
  const record = { from, issuedAt, issuerId: issuer, keyFingerprint, mirDomainChange: 1, sig, to };
  await ask("POST", "/declarations/domain-change", record);
}

/** Returns the time of each theft as the person has chosen it, by fingerprint. @param {HTMLFormElement} form */
function chosenThefts(form) {
  /** @type {Map<string, string>} */
  const thefts = new Map();
  for (const question of form.querySelectorAll("fieldset")) {
    const offered = element(":checked", HTMLInputElement, question).value;
    const typed = element("[type=datetime-local]", HTMLInputElement, question).value;
    const since = offered ? Number(offered) : Date.parse(typed);
    if (Number.isNaN(since) || since > Number(question.dataset.revoked)) throw new Error(text("do.handover.time"));
    thefts.set(String(question.dataset.theft), new Date(since).toISOString());
  }
  return thefts;
}

// Typing a time selects it, so that another one is not signed by mistake.
document.addEventListener("input", ({ target }) => {
  if (!(target instanceof HTMLInputElement && target.type === "datetime-local")) return;
  const question = target.closest("[data-theft]");
  if (question) element('[type=radio][value=""]', HTMLInputElement, question).checked = true;
});

define({
  async "correct-theft"(fingerprint, _, form) {
    const since = String(chosenThefts(form).get(fingerprint));
    const signer = await publishedSigner();
    await declareTheft(signer, fingerprint, since);
    await vouch(signer, fingerprint, since);
    return form.dataset.done ?? text("do.handover.done");
  },
  async "hand-over"(_, _data, form) {
    // The page may change while the key is being unlocked, and only what the person saw is to be signed.
    const thefts = chosenThefts(form);
    const [predecessors, domains] = ["predecessor", "from"].map(listed);
    const signer = await publishedSigner();
    for (const [fingerprint, since] of thefts) await declareTheft(signer, fingerprint, since);
    for (const { value, time } of predecessors) await vouch(signer, value, thefts.get(value) ?? time);
    for (const { value } of domains) await signChange(signer, value);
    return text("do.handover.done");
  },
  async "revoke-key"(fingerprint, data, form) {
    const since = String(data.get("compromisedAt"));
    const members = since ? { compromisedAt: new Date(since).toISOString() } : {};
    const { warning } = await ask("POST", `/issuers/${issuer}/keys/${fingerprint}/revoke`, members);
    if (warning) return warning;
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
