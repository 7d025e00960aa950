// Saved proofs: HTML files with records and receipts. They are read as text, and never run. This code stands in each of
// them, and a proof must contain each of its marks only once, so the tags below begin with LT instead of the character.
import { verifyAssertion } from "./assertion.js";
import { bytesOf, hex } from "./bytes.js";
import { judge } from "./claim.js";
import { parse } from "./json.js";
import { endAt, endsOfClaim } from "./keyend.js";
import { readKeys } from "./keys.js";
import { decided, notRevokedAt } from "./proof/decided.js";
import { verifyReceipt } from "./receipt.js";
import { checkOptions, need, Rejection } from "./rejection.js";
import { sha256 } from "./sha256.js";

/** The size of the largest saved proof. */
export const MAX_SAVED_BYTES = 8_388_608; // 8 MiB
const MAX_SAVED = 50; // assertions
const MAX_LEVELS = 64;

// Any other parameter could make a node search, and present a forger's match as its own.
const QUESTION = /^(claim_|assertion_)?[0-9a-f]{64}([?&](differs|domain|extent|extras|issuer|like|search)=[\w%~.-]*)*$/;

const LT = "<";

/** @type {Record<string, string>} */
const ENTITIES = { "&amp;": "&", "&lt;": "<", "&gt;": ">", "&#34;": '"', "&#39;": "'", "&#43;": "+", "&nbsp;": "\xa0" };

/** between gives what follows a mark that stands once. @param {string} page @param {string} mark @param {string} end */
function between(page, mark, end) {
  const [, rest, again] = page.split(mark, 3);
  need(rest?.includes(end) && again === undefined, "INVALID_SCHEMA", "the file is not a saved proof, or is truncated");
  return rest.slice(0, rest.indexOf(end));
}

/** @param {string} page */
function readSaved(page) {
  if (typeof page !== "string") throw new TypeError("a saved proof must be given as text");
  need(page.length <= MAX_SAVED_BYTES, "INVALID_SCHEMA", "the file is larger than any saved proof");
  const data = between(page, `${LT}script type="application/json" id="mir-proof">`, `${LT}/script>`);
  const text = between(page, `${LT}article>`, `${LT}/article>`).replace(/<[^<>]*>/g, "").replace(/&#?\w{2,4};/g, (e) => ENTITIES[e] ?? e);
  const intact = hex(sha256((text + data).replace(/[ \t\r\n]/g, ""))) === between(page, `${LT}meta name="mir-proof" content="`, '"');
  try {
    parse(bytesOf(data), MAX_LEVELS); // JSON.parse would hide a duplicate member
    return { ...JSON.parse(data), intact };
  } catch {
    throw new Rejection("INVALID_SCHEMA", "the records in the file are not JSON, or a member appears twice");
  }
}

/**
 * savedKeys gives the keys and the network that a saved proof names itself. Whoever forges a file can forge these too.
 * @param {string} page @returns {import("./receipt.js").Trust}
 */
export function savedKeys(page) {
  const { keys, network } = readSaved(page);
  return { keys: (domain) => JSON.stringify(keys?.[domain] ?? {}), network };
}

/**
 * verifySaved gives what the records of a saved proof prove, or throws a Rejection. Each assertion also has
 * `shown`, which is what the saving node said about it. That part is not proved. Its `notRevokedAt` is a
 * Date at which its home's log is proved to have had no revocation of it, or null. Its `decided` says which domain
 * it speaks for and whether it is withdrawn, by the keys that the issuer's domain publishes; null if that is not known.
 * `question` is what follows /a/ in the link whose answer was saved, or "". It is not proved, and it can name a copy
 * of the file that the assertions are about.
 * @param {string} page @param {import("./receipt.js").Trust} trust
 */
export async function verifySaved(page, trust) {
  const saved = readSaved(page), answers = saved.assertions ?? [];
  const one = saved.claim ? answers.length === 0 : answers.length > 0 && answers.length <= MAX_SAVED;
  need(saved.mirProof === 1 && Array.isArray(answers) && one, "INVALID_SCHEMA", "the file has no records, or is in a newer format");
  need(answers.every((a) => a?.proof && a.assertion), "INVALID_SCHEMA", "an assertion has no proof");
  const assertions = [];
  for (const answer of answers) {
    const verified = await verifyAssertion(answer, trust);
    const parts = { answer, verified, trust, index: saved.indexes?.[verified.id], evidence: [saved.evidence ?? []].flat() };
    const standing = await notRevokedAt(parts);
    const finding = await decided(parts);
    if (finding && !finding.caution) verified.compromised = false; // the domain has given the theft a later date
    assertions.push({ ...verified, notRevokedAt: standing, decided: finding, shown: answer.assertion });
  }
  const claim = saved.claim ? await verifySavedClaim(saved.claim, trust) : null;
  need(saved.intact, "INVALID_SCHEMA", "the file was changed after it was saved");
  return { assertions, claim, question: QUESTION.test(saved.question) ? String(saved.question) : "" };
}

/**
 * verifySavedClaim also applies what the saving node knew about the claim's key, which can only weaken the result.
 * @param {any} saved @param {import("./receipt.js").Trust} trust
 */
async function verifySavedClaim({ record, receipt, key, loggedAt }, trust) {
  checkOptions(trust);
  const logged = receipt ? await verifyReceipt(receipt, trust) : null;
  /** @param {string} domain */
  const keysOf = async (domain) => readKeys(await trust.keys(domain));
  const claim = await judge(bytesOf(String(record)), keysOf, /** @type {import("./claim.js").Policy} */ (trust), logged?.at);
  need(!logged || (logged.kind === "claim" && logged.record === claim.record), "INVALID_SCHEMA", "the claim is not the one in the log");
  const ends = endsOfClaim(key);
  const late = loggedAt && endAt(ends, loggedAt);
  const code = late === "expired" ? "KEY_EXPIRED" : "KEY_NOT_FOUND";
  need(!late && !key?.loggedAfterEnd, code, "the claim was logged after its key had expired, or had been withdrawn, revoked or stolen");
  const keyEnded = endAt(ends) ?? claim.keyEnded;
  return { ...claim, logged, ...(keyEnded && { keyEnded }) };
}
