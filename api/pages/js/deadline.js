// The time that a caller allows for one call, with all its requests and pauses.

/**
 * @typedef {object} Limits
 * @property {number} [timeout] the milliseconds after which the whole call fails with a `TimeoutError`
 * @property {AbortSignal} [signal] makes the call fail with the signal's reason
 */

/** A longer timer would end at once. */
const LONGEST_TIMER = 2 ** 31 - 1;

export class Deadline {
  #at;
  #signal;

  /** The time runs from now. @param {Limits} [limits] */
  constructor({ timeout = Infinity, signal } = {}) {
    if (typeof timeout !== "number" || Number.isNaN(timeout)) throw new TypeError("timeout must be in milliseconds");
    this.#at = performance.now() + timeout;
    this.#signal = signal;
  }

  /** Returns the milliseconds that are left, which may be Infinity. */
  left() {
    return Math.max(this.#at - performance.now(), 0);
  }

  /** Throws if the call has to end. */
  check() {
    this.#signal?.throwIfAborted();
    if (this.left() === 0) throw new DOMException("The call has reached its timeout", "TimeoutError");
  }

  /**
   * Returns the result of some work, or throws as soon as the call has to end. The work's signal tells it to stop.
   * @template T
   * @param {(signal: AbortSignal) => Promise<T>} work
   * @param {number} [most] the milliseconds that this work may take
   * @returns {Promise<T>}
   */
  async within(work, most = Infinity) {
    this.check();
    const limit = Math.ceil(Math.min(this.left(), most));
    // AbortSignal.any would be shorter, but Node.js 20 can collect the timer of such a signal before it has ended.
    const causes = [this.#signal, limit <= LONGEST_TIMER ? AbortSignal.timeout(limit) : undefined];
    const stop = new AbortController();
    const abort = (/** @type {Event} */ event) => stop.abort(/** @type {AbortSignal} */ (event.target).reason);
    for (const cause of causes) cause?.addEventListener("abort", abort);
    try {
      return await new Promise((resolve, reject) => {
        stop.signal.addEventListener("abort", () => reject(stop.signal.reason));
        work(stop.signal).then(resolve, reject);
      });
    } finally {
      for (const cause of causes) cause?.removeEventListener("abort", abort);
    }
  }

  /** Waits, or throws as soon as the call has to end. @param {number} milliseconds */
  async pause(milliseconds) {
    await this.within(
      (signal) =>
        new Promise((resolve) => {
          const timer = setTimeout(resolve, milliseconds);
          signal.addEventListener("abort", () => clearTimeout(timer));
        }),
    );
  }
}
