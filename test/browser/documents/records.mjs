// The claims, statements and proofs from which the table's documents are made, and what has happened to them since.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { files, mir, newIssuer, otherNode, site } from "../harness.mjs";

export const sha256 = (data) => createHash("sha256").update(data).digest("hex");

/** Every claim has this subject, and this word in its metadata. Neither may reach a node. */
export const SUBJECT = sha256("a customer");
export const SECRET = "marzipan";

/** Writes a file, and returns its name. */
export function save(name, content) {
  writeFileSync(join(files, name), content);
  return name;
}

function publish(domain, ...flags) {
  mir("key", "new", "--out", `${domain}.pem`);
  mir("cluster", "publish", domain, "--key", `${domain}.pem`, ...flags);
}

const claimOf = (text) => {
  const members = JSON.parse(text);
  return { text, members, id: `claim_${sha256(members.sig)}`, domain: members.domain };
};

/** Returns a copy of a claim with other members, and with the same signature. */
export const changed = (claim, members) => claimOf(JSON.stringify({ ...claim.members, ...members }));

let orders = 0;

function sign(domain, { key = `${domain}.pem`, timestamp = new Date().toISOString() } = {}) {
  const metadata = { currency: "EUR", item: `${SECRET} cake`, order: ++orders };
  const draft = { mir: 1, type: "mir.transaction.completed", domain, subject: SUBJECT, timestamp, metadata };
  return claimOf(mir("claim", "sign", save("draft.json", JSON.stringify(draft)), "--key", key));
}

// The commands block this process, so it would not notice that the node has closed an idle connection.
const ONCE = { Connection: "close" };
const JSON_BODY = { ...ONCE, "Content-Type": "application/json" };

async function submit(claim, node = site) {
  const answer = await fetch(`${node}/claims`, { method: "POST", headers: JSON_BODY, body: claim.text });
  assert(answer.ok, `submitting a claim of ${claim.domain} gives ${await answer.text()}, want success`);
  return claim;
}

function proofOf(about) {
  return readFileSync(join(files, mir("proof", about)), "utf8");
}

/** Waits for the next whole second, which is the precision of a report of theft, and returns it. */
async function nextSecond() {
  const next = new Date(Math.ceil((Date.now() + 1) / 1000) * 1000);
  while (Date.now() <= next) await pause(next - Date.now() + 1);
  return next.toISOString().replace(".000", "");
}

publish("shop.test");
export const logged = await submit(sign("shop.test"));
export const another = await submit(sign("shop.test"));
export const unlogged = sign("shop.test");
export const nodesAnswer = await (await fetch(`${site}/claims/${logged.id}`, { headers: ONCE })).text();
export const claimsProof = proofOf(logged.id);

mir("key", "new", "--out", "stranger.pem");
export const invented = sign("shop.test", { key: "stranger.pem" });
export const postdated = changed(invented, {
  keyFingerprint: logged.members.keyFingerprint,
  timestamp: new Date(Date.now() + 2 * 3600_000).toISOString(),
});

publish("dead.test", "--rcode", "SERVFAIL");
export const ofSilentDomain = sign("dead.test");

publish("retired.test", "--expires", "2020-01-01T00:00:00Z");
export const afterExpiry = sign("retired.test");

publish("old.test", "--channel", "dns");
export const oldLogged = await submit(sign("old.test", { timestamp: "2019-05-01T10:00:00Z" }));
export const oldUnlogged = sign("old.test", { timestamp: "2019-05-02T10:00:00Z" });

publish("removed.test");
export const ofRemovedKey = await submit(sign("removed.test"));
mir("cluster", "unpublish", "removed.test", "--key", "removed.test.pem");
mir("admin", "forget", "removed.test");

publish("looted.test");
mir("key", "new", "--out", "spare.pem");
mir("cluster", "publish", "looted.test", "--key", "spare.pem");
mir("key", "link", "looted.test", "--previous", "looted.test.pem", "--key", "spare.pem");
const lastHour = new Date(Date.now() - 3600_000).toISOString().replace(/\.\d+/, "");
mir(
  "key",
  "compromised",
  "looted.test",
  "--stolen",
  "looted.test.pem",
  "--key",
  "spare.pem",
  "--since",
  lastHour,
  "--yes",
);
export const ofThief = sign("looted.test");

