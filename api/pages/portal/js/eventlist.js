// The form in which a shop says how its export becomes events, and sees what would be sent.
import { element as make, reason } from "../../js/dom.js";
import { nameOf } from "../../js/files.js";
import { element, nodeTime, text } from "./common.js";
import { clockColumn, orderColumn, proposeColumns } from "./listcolumns.js";
import { groupFilter, groupsArea, showGroups, unticked } from "./listgroups.js";
import { recallChoices, rememberChoices, runOfUpload } from "./listmemory.js";
import { cellAt, eventReader, lacksSeconds, rowChooser } from "./listrules.js";
import { Fault, orderOf } from "./listtimes.js";
import { readTable } from "./table.js";

const MAX_MIB = 32;
const PREVIEWED = 5000;
const MAX_VALUES = 100;
const MAX_LINES = 50;
/** How far a time may be in the future, in milliseconds. */
const SKEW = 300_000;
/** The value with which a further filter takes all rows. No cell has it, since cells are trimmed. */
const EVERY = " ";

/** The boxes that confirm doubtful values, and the reasons for which each is shown. */
const confirmations = {
  realIds: ["placeholder"],
  capitals: ["capitals"],
  formattedIds: ["formatted"],
  earlyDates: ["early"],
  ignoreZone: ["zones", "zone"],
};

export const form = element("#list", HTMLFormElement);
/** @param {string} name */
const select = (name) => element(`[name=${name}]`, HTMLSelectElement, form);
/** @param {string} name */
const box = (name) => element(`[name=${name}]`, HTMLInputElement, form);
/** Returns the position of the column that is chosen in a field, or -1. @param {string} name */
const columnIn = (name) => Number(select(name).value || -1);

/** @type {import("./table.js").Table & {name: string, product: string}} */
let table;

/** Returns the text of an error for people. @param {unknown} error */
const explain = (error) =>
  error instanceof Fault ? text(`do.fault.${error.message}`, table?.names[error.column]) : reason(error);

/** The lines that are left out, by reason. */
class Refusals {
  count = 0;
  /** @type {Map<string, number[]>} */
  lines = new Map();
  /** The reasons of the faults among them. */
  faults = new Set();

  /** @param {number} line @param {unknown} error */
  add(line, error) {
    this.count++;
    if (error instanceof Fault) this.faults.add(error.message);
    const why = explain(error);
    if (!this.lines.get(why)?.push(line)) this.lines.set(why, [line]);
  }

  show() {
    const items = [...this.lines].map(([why, lines]) => {
      const numbers = lines.slice(0, MAX_LINES).join(", ") + (lines.length > MAX_LINES ? ", …" : "");
      return make("li", "", make("div", "", why, make("small", "", text("do.list.lines", lines.length, numbers))));
    });
    element("#refused").replaceChildren(...items);
  }
}

const acceptBoxes = () => [...element("#accepted").querySelectorAll("input")];

/** Adds a box for each column that keeps rows from being sent as purchases. @param {Set<number>} columns */
function offerToAccept(columns) {
  for (const column of columns) {
    if (acceptBoxes().some(({ value }) => Number(value) === column)) continue;
    const field = Object.assign(make("input", ""), { type: "checkbox", value: String(column) });
    element("#accepted").append(make("label", "tick", field, text("do.list.accept", table.names[column])));
  }
}

/** Returns what is chosen in the form. @returns {import("./listrules.js").Choices} */
function choices() {
  const filters = [...element("#filters").querySelectorAll("select")]
    .filter(({ value }) => value !== EVERY)
    .map(({ dataset, value }) => ({ column: Number(dataset.column), values: [value] }));
  if (columnIn("filter") >= 0) filters.push({ column: columnIn("filter"), values: [select("value").value] });
  const type = select("type").value;
  return {
    ...Object.fromEntries(Object.keys(confirmations).map((name) => [name, box(name).checked])),
    user: columnIn("user"),
    time: columnIn("time"),
    clock: columnIn("clock"),
    id: columnIn("ownId"),
    type: /^\d+$/.test(type) ? Number(type) : type,
    filters,
    accepted: acceptBoxes().flatMap(({ checked, value }) => (checked ? [Number(value)] : [])),
    timeZone: select("zone").value,
    dateOrder: select("order").disabled ? "" : select("order").value,
    whole: true, // the form cannot be sent until a doubtful last line is confirmed
  };
}

