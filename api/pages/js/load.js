// Loads a script when it is first needed. Most readers never need the verifiers.
import { plainText } from "./dom.js";

/** @type {Map<string, number>} a browser remembers an import that failed, so the next attempt needs another address */
const failures = new Map();

/** Returns a script's exports, or throws a reason for people. @param {string} name @returns {Promise<any>} */
export function load(name) {
  const count = failures.get(name) ?? 0;
  return import(count > 0 ? `./${name}?retry=${count}` : `./${name}`).catch(() => {
    failures.set(name, count + 1);
    throw new Error(plainText("js.unreachable"));
  });
}
