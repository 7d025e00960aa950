/** Rejection is a verdict, with a code of the protocol. Any other error means that there is none. */
export class Rejection extends Error {
  /** @param {string} code @param {string} why */
  constructor(code, why) {
    super(why);
    this.name = "Rejection";
    this.code = code;
  }
}

/** @type {(condition: unknown, code: string, why: string) => asserts condition} */
export function need(condition, code, why) {
  if (!condition) throw new Rejection(code, why);
}

/** checkOptions keeps a caller's mistake from becoming a verdict. @param {{keys?: unknown, network?: string, maxAge?: number}} options */
export function checkOptions({ keys, network = "production", maxAge = 0 } = {}) {
  if (typeof keys !== "function") throw new TypeError("the option keys must be a function, such as keysAt(node)");
  if (!["production", "staging", "development"].includes(network)) throw new TypeError("network must be production, staging or development");
  if (!(maxAge >= 0)) throw new TypeError("maxAge must be a number of seconds");
}
