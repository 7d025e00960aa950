// What a proof shows of one log. assertions/proof/internal/evidence/log.go does the same in Go.
import { hex } from "../bytes.js";
import { keyOf } from "../indexed.js";

/** @typedef {import("./records.js").Parsed} Parsed */
/** @typedef {import("./report.js").Gap} Gap */
/** @typedef {{given: Map<string, {body?: string, withheld?: unknown}>, parsed: Map<string, Parsed>}} Bodies by hash */
/**
 * @typedef {object} Entry an entry of a verified log
 * @property {Log} log
 * @property {string} origin
 * @property {number} index
 * @property {string} kind
 * @property {Parsed | undefined} record absent if it is missing or malformed; an issuer's signature is not yet verified
 * @property {(what: string, gaps: Gap[]) => Parsed | undefined} require returns it, and adds a gap if it is missing
 */

const MAX_CLOCK_SKEW = 300_000; // milliseconds

/** Log has no entries unless it is verified. */
export class Log {
  /** @type {Gap[]} why it is not verified, or too old */
  gaps = [];
  /** @type {Date | undefined} absent unless the log's own node has signed the head */
  asOf;
  /** @type {number | undefined} */
  size;
  /** @type {string[] | undefined} */
  checkedBy;
  /** The head covers all that the log had before a departure. */
  closed = false;
  /** assertionsBy has relied on a selection. */
  selected = false;
  /** @type {import("./head.js").Head | undefined} */
  #head;
  #bodies;

  /** @param {string} origin @param {boolean} optional the answering node does not count it @param {Bodies} bodies */
  constructor(origin, optional, bodies) {
    this.origin = origin;
    this.node = origin.split("/")[0];
    this.optional = optional;
    this.#bodies = bodies;
  }

  /**
   * accept gives the log its head if the right node stands behind that head.
   * @param {import("./head.js").Examined} head @param {import("./store.js").Reader} reader
   * @param {import("./store.js").Departure} [left]
   */
  accept(head, { now, maxAge }, left) {
    const { origin } = this;
    if ("fault" in head) {
      this.gaps.push(head.fault);
      return;
    }
    const leftHere = left?.move.value.log === origin;
    // A later key signs only the final head of an earlier log.
    const closed = leftHere ? head.size >= left.move.value.logSize : Boolean(left) && head.signer !== origin;
    const vouched = closed && leftHere && head.checkedBy.some((node) => left.laterHomes.includes(node));
    if (head.unsigned && !vouched) {
      this.gaps.push({ origin, text: head.unsigned });
      return;
    }
    this.#head = head;
    this.asOf = head.unsigned ? undefined : head.time; // a check does not cover the time
    this.size = head.size;
    this.checkedBy = head.checkedBy;
    this.closed = closed;
    if (closed) return;
    const age = now - Number(head.time);
    const at = head.time.toISOString().replace(/\.\d+/, "");
    if (age > maxAge) {
      const text = `The proof for ${origin} dates from ${at}, so it says nothing about newer records.`;
      this.gaps.push({ verdict: "stale", origin, text });
    } else if (age < -MAX_CLOCK_SKEW) {
      const text = `The proof for ${origin} is dated ${at}, which is in the future. Check your clock.`;
      this.gaps.push({ origin, text });
    }
  }

  get verified() {
    return this.#head !== undefined;
  }

  /** timeOf returns when the log took a record, if the proof shows that. @param {Parsed} record */
  timeOf(record) {
    return this.#head?.times.get(record.hash);
  }

  /**
   * list returns the entries under a name, and adds a gap unless the proof lists them all.
   * @param {string} space @param {string} name @param {Gap[]} gaps
   */
  list(space, name, gaps) {
    if (!this.#head) return [];
    const { origin } = this;
    const list = this.#head.lists.get(hex(keyOf(space, name)));
    if (!list) gaps.push({ origin, text: `The proof for ${origin} does not cover ${name}.` });
    if (list?.earlier) gaps.push({ origin, text: `${origin} has more records about ${name} than a proof can list.` });
    return (list?.items ?? []).map((item) => this.#entry(item));
  }

  /**
   * assertionsBy returns the entries about a file that may be one issuer's assertions. If the log has signed a
   * selection, that rules out the strangers' entries which the proof does not show.
   * @param {string} id @param {string} hash @param {Gap[]} gaps
   */
  assertionsBy(id, hash, gaps) {
    if (!this.#head) return [];
    const { selections, lists, size } = this.#head;
    const selection = selections.find(({ issuer, artifact }) => issuer === id && artifact === hash);
    const { items, earlier } = lists.get(hex(keyOf("artifact", hash))) ?? {};
    if (!selection?.size || !items?.length || (earlier && items[0].index > selection.size)) {
      return this.list("artifact", hash, gaps);
    }
    this.selected = true;
    const selected = selection.items.filter(({ index }) => index < size).map((item) => this.#entry(item));
    const open = items
      .map((item) => this.#entry(item))
      .filter(({ index, record }) => index >= selection.size || record);
    return [...selected, ...open];
  }

  /** @param {import("../indexed.js").Item} item @returns {Entry} */
  #entry({ index, kind, record: hash }) {
    const { origin } = this;
    const given = this.#bodies.given.get(hash);
    const parsed = this.#bodies.parsed.get(hash);
    const record = parsed?.kind === kind ? parsed : undefined;
    return {
      log: this,
      origin,
      index,
      kind,
      record,
      require(what, gaps) {
        if (given?.body) return record;
        const admission = given?.withheld ? "withholds" : "lacks or has refused";
        const text = `Entry ${index} of ${origin} is ${what}, which the node ${given ? admission : "leaves out"}.`;
        gaps.push({ verdict: "incomplete", origin, admitted: Boolean(given), text });
        return record;
      },
    };
  }
}
