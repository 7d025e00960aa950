// The form in which a shop says how its export becomes events, and sees what would be sent.
import { element as make, reason } from "../../js/dom.js";
import { nameOf, textOf } from "../../js/files.js";
import { element, issuer, nodeTime, text } from "./common.js";
import { readTable, timeReader, unorderedDate } from "./table.js";

const MAX_MIB = 32, PREVIEWED = 5000, MAX_VALUES = 100, SKEW = 300_000;
export const form = element("#list", HTMLFormElement);
/** @param {string} name */
const select = (name) => element(`[name=${name}]`, HTMLSelectElement, form);
const usualNames = {
  user: /^(external)?user(external)?(id)?$/, time: /^(time(stamp)?|occurredat)$/, type: /^(event|(event|claim)?type)$/, filter: /statu[st]/,
};

/** @type {ReturnType<typeof readTable> & {name: string}} */
let table;

// The same export must become the same events next time.
const choicesKey = () => `mir-columns:${issuer}:${table.names}`;
export const remember = () => localStorage.setItem(choicesKey(), JSON.stringify(Object.fromEntries(new FormData(form))));

/** The lines that are left out, by reason. */
class Refusals {
  count = 0;
  /** @type {Map<string, number[]>} */
  lines = new Map();

  /** @param {number} line @param {unknown} error */
  add(line, error) {
    this.count++;
    if (!this.lines.get(reason(error))?.push(line)) this.lines.set(reason(error), [line]);
  }

  show() {
    element("#refused").replaceChildren(...[...this.lines].map(([why, lines]) => make("li", "", make("div", "", why,
      make("small", "", text("do.list.lines", lines.length, lines.slice(0, 50).join(", ") + (lines.length > 50 ? ", …" : "")))))));
  }
}

/** Refuses an ID that would become another person's. @param {string} id @param {Map<string, string>} addresses of earlier rows */
function checkID(id, addresses) {
  if (/^(0*|guest)$/i.test(id)) throw new Error(text("do.row.guest"));
  if (id.includes("\ufffd")) throw new Error(text("do.row.encoding"));
  if (/^['"=‘“„]|\p{Cf}|[^\S ]/u.test(id)) throw new Error(text("do.row.id"));
  if (id !== id.normalize() || (addresses.get(id.toLowerCase()) ?? id) !== id) {
    throw new Error(text("do.row.spelling"));
  }
  if (id.includes("@")) addresses.set(id.toLowerCase(), id);
}

/** Returns the rows that are chosen now, and what makes an event of each, or takes down why not. */
export function listReader() {
  const [user, time, type, filter, value, order, zone] = ["user", "time", "type", "filter", "value", "order", "zone"].map((name) => select(name).value);
  const { names } = table, domain = names.findIndex((name) => /^domain$/i.test(name)), own = element("[data-domain]").dataset.domain;
  const timeOf = timeReader(zone), seen = new Set(), addresses = new Map(), refusals = new Refusals();
  /** @param {string[]} cells */
  function eventOf(cells) {
    if (cells.length <= names.findLastIndex(Boolean) || cells.slice(names.length).some(Boolean)) throw new Error(text("do.row.cells"));
    if (cells[domain] && cells[domain].toLowerCase() !== own) throw new Error(text("do.row.domain"));
    const event = {
      userExternalId: cells[Number(user)], eventType: cells[Number(type)] ?? type, occurredAt: timeOf(cells[Number(time)].replace(unorderedDate, order)),
    };
    checkID(event.userExternalId, addresses);
    if (Date.parse(event.occurredAt) > +nodeTime() + SKEW) throw new Error(text("do.row.future"));
    if (!event.eventType.includes(".")) throw new Error(text("do.row.type"));
    if (seen.size === seen.add(JSON.stringify(event)).size) throw new Error(text("do.row.twice"));
    return event;
  }
  /** @param {import("./table.js").Row} row */
  function read({ line, cells }) {
    try {
      return [{ line, event: eventOf(cells) }];
    } catch (error) {
      refusals.add(line, error);
      return [];
    }
  }
  return { rows: table.rows.filter(({ cells }) => !filter || cells[Number(filter)] === value), read, refusals };
}

/** @param {HTMLInputElement | HTMLSelectElement} field @param {unknown} needed */
const askFor = (field, needed) => field.parentElement?.toggleAttribute("hidden", (field.disabled = !needed));

function preview() {
  const box = element("#preview"), time = select("time").value, last = String(table.names.length - 1);
  askFor(select("value"), select("filter").value);
  askFor(select("order"), time && table.rows.some(({ cells }) => unorderedDate.test(cells[Number(time)])));
  askFor(element("[name=whole]", HTMLInputElement), table.open && [select("user").value, time].includes(last));
  box.replaceChildren(make("p", "", text("do.list.rows", table.name, table.rows.length)));
  if (form.querySelector("select:invalid")) return;
  const { rows, read, refusals } = listReader(), checked = [...new Set([...rows.slice(0, PREVIEWED - 1), ...rows.slice(-1)])], events = checked.flatMap(read);
  const lines = [...new Set([...events.slice(0, 2), ...events.slice(-1)])].map(({ line, event }) => text("do.list.line", line, Object.values(event).join("  ")));
  box.append(make("pre", "", [text("do.list.checked", rows.length, checked.length, refusals.count), ...lines].join("\n")));
  refusals.show();
}

const none = () => new Option(text("do.choose"), "");

function listValues() {
  const column = Number(select("filter").value), values = [...new Set(table.rows.map(({ cells }) => cells[column]))].filter(Boolean);
  select("value").replaceChildren(none(), ...values.slice(0, MAX_VALUES).map((value) => new Option(value, value)));
}

/** Shows the form for a file. Errors are for people. @param {File[]} files */
export async function open([file, ...more]) {
  form.hidden = true;
  element("#refused").replaceChildren();
  if (!file || more.length > 0 || file.size > MAX_MIB << 20) throw new Error(text("do.list.large", MAX_MIB));
  table = { ...readTable(await textOf(file)), name: nameOf(file) };
  for (const [field, usual] of Object.entries(usualNames)) {
    const options = table.names.map((name, i) => new Option(name, String(i)));
    const found = options.filter((option) => usual.test(option.text.toLowerCase().replace(/[ _-]/g, "")));
    select(field).replaceChildren(field === "filter" ? new Option(text("do.list.every"), "") : none(), ...options);
    if (found.length === 1 || found.length > 1 && field === "filter") found[0].selected = true;
  }
  select("type").append(...[...element("#types", HTMLDataListElement).options].map(({ value }) => new Option(text("do.list.all", value), value)));
  const before = JSON.parse(localStorage.getItem(choicesKey()) ?? "{}");
  for (const name of ["user", "time", "zone", "order"]) select(name).value = before[name] ?? select(name).value;
  form.hidden = element("[name=whole]", HTMLInputElement).checked = false;
  listValues();
  preview();
}

select("filter").addEventListener("change", listValues);
form.addEventListener("change", preview);
const zones = new Set([Intl.DateTimeFormat().resolvedOptions().timeZone, "UTC", ...Intl.supportedValuesOf("timeZone")]);
select("zone").append(none(), ...[...zones].map((zone) => new Option(zone)));
