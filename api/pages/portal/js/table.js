// Splits a shop's export into rows and cells. The file is read in the browser, so that its other
// columns never leave it. This file and list*.js follow the Go package internal/format/eventlist, and must
// give the results in that package's testdata/vectors.json.
import { Fault, looksLikeTime } from "./listtimes.js";

/**
 * @typedef {object} Row
 * @property {number} line its first line
 * @property {string[]} lines its text
 * @property {string[]} cells unchanged, possibly with white space around them
 * @property {number[]} stray the cells that have a stray quotation mark
 * @property {boolean} broken its quotation marks do not pair up
 */

/**
 * @typedef {object} Table
 * @property {string[]} names
 * @property {Row[]} rows
 * @property {string} separator
 * @property {boolean} legacy the file is not in UTF-8, and was read as Windows-1252
 * @property {boolean} open the last line has no line break
 */

/** How many lines are searched for the separator and the names of the columns. */
const TOP_LINES = 20;

/** Matches the beginning of XML or of a web page, which shops often call .xls. */
const markup = /^\s*(<(\?xml|!doctype|!--|html|head|meta|body|style|div|table|(ss:)?workbook)|mime-version:)/i;

/** @param {Uint8Array} bytes */
function decode(bytes) {
  if (bytes[0] === 0xff || bytes[1] === 0) return { text: new TextDecoder("utf-16le").decode(bytes), legacy: false };
  if (bytes[0] === 0xfe || bytes[0] === 0) return { text: new TextDecoder("utf-16be").decode(bytes), legacy: false };
  const marked = bytes[0] === 0xef && bytes[1] === 0xbb;
  try {
    return { text: new TextDecoder("utf-8", { fatal: !marked }).decode(bytes), legacy: false };
  } catch {
    return { text: new TextDecoder("windows-1252").decode(bytes), legacy: true };
  }
}

/**
 * Returns the text up to a closing quotation mark and what follows it, or nothing if there is none.
 * @param {string} line what follows the opening mark
 * @param {() => string | undefined} [more] returns the next line
 */
function cutQuoted(line, more) {
  let cell = "";
  for (let rest = /** @type {string | undefined} */ (line); rest !== undefined; ) {
    const at = rest.indexOf('"');
    if (at < 0) {
      cell += `${rest}\n`;
      rest = more?.();
    } else if (rest[at + 1] === '"') {
      cell += rest.slice(0, at + 1);
      rest = rest.slice(at + 2);
    } else {
      return { cell: cell + rest.slice(0, at), rest: rest.slice(at + 1).replace(/^ +/, "") };
    }
  }
}

/**
 * Returns the cells of a row (RFC 4180). Without `more`, a quotation mark that has no partner is
 * taken as text. With it, such a mark makes the row broken.
 * @param {string} line
 * @param {string} separator
 * @param {() => string | undefined} [more] returns the next line, for a quoted cell that continues
 */
export function splitCells(line, separator, more) {
  const row = { cells: /** @type {string[]} */ ([]), stray: /** @type {number[]} */ ([]), broken: false };
  if (!line.includes('"')) return { ...row, cells: line.split(separator) };
  for (let rest = line; ; ) {
    const opening = rest.match(/^ *"/);
    const quoted = opening && cutQuoted(rest.slice(opening[0].length), more);
    let end = 0;
    if (quoted && (quoted.rest === "" || quoted.rest[0] === separator)) {
      row.cells.push(quoted.cell);
      rest = quoted.rest;
    } else if (opening && more) {
      return { ...row, broken: true };
    } else {
      end = rest.includes(separator) ? rest.indexOf(separator) : rest.length;
      if (rest.slice(0, end).includes('"')) row.stray.push(row.cells.length);
      row.cells.push(rest.slice(0, end));
    }
    if (end === rest.length) return row;
    rest = rest.slice(end + 1);
  }
}

/**
 * Yields the rows that are not empty.
 * @param {string[]} lines
 * @param {string} separator
 * @param {number} from the index of the first line to read
 * @param {number} columns how many cells a complete row has
 * @returns {Generator<Row>}
 */
function* rowsOf(lines, separator, from, columns) {
  for (let next = from; next < lines.length; ) {
    const first = next++;
    let row = splitCells(lines[first], separator, () => (next < lines.length ? lines[next++] : undefined));
    if (row.broken) {
      // If the first line is a row by itself, its quotation mark is only text.
      const alone = splitCells(lines[first], separator);
      if (alone.cells.length === columns && alone.cells.some((cell) => looksLikeTime(cell.trim()))) {
        row = alone;
        next = first + 1;
      }
    }
    if (row.broken || row.cells.some((cell) => cell.trim())) {
      yield { ...row, line: first + 1, lines: lines.slice(first, next) };
    }
  }
}

/** Returns the separator that a file names, or else the one in most of its first lines. @param {string[]} lines */
function separatorOf(lines) {
  const named = lines[0].match(/^"?sep=(?<separator>[^\w\s"]|\t)"?[,;\t]*$/i)?.groups?.separator;
  const top = lines.filter(Boolean).slice(0, TOP_LINES);
  /** @param {string} separator */
  const having = (separator) => top.filter((line) => splitCells(line, separator).cells.length > 1).length;
  return named ?? ["\t", ";", ",", "|"].sort((a, b) => having(b) - having(a))[0];
}

/**
 * Returns a table without the title above it. It throws a Fault for any other file.
 * @param {Uint8Array} bytes
 * @returns {Table}
 */
export function readTable(bytes) {
  const { text, legacy } = decode(bytes);
  if (markup.test(text)) throw new Fault("markup");
  if (text.includes("\0") || /^\s*[[{<]/.test(text)) throw new Fault("format");
  const lines = text.split(/\r*\n|\r/);
  const separator = separatorOf(lines);
  const top = [];
  for (const row of rowsOf(lines.slice(0, 10 * TOP_LINES), separator, 0, 0)) {
    if (top.push(row) === TOP_LINES) break;
  }
  // The names are in the first row that is nearly as full as the fullest.
  const filled = top.map(({ cells }) => cells.filter((cell) => cell.trim()).length);
  const header = top[filled.findIndex((count) => count > 1 && count > (Math.max(...filled) * 2) / 3)];
  const names = header?.cells.map((name) => name.trim());
  if (!header || names.some(looksLikeTime)) throw new Fault("columns");
  const rows = [...rowsOf(lines, separator, header.line + header.lines.length - 1, names.length)];
  if (rows.length === 0) throw new Fault("columns");
  const last = rows[rows.length - 1];
  return { names, rows, separator, legacy, open: last.line + last.lines.length - 1 === lines.length };
}
