// Who the issuers in a proof from the index are. Any log can hold forged records, so an issuer's
// record counts only if a log of its home has it, and a move only if a key of both IDs has signed it.
import { readObject } from "./assertion.js";
import { hex } from "./bytes.js";
import { covers, signedBy } from "./migration.js";
import { readOrigin } from "./receipt.js";
import { Rejection } from "./rejection.js";
import { sha256 } from "./sha256.js";

/** @typedef {{record: any, payload: any, form: string}} Signed a record, its payload, and the payload's canonical form */

/** @param {unknown} id */
export const isIssuerID = (id) => typeof id === "string" && /^issuer_[0-9a-f]{32}$/.test(id);

/** read parses a JSON object strictly, and returns null if it is malformed. @param {unknown} text */
export function read(text) {
  try {
    return readObject(text, "a record");
  } catch (error) {
    if (error instanceof Rejection) return null;
    throw error;
  }
}

/**
 * readSigned parses a record that an issuer has signed, or returns null. It verifies nothing.
 * @param {string | undefined} body @param {...string} marks the version members of the kinds that it may have
 * @returns {Signed | null}
 */
export function readSigned(body, ...marks) {
  const record = read(body)?.value;
  const payload = marks.some((mark) => record?.[mark] === 1) ? read(record.payload) : null;
  return payload && isIssuerID(payload.value.issuerId) ? { record, payload: payload.value, form: payload.form } : null;
}

/** readIssuer parses an issuer's record whose ID fits its home, or returns null. @param {string | undefined} body */
export function readIssuer(body) {
  const record = read(body)?.value;
  if (record?.mirIssuer !== 1 || !Array.isArray(record.keys) || record.keys.includes(null)) return null;
  const id = `issuer_${hex(sha256(`${record.home}\n${record.nonce}`)).slice(0, 32)}`;
  return record.id === id && readOrigin(`${record.home}/mir`) ? { ...record, body } : null;
}

/** Parties has the records about issuers that come with a proof. */
export class Parties {
  /** @type {any[]} all issuers' records, whether or not a log has them */
  claimed = [];
  /** @type {Map<string, any>} by ID: the latest record that a log of the home is said to have */
  issuers = new Map();
  /** @type {any[]} the payloads of the moves that a key of both IDs has signed */
  moves = [];
  /** @type {Map<string, any>} by ID: a move that only this ID is seen to have signed */
  halfMoves = new Map();
  /** @type {Signed[]} */
  keyRevocations = [];
  /** @type {(Signed & {hash: string})[]} */
  directRevocations = [];

  /**
   * read sorts the records.
   * @param {Map<string, {body?: string}>} records @param {Map<string, any>} logs by name @param {string} network
   */
  async read(records, logs, network) {
    const byHash = new Map();
    const moves = [];
    for (const [hash, { body }] of records) {
      const issuer = readIssuer(body);
      if (issuer) byHash.set(hash, issuer);
      const signed = readSigned(body, "mirIssuerMove", "mirIssuerKeyRevocation", "mirDirectRevocation");
      if (signed?.payload.action === "MOVE") moves.push(signed);
      else if (signed?.payload.action === "REVOKE_KEY") this.keyRevocations.push(signed);
      else if (signed?.record.mirDirectRevocation) this.directRevocations.push({ ...signed, hash });
    }
    this.claimed = [...byHash.values()];
    for (const [name, log] of logs) {
      const origin = readOrigin(name);
      for (const item of [log.keys ?? []].flat().flatMap((key) => key?.items ?? [])) {
        const issuer = byHash.get(item?.record);
        if (!issuer || issuer.home !== origin?.domain || origin?.network !== network) continue;
        if (!(this.issuers.get(issuer.id)?.sequence >= issuer.sequence)) this.issuers.set(issuer.id, issuer);
      }
    }
    for (const { record, payload: move } of moves) {
      if (!isIssuerID(move.to) || !readOrigin(String(move.log))) continue;
      const byOld = await signedBy(this.issuers.get(move.issuerId), record);
      const byNew = await signedBy(this.issuers.get(move.to), record);
      if (byOld && byNew) this.moves.push({ ...move, keyFingerprint: record.keyFingerprint });
      else if (byOld || byNew) this.halfMoves.set(byOld ? move.issuerId : move.to, move);
    }
  }

  /** partyOf returns an ID with all the IDs that its issuer had before and after moves. @param {string} id */
  partyOf(id) {
    const ids = new Set([id]);
    for (const known of ids) {
      for (const { issuerId, to } of this.moves) {
        if (issuerId === known || to === known) ids.add(issuerId).add(to);
      }
    }
    return [...ids];
  }

  /** left reports whether the issuer has moved away from an ID. @param {string} id */
  left(id) {
    return this.moves.some((move) => move.issuerId === id);
  }

  /**
   * afterMove reports whether a home logged an entry after the issuer with this ID had left it.
   * @param {string} id @param {{origin: string, index: number}} at
   */
  afterMove(id, at) {
    const home = readOrigin(at.origin)?.domain;
    return this.moves.some(
      (move) => move.issuerId === id && readOrigin(move.log)?.domain === home && !covers(move, at),
    );
  }
}

/** keyIn returns a key of an issuer's record. @param {any} issuer @param {string} fingerprint */
export const keyIn = (issuer, fingerprint) =>
  issuer?.keys.find((/** @type {{fingerprint: string}} */ key) => key.fingerprint === fingerprint);
