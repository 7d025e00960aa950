// Keeps a node's proof out of its checker's reach. A record comes out only as an entry of a verified log, or as a
// declaration that verifies with the caller's key. Package assertions/proof/internal/evidence does the same in Go.
import { base64url, hex } from "../bytes.js";
import { readHead } from "../indexed.js";
import { isKey, verifies } from "../keys.js";
import { readOrigin } from "../receipt.js";
import { sha256 } from "../sha256.js";
import { examine } from "./head.js";
import { Log } from "./log.js";
import { formerHome, linkText, listOf, readRecord } from "./records.js";

/** @typedef {import("./records.js").Parsed} Parsed */
/** @typedef {{keys: import("../keys.js").Keys, network: string, now: number, maxAge: number}} Reader in milliseconds */
/** @typedef {{move: Parsed, laterHomes: string[]}} Departure says that an issuer has left a node */

const MAX_LOGS = 256;
const MAX_SUGGESTIONS = 32;
const DECLARATIONS = [
  "endorsement",
  "predecessor",
  "domain-change",
  "key-revocation",
  "key-compromise",
  "key-succession",
  "direct-revocation",
];
/** @type {Record<string, string>} */
const LOG_NAMES = { production: "mir", staging: "mir-staging", development: "mir-dev" };

/** @template T @param {Map<string, T[]>} lists @param {string} name @param {T} value */
function append(lists, name, value) {
  if (!lists.has(name)) lists.set(name, []);
  lists.get(name)?.push(value);
}

/** Store has the bytes of one proof. */
export class Store {
  #reader;
  /** @type {Map<string, any>} by origin */
  #given = new Map();
  /** @type {Map<string, number>} the latest that the proof mentions, by node */
  #epochs = new Map();
  /** @type {Map<string, import("./head.js").Examined>} by origin */
  #heads = new Map();
  /** @type {import("./log.js").Bodies} */
  #bodies = { given: new Map(), parsed: new Map() };
  /** @type {Map<string, string>} by ID */
  #homes = new Map();
  /** @type {Map<string, string>} IDs by domain and token */
  #holders = new Map();
  /** @type {Map<string, string[]>} IDs by ID */
  #movedTo = new Map();
  /** @type {Map<string, string[]>} IDs by node */
  #departed = new Map();
  /** @type {Map<string, Parsed[]>} by the fingerprint of their alleged signer */
  #unverified = new Map();
  /** @type {Map<string, Parsed[]>} by fingerprint */
  #declared = new Map();

  /** @param {any} index the member of the answer @param {Reader} reader @param {import("./report.js").Gap[]} gaps */
  constructor(index, reader, gaps) {
    this.#reader = reader;
    for (const { record, body, withheld } of listOf(index?.records)) {
      if (body && (typeof body !== "string" || hex(sha256(body)) !== record)) {
        gaps.push({ verdict: "invalid", text: "A record in the proof does not match its hash." });
        continue;
      }
      this.#bodies.given.set(record, { body, withheld });
      this.add(body);
    }
    for (const log of listOf(index?.logs)) {
      this.#given.set(String(log.origin), log);
      // The signer's name reveals a later log, even if the node leaves that log out.
      for (const origin of [String(log.origin), readHead(log.head)?.signer ?? ""].map(readOrigin)) {
        if (origin?.network !== reader.network) continue;
        this.#epochs.set(origin.domain, Math.max(this.#epochs.get(origin.domain) ?? 1, origin.epoch));
      }
    }
  }

