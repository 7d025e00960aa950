// The page of one assertion: edit, supersede, revoke.
import { define, leave, refresh } from "./actions.js";
import { ask, element, pageOf, text } from "./common.js";
import { signer } from "./keyring.js";
import { membersOf } from "./portal.js";
import { resumeWatching, watchOnNextPage } from "./publication.js";
import { previewFor, sayingOf, tagsOf } from "./saying.js";
import { neededBySuccessor, showNeeded, warnOnPageOf } from "./successor.js";
import { supersede } from "./supersede.js";
import { showUnsigned } from "./unsigned.js";

const assertionId = element("#record").dataset.id ?? "";
const path = `/assertions/${assertionId}`;
const hash = element("#record").dataset.hash ?? "";
previewFor({ hash, replaces: assertionId });
resumeWatching(element("#record"));
showNeeded(assertionId, element("#record"));
showKept();

/** Shows the names and tags that a replacement would keep, unless the statement can no longer be replaced. */
function showKept() {
  if (!document.querySelector("#unsigned")) return;
  const saved = (/** @type {string} */ name) => element(`[name=${name}]`, HTMLInputElement).defaultValue;
  const names = { displayName: saved("displayName"), originalFilename: saved("originalFilename") };
  showUnsigned([names], tagsOf(saved("tags")));
}

define({
  // Only what was changed is sent: a colleague may have changed the rest.
  async edit(_, __, form) {
    const fields = /** @type {NodeListOf<HTMLInputElement>} */ (form.querySelectorAll("[name]"));
    const members = membersOf(form);
    const changed = [...fields].filter((field) => field.value !== field.defaultValue);
    members.tags = tagsOf(members.tags);
    const changes = Object.fromEntries(changed.map(({ name }) => [name, members[name] ?? null]));
    if (changed.length > 0) await ask("PATCH", path, changes);
    for (const field of changed) field.defaultValue = field.value;
    showKept();
    return text("do.saved");
  },
  async supersede(_, __, form) {
    const saying = await sayingOf(form, hash);
    const sign = await signer();
    const note = element("[name=note]", HTMLTextAreaElement).defaultValue;
    const needed = await neededBySuccessor(assertionId, saying.type);
    const successor = await supersede(sign, assertionId, note, saying);
    if (!successor) return refresh().then(() => text("do.ended"));
    warnOnPageOf(successor.id, needed);
    watchOnNextPage();
    await leave(pageOf(successor.id));
  },
  async revoke(_, __, form) {
    const sign = await signer();
    const { assertion } = await ask(
      "POST",
      `${path}/revoke`,
      await sign({ action: "REVOKE", assertionId, ...membersOf(form) }),
    );
    if (!assertion.revoked) throw new Error(text("do.unanchored"));
    watchOnNextPage();
    await leave(pageOf(assertionId));
  },
});
