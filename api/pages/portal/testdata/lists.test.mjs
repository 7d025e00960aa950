// Reads each vector of package eventlist with the choices that its options stand for in the portal.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { inRequests } from "../../js/batches.js";
import { clockColumn, proposeColumns } from "../js/listcolumns.js";
import { eventReader, lacksSeconds } from "../js/listrules.js";
import { Fault } from "../js/listtimes.js";
import { readTable } from "../js/table.js";

const file =
  process.env.VECTORS ?? new URL("../../../../internal/format/eventlist/testdata/vectors.json", import.meta.url);
const vectors = JSON.parse(readFileSync(file, "utf8"));
assert(vectors.length > 0);

for (const { name, text, encoding, options, rows, error, proposal, minutes } of vectors) {
  test(name, () => {
    const bytes = Buffer.from(text.join(""), encoding ?? "utf8");
    if (error && error !== "status" && !proposal) return assert.throws(() => readTable(bytes), { message: error });
    const table = readTable(bytes);
    const { names } = table;
    const proposed = proposeColumns(names);
    if (proposal) {
      return assert.deepEqual([proposed.product, names[proposed.user], names[proposed.time]], proposal);
    }
    const column = (role, otherwise) => (options.columns?.[role] ? names.indexOf(options.columns[role]) : otherwise);
    const where = (options.where ?? []).map((entry) => entry.split("="));
    const columnsWith = (wanted) => where.filter(([, value]) => value === wanted).map(([name]) => names.indexOf(name));
    const filters = where.filter(([, value]) => value !== "" && value !== "*");
    const statuses = (options.statuses ?? []).map((entry) => entry.split("="));
    const status = column("status", proposed.choices[0]);
    const chosen = filters.map(([name, value]) => ({ column: names.indexOf(name), values: [value] }));
    if (error || rows.some((row) => row.endsWith(" status"))) {
      // The portal always asks about these columns.
      const decided = [...chosen.map(({ column }) => column), statuses.length > 0 ? status : -1];
      return assert(proposed.choices.some((column) => !decided.includes(column)));
    }
    const time = column("timestamp", proposed.time);
    const choices = {
      ...options,
      user: column("user", proposed.user),
      time,
      clock: column("time-of-day", clockColumn(names, time)),
      id: column("id", proposed.id),
      type: options.type ?? proposed.type,
      filters: chosen,
      accepted: options.anyStatus ? [...names.keys()] : columnsWith("*"),
      capitals: options.realIds,
      ignoreZone: options.columns?.zone === "",
    };
    // The portal sends one status at a time.
    const readers = statuses.map(([value, type]) =>
      eventReader(table, {
        ...choices,
        type: type ?? choices.type,
        filters: [...chosen, { column: status, values: [value] }],
      }),
    );
    if (readers.length === 0) readers.push(eventReader(table, choices));
    const outcome = (row, read) => {
      try {
        return Object.values(read(row)).join(" ");
      } catch (fault) {
        // The portal leaves marked rows out without being told to.
        if (fault instanceof Fault) return columnsWith("").includes(fault.column) ? "unchosen" : fault.message;
        throw fault;
      }
    };
    const got = table.rows.map((row) => {
      const outcomes = readers.map((read) => outcome(row, read));
      return `${row.line} ${outcomes.find((text) => text !== "unchosen") ?? "unchosen"}`;
    });
    assert.deepEqual(got, rows);
    const lacking = table.rows.filter(({ cells }) => lacksSeconds(cells, choices)).map(({ line }) => line);
    if (minutes) assert.deepEqual(lacking, minutes);
  });
}

const entry = (line, user, seconds) => ({ line, user, at: 1e12 + 20e3 + seconds * 1e3, isMinute: false });

async function requestsFor(entries) {
  const requests = [];
  for await (const request of inRequests(entries)) requests.push(request);
  return requests;
}

test("neighbours share a request, and every row is sent once", async () => {
  const rows = Array.from({ length: 12_000 }, (_, line) => entry(line, `u${line % 7}`, line * 200));
  rows[999] = entry(999, "ann", 0);
  rows[1000] = entry(1000, "ann", 119);
  rows[9000] = entry(9000, "ann", 200);
  rows[9500] = entry(9500, "ann", 320);
  for (let line = 3000; line < 4500; line++) rows[line] = entry(line, "chat", line);
  const requests = (await requestsFor(rows)).map(({ entries }) => entries);
  assert.deepEqual(
    requests.flatMap((entries) => entries.map(({ line }) => line)).sort((a, b) => a - b),
    [...rows.keys()],
  );
  assert(requests.every(({ length }) => length > 0 && length <= 1000));
  const isAnn = ({ user }) => user === "ann";
  const ann = requests.find((entries) => entries.some(isAnn)).filter(isAnn);
  assert.deepEqual(
    ann.map(({ line, group }) => [line, group]),
    [999, 1000, 9000].map((line) => [line, ann[0].group]),
  );
});

test("minutes need evidence", async () => {
  const inMinutes = async (entries) => (await requestsFor(entries))[0].headers["Mir-Precision"] === "minute";
  const shows = (...seconds) => inMinutes(seconds.map((second, line) => entry(line, "ann", second)));
  assert(await shows(0, 60, 120, 1, 2, 3, 4, 5, 6, 7, 8, 9));
  assert(!(await shows(0, 60, 120, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10)));
  assert(!(await shows(0, 60, 60)));
  assert(await inMinutes([{ ...entry(1, "ann", 0), isMinute: true }]));
});
