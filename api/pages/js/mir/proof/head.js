// Checks the signatures and the paths in the proof of one log. log.js decides whether the signatures are good enough.
import { hex } from "../bytes.js";
import { keyOf, readHead, readSelection, rootOf, signsNote, timeOf } from "../indexed.js";
import { endAt } from "../keyend.js";
import { readKeys } from "../keys.js";
import { readOrigin } from "../receipt.js";
import { listOf } from "./records.js";

/** @typedef {import("./store.js").Reader} Reader */
/**
 * @typedef {object} Head a log's head, with everything that leads to its roots
 * @property {string} signer the log under whose name it is signed
 * @property {number} size
 * @property {Date} time
 * @property {string} unsigned why no key of the log's own node confirms it, or ""
 * @property {string[]} checkedBy the other nodes that have signed a check
 * @property {Map<string, import("../indexed.js").IndexKey>} lists by key in hex
 * @property {Map<string, number>} times by record hash
 * @property {NonNullable<ReturnType<typeof readSelection>>[]} selections those that the log's own node has signed
 */
/** @typedef {Head | {fault: import("./report.js").Gap}} Examined */

const MAX_CHECKS = 4;
const EXCUSES = new Map([
  ["no-head", "the log has signed no index, so its node may run an older version"],
  ["catching-up", "it is still catching up with the log"],
  ["fault", "the log has signed a wrong index or two histories"],
  ["not-held", "it does not hold the log"],
  ["too-large", "the answer has no room for it"],
]);

/**
 * @param {{origin: string, node: string}} log @param {any} given @param {Reader} reader @returns {Promise<Examined>}
 */
export async function examine({ origin, node }, given, reader) {
  /** @param {"unproved" | "invalid"} verdict @param {string} text */
  const fail = (verdict, text) => ({ fault: { verdict, origin, text } });
  if (!given.head) {
    const excuse = EXCUSES.get(given.unproved);
    if (excuse) return fail("unproved", `The node has no proof for ${origin}. It says that ${excuse}.`);
    return fail("unproved", `The node gave no proof for ${origin}.`);
  }
  const head = readHead(given.head);
  if (head?.origin !== origin) return fail("invalid", `The head of ${origin} is malformed, or belongs to another log.`);
  const proofs = listOf(given.keys);
  if (proofs.some((proof) => rootOf(proof) !== head.root)) {
    return fail("invalid", `The proof does not match the index that ${origin} has signed.`);
  }
  const times = new Map();
  for (const item of [...listOf(given.unfiled), ...proofs.flatMap(({ items }) => items ?? [])]) {
    if (item.logged) times.set(item.record, timeOf(item, head));
    if (times.get(item.record) === null) {
      return fail("invalid", `The time of an entry does not match the log that ${origin} has signed.`);
    }
  }
  const keys = await keysOf(reader, node);
  let unsigned = "";
  if (keys === null) {
    unsigned = `The keys of ${node} could not be looked up.`;
  } else if (await signsNote(keys.ended, head.text, head.line)) {
    unsigned = `The head of ${origin} is signed by a key that ${node} no longer uses.`;
  } else if (!(await signsNote(keys.current, head.text, head.line))) {
    unsigned = `The head of ${origin} is not signed by a known key of ${node}.`;
  }
  const selections = [];
  for (const s of [given.selections].flat().map(readSelection)) {
    if (s?.origin === origin && (await signsNote(keys?.current ?? [], s.text, s.line))) selections.push(s);
  }
  const lists = new Map(proofs.map((proof) => [hex(keyOf(proof.space, proof.name)), proof]));
  const checkedBy = await checkersOf(reader, node, head.checkText, given.checks);
  return { ...head, unsigned, checkedBy, lists, times, selections };
}

/**
 * keysOf returns the keys with which a node can sign now, and the others that its domain publishes. It returns null
 * if they cannot be had.
 * @param {Reader} reader @param {string} domain
 */
async function keysOf(reader, domain) {
  try {
    const keys = [...readKeys(await reader.keys(domain)).values()];
    const ended = keys.filter(({ ends }) => endAt(ends, reader.now));
    return { current: keys.filter((key) => !ended.includes(key)), ended };
  } catch {
    return null;
  }
}

/**
 * checkersOf returns the other nodes whose checks of a head are valid.
 * @param {Reader} reader @param {string} node of the log @param {string} text @param {unknown} checks
 */
async function checkersOf(reader, node, text, checks) {
  /** @type {string[]} */
  const mirrors = [];
  for (const line of (Array.isArray(checks) ? checks : []).slice(0, MAX_CHECKS).map(String)) {
    const mirror = readOrigin(line.split(" ")[1] ?? "")?.domain;
    if (!mirror || mirror === node || mirrors.includes(mirror)) continue;
    if (await signsNote((await keysOf(reader, mirror))?.current ?? [], text, line)) mirrors.push(mirror);
  }
  return mirrors;
}
