// The section in which people make, import and save their signing keys.
import { element as make, reason } from "../../js/dom.js";
import { textOf } from "../../js/files.js";
import { newPrivateKey } from "../../js/newkey.js";
import { confirming, define, refresh, sure } from "./actions.js";
import { addPasskey, ask, buttonFor, download, element, hasPasskeys, issuer, text } from "./common.js";
import { endorse, endorseNewKey, offerApprovals } from "./endorse.js";
import { readKeyFile, writeKeyFile } from "./keyfile.js";
import { algorithms, forget, held, heldKeys, keep, labelOf, load, sealWithPasskey, unlock, unseal } from "./keyring.js";
import { changeNote, nameOf, noteOn } from "./teamkeys.js";

const MIN_PASSPHRASE = 12, MAX_KEY_FILE = 64 << 10;

const { account, manages } = element("#keyring").dataset;
/** Admins and owners register their own keys. A member's key waits for one of them to approve it. */
const needsApproval = manages === undefined;

/**
 * Returns a row for one of this browser's keys.
 * @param {import("./keyring.js").Held} key @param {string} state @param {boolean} signs
 * @param {boolean} listed the team's list has the key's name and state already
 */
function row(key, state, signs, listed) {
  if (state === "unregistered" && noteOn(key.fingerprint).state === "waiting") state = "waiting";
  /** @param {string} action @param {string} label */
  const button = (action, label) => buttonFor(action, key.fingerprint, text(label), labelOf(key));
  const buttons = make("div", "line", button("save-key", "do.key.save")), remove = button("forget-key", "do.key.forget");
  if (state === "unregistered") buttons.append(button("register-key", needsApproval ? "do.key.request" : "do.key.register"));
  if (state === "active" && !signs) buttons.append(button("choose-key", "do.key.choose"));
  if (state === "active" && hasPasskeys) buttons.append(button("seal-key", key.passkey ? "do.key.reseal" : "do.key.seal"));
  remove.dataset.ask = text("do.key.forget.ask");
  buttons.append(remove);
  const mark = signs ? "do.key.signs" : !listed && state !== "active" && `do.key.${state}`;
  const locks = make("small", "", text(key.passkey ? "do.key.both" : "do.key.one"));
  const name = listed ? text("do.key.here") : labelOf(key);
  const shown = make("li", "", make("div", "", `${name} `, mark ? make("b", "", text(mark)) : "", locks), buttons);
  if (state === "waiting") shown.append(make("p", "caution", text("do.key.compare", key.fingerprint.replace(/.{8}(?!$)/g, "$& "))));
  if (!key.saved && state === "active") {
    buttons.firstElementChild?.classList.add("main");
    buttons.before(make("p", "caution", text("do.key.unsaved")));
  }
  return shown;
}

/**
 * Offers the backups of the person's working keys before a new key, if this browser cannot sign.
 * @param {boolean} lacksKey
 */
function offerKeys(lacksKey) {
  const own = document.querySelectorAll(`#team-keys [data-state=active][data-account="${account}"]`);
  const backups = [...own].map((note) => backupName(String(note.getAttribute("data-key"))));
  const notice = element("#key-missing");
  const importing = element("#import-key", HTMLDetailsElement);
  const creating = element("#make-key", HTMLDetailsElement);
  const missing = lacksKey && backups.length > 0;
  if (missing === notice.hidden) { // moving a form takes its focus, so that only happens after a change
    notice.after(missing ? importing : creating);
    importing.open = missing;
  }
  notice.hidden = !missing;
  const advice = needsApproval ? "do.key.missing.member" : "do.key.missing";
  notice.textContent = missing ? text(advice, backups.join(", ")) : "";
  if (lacksKey && !missing) creating.open = true;
}

/** @param {string} fingerprint */
const backupName = (fingerprint) => `mir-key-${fingerprint.slice(0, 8)}.pem`;

/** @param {string} fingerprint */
async function saveBackup(fingerprint) {
  const key = held(fingerprint);
  download(backupName(fingerprint), key.file);
  keep({ ...key, saved: true });
  return text("do.key.saved");
}

async function show() {
  const keys = await heldKeys(), signs = keys.find(({ state }) => state === "active")?.key;
  for (const place of document.querySelectorAll("#held, [data-held]")) place.replaceChildren();
  for (const { key, state } of keys) {
    const place = document.querySelector(`[data-held="${key.fingerprint}"]`);
    const shown = row(key, state, key === signs, Boolean(place));
    if (place) place.append(...shown.childNodes);
    else element("#held").append(shown);
  }
  const waits = keys.some(({ key, state }) => state === "unregistered" && noteOn(key.fingerprint).state === "waiting");
  offerKeys(!signs && !waits);
  if (!signs?.saved) element("#keyring").hidden = false;
  await offerApprovals();
}

