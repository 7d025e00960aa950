// One customer takes their history through three shops at three homes. The customer's account
// and the first shop are at one end of a chain of four nodes, and the second shop is at the other.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { files, look, mir, newBrowser, nextLink, nextMail, patience, press, see } from "../harness.mjs";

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
    cwd: new URL("../../../api/pages/js", import.meta.url), // where the package can be imported by its name
    env: { ...env, WAIT_MS: String(patience) },
    stdio: ["ignore", "pipe", "inherit"],
  });
  after(() => shop.kill());
  return String(await once(shop.stdout, "data", { signal: AbortSignal.timeout(patience) })).trim();
}

/** @typedef {import("playwright-core").Page} Page */

/** @param {Page} page @param {string} name */
const follow = (page, name) => page.getByRole("link", { name, exact: true }).click();

/** Reads the consent page's preview back into the members of a history. @param {Page} page */
async function readPreview(page) {
  await page.getByText("Totals and dates").click();
  const preview = { counts: [], platforms: [] };
  for (const row of await page.locator("#answer li").all()) {
    const domain = await row.locator("strong").innerText();
    const { number, plus, kind } = (await row.innerText()).match(/^(?<number>\d+)(?<plus>\+?) (?<kind>\w+)/m).groups;
    const type = kind.startsWith("refund") ? "refunded" : kind;
    preview.counts.push({ domain, type: `mir.transaction.${type}`, events: Number(number) });
    const [firstYear, firstLoggedYear] = (await row.locator("small").innerText()).match(/\d+/g).map(Number);
    const years = { firstYear, lastYear: firstYear, firstLoggedYear };
    preview.platforms.push({ domain, status: "VERIFIED", ...years, ...(plus && { summary: true }) });
  }
  const totals = await page.locator("#answer details").innerText();
  const figure = (pattern) => Number(totals.match(pattern)?.[0] ?? 0);
  const events = figure(/(?<=Events: at least )\d+/);
  const days = figure(/(?<=the last: at least )\d+/);
  const tier = figure(/(?<=tier )\d/);
  const spans = [...totals.matchAll(/When they [a-z ]+: (?<first>\d{4})(?: to (?<last>\d{4}))?/g)];
  const dates = spans.flatMap(({ groups: { first, last = first } }) => [first, last]);
  return { ...preview, events, days, tier, dates };
}

/**
 * Shares, and checks that the shop gets what the page has shown.
 * @param {Page} page @param {string} button @param {string[]} question the flags of `mir history`
 */
async function shareAsPreviewed(page, button, question) {
  const preview = await readPreview(page);
  await press(page, button);
  await see(page, "The platform is now linked");
  const { counts, platforms, events, days, tier, ...rest } = JSON.parse(mir("history", "--json", ...question));
  const dates = [rest.firstSeen, rest.lastSeen, rest.firstLogged, rest.lastLogged].map((time) => time.slice(0, 4));
  assert.deepEqual({ counts, platforms, events, days, tier, dates }, preview);
}

test("a history follows its customer", async () => {
  const boots = await newShop("boots.test", 0);
  const books = await newShop("books.test", 3);
  const bikes = await newShop("bikes.test", 2);
  await sell(boots, "--public", [10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21]);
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
  await follow(page, "I do not have an account yet");
  await page.getByLabel("Email address").fill("anna@example.org");
  await press(page, "Email me a link");

  // Their mail app opens the link in its own browser, which sends them back with the code.
  const mail = await nextMail("anna@example.org");
  const mailApp = await (await newBrowser()).newPage();
  await mailApp.goto(String(mail.match(/http\S+token=\S+/)));
  await see(mailApp, "go back and enter the code");
  assert.equal(await mailApp.locator("main form").count(), 0, "the mail app offers to use the link up");
  await look(mailApp, "link-elsewhere");
  await page.getByLabel("Code from the email").fill(String(mail.match(/^\d{4} \d{4}/m)));
  await press(page, "Log in with the code");
  await see(page, "Sharing lasts until you end it");
  await press(page, "Share this summary");
  await page.waitForURL("https://boots.test/checkout");

  // Three hops away, it takes three actions: open the invitation, choose the node, and share.
  await page.goto(JSON.parse(mir("link", "invite", "--json", ...user, ...books.server)).url);
  // The layout also has to hold a hundred nodes.
  await page.locator("#nodes").evaluate((list) => {
    for (let i = list.children.length; i < 100; i++) list.append(list.lastElementChild.cloneNode(true));
  });
  await look(page, "consent-where");
  await follow(page, "node1.test");
  await see(page, "10+ completed transactions");
  await look(page, "consent");
  await shareAsPreviewed(page, "Share this summary", [...user, ...books.server]);

  // They type the third shop's code at their own node.
  await page.getByLabel("Link code from a platform").fill(mir("link", "invite", ...ownKey, ...bikes.server));
  await press(page, "Continue");
  await follow(page, "Preview exact counts instead");
  await see(page, "Share a summary instead");
  await shareAsPreviewed(page, "Share exact counts", [...subject, ...bikes.server]);

  // A further invitation replaces the link.
  await page.goto(JSON.parse(mir("link", "invite", "--json", ...user, ...books.server)).url);
  await page.getByLabel("Find your site").fill("Node1");
  assert.deepEqual(await page.locator("#nodes a:visible").allInnerTexts(), ["node1.test"]);
  await follow(page, "node1.test");
  await see(page, "Accepting replaces the earlier link");
  await follow(page, "Preview exact counts instead");
  await see(page, "Share a summary instead");
  await shareAsPreviewed(page, "Share exact counts", [...user, ...books.server]);
  const events = (...question) => JSON.parse(mir("history", "--json", ...question)).events;
  assert.equal(events(...subject, ...bikes.server), 10 + 4 + 1);
  await press(page, "Switch to a summary for books.test");
  await see(page, "You now share a summary");
  assert.equal(events(...subject, ...bikes.server), 10 + 1 + 1);

  await page.goto(`${shop}/checkout`);
  await see(page, "history: at least 14.");
  assert.match(mir("history", ...user, ...books.server), /boots\.test rest only on its word/);
  assert.match(mir("history", ...subject, ...bikes.server), /node1\.test vouches/);

  mir("cluster", "kill", "node3");
  await page.reload();
  await see(page, "history: at least 13.");
  await page.goto("/account");
  await see(page, "(node3.test) did not answer");
  assert.equal(await page.getByRole("heading", { level: 2 }).first().textContent(), "Your history");
  await look(page, "account-history");
  await press(page, "Unlink books.test");
  await see(page, "you will need a new code from books.test");
  await press(page, "Yes, continue");
  await see(page, "The platform has been unlinked");
  assert.equal(events(...user, ...books.server), 4);
  assert.equal(events(...user, ...boots.server), 12);

  await follow(page, "See who asked about you");
  await see(page, "node3.test did not answer");
  for (const [domain, home] of Object.entries({ boots: "node1", books: "node4", bikes: "node3" })) {
    await see(page, new RegExp(`${domain}.test[^.]*platforms that you share[^.]*through ${home}`));
  }
  await look(page, "queries-shared");

  // The code has opened only the history. A link opens the rest of the account.
  await page.goto("/portal");
  await see(page, "You logged in with a code");
  await follow(page, "Your history");
  await press(page, "Confirm that it is you");
  await press(page, "Email me a link");
  await see(page, "We sent it to");
  const tab = await page.context().newPage();
  await tab.goto(await nextLink("anna@example.org"));
  await press(tab, "Continue");
  await see(page, "Where you are logged in");
});
