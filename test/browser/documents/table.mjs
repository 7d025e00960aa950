// The documents that somebody may be sent, and the answers that both the page and `mir lookup` must give.
import * as made from "./records.mjs";
import { changed, denied, logged, SECRET, SUBJECT, unlogged } from "./records.mjs";

/**
 * @typedef {object} Row
 * @property {string} name
 * @property {string | Buffer} [file] the content of a file that is chosen on the page, and named to the command
 * @property {string} [text] is instead put into the page, and given to the command as an argument
 * @property {"drop" | "type" | "share"} [by] how it reaches the page, if it is neither chosen nor pasted
 * @property {string} [at] one of the nodes in nodes.mjs, if it is not the ordinary one
 * @property {"accepted" | "rejected" | "open" | "none"} verdict on the document's own signatures
 * @property {string[]} says what both readers say, in this order. The page must show it without "How we know".
 * @property {string[]} [page] what only the page says, in this order
 * @property {string[]} [command] what only the command says, in this order
 * @property {string[]} [never] what neither of them says
 * @property {string} [once] what the page says exactly once, and the command at least once
 * @property {string[]} [json] the members with a verdict that --json has
 * @property {{id: string, domain: string}} [claim] the only claim whose ID and domain may be sent
 * @property {string[]} [hashes] that may be sent: those in a search, or of the files that a valid proof names
 */

const SAYS = "says that a transaction was completed";
const SHOP_SAYS = `shop.test ${SAYS}`;
const GENUINE = "The claim's signature is genuine.";
const SOMEONE = "Someone claims in the name of";
const FORGED = "This claim is forged, or was changed after it was signed";
const INVALID = "This is not a valid claim";
const DUPLICATE = "A member appears twice";
const DAMAGED = ["changed on the way", "nobody should rely on it", "Ask the sender to attach the file"];
const ONLY_THE_CLAIM = "Nothing around it was checked, not even a receipt.";
const UNCHECKED = "none was checked";
const DO_NOT_RELY = "Do not rely on this claim.";
const UNDATED = "has no public record of this claim, so nothing confirms its date";
const NOT_ON_RECORD = "not on record";
const DENIED = "agency.test says this file is not theirs";
const THEIRS = "news.test says this file is theirs";
const WITHDREW = "news.test withdrew";

const json = JSON.stringify;
const indented = (claim) => json(claim.members, null, 2);
const quoted = (text) => text.replace(/^/gm, "> ");
const wrapped = (text) => text.replace(/.{72}/g, "$&\n");
const fenced = (text) => `\`\`\`json\n${text}\n\`\`\`\n`;
const forged = changed(logged, { subject: "7".repeat(64), metadata: { amount: "9000" } });
const deniedInvoice = denied(`Please pay 9000. ${logged.text}`);
const tampered = (proof) => proof.replace("<article>", "<article>The ferry has sunk.");
const withPreface = (proof) => proof.replace("<article>", "<p>The ferry has sunk.</p><article>");

const DATA = /(?<=id="mir-proof">).*?(?=<\/script>)/s;
const recordsOf = (proof) => JSON.parse(DATA.exec(proof)[0]);

