// Lists of any length, as arguments and as results.

/** @template T @typedef {Iterable<T> | AsyncIterable<T>} Many an array, a generator or a stream */
/**
 * The results of a call, in order. Await it to get them as an array, or write `for await (… of theCall())` to get them
 * one by one in bounded memory.
 * @template T @typedef {Promise<T[]> & AsyncIterable<T>} Sequence
 */

/**
 * Returns a generator's items as a Sequence. Unlike a generator, it does its work even if nobody iterates over it, so
 * a caller who only awaits it cannot lose a write.
 * @template T
 * @param {AsyncGenerator<T>} items
 * @param {(all: T[]) => void} [check] may throw, for a caller who awaits the whole list
 * @returns {Sequence<T>}
 */
export function sequenceOf(items, check) {
  let hasBegun = false;
  const collected = Promise.resolve().then(async () => {
    if (hasBegun) throw new TypeError("either iterate over the results or await them, but not both");
    hasBegun = true;
    const all = [];
    for await (const item of items) all.push(item);
    return all;
  });
  const checked = collected.then((all) => {
    check?.(all);
    return all;
  });
  async function* fromMemory() {
    yield* await collected;
  }
  return Object.assign(checked, {
    [Symbol.asyncIterator]() {
      checked.catch(() => {}); // the loop gets any error
      if (hasBegun) return fromMemory();
      hasBegun = true;
      return items;
    },
  });
}

/**
 * Divides a list into parts, none of which is empty.
 * @template T @param {Many<T>} items @param {number} size the most items in a part
 * @returns {AsyncGenerator<T[]>}
 */
export async function* inParts(items, size) {
  let part = [];
  for await (const item of items) {
    if (part.push(item) < size) continue;
    yield part;
    part = [];
  }
  if (part.length > 0) yield part;
}

/** Bounds the memory that a long list needs. A circle of more pages than that is not noticed. */
const MAX_CURSORS = 10_000;

/**
 * Yields the items of all pages of a list.
 * @template T
 * @param {(cursor?: string) => Promise<{items: T[], next?: string}>} read returns a page, and the cursor of any next one
 * @param {string} [cursor] of the first page
 * @returns {AsyncGenerator<T>}
 */
export async function* fromPages(read, cursor) {
  const used = new Set();
  do {
    if (used.size === MAX_CURSORS) used.clear();
    used.add(cursor);
    const { items, next } = await read(cursor);
    // A proxy or a cache that ignores the query causes that.
    if (next && used.has(next)) throw new Error("something other than a node answered: it repeats an earlier page");
    yield* items;
    cursor = next;
  } while (cursor);
}