// One claim is logged before the reported time of a theft, and one after it.
publish("robbed.test");
mir("key", "new", "--out", "next.pem");
mir("cluster", "publish", "robbed.test", "--key", "next.pem");
mir("key", "link", "robbed.test", "--previous", "robbed.test.pem", "--key", "next.pem");
export const beforeTheft = await submit(sign("robbed.test"));
export const proofBeforeTheft = proofOf(beforeTheft.id);
const theft = await nextSecond();
export const afterTheft = await submit(sign("robbed.test"));
export const proofAfterTheft = proofOf(afterTheft.id);
mir("key", "compromised", "robbed.test", "--stolen", "robbed.test.pem", "--key", "next.pem", "--since", theft, "--yes");

// The first node blocks this domain, and hears of the revocation from the second.
publish("blocked.test");
mir("admin", "block", "blocked.test", "--reason", "Invented orders");
export const ofRevokedKey = await submit(sign("blocked.test"), otherNode);
mir("key", "revoke", "blocked.test", "--key", "blocked.test.pem", "--node", otherNode, "--yes");

/** Returns a function that runs a command as a new issuer, and returns the ID of its assertion. */
function issuer(domain, flags) {
  const identity = ["--identity", `${domain}/issuer.json`];
  mkdirSync(join(files, domain));
  mir("issuer", "new", ...flags, ...identity);
  return (...args) => JSON.parse(mir(...args, ...identity, "--json")).assertion.id;
}

const owner = newIssuer("Harbour News", "news.test");
const news = issuer("news.test", owner);
const agency = issuer("agency.test", newIssuer("Northlight Pictures", "agency.test"));

/** Lets the newsroom sign a text file, and saves the proof. */
function signedFile(text) {
  const id = news("assert", save("signed.txt", text), "--type", "ISSUED_BY");
  return { text, id, hash: sha256(text), proof: proofOf(id) };
}

/** Lets the agency deny a document, and returns it. */
export function denied(content) {
  agency("assert", save("denied.txt", content), "--type", "NOT_ISSUED_BY");
  return content;
}

export const current = signedFile("A report that still stands.");
export const withdrawn = signedFile("A report that was withdrawn.");
news("assertion", "revoke", withdrawn.id, "--reason", "Published too early");
export const nodesAssertion = mir("assertion", "get", withdrawn.id, "--json");
export const takenOver = signedFile("A report that was withdrawn, and that the agency has signed since.");
news("assertion", "revoke", takenOver.id, "--reason", "It is the agency's");
agency("assert", save("signed.txt", takenOver.text), "--type", "ISSUED_BY");
export const replaced = signedFile("A report that was signed by mistake.");
news("assertion", "supersede", replaced.id, "--type", "NOT_ISSUED_BY");
export const contradicted = signedFile("A report that the agency denies.");
denied(contradicted.text);
const licensed = save("licensed.txt", denied("A picture that the agency denies."));
export const licence = { id: news("assert", licensed, "--type", "LICENSED_TO", "--scope", "Acme") };
export const labelled = signedFile("A report that the agency has labelled.");
agency("assert", save("signed.txt", labelled.text), "--type", "METHOD", "--scope", "deepfake");
export const sourceCode = signedFile("KEYS = [{'keyName': 'deploy', 'keyFingerprint': '1f:51:ae:28'}]\n");
export const article = signedFile('<!doctype html><p>The ferry runs. <a class="mir-proof" href="proof.html">Proof</a>');
export const manual = signedFile("In a claim, the member keyFingerprint follows the subject.");

const eventKey = mir("issuer", "events", "start", "--private", ...owner);
mir("cluster", "publish", "news.test", "--record", eventKey);
mir("admin", "forget", "news.test");
mir("issuer", "api-key", "new", "--label", "server", "--scope", "events", "--out", "events.key", ...owner);
const sent = await fetch(`${site}/events`, {
  method: "POST",
  headers: { ...JSON_BODY, "X-API-Key": readFileSync(join(files, "events.key"), "utf8").trim() },
  body: JSON.stringify({ userExternalId: "4711", eventType: "transaction.completed", occurredAt: new Date() }),
});
const event = mir("events", "show", (await sent.json()).claimId, "--api-key-file", "events.key");
export const privateEvent = { ...claimOf(JSON.stringify(JSON.parse(event).claim)), text: event };
