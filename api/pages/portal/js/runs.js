// The buttons that undo a run: the statements of one press or command, or the private events of one list.
import { revokeRun } from "../../js/runs.js";
import { define } from "./actions.js";
import { ask, element, issuer, Refusal, text } from "./common.js";
import { signer } from "./keyring.js";
import { forgetUndone } from "./listmemory.js";
import { patiently, withProgress } from "./many.js";
import { watchPublication } from "./publication.js";

/** @param {string} id */
const pathOf = (id) => `/issuers/${issuer}/runs/${id}`;

/** @param {import("../../js/runs.js").WriteResult} result */
function errorOf({ status, error, hint, retryAfter = 0 }) {
  if (status < 300) return new Error(text("do.unanchored"));
  return new Refusal(status, { error, hint }, new Headers({ "Retry-After": String(retryAfter) }));
}

/** Withdraws a run's statements, and then has the node record that. @param {string} id */
async function undoStatements(id) {
  /** @type {import("./records.js").Sign | undefined} */
  let sign;
  let counts = { revoked: 0, replaced: 0 };
  const summary = () => text("do.runs.withdrawn", counts.revoked);
  /** @type {import("../../js/runs.js").Revoker} */
  const revoker = {
    read({ limit, cursor }) {
      const query = new URLSearchParams({ limit: String(limit), ...(cursor && { cursor }) });
      return patiently(() => ask("GET", `${pathOf(id)}?${query}`));
    },
    async sign(assertionId) {
      sign ??= await signer(); // a run with nothing left to withdraw needs no key
      return sign({ action: "REVOKE", assertionId });
    },
    send: (batch) => ask("POST", "/assertions/batch", batch),
    errorOf,
    retry: patiently,
    onProgress(revoked) {
      counts.revoked = revoked;
      element("#progress + .message").textContent = `${summary()} ${text("do.working")}`;
    },
  };
  await withProgress([id], summary, async () => {
    element("#progress").removeAttribute("value"); // only the last page shows how many are left
    counts = await revokeRun(revoker);
    await patiently(() => ask("POST", `${pathOf(id)}/undo`));
  });
  if (counts.revoked > 0) watchPublication(element("#runs"));
  const sentences = [text("do.runs.undone")];
  if (counts.revoked > 0) sentences.push(summary());
  if (counts.replaced > 0) sentences.push(text("do.runs.replaced", counts.replaced));
  return sentences.join(" ");
}

define({
  "undo-assertions": undoStatements,
  async "undo-events"(id) {
    const { removed } = await ask("POST", `${pathOf(id)}/undo`);
    forgetUndone(id);
    return text("do.runs.removed", removed);
  },
});
