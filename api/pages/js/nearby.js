// Chooses among the nodes that a reader has named. The Go package internal/reading/nearby does the same,
// and explains the rules.
import { Client, NodeError } from "./mir.js";

/** @typedef {import("./mir/api.js").Coverage} Coverage */
/** @typedef {{name: string, down: boolean, outOfDate?: boolean}} Entrant */
/** @typedef {{began: number, finished: Entrant[], running: Set<Promise<void>>}} Race */
/** @template T @typedef {{value: T, coverage?: Coverage, lacks?: boolean}} Reply */

const MAX_NODES = 16;
const RACE_EVERY = 60_000; // milliseconds
const STRAGGLER_SHARE = 0.2; // of the timeout: how long a racing node is worth waiting for if another can answer

/** @param {string} name */
const isDomain = (name) => /^(?:[a-z0-9-]+\.)+[a-z][a-z0-9-]*$/i.test(name);

/** Tells whether the node is neither cut off nor lacks records. @param {{coverage?: Coverage}} reply */
function isCurrent({ coverage }) {
  if (!coverage) return true;
  const explained = coverage.state === "stale" && Boolean(coverage.silent);
  return !coverage.cutOff && (coverage.state === "current" || explained);
}

/** @param {{coverage?: Coverage}} reply */
const logsBehind = ({ coverage }) =>
  (coverage?.missing ?? 0) + Math.max(coverage?.stale ?? 0, coverage?.silent?.nodes ?? 0);

/** Waits until a task ends or the time is up. @param {Set<Promise<void>>} tasks @param {number} milliseconds */
async function waitForAny(tasks, milliseconds) {
  let timer;
  const timeUp = new Promise((resolve) => {
    timer = setTimeout(resolve, milliseconds);
  });
  await Promise.race([...tasks, timeUp]);
  clearTimeout(timer);
}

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

/** Returns the milliseconds after which a busy node expects to have room, or Infinity. @param {unknown} error */
function pauseAfter(error) {
  const seconds = error instanceof NodeError && rankOf(error) === 0 ? error.retryAfter : undefined;
  return seconds ? 1000 * Math.max(1, seconds) : Infinity;
}

/** A client whose requests each wait for a busy node, for at most the timeout in all. */
class PatientClient extends Client {
  #patience;

  /** @param {string} url @param {number} timeout in milliseconds */
  constructor(url, timeout) {
    super(url, { timeout, retryFor: timeout });
    this.#patience = timeout;
  }

  /** A reader only reads, so any of its requests may be repeated. @override @type {Client["request"]} */
  request(method, path, body, options) {
    return super.request(method, path, body, { retryFor: this.#patience, ...options });
  }
}

export class Nodes {
  #names;
  #timeout;
  /** @type {Map<string, string>} URLs by name */
  #located = new Map();
  /** @type {Race | undefined} */
  #race;
  /** Ends with the last question that waits for a busy node. */
  #lastTurn = Promise.resolve();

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
        race.finished.push({ name, down: !healthy });
        race.running.delete(run);
      });
      race.running.add(run);
    }
    this.#race = race;
    return race;
  }

  /**
   * Returns the best node that a question has not tried. If the question is already answered, it returns
   * nothing rather than a node that would probably keep the reader waiting.
   * @param {Race} race @param {Set<Entrant>} tried @param {boolean} answered
   */
  async #next({ began, finished, running }, tried, answered) {
    for (;;) {
      const left = finished.filter((entrant) => !tried.has(entrant));
      const up = left.filter((entrant) => !entrant.down);
      const well = up.find((entrant) => !entrant.outOfDate);
      if (well) return well;
      const remaining = began + this.#timeout * STRAGGLER_SHARE - performance.now();
      if (running.size > 0 && remaining > 0) await waitForAny(running, remaining);
      else if (up.length > 0 || answered) return up.at(0);
      else if (running.size === 0) return left.at(0);
      else await Promise.race(running);
    }
  }

  /**
   * Asks a busy node again, once the earlier questions have had their turn, or after the timeout.
   * @template T @param {string} name @param {(client: Client, url: string) => Promise<Reply<T>>} question
   */
  #askPatiently(name, question) {
    const reply = waitForAny(new Set([this.#lastTurn]), this.#timeout).then(async () => {
      const node = await this.#locate(name);
      return { ...(await question(new PatientClient(node, this.#timeout), node)), node };
    });
    this.#lastTurn = Promise.allSettled([reply]).then(() => {});
    return reply;
  }

  /**
   * Returns the first complete reply, or else the best incomplete one. If there is none, it waits for a busy node.
   * Otherwise it throws the most useful refusal, or an AggregateError if there is no useful one.
   * @template T @param {(client: Client, url: string) => Promise<Reply<T>>} question
   * @param {AbortSignal} [signal] says that nobody waits for the reply any more, so no further node is asked
   * @returns {Promise<Reply<T> & {node: string}>}
   */
  async ask(question, signal) {
    /** @type {(Reply<T> & {node: string}) | undefined} */
    let best;
    const failures = [];
    const race = this.#currentRace();
    const tried = new Set();
    for (;;) {
      const entrant = await this.#next(race, tried, Boolean(best));
      signal?.throwIfAborted();
      if (!entrant) break;
      tried.add(entrant);
      try {
        const node = await this.#locate(entrant.name);
        const reply = { ...(await question(new Client(node, { timeout: this.#timeout, retryFor: 0 }), node)), node };
        entrant.down = false;
        entrant.outOfDate = !isCurrent(reply);
        if (isCurrent(reply) && !reply.lacks) return reply;
        if (!best || isBetter(reply, best)) best = reply;
      } catch (error) {
        if (error instanceof NodeError && error.status === 410 && !error.withheld) throw error; // it was erased
        entrant.down = isOutage(error);
        failures.push({ name: entrant.name, error });
      }
    }
    if (best) return best;
    failures.sort((a, b) => rankOf(a.error) - rankOf(b.error));
    const busy = failures.find(({ error }) => pauseAfter(error) <= this.#timeout);
    if (busy) {
      try {
        return await this.#askPatiently(busy.name, question);
      } catch (error) {
        busy.error = error;
      }
    }
    const errors = failures.map(({ error }) => error);
    if (errors[0] instanceof NodeError) throw errors[0];
    const reasons = failures.map(({ name, error }) => `${name}: ${error}`);
    throw new AggregateError(errors, `no node has answered (${reasons.join("; ")})`);
  }
}
