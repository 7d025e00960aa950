// The records with which an issuer acts without its home. assertions/proof/migration.go does the same in Go.
// Their signatures prove them, whichever log has them.
import { base64url, hex } from "./bytes.js";
import { isKey, readKeys, verifies } from "./keys.js";
import { need } from "./rejection.js";
import { sha256 } from "./sha256.js";

/** @typedef {(text: unknown, what: string) => {value: any, form: string}} Reader gives an object's members and signed form */

/** publicKeyOf returns the bytes of a key in an issuer's record, or null if it is invalid. @param {any} key */
export function publicKeyOf(key) {
  const raw = base64url(key?.pub, key?.algorithm === "ES256" ? 87 : 43);
  return raw && hex(sha256(raw)) === key.fingerprint && (raw.length === 65 || isKey(raw)) ? raw : null;
}

/** signedBy reports whether a key in an issuer's record signed a record's payload. @param {any} issuer @param {any} record */
export async function signedBy(issuer, record) {
  const key = issuer?.keys?.find((/** @type {any} */ k) => k.fingerprint === record.keyFingerprint);
  const raw = publicKeyOf(key);
  return Boolean(raw && (await verifies(raw, record.payload, base64url(record.sig, 86))));
}

/** covers reports whether a move recognises an entry of the old home. @param {any} move @param {{origin: string, index: number}} logged */
export function covers(move, { origin, index }) {
  const epoch = (/** @type {string} */ log) => Number(log.split("/")[2] ?? 1);
  return epoch(origin) < epoch(move.log) || (origin === move.log && index < move.logSize);
}

/**
 * readParty checks the moves of an assertion's issuer. It gives the record whose name the answer must have, whether the
 * assertion was logged after a move, and a function that reads a record which one of the issuer's IDs has signed.
 * @param {{moves?: string[], issuers?: string[]} | undefined} migration @param {any} own the record of the assertion's issuer
 * @param {{origin: string, index: number}} logged @param {import("./receipt.js").Trust} trust @param {Reader} read
 */
export async function readParty(migration, own, logged, trust, read) {
  const records = new Map([[own.id, own]]),
    proved = [own];
  for (const text of migration?.issuers ?? []) {
    const { value, form } = read(text, "the record of another ID");
    const fits =
      value.mirIssuer === 1 &&
      value.network === own.network &&
      !records.has(value.id) &&
      value.id === `issuer_${hex(sha256(`${value.home}\n${value.nonce}`)).slice(0, 32)}`;
    need(fits, "INVALID_SCHEMA", "the record of another ID is not an issuer's record");
    records.set(value.id, value);
    // That home may be gone, so an unknown key is no fault.
    const key = await (async () => readKeys(await trust.keys(value.home)).get(value.keyFingerprint))().catch(
      () => null,
    );
    if (key && (await verifies(key.raw, form, base64url(value.sig, 86)))) proved.push(value);
  }
  const moves = migration?.moves ?? [],
    left = new Set();
  need(moves.length === records.size - 1, "INVALID_SCHEMA", "the moves do not fit the records of the other IDs");
  let last = "",
    afterMove = false;
  for (const text of moves) {
    const { value: record } = read(text, "a move"),
      { value: move } = read(record.payload, "the payload");
    left.add(move.issuerId);
    need(
      move.action === "MOVE" && (!last || last === move.issuerId) && !left.has(move.to),
      "INVALID_SCHEMA",
      "a move does not fit the others",
    );
    const valid =
      (await signedBy(records.get(move.issuerId), record)) && (await signedBy(records.get(move.to), record));
    need(valid, "INVALID_SIGNATURE", "a move is not signed by a key of both IDs");
    afterMove ||= move.issuerId === own.id && !covers(move, logged);
    last = move.to;
  }

  /** @param {string} text @param {string} mark the member that its kind has */
  async function byParty(text, mark) {
    const { value: record } = read(text, "a record of the issuer"),
      { value: payload, form } = read(record.payload, "the payload");
    need(
      record[mark] === 1 && records.has(payload.issuerId),
      "INVALID_SCHEMA",
      "a record has the wrong kind or issuer",
    );
    const signers = await Promise.all(proved.map((issuer) => signedBy(issuer, record)));
    need(signers.includes(true), "INVALID_SIGNATURE", "a record is not signed by a known key of the issuer");
    return { payload, form };
  }
  return { present: last && !afterMove ? records.get(last) : own, afterMove, byParty };
}
