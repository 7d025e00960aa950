// A newcomer's one form. It creates the issuer, shows the signer, and fills in the first steps of its checklist.
// The browser does not load a new page, so the new key stays unlocked. A step that fails stays open in the
// checklist, with the reason.
import { become, define, press, submit } from "./actions.js";
import { element } from "./common.js";
import { createIssuer } from "./portal.js";

/**
 * Sends one of the checklist's forms with a value in one field.
 * @param {string} action @param {string} field @param {string} value
 */
async function fillIn(action, field, value) {
  const form = element(`[data-do=${action}]`, HTMLFormElement);
  element(`[name=${field}]`, HTMLInputElement, form).value = value;
  await submit(form);
}

/** Downloads the new key's backup, and then folds its step away. */
async function saveBackup() {
  const button = document.querySelector("[data-do=save-key]");
  if (!(button instanceof HTMLElement) || document.querySelector("#keyring > .bad")) return;
  await press(button);
  element("#keyring").classList.add("folded");
}

define({
  async "set-up"(_, data, form) {
    await become(`/sign?issuer=${await createIssuer(data, form)}`);
    await import("./sign.js");
    await fillIn("make-key", "passphrase", String(data.get("passphrase")));
    await saveBackup();
    const domain = String(data.get("domain")).trim();
    if (domain) await fillIn("start-domain", "domain", domain);
  },
});
