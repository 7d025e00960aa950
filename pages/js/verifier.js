// Loads mir.js only when there is something to verify, because most readers never need it.
import { say } from "./dom.js";

let failures = 0; // a browser remembers an import that failed, so the next attempt needs another address

/** loadVerifier gives mir.js, and the trust with which it checks the keys that domains publish now. */
export async function loadVerifier() {
  /** @type {typeof import("./mir.js")} */
  const mir = await import(failures ? `./mir.js?retry=${failures}` : "./mir.js").catch(() => {
    failures++;
    throw new Error(say("js.unreachable").join(""));
  });
  return { mir, trust: { keys: mir.keysAt(location.origin), network: document.body.dataset.network } };
}
