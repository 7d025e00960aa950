// What a node's answers other than success mean.

/** Reports whether a request with this status may succeed later without a change. @param {number} status */
export const isTemporary = (status) => status === 408 || status === 429 || status >= 500;

/** A node's refusal of a request. */
export class NodeError extends Error {
  /**
   * @param {{status: number, headers: Headers}} response
   * @param {{error?: string, hint?: string, code?: string, reason?: string,
   *   withheld?: import("./api.js").Withheld}} answer
   */
  constructor(response, answer) {
    super(answer.error ?? `the node answered with status ${response.status}`);
    this.name = "NodeError";
    this.status = response.status;
    /** The protocol's code, if there is one for this refusal. */
    this.code = answer.code;
    /** What to do about it. */
    this.hint = answer.hint;
    /** Why the record was erased, if the status is 410. */
    this.reason = answer.reason;
    /** The operator's notice, if the node withholds the record. */
    this.withheld = answer.withheld;
    /** Whether the same request may succeed later. Otherwise, correct it as `hint` says. */
    this.temporary = isTemporary(response.status);
    /** The seconds after which the same request may succeed, if the node says so. */
    this.retryAfter = Number(response.headers.get("Retry-After")) || undefined;
    /** Names the request in the node's log. Include it when you report an error to the operator. */
    this.requestId = response.headers.get("X-Request-Id") ?? undefined;
    /**
     * All results of a list, if the error is about one of its events or claims.
     * @type {import("./api.js").ListResult[] | undefined}
     */
    this.results = undefined;
  }
}

/** An erasure has left public claims, because the node holds no key that may erase them. Trying again does not help. */
export class ClaimsKept extends Error {
  /** @param {import("./api.js").ErasureStatus} erasure */
  constructor(erasure) {
    super(`public claims remain: the node could not erase ${erasure.kept} of them`);
    this.name = "ClaimsKept";
    /** The node's answer. With its `subject`, you can sign the request yourself: /manual/guides/erase-claims. */
    this.erasure = erasure;
  }
}

/**
 * Returns the error for an answer other than success. A gateway's page says nothing about the request, so it is only
 * a NodeError if it reports a temporary failure. All of a node's refusals have the members `error` and `hint`.
 * @param {Response} response @param {any} answer its JSON, if it has any
 */
export function errorOf(response, answer) {
  const isRefusal = typeof answer?.error === "string" && typeof answer.hint === "string";
  if (isRefusal) return new NodeError(response, answer);
  if (response.status === 429 || response.status >= 500) return new NodeError(response, {});
  return new Error(`something other than a node answered with status ${response.status}`);
}

/**
 * Returns the error for the refusal of one item in a batch.
 * @param {{status: number, error?: string, hint?: string, code?: string, retryAfter?: number}} result
 * @param {Headers} [headers] of the batch's answer
 */
export function errorOfItem(result, headers = new Headers({ "Retry-After": String(result.retryAfter ?? 0) })) {
  return new NodeError({ status: result.status, headers }, result);
}
