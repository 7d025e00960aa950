// One customer takes their history through three shops at three homes.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { files, look, mir, newBrowser, nextLink, patience, press, see } from "../harness.mjs";

const { nodes } = JSON.parse(readFileSync(join(String(process.env.CLUSTER), "cluster.json"), "utf8"));
const user = ["--user", "4711"];

/** Waits for something that has to spread through DNS or between nodes. @param {() => unknown} check */
async function eventually(check) {
  for (const end = Date.now() + patience; ; await setTimeout(100)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

/** Creates a shop, and returns the flags of its owner and its server. @param {string} domain @param {number} home */
async function newShop(domain, home) {
  const at = ["--node", nodes[home].url];
  const key = ["--api-key-file", `${domain}.owner`];
  const name = `The ${domain.split(".")[0]} shop`;
  const made = mir("admin", "issuer", "new", name, ...key, "--operator", nodes[home].operator);
  const id = String(made.match(/issuer_\w+/));
  const owner = ["--issuer", id, ...key, ...at];
  mir("cluster", "publish", domain, "--record", mir("issuer", "verify-domain", domain, ...owner));
  mir("issuer", "verify-domain", domain, "--check", ...owner);
  const scopes = ["--scope", "events", "--scope", "history"];
  mir("issuer", "api-key", "new", "--label", "server", ...scopes, "--out", domain, ...owner);
  for (const { url } of nodes) {
    await eventually(async () => {
      const { issuer } = await (await fetch(`${url}/issuers/${id}`)).json();
      assert.equal(issuer.status, "VERIFIED");
    });
  }
  return { domain, owner, at, server: ["--api-key-file", domain, ...at] };
}

/** @param {Awaited<ReturnType<typeof newShop>>} shop @param {string} visibility @param {number[]} days */
async function sell(shop, visibility, days) {
  mir("cluster", "publish", shop.domain, "--record", mir("issuer", "events", "start", visibility, ...shop.owner));
  const rows = days.map((day) => `4711,transaction.completed,2026-01-${day}T15:30:00Z\n`);
  writeFileSync(join(files, "events.csv"), `userExternalId,eventType,occurredAt\n${rows.join("")}`);
  await eventually(() => mir("events", "send", "events.csv", ...shop.server));
}

/** Runs the shop of the guide as boots.test, and returns its local address. */
async function runPrintedShop() {
  const guide = readFileSync(new URL("../../../docs/guides/share-histories.md", import.meta.url), "utf8");
  const source = guide.split("```js\n")[1].split("```")[0];
  const apiKey = readFileSync(join(files, "boots.test"), "utf8").trim();
  const env = { MIR_NODE: nodes[0].url, MIR_API_KEY: apiKey, SHOP_URL: "https://boots.test", PORT: "0" };
  const shop = spawn(process.execPath, ["--input-type=module", "-e", source], {
    env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  after(() => shop.kill());
  return String(await once(shop.stdout, "data", { signal: AbortSignal.timeout(patience) })).trim();
}

/** @param {import("playwright-core").Page} page @param {string} button */
async function share(page, button) {
  const box = page.getByRole("checkbox", { name: "Share my history" });
  assert.equal(await box.isChecked(), false, "sharing is on before the person has chosen it");
  await box.check();
  await press(page, button);
}

test("a history follows its customer", async () => {
  const boots = await newShop("boots.test", 0);
  const books = await newShop("books.test", 1);
  const bikes = await newShop("bikes.test", 2);
  await sell(boots, "--public", [10, 11]);
  await sell(books, "--private", [12, 13, 14, 15]);
  const subject = ["--subject", "ab".repeat(32)];
  const ownKey = ["--domain", "bikes.test", "--key", "bikes.pem", ...subject];
  mir("key", "new", "--out", "bikes.pem");
  mir("cluster", "publish", "bikes.test", "--key", "bikes.pem");
  const draft = mir("claim", "new", "--type", "mir.transaction.refunded", "--domain", "bikes.test", ...subject);
  writeFileSync(join(files, "draft.json"), draft);
  writeFileSync(join(files, "claim.json"), mir("claim", "sign", "draft.json", "--key", "bikes.pem"));
  await eventually(() => mir("claim", "submit", "claim.json", ...bikes.at));

  // The first shop's code admits the customer to a node that needs an invitation.
  const shop = await runPrintedShop();
  const page = await (await newBrowser()).newPage();
  await page.route("https://boots.test/checkout", async (route) => {
    await route.fulfill({ contentType: "text/html", body: await (await fetch(`${shop}/checkout`)).text() });
  });
  await page.goto(`${shop}/checkout`);
  await press(page, "Bring my history");
  await see(page, "boots.test invites you");
  await page.getByLabel("Email address").fill("anna@example.org");
  await press(page, "Email me a link");
  await page.goto(await nextLink("anna@example.org"));
  await press(page, "Continue");
  await see(page, "Share my history");
  await look(page, "consent");
  await share(page, "Accept and return");
  await page.waitForURL("https://boots.test/checkout");
  await page.goto(`${shop}/checkout`);
  await press(page, "Bring my history");
  await see(page, "You are already linked");

  // At the second shop's home, the customer names their own node.
  await page.goto(JSON.parse(mir("link", "invite", "--json", ...user, ...books.server)).url);
  await page.getByText("My account is at another node").click();
  await look(page, "consent-elsewhere");
  await page.getByRole("link", { name: "Continue at node1.test" }).click();
  await share(page, "Accept");
  await see(page, "4 completed transactions");

  // They type the third shop's code at their own node.
  await page.getByLabel("Link code from a platform").fill(mir("link", "invite", ...ownKey, ...bikes.server));
  await press(page, "Continue");
  await share(page, "Accept");
  await see(page, "1 refund");

  await page.goto(`${shop}/checkout`);
  await see(page, /history: (at least )?7\./);
  assert.match(mir("history", ...user, ...books.server), /^7 events.*boots\.test rest only on its word/s);
  assert.match(mir("history", ...subject, ...bikes.server), /^7 events.*node1\.test vouches/s);

  mir("cluster", "kill", "node3");
  await page.reload();
  await see(page, "history: at least 6.");
  await page.goto("/account");
  await see(page, "node3.test, did not answer");
  assert.equal(await page.getByRole("heading", { level: 2 }).first().textContent(), "Your history");
  await look(page, "account-history");
  await press(page, "Unlink books.test");
  await see(page, "The platform has been unlinked");
  assert.match(mir("history", ...user, ...books.server), /^4 events/);
  assert.match(mir("history", ...user, ...boots.server), /^2 events/);

  await page.getByRole("link", { name: "See who asked about you" }).click();
  await see(page, "node3.test did not answer");
  for (const [i, { domain }] of [boots, books, bikes].entries()) {
    await see(page, new RegExp(`${domain}[^.]*platforms that you share[^.]*through node${i + 1}`));
  }
  await look(page, "queries-shared");
});
