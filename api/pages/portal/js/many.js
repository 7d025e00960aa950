// Work that takes many requests.
import { reason } from "../../js/dom.js";
import { element, Refusal, text } from "./common.js";

/** The longest wait, in seconds. A node asks for a longer one only when a quota is used up. */
const MAX_WAIT = 120;
const MAX_TRIES = 10;

/**
 * Repeats a request for as long as the node asks for a short wait.
 * @template T @param {() => Promise<T>} request
 */
export async function patiently(request) {
  for (let tries = 1; ; tries++) {
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof Refusal && error.wait > 0 && error.wait <= MAX_WAIT && tries < MAX_TRIES)) throw error;
      if ("progress" in error && error.progress) tries = 0;
      await new Promise((resolve) => setTimeout(resolve, error.wait * 1000));
    }
  }
}

/**
 * Works through a list, and shows the progress. The browser warns anybody who tries to leave meanwhile.
 * @template T @param {T[]} items @param {() => string} summary @param {(item: T) => Promise<void>} work
 */
export async function withProgress(items, summary, work) {
  const bar = Object.assign(element("#progress", HTMLProgressElement), { max: items.length, value: 0, hidden: false });
  const stay = (/** @type {Event} */ event) => event.preventDefault();
  addEventListener("beforeunload", stay);
  try {
    for (const item of items) {
      element("#progress + .message").textContent = `${summary()} ${text("do.working")}`;
      await work(item);
      bar.value++;
    }
  } catch (error) {
    throw new Error(`${summary()} ${text("do.stopped")} ${reason(error)}`);
  } finally {
    bar.hidden = true;
    removeEventListener("beforeunload", stay);
  }
}
