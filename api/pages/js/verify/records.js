// Fetches and reads the signed records behind one answer.
import { readObject } from "../mir/assertion.js";
import { base64url, hex } from "../mir/bytes.js";
import { verifies } from "../mir/keys.js";
import { sha256 } from "../mir/sha256.js";

/** @typedef {{key: string, text: string, sig: unknown}} Signature */
/**
 * @typedef {Signature & {payload: any, hash: string, made: number}} Signed the hash is that of the canonical payload,
 * and `made` is the earliest time that its signer's clock allows, unless the answer dates it
 */
/** @typedef {{assertion: Signed, revocation?: string, issuers: string[]}} Fetched */
/** @typedef {Signature & {endorsed: string, until: number}} Endorsement it ends if the key was replaced */

const MAX_FETCHED = 64;
const MAX_ENDORSEMENT_PAGES = 4;
const CLOCKS_DIFFER = 300_000; // milliseconds

/** Throws unless the answer agrees with its records. @param {unknown} holds @param {string} otherwise */
export function demand(holds, otherwise) {
  if (!holds) throw new Error(`a statement fails verification: ${otherwise}`);
}

/** @param {unknown} text */
export const lower = (text) => String(text ?? "").toLowerCase();

/** Reads an issuer's record without verifying it. @param {unknown} text @returns {Signed} */
export function readSigned(text) {
  const { value } = readObject(text, "a signed record");
  const { value: payload, form } = readObject(value.payload, "a record's payload");
  const made = Date.parse(payload.timestamp) - CLOCKS_DIFFER;
  return { key: value.keyFingerprint, text: value.payload, sig: value.sig, payload, hash: hex(sha256(form)), made };
}

/** Reads an endorsement or a predecessor without verifying it. @param {any} record @returns {Endorsement} */
function readEndorsement({ issuerId, keyFingerprint: key, endorsedKey, previousKey, until, sig }) {
  if (endorsedKey) {
    return {
      key,
      sig,
      endorsed: endorsedKey,
      until: Infinity,
      text: `mir-key-endorsement:1:${issuerId}:${endorsedKey}`,
    };
  }
  const text = `mir-key-predecessor:1:${issuerId}:${previousKey}:${until}`;
  return { key, sig, endorsed: previousKey, until: Date.parse(until), text };
}

export class Records {
  #node;
  #supplied;
  /** @type {Map<string, Fetched | undefined>} by assertion */
  #proofs = new Map();
  /** @type {Map<string, Endorsement[]>} by issuer */
  #endorsements = new Map();
  /** @type {Map<string, import("../mir/bytes.js").Bytes>} by their hashes, which say nothing about their owners */
  #keys = new Map();

  /**
   * @param {import("../mir/client.js").Client} node
   * @param {Record<string, any>} [supplied] the proofs that came with the answer, by assertion
   */
  constructor(node, supplied) {
    this.#node = node;
    this.#supplied = supplied;
  }

  /** Returns the node's answer, or undefined if the node refuses for good. @param {string} path */
  #get(path) {
    return this.#node.request("GET", path).catch((error) => {
      const isFinal = error.status < 500 && error.status !== 429;
      if (!isFinal) throw error;
    });
  }

  /** Returns an assertion's records, unless the node does not supply them. @param {string} id */
  async of(id) {
    if (!this.#proofs.has(id) && this.#proofs.size < MAX_FETCHED) this.#proofs.set(id, await this.#fetch(id));
    return this.#proofs.get(id);
  }

  /** @param {string} id @returns {Promise<Fetched | undefined>} */
  async #fetch(id) {
    demand(/^assertion_[0-9a-f]{64}$/.test(id), "an assertion's ID is malformed");
    const proof = this.#supplied?.[id] ?? (await this.#get(`/assertions/${id}`))?.proof;
    if (!proof?.record) return undefined;
    const assertion = readSigned(proof.record);
    const isAsked = id === `assertion_${assertion.hash}` && typeof assertion.payload.type === "string";
    demand(isAsked, "the node's record is not that of the assertion");
    const issuers = [proof.issuer, ...(proof.migration?.issuers ?? [])].filter(Boolean).map((text) => JSON.parse(text));
    for (const { pub, algorithm } of issuers.flatMap((issuer) => issuer.keys)) {
      const raw = base64url(pub, algorithm === "ES256" ? 87 : 43);
      if (raw) this.#keys.set(hex(sha256(raw)), raw);
    }
    return { assertion, revocation: proof.revocation?.record, issuers: issuers.map((issuer) => issuer.id) };
  }

  /**
   * Tells whether a signature is valid. The result is undefined if its key is missing, or if this browser cannot
   * check such signatures.
   * @param {Signature} signature
   */
  async verify({ key, text, sig }) {
    const raw = this.#keys.get(key);
    return raw && verifies(raw, text, base64url(sig, 86)).catch(() => undefined);
  }

  /** Returns what the node has of an issuer's endorsements and predecessors. @param {string} issuer */
  async endorsementsOf(issuer) {
    const found = this.#endorsements.get(issuer) ?? [];
    if (this.#endorsements.has(issuer) || this.#endorsements.size === MAX_FETCHED) return found;
    for (const kind of ["endorsement", "predecessor"]) {
      const query = new URLSearchParams({ term: issuer });
      for (let pages = 0; pages < MAX_ENDORSEMENT_PAGES; pages++) {
        const page = await this.#get(`/declarations/${kind}?${query}`);
        /** @type {{body: string}[]} */
        const declarations = page?.declarations ?? [];
        const records = declarations.map(({ body }) => JSON.parse(body || "{}"));
        found.push(...records.filter((record) => record.issuerId === issuer).map(readEndorsement));
        if (!page?.next) break;
        query.set("cursor", page.next);
      }
    }
    this.#endorsements.set(issuer, found);
    return found;
  }
}
