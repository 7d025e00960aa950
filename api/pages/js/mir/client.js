// A client of a node's HTTP API. A node's /docs describes every member of the answers.
import { revokeRun, runHeaders } from "../runs.js";
import { baseOf } from "./address.js";
import { bytesOf, hex } from "./bytes.js";
import { canonical } from "./canonical.js";
import { parse } from "./json.js";
import { isLoopback } from "./loopback.js";
import { keysAt } from "./node.js";
import { sha256 } from "./sha256.js";
import { signRevocation } from "./sign.js";

/** @typedef {import("./sign.js").Signed} Signed */
/** @typedef {import("../runs.js").Run} Run */
/** @typedef {{claimId: string, sigHash: string, ingestedAt: string, duplicate: boolean, receipt?: string}} Submitted */
/**
 * @typedef {object} UserEvent
 * @property {string} userExternalId
 * @property {string} eventType
 * @property {string | Date} occurredAt
 * @property {string} [eventExternalId] your own ID of the event, such as an order's number; the node keeps only a digest
 */
/**
 * @typedef {object} History
 * @property {string} subject
 * @property {number} tier
 * @property {number} events
 * @property {number} days
 * @property {boolean} linked
 * @property {string} [firstSeen]
 * @property {string} [lastSeen]
 * @property {{domain: string, type: string, events: number}[]} counts
 */
/**
 * @typedef {object} Assertion what a node says about an assertion; `verifyAssertion` returns what is proved
 * @property {string} id
 * @property {string} type
 * @property {string} artifactHash
 * @property {string} createdAt
 * @property {boolean} revoked
 * @property {{id: string, name: string}} issuer
 * @property {string | null} [scope]
 * @property {string | null} [context]
 */
/**
 * @typedef {object} Coverage which logs an answer draws on; see /manual/reference/coverage
 * @property {string} state "current", "stale" or "partial"
 * @property {number} logs
 * @property {string} [currentAsOf]
 * @property {number} [stale]
 * @property {number} [missing]
 * @property {number} [setAside]
 * @property {number} [lacking]
 * @property {string[]} [reasons]
 * @property {string[]} [staleHomes]
 * @property {{nodes: number, of: number, since: string, domains: string[]}} [silent] nodes without recent news
 * @property {boolean} [cutOff] more than half of the other nodes are silent
 * @property {boolean} [alone] the node follows no other, so it has searched only its own records
 * @property {boolean} [unverifiedClaims] the list or history may lack claims whose keys the node cannot confirm
 * @property {string} [mirrorOf] the URL of a public node, if the one that answers is a mirror without a domain
 */
/**
 * @typedef {object} Position what one domain says about a file
 * @property {string} [domain]
 * @property {boolean} [unconfirmed]
 * @property {string} assertion its ID
 * @property {string} type
 * @property {boolean} [withdrawn]
 * @property {string} [similar]
 * @property {string} [also]
 * @property {boolean} [caution]
 * @property {boolean} [leading]
 * @property {boolean} [contradicts]
 * @property {boolean} [orderUnknown]
 */
/**
 * @typedef {object} Lookup
 * @property {string} artifactHash
 * @property {Assertion[]} assertions
 * @property {boolean} conflicts
 * @property {boolean} [truncated]
 * @property {Position[]} [positions]
 * @property {Coverage} [coverage]
 */
/** @typedef {{domain: string, assertion: Assertion, codes: string[], inForce?: boolean}} Change */

/** A node's refusal of a request. */
export class NodeError extends Error {
  /** @param {Response} response @param {{error?: string, hint?: string, code?: string, withheld?: object}} answer */
  constructor(response, answer) {
    super(answer.error ?? `the node answered with status ${response.status}`);
    this.name = "NodeError";
    this.status = response.status;
    /** The protocol's code, if there is one for this refusal. */
    this.code = answer.code;
    /** What to do about it. */
    this.hint = answer.hint;
    /** The operator's notice, if the node withholds the record. */
    this.withheld = answer.withheld;
    /** The seconds after which the same request may succeed, if the node says so. */
    this.retryAfter = Number(response.headers.get("Retry-After")) || undefined;
  }
}

