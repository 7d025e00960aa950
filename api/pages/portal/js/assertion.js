// The page of one assertion: edit, supersede, revoke.
import { element as make } from "../../js/dom.js";
import { define, leave } from "./actions.js";
import { ask, element, linkTo, pageOf, text } from "./common.js";
import { Hold } from "./held.js";
import { signer } from "./keyring.js";
import { membersOf } from "./portal.js";
import { resumeWatching, watchOnNextPage } from "./publication.js";
import { earlierStatement, isRepeat, presentStatement } from "./repeat.js";
import { previewFor, sayingOf, tagsOf } from "./saying.js";
import { neededBySuccessor, showNeeded, warnOnPageOf } from "./successor.js";
import { latestOf, supersede } from "./supersede.js";
import { keptOf, repeatsName, showUnsigned } from "./unsigned.js";

const assertionId = element("#record").dataset.id ?? "";
const path = `/assertions/${assertionId}`;
const hash = element("#record").dataset.hash ?? "";
previewFor({ hash, replaces: assertionId });
resumeWatching(element("#record"));
showNeeded(assertionId, element("#record"));

const hold = new Hold();
document.querySelector("[data-do=supersede] button.main")?.before(hold.place);
document.querySelector("[data-do=supersede]")?.addEventListener("change", ({ target }) => {
  if (target instanceof Element && target.matches("[name=choice], [name=kind]")) hold.release();
});

/** The title and the tags that the preview shows, as JSON. */
let shown = "";
showPresent();

/**
 * Shows the title and the tags that a replacement would keep, and reports whether they were shown already.
 * @param {import("./supersede.js").Metadata} metadata
 */
function showKept(metadata) {
  const { title, tags } = keptOf(metadata);
  showUnsigned([title], tags);
  const before = shown;
  shown = JSON.stringify([title, tags]);
  return shown === before;
}

/** Brings the preview up to date, unless the statement can no longer be replaced. If it fails, signing catches up. */
async function showPresent() {
  if (!document.querySelector("#unsigned")) return;
  const answer = await ask("GET", path).catch(() => undefined);
  if (answer) showKept(answer.assertion.metadata ?? {});
}

/** Says that the statement has ended in the meantime, and links to its successor if it has one. */
async function endedMeanwhile() {
  const latest = await latestOf({ id: assertionId });
  if (latest.id === assertionId) return text("do.ended");
  const link = Object.assign(make("a", "", text("do.replaced.open")), { href: pageOf(latest.id) });
  return make("span", "bad", text("do.replaced"), " ", link);
}

/**
 * Says what keeps the statement from getting a successor of another type, or returns undefined.
 * @param {import("./supersede.js").Saying} saying
 */
async function obstacleTo(saying) {
  const { assertion } = await ask("GET", path);
  if (assertion.revoked) return endedMeanwhile();
  if (assertion.type === saying.type) return undefined;
  const earlier = await earlierStatement(hash, saying.type, assertionId);
  if (earlier) {
    const linked = (/** @type {string} */ key) => make("span", "bad", linkTo(pageOf(earlier.id), text(key)));
    if (earlier.type !== saying.type) return linked("do.opposite");
    if (isRepeat(earlier, saying)) return linked("do.twice");
    return make("span", "bad", text("do.differs"), " ", ...presentStatement(earlier).childNodes);
  }
  // The page does not have the file, so it cannot ask about similar ones.
  if (await hold.allows({ hash, type: saying.type, replaces: assertionId })) return undefined;
  return make("span", "bad", text("do.held.nothing"));
}

define({
  // Only what was changed is sent: a colleague may have changed the rest.
  async edit(_, __, form) {
    const fields = /** @type {NodeListOf<HTMLInputElement>} */ (form.querySelectorAll("[name]"));
    const members = membersOf(form);
    const changed = [...fields].filter((field) => field.value !== field.defaultValue);
    members.tags = tagsOf(members.tags);
    const changes = Object.fromEntries(changed.map(({ name }) => [name, members[name] ?? null]));
    if (changes.displayName && repeatsName(String(changes.displayName), String(members.originalFilename ?? ""))) {
      throw new Error(`${text("do.title.repeats")} ${text("do.title.other")}`);
    }
    if (changed.length > 0) await ask("PATCH", path, changes);
    for (const field of changed) field.defaultValue = field.value;
    await showPresent();
    return text("do.saved");
  },
  async supersede(_, __, form) {
    const saying = await sayingOf(form, hash);
    const obstacle = await obstacleTo(saying);
    if (obstacle) return obstacle;
    const sign = await signer();
    const needed = await neededBySuccessor(assertionId, saying.type);
    const successor = await supersede(sign, assertionId, saying, (kept) => {
      if (!showKept(kept)) throw new Error(text("do.kept.changed"));
    });
    if (!successor) return endedMeanwhile();
    warnOnPageOf(successor.id, needed);
    watchOnNextPage();
    await leave(pageOf(successor.id));
  },
  async revoke(_, __, form) {
    const sign = await signer();
    // The node can withhold a statement, which its issuer may still withdraw.
    const present = await ask("GET", path).catch(() => undefined);
    if (present?.assertion.supersededBy) return endedMeanwhile();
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
