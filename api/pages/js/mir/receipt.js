// Receipts (c2sp.org/tlog-proof): an entry, its path in a Merkle tree, and the tree's signed checkpoint.
import { base64, hex, latin1 } from "./bytes.js";
import { isDomain } from "./claim.js";
import { endAt } from "./keyend.js";
import { readKeys, verifies } from "./keys.js";
import { checkOptions, need } from "./rejection.js";
import { sha256 } from "./sha256.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {{keys: import("./keys.js").Keys, network?: string, tokensOf?: import("./proof/types.js").Tokens}} Trust network: whose logs count; "production" if absent */

const MAX_RECEIPT = 144 * 1024;
const MAX_COSIGNERS = 16; // whose keys are asked for
const RECEIPT = /^c2sp\.org\/tlog-proof@v1\nextra (\S+)\nindex (0|[1-9]\d{0,14})\n((?:\S{44}\n)*)\n((\S+)\n([1-9]\d{0,14})\n(\S{44})\n)\n((?:— \S+ \S+\n)+)$/;
const ENTRY = /^\{"ingestedAt":"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z)","kind":"([a-z][a-z-]{0,31})","record":"([0-9a-f]{64})"\}$/;

/** readOrigin reads the name of a log. @param {string} name */
export function readOrigin(name) {
  const [, domain = "", suffix, epoch = 1] = /^([a-z0-9.-]+)\/mir(-staging|-dev)?(?:\/([1-9]\d*))?$/.exec(name) ?? [];
  const network = suffix === "-dev" ? "development" : suffix ? "staging" : "production";
  return isDomain(domain) ? { domain, network, epoch: Number(epoch) } : null;
}

/** rootOf follows a path (RFC 9162, 2.1.3.2). @param {Bytes} entry @param {bigint} index @param {bigint} last @param {string[]} path */
export function rootOf(entry, index, last, path) {
  let hash = sha256("\x00", entry);
  if (index > last) return null;
  for (const sibling of path.map(base64)) {
    if (last === 0n || sibling?.length !== 32) return null;
    const right = index % 2n === 1n || index === last;
    hash = right ? sha256("\x01", sibling, hash) : sha256("\x01", hash, sibling);
    while (right && index % 2n === 0n) index >>= 1n, last >>= 1n;
    index >>= 1n, last >>= 1n;
  }
  return last === 0n ? btoa(latin1(hash)) : null;
}

/**
 * signerOf finds the key whose ID begins a signature.
 * @param {string | Bytes} keys @param {{name: string, bytes: Bytes}} line @param {string} type of the signature
 */
const signerOf = (keys, { name, bytes }, type) =>
  [...readKeys(keys).values()].find((key) => hex(sha256(name, "\n", type, key.raw)).slice(0, 8) === hex(bytes.subarray(0, 4)));

/**
 * verifyReceipt gives the entry that a log is proved to have, or throws a Rejection. Compare its record with yours.
 * Cosigners whose keys cannot be found are left out. If `keyEnded` is set, the log's key has expired, or is revoked or
 * stolen, so its holder may have backdated the entry.
 * @param {string} receipt @param {Trust} trust
 */
export async function verifyReceipt(receipt, trust) {
  checkOptions(trust);
  const { keys, network = "production" } = trust;
  const parts = typeof receipt === "string" && receipt.length <= MAX_RECEIPT && RECEIPT.exec(receipt);
  need(parts, "INVALID_SCHEMA", "a receipt is missing or malformed");
  const [, extra, index, path, checkpoint, origin, size, top, signatures] = parts;
  const log = readOrigin(origin), entry = base64(extra), fields = entry && ENTRY.exec(latin1(entry));
  need(log && entry && fields, "INVALID_SCHEMA", "the receipt is not from a MIR log");
  need(log.network === network, "INVALID_SCHEMA", `this is from the ${log.network} network, not from ${network}`);
  const lines = [...signatures.matchAll(/— (\S+) (\S+)/g)].map(([, name, s]) => ({ name, bytes: base64(s) ?? new Uint8Array() }));
  const own = lines.find((line) => line.name === origin);
  const key = own && signerOf(await keys(log.domain), own, "\x01");
  need(own && key, "KEY_NOT_FOUND", `the log is not signed by a known key of ${log.domain}`);
  need(await verifies(key.raw, checkpoint, own.bytes.subarray(4)), "INVALID_SIGNATURE", "the log's signature is wrong");
  const reached = rootOf(entry, BigInt(index), BigInt(size) - 1n, path.split("\n").slice(0, -1));
  need(reached === top, "INVALID_SIGNATURE", "the log does not have this entry");
  const [, at, kind, record] = fields;
  need(!endAt(key.ends, at), "KEY_EXPIRED", "the log's key had ended before the entry was made");
  const keyEnded = endAt(key.ends, Date.now());

  const cosigners = [], counted = new Set([key.fingerprint, log.domain]);
  for (const line of lines.filter((l) => l.bytes.length === 76).slice(0, MAX_COSIGNERS)) {
    const domain = readOrigin(line.name)?.domain;
    if (!domain || counted.has(domain)) continue;
    const other = signerOf(await Promise.resolve(domain).then(keys).catch(() => ""), line, "\x04");
    if (!other || counted.has(other.fingerprint)) continue;
    const seconds = new DataView(line.bytes.buffer).getBigUint64(4);
    const valid = await verifies(other.raw, `cosignature/v1\ntime ${seconds}\n${checkpoint}`, line.bytes.subarray(12));
    need(valid, "INVALID_SIGNATURE", `the cosignature of ${domain} is wrong`);
    counted.add(domain).add(other.fingerprint);
    cosigners.push({ domain, at: new Date(Number(seconds) * 1000) });
  }
  const place = { origin, domain: log.domain, index: Number(index), size: Number(size) };
  return { ...place, at, kind, record, cosigners, ...(keyEnded && { keyEnded }) };
}
