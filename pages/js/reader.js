// mirnode/reader gives a program the answer that a person gets from a node's page. It is a module of its own, so
// that programs which only sign or verify load no code for pictures. The manual: /manual/guides/check-uploads.
import { gatherEvidence, queryOf } from "./evidence.js";
import { hashFile } from "./mir.js";
import { Nodes } from "./nearby.js";
import { prepare } from "./prepare.js";

/** @typedef {import("./mir/client.js").Coverage} Coverage */
/** @typedef {{data: Uint8Array | Uint8ClampedArray, width: number, height: number}} Pixels upright, in RGBA */
/**
 * @typedef {object} Said a statement, and how well its file matches yours
 * @property {string} topic "whose" for a claim or a denial, and otherwise "else"
 * @property {string} [domain] the verified domain for which it speaks
 * @property {boolean} [unconfirmed] that domain has not confirmed the signing key
 * @property {boolean} [own] it is by the speaker in the headline
 * @property {string} [label] a standard term, such as "ai" or "satire"
 * @property {string} file the hash of the file that it is about
 * @property {string} match such as "exact", "copy", "differs" or "alike"
 * @property {number} [share] how much of your picture was compared, up to 1
 * @property {import("./mir/client.js").Assertion} assertion
 */
/**
 * @typedef {object} Result see /manual/reference/answers
 * @property {string} artifactHash
 * @property {string} state
 * @property {string} headline
 * @property {{text: string, cautions?: string[], about?: string, quote?: string, source?: string}[]} sentences
 * @property {string} caveat
 * @property {Said[]} [shown] the statements behind the sentences, in reading order
 * @property {Said} [related]
 * @property {Said[]} [counted]
 * @property {string} [dispute]
 * @property {string} [opposite]
 * @property {boolean} [undecided]
 * @property {string} search
 * @property {boolean} [incomplete]
 * @property {Coverage} [coverage]
 * @property {string} node the URL of the node that answered
 * @property {string} link
 * @property {string[]} codes the file's content codes, for `concerns`
 * @property {string[]} matched the hashes of the other files that the answer is about, for `concerns`
 */

/** @param {import("./mir.js").Client} node @param {string} hash @param {import("./evidence.js").Question} question */
async function askAt(node, hash, question) {
  const { body } = question;
  const reply = await node.request(body ? "POST" : "GET", `/a/${hash}/answer${queryOf(question)}`, body);
  if (reply?.answer?.artifactHash !== hash) throw new Error("the node's answer is not about this file");
  return /** @type {{answer: Result, candidates: import("./evidence.js").Candidate[]}} */ (reply);
}

/** @param {Result} answer */
function matchedFiles({ artifactHash, shown = [], counted = [], related }) {
  const files = [...shown, ...counted, ...(related ? [related] : [])].map((said) => said.file);
  return [...new Set(files)].filter((file) => file !== artifactHash);
}

/**
 * Asks the fastest of some nodes, and moves on when a node is down, busy, not current, or does not keep a
 * record. It sends no credentials. Keep one for the life of the program, since it remembers which nodes answer well.
 */
export class Reader {
  #nodes;

  /**
   * @param {string} nodes up to 16 addresses, with commas between them; in Node.js, domains work too
   * @param {{timeout?: number}} [options] the timeout of each request is in milliseconds, and 10 seconds by default
   */
  constructor(nodes, { timeout = 10_000 } = {}) {
    this.#nodes = new Nodes(nodes, timeout);
  }

  /**
   * Hashes a file, searches for the files that it may be a copy of, compares it with them, and returns the answer.
   * The file is not sent. A search that fails is an error, which is a TypeError if the file itself is the cause.
   * @param {Blob | Uint8Array | ArrayBuffer} file
   * @param {{pixels?: Pixels, onlyHash?: boolean}} [options] Node.js needs a picture's pixels
   * @returns {Promise<Result>}
   */
  async check(file, { pixels, onlyHash = false } = {}) {
    if (!(file instanceof Blob || file instanceof Uint8Array || file instanceof ArrayBuffer)) {
      throw new TypeError("check takes a Blob or the bytes of a file");
    }
    const blob = file instanceof Blob ? file : new Blob([/** @type {BlobPart} */ (file)]);
    const hash = await hashFile(blob);
    const copy = onlyHash ? { codes: [] } : await prepare(blob, pixels);
    const { value, node } = await this.#nodes.ask(async (client) => {
      const { answer, uncompared } = await gatherEvidence(copy, (question) => askAt(client, hash, question));
      if (uncompared) throw uncompared;
      return { value: answer, coverage: answer.coverage, lacks: answer.incomplete };
    });
    return { ...value, node, codes: copy.codes, matched: matchedFiles(value) };
  }

  /**
   * Reads anything else, such as a claim. The question may be called for several nodes in turn, so it must not write.
   * @template T @param {(node: import("./mir.js").Client) => Promise<T>} question
   * @returns {Promise<{answer: T, node: string}>}
   */
  async ask(question) {
    const { value, node } = await this.#nodes.ask(async (client) => {
      const value = await question(client);
      const { coverage, blocked } = Object(value);
      return { value, coverage, lacks: blocked?.length > 0 };
    });
    return { answer: value, node };
  }
}
