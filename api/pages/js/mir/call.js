// Sends the requests of one call of a client, within its deadline, and decides which of them are sent again.
import { Deadline } from "../deadline.js";
import { repeat } from "../retry.js";
import { confirmed } from "./confirm.js";
import { isLoopback } from "./loopback.js";
import { errorOf, NodeError } from "./refusal.js";

/**
 * @typedef {object} Connection
 * @property {string} url of the node, without a final slash
 * @property {string} [apiKey]
 * @property {number} timeout of each request, in milliseconds
 * @property {number} retryFor in milliseconds
 * @property {Record<string, string>} runHeaders
 */
/**
 * @typedef {object} Request
 * @property {string} method
 * @property {string} path
 * @property {object | string} [body] a string is sent unchanged
 * @property {Record<string, string>} [headers]
 * @property {boolean} [tellsWait] the node is told how long the request will wait
 */

/** The most milliseconds of a deadline that are kept for the network. */
const MAX_WAY_BACK = 250;
/** The statuses of a node that is busy, and of a proxy that cannot reach it. */
const REPEATED_STATUSES = [408, 429, 502, 503, 504];
/** Matches the codes by which Node.js reports a wrong certificate or protocol, which waiting does not cure. */
const TLS_FAULT = /CERT|^ERR_(?:TLS|SSL)_|^UNABLE_TO_/;

/** The errors of requests that got no whole answer. They keep the type that `fetch` has given them. */
const unanswered = new WeakSet();

/** @type {import("../retry.js").Policy["waitAfter"]} */
function waitAfter(error) {
  if (!(error instanceof NodeError)) {
    return unanswered.has(Object(error)) && !TLS_FAULT.test(Object(error).cause?.code) ? 0 : undefined;
  }
  // Only the domain's owner can put a key back into DNS.
  if (!REPEATED_STATUSES.includes(error.status) || error.code === "KEY_NOT_FOUND") return undefined;
  return error.retryAfter ?? 0;
}

/** Returns the JSON of a text, or undefined if it is none. @param {string} text */
function jsonOf(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export class Call {
  #connection;
  #deadline;
  #patience;

  /** @param {Connection} connection @param {import("./client.js").CallOptions} [options] */
  constructor(connection, { timeout, signal, retryFor = connection.retryFor } = {}) {
    this.#connection = connection;
    this.#deadline = new Deadline({ timeout, signal });
    this.#patience = retryFor;
  }

  /**
   * Sends a request once, and throws unless its status is a success. `answer` is undefined if the text is not JSON.
   * @param {Request} request
   * @returns {Promise<{answer: any, text: string, headers: Headers}>}
   */
  async exchange({ method, path, body, headers: own, tellsWait }) {
    const { url, apiKey, timeout, runHeaders } = this.#connection;
    const headers = new Headers({ Accept: "application/json", ...(method === "POST" && runHeaders), ...own });
    if (apiKey) headers.set("X-Api-Key", apiKey);
    // Within one machine, compression costs both sides time and saves nothing. Browsers ignore this header.
    if (isLoopback(url)) headers.set("Accept-Encoding", "identity");
    if (body !== undefined) headers.set("Content-Type", "application/json");
    if (tellsWait) {
      const left = Math.min(this.#deadline.left(), timeout);
      headers.set("Mir-Wait", String(Math.max(Math.floor(left - Math.min(left / 4, MAX_WAY_BACK)), 1)));
    }
    const content = typeof body === "object" ? JSON.stringify(body) : body;
    const ask = async (/** @type {AbortSignal} */ signal) => {
      // A redirect would take the API key along.
      const response = await fetch(url + path, { method, headers, body: content, redirect: "manual", signal });
      return { response, text: await response.text() };
    };
    const { response, text } = await this.#deadline.within(ask, timeout).catch((error) => {
      unanswered.add(Object(error));
      Reflect.set(Object(error), "temporary", true); // as on a NodeError, so that no outbox gives the request up
      throw error;
    });
    const answer = jsonOf(text);
    if (!response.ok) throw errorOf(response, answer);
    return { answer, text, headers: response.headers };
  }

  /**
   * Sends a request once, and returns the node's answer.
   * @param {Request} request @param {import("./confirm.js").Wanted} wanted
   */
  async once(request, wanted) {
    return confirmed((await this.exchange(request)).answer, wanted);
  }

  /**
   * Sends a request that is safe to repeat, and returns the node's answer.
   * @param {Request} request @param {import("./confirm.js").Wanted} wanted
   */
  send(request, wanted) {
    return this.repeat(() => this.once(request, wanted));
  }

  /**
   * Repeats an attempt while the node is busy or does not answer. The node may have carried out an earlier one.
   * @template T @param {() => Promise<T>} attempt
   */
  repeat(attempt) {
    return repeat(attempt, { patience: this.#patience, waitAfter, deadline: this.#deadline });
  }
}
