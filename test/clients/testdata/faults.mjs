// Calls every method of the class Client, first at the node and then behind each fault of a proxy. It reads its
// settings from standard input, and prints a line for each failure.
import { readFileSync } from "node:fs";
import {
  Client,
  generateKey,
  importKey,
  newRunId,
  signAssertion,
  signClaim,
  signRevocation,
} from "../../../api/pages/js/mir.js";

const { url, apiKey, issuerId, domain, pem, faults, otherID } = JSON.parse(readFileSync(0, "utf8"));
const key = await importKey(pem);
const spare = await importKey(await generateKey());
const subject = "ab".repeat(32);
const hash = "CD".repeat(32); // the node answers in lower case
const timestamp = new Date();
const claim = await signClaim({ type: "mir.transaction.completed", domain, subject, timestamp }, key);
const { claimId } = await new Client(`${url}/none`, { apiKey }).submitClaim(claim);
const event = { userExternalId: "4711", eventType: "transaction.completed", occurredAt: timestamp };
const signed = await signAssertion({ type: "ISSUED_BY", artifactHash: hash, issuerId, context: "Grüße 🙂" }, key);
const assertionId = (await new Client(`${url}/none`, { apiKey }).createAssertion(signed)).assertion.id;
const revocation = await signRevocation({ assertionId, issuerId }, key);
const runId = newRunId();
const inRun = await signAssertion({ type: "ISSUED_BY", artifactHash: "ef".repeat(32), issuerId }, key);
await new Client(`${url}/none`, { apiKey }).inRun(runId).createAssertion(inRun);

/**
 * Each row has a method, its arguments, and the faults that it must notice besides the common ones.
 * @type {[string, unknown[], ...string[]][]}
 */
const calls = [
  ["submitClaim", [claim], otherID],
  ["submitClaims", [[claim]], otherID],
  ["claim", [claimId], otherID],
  ["claims", [{ subject }]],
  ["sendEvent", [event]],
  ["sendEvents", [[event]]],
  ["history", [{ subject }], otherID],
  ["history", [{ userExternalId: "4711" }]],
  ["invite", [{ userExternalId: "4711" }]],
  ["linkStatus", [{ subject }], otherID],
  ["unlink", [{ subject }], otherID],
  ["accessLog", [{ action: "POST /resolve" }]],
  ["createAssertion", [signed], otherID],
  ["lookUp", [hash], otherID],
  ["lookUpMany", [[hash]], otherID],
  ["assertion", [assertionId], otherID],
  ["changes", []],
  ["keys", []],
  ["revokeAssertion", [revocation], otherID],
  ["runs", [], `${otherID}~issuers`],
  ["run", [runId], `${otherID}~issuers`],
  ["undoRun", [runId, { key }], `${otherID}~issuers`],
  ["erase", [{ userExternalId: "4711" }], "object~issuers"],
  ["registerKey", [issuerId, spare], otherID],
];

/**
 * Returns the error of a call behind a fault, or null if it has succeeded.
 * @param {string} fault @param {string} method @param {unknown[]} args
 * @returns {Promise<Error | null>}
 */
async function errorOf(fault, method, args) {
  const client = new Client(`${url}/${fault}`, { apiKey, retryFor: 0 });
  try {
    const result = await Reflect.get(client, method).apply(client, args);
    if (method === "keys") await result(domain); // the node is only asked when a verifier calls this function
    return null;
  } catch (error) {
    return /** @type {Error} */ (error);
  }
}

for (const [method, args, ...more] of calls) {
  const refused = await errorOf("none", method, args);
  if (refused) {
    console.log(`${method} refused the node's own answer: ${refused}`);
    continue;
  }
  for (const fault of [...faults, ...more]) {
    const error = await errorOf(fault, method, args);
    const hasOwnError = method === "keys" || ["502", "prefix"].includes(fault);
    if (!error) {
      console.log(`${method} succeeded behind the fault ${fault}, want an error`);
    } else if (!hasOwnError && !error.message.startsWith("something other than a node answered")) {
      console.log(`${method} behind the fault ${fault} failed with "${error}", want it to say that no node answered`);
    }
  }
}

const tested = ["constructor", "request", "inRun", ...calls.map(([method]) => method)];
for (const method of Object.getOwnPropertyNames(Client.prototype)) {
  if (!tested.includes(method)) console.log(`the method ${method} is not tested behind a proxy: add it to faults.mjs`);
}