/** Remembers the choices, and returns the list's name and run. A retry of the same upload continues that run. */
export async function beginUpload() {
  const { name, names, rows } = table;
  document.querySelector("#runs ~ .message")?.replaceChildren(); // it is about an earlier list
  const run = await runOfUpload([form.dataset.account, name, names, rows, choices(), unticked()]);
  rememberChoices(names, new FormData(form), run.id);
  return { name, ...run };
}

/** Returns the table's rows, and a function that makes an event of a row or records why it is none. */
export function listReader() {
  const chosen = choices();
  const eventOf = eventReader(table, chosen);
  const numbered = chosen.id < 0 ? orderColumn(table.names) : -1;
  const domain = table.names.findIndex((name) => /^domain$/i.test(name));
  const own = element("[data-domain]").dataset.domain;
  const refusals = new Refusals();
  const counts = { unchosen: 0 };
  /** @type {Map<string, string>} the events so far, with their orders' numbers */
  const seen = new Map();
  const inLeftGroup = groupFilter();

  /** Adds the checks that need the whole list or the node. @param {import("./table.js").Row} row */
  function checked(row) {
    if (inLeftGroup(row.cells)) throw new Fault("unchosen");
    const event = eventOf(row);
    const id = event.userExternalId;
    if (![own, ""].includes(cellAt(row.cells, domain).toLowerCase())) throw new Fault("domain");
    if (id !== id.normalize()) throw new Fault("spelling");
    if (Date.parse(event.occurredAt) > +nodeTime() + SKEW) throw new Fault("future");
    if (!event.eventType.includes(".")) throw new Fault("type");
    const [identity, number] = [JSON.stringify(event), cellAt(row.cells, numbered)];
    if (seen.has(identity)) throw seen.get(identity) === number ? new Fault("twice") : new Fault("orders", numbered);
    seen.set(identity, number);
    return event;
  }

  /** @param {import("./table.js").Row} row */
  function read(row) {
    try {
      return [{ line: row.line, event: checked(row), isMinute: lacksSeconds(row.cells, chosen) }];
    } catch (error) {
      if (error instanceof Fault && error.message === "unchosen") counts.unchosen++;
      else refusals.add(row.line, error);
      return [];
    }
  }
  return { rows: table.rows, read, refusals, counts };
}

/** Shows a field only if it is needed. @param {HTMLInputElement | HTMLSelectElement} field @param {unknown} needed */
function askFor(field, needed) {
  field.disabled = !needed;
  field.parentElement?.toggleAttribute("hidden", !needed);
}

/** Asks the questions that the chosen columns raise. */
function askQuestions() {
  const times = table.rows.map(({ cells }) => cellAt(cells, columnIn("time")));
  const orders = new Set(times.map(orderOf));
  askFor(select("value"), select("filter").value);
  askFor(select("order"), orders.has("unknown") && orders.has("day-first") === orders.has("month-first"));
  askFor(
    select("clock"),
    times.some((time) => /^[^:]*\d[-/., ][^:]*\d$/.test(time)),
  );
  const { user, time, clock, type, id, filters } = choices();
  const read = [user, time, clock, type, id, ...filters.map(({ column }) => column)];
  askFor(box("whole"), table.open && read.includes(table.names.length - 1));
}

/** Shows the groups among all the chosen rows, however many the preview checks. */
function surveyRows() {
  const chosen = choices();
  const choose = rowChooser(table.names, chosen);
  const marking = new Set();
  const rows = table.rows.flatMap(({ cells }) => {
    try {
      choose(cells);
      return [cells];
    } catch (error) {
      if (!(error instanceof Fault)) throw error;
      if (error.column >= 0) marking.add(error.column);
      return [];
    }
  });
  const { user, time, clock, type, id, filters } = chosen;
  showGroups(table.names, rows, [user, time, clock, Number(type), id, ...filters.map(({ column }) => column)]);
  offerToAccept(marking);
}

