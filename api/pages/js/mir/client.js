// A client of a node's HTTP API. Each method describes its route once: the request, whether it is repeated, and the
// members by which the answer shows that it is the node's.
import { revokeRun, runHeaders } from "../runs.js";
import { fromPages, sequenceOf } from "../sequence.js";
import { baseOf } from "./address.js";
import { Call } from "./call.js";
import { ANY, idOfAssertion, idOfClaim } from "./confirm.js";
import { claimResults, demandStored, eventResults, lookupResults } from "./lists.js";
import { isLoopback } from "./loopback.js";
import { keysAt } from "./node.js";
import { ClaimsKept, errorOfItem } from "./refusal.js";
import { signRevocation } from "./sign.js";

/** @typedef {import("./api.js").LinkStatus} LinkStatus */
/** @typedef {import("./api.js").ListResult} ListResult */
/** @typedef {import("./api.js").Person} Person */
/** @typedef {import("./api.js").Run} Run */
/** @typedef {import("./api.js").Submitted} Submitted */
/** @typedef {import("./api.js").UserEvent} UserEvent */
/** @typedef {import("./api.js").WrittenAssertion} WrittenAssertion */
/** @typedef {import("./sign.js").Signed} Signed */
/** @typedef {import("./signingkey.js").SigningKey} SigningKey */
/** @template T @typedef {import("../sequence.js").Many<T>} Many */
/** @template T @typedef {import("../sequence.js").Sequence<T>} Sequence */
/**
 * @typedef {object} ClientOptions
 * @property {string} [apiKey]
 * @property {number} [timeout] of each request, in milliseconds; 30 seconds by default
 * @property {number} [retryFor] for how many milliseconds a request is repeated while the node is busy or does not
 *   answer; a minute by default, and 0 turns that off
 */
/** @typedef {import("../deadline.js").Limits & Pick<ClientOptions, "retryFor">} CallOptions */

/** The most rows that a node returns in one page. */
const MAX_PAGE = 200;

/** Returns a path from its segments. @param {...string} segments */
const pathOf = (...segments) => `/${segments.map(encodeURIComponent).join("/")}`;

/** Returns a GET request, whose query has the values that are set. @param {string} path @param {object} [values] */
function get(path, values = {}) {
  const query = String(new URLSearchParams(Object.entries(values).filter(([, value]) => value)));
  return { method: "GET", path: path + (query && `?${query}`) };
}

/** @param {string} path @param {object | string} [body] */
const post = (path, body) => ({ method: "POST", path, body });

/** @param {Call} call @param {string} hash */
const lookUpOne = (call, hash) => call.send(get("/assertions", { hash }), { assertions: ANY, artifactHash: hash });

/** Returns the subject that names a person, if any. @param {object} person @returns {string | undefined} */
const subjectOf = (person) => Object(person).subject;

/**
 * Returns the error for a revocation that has not ended its assertion.
 * @param {import("./api.js").WriteResult} result
 */
function errorOfRevocation(result) {
  if (result.status < 300) return new Error("the assertion is still active, because the key is not anchored");
  return errorOfItem(result);
}

/**
 * Calls one node. Its methods throw a NodeError if the node refuses, and an Error if the answer is not the node's
 * answer to that request. Unless a method says otherwise, it is repeated while the node is busy or does not answer.
 */
export class Client {
  /** @type {import("./call.js").Connection} */
  #connection;
  #hasOwnTimeout;
  /** @type {string | undefined} */
  #issuerId;

