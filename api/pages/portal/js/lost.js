// The checklist: report a lost device, and withdraw what lost or misused keys have signed.
import { define } from "./actions.js";
import { ask, text } from "./common.js";
import { held, signer } from "./keyring.js";
import { patiently, withProgress } from "./many.js";
import { changeNote } from "./teamkeys.js";
import "./passkeys.js";

/** @param {string} name */
const boxes = (name) => /** @type {HTMLInputElement[]} */ ([...document.querySelectorAll(`input[name=${name}]`)]);

/**
 * Selects the keys that a session's device is likely to have: those that the session added, and those from
 * the same kind of device that are not in this browser.
 * @param {HTMLInputElement} session
 */
function selectKeysOf(session) {
  for (const key of boxes("keys")) {
    const sameKind = key.dataset.device === session.dataset.device && !held(key.value);
    if (key.dataset.session === session.value || sameKind) key.checked = session.checked;
  }
}

document.addEventListener("change", ({ target }) => {
  if (target instanceof HTMLInputElement && target.name === "sessions") selectKeysOf(target);
});
document.addEventListener("click", ({ target }) => {
  if (!(target instanceof Element && target.id === "select-all")) return;
  for (const box of boxes("assertions")) box.checked = true;
});

define({
  async "lose-device"(_, data) {
    const { endedSessions, revokedKeys, reportedPasskeys } = await ask("POST", "/auth/lost-device", {
      since: new Date(String(data.get("since"))).toISOString(),
      sessions: data.getAll("sessions"),
      keys: data.getAll("keys"),
      passkeys: data.getAll("passkeys"),
    });
    const done = text("do.lost.done", endedSessions.length, revokedKeys.length, reportedPasskeys?.length ?? 0);
    const redated = revokedKeys.find((/** @type {{reportedSince?: string}} */ key) => key.reportedSince);
    if (!redated) return done;
    const format = new Intl.DateTimeFormat(document.documentElement.lang, { dateStyle: "medium", timeStyle: "short" });
    return `${done} ${text("do.lost.redated", format.format(new Date(redated.compromisedAt)))}`;
  },
  async "reject-date"(fingerprint) {
    await changeNote(fingerprint, { rejectReportedDate: true });
    return text("do.lost.rejected");
  },
  async "revoke-suspects"(_, data) {
    const ids = data.getAll("assertions").map(String);
    if (ids.length === 0) throw new Error(text("do.lost.none"));
    const sign = await signer();
    let revoked = 0;
    const summary = () => text("do.lost.revoked", revoked, ids.length);
    /** @param {string} assertionId */
    async function revoke(assertionId) {
      const members = { action: "REVOKE", assertionId, reason: text("do.lost.reason") };
      // Each try is signed anew, because a signature is only accepted for a few minutes.
      const send = async () => ask("POST", `/assertions/${assertionId}/revoke`, await sign(members));
      const { assertion } = await patiently(send);
      if (!assertion.revoked) throw new Error(text("do.unanchored"));
      revoked++;
    }
    await withProgress(ids, summary, revoke);
    return summary();
  },
});
