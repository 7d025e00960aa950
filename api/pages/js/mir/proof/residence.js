// What a home's verified logs have about one of an issuer's IDs. assertions/proof/residence.go does the same in Go.
import { millis } from "../keyend.js";
import { covers } from "../migration.js";

/** @typedef {import("./log.js").Entry} Entry */
/** @typedef {import("./records.js").Parsed} Parsed */
/** @typedef {import("./report.js").Gap} Gap */
/**
 * @typedef {object} Tenure the domain that an issuer's records gave it at an entry
 * @property {string} [domain]
 * @property {boolean} [later] the issuer had none yet, and this is its first
 * @property {boolean} [certain] no missing record could change that
 */

const TOLERANCE = 330_000; // milliseconds between a timestamp and the clock of a home that accepts it

/**
 * keyRevocationsAt returns an entry's revocation of a key, if it has one.
 * @param {Entry} entry @param {string} id @param {Gap[]} gaps
 */
export function keyRevocationsAt(entry, id, gaps) {
  const record = entry.kind === "issuer-key-revocation" && entry.require(`a revocation of a key of ${id}`, gaps);
  return record ? [record] : [];
}

/**
 * loggedAt returns when one of some homes first logged a record, if that is proved.
 * @param {Residence[]} homes @param {Parsed} record
 */
export function loggedAt(homes, record) {
  const times = homes.flatMap(({ logs }) => logs).flatMap((log) => log.timeOf(record) ?? []);
  return times.length > 0 ? Math.min(...times) : undefined;
}

/**
 * loggedBetween returns the earliest and the latest time at which a home can have logged a statement.
 * @param {import("./statement.js").Act} s
 */
export function loggedBetween({ logged, payload }) {
  const signed = millis(payload.timestamp);
  return { from: logged ?? signed - TOLERANCE, until: logged ?? signed + TOLERANCE };
}

export class Residence {
  /** @type {any} the latest; absent if the proof does not show it */
  record;
  /** @type {Gap[]} */
  gaps = [];
  /** @type {Entry[]} of the issuer's records, whose bodies may be missing */
  history = [];
  /** @type {Parsed[]} */
  keyRevocations = [];
  /** @type {Parsed | undefined} the move from the former ID */
  arrival;
  /** @type {Parsed[]} the moves away that this home has logged */
  departures = [];
  /** This home has logged the move in left too, under a head that it has signed itself. */
  released = false;

  /** @param {string} id @param {import("./log.js").Log[]} logs @param {Parsed} [left] the move to the next ID */
  constructor(id, logs, left) {
    this.id = id;
    this.logs = logs;
    this.left = left;
    for (const log of logs) {
      this.gaps.push(...log.gaps);
      for (const entry of log.list("issuer", id, this.gaps)) this.#read(entry);
    }
    const latest = this.history.at(-1);
    latest?.require(`the latest record of ${id}`, this.gaps);
    this.record = latest && this.recordAt(latest);
    if (!this.record) this.gaps.push(this.gap(`The proof does not show the latest record of ${id} in its home's log.`));
  }

  /** @param {Entry} entry */
  #read(entry) {
    if (entry.kind === "issuer") this.history.push(entry);
    if (this.covers(entry)) this.keyRevocations.push(...keyRevocationsAt(entry, this.id, this.gaps));
    const move = entry.kind === "issuer-move" && entry.require(`a move of ${this.id}`, this.gaps);
    if (!move) return;
    if (move.value.issuerId === this.id) {
      this.departures.push(move);
    } else if (!this.arrival) {
      this.arrival = move;
    } else if (this.arrival.value.issuerId !== move.value.issuerId) {
      this.gaps.push(this.gap(`${entry.origin} has moves from several issuers to ${this.id}.`));
    }
  }

  /** recordAt returns the issuer's record at an entry of its history, if the proof shows it. @param {Entry} entry */
  recordAt({ record, log }) {
    return record?.value.id === this.id && record.value.home === log.node ? record.value : undefined;
  }

  /** gap returns a gap that concerns the home's first log. @param {string} text */
  gap(text) {
    return { origin: this.logs[0].origin, text };
  }

  /** covers reports whether the home logged an entry before the issuer left. @param {Entry} entry */
  covers(entry) {
    return !this.left || covers(this.left.value, entry);
  }

  /** hasReleased reports whether the home has logged a move away from it. @param {Parsed} move */
  hasReleased(move) {
    return this.departures.some(({ hash }) => hash === move.hash);
  }

  /**
   * tenureAt returns the last domain that the records named before a statement, or else the first one afterwards.
   * If records are missing, a later one can only confirm the domain that the reader expects.
   * @param {import("./statement.js").Statement} s
   */
  tenureAt(s) {
    const own = this.logs.findIndex(({ origin }) => origin === s.at.origin);
    const expected = s.asked || s.by.present.domain;
    /** @type {Tenure} */
    let held = { certain: true };
    for (const [i, entry] of this.history.entries()) {
      const later = this.logs.indexOf(entry.log) > own || (entry.origin === s.at.origin && entry.index > s.at.index);
      if (later && held.certain && held.domain) break;
      const record = this.recordAt(entry);
      if (!record) held.certain = i === 0; // the record that creates the ID cannot have a domain
      if (!record?.domain) continue;
      if (!later || (record.domain === expected && millis(record.verifiedAt) <= loggedBetween(s).from)) {
        held = { domain: record.domain, certain: true };
      } else if (!held.domain) {
        held = { ...held, domain: record.domain, later: true };
      }
    }
    return held;
  }
}
