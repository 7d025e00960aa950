// A user's program. The test compiles it against the installed package, and runs it against a node.
import {
  Client,
  deriveSubject,
  externalKey,
  generateKey,
  type History,
  hashFile,
  importKey,
  NodeError,
  newRunId,
  plainSubject,
  Rejection,
  type SigningKey,
  signAssertion,
  signClaim,
  signRevocation,
  type Trust,
  type UserEvent,
  verifyAssertion,
  verifyClaim,
  verifyLookup,
  verifyReceipt,
} from "mirnode";
import { Reader } from "mirnode/reader";

// The project has no types of Node.js, so that the package is shown not to need them.
declare const process: { argv: string[] };
const { url, apiKey, issuerId, domain, pem } = JSON.parse(process.argv[2]);

function check(condition: unknown, what: string): asserts condition {
  if (!condition) throw new Error(`not so: ${what}`);
}
const nodes = new Reader(url);
const unknown = await nodes.check(new Blob(["nobody has signed this"]));
check(unknown.state === "none" && unknown.node === url, "an unknown file has no record");
const { answer: miss } = await nodes.ask((client) => client.lookUp(unknown.artifactHash));
check(miss.coverage?.logs && !miss.positions?.length, "a miss has a coverage and no positions");

const failure = (promise: Promise<unknown>) => promise.then(() => null).catch((error: unknown) => error);

const node = new Client(url, { apiKey });
const trust: Trust = { keys: node.keys(), network: "development" };

const key: SigningKey = await importKey(pem);
const subject = await deriveSubject("0123456789abcdef\n", domain.toUpperCase(), "Jürgen");
const draft = { type: "mir.account.created", domain, subject, timestamp: "2026-01-02T03:04:05Z" } as const;
const claim = await signClaim({ ...draft, metadata: { plan: "pro", seats: 3 } }, key);
const submitted = await node.submitClaim(claim);
const verified = await verifyClaim(claim, trust);
check(verified.id === submitted.claimId, "the claim has the node's ID");
check((await verifyReceipt(submitted.receipt ?? "", trust)).record === verified.record, "the receipt is the claim's");

const forged = await failure(node.submitClaim(claim.replace("pro", "max")));
check(forged instanceof NodeError && forged.status === 400 && forged.code === "INVALID_SIGNATURE", "a forgery fails");
check(forged.requestId, "a refusal names its request");
for (const metadata of [{ n: Number.NaN }, { at: new Date("") }, { tags: new Set() }, { to: "anna@example.org" }]) {
  check((await failure(signClaim({ ...draft, metadata }, key))) instanceof Rejection, "bad metadata is refused");
}
// @ts-expect-error: the protocol has no such type
check((await failure(signClaim({ ...draft, type: "mir.account.trusted" }, key))) instanceof Rejection, "a rating");
// @ts-expect-error: an ID is a string
check((await failure(deriveSubject("0123456789abcdef", domain, undefined))) instanceof TypeError, "a missing ID");
const liar = await externalKey(key.publicKey, () => new Uint8Array(64));
check(String(await failure(signClaim(draft, liar))).includes("does not verify"), "a wrong signature is not used");

// A key management service shows its key in PEM, and returns ES256 signatures in DER.
const builtIn = "node:crypto";
const { generateKeyPairSync, sign } = await import(builtIn);
const pair = generateKeyPairSync("ec", { namedCurve: "P-256" });
const inVault = await externalKey(pair.publicKey.export({ type: "spki", format: "pem" }), (message) =>
  sign("sha256", message, pair.privateKey),
);
for (let i = 0; i < 32; i++) await inVault.sign(`about half of these have the upper value of s: ${i}`);
// ES256 signatures are random, as Safari's Ed25519 signatures are.
check((await inVault.sign("a retry")) === (await inVault.sign("a retry")), "a retry gets the same signature");

