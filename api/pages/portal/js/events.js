// The page of events: one from a form, or a list from a file.
import { onFiles } from "../../js/files.js";
import { define, refresh } from "./actions.js";
import { ask, download, element, issuer, nodeTime, Refusal, request, run, text } from "./common.js";
import { form, listReader, open, remember } from "./eventlist.js";
import { patiently, withProgress } from "./many.js";
import { allowChecks, deferChecks, membersOf } from "./portal.js";

const BATCH = 200;

async function sendList() {
  const { rows, read, refusals } = listReader(), counts = { made: 0, known: 0 };
  let warned = false;
  remember();
  /** Sends events, and leaves those in the list that the node cannot take yet. @param {ReturnType<typeof read>} waiting */
  async function send(waiting) {
    const answer = await request("POST", "/events?receipts=false", waiting.map(({ event }) => event)), sent = waiting.splice(0);
    let busy;
    for (const result of (await answer.json()).results) {
      if (result.warning) warned = true;
      if (result.status < 300) counts[result.duplicate ? "known" : "made"]++;
      else if (result.status !== 429 && result.status !== 503) refusals.add(sent[result.index].line, new Refusal(result.status, result));
      else waiting.push(sent[result.index]), (busy = new Refusal(result.status, result, answer.headers));
    }
    if (busy) throw Object.assign(busy, { progress: waiting.length < sent.length });
  }
  const summary = () => text("do.list.sent", counts.made, counts.known, refusals.count);
  const batches = Array.from({ length: Math.ceil(rows.length / BATCH) }, (_, i) => rows.slice(i * BATCH, (i + 1) * BATCH));
  await withProgress(batches, summary, async (batch) => {
    const waiting = batch.flatMap(read);
    if (waiting.length > 0) await patiently(() => send(waiting));
  }).finally(() => refusals.show());
  form.hidden = refusals.count === 0;
  return warned ? `${summary()} ${text("do.list.near")}` : summary();
}

/** @typedef {{node: string, state: string, erased: number, kept: number, dueAt?: string}} Progress */

/** How often, once a second, the node is asked whether its peers have received an erasure request. */
const ERASURE_CHECKS = 10;

/** Describes what one node has done about an erasure request. @param {Progress} progress */
function erasureLine({ node, state, erased, kept, dueAt }) {
  const line = document.createElement("li"), due = dueAt && new Date(dueAt).toLocaleString(document.documentElement.lang);
  line.textContent = text(`do.erase.${state === "applied" && kept > 0 ? "kept" : state}`, node, erased, kept, due);
  return line;
}

/** Has a user's claims erased, and shows which nodes have done so. @param {HTMLFormElement} asked */
async function erase(asked) {
  const userExternalId = new FormData(asked).get("erased");
  let status = await ask("POST", `/issuers/${issuer}/events/erase`, { userExternalId });
  asked.reset();
  const erasedPrivate = status.erasedPrivate ?? 0;
  if (status.unlogged) {
    element("#erased").replaceChildren();
    return erasedPrivate > 0 ? text("do.erase.private", erasedPrivate) : text("do.erase.nothing", userExternalId);
  }
  for (let check = 0; check < ERASURE_CHECKS; check++) {
    // The request is logged, so a failed check must not look like a failed erasure.
    status = await ask("GET", `/erasures/${status.erasureId}?peers=true`).catch(() => status);
    /** @type {Progress[]} */
    const nodes = [status, ...(status.peers ?? [])];
    element("#erased").replaceChildren(...nodes.map(erasureLine));
    // A peer that does not support requests may need a moment to honour a notice instead.
    if (!nodes.some(({ state }) => state === "unknown" || state === "unsupported" && check < ERASURE_CHECKS / 2)) break;
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
  const logged = text("do.erase.logged", status.erasureId, location.origin);
  if (erasedPrivate > 0) return `${text("do.erase.also", erasedPrivate)} ${logged}`;
  const foundNothing = status.state === "applied" && status.erased + status.kept === 0;
  return foundNothing ? `${text("do.erase.nothing", userExternalId)} ${logged}` : logged;
}

define({
  "send-list": sendList,
  erase: (_, __, asked) => erase(asked),
  async "send-event"(_, __, one) {
    const { duplicate, warning } = await ask("POST", "/events", membersOf(one));
    if (warning) return text("do.event.near");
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
  async "save-secret"() {
    const { domain, secret } = await ask("POST", `/issuers/${issuer}/events/subject-secret/export`);
    download(`${domain}-subject-secret.txt`, `${secret}\n`);
    return text("do.downloaded");
  },
});

onFiles((files) => run(element("button", undefined, form), () => open(files)));
element("[name=occurredAt]", HTMLInputElement).value = nodeTime().toLocaleString("sv").replace(" ", "T"); // yyyy-mm-dd hh:mm:ss
