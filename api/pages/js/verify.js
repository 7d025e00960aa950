// Verifies the statements in a node's answer for reader.js. The Go package internal/reading/verify takes the same
// steps, and explains them. The answer's sentences are the node's, and are not verified.
import { endAt } from "./mir/keyend.js";
import { compareCodes } from "./verify/codes.js";
import { demand, Records } from "./verify/records.js";
import { compareState, compareStatement } from "./verify/statement.js";

export { Domains } from "./verify/domains.js";
export { OwnMirror } from "./verify/ownmirror.js";

/** @typedef {import("./reader.js").Said} Said */
/** @typedef {import("./verify/domains.js").Domains} KeySource */
/**
 * @typedef {object} Seen what the reader has gathered on the way to the answer
 * @property {string} hash of the reader's file
 * @property {import("./evidence.js").Copy} copy
 * @property {(import("./evidence.js").Comparable & {result: import("./evidence.js").Result})[]} comparisons
 * @property {Record<string, string[]>} codeRecords by statement, as the node has sent them
 * @property {Record<string, unknown>} [records] the proofs that came with the answer, by statement
 */
/**
 * @typedef {object} Findings what one statement rests on
 * @property {import("./verify/records.js").Signed[]} signatures
 * @property {string[]} issuers the IDs under which endorsements may be filed
 * @property {string} [gap] the first reason why it cannot be verified
 */

const MAX_STATEMENTS = 32;
/** The gap of a key that is not in DNS, but may be on the website. Callers see it as "no-dns": nobody has asked. */
const NOT_IN_DNS = "not-in-dns";
/** Another node may close these gaps. A node must not avoid an error by holding a record back. */
const UNBACKED = ["no-record", "changed", "match", NOT_IN_DNS];

/** Returns the statements that get a sentence, and then the counted ones. @param {import("./reader.js").Result} answer */
export const mentioned = ({ shown = [], related, counted = [] }) => [
  ...shown,
  ...(related ? [related] : []),
  ...counted,
];

/** Returns the domains that have to vouch, or none if the node itself doubts the keys. @param {Said} said */
function vouchers({ domain, ownWord, assertion }) {
  const { anchor, domainWhenLogged } = Object(assertion);
  if (!domain || ownWord === false || anchor === "home") return [];
  return domainWhenLogged?.movedTo ? [domain, domainWhenLogged.movedTo] : [domain];
}

/**
 * Tells whether a signature's key is published, or a key that vouches for it at the signature's time.
 * @param {import("./verify/records.js").Signed} signature @param {string[]} published
 * @param {string[]} issuers @param {Records} records
 */
async function isVouchedFor(signature, published, issuers, records) {
  const vouched = new Set(published);
  if (vouched.has(signature.key)) return true;
  const endorsements = [];
  for (const issuer of new Set(issuers)) endorsements.push(...(await records.endorsementsOf(issuer)));
  // The loop also visits the keys that it adds.
  for (const key of vouched) {
    for (const endorsement of endorsements.filter((e) => e.key === key && signature.made < e.until)) {
      if (vouched.has(endorsement.endorsed)) continue;
      const valid = await records.verify(endorsement);
      demand(valid !== false, "the signature of its key's endorsement is wrong");
      if (valid) vouched.add(endorsement.endorsed);
    }
  }
  return vouched.has(signature.key);
}

/**
 * Returns why a statement remains the node's word, or undefined if it is verified. It marks a statement that its domain
 * contradicts.
 * @param {Said} said @param {Seen} seen @param {Records} records @param {KeySource} domains
 */
