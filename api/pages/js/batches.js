// Sends a list of events or claims in several requests, for the package and the portal. A user's events that are close
// in time stay together, so that the node can tell them apart. Go's client.SendEvents does the same.
import { inParts } from "./sequence.js";

/** @typedef {import("./mir/api.js").BatchItem} BatchItem */
/**
 * @typedef {object} Entry an event or a claim of a list
 * @property {number} line its place in the list
 * @property {number} [group] is the same for entries that are always sent together; by default, each is alone
 * @property {string} [claimId] the ID that the node must confirm, if only one is possible
 * @property {BatchItem} [result] once there is one
 */
/**
 * @typedef {object} Timing
 * @property {string} user
 * @property {number} at in milliseconds since 1970, or NaN if the node will refuse the time
 * @property {boolean} isMinute its time is written without seconds
 */

/** The most events or claims that a node accepts in one request. */
export const MAX_REQUEST = 1000;
/** How many events are searched for neighbours. */
const EVENTS_AHEAD = 10_000;
const MINUTE = 60_000;
/** The time within which a user's events could be taken for the same stored one. */
const NEIGHBOUR_GAP = 2 * MINUTE;

/** Reports whether the whole minutes of a request stand for their minutes. @param {Timing[]} entries */
function showMinutes(entries) {
  const times = [...new Set(entries.map(({ at }) => at))];
  const minutes = times.filter((at) => at % MINUTE === 0).length;
  return entries.some(({ isMinute }) => isMinute) || (minutes >= 3 && 4 * minutes >= times.length);
}

/**
 * Returns the groups of neighbours among one user's events. It divides a group that no request can hold.
 * @template {Timing} E @param {E[]} entries
 */
function neighbours(entries) {
  const sorted = entries.toSorted((a, b) => (a.at || 0) - (b.at || 0));
  /** @type {E[][]} */
  const groups = [];
  sorted.forEach((entry, i) => {
    const last = groups.at(-1);
    if (last && last.length < MAX_REQUEST && entry.at - sorted[i - 1].at < NEIGHBOUR_GAP) last.push(entry);
    else groups.push([entry]);
  });
  return groups;
}

/**
 * Divides events into requests, and yields the entries and the headers of each. Each step takes a request's worth of
 * events, and their later neighbours join them.
 * @template {Entry & Timing} E
 * @param {import("./sequence.js").Many<E>} events
 * @returns {AsyncGenerator<{entries: E[], headers: Record<string, string>}>}
 */
export async function* inRequests(events) {
  /** @type {E[][]} the events of each step that has been read and not taken */
  const ahead = [];
  /** @type {Map<string, E[]>} each user's events that are in no request yet */
  const unsent = new Map();
  let groups = 0;
  let inMinutes = false;

  /** Takes a user's groups that have one of the due events. @param {string} user @param {Set<E>} due */
  function take(user, due) {
    const taken = neighbours(unsent.get(user) ?? []).filter((group) => group.some((entry) => due.has(entry)));
    for (const group of taken) {
      groups++;
      for (const entry of group) entry.group = groups;
    }
    const left = unsent.get(user)?.filter(({ group }) => !group) ?? [];
    if (left.length > 0) unsent.set(user, left);
    else unsent.delete(user);
    return taken;
  }

  function* nextStep() {
    const due = new Set(ahead.shift());
    const users = new Set([...due].map(({ user }) => user));
    /** @type {E[][]} */
    const requests = [];
    for (const group of [...users].flatMap((user) => take(user, due))) {
      const last = requests.at(-1);
      if (last && last.length + group.length <= MAX_REQUEST) last.push(...group);
      else requests.push(group);
    }
    for (const entries of requests) {
      inMinutes ||= showMinutes(entries); // for the rest of the list too
      /** @type {Record<string, string>} */
      const headers = inMinutes ? { "Mir-Precision": "minute" } : {};
      yield { entries: entries.sort((a, b) => a.line - b.line), headers };
    }
  }

  for await (const entries of inParts(events, MAX_REQUEST)) {
    ahead.push(entries);
    for (const entry of entries) {
      if (!unsent.get(entry.user)?.push(entry)) unsent.set(entry.user, [entry]);
    }
    if (ahead.length * MAX_REQUEST > EVENTS_AHEAD) yield* nextStep();
  }
  while (ahead.length > 0) yield* nextStep();
}

/** Reports whether the node has put an entry off. @param {Entry} entry */
export const isPutOff = ({ result }) => result?.status === 429 || result?.status === 503;

/**
 * Reports whether a result can be a node's word about an entry.
 * @param {BatchItem | undefined} result @param {Entry} entry
 */
function isAbout(result, { claimId }) {
  if (!result || !(result.status >= 200)) return false;
  if (result.status >= 300) return !result.claimId;
  return claimId ? result.claimId === claimId : Boolean(result.claimId);
}

/**
 * Makes one attempt to send the entries that have no result or have been put off, and enters their results. The others
 * of their groups go along, and keep their first results. If the node puts some off, it throws an error with the member
 * `progress`, so that `repeat` can call it again.
 * @template {Entry} E
 * @param {E[]} entries of one request
 * @param {(entries: E[]) => Promise<{answer: {results?: BatchItem[]} | undefined, headers: Headers}>} post
 * @param {(result: BatchItem, headers: Headers) => Error} errorOf explains why an entry was put off
 */
export async function sendWaiting(entries, post, errorOf) {
  const waiting = new Set(entries.filter((entry) => !entry.result || isPutOff(entry)));
  if (waiting.size === 0) return;
  const groups = new Set([...waiting].flatMap(({ group }) => group ?? []));
  const sent = entries.filter((entry) => waiting.has(entry) || groups.has(entry.group ?? NaN));
  const { answer, headers } = await post(sent);
  const results = answer?.results;
  if (results?.length !== sent.length || !sent.every((entry, i) => isAbout(results[i], entry))) {
    throw new Error("something other than a node answered: the answer does not have the results of this list");
  }
  sent.forEach((entry, i) => {
    if (waiting.has(entry)) entry.result = results[i];
  });
  const later = sent.filter(isPutOff);
  const reason = later[0]?.result;
  if (reason) throw Object.assign(errorOf(reason, headers), { progress: later.length < waiting.size });
}
