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