async function gapOf(said, seen, records, domains) {
  /** @type {Findings} */
  const findings = { signatures: [], issuers: [] };
  await compareStatement(said, records, findings);
  await compareCodes(said, seen, records, findings);
  for (const signature of findings.signatures) {
    const valid = await records.verify(signature);
    demand(valid !== false, "the signature of one of its records is wrong");
    if (!valid) findings.gap ??= "no-record";
  }
  if (findings.gap || vouchers(said).length === 0) return findings.gap ?? "key";
  for (const domain of vouchers(said)) {
    const published = await domains.published(domain);
    if (!published) return "no-dns";
    const current = published.filter(({ ends }) => !endAt(ends, Date.now())).map((key) => key.fingerprint);
    for (const signature of findings.signatures) {
      if (await isVouchedFor(signature, current, findings.issuers, records)) continue;
      if (domains.asksOnlyDNS) return NOT_IN_DNS;
      // An ended key's earlier signature rests on the node's word for its time, but agrees with the domain.
      const listed = published.find((key) => key.fingerprint === signature.key);
      if (!listed || endAt(listed.ends, signature.made || undefined)) said.contradicted = true;
      return "key";
    }
  }
  return undefined;
}

/**
 * Tells whether the node says that a statement's domain has lapsed, and the domain agrees.
 * @param {Said} said @param {KeySource} domains
 */
async function hasLapsed({ domain = "", assertion }, domains) {
  const { change, movedTo } = Object(assertion).domainWhenLogged ?? {};
  return change === "lapsed" && !movedTo && (await domains.isVacant(domain));
}

/**
 * Sets `verified` or `unverified` in each statement, whatever the node has put there. It throws if the records
 * refute the answer, or if the node is down or busy. It returns whether another node should be asked.
 * @param {import("./reader.js").Result} answer @param {Seen} seen
 * @param {import("./mir/client.js").Client} node @param {KeySource} domains
 */
export async function verifyAnswer(answer, seen, node, domains) {
  const statements = mentioned(answer);
  const records = new Records(node, seen.records);
  // The look-ups start together, so that slow domains do not add up.
  for (const domain of statements.slice(0, MAX_STATEMENTS).flatMap(vouchers)) void domains.published(domain);
  let lacks = false;
  for (const [i, said] of statements.entries()) {
    said.contradicted = undefined;
    const gap = i < MAX_STATEMENTS ? await gapOf(said, seen, records, domains) : "too-many";
    said.unverified = gap === NOT_IN_DNS ? "no-dns" : gap;
    said.verified = !gap;
    const lacksKey = said.contradicted || gap === NOT_IN_DNS;
    said.lapsed = lacksKey && (await hasLapsed(said, domains)) ? true : undefined;
    if (said.contradicted || UNBACKED.includes(gap ?? "")) lacks = true;
  }
  compareState(answer);
  putDoubtsFirst(answer);
  return lacks;
}

/** @param {Said} said */
const isDoubted = (said) => said.contradicted || said.lapsed;

/** Begins a statement's sentence with the doubt about it. @param {Said} said @param {string} text */
function doubted(said, text) {
  if (!said.lapsed) return `Not confirmed on this device: ${text}`;
  const date = new Date(said.assertion.createdAt).toLocaleDateString("en-GB", { dateStyle: "long", timeZone: "UTC" });
  return `This server's record of a past statement, from ${date}: ${text}`;
}

/** @param {Said} said */
function reasonForDoubt({ domain, lapsed }) {
  if (lapsed) {
    return (
      `${domain} no longer has its records in DNS, so your device cannot verify this statement. ` +
      "You have only this server's word for it."
    );
  }
  return (
    `Your own DNS look-up did not show that ${domain} vouches for the signing key. ` +
    "A filtering resolver or a removed key can cause this, so ask another node too."
  );
}

/**
 * Words the doubt about each statement that its domain contradicts, as package words does. The node cannot be asked to
 * do that, so these words are always in English.
 * @param {import("./reader.js").Result} answer
 */
function putDoubtsFirst(answer) {
  const { shown = [], related, sentences = [] } = answer;
  const worded = related ? [...shown, related] : shown;
  const first = worded.find(isDoubted);
  if (!first) return;
  const skipped = shown.length === 0 ? 1 : 0; // the headline is then about no statement
  for (const [i, said] of worded.entries()) {
    const sentence = sentences[i + skipped];
    if (isDoubted(said) && sentence) sentence.text = doubted(said, sentence.text);
  }
  const reason = reasonForDoubt(first);
  const leads = first === shown[0];
  if (leads) answer.headline = doubted(first, answer.headline);
  answer.caveat = leads ? reason : `${answer.caveat} ${reason}`;
}
