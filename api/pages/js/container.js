// Walks through the nested elements of an MP4 or a Matroska (WebM) file, without reading all of it.

/** @typedef {{id: string, start: number, size: number}} Header of an element, whose content begins at start */

/** Bounds the elements of a container that one Walker reads, unless it is given another limit. */
const MOST_ELEMENTS = 4096;
/** A header and the first eight bytes of its content fit into so many bytes. */
const HEAD_BYTES = 24;
/** So many bytes are read at once, because each read is slow and most packets are small. */
const CHUNK_BYTES = 65_536;

/** Returns one character for each byte. @param {Blob} file @param {number} from @param {number} length */
export const textAt = async (file, from, length) =>
  String.fromCharCode(...new Uint8Array(await file.slice(from, from + length).arrayBuffer()));

/** @param {string} bytes in big-endian order */
export const numberOf = (bytes, first = 0) => [...bytes].reduce((sum, byte) => 256 * sum + byte.charCodeAt(0), first);

/** @param {string} bytes @returns {Header} */
export function boxHeader(bytes) {
  const id = bytes.slice(4, 8);
  const length = numberOf(bytes.slice(0, 4)) || Infinity;
  if (length === 1) return { id, start: 16, size: numberOf(bytes.slice(8)) - 16 };
  return { id, start: 8, size: length - 8 };
}

/** The ID and the size state their own lengths by leading zeros. @param {string} bytes @returns {Header} */
export function ebmlHeader(bytes) {
  const lengthAt = (/** @type {number} */ at) => Math.clz32(bytes.charCodeAt(at) | 1) - 23;
  const idBytes = lengthAt(0);
  const sizeBytes = lengthAt(idBytes);
  const start = idBytes + sizeBytes;
  const size = numberOf(bytes.slice(idBytes + 1, start), bytes.charCodeAt(idBytes) & (0xff >> sizeBytes));
  const isUnknown = size >= 2 ** (7 * sizeBytes) - 1; // as in a browser's recording
  return { id: bytes.slice(0, idBytes), start, size: isUnknown ? Infinity : size };
}

/** The IDs of some elements of Matroska. */
export const EBML = {
  segment: "\x18\x53\x80\x67",
  info: "\x15\x49\xa9\x66",
  timestampScale: "\x2a\xd7\xb1",
  tracks: "\x16\x54\xae\x6b",
  track: "\xae",
  trackNumber: "\xd7",
  trackType: "\x83",
  cluster: "\x1f\x43\xb6\x75",
  timestamp: "\xe7",
  simpleBlock: "\xa3",
  blockGroup: "\xa0",
  block: "\xa1",
};

/** @param {Blob} file */
export const isMatroska = async (file) => (await textAt(file, 0, 4)) === "\x1aE\xdf\xa3";

/** Reads a bounded number of elements, and finds nothing after that. */
export class Walker {
  #headerOf;
  #remaining;

  /** @param {(bytes: string) => Header} headerOf */
  constructor(headerOf, mostElements = MOST_ELEMENTS) {
    this.#headerOf = headerOf;
    this.#remaining = mostElements;
  }

  get exhausted() {
    return this.#remaining <= 0;
  }

  /**
   * Yields where each element's content lies in the parent, and its first eight bytes.
   * @param {Blob} parent @param {string[]} [flattened] the elements that are replaced by their own children
   */
  async *children(parent, flattened = []) {
    let chunk = new Uint8Array();
    let chunkStart = 0;
    for (let at = 0; at < parent.size && !this.exhausted; ) {
      this.#remaining--;
      if (at + HEAD_BYTES > chunkStart + chunk.length) {
        chunk = new Uint8Array(await parent.slice(at, at + CHUNK_BYTES).arrayBuffer());
        chunkStart = at;
      }
      const head = String.fromCharCode(...chunk.subarray(at - chunkStart).subarray(0, HEAD_BYTES));
      const { id, start, size } = this.#headerOf(head.slice(0, 16));
      at += start;
      if (flattened.includes(id)) continue;
      const to = Math.min(at + Math.max(size, 0), parent.size);
      yield { id, from: at, to, bytes: head.slice(start, start + Math.min(to - at, 8)) };
      at = to;
    }
  }

  /** Yields the contents at a path. @param {Blob} parent @param {string[]} path @returns {AsyncGenerator<Blob>} */
  async *all(parent, [wanted, ...below]) {
    for await (const { id, from, to } of this.children(parent)) {
      if (id !== wanted) continue;
      const content = parent.slice(from, to);
      yield* below.length > 0 ? this.all(content, below) : [content];
    }
  }

  /** Returns the first content at a path, or an empty one. @param {Blob} parent @param {string[]} path */
  async first(parent, path) {
    for await (const content of this.all(parent, path)) return content;
    return new Blob([]);
  }

  /** Returns the first 32 bytes at a path. @param {Blob} parent @param {string[]} path */
  async bytes(parent, path) {
    return textAt(await this.first(parent, path), 0, 32);
  }
}