  /** @param {string | URL} url such as https://node.example @param {ClientOptions} [options] */
  constructor(url, { apiKey, timeout, retryFor = 60_000 } = {}) {
    const { protocol, origin } = new URL(url);
    if (protocol !== "https:" && protocol !== "http:") throw new TypeError("the node's URL must begin with https://");
    const local = isLoopback(origin);
    if (apiKey && protocol === "http:" && !local) throw new TypeError("an API key is only sent to a URL with https://");
    // fetch would quote a malformed key in its error.
    if (apiKey && /[^!-~]/.test(apiKey.trim())) throw new TypeError("the API key contains invalid characters");
    if (timeout !== undefined && !(timeout > 0))
      throw new TypeError("timeout must be a positive number of milliseconds");
    if (!(retryFor >= 0)) throw new TypeError("retryFor must be a number of milliseconds, or 0");
    this.#connection = {
      url: baseOf(url),
      apiKey: apiKey?.trim(),
      timeout: timeout ?? 30_000,
      retryFor,
      runHeaders: {},
    };
    this.#hasOwnTimeout = timeout !== undefined;
  }

  /** @param {CallOptions} [options] */
  #call(options) {
    return new Call(this.#connection, options);
  }

  /** Returns the ID of the API key's issuer, for which it asks the node once. @param {Call} call */
  async #issuer(call) {
    this.#issuerId ??= (await call.send(get("/api-key"), { issuerId: ANY, scopes: ANY })).issuerId;
    return /** @type {string} */ (this.#issuerId);
  }

  /**
   * Returns the `keys` option of the functions that verify. The node is trusted for those keys, and is asked once for
   * each domain, so call this again for each piece of work.
   * @param {import("../deadline.js").Limits} [limits] for all those requests together
   */
  keys(limits) {
    return keysAt(this.#connection.url, limits);
  }

  /**
   * Sends any request, and returns the JSON of the answer, or undefined if it is empty. Unlike the other methods,
   * it does not check that a node has answered, and it is only repeated if this call has the option `retryFor`.
   * @param {string} method
   * @param {string} path begins with a slash
   * @param {object | string} [body] a string is sent unchanged
   * @param {CallOptions} [options]
   * @returns {Promise<any>}
   */
  async request(method, path, body, options) {
    if (!path.startsWith("/")) throw new TypeError("the path must begin with a slash");
    const call = this.#call({ ...options, retryFor: options?.retryFor ?? 0 });
    const { answer, text } = await call.repeat(() => call.exchange({ method, path, body }));
    return answer ?? (text ? JSON.parse(text) : undefined);
  }

  /**
   * Has the node sign an event. Doing so again is harmless.
   * @param {UserEvent} event @param {CallOptions} [options] @returns {Promise<Submitted>}
   */
  async sendEvent(event, options) {
    if (Array.isArray(event)) throw new TypeError("sendEvent takes one event, and sendEvents takes a list");
    return this.#call(options).send(post("/events", event), { claimId: ANY });
  }

  /**
   * Has the node sign any number of events. A refused one does not stop the others. If you await the call, it throws a
   * NodeError with `results` unless all are stored. If you iterate, you get each one's result in order.
   *
   * It reads 10,000 events ahead, and keeps a user's events that are less than two minutes apart in one request, so
   * that the node can tell them apart. If a whole request fails, the call ends, and the list can be sent again.
   * @param {Many<UserEvent>} events
   * @param {CallOptions & {receipts?: boolean, inMinutes?: boolean}} [options] `receipts: false` makes the results much
   *   smaller; `inMinutes` says that the source has no seconds, so that each whole minute stands for any time in it
   * @returns {Sequence<ListResult>}
   */
  sendEvents(events, options = {}) {
    return sequenceOf(eventResults(this.#call(options), events, options), demandStored);
  }

  /**
   * Returns how many events a user has. The user can see that you asked. With a `timeout`, the node answers shortly
   * before it, and lists the nodes that it is still waiting for in `unanswered`. The request is only repeated if this
   * call has the option `retryFor`, because a checkout may be waiting.
   * @param {Person} person @param {CallOptions} [options] @returns {Promise<import("./api.js").History>}
   */
  async history(person, options) {
    const call = this.#call({ ...options, retryFor: options?.retryFor ?? 0 });
    const tellsWait = this.#hasOwnTimeout || options?.timeout !== undefined;
    const wanted = { counts: ANY, subject: subjectOf(person) };
    const history = await call.send({ ...post("/resolve", person), tellsWait }, wanted);
    return { coverage: { state: "unknown", logs: 0 }, ...history };
  }

  /**
   * Returns a code and a URL with which a user links their account. It replaces any earlier code.
   * @param {import("./api.js").Invitee} person
   * @param {CallOptions} [options]
   * @returns {Promise<import("./api.js").Invitation>}
   */
  async invite(person, options) {
    return this.#call(options).send(post("/links", person), { code: ANY, url: ANY, subject: subjectOf(person) });
  }

  /**
   * Reports whether a user has linked an account. A proxy may log the user's ID, which is part of this request's URL.
   * @param {Person} person @param {CallOptions} [options] @returns {Promise<LinkStatus>}
   */
  async linkStatus(person, options) {
    return this.#call(options).send(get("/links/status", person), { subject: subjectOf(person) });
  }

  /**
   * Ends a user's link, and reports whether there was one. A proxy may log the user's ID, as with `linkStatus`.
   * @param {Person} person @param {CallOptions} [options]
   */
  async unlink(person, options) {
    const call = this.#call(options);
    let wasLinked = false;
    // A second DELETE would be refused, so each attempt begins with the status.
    await call.repeat(async () => {
      const { linked, id } = await call.once(get("/links/status", person), { subject: subjectOf(person) });
      if (!linked) return;
      wasLinked = true;
      await call.once({ method: "DELETE", path: pathOf("links", id) }, { ended: id });
    });
    return wasLinked;
  }

  /**
   * Erases a user's events, or up to 100 claims, permanently. It throws a ClaimsKept if public claims remain. Read
   * the answer's `warning` too. After a repeat, the counts leave out what the first attempt has erased.
   * @param {import("./api.js").ErasureOrder} order
   * @param {CallOptions} [options]
   * @returns {Promise<import("./api.js").ErasureStatus>}
   */
  async erase(order, options) {
    const call = this.#call(options);
    const path = pathOf("issuers", await this.#issuer(call), "events", "erase");
    const erasure = await call.send(post(path, order), { erasureId: ANY, state: ANY });
    if (erasure.kept > 0) throw new ClaimsKept(erasure);
    return erasure;
  }

  /**
   * Returns the rows of your organisation's access log, by default the oldest first.
   * @param {import("./api.js").AccessLogQuery} [query] its `limit` is the size of a page, and all pages are read
   * @param {CallOptions} [options]
   * @returns {Sequence<import("./api.js").AuditRow>}
   */
  accessLog(query = {}, options) {
    const call = this.#call(options);
    const read = async (/** @type {string | undefined} */ cursor) => {
      const page = await call.send(get("/audit/events", { limit: MAX_PAGE, ...query, cursor }), { rows: ANY });
      return { items: page.rows, next: page.more ? page.cursor : undefined };
    };
    return sequenceOf(fromPages(read, query.cursor));
  }

  /**
   * Submits a claim. Doing so again is harmless.
   * @param {string} claim @param {CallOptions} [options] @returns {Promise<Submitted>}
   */
  async submitClaim(claim, options) {
    return this.#call(options).send(post("/claims", claim), { claimId: idOfClaim(claim) });
  }

  /**
   * Submits any number of claims. A refused one does not stop the others. If you await the call, it throws a NodeError
   * with `results` unless all are stored. If you iterate, you get each one's result in order.
   * @param {Many<string>} claims
   * @param {CallOptions & {receipts?: boolean}} [options] `receipts: false` makes the results much smaller
   * @returns {Sequence<ListResult>}
   */
  submitClaims(claims, options = {}) {
    return sequenceOf(claimResults(this.#call(options), claims, options), demandStored);
  }

  /**
   * Returns a public claim by its ID.
   * @param {string} claimId @param {CallOptions} [options] @returns {Promise<import("./api.js").StoredClaim>}
   */
  async claim(claimId, options) {
    return this.#call(options).send(get(pathOf("claims", claimId)), { claimId, "claim.sig": ANY });
  }

  /**
   * Lists the public claims of a subject or a domain, the newest first.
   * @param {import("./api.js").ClaimQuery} query its `limit` is the size of a page, and all pages are read
   * @param {CallOptions} [options]
   * @returns {Sequence<import("./api.js").StoredClaim>}
   */
  claims(query, options) {
    const call = this.#call(options);
    const read = async (/** @type {string | undefined} */ cursor) => {
      const page = await call.send(get("/claims", { limit: MAX_PAGE, ...query, cursor }), { claims: ANY });
      return { items: page.claims, next: page.nextCursor };
    };
    return sequenceOf(fromPages(read, query.cursor));
  }

  /**
   * Lists the assertions about a file.
   * @param {string} hash @param {CallOptions} [options] @returns {Promise<import("./api.js").Lookup>}
   */
  async lookUp(hash, options) {
    return lookUpOne(this.#call(options), hash);
  }

  /**
   * Lists the assertions about any number of files, with one result for each hash, in order. With an API key, which
   * needs the scope `lookup`, it asks about 100 files in each request. Without one, it asks about one at a time.
   * @param {Many<string>} hashes @param {CallOptions} [options] @returns {Sequence<import("./api.js").LookupEntry>}
   */
  lookUpMany(hashes, options) {
    const call = this.#call(options);
    async function* oneAtATime() {
      for await (const hash of hashes) yield lookUpOne(call, hash);
    }
    return sequenceOf(this.#connection.apiKey ? lookupResults(call, hashes) : oneAtATime());
  }

  /**
   * Lists the files that verified domains have denied, disputed or labelled, in the order of their last change.
   * @param {string} [cursor] that of the previous page, "" for the oldest changes, or "now" to skip the past
   * @param {CallOptions} [options]
   * @returns {Promise<import("./api.js").Changes>}
   */
  async changes(cursor = "", options) {
    return this.#call(options).send(get("/assertions/changes", { cursor }), { changes: ANY });
  }

  /**
   * Returns an assertion with its proof, for `verifyAssertion`.
   * @param {string} id @param {CallOptions} [options] @returns {Promise<import("./api.js").ProvenAssertion>}
   */
  async assertion(id, options) {
    return this.#call(options).send(get(pathOf("assertions", id)), { "assertion.id": id });
  }

  /**
   * Publishes an assertion at the issuer's home.
   * @param {Signed} signed from `signAssertion`
   * @param {{displayName?: string, originalFilename?: string, tags?: string[], note?: string, noContentCode?: boolean}}
   *   [metadata] not signed
   * @param {CallOptions} [options]
   * @returns {Promise<WrittenAssertion>}
   */
  async createAssertion(signed, metadata, options) {
    const wanted = { "assertion.id": idOfAssertion(signed?.payload) };
    return this.#call(options).send(post("/assertions", { ...metadata, ...signed }), wanted);
  }

  /**
   * Revokes an assertion.
   * @param {Signed} signed from `signRevocation` @param {CallOptions} [options] @returns {Promise<WrittenAssertion>}
   */
  async revokeAssertion(signed, options) {
    const { assertionId } = JSON.parse(signed.payload);
    const path = pathOf("assertions", assertionId, "revoke");
    return this.#call(options).send(post(path, signed), { "assertion.id": assertionId });
  }

  /**
   * Returns a client whose new assertions and private events belong to a run, so that they can be listed and undone
   * together. A run has one kind, and accepts requests only from its maker.
   * @param {string} id from `newRunId`
   * @param {string} [source] names the run for the issuer's team, such as the file that it was read from
   */
  inRun(id, source = "") {
    if (!/^run_[0-9a-f]{32}$/.test(id)) throw new TypeError("the ID of a run must come from newRunId");
    const client = new Client(this.#connection.url);
    client.#connection = { ...this.#connection, runHeaders: runHeaders(id, source) };
    client.#hasOwnTimeout = this.#hasOwnTimeout;
    return client;
  }

  /**
   * Lists your issuer's runs, the latest first. Those of assertions need the scope `write`, and those of events `manage`.
   * @param {import("./api.js").RunQuery} [query] its `limit` is the size of a page, and all pages are read
   * @param {CallOptions} [options]
   * @returns {Sequence<Run>}
   */
  runs(query = {}, options) {
    const call = this.#call(options);
    const read = async (/** @type {string | undefined} */ cursor) => {
      const issuerId = await this.#issuer(call);
      const request = get(pathOf("issuers", issuerId, "runs"), { limit: MAX_PAGE, ...query, cursor });
      const { runs, nextCursor } = await call.send(request, { runs: ANY, issuerId });
      return { items: runs, next: nextCursor };
    };
    return sequenceOf(fromPages(read, query.cursor));
  }

  /**
   * Returns a run, with a page of its assertions.
   * @param {string} runId @param {CallOptions & {limit?: number, cursor?: string}} [options] @returns {Promise<Run>}
   */
  async run(runId, { limit, cursor, ...options } = {}) {
    const call = this.#call(options);
    return call.send(get(pathOf("issuers", await this.#issuer(call), "runs", runId), { limit, cursor }), { runId });
  }

  /**
   * Undoes a run: it removes its private events, or revokes its assertions permanently. After a failure, another call
   * continues the work. The result counts what this call has removed and revoked, and the assertions that had been
   * replaced, whose successors stay.
   * @param {string} runId
   * @param {CallOptions & {key?: SigningKey, reason?: string}} [options] the key and the reason are for the revocations
   * @returns {Promise<Run & {removed: number, revoked: number, replaced: number}>}
   */
  async undoRun(runId, { key, reason, ...options } = {}) {
    const call = this.#call(options);
    const issuerId = await this.#issuer(call);
    const path = pathOf("issuers", issuerId, "runs", runId);
    const counts = await revokeRun({
      read: (page) => call.send(get(path, page), { runId }),
      sign(assertionId) {
        if (!key) throw new TypeError("undoing a run of assertions needs a signing key");
        return signRevocation({ issuerId, assertionId, reason }, key);
      },
      send: (batch) => call.once(post("/assertions/batch", batch), { results: ANY }),
      errorOf: errorOfRevocation,
      retry: (attempt) => call.repeat(attempt),
    });
    return { ...(await call.send(post(`${path}/undo`), { runId })), ...counts };
  }

  /**
   * Registers a signing key with an issuer's home, which needs an API key with the scope `manage`. The registration
   * itself is not repeated, because it uses up a challenge.
   * @param {string} issuerId
   * @param {SigningKey} key
   * @param {CallOptions} [options]
   * @returns {Promise<{key: {fingerprint: string}}>}
   */
  async registerKey(issuerId, key, options) {
    const call = this.#call(options);
    const path = pathOf("issuers", issuerId, "keys");
    const { challenge } = await call.send(post(`${path}/challenge`), { challenge: ANY });
    // The text is built here, because a node must not choose what is signed.
    if (!/^[\w-]{16,128}$/.test(challenge)) throw new Error("the node's challenge is malformed");
    const signature = await key.sign(`mir-key-possession:1:${issuerId}:${challenge}`);
    const body = { algorithm: key.algorithm, publicKey: key.publicKey, challenge, signature };
    return call.once(post(path, body), { "key.fingerprint": key.fingerprint });
  }
}
