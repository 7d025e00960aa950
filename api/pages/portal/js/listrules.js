// Turns the rows of a table into events, or says why a row is none. See table.js.
import { amountReader } from "./listamounts.js";
import { orderColumn, plainName } from "./listcolumns.js";
import { markReader } from "./listmarks.js";
import { Fault, looksLikeTime, orderOf, timeReader, zoneOfName } from "./listtimes.js";
import { splitCells } from "./table.js";

/**
 * What a person has chosen about a list. Columns are given by position, with -1 for none.
 * @typedef {object} Choices
 * @property {number} user
 * @property {number} time
 * @property {number} clock the time of day, if `time` has only the date
 * @property {number} id the shop's own ID of each event
 * @property {number | string} type a column, or the type of all events
 * @property {{column: number, values: string[]}[]} filters a row must have one of the values in each column
 * @property {number[]} [accepted] columns whose marks and negative amounts do not count
 * @property {string} [timeZone]
 * @property {string} [dateOrder] "day-first" or "month-first"
 * @property {boolean} [ignoreZone] the zones that the list states are not those of its times
 * @property {boolean} [realIds] IDs such as NA belong to users
 * @property {boolean} [capitals] addresses that differ only in capitals belong to different users
 * @property {boolean} [formattedIds] IDs such as 4,711 really contain their separators
 * @property {boolean} [earlyDates] events really happened before March 1970
 * @property {boolean} [whole] the last line is complete although it has no line break
 */

/** @param {string[]} patterns @param {string} [flags] */
const anyOf = (patterns, flags = "") => new RegExp(`^(?:${patterns.join("|")})$`, `u${flags}`);