/**
 * Returns the error for an answer other than success. A gateway's page says nothing about the request, so it is only
 * a NodeError if it reports a temporary failure. All of a node's refusals have the members `error` and `hint`.
 * @param {Response} response
 */
async function errorOf(response) {
  const answer = await response.json().catch(() => null);
  const isRefusal = typeof answer?.error === "string" && typeof answer.hint === "string";
  if (isRefusal) return new NodeError(response, answer);
  if (response.status === 429 || response.status >= 500) return new NodeError(response, {});
  return new Error(`something other than a node answered with status ${response.status}`);
}

/**
 * Returns the ID of a claim, or undefined if it has no signature, which the node then says.
 * @param {string | {sig?: string}} claim
 */
function idOfClaim(claim) {
  try {
    const { sig } = typeof claim === "string" ? JSON.parse(claim) : claim;
    return `claim_${hex(sha256(sig))}`;
  } catch {
    return undefined;
  }
}

/**
 * Returns the ID of an assertion, or undefined if its payload is malformed, which the node then says.
 * @param {string | object} payload
 */
function idOfAssertion(payload) {
  try {
    const text = typeof payload === "string" ? payload : JSON.stringify(payload);
    return `assertion_${hex(sha256(canonical(parse(bytesOf(text), 8), false).text))}`;
  } catch {
    return undefined;
  }
}

/**
 * Returns a node's answer. Proxies, caches and filters for robots report success too, so the answer must have a
 * member that every node sends, with the hash or the ID that was asked for.
 * @param {Promise<any>} request from `Client.request`
 * @param {string} member the name of a text or a list, such as "assertion.id"
 * @param {string} [wanted] its value in either case, if the request determines it
 */
async function confirmed(request, member, wanted) {
  const answer = await request.catch((error) => {
    if (error?.name !== "SyntaxError") throw error;
  });
  const value = member.split(".").reduce((object, name) => object?.[name], answer);
  if (typeof value !== "string" && !Array.isArray(value)) {
    throw new Error(`something other than a node answered: the answer has no ${member}`);
  }
  if (wanted && String(value).toLowerCase() !== String(wanted).toLowerCase()) {
    throw new Error(`something other than a node answered: the answer is not about ${wanted}`);
  }
  return answer;
}

/**
 * Returns the error for a revocation that has not ended its assertion.
 * @param {import("../runs.js").WriteResult} result
 */
function errorOfRevocation(result) {
  if (result.status < 300) return new Error("the assertion is still active, because the key is not anchored");
  const headers = { "Retry-After": String(result.retryAfter ?? 0) };
  return new NodeError(new Response(null, { status: result.status, headers }), result);
}

/** Returns the path of an issuer's runs, or of one of them. @param {string} issuerId @param {...string} more */
const runsPath = (issuerId, ...more) => `/issuers/${[issuerId, "runs", ...more].map(encodeURIComponent).join("/")}`;

/** Returns a query with its question mark, or "" if no value is set. @param {object} values */
function queryOf(values) {
  const query = String(new URLSearchParams(Object.entries(values).filter(([, value]) => value)));
  return query && `?${query}`;
}

/**
 * Calls one node. Its methods throw a NodeError if the node refuses, and an Error if the answer is not the node's
 * answer to that request. They never repeat a request.
 */
export class Client {
  #url;
  #apiKey;
  #timeout;
  /** @type {Record<string, string>} */
  #runHeaders = {};

  /**
   * @param {string | URL} url such as https://node.example
   * @param {{apiKey?: string, timeout?: number}} [options] the timeout is in milliseconds, and 30 seconds by default
   */
  constructor(url, { apiKey, timeout = 30_000 } = {}) {
    const { protocol, origin } = new URL(url);
    if (protocol !== "https:" && protocol !== "http:") throw new TypeError("the node's URL must begin with https://");
    const local = isLoopback(origin);
    if (apiKey && protocol === "http:" && !local) throw new TypeError("an API key is only sent to a URL with https://");
    // fetch would quote a malformed key in its error.
    if (apiKey && /[^!-~]/.test(apiKey.trim())) throw new TypeError("the API key contains invalid characters");
    this.#url = baseOf(url);
    this.#apiKey = apiKey?.trim();
    this.#timeout = timeout;
  }