for (const issuerKey of [await importKey(await generateKey()), await importKey(await generateKey("ES256")), inVault]) {
  await node.registerKey(issuerId, issuerKey);
  const artifactHash = await hashFile(new Blob([issuerKey.fingerprint]));
  const signed = await signAssertion({ type: "ISSUED_BY", issuerId, artifactHash, context: "Größe" }, issuerKey);
  const { id } = (await node.createAssertion(signed, { displayName: "A file" })).assertion;
  check((await node.lookUp(artifactHash)).assertions[0].id === id, "the assertion is found");
  await node.revokeAssertion(await signRevocation({ issuerId, assertionId: id, reason: "a test" }, issuerKey));
  const proved = await verifyAssertion(await node.assertion(id), trust);
  check(proved.artifactHash === artifactHash && proved.revocation, "the assertion and its revocation verify");

  const answer = await node.assertion(id);
  const { createdAt, signed: members } = answer.assertion;
  const verifiesWith = (changes: object) =>
    verifyAssertion({ ...answer, assertion: { ...answer.assertion, ...changes } }, trust).then(Boolean, () => false);
  check(await verifiesWith({ createdAt: createdAt.replace("Z", "000+00:00") }), "an unsigned time is an instant");
  for (const ending of ["+01:00", "1Z", ""]) {
    check(!(await verifiesWith({ createdAt: createdAt.replace("Z", ending) })), "another instant is rejected");
  }
  const timestamp = members.timestamp.replace("Z", "+00:00");
  check(!(await verifiesWith({ signed: { ...members, timestamp } })), "a signed time is text");
}

const runId = newRunId();
const job = node.inRun(runId, "Fotos für März");
const made: string[] = [];
for (const content of ["first", "second"]) {
  const artifactHash = await hashFile(new Blob([content]));
  const signed = await signAssertion({ type: "ISSUED_BY", issuerId, artifactHash }, inVault);
  made.push((await job.createAssertion(signed)).assertion.id);
}
const runs = await node.runs({ kind: "assertions" });
check(runs.length === 1 && runs[0].source === "Fotos für März" && runs[0].count === 2, "only the job is a run");
const { assertions, nextCursor } = await node.run(runId, { limit: 1 });
check(assertions?.[0].active === made[0] && nextCursor, "a run's assertions come in pages");
check((await failure(node.undoRun(runId))) instanceof TypeError, "revocations need a key");
check((await failure(node.undoRun(runId, { key }))) instanceof NodeError, "the key must be registered");
const undone = await node.undoRun(runId, { key: inVault, reason: "a test" });
check(undone.revoked === 2 && undone.undoneAt, "the run is undone");
check((await node.assertion(made[1])).assertion.revoked, "its assertions are revoked");

const event: UserEvent = { userExternalId: "1", eventType: "account.created", occurredAt: new Date() };
const sent = await node.sendEvent(event);
const history: History = await node.history({ userExternalId: "1" }, { timeout: 20_000 });
check(!sent.private && history.events === 1, "the event is counted");
check(history.coverage.state !== "unknown" && history.firstLogged && !history.unanswered, "a history says how whole it is");
for await (const { claimId } of node.sendEvents([event])) check(claimId === sent.claimId, "a list can be iterated");
const partly = await failure(node.sendEvents([event, { ...event, userExternalId: "\ud800" }]));
check(partly instanceof NodeError && partly.results?.[0].duplicate && !partly.temporary, "a refused event is an error");

await node.request("POST", `/issuers/${issuerId}/events/key`, { visibility: "private" });
const list = newRunId();
await node.inRun(list).sendEvent({ userExternalId: "2", eventType: "account.created", occurredAt: new Date() });
check((await node.undoRun(list)).removed === 1, "a run of events is undone without a key");

check(typeof verifyLookup === "function", "the verifier of look-ups is exported");

console.log(claim);
console.log(plainSubject(domain, "Jürgen"));
