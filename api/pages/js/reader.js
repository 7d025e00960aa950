// mirnode/reader gives a program the answer that a person gets from a node's page. It is a module of its own, so
// that programs which only sign or verify load no code for pictures. The manual: /manual/guides/check-uploads.
import { Deadline } from "./deadline.js";
import { gatherEvidence, queryOf } from "./evidence.js";
import { hashFile } from "./mir.js";
import { Nodes } from "./nearby.js";
import { prepare } from "./prepare.js";
import { inParts, sequenceOf } from "./sequence.js";
import { Turns } from "./turns.js";
import { Domains, mentioned, OwnMirror, verifyAnswer } from "./verify.js";

/** @typedef {import("./mir/api.js").Coverage} Coverage */
/** @typedef {import("./deadline.js").Limits} Limits */
/** @typedef {{data: Uint8Array | Uint8ClampedArray, width: number, height: number}} Pixels upright, in RGBA */
/**
 * @typedef {object} Track the result of comparing the frames or the sound of a recording
 * @property {string} outcome such as "no-difference", "cropped", "different" or "unknown"
 * @property {number} [count] how many frames were compared
 * @property {number} [share] how much of your recording the signed one accounts for, up to 1
 * @property {number} [changed] how much of the picture differs, up to 1
 * @property {{from: number, to: number}[]} [differs] in seconds from the start of your recording
 * @property {number} [gap] the longest time without a compared frame, in seconds
 * @property {boolean} [retimed] something was cut, inserted or reordered, or the speed differs
 * @property {boolean} [extended] your recording has more before or after the signed one
 */
/**
 * @typedef {object} Said a statement, and how well its file matches yours
 * @property {string} topic "whose" for a claim or a denial, and otherwise "else"
 * @property {string} [domain] the verified domain for which it speaks
 * @property {boolean} [ownWord] it is that domain's own word; act on no other statement
 * @property {string[]} [cautions] codes such as "key-stolen"
 * @property {string} [holder] "earlier" or "later", if the answer has several holders of the domain
 * @property {boolean} [unconfirmed] that domain has not confirmed the signing key, or has disowned it
 * @property {boolean} [own] it is by the speaker in the headline
 * @property {string} [label] a standard term, such as "ai" or "satire"
 * @property {boolean} verified its signatures and its match were checked here, and its domain vouches for the keys
 * @property {string} [unverified] why it is only the node's word, such as "no-dns"
 * @property {boolean} [contradicted] the domain's own answer does not show that it vouches for the keys, as the node says
 * @property {boolean} [lapsed] the node says that the domain has lapsed, and DNS agrees; it is never verified then
 * @property {string} file the hash of the file that it is about
 * @property {string} match such as "exact", "copy", "differs" or "alike"
 * @property {string} [extent] the part of your file on which the match rests, such as "first-frame" or "scene"
 * @property {boolean} [otherFile] its speaker claims your exact file, so this is about a look-alike
 * @property {boolean} [mirrored] your picture is a mirror image of that file
 * @property {number} [share] how much of your picture was compared, up to 1
 * @property {{frames?: Track, sound?: Track}} [tracks] for a recording, with up to four differences in each
 * @property {import("./mir/api.js").Assertion} assertion
 */
/**
 * @typedef {object} Result see /manual/reference/answers
 * @property {string} artifactHash
 * @property {string} state
 * @property {string} headline like all sentences, it comes from the node, and is not verified
 * @property {{text: string, cautions?: string[], about?: string, quote?: string, source?: string}[]} sentences
 * @property {string} caveat
 * @property {string} [language] of the sentences, unless they are in English
 * @property {string} [notice] says that a model has translated the sentences; show it with them
 * @property {Said[]} [shown] the statements behind the sentences, in reading order
 * @property {Said} [related]
 * @property {Said[]} [counted]
 * @property {string} [dispute]
 * @property {string} [opposite]
 * @property {boolean} [undecided]
 * @property {string} search
 * @property {string} [extent] the only part of your file that was searched for
 * @property {{hidden?: boolean, subtitles?: boolean}} [extras] what your recording holds that was not compared
 * @property {boolean} [incomplete]
 * @property {boolean} [onlySilence] it is incomplete only because some other node is silent
 * @property {Coverage} [coverage]
 * @property {string} node the URL of the node that answered
 * @property {string} link
 * @property {string[]} codes the file's content codes, for `concerns`
 * @property {string[]} matched the hashes of the other files that the answer is about, for `concerns`
 */

