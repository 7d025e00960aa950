// Work that takes many requests.
import { reason } from "../../js/dom.js";
import { repeat } from "../../js/retry.js";
import { element, Refusal, text } from "./common.js";

/** The longest wait, in milliseconds. A node asks for a longer one only when a quota is used up. */
const PATIENCE = 120_000;

/** A person is watching, so a node that does not answer is reported at once. @param {unknown} error */
const waitAfter = (error) => (error instanceof Refusal && error.wait > 0 ? error.wait : undefined);

/**
 * Repeats a request for as long as the node asks for a short wait.
 * @template T @param {() => Promise<T>} request
 */
export const patiently = (request) => repeat(request, { patience: PATIENCE, waitAfter });

/**
 * Works through a list, and shows the progress. The browser warns anybody who tries to leave meanwhile.
 * @template T @param {T[]} items @param {() => string} summary
 * @param {(item: T, show: (share: number) => void) => Promise<void>} work may show how much of a long item is done, up to 1
 */
export async function withProgress(items, summary, work) {
  const bar = Object.assign(element("#progress", HTMLProgressElement), { max: items.length, value: 0, hidden: false });
  const stay = (/** @type {Event} */ event) => event.preventDefault();
  addEventListener("beforeunload", stay);
  try {
    for (const [done, item] of items.entries()) {
      const show = (/** @type {number} */ share) => {
        bar.value = done + share;
        element("#progress + .message").textContent = `${summary()} ${text("do.working")}`;
      };
      show(0);
      await work(item, show);
    }
  } catch (error) {
    throw new Error(`${summary()} ${text("do.stopped")} ${reason(error)}`);
  } finally {
    bar.hidden = true;
    removeEventListener("beforeunload", stay);
  }
}
