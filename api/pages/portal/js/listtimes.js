// Reads the times of a list, and refuses those that may mean several moments. See table.js.

/** Says why a row is not an event. Its message is a reason, as package eventlist names them. */
export class Fault extends Error {
  /** @param {string} reason @param {number} [column] the column that shows that the row is no purchase */
  constructor(reason, column = -1) {
    super(reason);
    this.column = column;
  }
}

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
/** The first time that needs no confirmation. Earlier ones may be seconds that were taken for milliseconds. */
const EARLIEST = Date.UTC(1970, 2);
const months = "january february march april may june july august september october november december".split(" ");
const weekday = "(?:(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*,? )?";

/** The forms of a date. In the last one, the month may be the day. */
const dateForms = [
  /^(?<year>\d{4})[-/.](?<month>\d\d?)[-/.](?<day>\d\d?)/,
  /^(?<day>\d\d?)\. ?(?<month>\d\d?)\. ?(?<year>\d{4})/,
  new RegExp(String.raw`^${weekday}(?<month>[A-Za-z]{3,9})\.? (?<day>\d\d?),? (?<year>\d{4})`),
  new RegExp(String.raw`^${weekday}(?<day>\d\d?)\.?[ -](?<month>[A-Za-z]{3,9})\.?,?[ -](?<year>\d{4})`),
  /^(?<month>\d\d?)(?<unordered>[/-])(?<day>\d\d?)[/-](?<year>\d{4})/,
];
const timeOfDay = new RegExp(
  String.raw`^(?:[Tt]|,? +(?:at )?)(?<hour>\d\d?):(?<minute>\d\d)(?::(?<second>\d\d)(?:[.,](?<fraction>\d+))?)?` +
    String.raw`(?:\s*(?<half>[AaPp])\.?[Mm]\.?)?` +
    String.raw`\s*(?:(?<offset>[Zz]|UTC|GMT|(?:UTC|GMT)?[+-]\d\d(?::?\d\d)?)|(?<letters>[A-Z]{3,5}))?$`,
);
const unixTime = /^\d{10}(\d{3})?$/;
const offsetText = /^(?:Z|UTC|GMT|(?:UTC|GMT)? ?(?<sign>[+-])(?<hours>[01]?\d|2[0-3])(?::?(?<minutes>[0-5]\d))?)$/i;

/** One meaning of each abbreviation, in hours east of UTC. It counts only where the chosen zone agrees. */
const abbreviations = new Map(
  Object.entries({
    ...{ HST: -10, AKST: -9, AKDT: -8, PST: -8, PDT: -7, MST: -7, MDT: -6, CST: -6, CDT: -5, EST: -5, EDT: -4 },
    ...{ WET: 0, WEST: 1, BST: 1, CET: 1, CEST: 2, MEZ: 1, MESZ: 2, EET: 2, EEST: 3 },
    ...{ IST: 5.5, SGT: 8, HKT: 8, JST: 9, AEST: 10, AEDT: 11, NZST: 12, NZDT: 13 },
  }),
);

/** The names that Ruby on Rails gives zones, which Square exports. */
const zoneNames = new Map([
  ["Eastern Time (US & Canada)", "America/New_York"],
  ["Central Time (US & Canada)", "America/Chicago"],
  ["Mountain Time (US & Canada)", "America/Denver"],
  ["Pacific Time (US & Canada)", "America/Los_Angeles"],
  ["Atlantic Time (Canada)", "America/Halifax"],
  ["Arizona", "America/Phoenix"],
  ["Alaska", "America/Juneau"],
  ["Hawaii", "Pacific/Honolulu"],
  ["Edinburgh", "Europe/London"],
  ["Osaka", "Asia/Tokyo"],
  ["Tokyo", "Asia/Tokyo"],
]);
for (const city of ["London", "Dublin", "Paris", "Madrid", "Berlin"]) zoneNames.set(city, `Europe/${city}`);
for (const city of ["Sydney", "Melbourne", "Brisbane", "Adelaide", "Perth"]) zoneNames.set(city, `Australia/${city}`);

/** Returns the date with which a text begins, and the rest of the text. @param {string} text */
function cutDate(text) {
  for (const form of dateForms) {
    const found = text.match(form);
    if (!found?.groups) continue;
    const { year, month, day, unordered } = found.groups;
    const named = months.findIndex((name) => name.startsWith(month.toLowerCase())) + 1;
    const rest = text.slice(found[0].length);
    return { year: Number(year), month: named || Number(month), day: Number(day), unordered, rest };
  }
}

/** @param {string} cell */
export const looksLikeTime = (cell) => unixTime.test(cell) || cutDate(cell) !== undefined;

/**
 * Returns the order that a date proves, "unknown" if it can be read in two ways, and otherwise "".
 * @param {string} text
 */
export function orderOf(text) {
  const date = /^\d\d?[/-]/.test(text) ? cutDate(text) : undefined;
  if (!date?.unordered || date.day === date.month) return "";
  if (date.month > 12 && date.month <= 31 && date.day <= 12) return "day-first";
  return date.day > 12 && date.day <= 31 && date.month <= 12 ? "month-first" : "unknown";
}

/** Returns the zone that a column's name states, or "". @param {string} name */
export function zoneOfName(name) {
  const utc = name.match(/(?:^|[^a-z])((?:UTC|GMT)(?: ?[+-][\d:]+)?)(?:$|[^a-z])/i);
  const found = utc ?? name.match(/[a-z](UTC|Utc|GMT|Gmt)$/);
  if (found) return found[1].toUpperCase();
  const other = name.match(/[([]([A-Z]{3,4}|[A-Z][a-z]+\/[A-Z][A-Za-z_/-]+)[)\]]/)?.[1] ?? "";
  return abbreviations.has(other) || other.includes("/") ? other : "";
}

