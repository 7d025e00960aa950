// Derives the statements about a file from the reader's question, without looking at the node's answer.
// assertions/proof/gather.go does the same in Go, and explains the rules.
import { Resolver, tokensIn } from "./dns.js";
import { attribute, hasLeftFor } from "./formerdomain.js";
import { resolve } from "./moves.js";
import { loggedAt } from "./residence.js";
import { actOf, statementOf } from "./statement.js";
import { Store } from "./store.js";

/** @typedef {import("./dossier.js").Dossier} Dossier */
/** @typedef {import("./log.js").Entry} Entry */
/** @typedef {import("./log.js").Log} Log */

const DEFAULT_MAX_AGE = 600; // seconds

/** Inquiry is the state of one check. */
export class Inquiry {
  /** @type {import("./report.js").Gap[]} */
  gaps = [];
  /** @type {Log[]} that the verdict rests on, once for each reason */
  logs = [];
  /** @type {Set<string>} the origins of the logs that are set aside if they cannot be proved */
  optional = new Set();
  /** @type {Log[]} of the nodes that the reader has named, or else of all, if there is no filter */
  chosen = [];
  /** @type {Map<string, Dossier>} by the present ID and the asked domain */
  traced = new Map();
  /** @type {Map<string, Dossier>} those that the verdict rests on, by each of their IDs */
  issuers = new Map();
  /** The asked domain has a token whose issuer the proof does not show. */
  unexplained = false;
  /** @type {Map<string, import("./statement.js").Statement>} by ID */
  #statements = new Map();

  /** @param {unknown} index the member of the answer @param {import("./types.js").LookupOptions} options */
  constructor(index, options) {
    this.options = options;
    this.network = options.network ?? "production";
    this.filtered = Boolean(options.domain || options.issuer);
    const now = Number(options.now ?? Date.now());
    const maxAge = (options.maxAge || DEFAULT_MAX_AGE) * 1000;
    this.store = new Store(index, { keys: options.keys, network: this.network, now, maxAge }, this.gaps);
    this.dns = new Resolver(options, this.store, now);
  }

  /** require keeps logs from being set aside. @param {Log[]} logs */
  require(logs) {
    for (const { origin } of logs) this.optional.delete(origin);
  }

  /**
   * gather returns the assertions that the logs have about a file, if the question is about them.
   * @param {string} hash
   */
  async gather(hash) {
    await this.#chooseLogs();
    if (this.filtered) {
      for (const d of await this.#selectIssuers()) await this.#gatherFromIssuer(d, hash);
    } else {
      for (const log of [...this.logs]) await this.#gatherFromLog(log, hash);
    }
    return [...this.#statements.values()];
  }

  /** chooseLogs makes the verdict rest on the named nodes' logs, or on all if the reader has named nothing. */
  async #chooseLogs() {
    const named = this.options.nodes ?? [];
    const nodeChooses = named.length === 0 && !this.filtered;
    for (const node of nodeChooses ? this.store.suggestedNodes() : named) {
      this.chosen.push(...(await this.store.logs(node.toLowerCase())));
    }
    for (let log of this.chosen) {
      if (nodeChooses && log.optional) {
        log = await this.#asFormerHome(log);
        if (!log.closed) this.optional.add(log.origin);
      }
      this.logs.push(log);
      this.gaps.push(...log.gaps);
    }
  }

  /**
   * asFormerHome returns a log that has a gap as it is proved for an issuer that has left it, if any.
   * @param {Log} log
   */
  async #asFormerHome(log) {
    if (log.gaps.length === 0) return log;
    for (const id of this.store.suggestedLeavers(log.node)) {
      const d = await resolve(this, id, "");
      const former = d.home(id)?.logs.find(({ origin, closed }) => origin === log.origin && closed);
      if (former) return former;
    }
    return log;
  }

