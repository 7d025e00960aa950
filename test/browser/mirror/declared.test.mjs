// Readers who have declared a mirror under a host name. declared_linux_test.go records the traffic meanwhile.
import "../../../reader/testdata/resolver.mjs";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { attempt, inGo, programs } from "../programs.mjs";

const { FILES, PUBLIC_NODE, MIR_OWN_MIRROR } = process.env;
const claimId = readFileSync(join(FILES, "claim.id"), "utf8");

/** Runs the command, and returns all its output on one line. @param {number} want @param {string[]} args */
function exits(want, ...args) {
  const { status, stdout, stderr } = attempt(...args);
  assert.equal(status, want, `mir ${args.join(" ")} exits with ${status}, want ${want}:\n${stdout}${stderr}`);
  return (stdout + stderr).replace(/\s+/g, " ");
}

test("each program verifies a denial, links to a public node, and warns of plain HTTP", async (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  for (const [program, check] of Object.entries(programs)) {
    const { shown, link, warnings } = await check("copy.jpg");
    assert.deepEqual([shown[0].domain, shown[0].verified], ["news.test", true], program);
    assert(link.startsWith(`${PUBLIC_NODE}/a/`), `${program} links to ${link}, want ${PUBLIC_NODE}`);
    if (program === "Go") assert.match(warnings[0], /plain HTTP/);
  }
  assert.match(warn.mock.calls[0].arguments[0], /plain HTTP/);
  assert.match(exits(0, "lookup", "fake.png"), /share https:.*plain HTTP.*nobody else was asked/);
});

test("a pasted link and its proof are checked at the mirror", async () => {
  const { link, shown } = await programs["the command"]("fake.png");
  assert.match(exits(0, "lookup", link), /Verified on this machine/);
  exits(0, "assertion", "verify", shown[0].assertion.id);
  exits(0, "proof", link, "--out", "denial.html");
  const report = exits(0, "assertion", "verify", "denial.html", "--own-mirror", MIR_OWN_MIRROR);
  assert.match(report, /news\.test vouches for the key.*mir lookup --own-mirror/);
  assert.match(exits(0, "assertion", "verify", "denial.html", "--file", "fake.png"), /run: mir lookup fake\.png/);
  const saved = readFileSync(join(FILES, "denial.html"), "utf8");
  assert.match(saved, /from a private mirror/);
  assert(!saved.includes(new URL(MIR_OWN_MIRROR).hostname), "the proof names the mirror's host");
});

test("a claim, its receipt and its proof are checked at the mirror", () => {
  assert.equal(inGo(claimId).claimId, claimId);
  exits(0, "claim", "get", claimId, "--verify");
  assert.match(exits(0, "claim", "verify", "claim.json"), /when your mirror last asked/);
  exits(0, "receipt", "verify", "receipt.json", "--find-cosigners");
  exits(0, "proof", claimId, "--out", "claim.html");
  exits(0, "assertion", "verify", "claim.html");
});

test("what the mirror cannot check gets no verdict", () => {
  assert.match(exits(3, "assertion", "verify", "keyless.html"), /NO VERDICT.*the issuer's domain is unchecked/);
  assert.match(exits(3, "claim", "verify", "unknown-key.json"), /is unchecked.*without --own-mirror/);
});

test("the command refuses whatever would go beyond the mirror", () => {
  assert.match(exits(2, "lookup", "fake.png", "--prove"), /not private/);
  assert.match(exits(2, "lookup", "fake.png", "--node", "node1.test"), /other than your own mirror.*Leave out --node/);
  exits(0, "claim", "get", claimId, "--node", `${MIR_OWN_MIRROR}/`);
  assert.match(exits(2, "lookup", "fake.png", "--own-mirror", "127.0.0.1:8080"), /https:\/\/ is missing/);
  assert.match(exits(2, "lookup", "fake.png", "--own-mirror", ""), /--own-mirror is empty/);
  assert.match(exits(2, "receipt", "verify", "receipt.json", "--vouched-by", "node2.test"), /other than your own/);
});
