// What people can do about their passkeys after a loss, on the account's page and in the checklist.
import { define } from "./actions.js";
import { addPasskey, ask, restorePasskey, text, usePasskey } from "./common.js";

define({
  async "show-passkey"() {
    await usePasskey();
    return text("do.passkey.shown");
  },
  async "replace-passkey"() {
    await addPasskey("");
    return text("do.passkey.added");
  },
  async "cancel-report"() {
    await restorePasskey();
    return text("do.passkey.restored");
  },
  async "decline-passkey"() {
    await ask("POST", "/auth/passkeys/decline");
    return text("do.passkey.declined");
  },
});
