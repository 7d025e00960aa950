// Chooses among the nodes that a reader has named. The Go package internal/reading/nearby does the same,
// and explains the rules.
import { Client, NodeError } from "./mir.js";

/** @typedef {import("./mir/client.js").Coverage} Coverage */
/** @typedef {{name: string, demoted: boolean}} Entrant */
/** @typedef {{began: number, finished: Entrant[], running: Set<Promise<void>>}} Race */
/** @template T @typedef {{value: T, coverage?: Coverage, lacks?: boolean}} Reply */

const MAX_NODES = 16;
const RACE_EVERY = 60_000; // milliseconds

/** @param {string} name */
const isDomain = (name) => /^(?:[a-z0-9-]+\.)+[a-z][a-z0-9-]*$/i.test(name);

/** @param {{coverage?: Coverage}} reply */
const isCurrent = ({ coverage }) => !coverage || coverage.state === "current";

/** @param {{coverage?: Coverage}} reply */
const logsBehind = ({ coverage }) => (coverage?.stale ?? 0) + (coverage?.missing ?? 0);

/** @param {Reply<unknown>} reply @param {Reply<unknown>} than */
function isBetter(reply, than) {
  if (isCurrent(than)) return false;
  if (isCurrent(reply)) return true;
  if (logsBehind(reply) !== logsBehind(than)) return logsBehind(reply) < logsBehind(than);
  return (reply.coverage?.currentAsOf ?? "") > (than.coverage?.currentAsOf ?? "");
}

/** Tells whether an error is about the node, and not about the question. @param {unknown} error */
const isOutage = (error) => !(error instanceof NodeError) || error.status === 429 || error.status >= 500;

/** Ranks errors by their use to the caller, who can wait for a busy node. @param {unknown} error */
function rankOf(error) {
  const status = error instanceof NodeError ? error.status : 0;
  if (status === 429 || status === 503) return 0;
  if (isOutage(error)) return 2;
  return status === 421 ? 3 : 1;
}

export class Nodes {
  #names;
  #timeout;
  /** @type {Map<string, string>} URLs by name */
  #located = new Map();
  /** @type {Race | undefined} */
  #race;

  /** @param {string} list of addresses or domains @param {number} timeout in milliseconds */
  constructor(list, timeout) {
    const names = typeof list === "string" ? list.split(",") : [];
    this.#names = [...new Set(names.map((name) => name.trim()).filter(Boolean))];
    this.#timeout = timeout;
    if (this.#names.length === 0 || this.#names.length > MAX_NODES) {
      throw new TypeError(`name 1 to ${MAX_NODES} nodes, such as "https://node.example,https://other.example"`);
    }
    for (const name of this.#names) {
      if (/^https?:\/\//i.test(name)) this.#located.set(name, new URL(name).origin);
      else if (!isDomain(name)) throw new TypeError("name each node by its domain, or by a URL with https://");
      else if (!("process" in globalThis)) throw new TypeError(`a browser cannot ask DNS, so give the URL of ${name}`);
    }
  }

  /** Finds a domain's node. If that fails, the earlier address remains. @param {string} domain */
  async #relocate(domain) {
    const { findNode } = await import("./mir/findnode.js");
    const url = await findNode(domain.toLowerCase(), this.#timeout);
    this.#located.set(domain, url);
    return url;
  }

  /** @param {string} name */
  async #locate(name) {
    return this.#located.get(name) ?? this.#relocate(name);
  }

  /** Tells whether a node is healthy. @param {string} name */
  async #probe(name) {
    if (isDomain(name) && this.#located.has(name)) this.#relocate(name).catch(() => {});
    if (this.#names.length === 1) return true;
    try {
      const url = await this.#locate(name);
      const response = await fetch(`${url}/healthz`, { redirect: "error", signal: AbortSignal.timeout(this.#timeout) });
      await response.body?.cancel();
      return response.ok;
    } catch {
      return false;
    }
  }

  #currentRace() {
    if (this.#race && performance.now() - this.#race.began < RACE_EVERY) return this.#race;
    /** @type {Race} */
    const race = { began: performance.now(), finished: [], running: new Set() };
    for (const name of this.#names) {
      /** @type {Promise<void>} */
      const run = this.#probe(name).then((healthy) => {
        race.finished.push({ name, demoted: !healthy });
        race.running.delete(run);
      });
      race.running.add(run);
    }
    this.#race = race;
    return race;
  }

  /** Yields each node once. It waits for a node that is still racing before it yields a demoted one. */
  async *#inOrder() {
    const { finished, running } = this.#currentRace();
    const tried = new Set();
    while (tried.size < this.#names.length) {
      const next =
        finished.find((entrant) => !tried.has(entrant) && !entrant.demoted) ??
        finished.find((entrant) => !tried.has(entrant) && running.size === 0);
      if (next) {
        tried.add(next);
        yield next;
      } else {
        await Promise.race(running);
      }
    }
  }

  /**
   * Returns the first complete reply, or else the best incomplete one. If there is none, it throws the
   * most useful refusal, or an AggregateError if there is no useful one.
   * @template T @param {(client: Client) => Promise<Reply<T>>} question
   * @returns {Promise<Reply<T> & {node: string}>}
   */
  async ask(question) {
    let best;
    const failures = [];
    for await (const entrant of this.#inOrder()) {
      try {
        const node = await this.#locate(entrant.name);
        const reply = { ...(await question(new Client(node, { timeout: this.#timeout }))), node };
        entrant.demoted = !isCurrent(reply);
        if (isCurrent(reply) && !reply.lacks) return reply;
        if (!best || isBetter(reply, best)) best = reply;
      } catch (error) {
        if (error instanceof NodeError && error.status === 410 && !error.withheld) throw error; // it was erased
        entrant.demoted = isOutage(error);
        failures.push({ name: entrant.name, error });
      }
    }
    if (best) return best;
    const errors = failures.map(({ error }) => error).sort((a, b) => rankOf(a) - rankOf(b));
    if (errors[0] instanceof NodeError) throw errors[0];
    const reasons = failures.map(({ name, error }) => `${name}: ${error}`);
    throw new AggregateError(errors, `no node has answered (${reasons.join("; ")})`);
  }
}
