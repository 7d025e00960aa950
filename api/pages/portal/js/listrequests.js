// Divides a list into requests. A user's events that are close in time stay together, so that the node can tell
// them apart. Go's client.SendEvents does the same.

/**
 * @typedef {object} Entry
 * @property {number} line
 * @property {{userExternalId: string, occurredAt: string}} event
 * @property {boolean} isMinute its time is written without seconds
 * @property {number} [group] is the same for neighbours in one request
 */

/** How many rows make one step of the progress. */
const STEP = 200;
const MAX_REQUEST = 1000;
const ROWS_AHEAD = 10_000;
/** The time within which a user's events could be taken for the same stored one, in milliseconds. */
const NEIGHBOUR_GAP = 120_000;

/** Reports whether the whole minutes of a request stand for their minutes. @param {Entry[]} entries */
export function showMinutes(entries) {
  const times = [...new Set(entries.map(({ event }) => event.occurredAt))];
  const minutes = times.filter((time) => time.endsWith(":00Z")).length;
  return entries.some(({ isMinute }) => isMinute) || (minutes >= 3 && 4 * minutes >= times.length);
}

/**
 * Returns the groups of neighbours among one user's events. It divides a group that no request can hold.
 * @param {Entry[]} entries
 */
function neighbours(entries) {
  const timed = entries.map((entry) => ({ entry, at: Date.parse(entry.event.occurredAt) })).sort((a, b) => a.at - b.at);
  /** @type {Entry[][]} */
  const groups = [];
  timed.forEach(({ entry, at }, i) => {
    const last = groups.at(-1);
    if (last && last.length < MAX_REQUEST && at - timed[i - 1].at < NEIGHBOUR_GAP) last.push(entry);
    else groups.push([entry]);
  });
  return groups;
}

/**
 * Returns the steps of an upload, which must be called in order. Each reads further rows, and returns its requests.
 * @template Row
 * @param {Row[]} rows
 * @param {(row: Row) => Entry[]} read returns a row's event, if it has one
 * @returns {(() => Entry[][])[]}
 */
export function inRequests(rows, read) {
  /** @type {Entry[][]} the events of each step that has been read and not taken */
  const ahead = [];
  /** @type {Map<string, Entry[]>} each user's events that are in no request yet */
  const unsent = new Map();
  let readRows = 0;
  let groups = 0;

  function readAhead() {
    for (; readRows < rows.length && ahead.length * STEP <= ROWS_AHEAD; readRows += STEP) {
      const entries = rows.slice(readRows, readRows + STEP).flatMap(read);
      ahead.push(entries);
      for (const entry of entries) {
        const user = entry.event.userExternalId;
        if (!unsent.get(user)?.push(entry)) unsent.set(user, [entry]);
      }
    }
  }

  /** Takes a user's groups that have one of the due events. @param {string} user @param {Set<Entry>} due */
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

  function step() {
    readAhead();
    const due = new Set(ahead.shift());
    const users = new Set([...due].map(({ event }) => event.userExternalId));
    /** @type {Entry[][]} */
    const requests = [];
    for (const group of [...users].flatMap((user) => take(user, due))) {
      const last = requests.at(-1);
      if (last && last.length + group.length <= MAX_REQUEST) last.push(...group);
      else requests.push(group);
    }
    return requests.map((entries) => entries.sort((a, b) => a.line - b.line));
  }
  return Array.from({ length: Math.ceil(rows.length / STEP) }, () => step);
}
