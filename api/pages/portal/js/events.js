// The page of events: one from a form, or a list from a file.
import { element as make } from "../../js/dom.js";
import { onFiles } from "../../js/files.js";
import { newRunId, runHeaders } from "../../js/runs.js";
import { define, refresh } from "./actions.js";
import { ask, element, issuer, nodeTime, run, text } from "./common.js";
import { form, open } from "./eventlist.js";
import { sendList } from "./listupload.js";
import { allowChecks, deferChecks, membersOf } from "./portal.js";

/** @typedef {import("../../js/mir/api.js").ErasureProgress} Progress */

/** How often, once a second, the node is asked whether its peers have received an erasure request. */
const ERASURE_CHECKS = 10;

/** Describes what one node has done about an erasure request. @param {Progress} progress */
function erasureLine({ node, state, erased, kept, dueAt }) {
  const line = document.createElement("li"), due = dueAt && new Date(dueAt).toLocaleString(document.documentElement.lang);
  line.textContent = text(`do.erase.${state === "applied" && kept > 0 ? "kept" : state}`, node, erased, kept, due);
  return line;
}

/** @typedef {import("../../js/mir/api.js").ErasureStatus} Erasure */

/** Shows which nodes have applied a request, until it has spread. @param {Erasure} logged */
async function follow(logged) {
  const list = make("ul", "rows");
  element("#erased").append(list);
  for (let check = 0, status = logged; check < ERASURE_CHECKS; check++) {
    // The request is logged, so a failed check must not look like a failed erasure.
    status = await ask("GET", `/erasures/${logged.erasureId}?peers=true`).catch(() => status);
    const nodes = [status, ...(status.peers ?? [])];
    list.replaceChildren(...nodes.map(erasureLine));
    // A peer that does not support requests may need a moment to honour a notice instead.
    if (!nodes.some(({ state }) => state === "unknown" || state === "unsupported" && check < ERASURE_CHECKS / 2)) break;
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
  return text("do.erase.logged", logged.erasureId, location.origin);
}

/** Has a user's claims erased at all of the issuer's domains. @param {HTMLFormElement} asked */
async function erase(asked) {
  const userExternalId = new FormData(asked).get("erased");
  const status = await ask("POST", `/issuers/${issuer}/events/erase`, { userExternalId });
  asked.reset();
  element("#erased").replaceChildren();
  /** @type {{erasedPrivate?: number, earlierDomains?: Erasure[]}} */
  const { erasedPrivate = 0, earlierDomains = [] } = status;
  /** @type {Erasure[]} */
  const requests = [status, ...earlierDomains].filter(({ unlogged }) => !unlogged);
  const said = [];
  if (status.state === "applied" && erasedPrivate + status.erased + status.kept + earlierDomains.length === 0) {
    said.push(text("do.erase.nothing", userExternalId));
  } else if (erasedPrivate > 0) {
    said.push(text(status.unlogged && earlierDomains.length === 0 ? "do.erase.private" : "do.erase.also", erasedPrivate));
  }
  said.push(...await Promise.all(requests.map(follow)));
  if (status.warning) said.push(text("do.erase.earlier"));
  if (status.kept > 0) throw new Error([text("do.erase.left", status.kept), ...said].join(" "));
  return said.join(" ");
}

const when = element("[name=occurredAt]", HTMLInputElement);
let proposedTime = "";
/** Whether the form has been sent and not changed since. Another press is then the same event. */
let isRepeat = false;

/** Sets the time of the single event to now, unless the person has changed it. */
function keepTimeCurrent() {
  if (isRepeat || (proposedTime && when.value !== proposedTime)) return;
  when.value = nodeTime().toLocaleString("sv").replace(" ", "T"); // yyyy-mm-dd hh:mm:ss
  proposedTime = when.value;
}

define({
  "send-list": sendList,
  erase: (_, __, asked) => erase(asked),
  async "send-event"(_, __, one) {
    keepTimeCurrent();
    isRepeat = true;
    // As a run, a mistyped event can be undone without erasing its user.
    const { duplicate } = await ask("POST", "/events", membersOf(one), runHeaders(newRunId(), text("do.event.source")));
    return text(duplicate ? "do.event.known" : "do.event.made");
  },
  async "start-events"(_, __, choice) {
    await ask("POST", `/issuers/${issuer}/events/key`, membersOf(choice));
    deferChecks({ issuer });
  },
  async "check-key"() {
    allowChecks();
    await refresh();
    return text(document.querySelector("[data-repeat]") ? "do.missing" : "do.event.ready");
  },
});

onFiles((files) => run(element("button", undefined, form), () => open(files)));
when.form?.addEventListener("input", ({ target }) => {
  isRepeat = false;
  if (target !== when) keepTimeCurrent();
});
keepTimeCurrent();
