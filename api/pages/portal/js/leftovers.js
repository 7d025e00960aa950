// Ends the API keys, webhooks and signing keys that an admin selects after a departure or a loss.
import { confirming, define, refresh } from "./actions.js";
import { ask, text } from "./common.js";

/** Ends one thing of each kind. @type {Record<string, (issuer: string, id: string) => Promise<unknown>>} */
const end = {
  "api-key": (issuer, id) => ask("DELETE", `/issuers/${issuer}/api-keys/${id}`),
  webhook: (issuer, id) => ask("DELETE", `/webhooks/${id}`, undefined, { "X-Issuer": issuer }),
  "signing-key": (issuer, id) => ask("POST", `/issuers/${issuer}/keys/${id}/revoke`, {}),
};

define({
  async "end-leftovers"(_, _data, form) {
    const selected = [...form.querySelectorAll("input")].filter((box) => box.checked);
    if (selected.length === 0) throw new Error(text("do.leftovers.none"));
    try {
      // A confirmation must not repeat the requests that have succeeded.
      for (const box of selected) await confirming(() => end[box.name](String(box.dataset.of), box.value));
    } finally {
      await refresh();
    }
    return text("do.leftovers.done");
  },
});