  /** selectIssuers returns the issuers that the filter stands for. */
  async #selectIssuers() {
    if (this.options.issuer) return [await this.relyOn(this.options.issuer.toLowerCase())].filter((d) => d !== null);
    const [domain] = this.dns.meant;
    const tokens = tokensIn(this.options.tokens);
    if (tokens.length === 0) {
      this.gaps.push({ text: `${domain} names no issuer in its DNS, so there is no log to prove anything from.` });
    }
    const selected = [];
    for (const token of tokens) {
      const asked = this.dns.meant.find((meant) => this.store.holder(meant, token));
      if (asked) {
        selected.push(await this.relyOn(this.store.holder(asked, token), asked));
        continue;
      }
      this.unexplained = true;
      const text =
        `${domain} publishes ${token}, but the node shows no issuer with that token. Either the node ` +
        "leaves the issuer out, or the domain should remove a token that it no longer uses.";
      this.gaps.push({ text });
    }
    return [...new Set(selected)].filter((d) => d !== null);
  }

  /**
   * relyOn makes the verdict rest on the homes of the issuer with an ID, and returns its dossier.
   * @param {string} id @returns {Promise<Dossier | null>} null if the ID's home is unknown
   */
  async relyOn(id, asked = "") {
    if (!this.store.home(id)) {
      this.gaps.push({ text: `The node shows no record of ${id}, so its home is unknown.` });
      return null;
    }
    const d = await resolve(this, id, asked);
    if (this.issuers.get(id) === d) return d;
    this.gaps.push(...d.gaps);
    for (const r of d.homes) {
      const other = this.issuers.get(r.id);
      if (other && other.homes[0].id !== d.homes[0].id) {
        this.gaps.push({ text: `The proof does not settle where ${r.id} has moved.` });
      }
      this.issuers.set(r.id, d);
      this.logs.push(...r.logs);
    }
    return d;
  }

  /** @param {Dossier} d @param {string} hash */
  async #gatherFromIssuer(d, hash) {
    for (const r of d.homes) {
      for (const entry of r.logs.flatMap((log) => log.assertionsBy(r.id, hash, this.gaps))) {
        const assertion = r.covers(entry) ? this.#assertionAt(entry, hash) : undefined;
        if (assertion?.value.issuerId === r.id) await this.#addStatement(d, entry, assertion);
      }
    }
  }

  /** @param {Log} log @param {string} hash */
  async #gatherFromLog(log, hash) {
    for (const entry of log.list("artifact", hash, this.gaps)) {
      this.require([log]);
      const assertion = this.#assertionAt(entry, hash);
      if (!assertion || (this.store.home(assertion.value.issuerId) || log.node) !== log.node) continue;
      const d = await this.relyOn(assertion.value.issuerId);
      if (!d) continue;
      this.require(d.homes[0].logs); // only the present home can show that the statement still stands
      await this.#addStatement(d, entry, assertion);
    }
  }

  /** @param {Entry} entry @param {string} hash */
  #assertionAt(entry, hash) {
    const record = entry.require("an assertion about this file", this.gaps);
    return record?.kind === "assertion" && record.value.artifactHash.toLowerCase() === hash ? record : undefined;
  }

  /**
   * addStatement verifies an assertion in its home's log, and keeps it if the question is about it.
   * @param {Dossier} d @param {Entry} entry @param {import("./records.js").Parsed} assertion
   */
  async #addStatement(d, entry, assertion) {
    const { origin, index, log } = entry;
    const { issuerId } = assertion.value;
    const home = d.home(issuerId);
    if (!home || !(await d.signed(assertion))) {
      const text = `Entry ${index} of ${origin} is not signed by a key that the proof shows for ${issuerId}.`;
      this.gaps.push({ origin, text });
      return;
    }
    await d.identify();
    if (d.silent) {
      this.gaps.push({ origin, text: `The domain of ${issuerId} could not be looked up, so its keys are not known.` });
    }
    const s = statementOf(assertion, d, entry, log.timeOf(assertion));
    if (this.#statements.has(s.id)) return;
    s.afterMove = !home.covers(entry);
    s.held = home.tenureAt(s);
    if (s.asked && s.held.certain && (await hasLeftFor(d, s.held.domain ?? ""))) return;
    s.revocations = await this.revocationsOf(s.id, d);
    await attribute(s);
    this.#statements.set(s.id, s);
  }

  /**
   * revocationsOf returns the revocations of an assertion that its issuer's keys have signed: those in the homes'
   * logs, and the direct ones that are in the reader's other logs or have a published key.
   * @param {string} id @param {Dossier} d
   */
  async revocationsOf(id, d) {
    /** @param {Log[]} logs */
    const entriesIn = (logs) => logs.flatMap((log) => log.list("assertion", id, this.gaps));
    const atHome = d.homes.toReversed().flatMap((r) => entriesIn(r.logs).filter((entry) => r.covers(entry)));
    const direct = entriesIn(this.chosen).filter(({ kind }) => kind === "direct-revocation");
    const listed = [...atHome, ...direct]
      .filter(({ kind }) => kind === "revocation" || kind === "direct-revocation")
      .map((entry) => entry.require(`a revocation of ${id}`, this.gaps));
    const published = d.domain.keys
      .flatMap((key) => (key.current ? key.declared : []))
      .filter(({ kind }) => kind === "direct-revocation");
    const found = [];
    for (const record of [...listed, ...published]) {
      if (record?.value.assertionId.toLowerCase() === id && (await d.signed(record))) {
        found.push(actOf(record, loggedAt(d.homes, record)));
      }
    }
    return found;
  }
}
