// Sends a program's lists of events, claims and hashes, and yields their results in order.
import { inRequests, MAX_REQUEST, sendWaiting } from "../batches.js";
import { inParts } from "../sequence.js";
import { bytesOf } from "./bytes.js";
import { readClaim } from "./claim.js";
import { ANY, confirmed, idOfClaim } from "./confirm.js";
import { errorOfItem, isTemporary } from "./refusal.js";
import { Rejection } from "./rejection.js";

/** @typedef {import("./api.js").ListResult} ListResult */
/** @typedef {import("./call.js").Call} Call */
/** @typedef {import("../batches.js").Entry & {document: string}} Entry */
/** @template T @typedef {import("../sequence.js").Many<T>} Many */

/** The most hashes that a node looks up in one request. */
const MAX_HASHES = 100;

/**
 * Sends one request's entries, and leaves a result in each.
 * @param {Call} call @param {string} path @param {{entries: Entry[], headers?: Record<string, string>}} request
 */
async function sendEntries(call, path, { entries, headers }) {
  const post = (/** @type {Entry[]} */ sent) =>
    call.exchange({ method: "POST", path, headers, body: `[${sent.map(({ document }) => document).join()}]` });
  try {
    await call.repeat(() => sendWaiting(entries, post, errorOfItem));
  } catch (error) {
    // If the node has only put some entries off, their results say so.
    if (!("progress" in Object(error))) throw error;
  }
}

/**
 * Sends a list in the requests that `divide` makes of it.
 * @template T @template {Entry} E
 * @param {Many<T>} items
 * @param {(item: T, line: number) => E} entryOf
 * @param {(entries: Many<E>) => AsyncIterable<{entries: E[], headers?: Record<string, string>}>} divide
 * @param {(request: {entries: E[], headers?: Record<string, string>}) => Promise<void>} send
 * @returns {AsyncGenerator<ListResult>}
 */
async function* sendList(items, entryOf, divide, send) {
  /** @type {E[]} from the first entry whose result has not been yielded */
  const ahead = [];
  async function* read() {
    let line = 0;
    for await (const item of items) {
      const entry = entryOf(item, line++);
      ahead.push(entry);
      yield entry;
    }
  }
  for await (const request of divide(read())) {
    await send(request);
    const unsent = ahead.findIndex(({ result }) => !result);
    for (const { line, result } of ahead.splice(0, unsent < 0 ? ahead.length : unsent)) {
      if (result) yield { ...result, index: line, temporary: isTemporary(result.status) };
    }
  }
}

/** @param {string} route @param {boolean} receipts */
const pathOf = (route, receipts) => (receipts ? route : `${route}?receipts=false`);

/**
 * @param {Call} call @param {Many<import("./api.js").UserEvent>} events
 * @param {{receipts?: boolean, inMinutes?: boolean}} options
 */
export function eventResults(call, events, { receipts = true, inMinutes = false }) {
  const entryOf = (/** @type {import("./api.js").UserEvent} */ event, /** @type {number} */ line) => ({
    line,
    document: JSON.stringify(event ?? null), // whatever is wrong with it, the node says so in its result
    user: String(event?.userExternalId),
    at: new Date(event?.occurredAt).getTime(),
    isMinute: inMinutes,
  });
  return sendList(events, entryOf, inRequests, (request) => sendEntries(call, pathOf("/events", receipts), request));
}

/**
 * Refuses what cannot be a claim, because in a batch it could spoil the others.
 * @param {string} claim @param {number} line @returns {Entry}
 */
function entryOfClaim(claim, line) {
  const document = typeof claim === "string" ? claim : JSON.stringify(claim ?? null);
  try {
    readClaim(bytesOf(document));
    return { line, document, claimId: idOfClaim(document) };
  } catch (error) {
    if (!(error instanceof Rejection)) throw error;
    const code = /** @type {ListResult["code"]} */ (error.code);
    const hint = "send each claim as signClaim has returned it";
    return { line, document, result: { index: line, status: 400, error: error.message, hint, code } };
  }
}

/** @param {Call} call @param {Many<string>} claims @param {{receipts?: boolean}} options */
export function claimResults(call, claims, { receipts = true }) {
  async function* divide(/** @type {Many<Entry>} */ all) {
    for await (const entries of inParts(all, MAX_REQUEST)) yield { entries };
  }
  const path = pathOf("/claims/batch", receipts);
  return sendList(claims, entryOfClaim, divide, (request) => sendEntries(call, path, request));
}

/**
 * Throws unless the whole list is stored. It prefers a temporary refusal, so that a caller who goes by `temporary`
 * gives up nothing that can still be stored.
 * @param {ListResult[]} results
 */
export function demandStored(results) {
  const refused = results.filter(({ claimId }) => !claimId);
  if (refused.length === 0) return;
  const example = refused.find(({ temporary }) => temporary) ?? refused[0];
  const error = `the node has not stored ${refused.length} of ${results.length}; index ${example.index}: ${example.error}`;
  throw Object.assign(errorOfItem({ ...example, error }), { results });
}

/** @param {Call} call @param {Many<string>} all @returns {AsyncGenerator<import("./api.js").LookupEntry>} */
export async function* lookupResults(call, all) {
  for await (const hashes of inParts(all, MAX_HASHES)) {
    const answer = await call.send({ method: "POST", path: "/assertions/lookup", body: { hashes } }, {});
    for (const hash of hashes) {
      const entry = confirmed(answer?.results?.[String(hash).toLowerCase()], { assertions: ANY, artifactHash: hash });
      yield { ...entry, coverage: answer.coverage };
    }
  }
}
