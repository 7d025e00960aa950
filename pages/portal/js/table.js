// A shop's export: CSV as spreadsheets save it, and its times. It is read here, so that its other columns stay here.
import { text } from "./common.js";

/** @typedef {{line: number, cells: string[]}} Row */

/** Yields the rows that are not empty (RFC 4180). @param {string} csv @param {string} separator @returns {Generator<Row>} */
function* rowsOf(csv, separator) {
  const cell = new RegExp(`(?: *"([^"]*(?:""[^"]*)*)" *|(?! *")([^${separator}\\n]*))(${separator}|\\n|$)`, "y");
  for (let line = 1; cell.lastIndex < csv.length; line++) {
    const row = { line, cells: /** @type {string[]} */ ([]) };
    for (let end = separator; end === separator;) {
      const found = cell.exec(csv);
      if (!found) throw new Error(text("do.csv.quote", line));
      row.cells.push((found[1]?.replaceAll('""', '"') ?? found[2]).trim());
      line += (found[1] ?? "").split("\n").length - 1;
      end = found[3];
    }
    if (row.cells.some(Boolean)) yield row;
  }
}

/** Returns a table without a title above it. Errors are for people. @param {string} file */
export function readTable(file) {
  if (file.includes("\0") || /^\s*[[{<]/.test(file)) throw new Error(text("do.csv.other"));
  const csv = file.replace(/\r*\n|\r/g, "\n"), lines = csv.slice(0, 1 << 16).replace(/"[^"]*"/g, "").split("\n").filter(Boolean).slice(0, 20);
  const having = (/** @type {string} */ separator) => lines.filter((line) => line.includes(separator)).length;
  const all = [...rowsOf(csv, ["\t", ";", ","].sort((a, b) => having(b) - having(a))[0])];
  const filled = all.slice(0, 20).map(({ cells }) => cells.filter(Boolean).length);
  const first = filled.findIndex((count) => count > 1 && count > Math.max(...filled) * 2 / 3), rows = all.slice(first + 1);
  if (first < 0 || rows.length === 0 || all[first].cells.some((name) => /\d:\d\d|^\d{10}/.test(name))) {
    throw new Error(text("do.csv.names"));
  }
  return { names: all[first].cells, rows, open: !csv.endsWith("\n") };
}

// The year first, or day, month and year with dots: the forms of `mir events send`.
const savedTime = new RegExp(String.raw`^(?:(\d{4})[-/.](\d\d?)[-/.](\d\d?)|(\d\d?)\. ?(\d\d?)\. ?(\d{4}))(?:T|,? +)` +
  String.raw`(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?(?:\s*([AP])\.?M\.?)?\s*(Z|UTC|GMT|[+-]\d\d(?::?\d\d)?)?$`, "i");
const DAY = 86_400_000;
/** Dates that do not show which number is the month. */
export const unorderedDate = /^(\d\d?)[/-](\d\d?)[/-](\d{4})/;
const months = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");

/** Writes "November 3, 2026" and "3 Nov 2026" in digits. @param {string} saved */
const inDigits = (saved) => saved.replace(/^(\d\d?)[ -]([a-z]{3,9})[ -]/i, "$2 $1 ")
  .replace(/^([a-z]{3})[a-z]* (\d\d?),? (\d{4})/i, (_, month, day, year) => `${year}-${months.indexOf(month.toLowerCase()) + 1}-${day}`);

/** Returns an offset like +01:00 in milliseconds. @param {string} name */
function offsetOf(name) {
  const [, sign, hours = 0, minutes = 0] = name.match(/([+-])(\d\d):?(\d\d)?/) ?? [];
  return (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

/** Returns what writes a time in RFC 3339, and refuses those that may mean several. @param {string} timeZone "" for none */
export function timeReader(timeZone) {
  const zone = timeZone && new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" });
  /** @param {number} clock what the clocks showed, as if that were UTC */
  function offsetAt(clock) {
    if (!zone) throw new Error(text("do.time.zone"));
    const at = (/** @type {number} */ time) => offsetOf(zone.format(time));
    const offsets = [...new Set([at(clock - DAY), at(clock + DAY)])].filter((offset) => at(clock - offset) === offset);
    if (offsets.length === 1) return offsets[0];
    throw new Error(text("do.time.twice"));
  }
  return (/** @type {string} */ saved) => {
    if (!saved) throw new Error(text("do.time.missing"));
    if (/^\d{10}(\d{3})?$/.test(saved)) return new Date(Number(saved.padEnd(13, "0"))).toISOString();
    const p = inDigits(saved).match(savedTime);
    if (!p) throw new Error(text("do.time.form"));
    const hour = p[11] ? Number(p[7]) % 12 + (/p/i.test(p[11]) ? 12 : 0) : p[7];
    const [month, day, ...ofDay] = [p[2] ?? p[5], p[3] ?? p[4], hour, p[8], p[9] ?? 0].map((n) => String(n).padStart(2, "0"));
    const written = `${p[1] ?? p[6]}-${month}-${day}T${ofDay.join(":")}`, clock = new Date(`${written}Z`);
    if (!clock.toJSON()?.startsWith(written) || +clock <= 0 || p[11] && Number(p[7]) > 12) {
      throw new Error(text("do.time.none"));
    }
    return new Date(+clock - (p[12] ? offsetOf(p[12]) : offsetAt(+clock))).toISOString().replace(".000", p[10] ? `.${p[10]}` : "");
  };
}