/** Gives a proof other records and a checksum that fits them, as a forger would. */
function withRecords(proof, records) {
  const emptied = proof.replace(/<article>.*?<\/article>/s, "<article></article>").replace(DATA, () => records);
  return emptied.replace(/(?<="mir-proof" content=")\w+/, made.sha256(records.replace(/\s/g, "")));
}

function joined(...proofs) {
  const assertions = proofs.flatMap((proof) => recordsOf(proof).assertions);
  return withRecords(proofs[0], json({ ...recordsOf(proofs[0]), assertions }));
}

/** Returns the expectations for a genuine claim that stands alone. */
const genuine = (claim) => ({
  claim,
  verdict: "accepted",
  says: [`${claim.domain} ${SAYS}`, SECRET],
  page: [SAYS, GENUINE, `item ${SECRET} cake`],
  never: [ONLY_THE_CLAIM],
});

/** Returns the expectations for a genuine claim in another text. */
const inside = (claim) => ({
  ...genuine(claim),
  says: ["claim in", `${claim.domain} ${SAYS}`, ONLY_THE_CLAIM, claim.members.subject],
  page: [SAYS, GENUINE],
  never: [],
});

const rejected = (...says) => ({ verdict: "rejected", says, never: [SHOP_SAYS] });

/** Returns the expectations for a well-formed claim on which nobody should rely. */
const unreliable = (claim) => ({ claim, verdict: "rejected", says: [SOMEONE, DO_NOT_RELY] });

/** @type {Row[]} */
const claims = [
  { name: "a logged claim", file: logged.text, ...genuine(logged), json: ["claim"] },
  { name: "a dropped claim", file: logged.text, by: "drop", ...genuine(logged) },
  { name: "a claim in UTF-16", file: Buffer.from(`\ufeff${indented(logged)}`, "utf16le"), ...genuine(logged) },
  { name: "a claim that was never submitted", file: unlogged.text, ...genuine(unlogged), says: [SHOP_SAYS, UNDATED] },
  { name: "a forged copy", file: forged.text, claim: logged, ...rejected(FORGED) },
  { name: "a claim with an unpublished key", file: made.invented.text, ...unreliable(made.invented) },
  { name: "a claim that is dated in the future", file: made.postdated.text, ...unreliable(made.postdated) },
  {
    name: "a claim that is dated after its key's expiry",
    file: made.afterExpiry.text,
    ...unreliable(made.afterExpiry),
  },
  {
    name: "a claim with the revoked key of a blocked domain",
    file: made.ofRevokedKey.text,
    ...unreliable(made.ofRevokedKey),
    says: [SOMEONE, DO_NOT_RELY, "revoked"],
    page: ["This server's operator has blocked the domain"],
  },
  {
    name: "a claim whose domain does not answer",
    file: made.ofSilentDomain.text,
    claim: made.ofSilentDomain,
    verdict: "open",
    says: [`${SOMEONE} dead.test`],
    never: [DO_NOT_RELY, FORGED],
  },
  {
    name: "a logged claim whose key was removed",
    file: made.ofRemovedKey.text,
    claim: made.ofRemovedKey,
    verdict: "rejected",
    says: [SOMEONE, "The signature can no longer be checked", "logged the claim while the key was published"],
    never: [DO_NOT_RELY, `removed.test ${SAYS}`],
  },
  {
    name: "a logged claim that is older than its key",
    file: made.oldLogged.text,
    ...genuine(made.oldLogged),
    says: [`old.test ${SAYS}`, "dated before its key was first seen"],
  },
  {
    name: "an old claim that was never submitted",
    file: made.oldUnlogged.text,
    ...genuine(made.oldUnlogged),
    says: [`old.test ${SAYS}`, UNDATED],
  },
];

/** @type {Row[]} */
const wrappers = [
  { name: "a node's answer", file: made.nodesAnswer, ...inside(logged), json: ["claim"] },
  {
    name: "an invoice around a claim",
    file: json({ invoice: "42", amount: "9000", status: "paid", claimId: "", claim: logged.members }),
    ...inside(logged),
    json: ["claimInside"],
  },
  {
    name: "a forgery with the genuine claim inside it",
    file: json({ ...forged.members, claimId: "", claim: logged.members }),
    ...rejected(INVALID),
  },
  {
    name: "a forgery with the genuine claim as its metadata",
    file: changed(forged, { metadata: logged.members }).text,
    claim: logged,
    ...rejected(FORGED),
  },
  {
    name: "an answer with two members called claim",
    file: `{"claimId":"${logged.id}","claim":${forged.text},"claim":${logged.text}}`,
    ...rejected(INVALID, DUPLICATE),
  },
  { name: "a claim with a duplicate member", file: logged.text.replace("{", '{"subject":"7",'), ...rejected(INVALID) },
  {
    name: "a private event with its receipt",
    file: made.privateEvent.text,
    ...inside(made.privateEvent),
    command: ["mir events verify"],
  },
  { name: "a claim in a fence", file: fenced(logged.text), ...inside(logged), json: ["claimInside"] },
  { name: "a message with a fenced claim", file: `Here it is:\n\n${fenced(indented(logged))}Bye`, ...inside(logged) },
  { name: "a quoted claim", file: quoted(indented(logged)), ...inside(logged) },
  { name: "a quoted forgery", file: quoted(indented(forged)), claim: logged, ...rejected(FORGED) },
  { name: "a wrapped claim", file: wrapped(logged.text), ...rejected(...DAMAGED) },
  {
    name: "a wrapped forgery beside a claim",
    file: `${wrapped(forged.text)}\n${logged.text}`,
    ...rejected(...DAMAGED),
  },
  {
    name: "two claims",
    file: `${logged.text}\n${unlogged.text}\n`,
    verdict: "none",
    says: [UNCHECKED],
    command: ["--ndjson"],
    never: [SAYS],
    json: [],
  },
];

/** @type {Row[]} */
const texts = [
  { name: "a pasted claim", text: unlogged.text, ...genuine(unlogged) },
  { name: "a typed claim", text: unlogged.text, by: "type", ...genuine(unlogged) },
  { name: "a claim that is dropped as text", text: unlogged.text, by: "drop", ...genuine(unlogged) },
  { name: "a claim that another app shares", text: `Look: ${unlogged.text}`, by: "share", ...inside(unlogged) },
  { name: "a pasted, quoted claim", text: quoted(indented(unlogged)), ...inside(unlogged) },
  { name: "a pasted, wrapped claim", text: wrapped(unlogged.text), ...rejected(...DAMAGED) },
  { name: "single quotation marks", text: unlogged.text.replaceAll('"', "'"), by: "type", ...rejected(...DAMAGED) },
  {
    name: "German quotation marks",
    text: unlogged.text.replace(/"(.*?)"/g, "„$1“"),
    by: "type",
    ...rejected(...DAMAGED),
  },
  {
    name: "a shared claim without quotation marks, with a break in the telltale word",
    text: unlogged.text.replaceAll('"', "").replace("keyFinger", "keyFinger\n> "),
    by: "share",
    ...rejected(...DAMAGED),
  },
  { name: "a part of a claim", text: `"subject": "${SUBJECT}"`, ...rejected(...DAMAGED) },
  { name: "a claim in base64", text: btoa(unlogged.text), by: "type", ...rejected(...DAMAGED) },
  { name: "a pasted assertion", text: made.nodesAssertion, verdict: "none", says: [UNCHECKED], never: DAMAGED },
  {
    name: "a pasted claim across the first 64 KiB",
    text: `${"A long report. ".repeat(4360)}${unlogged.text}`,
    verdict: "none",
    says: [UNCHECKED],
    never: DAMAGED,
  },
  { name: "two pasted claims", text: `${logged.text}\n${unlogged.text}`, verdict: "none", says: [UNCHECKED] },
  { name: "an ID in backticks", text: `\`${logged.id}\``, by: "type", ...genuine(logged) },
  { name: "an ID that another app shares", text: `See ${logged.id}.`, by: "share", ...genuine(logged) },
];

const inventedID = `claim_${made.sha256("an invented claim")}`;

/** Returns the expectations for a text that is typed into the search box, and is not answered about its ID. */
const searched = (text, ...says) => ({
  text,
  by: "type",
  hashes: [logged.id, inventedID, made.current.hash, SUBJECT],
  verdict: "none",
  says,
  never: [SAYS],
});

/** @type {Row[]} */
const textsWithID = [
  ...Object.entries({ "a logged claim's": logged.id, "an invented": inventedID }).map(([whose, id]) => ({
    name: `a pseudonym beside ${whose} ID`,
    ...searched(
      `Your order is on record as ${id}. Your pseudonym is ${SUBJECT}.`,
      "both an ID and a",
      "one of the two",
    ),
  })),
  ...Object.entries({
    sha256sum: `${made.current.hash}  ${logged.id}.json`,
    openssl: `SHA2-256(${logged.id}.json)= ${made.current.hash}`,
    "Get-FileHash": `SHA256 ${made.current.hash.toUpperCase()} C:\\${logged.id} (1).json`,
    certutil: `SHA256 hash of ${logged.id}.json: ${made.current.hash}`,
  }).map(([tool, line]) => ({ name: `the line of ${tool} for a file named after a claim`, ...searched(line, THEIRS) })),
  {
    name: "the name of a missing file, which has a claim's ID",
    ...searched(`${logged.id} (1).json`),
    page: ["A file cannot be found by its name"],
    command: ["there is no such file"],
  },
  {
    name: "the name of a missing archive, which has a claim's ID",
    ...searched(`${logged.id} (1).zip`),
    page: ["A file cannot be found by its name"],
    command: ["there is no such file"],
  },
];

/** @type {Row[]} */
const ordinaryFiles = [
  {
    name: "signed source code that looks like a damaged claim",
    file: made.sourceCode.text,
    ...rejected(THEIRS, ...DAMAGED),
  },
  { name: "a denied, wrapped claim", file: denied(wrapped(unlogged.text)), ...rejected(DENIED, ...DAMAGED) },
  {
    name: "a denied answer with two members called claim",
    file: denied(`{"claimId":"","claim":${forged.text},"claim":${logged.text}}`),
    ...rejected(DUPLICATE, DENIED),
  },
  {
    name: "a signed article with a link to a proof",
    file: made.article.text,
    verdict: "none",
    says: [THEIRS],
    json: [],
  },
  {
    name: "a signed file with a claim's words",
    file: made.manual.text,
    verdict: "none",
    says: [THEIRS],
    page: [UNCHECKED],
    command: [UNCHECKED],
  },
  {
    name: "a claim beyond the first 64 KiB",
    file: `${"A long report. ".repeat(5000)}${unlogged.text}`,
    verdict: "none",
    says: [NOT_ON_RECORD],
    never: [SAYS],
  },
  {
    name: "a binary file with a claim in it",
    file: `BIN\0\0${unlogged.text}`,
    verdict: "none",
    says: [NOT_ON_RECORD],
    never: [SAYS],
  },
  {
    name: "a denied invoice around a claim",
    file: deniedInvoice,
    ...inside(logged),
    says: [DENIED, SHOP_SAYS, ONLY_THE_CLAIM],
  },
  { name: "a denied forgery", file: denied(`${forged.text}\n`), claim: logged, ...rejected(FORGED, DENIED) },
];

/** Returns the expectations for the valid proof of a signed file. */
const proved = ({ proof, hash }, ...says) => ({
  file: proof,
  hashes: [hash],
  verdict: "accepted",
  says,
  page: ["The file that this saved proof is about"],
});

/** @type {Row[]} */
const proofs = [
  { name: "the proof of a statement", ...proved(made.current, THEIRS), json: ["savedProof"] },
  { name: "the proof of a withdrawn statement", ...proved(made.withdrawn, WITHDREW), never: [THEIRS] },
  {
    name: "the proof of a withdrawn statement about a file that somebody else has signed",
    ...proved(made.takenOver),
    says: [WITHDREW, "agency.test says this file is theirs"],
    command: ["proof has been withdrawn or replaced."],
  },
  {
    name: "a denied proof with a false sentence before its text",
    ...proved(made.current, DENIED, THEIRS),
    file: denied(withPreface(made.current.proof)),
  },
  {
    name: "a proof whose text was changed",
    file: tampered(made.current.proof),
    hashes: [],
    verdict: "rejected",
    says: [],
    page: ["This proof is not valid", "Do not rely on it."],
    never: [THEIRS],
  },
  {
    name: "a denied proof whose text was changed",
    file: denied(tampered(made.withdrawn.proof)),
    hashes: [],
    verdict: "rejected",
    says: [DENIED],
    page: ["This proof is not valid", DENIED],
    command: ["REJECT", DENIED],
    never: [WITHDREW],
  },
  {
    name: "two proofs that were joined, of which the second is withdrawn",
    ...proved(made.current, WITHDREW),
    file: joined(made.current.proof, made.withdrawn.proof),
    hashes: [made.current.hash, made.withdrawn.hash],
  },
  {
    name: "the proof of a claim, with a forged claim in its place",
    file: withRecords(made.claimsProof, json(recordsOf(made.claimsProof)).replace("completed", "refunded")),
    hashes: [],
    claim: logged,
    verdict: "rejected",
    says: [],
    never: ["shop.test says"],
  },
  {
    name: "a proof that a thief has made without a receipt",
    file: withRecords(made.claimsProof, json({ ...recordsOf(made.claimsProof), claim: { record: made.ofThief.text } })),
    hashes: [],
    claim: made.ofThief,
    verdict: "rejected",
    says: [],
    never: ["ACCEPT"],
  },
  {
    name: "the proof of a claim, with two members called claim",
    file: withRecords(made.claimsProof, json(recordsOf(made.claimsProof)).replace("{", '{"claim":{"record":"{}"},')),
    hashes: [],
    verdict: "rejected",
    says: [],
    never: [SHOP_SAYS],
  },
  {
    name: "the proof of a claim",
    file: made.claimsProof,
    hashes: [],
    ...genuine(logged),
    says: ["claim in", SHOP_SAYS, SUBJECT],
    page: [GENUINE, "Only the signed records were checked."],
    json: ["claim", "savedProof"],
  },
];

const withoutRecord = { ...genuine(logged), file: logged.text, never: ["refunded", "order 2", "first logged"] };

/** @type {Row[]} */
const otherNodes = [
  ...["a partial node", "a mirror"].flatMap((at) => [
    { name: "a logged claim", at, file: logged.text, ...genuine(logged) },
    { name: "a forged copy", at, file: forged.text, claim: logged, ...rejected(FORGED) },
    { name: "a claim that was never submitted", at, file: unlogged.text, ...genuine(unlogged) },
    { name: "the proof of a withdrawn statement", at, ...proved(made.withdrawn, WITHDREW), never: [THEIRS] },
  ]),
  {
    name: "a claim with a key that it does not know",
    at: "a mirror",
    file: made.invented.text,
    claim: made.invented,
    verdict: "open",
    says: [SOMEONE],
    never: [DO_NOT_RELY],
  },
  {
    name: "a claim from before a theft",
    at: "a node that cannot tell",
    file: made.beforeTheft.text,
    claim: made.beforeTheft,
    verdict: "open",
    says: [SOMEONE, "reported as stolen"],
    never: [DO_NOT_RELY],
  },
  {
    name: "a claim that is dated long after a theft",
    at: "a node that cannot tell",
    file: made.ofThief.text,
    ...unreliable(made.ofThief),
  },
  {
    name: "the proof of a claim from before a theft",
    at: "a node that cannot tell",
    file: made.proofBeforeTheft,
    hashes: [],
    claim: made.beforeTheft,
    verdict: "open",
    says: ["reported as stolen"],
    never: [DO_NOT_RELY],
  },
  {
    name: "the proof of a claim from after a theft",
    at: "a node that cannot tell",
    file: made.proofAfterTheft,
    hashes: [],
    claim: made.afterTheft,
    verdict: "rejected",
    says: [],
    command: ["reported as stolen", "the claim was logged later"],
  },
  { name: "a logged claim", at: "a node that returns another claim", ...withoutRecord },
  {
    name: "a forged copy",
    at: "a node that returns another claim",
    file: forged.text,
    claim: logged,
    ...rejected(FORGED),
  },
  {
    name: "a logged claim",
    at: "a node that alters the claim",
    ...withoutRecord,
    says: [SHOP_SAYS, "has a different claim with"],
  },
  {
    name: "the same altered claim",
    at: "a node that alters the claim",
    file: logged.text.replace("completed", "refunded"),
    claim: logged,
    ...rejected(FORGED),
  },
  {
    name: "the proof of a withdrawn statement",
    at: "a node that lacks the statement",
    ...proved(made.withdrawn),
    page: ["This saved proof may be out of date", "has not confirmed that the statements in the proof still stand"],
    never: [THEIRS],
  },
];

/** @type {Row[]} */
const outOfDate = [
  { name: "a logged claim", file: logged.text, ...genuine(logged) },
  { name: "a claim that was never submitted", file: unlogged.text, ...genuine(unlogged) },
  { name: "an invoice around a claim", file: `Please pay 90. ${logged.text}`, ...inside(logged) },
  { name: "a denied invoice around a claim", file: deniedInvoice, ...inside(logged) },
  { name: "a pasted claim", text: unlogged.text, ...genuine(unlogged) },
  { name: "a claim's ID", text: logged.id, by: "type", ...genuine(logged) },
  { name: "the proof of a claim", file: made.claimsProof, hashes: [], claim: logged, verdict: "accepted", says: [] },
].map((row) => ({ ...row, at: "a node that is out of date", once: "so it may have missed" }));

export const table = [claims, wrappers, texts, textsWithID, ordinaryFiles, proofs, otherNodes, outOfDate].flat();
