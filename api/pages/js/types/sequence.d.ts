export type Many<T> = Iterable<T> | AsyncIterable<T>;
export type Sequence<T> = Promise<T[]> & AsyncIterable<T>;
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
export declare function sequenceOf<T>(items: AsyncGenerator<T>, check?: (all: T[]) => void): Sequence<T>;
/**
 * Divides a list into parts, none of which is empty.
 * @template T @param {Many<T>} items @param {number} size the most items in a part
 * @returns {AsyncGenerator<T[]>}
 */
export declare function inParts<T>(items: Many<T>, size: number): AsyncGenerator<T[]>;
/**
 * Yields the items of all pages of a list.
 * @template T
 * @param {(cursor?: string) => Promise<{items: T[], next?: string}>} read returns a page, and the cursor of any next one
 * @param {string} [cursor] of the first page
 * @returns {AsyncGenerator<T>}
 */
export declare function fromPages<T>(read: (cursor?: string) => Promise<{
    items: T[];
    next?: string;
}>, cursor?: string): AsyncGenerator<T>;