/**
 * @param {import("./mir.js").Client} node @param {string} hash @param {import("./evidence.js").Question} question
 * @param {string} [language]
 */
async function askAt(node, hash, question, language) {
  const { body } = question;
  const query = queryOf(question, null, language);
  const reply = await node.request(body ? "POST" : "GET", `/a/${hash}/answer${query}`, body);
  if (reply?.answer?.artifactHash !== hash) throw new Error("the node's answer is not about this file");
  // A node that ignores `extent` would take the outcome for one frame to be about the whole file.
  if (question.extent && !reply.answer.extent) reply.comparables = [];
  // A node that ignores `extras` would call a file with hidden material a copy.
  if (question.extras?.includes("hidden") && !reply.answer.extras) reply.comparables = [];
  return /** @type {{answer: Result, candidates: {id: string}[]} & Partial<import("./verify.js").Seen>} */ (reply);
}

/** @param {Result} answer */
function matchedFiles(answer) {
  const files = new Set(mentioned(answer).map((said) => said.file));
  return [...files].filter((file) => file !== answer.artifactHash);
}

/**
 * Gets one node's answer, and verifies its statements.
 * @param {import("./mir.js").Client} node @param {string} hash @param {import("./evidence.js").Copy} copy
 * @param {(coverage?: Coverage) => Domains} domainsFor @param {string} [language]
 */
async function checkAt(node, hash, copy, domainsFor, language) {
  /** @type {import("./verify.js").Seen["comparisons"]} */
  const comparisons = [];
  /** @type {typeof copy.compare} */
  const compare = async (pictures) => {
    const results = (await copy.compare?.(pictures)) ?? "";
    if (results) comparisons.push(...pictures.map((picture, i) => ({ ...picture, result: results[i] })));
    return results;
  };
  const gathered = await gatherEvidence({ ...copy, compare: copy.compare && compare }, async (question) => {
    const reply = await askAt(node, hash, question, language);
    return { ...reply, answer: reply }; // so that the chosen answer comes back with its records
  });
  if (gathered.uncompared) throw gathered.uncompared;
  const { answer, codeRecords = {}, records } = gathered.answer;
  const { coverage, incomplete, onlySilence } = answer;
  const seen = { hash, copy, comparisons, codeRecords, records };
  const unbacked = await verifyAnswer(answer, seen, node, domainsFor(coverage));
  return { value: answer, coverage, lacks: unbacked || (incomplete && !onlySilence) };
}

/** More checks at once would exceed a node's limits, and their codes would keep the requests of others waiting. */
const MOST_AT_ONCE = 8;

/**
 * Asks the fastest of some nodes, and moves on when a node is down, busy, not current, or does not keep a
 * record. If no other node answers, each request waits for a busy one for up to the timeout. It sends no credentials.
 * Keep one for the life of the program, since it remembers which nodes answer well.
 */
export class Reader {
  #nodes;
  #domains;
  #mirror;
  #turns = new Turns(MOST_AT_ONCE);

  /**
   * @param {string} nodes up to 16 addresses, with commas between them; in Node.js, domains work too
   * @param {object} [options]
   * @param {number} [options.timeout] of each request, in milliseconds; 10 seconds by default
   * @param {import("./mir/keys.js").Keys} [options.keys] gives a domain's mir.json, or "", in place of asking DNS
   * @param {string} [options.ownMirror] the URL of a mirror that you run; it takes the place of `nodes` and `keys`, so
   *   nothing else is contacted
   */
  constructor(nodes, { timeout = 10_000, keys, ownMirror } = {}) {
    this.#domains = new Domains(keys);
    this.#mirror = ownMirror ? new OwnMirror(ownMirror) : undefined;
    this.#nodes = new Nodes(ownMirror || nodes, timeout);
  }

  /**
   * Returns the source of keys for one node's answer.
   * @param {import("./mir.js").Client} node @param {string} url @param {Coverage} [coverage]
   */
  #domainsAt(node, url, coverage) {
    if (!this.#mirror) return this.#domains.at(node, url, coverage);
    this.#mirror.demand(coverage);
    return Domains.atMirror(node);
  }