/** @param {Event} [change] */
function preview(change) {
  const shown = element("#preview");
  askQuestions();
  shown.replaceChildren(make("p", "", text("do.list.rows", table.name, table.rows.length)));
  if (table.product) shown.append(make("p", "", text("do.list.product", table.product)));
  if (form.querySelector("select:invalid")) return;
  // Ticking a group changes no count, and its box must keep the focus.
  if (!change?.composedPath().includes(groupsArea)) surveyRows();
  const { rows, read, refusals, counts } = listReader();
  const checked = [...new Set([...rows.slice(0, PREVIEWED - 1), ...rows.slice(-1)])];
  const events = checked.flatMap(read);
  const lines = [...new Set([...events.slice(0, 2), ...events.slice(-1)])].map(({ line, event }) =>
    text("do.list.line", line, Object.values(event).join("  ")),
  );
  const summary = text("do.list.checked", checked.length, events.length, counts.unchosen, refusals.count);
  shown.append(make("pre", "", [summary, ...lines].join("\n")));
  refusals.show();
  for (const [name, reasons] of Object.entries(confirmations)) {
    const doubted = reasons.some((why) => refusals.faults.has(why)) && (name !== "ignoreZone" || select("zone").value);
    askFor(box(name), box(name).checked || doubted);
  }
}

const none = () => new Option(text("do.choose"), "");

/** Returns an option for each value in a column. @param {number} column */
function valuesOf(column) {
  const values = [...new Set(table.rows.map(({ cells }) => cellAt(cells, column)))].filter(Boolean);
  return values.slice(0, MAX_VALUES).map((value) => new Option(value, value));
}

const listValues = () => select("value").replaceChildren(none(), ...valuesOf(columnIn("filter")));

function proposeClock() {
  const column = clockColumn(table.names, columnIn("time"));
  select("clock").value = column < 0 ? "" : String(column);
}

/** Returns the field for a further column that decides what a row means, if its values differ. @param {number} column */
function furtherFilter(column) {
  const values = valuesOf(column);
  const field = document.createElement("select");
  field.required = true;
  field.dataset.column = String(column);
  field.append(none(), ...values, new Option(text("do.list.every"), EVERY));
  return values.length > 1 ? [make("label", "", `${text("do.list.only", table.names[column])} `, field)] : [];
}

/** Shows the form for a file. Errors are for people. @param {File[]} files */
export async function open([file, ...more]) {
  form.hidden = true;
  for (const area of ["#refused", "#groups", "#accepted"]) element(area).replaceChildren();
  if (!file || more.length > 0 || file.size > MAX_MIB << 20) throw new Error(text("do.list.large", MAX_MIB));
  try {
    table = { ...readTable(new Uint8Array(await file.arrayBuffer())), name: nameOf(file), product: "" };
  } catch (error) {
    throw new Error(explain(error));
  }
  const { product, user, time, type, id, choices: deciding } = proposeColumns(table.names);
  table.product = product;
  for (const [field, proposed] of Object.entries({ user, time, type, ownId: id, clock: -1, filter: deciding[0] })) {
    const options = table.names.map((name, i) => new Option(name, String(i), false, i === proposed));
    const unchosen = { filter: "do.list.every", ownId: "do.list.noid" }[field] ?? "do.choose";
    select(field).replaceChildren(new Option(text(unchosen), ""), ...options);
    select(field).value = proposed >= 0 ? String(proposed) : "";
  }
  const types = [...element("#types", HTMLDataListElement).options];
  select("type").append(...types.map(({ value }) => new Option(text("do.list.all", value), value)));
  element("#filters").replaceChildren(...deciding.slice(1).flatMap(furtherFilter));
  const before = recallChoices(table.names);
  for (const name of ["user", "time", "ownId", "zone"]) select(name).value = before[name] ?? select(name).value;
  proposeClock();
  select("clock").value = before.clock ?? select("clock").value;
  select("order").value = ["day-first", "month-first"].includes(before.order) ? before.order : "";
  for (const name of ["whole", ...Object.keys(confirmations)]) {
    box(name).checked = false;
    askFor(box(name), false);
  }
  form.hidden = false;
  listValues();
  preview();
}

select("filter").addEventListener("change", listValues);
select("time").addEventListener("change", proposeClock);
form.addEventListener("change", preview);
document.addEventListener("list-undone", (event) => {
  if (event instanceof CustomEvent && event.detail) {
    select("zone").value = "";
    select("order").value = "";
  }
  element("#progress + .message").textContent = ""; // it counts events that may be gone
  if (!form.hidden) preview();
});
const zones = [Intl.DateTimeFormat().resolvedOptions().timeZone, "UTC", ...Intl.supportedValuesOf("timeZone")];
const places = new Set(zones.filter((zone) => zone === "UTC" || zone.includes("/")));
select("zone").append(none(), ...[...places].map((zone) => new Option(zone)));