/** Returns an offset such as +01:00 in milliseconds, or nothing for another text. @param {string} text */
function fixedOffset(text) {
  const found = text.match(offsetText)?.groups;
  if (!found) return undefined;
  return (found.sign === "-" ? -1 : 1) * (Number(found.hours ?? 0) * 60 + Number(found.minutes ?? 0)) * MINUTE;
}

/**
 * Returns the offsets with which a zone's clocks showed a time: none if they skipped it, and two if
 * they showed it twice. The time is given as if it were in UTC.
 * @typedef {(clock: number) => number[]} Zone
 */

/** Returns the zone of a name, or nothing for an abbreviation. @param {string} name @returns {Zone | undefined} */
function zoneOf(name) {
  const fixed = fixedOffset(name);
  if (fixed !== undefined) return () => [fixed];
  const timeZone = zoneNames.get(name) ?? name;
  if (!timeZone.includes("/")) return undefined;
  try {
    const format = new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" });
    const at = (/** @type {number} */ time) => fixedOffset(format.format(time).split(" ").pop() ?? "") ?? Number.NaN;
    return (clock) =>
      [...new Set([at(clock - DAY), at(clock + DAY)])].filter(
        (offset) => !Number.isNaN(offset) && at(clock - offset) === offset,
      );
  } catch {
    return undefined;
  }
}

/**
 * Returns a function that writes a time in UTC, in the format of RFC 3339, or throws a Fault.
 * @param {{timeZone?: string, dateOrder?: string, earlyDates?: boolean, ignoreZone?: boolean}} choices
 * @param {Set<string>} proven the orders of day and month that the list's dates prove
 */
export function timeReader({ timeZone, dateOrder, earlyDates, ignoreZone }, proven) {
  const chosen = timeZone ? zoneOf(timeZone) : undefined;
  /** @type {Map<string, Zone | undefined>} */
  const zones = new Map();

  /** @param {number} clock @param {string} stated @param {boolean} doubtful */
  function offsetOf(clock, stated, doubtful) {
    let offsets = chosen?.(clock);
    if (stated) {
      if (!zones.has(stated)) zones.set(stated, zoneOf(stated));
      const own = zones.get(stated)?.(clock);
      if (!own) {
        const meant = (abbreviations.get(stated) ?? Number.NaN) * 60 * MINUTE;
        if (!offsets?.includes(meant)) throw new Fault("zone");
        return meant;
      }
      if (!offsets && doubtful) throw new Fault("zone");
      offsets = offsets?.filter((offset) => own.includes(offset)) ?? own;
      if (offsets.length === 0 && own.length > 0) throw new Fault("zones");
    }
    if (!offsets) throw new Fault("zone");
    if (offsets.length !== 1) throw new Fault("clocks");
    return offsets[0];
  }

  /** Reports whether the day comes first in a date with slashes. @param {string} text */
  function isDayFirst(text) {
    const own = orderOf(text);
    if (!own) return false;
    const possible = own === "unknown" ? [...proven] : [own];
    const unclear = dateOrder ? possible.length > 0 && !possible.includes(dateOrder) : possible.length !== 1;
    if (unclear) throw new Fault("order");
    return (dateOrder || possible[0]) === "day-first";
  }

  /** @param {string} text @param {string} clockCell @param {string} stated @param {boolean} doubtful */
  function written(text, clockCell, stated, doubtful) {
    const date = cutDate(text);
    if (date && date.year <= 1900) throw new Fault("nodate");
    const parts = date && (date.rest || ` ${clockCell}`).match(timeOfDay)?.groups;
    if (!date || !parts) throw new Fault("time");
    const [month, day] = isDayFirst(text) ? [date.day, date.month] : [date.month, date.day];
    const [shown, minute, second] = [parts.hour, parts.minute, parts.second ?? 0].map(Number);
    if (parts.half && (shown < 1 || shown > 12)) throw new Fault("time");
    const hour = parts.half ? (shown % 12) + (/p/i.test(parts.half) ? 12 : 0) : shown;
    const clock = new Date(Date.UTC(date.year, month - 1, day, hour, minute, second));
    const exists = clock.getUTCMonth() === month - 1 && clock.getUTCDate() === day;
    if (!exists || hour > 23 || minute > 59 || second > 59) throw new Fault("time");
    const zone = ignoreZone ? "" : (parts.letters ?? stated);
    const offset = parts.offset ? fixedOffset(parts.offset) : offsetOf(+clock, zone, doubtful && !parts.letters);
    if (offset === undefined) throw new Fault("time");
    if (+clock === 0) throw new Fault("nodate");
    return { at: +clock - offset, fraction: parts.fraction ?? "" };
  }

  /**
   * @param {string} text
   * @param {string} clockCell the time of day, if the list has it in a column of its own
   * @param {string} stated the zone that the list states
   * @param {boolean} doubtful that zone may be the customer's, and not that of the time
   */
  return (text, clockCell, stated, doubtful) => {
    const { at, fraction } = unixTime.test(text)
      ? { at: Number(text.slice(0, 10)) * 1000, fraction: text.slice(10) }
      : written(text, clockCell, stated, doubtful);
    if (at === 0) throw new Fault("nodate");
    if (at < EARLIEST && !earlyDates) throw new Fault("early");
    return new Date(at).toISOString().replace(".000", `.${fraction.slice(0, 9)}`.replace(/\.?0*$/, ""));
  };
}
