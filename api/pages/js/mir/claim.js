// Claims, by the steps of docs/spec/protocol.md.
import { base64url, bytesOf, hex } from "./bytes.js";
import { canonical } from "./canonical.js";
import { lookup, parse } from "./json.js";
import { endAt } from "./keyend.js";
import { readKeys, verifies } from "./keys.js";
import { checkOptions, need } from "./rejection.js";
import { sha256 } from "./sha256.js";
import { timestamp } from "./time.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {{expectDomain?: string, maxAge?: number, noExpiredKeys?: boolean}} Policy maxAge: in seconds */

const MAX_CLAIM = 16 * 1024;
const MAX_METADATA = 4096;
export const MAX_DEPTH = 32;
export const SKEW = 5n * 60n * 1_000_000_000n;

const REQUIRED = ["mir", "type", "domain", "subject", "timestamp", "keyFingerprint", "sig"];
const HASH = /^[a-f0-9]{64}$/;
const LABEL = "[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?";
const DOMAIN = new RegExp(`^(?:${LABEL}\\.)+${LABEL}$`);
const LAST_LABEL = /(?:^|\.)(?:[a-zA-Z]{2,}|[xX][nN]--[a-zA-Z0-9-]+)$/;
const SUFFIX = /^[a-z][a-z0-9]*\.[a-z][a-z0-9_]*$/;

/** @param {string} s */
export const isDomain = (s) => s.length <= 253 && DOMAIN.test(s) && LAST_LABEL.test(s);

/** @param {string} s */
function isType(s) {
  const colon = s.indexOf(":");
  if (colon >= 0) return isDomain(s.slice(0, colon)) && SUFFIX.test(s.slice(colon + 1));
  return s.startsWith("mir.") && SUFFIX.test(s.slice(4));
}

/** readClaim is steps 1 to 3: the JSON, the members, their formats. @param {Bytes} bytes */
export function readClaim(bytes) {
  const document = trim(bytes);
  need(document.length <= MAX_CLAIM, "INVALID_SCHEMA", "more than 16 KiB");
  const root = parse(document, MAX_DEPTH);
  need(root.kind === "object", "INVALID_SCHEMA", "no object");
  for (const m of root.members) {
    need(!m.bad && (REQUIRED.includes(m.name) || m.name === "metadata"), "INVALID_SCHEMA", `an unknown member ${m.literal}`);
  }
  const members = REQUIRED.map((name) => {
    const value = lookup(root, name);
    need(value && (name === "mir" ? value.kind === "number" : value.kind === "string"), "INVALID_SCHEMA", `${name} is missing or has the wrong type`);
    return name === "mir" ? canonical(value, false).text : value.text ?? "";
  });
  const [version, type, domain, subject, time, keyFingerprint, sig] = members;
  const metadata = lookup(root, "metadata");
  need(version === "1", "INVALID_SCHEMA", "another version");
  need(!metadata || metadata.kind === "object", "INVALID_SCHEMA", "metadata is not an object");
  need(isType(type), "INVALID_SCHEMA", "the type is malformed");
  need(isDomain(domain), "INVALID_SCHEMA", "the domain is malformed");
  need(HASH.test(subject) && HASH.test(keyFingerprint), "INVALID_SCHEMA", "the subject or the fingerprint is malformed");
  const at = timestamp(time);
  need(at !== null, "INVALID_SCHEMA", "the timestamp is malformed");
  const signature = base64url(sig, 86);
  need(signature?.length === 64, "INVALID_SCHEMA", "the sig is malformed");
  return { root, metadata, type, domain: domain.toLowerCase(), subject, time, keyFingerprint, at, sig, signature };
}

/** trim leaves out the white space around a document. @param {Bytes} bytes */
function trim(bytes) {
  let [from, to] = [0, bytes.length];
  /** @param {number} b */
  const blank = (b) => b === 0x20 || b === 0x09 || b === 0x0a || b === 0x0d;
  while (from < to && blank(bytes[from])) from++;
  while (to > from && blank(bytes[to - 1])) to--;
  return bytes.subarray(from, to);
}

