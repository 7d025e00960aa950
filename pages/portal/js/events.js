// The page of events: one from a form, or a list from a file.
import { onFiles } from "../../js/files.js";
import { define, refresh } from "./actions.js";
import { ask, download, element, issuer, nodeTime, Refusal, request, run, text } from "./common.js";
import { form, listReader, open, remember } from "./eventlist.js";
import { patiently, withProgress } from "./many.js";
import { membersOf } from "./portal.js";

const BATCH = 200;

async function sendList() {
  const { rows, read, refusals } = listReader(), counts = { made: 0, known: 0 };
  remember();
  /** Sends events, and leaves those in the list that the node cannot take yet. @param {ReturnType<typeof read>} waiting */
  async function send(waiting) {
    const answer = await request("POST", "/events?receipts=false", waiting.map(({ event }) => event)), sent = waiting.splice(0);
    let busy;
    for (const result of (await answer.json()).results) {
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
  return summary();
}

define({
  "send-list": sendList,
  async "send-event"(_, __, one) {
    const { duplicate } = await ask("POST", "/events", membersOf(one));
    return text(duplicate ? "do.event.known" : "do.event.made");
  },
  async "check-key"() {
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
