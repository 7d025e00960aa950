// The loop that sends something to a node again. The package and the portal share it, and differ only in their policy.
// The Go package internal/base/retry has the same pauses.
import { Deadline } from "./deadline.js";

/**
 * @typedef {object} Policy
 * @property {number} patience for how many milliseconds to go on. If a node asks for a longer pause than is left, as it
 *   does when a daily quota is used up, there is no pause at all.
 * @property {(error: unknown) => number | undefined} waitAfter returns the seconds that the node asks to wait, 0 if
 *   it does not say, and undefined if the error is final
 * @property {Deadline} [deadline]
 */

const SECOND = 1000;
/** The longest pause between two attempts to reach a node that names no time. */
const SLOWEST_POLL = 4 * SECOND;

/**
 * Calls an attempt until it succeeds, and otherwise throws its last error. The patience begins anew after an error
 * whose `progress` is true, because a plan lets a part of a list through at a time.
 * @template T @param {() => Promise<T>} attempt @param {Policy} policy
 */
export async function repeat(attempt, { patience, waitAfter, deadline = new Deadline() }) {
  let left = patience;
  for (let poll = SECOND; ; poll = Math.min(2 * poll, SLOWEST_POLL)) {
    const began = performance.now();
    try {
      return await attempt();
    } catch (error) {
      const seconds = waitAfter(error);
      if (seconds === undefined) throw error;
      if (Object(error).progress) left = patience;
      else left -= SECOND * Math.floor((performance.now() - began) / SECOND);
      const pause = Math.max(seconds ? seconds * SECOND : Math.min(poll, left), SECOND);
      const hasTime = pause <= left && pause < deadline.left();
      if (!hasTime) throw error;
      left -= pause;
      await deadline.pause(pause);
    }
  }
}