/** forms is step 4: what may have been signed. A form that does not exist has a fault. @param {ReturnType<typeof readClaim>} claim */
export function forms(claim) {
  /** @type {import("./json.js").JSONObject} */
  const unsigned = { kind: "object", members: claim.root.members.filter((m) => m.name !== "sig").map(plainVersion) };
  if (claim.metadata) {
    need(bytesOf(canonical(claim.metadata, false).text).length <= MAX_METADATA, "INVALID_SCHEMA", "the metadata is too large");
  }
  const [text, sdk] = [canonical(unsigned, false), canonical(unsigned, true)];
  need(!text.fault, "CANONICALIZATION_ERROR", text.fault);
  return [text, sdk];
}

/** plainVersion writes the version as 1, however it was spelled. @type {(m: import("./json.js").Member) => import("./json.js").Member} */
const plainVersion = (m) => (m.name === "mir" ? { ...m, value: { kind: "number", literal: "1" } } : m);

/**
 * verifyClaim gives what a claim says, or throws a Rejection. If `keyEnded` is set, the key has expired or is
 * reported as stolen, and the claim counts only if a log had it before that.
 * @param {string | Bytes} claim as it was received @param {Policy & {keys: import("./keys.js").Keys}} options
 */
export async function verifyClaim(claim, options) {
  checkOptions(options);
  return judge(bytesOf(claim), async (domain) => readKeys(await options.keys(domain)), options);
}

/**
 * judge goes through the steps in their order. A Rejection is the first that fails.
 * @param {Bytes} bytes @param {(domain: string) => Promise<ReturnType<typeof readKeys>>} keysOf @param {Policy} policy
 * @param {import("./keyend.js").Time} [logged] when a log took the claim, if that is proved
 */
export async function judge(bytes, keysOf, policy, logged) {
  const claim = readClaim(bytes);
  const { type, domain, subject, keyFingerprint } = claim;
  const [text, sdk] = forms(claim);
  need(domain === (policy.expectDomain?.toLowerCase() ?? domain), "DOMAIN_MISMATCH", "another domain was expected");
  const key = (await keysOf(domain)).get(keyFingerprint);
  need(key, "KEY_NOT_FOUND", `${domain} publishes no such key`);
  // Only a node knows since when an expiry has counted, and a theft does not end a key that is still published.
  const late = endAt({ revoked: key.ends.revoked, stolen: logged && key.ends.stolen }, logged);
  need(!late, "KEY_NOT_FOUND", logged ? `the claim was logged after its key was ${late}` : `this key of ${domain} has been revoked`);
  const now = BigInt(Date.now()) * 1_000_000n;
  /** @param {bigint} at */
  const expired = (at) => key.expires !== null && at > key.expires + SKEW;
  need(!expired(claim.at), "KEY_EXPIRED", "the key had expired before the claim's timestamp");
  need(!policy.noExpiredKeys || !expired(now), "KEY_EXPIRED", "the key has expired");
  need(claim.at <= now + SKEW, "CLAIM_EXPIRED", "the claim's timestamp is in the future");
  need(!policy.maxAge || now - claim.at <= policy.maxAge * 1e9, "CLAIM_EXPIRED", "the claim is too old");
  if (!(await verifies(key.raw, text.text, claim.signature))) {
    need(!sdk.fault, "CANONICALIZATION_ERROR", sdk.fault);
    need(await verifies(key.raw, sdk.text, claim.signature), "INVALID_SIGNATURE", "the signature does not match the claim");
  }
  const record = hex(sha256(canonical(claim.root, false).text));
  const keyEnded = endAt(key.ends, Date.now());
  const id = `claim_${hex(sha256(claim.sig))}`;
  return { id, type, domain, subject, timestamp: claim.time, keyFingerprint, record, ...(keyEnded && { keyEnded }) };
}