  /**
   * Hashes a file, searches for the files that it may be a copy of, compares it with them, and returns the answer.
   * The file is not sent. A search that fails is an error, which is a TypeError if the file itself is the cause.
   * Up to eight checks run at a time, and further ones wait for their turn.
   * @param {Blob | Uint8Array | ArrayBuffer} file
   * @param {object} [options]
   * @param {Pixels} [options.pixels] Node.js needs these for a picture
   * @param {boolean} [options.onlyHash]
   * @param {boolean} [options.searchSound] also sends codes of the sound, which reveal something about what is said
   * @param {Float32Array} [options.samples] Node.js needs these for that search: mono, at 8,000 Hz, from -1 to 1
   * @param {string} [options.language] of the sentences, such as "es"; English by default
   * @param {number} [options.timeout] the milliseconds after which the whole check fails with a `TimeoutError`
   * @param {AbortSignal} [options.signal] makes the check fail with the signal's reason
   * @returns {Promise<Result>}
   */
  async check(file, { pixels, onlyHash = false, searchSound = false, samples, language, ...limits } = {}) {
    if (!(file instanceof Blob || file instanceof Uint8Array || file instanceof ArrayBuffer)) {
      throw new TypeError("check takes a Blob or the bytes of a file");
    }
    const blob = file instanceof Blob ? file : new Blob([/** @type {BlobPart} */ (file)]);
    return this.#inTurn(new Deadline(limits), async (signal) => {
      const hash = await hashFile(blob);
      const copy = onlyHash ? { codes: [] } : await prepare(blob, { pixels, searchSound, samples });
      return this.#answerAbout(hash, copy, language, signal);
    });
  }

  /**
   * Returns the answers about any number of files, in the order of their hashes. It finds only exact files, as `check`
   * does with `onlyHash`. The first failure ends the list, and is a TypeError if a hash is malformed.
   * @param {import("./sequence.js").Many<string>} hashes SHA-256 hashes, each as 64 hex digits
   * @param {Limits & {language?: string}} [options] the limits are for the whole list
   * @returns {import("./sequence.js").Sequence<Result>}
   */
  checkHashes(hashes, { language, ...limits } = {}) {
    const deadline = new Deadline(limits);
    const checkHash = async (/** @type {string} */ hash) => {
      if (!/^[0-9a-f]{64}$/i.test(hash)) throw new TypeError("each hash must be a SHA-256 hash of 64 hex digits");
      return this.#inTurn(deadline, (signal) => this.#answerAbout(hash.toLowerCase(), { codes: [] }, language, signal));
    };
    async function* results() {
      for await (const part of inParts(hashes, MOST_AT_ONCE)) {
        for (const outcome of await Promise.allSettled(part.map(checkHash))) {
          if (outcome.status === "rejected") throw outcome.reason;
          yield outcome.value;
        }
      }
    }
    return sequenceOf(results());
  }

  /** @template T @param {Deadline} deadline @param {(signal: AbortSignal) => Promise<T>} work */
  #inTurn(deadline, work) {
    return deadline.within((signal) =>
      this.#turns.take(() => {
        signal.throwIfAborted();
        return work(signal);
      }),
    );
  }

  /**
   * @param {string} hash @param {import("./evidence.js").Copy & {codes: string[]}} copy
   * @param {string | undefined} language @param {AbortSignal} signal
   * @returns {Promise<Result>}
   */
  async #answerAbout(hash, copy, language, signal) {
    const { value, node } = await this.#nodes.ask(async (client, url) => {
      await this.#mirror?.confirm(client);
      return checkAt(client, hash, copy, (coverage) => this.#domainsAt(client, url, coverage), language);
    }, signal);
    return { ...value, node, codes: copy.codes, matched: matchedFiles(value) };
  }

  /**
   * Reads anything else, such as a claim. The question may be called for several nodes in turn, so it must not write.
   * @template T @param {(node: import("./mir.js").Client) => Promise<T>} question
   * @param {Limits} [limits]
   * @returns {Promise<{answer: T, node: string}>}
   */
  async ask(question, limits) {
    const askOne = async (/** @type {import("./mir.js").Client} */ client) => {
      await this.#mirror?.confirm(client);
      const value = await question(client);
      const { coverage, blocked } = Object(value);
      return { value, coverage, lacks: blocked?.length > 0 };
    };
    const { value, node } = await new Deadline(limits).within((signal) => this.#nodes.ask(askOne, signal));
    return { answer: value, node };
  }
}
