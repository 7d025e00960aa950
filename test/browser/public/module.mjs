import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { files, site } from "../harness.mjs";
import { claim, file, photo, sha256 } from "./records.mjs";

const load = async () => import(file("mir.mjs", await (await fetch(`${site}/js/mir.js`)).text()).path);

test("Node.js runs the manual's example, and hashes pieces of any length", async () => {
  const { hashFile } = await load();
  const manual = readFileSync("../../docs/reference/javascript.md", "utf8");
  const [, example] = /`who\.mjs`.*?```js\n(.*?)```/s.exec(manual);
  assert.match(execFileSync("node", [file("who.mjs", example).path, photo.path], { cwd: files, encoding: "utf8" }), /^harbour.test ISSUED_BY/);
  for (let length = 0; length < 300; length++) {
    const bytes = randomBytes(length), cut = (length * 7) % 131;
    assert.equal(await hashFile([bytes.subarray(0, cut), bytes.subarray(cut)]), sha256(bytes));
  }
});

test("a caller's mistake is no verdict", async () => {
  const { verifyAssertion, verifyClaim, verifyReceipt, keysAt } = await load(), keys = keysAt(site);
  assert.equal((await verifyClaim(claim.content, { keys, maxAge: 3600 })).id, claim.id);
  for (const maxAge of ["30d", NaN]) await assert.rejects(verifyClaim(claim.content, { keys, maxAge }), /TypeError: maxAge/);
  await assert.rejects(verifyClaim(JSON.parse(claim.content), { keys }), /TypeError: .*not parsed/);
  await assert.rejects(verifyReceipt("", { keys, network: "dev" }), /TypeError: network/);
  await assert.rejects(verifyAssertion({ error: "busy" }, { keys }), /TypeError: busy/);
});

test("claims that are verified together share one request for their keys, but no failure", async (t) => {
  const { verifyClaim, keysAt } = await load(), keys = keysAt(site);
  const requests = t.mock.method(globalThis, "fetch");
  requests.mock.mockImplementationOnce(async () => Response.json({ error: "busy" }, { status: 503 }));
  await assert.rejects(keys("node1.test"), /busy/);
  await keys("node1.test");
  requests.mock.resetCalls();
  const fresh = keysAt(site);
  await Promise.all(Array.from({ length: 300 }, () => verifyClaim(claim.content, { keys: fresh })));
  assert.equal(requests.mock.callCount(), 1);
});

test("a home cannot log words that its issuer did not sign", async () => {
  const { verifyAssertion, keysAt } = await load();
  const answer = await (await fetch(`${site}/assertions/${photo.id}`)).json();
  await assert.rejects(verifyAssertion(answer, { keys: keysAt(site) }), /development network/);

  // The home gets a second key, with which it signs a log of one entry.
  const { privateKey, publicKey } = generateKeyPairSync("ed25519"), pub = publicKey.export({ format: "jwk" }).x;
  const raw = Buffer.from(pub, "base64url"), origin = "node1.test/mir-dev/2";
  const keys = [...JSON.parse(await keysAt(site)("node1.test")).keys, { pub, alg: "Ed25519", fingerprint: sha256(raw) }];
  function logged(record, ingestedAt = answer.assertion.createdAt) {
    const entry = JSON.stringify({ ingestedAt, kind: "assertion", record: sha256(record) });
    const checkpoint = `${origin}\n1\n${Buffer.from(sha256(`\0${entry}`), "hex").toString("base64")}\n`;
    const id = Buffer.from(sha256(Buffer.concat([Buffer.from(`${origin}\n\x01`), raw])).slice(0, 8), "hex");
    const signature = Buffer.concat([id, sign(null, Buffer.from(checkpoint), privateKey)]).toString("base64");
    const receipt = `c2sp.org/tlog-proof@v1\nextra ${btoa(entry)}\nindex 0\n\n${checkpoint}\n— ${origin} ${signature}\n`;
    return verifyAssertion({ ...answer, proof: { ...answer.proof, record, receipt } }, { keys: () => JSON.stringify({ keys }), network: "development" });
  }
  const { record } = answer.proof;
  assert.equal((await logged(record)).id, photo.id);
  await assert.rejects(logged(record.replace("ferry", "merry")), { code: "INVALID_SIGNATURE" });
  await assert.rejects(logged(record.replace(/\w{64}/, sha256(raw))), { code: "KEY_NOT_FOUND" });
  await assert.rejects(logged(record, "2020-01-01T00:00:00.000Z"), { code: "KEY_EXPIRED" });
  await assert.rejects(logged(record, "2120-01-01T00:00:00.000Z"), { code: "CLAIM_EXPIRED" });
});