const guest = anyOf(
  [
    "[-–—_.,;? 0]*|-1|(guest|gast)([ _-]?(user|customer|kunde|order|bestellung))?|invité|invitado|ospite",
    "anonym(ous|e|o)?([ _-]?user)?|unknown|unbekannt|'[-–—]+",
    String.raw`[(\[<](none|deleted|removed|redacted|blank|empty|leer|not set|unknown|guest)[)\]>]`,
    String.raw`(deleted|removed|redacted|anonymous|guest)@[a-z.]+\.invalid`,
  ],
  "i",
);
/** Matches an ID with hidden characters, but not base64 that is padded with asterisks. */
const masked = /^(?![\w+/-]{22,}\*\*$)(.*[*＊∗•●]{2}|[*＊∗•● ]+$)/s;
const missing = anyOf([String.raw`NULL|null|[(<](NULL|null)[)>]|\\N|None|nil|NaN|<NA>|N/A|n/a|undefined`]);
const damaged = anyOf([
  String.raw`\[object Object\]`,
  String.raw`#\p{Lu}/\p{Lu}|#NV|#[¡¿]?\p{Lu}[\p{Lu}\d/_]*\s?[!?]|#{3,}|Err:\d{3}`,
  String.raw`\d+([.,]\d{3})*[.,]0{1,2}|\d([.,]\d+)?[Ee]\+\d{2,3}|\d[.,]\d+[Ee]\d\d?`,
  String.raw`["“”„«»].*["“”«»]|'.*'|'\S*\d\S*|=.*`,
  String.raw`.*[\u00ad\u200b\u200e\u200f\u202a-\u202e\u2060-\u2064\u2066-\u2069\ufeff].*`,
]);
const placeholder = /^(NA|N\.A\.|n\.a\.|k\. ?A\.|nan|NaT|none|NONE)$/;
const placeholderWord = /^(true|false|falsch|faux|deleted)$/i;
const groupedNumber = /^[1-9]\d{0,2}(([,.'’ \u00a0\u202f]\d{3})+|(,\d\d)+,\d{3})([.,]\d\d)?$/;
const totalName = anyOf(
  [
    String.raw`((grand |sub)?totals?|sum|(gesamt|end|zwischen)?summen?|gesamt(betrag|ergebnis)?)\s*:?`,
    String.raw`(insgesamt|ergebnis|(sous-)?total|somme|totale|suma|totaal)\s*:?`,
  ],
  "i",
);
/** Matches two cells, joined by a comma, that look like the halves of an amount or a name. */
const splitText = /^(\D{0,4}\d{1,3},\d{3}(\.\d+)?|\D{0,4}[\d.]+,\d\d\D{0,4}|\S.*, \S.*)$/;
const zoneName = /^(timezone|tz|zeitzone|fuseauhoraire|zonahoraria|utcoffset)$/;

/** Returns a cell without the white space around it. @param {string[] | undefined} cells @param {number} column */
export const cellAt = (cells, column) => cells?.[column]?.trim() ?? "";

/** @param {string} id @param {Choices} choices */
function checkUser(id, choices) {
  if (missing.test(id) || (damaged.test(id) && !/^'[-–—]+$/.test(id))) throw new Fault("id");
  if (guest.test(id) || masked.test(id)) throw new Fault("guest");
  if (!choices.realIds && (placeholder.test(id) || placeholderWord.test(id))) throw new Fault("placeholder");
  if (!choices.formattedIds && groupedNumber.test(id)) throw new Fault("formatted");
}

/** Returns the member with an event's own ID, or nothing for a missing value. @param {string} cell */
function ownId(cell) {
  if (damaged.test(cell)) throw new Fault("eventid");
  return cell && !missing.test(cell) ? { eventExternalId: cell } : {};
}

/** Reports whether a row's time is written without seconds. @param {string[]} cells @param {Choices} choices */
export const lacksSeconds = (cells, { time, clock }) =>
  /^[^:]*:\d\d[^:]/.test(`${cellAt(cells, time)} ${cellAt(cells, clock)} `);

const purchase = /^(mir\.)?transaction\.(completed|fulfilled)$/;

/**
 * Returns a function that chooses a row by its cells. It returns the row's user and type, or throws a
 * Fault. It is quick, because it does not read the time.
 * @param {string[]} names
 * @param {Choices} choices
 */
export function rowChooser(names, choices) {
  const { user, time, clock, type, filters, accepted = [] } = choices;
  const details = [...names.keys()].filter(
    (column) => ![user, time, clock].includes(column) && !zoneName.test(plainName(names[column])),
  );
  const decided = [...accepted, ...filters.map(({ column }) => column)];
  const amounts = amountReader(names, details);
  const markIn = markReader(names, details, decided);

  return (/** @type {string[]} */ cells) => {
    const at = (/** @type {number} */ column) => cellAt(cells, column);
    for (const { column, values } of filters) {
      if (!values.some((value) => value.toLowerCase() === at(column).toLowerCase())) throw new Fault("unchosen");
    }
    const eventType = typeof type === "number" ? at(type) : type;
    const bought = purchase.test(eventType);
    const negative = bought ? amounts.negativeIn(at) : -1;
    if (negative >= 0 && !decided.includes(negative)) throw new Fault("negative", negative);
    checkUser(at(user), choices);
    const marked = bought ? markIn(at) : -1;
    if (marked >= 0) throw new Fault("marked", marked);
    if (!at(time) && bought && amounts.isFree(at)) throw new Fault("free");
    if (!eventType || !at(time)) throw new Fault("empty");
    return { userExternalId: at(user), eventType };
  };
}

/**
 * Returns a function that makes an event of a row of the table, or throws a Fault.
 * @param {import("./table.js").Table} table
 * @param {Choices} choices
 */
export function eventReader({ names, rows, separator, legacy, open }, choices) {
  const { user, time, clock, type, filters } = choices;
  const plain = names.map(plainName);
  const zone = plain.findIndex((name) => zoneName.test(name));
  const namedZone = zoneOfName(names[time]) || zoneOfName(names[clock] ?? "");
  const own = [user, time, typeof type === "number" ? type : -1, choices.id].filter((column) => column >= 0);
  const read = [...own, clock, choices.ignoreZone ? -1 : zone, ...filters.map(({ column }) => column)];
  const lastRead = Math.max(...read);
  const numbered = Math.max(0, orderColumn(names));
  const order = read.includes(numbered) && numbered !== choices.id ? -1 : numbered;

  // What all the rows show together.
  const proven = new Set();
  const furtherItems = new Set();
  let fewestCells = Number.POSITIVE_INFINITY;
  let above;
  for (const row of rows.filter(({ broken }) => !broken)) {
    const [when, number, id] = [time, order, user].map((column) => cellAt(row.cells, column));
    proven.add(orderOf(when));
    if (when && row.cells.length >= names.length) fewestCells = Math.min(fewestCells, row.cells.length);
    if (!when && number && number === cellAt(above, order) && (!id || id === cellAt(above, user)))
      furtherItems.add(row);
    else above = row.cells;
  }
  proven.delete("");
  proven.delete("unknown");
  const timeOf = timeReader(choices, proven);

  /** Reports whether a row of several lines may really be several rows. @param {string[]} lines */
  const swallows = (lines) =>
    lines.length > 1 &&
    lines.filter((line) => looksLikeTime(cellAt(splitCells(line, separator).cells, time))).length > 1;

  /** @param {string[]} cells */
  function isTotal(cells) {
    const first = cells.findIndex((cell) => cell.trim());
    return totalName.test(cellAt(cells, first)) && !own.some((column) => column > first && cellAt(cells, column));
  }

  /** Reports whether a separator inside a value may have moved the cells after it. @param {string[]} cells */
  function isShifted(cells) {
    if (cells.length <= names.length) return false;
    if (cells.slice(names.length).some((cell) => cell.trim())) return true;
    if (lastRead === time) return false;
    if (fewestCells < cells.length) return true;
    return (
      separator === "," && cells.slice(0, lastRead + 1).some((cell, i) => splitText.test(`${cell},${cells[i + 1]}`))
    );
  }

  /** Throws a Fault if a row's cells cannot be read as an event. @param {import("./table.js").Row} row */
  function check(row) {
    const { cells } = row;
    if (row.broken || swallows(row.lines)) throw new Fault("quote");
    if (isTotal(cells)) throw new Fault("total");
    if (open && !choices.whole && row === rows.at(-1)) throw new Fault("cut");
    if (isShifted(cells)) throw new Fault("cells");
    for (const column of own) {
      const cell = cellAt(cells, column);
      if (column >= cells.length) throw new Fault("cells");
      if (row.stray.includes(column)) throw new Fault("quote");
      const escaped = separator === "\t" && cell.includes("\\") && cell !== "\\N";
      if (escaped || cell.includes("\ufffd") || (legacy && /\P{ASCII}/u.test(cell))) throw new Fault("encoding");
    }
    if (furtherItems.has(row)) throw new Fault("continued");
  }

  const choose = rowChooser(names, choices);
  /** @type {Map<string, string>} addresses in lower case, with their first spelling */
  const addresses = new Map();

  return (/** @type {import("./table.js").Row} */ row) => {
    check(row);
    const at = (/** @type {number} */ column) => cellAt(row.cells, column);
    const { userExternalId: id, eventType } = choose(row.cells);
    const occurredAt = timeOf(at(time), at(clock), namedZone || at(zone), !namedZone && clock < 0);
    if (id.includes("@") && !choices.capitals) {
      if ((addresses.get(id.toLowerCase()) ?? id) !== id) throw new Fault("capitals");
      addresses.set(id.toLowerCase(), id);
    }
    return { userExternalId: id, eventType, occurredAt, ...ownId(at(choices.id)) };
  };
}