  /**
   * Returns the `keys` option of the functions that verify. The node is trusted for those keys, and is asked once for
   * each domain, so call this again for each piece of work.
   */
  keys() {
    return keysAt(this.#url);
  }

  /**
   * Sends any request, and returns the JSON of the answer, or undefined if it is empty. Unlike the other methods,
   * it does not check that a node has answered.
   * @param {string} method
   * @param {string} path begins with a slash
   * @param {object | string} [body] a string is sent unchanged
   * @returns {Promise<any>}
   */
  async request(method, path, body) {
    if (!path.startsWith("/")) throw new TypeError("the path must begin with a slash");
    const headers = new Headers({ Accept: "application/json", ...(method === "POST" && this.#runHeaders) });
    if (this.#apiKey) headers.set("X-Api-Key", this.#apiKey);
    if (body !== undefined) headers.set("Content-Type", "application/json");
    const response = await fetch(this.#url + path, {
      method,
      headers,
      body: typeof body === "object" ? JSON.stringify(body) : body,
      redirect: "error", // a redirect would take the API key along
      signal: AbortSignal.timeout(this.#timeout),
    });
    if (!response.ok) throw await errorOf(response);
    const text = await response.text();
    return text ? JSON.parse(text) : undefined;
  }

  /** Submits a claim. Doing so again is harmless. @param {string} claim @returns {Promise<Submitted>} */
  submitClaim(claim) {
    return confirmed(this.request("POST", "/claims", claim), "claimId", idOfClaim(claim));
  }

  /** Has the node sign an event. Doing so again is harmless. @param {UserEvent} event @returns {Promise<Submitted>} */
  sendEvent(event) {
    return confirmed(this.request("POST", "/events", event), "claimId");
  }

  /**
   * Returns how many events a user has. The user can see that you asked.
   * @param {{userExternalId: string} | {subject: string}} person
   * @returns {Promise<History>}
   */
  async history(person) {
    const { subject } = /** @type {{subject?: string}} */ (person ?? {});
    const request = this.request("POST", "/resolve", person);
    await confirmed(request, "counts");
    return confirmed(request, "subject", subject);
  }

  /** Lists the assertions about a file. @param {string} hash @returns {Promise<Lookup>} */
  async lookUp(hash) {
    const request = this.request("GET", `/assertions?hash=${encodeURIComponent(hash)}`);
    await confirmed(request, "assertions");
    return confirmed(request, "artifactHash", hash);
  }

  /**
   * Lists the files that verified domains have denied, disputed or labelled, in the order of their last change.
   * @param {string} [cursor] that of the previous page, "" for the oldest changes, or "now" to skip the past
   * @returns {Promise<{changes: Change[], files?: string[], cursor: string, more: boolean, coverage?: Coverage}>}
   */
  changes(cursor = "") {
    const query = cursor && `?cursor=${encodeURIComponent(cursor)}`;
    return confirmed(this.request("GET", `/assertions/changes${query}`), "changes");
  }

  /**
   * Returns an assertion with its proof, for `verifyAssertion`.
   * @param {string} id
   * @returns {Promise<{assertion: Assertion, proof: unknown, coverage?: Coverage}>}
   */
  assertion(id) {
    return confirmed(this.request("GET", `/assertions/${encodeURIComponent(id)}`), "assertion.id", id);
  }

  /**
   * Publishes an assertion at the issuer's home.
   * @param {Signed} signed from `signAssertion`
   * @param {{displayName?: string, originalFilename?: string, tags?: string[], note?: string, noContentCode?: boolean}}
   *   [metadata] not signed
   * @returns {Promise<{assertion: Assertion}>}
   */
  createAssertion(signed, metadata) {
    const request = this.request("POST", "/assertions", { ...metadata, ...signed });
    return confirmed(request, "assertion.id", idOfAssertion(signed?.payload));
  }

  /** Revokes an assertion. @param {Signed} signed from `signRevocation` @returns {Promise<{assertion: Assertion}>} */
  revokeAssertion(signed) {
    const { assertionId } = JSON.parse(signed.payload);
    const request = this.request("POST", `/assertions/${encodeURIComponent(assertionId)}/revoke`, signed);
    return confirmed(request, "assertion.id", assertionId);
  }

  /**
   * Returns a client whose new assertions and private events belong to a run, so that they can be listed and undone
   * together. A run has one kind, and accepts requests only from its maker.
   * @param {string} id from `newRunId`
   * @param {string} [source] names the run for the issuer's team, such as the file that it was read from
   */
  inRun(id, source = "") {
    if (!/^run_[0-9a-f]{32}$/.test(id)) throw new TypeError("the ID of a run must come from newRunId");
    const client = new Client(this.#url, { apiKey: this.#apiKey, timeout: this.#timeout });
    client.#runHeaders = runHeaders(id, source);
    return client;
  }

  /**
   * Lists an issuer's runs, the latest first. Those of assertions need the scope `write`, and those of events `manage`.
   * @param {string} issuerId
   * @param {{kind?: Run["kind"], limit?: number, cursor?: string}} [options]
   * @returns {Promise<{issuerId: string, runs: Run[], nextCursor?: string}>}
   */
  async runs(issuerId, options = {}) {
    const request = this.request("GET", runsPath(issuerId) + queryOf(options));
    await confirmed(request, "runs");
    return confirmed(request, "issuerId", issuerId);
  }

  /**
   * Returns a run, with a page of its assertions.
   * @param {string} issuerId
   * @param {string} runId
   * @param {{limit?: number, cursor?: string}} [options]
   * @returns {Promise<import("../runs.js").RunDetails>}
   */
  run(issuerId, runId, options = {}) {
    return confirmed(this.request("GET", runsPath(issuerId, runId) + queryOf(options)), "runId", runId);
  }

  /**
   * Undoes a run: it removes its private events, or revokes its assertions permanently. After a failure, another call
   * continues the work. The result counts what this call has removed and revoked, and the assertions that had been
   * replaced, whose successors stay.
   * @param {string} issuerId
   * @param {string} runId
   * @param {{key?: import("./signingkey.js").SigningKey, reason?: string}} [options] for the revocations
   * @returns {Promise<Run & {removed: number, revoked: number, replaced: number}>}
   */
  async undoRun(issuerId, runId, { key, reason } = {}) {
    const counts = await revokeRun({
      read: (page) => this.run(issuerId, runId, page),
      sign(assertionId) {
        if (!key) throw new TypeError("undoing a run of assertions needs a signing key");
        return signRevocation({ issuerId, assertionId, reason }, key);
      },
      send: (batch) => confirmed(this.request("POST", "/assertions/batch", batch), "results"),
      errorOf: errorOfRevocation,
    });
    const undone = await confirmed(this.request("POST", runsPath(issuerId, runId, "undo")), "runId", runId);
    return { ...undone, ...counts };
  }

  /**
   * Registers a signing key with an issuer's home, which needs an API key with the scope `manage`.
   * @param {string} issuerId
   * @param {import("./signingkey.js").SigningKey} key
   * @returns {Promise<{key: {fingerprint: string}}>}
   */
  async registerKey(issuerId, key) {
    const path = `/issuers/${encodeURIComponent(issuerId)}/keys`;
    const { challenge } = await confirmed(this.request("POST", `${path}/challenge`), "challenge");
    // The text is built here, because a node must not choose what is signed.
    if (!/^[\w-]{16,128}$/.test(challenge)) throw new Error("the node's challenge is malformed");
    const signature = await key.sign(`mir-key-possession:1:${issuerId}:${challenge}`);
    const body = { algorithm: key.algorithm, publicKey: key.publicKey, challenge, signature };
    return confirmed(this.request("POST", path, body), "key.fingerprint", key.fingerprint);
  }
}
