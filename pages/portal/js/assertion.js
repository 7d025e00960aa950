// The page of one assertion: edit, supersede, revoke.
import { define, leave, refresh } from "./actions.js";
import { ask, element, pageOf, text } from "./common.js";
import { signer } from "./keyring.js";
import { membersOf } from "./portal.js";
import { resumeWatching, watchOnNextPage } from "./publication.js";
import { previewFor, sayingOf, tagsOf } from "./saying.js";
import { supersede } from "./supersede.js";

const assertionId = element("#record").dataset.id ?? "", path = `/assertions/${assertionId}`;
const hash = element("#record").dataset.hash ?? "";
previewFor({ hash, replaces: assertionId });
resumeWatching(element("#record"));

define({
  // Only what was changed is sent: a colleague may have changed the rest.
  async edit(_, __, form) {
    const fields = /** @type {NodeListOf<HTMLInputElement>} */ (form.querySelectorAll("[name]")), members = membersOf(form);
    const changed = [...fields].filter((field) => field.value !== field.defaultValue);
    members.tags = tagsOf(members.tags);
    if (changed.length > 0) await ask("PATCH", path, Object.fromEntries(changed.map(({ name }) => [name, members[name] ?? null])));
    for (const field of changed) field.defaultValue = field.value;
    return text("do.saved");
  },
  async supersede(_, __, form) {
    const saying = await sayingOf(form, hash), sign = await signer();
    const note = element("[name=note]", HTMLTextAreaElement).defaultValue;
    const successor = await supersede(sign, assertionId, note, saying);
    if (!successor) return refresh().then(() => text("do.ended"));
    watchOnNextPage();
    await leave(pageOf(successor.id));
  },
  async revoke(_, __, form) {
    const sign = await signer();
    const { assertion } = await ask("POST", `${path}/revoke`, await sign({ action: "REVOKE", assertionId, ...membersOf(form) }));
    if (!assertion.revoked) throw new Error(text("do.unanchored"));
    watchOnNextPage();
    await leave(pageOf(assertionId));
  },
});
