// Sends the list that the form has read.
import { runHeaders } from "../../js/runs.js";
import { Refusal, request, text } from "./common.js";
import { beginUpload, form, listReader } from "./eventlist.js";
import { inRequests, showMinutes } from "./listrequests.js";
import { patiently, withProgress } from "./many.js";

/** @typedef {import("./listrequests.js").Entry} Entry */

/** Sends the list, and returns a summary for people. */
export async function sendList() {
  const { rows, read, refusals } = listReader();
  const counts = { made: 0, known: 0 };
  const upload = await beginUpload();
  /** @type {Record<string, string>} */
  const headers = runHeaders(upload.id, upload.name);

  /**
   * Sends the waiting events with their neighbours, and leaves those waiting that the node cannot take yet.
   * @param {Entry[]} entries @param {Set<Entry>} waiting
   */
  async function send(entries, waiting) {
    const groups = new Set([...waiting].map(({ group }) => group));
    const sent = entries.filter(({ group }) => groups.has(group));
    const events = sent.map(({ event }) => event);
    const answer = await request("POST", "/events?receipts=false", events, headers);
    const before = waiting.size;
    let busy;
    for (const result of (await answer.json()).results) {
      const entry = sent[result.index];
      if (!waiting.has(entry)) continue; // a neighbour keeps its first result
      if (result.status === 429 || result.status === 503) {
        busy = new Refusal(result.status, result, answer.headers);
        continue;
      }
      waiting.delete(entry);
      if (result.status < 300) counts[result.duplicate ? "known" : "made"]++;
      else if (result.status === 410) refusals.add(entry.line, new Refusal(410, { error: text("do.list.erased") }));
      else refusals.add(entry.line, new Refusal(result.status, result));
    }
    if (busy) throw Object.assign(busy, { progress: waiting.size < before });
  }

  const summary = () => text("do.list.sent", counts.made, counts.known, refusals.count);
  await withProgress(inRequests(rows, read), summary, async (step) => {
    for (const entries of step()) {
      if (showMinutes(entries)) headers["Mir-Precision"] = "minute"; // for the rest of the list too
      const waiting = new Set(entries);
      await patiently(() => send(entries, waiting));
    }
  }).finally(() => refusals.show());
  upload.finish();
  form.hidden = refusals.count === 0;
  return summary();
}