/** Proves possession of a key to the node, which registers it or asks an admin to. @param {string} fingerprint */
async function register(fingerprint) {
  const key = held(fingerprint), { algorithm, publicKey, label } = key, sign = await unlock(key);
  if (needsApproval) {
    const signature = await sign(`mir-key-possession:1:${issuer}:${account}`);
    await ask("POST", `/issuers/${issuer}/key-requests`, { algorithm, publicKey, signature, label });
    return refresh(); // so that the page knows that the key is waiting
  }
  const { challenge, text: asked } = await ask("POST", `/issuers/${issuer}/keys/challenge`);
  await ask("POST", `/issuers/${issuer}/keys`, { algorithm, publicKey, challenge, signature: await sign(asked) });
  // These are two requests, so that a label which the node refuses does not leave the key without an owner.
  await confirming(() => changeNote(fingerprint, { owner: account }));
  if (label) await changeNote(fingerprint, { label });
  await endorseNewKey(fingerprint);
}

/**
 * Keeps a key, and only then registers it: the node never lists one that was lost on the way.
 * @param {import("./keyfile.js").Bytes} pkcs8 @param {string} passphrase @param {boolean} saved @param {HTMLFormElement} form
 */
async function add(pkcs8, passphrase, saved, form) {
  const described = await load(pkcs8), { fingerprint } = described;
  const label = String(new FormData(form).get("label") ?? "").replace(/[\p{Cc}\p{Cf}]/gu, "").trim();
  keep({ label, ...held(fingerprint), ...described, file: await writeKeyFile(pkcs8, passphrase), chosen: Date.now(), saved });
  navigator.storage?.persist?.();
  form.reset();
  element("[name=passphrase]", HTMLInputElement, form).type = "password"; // the person may have revealed it
  const state = (await heldKeys()).find(({ key }) => key.fingerprint === fingerprint)?.state;
  if (state === "revoked") throw new Error(text("do.key.ended"));
  if (state === "unregistered") await confirming(() => register(fingerprint));
  form.parentElement?.removeAttribute("open");
  return { fingerprint, outcome: text(state === "unregistered" && needsApproval ? "do.key.requested" : "do.key.ready") };
}

/** @type {Record<string, import("./actions.js").Action>} */
const actions = {
  async "make-key"(_, data, form) {
    const passphrase = String(data.get("passphrase"));
    const replaces = !element("#key-missing").hidden || location.pathname === "/portal/lost";
    const pkcs8 = await newPrivateKey(algorithms[String(data.get("algorithm"))]).catch(() => {
      throw new Error(text("do.key.old"));
    });
    const { fingerprint, outcome } = await add(pkcs8, passphrase, false, form);
    const fault = data.has("passkey") ? await sealWithPasskey(fingerprint, pkcs8).catch(reason) : "";
    const backup = replaces ? await saveBackup(fingerprint) : "";
    document.querySelector("#anchoring")?.removeAttribute("hidden"); // the new key may need its DNS record
    return [outcome, backup, fault].filter(Boolean).join(" ");
  },
  async "import-key"(_, data, form) {
    const file = await textOf(/** @type {File} */ (data.get("file")).slice(0, MAX_KEY_FILE)), passphrase = String(data.get("passphrase"));
    const pkcs8 = await readKeyFile(file, passphrase);
    if (!file.includes("BEGIN ENCRYPTED") && passphrase.length < MIN_PASSPHRASE) {
      throw new Error(text("do.key.short"));
    }
    const { algorithm, fingerprint } = await load(pkcs8);
    const isKnown = Boolean(noteOn(fingerprint).state);
    const question = text("do.key.foreign", nameOf(algorithm, fingerprint));
    if (!isKnown && !await sure(element("button", HTMLButtonElement, form), question)) return text("do.nothing");
    return (await add(pkcs8, passphrase, true, form)).outcome;
  },
  async "seal-key"(fingerprint) {
    /** @type {{passkeys: {reported?: string}[]}} */
    const { passkeys } = await ask("GET", "/auth/passkeys");
    if (passkeys.every(({ reported }) => reported)) await addPasskey("");
    await sealWithPasskey(fingerprint, await unseal(held(fingerprint)));
    return text("do.key.sealed");
  },
  async "approve-key"(fingerprint) {
    const path = `/issuers/${issuer}`;
    const { dnsRecord } = await ask("POST", `${path}/key-requests/${fingerprint}/approve`);
    if (await endorseNewKey(fingerprint)) return text("do.key.approved.endorsed");
    if (dnsRecord) return text("do.key.approved.publish", dnsRecord.name, dnsRecord.value);
    const { issuer: { hasAnchoredKey } } = await ask("GET", path);
    return text(hasAnchoredKey ? "do.key.approved.endorse" : "do.key.approved");
  },
  async "note-key"(fingerprint, data) {
    await changeNote(fingerprint, Object.fromEntries([...data].map(([name, value]) => [name, String(value)])));
    return text("do.saved");
  },
  "save-key": saveBackup,
  "register-key": register,
  "endorse-key": endorse,
  "choose-key": async (fingerprint) => keep({ ...held(fingerprint), chosen: Date.now() }),
  "forget-key": async (fingerprint) => forget(fingerprint),
};
for (const [name, action] of Object.entries(actions)) define({ [name]: (...asked) => action(...asked).finally(show) });

const showOrSay = () => show().catch((error) => (element("#keyring > .message").textContent = reason(error)));
const changes = new MutationObserver(showOrSay); // a key was revoked or renamed
for (const list of document.querySelectorAll("#team-keys, #keys")) changes.observe(list, { childList: true });
document.addEventListener("visibilitychange", showOrSay); // or in another tab
showOrSay();