  /** add files a further record. Call it before any other method. @param {unknown} body */
  add(body) {
    const record = readRecord(body);
    if (!record || this.#bodies.parsed.has(record.hash)) return;
    this.#bodies.parsed.set(record.hash, record);
    const { kind, value } = record;
    if (kind === "issuer") {
      this.#homes.set(value.id, value.home);
      if (!value.domain) return;
      const digits = hex(sha256(`mir-verify\n${value.id}\n${value.domain}\n${value.domainNonce}`)).slice(0, 32);
      this.#holders.set(`${value.domain} mir-verify=${digits}`, value.id);
    } else if (kind === "issuer-move") {
      append(this.#movedTo, value.issuerId, value.to);
      append(this.#departed, formerHome(record), value.issuerId);
    } else if (DECLARATIONS.includes(kind)) {
      append(this.#unverified, record.keyFingerprint, record);
    }
  }

  /**
   * holder returns the ID from which a domain's token was derived, or "".
   * @param {string} domain @param {string} token
   */
  holder(domain, token) {
    return this.#holders.get(`${domain} ${token}`) ?? "";
  }

  /** home returns the node from which an ID was derived, or "". @param {string} id */
  home(id) {
    return this.#homes.get(id) ?? "";
  }

  /** suggestedNodes returns the nodes whose logs the proof mentions. */
  suggestedNodes() {
    return [...this.#epochs.keys()].sort();
  }

  /**
   * suggestedSuccessors returns the unverified IDs to which an issuer may have moved, the nearest first.
   * @param {string} id
   */
  suggestedSuccessors(id) {
    const ids = new Set([id]);
    for (const from of ids) {
      for (const to of this.#movedTo.get(from) ?? []) {
        if (ids.size <= MAX_SUGGESTIONS && this.home(to)) ids.add(to);
      }
    }
    return [...ids].slice(1);
  }

  /** suggestedLeavers returns the unverified IDs that may have moved away from a node. @param {string} node */
  suggestedLeavers(node) {
    return (this.#departed.get(node) ?? []).filter((id) => this.home(id) === node).slice(0, MAX_SUGGESTIONS);
  }

  /**
   * logs verifies the logs of a node, and returns at least one, the earliest first.
   * @param {string} node @param {Departure} [left] limits them to those that the move recognises
   */
  async logs(node, left) {
    const last = (left ? readOrigin(left.move.value.log)?.epoch : this.#epochs.get(node)) ?? 1;
    const logs = [];
    for (let epoch = 1; epoch <= last; epoch++) {
      const origin = `${node}/${LOG_NAMES[this.#reader.network]}${epoch > 1 ? `/${epoch}` : ""}`;
      const given = this.#given.get(origin) ?? {};
      const log = new Log(origin, given.optional === true, this.#bodies);
      logs.push(log);
      if (!this.#heads.has(origin) && this.#heads.size === MAX_LOGS) {
        log.gaps.push({ text: `Only the first ${MAX_LOGS} logs were checked.` });
        break;
      }
      const examined = this.#heads.get(origin) ?? (await examine(log, given, this.#reader));
      this.#heads.set(origin, examined);
      log.accept(examined, this.#reader, left);
    }
    return logs;
  }

  /**
   * declaredBy returns the declarations that verify with a public key. Nothing shows that the node has sent them all.
   * @param {string} fingerprint
   * @param {() => import("../bytes.js").Bytes | null} decode gives that key, and is called only if it is needed
   */
  async declaredBy(fingerprint, decode) {
    let valid = this.#declared.get(fingerprint);
    if (valid) return valid;
    const key = this.#unverified.has(fingerprint) && decode();
    if (!key) return [];
    valid = [];
    for (const record of this.#unverified.get(fingerprint) ?? []) {
      const ours = (record.value.network ?? this.#reader.network) === this.#reader.network;
      if (ours && (await verifies(key, record.payload, base64url(record.sig, 86)))) valid.push(record);
    }
    this.#declared.set(fingerprint, valid);
    return valid;
  }

  /**
   * lineage returns the fingerprints of the keys that a domain's key continues, directly or not.
   * @param {string} domain @param {Parsed[]} declared what that key has signed
   */
  async lineage(domain, declared) {
    /** @type {string[]} */
    const earlier = [];
    const records = [...declared];
    // The loop also visits the records that it adds.
    for (const { kind, value } of records) {
      const previous = kind === "key-succession" && value.domain === domain && base64url(value.previous, 43);
      if (!previous || !isKey(previous)) continue;
      const fingerprint = hex(sha256(previous));
      if (earlier.includes(fingerprint)) continue;
      if (!(await verifies(previous, linkText(value), base64url(value.previousSig, 86)))) continue;
      earlier.push(fingerprint);
      records.push(...(await this.declaredBy(fingerprint, () => previous)));
    }
    return earlier;
  }
}
