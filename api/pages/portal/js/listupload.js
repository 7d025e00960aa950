// Sends the list that the form has read.
import { inRequests, isPutOff, sendWaiting } from "../../js/batches.js";
import { runHeaders } from "../../js/runs.js";
import { Refusal, request, text } from "./common.js";
import { beginUpload, form, listReader } from "./eventlist.js";
import { patiently, withProgress } from "./many.js";

/** @typedef {import("../../js/batches.js").Entry & import("../../js/batches.js").Timing & {event: object}} Entry */

/** @param {import("../../js/batches.js").BatchItem} result @param {Headers} [headers] */
function refusalOf(result, headers) {
  return new Refusal(result.status, result.status === 410 ? { error: text("do.list.erased") } : result, headers);
}

/** Sends the list, and returns a summary for people. */
export async function sendList() {
  const { rows, read, refusals } = listReader();
  const counts = { made: 0, known: 0 };
  const upload = await beginUpload();

  /** @returns {Generator<Entry>} */
  function* events() {
    for (const row of rows) {
      for (const entry of read(row)) {
        yield { ...entry, user: entry.event.userExternalId, at: Date.parse(entry.event.occurredAt) };
      }
    }
  }

  /** @param {Entry[]} entries @param {Record<string, string>} headers */
  async function post(entries, headers) {
    const body = entries.map(({ event }) => event);
    const inRun = { ...headers, ...runHeaders(upload.id, upload.name) };
    const response = await request("POST", "/events?receipts=false", body, inRun);
    return { answer: await response.json(), headers: response.headers };
  }

  /** @param {Entry[]} entries */
  function count(entries) {
    for (const { line, result } of entries.filter((entry) => !isPutOff(entry))) {
      if (result?.claimId) counts[result.duplicate ? "known" : "made"]++;
      else if (result) refusals.add(line, refusalOf(result));
    }
  }

  const summary = () => text("do.list.sent", counts.made, counts.known, refusals.count);
  await withProgress([events()], summary, async (list, show) => {
    for await (const { entries, headers } of inRequests(list)) {
      show(entries[0].line / (rows.at(-1)?.line ?? 1));
      const attempt = () => sendWaiting(entries, (sent) => post(sent, headers), refusalOf);
      await patiently(attempt).finally(() => count(entries));
    }
  }).finally(() => refusals.show());
  upload.finish();
  form.hidden = refusals.count === 0;
  return summary();
}
