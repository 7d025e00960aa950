// A newcomer opens the cluster's page and presses every button. Each result is compared with what the nodes say.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { Resolver } from "node:dns/promises";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { enter, files, look, newBrowser, press, see } from "../harness.mjs";

const address = process.env.PAGE;
const readCluster = () => JSON.parse(readFileSync(`${process.env.CLUSTER}/cluster.json`, "utf8"));
const [node1, node2, node3] = readCluster().nodes;

const context = await newBrowser();
const page = await context.newPage();

/** Asks a node itself, without the page. */
async function ask(node, path, body) {
  const response = await fetch(node.url + path, { method: body ? "POST" : "GET", body });
  return { status: response.status, ...(await response.json()) };
}

const newestClaim = async (node) => (await ask(node, "/claims?domain=bookshop.test&limit=1")).claims[0];

/** Returns the shop's TXT records, as the cluster's DNS server has them. */
function keyRecords() {
  const resolver = new Resolver();
  resolver.setServers([readCluster().dns]);
  return resolver.resolveTxt("_mir-key.bookshop.test").catch(() => []);
}

/** Presses a button by the keyboard, and waits until its step has finished. */
async function use(step, name) {
  await enter(page.locator(step).getByRole("button", { name, exact: true }));
  await page.locator(`${step}:not([data-busy])`).waitFor();
}

/** Waits until a part of the page shows each of some texts. */
async function shows(selector, ...texts) {
  for (const text of texts) await page.locator(selector).getByText(text).first().waitFor({ state: "attached" });
}

/** Waits until the page says that a node has verified a claim, and checks the time that it gives. */
async function showsDelay(step, node, claim, says = "verified it after") {
  const line = page.locator(`${step} :is(p, .holders li)`, { hasText: `${node.domain} ${says}` });
  const [, number, unit] = (await line.textContent()).match(/ (-?[\d.]+) (m?s)\b/);
  const held = await ask(node, `/claims/${claim.claimId}`);
  const delay = Date.parse(held.ingestedAt) - Date.parse(claim.ingestedAt);
  assert.equal(number, unit === "s" ? (delay / 1000).toFixed(1) : String(delay));
  assert.equal(held.verified.by, "discovery");
}

/** Runs the commands that a step offers, and returns all that they print. */
async function runCommands(step) {
  await enter(page.locator(step).getByText("Do this in a terminal"));
  const commands = await page.locator(`${step} .commands pre`).innerText();
  return execFileSync("sh", ["-c", `exec 2>&1\n${commands}\ntrue`], { cwd: files, encoding: "utf8" });
}

/** Counts the log-in links that the nodes have sent to an address. */
function linksTo(email) {
  const folder = `${process.env.CLUSTER}/mail`;
  const mails = readdirSync(folder).map((name) => readFileSync(`${folder}/${name}`, "utf8"));
  return mails.filter((text) => text.includes(`To: <${email}>`) && text.includes("/auth/link")).length;
}

/** Opens a link in its new tab. */
async function open(name) {
  const opened = context.waitForEvent("page");
  await enter(page.getByRole("link", { name }));
  return opened;
}

test("a forgery is refused, also before anything was signed", async () => {
  await page.goto(address);
  await use("#forge", "Submit the forgery");
  await shows("#forge", "node1.test refused the forgery", "400 INVALID_SIGNATURE");
  assert.equal(await newestClaim(node1), undefined);
});

test("a claim is signed, and every node verifies it", async () => {
  await page.getByLabel("Submit it at").selectOption("node2.test");
  await use("#sign", "Sign and submit");
  const claim = await newestClaim(node2);
  const [{ log, index }] = claim.places;
  assert.equal(log, "node2.test/mir-dev");
  const [[record]] = await keyRecords();
  const { wellKnown } = await ask(node2, "/domains/bookshop.test/keys");
  await shows("#sign", claim.claim.sig, record, wellKnown.where, `"pub":"${wellKnown.keys[0].pub}"`);
  await shows("#sign", "node2.test accepted the claim", `entry ${index} of`, claim.claimId, `index ${index}`);
  await showsDelay("#sign", node1, claim);
  await showsDelay("#sign", node3, claim);
  assert.equal(await page.locator("#map .holds").count(), 3);
  for (const node of [node1, node2, node3]) {
    let shown;
    let size;
    do {
      await page.waitForResponse(/state/); // the log may have grown since the page's last look
      shown = await page.locator("#map .node", { hasText: node.name }).locator(".size").textContent();
      size = (await ask(node, "/node")).log.size;
    } while (Number.parseInt(shown, 10) < size);
    assert.equal(shown, `${size} entries`);
  }

  await page.getByLabel("Change “book” to").fill("<i>$&");
  await use("#forge", "Submit the forgery");
  const forged = JSON.stringify({ ...claim.claim, metadata: { ...claim.claim.metadata, item: "<i>$&" } });
  const refusal = await ask(node1, "/claims", forged);
  await shows("#forge", '"item":"<i>$&"', `${refusal.status} ${refusal.code}`, refusal.error);
  await page.getByLabel("Change “book” to").fill("boot");
  await use("#forge", "Submit the forgery");
});

test("a node that is cut off warns its readers, and catches up", async () => {
  await use("#break", "Cut all its links");
  assert.deepEqual(
    readCluster().links.map((link) => link.between.join()),
    ["node1,node3", "node2,node3"],
  );
  assert.equal(await page.locator("#map .link.cut").count(), 2);
  await use("#break", "Sign another claim");
  const claim = await newestClaim(node1);
  await showsDelay("#break", node2, claim);
  const miss = await ask(node3, `/claims/${claim.claimId}`);
  await shows("#break", "node3.test cannot show the new claim", `Its answer: ${miss.status}`, miss.error);

  await shows("#break", "node3.test now warns its readers");
  const warning = await page.locator("#break blockquote").textContent();
  const listing = await fetch(`${node3.url}/claims?domain=bookshop.test`, { headers: { Accept: "text/html" } });
  assert((await listing.text()).includes(warning), `node3's own page does not say "${warning}"`);
  await look(page, "cluster-cut");

  await use("#break", "Restore everything");
  await showsDelay("#break", node3, claim, "has caught up");
  await shows("#break", "node3.test no longer warns");
  assert.equal(readCluster().links, undefined);
});

test("one link is cut, and a node is stopped", async () => {
  await use("#break", "Cut one link");
  assert.deepEqual(readCluster().links[0].between, ["node1", "node3"]);
  await shows("#overview", "3 nodes are running, and 1 link is cut.");
  await use("#break", "Cut one link");
  await shows("#break", "is already cut");
  await use("#break", "Restore everything");

  await use("#break", "Stop it");
  await assert.rejects(ask(node3, "/node"));
  await use("#break", "Sign another claim");
  await shows("#break", "You stopped node3.test", "node3.test does not answer");
  await shows("#overview", "2 of 3 nodes are running");
  await use("#break", "Stop it");
  await shows("#break", "node3.test is already stopped");
  await use("#break", "Restore everything");
  await showsDelay("#break", node3, await newestClaim(node1), "has caught up");
});

test("without its key, the shop's new claims are refused and its earlier ones stay", async () => {
  const earlier = await newestClaim(node1);
  await use("#key", "Remove the key");
  assert.deepEqual(await keyRecords(), []);
  await shows("#map", "has no key for bookshop.test");
  await use("#key", "Sign a new claim");
  await shows("#key", "node1.test refused a new claim", "KEY_NOT_FOUND", "Your earlier claim stays on record");
  assert.equal((await newestClaim(node1)).claimId, earlier.claimId);
  for (const node of [node1, node2, node3]) {
    await shows("#key", `${node.domain} has it, and marks its key as withdrawn`);
    assert.equal((await ask(node, `/claims/${earlier.claimId}`)).key.status, "withdrawn");
  }
  await look(page, "cluster-no-key");

  await use("#key", "Publish the key again");
  assert.equal((await keyRecords()).length, 1);
  await use("#key", "Sign a new claim");
  const [{ index }] = (await newestClaim(node1)).places;
  await shows("#key", "node1.test accepted a new claim", `entry ${index} of`);
  await shows("#key", "node1.test has it, and marks its key as withdrawn"); // the story is not rewritten
});

test("the last step leads to the examples, the portal, the customer's page and the mailbox", async () => {
  const examples = await open("Check the example files");
  await see(examples, "Forwarded fake");
  assert.equal(examples.url(), `${node3.url}/`);

  for (let visit = 0; visit < 2; visit++) {
    const portal = await open("Be the newsroom");
    await portal.waitForURL(`${node1.accountsUrl}/portal`);
    await see(portal, "owns the domain demo.test");
    await portal.close();
  }

  assert.equal(linksTo("editor@demo.test"), 1); // a node sends only a few, so the page must keep the session

  const account = await open("Be the customer");
  for (const shop of ["bakery.test", "florist.test"]) await see(account, shop);

  const logIn = await open("Create your own account");
  await logIn.getByLabel("Email address").fill("visitor@example.org");
  await press(logIn, "Email me a link");
  await shows("#mails", "To visitor@example.org");
  assert.equal(await page.locator("#mails a").count(), 1); // without the links that the page has used itself
  const link = await open("Open the link");
  await press(link, "Continue");
  await link.waitForURL(`${node1.accountsUrl}/account`);
  await see(link, "visitor@example.org");
});

test("the commands of each step do the same", async () => {
  assert.match(await runCommands("#sign"), /^claim_[0-9a-f]{64}$[^$]*bookshop\.test[^$]*pass/im);
  assert.match(await runCommands("#forge"), /INVALID_SIGNATURE/);
  assert.match(await runCommands("#break"), /node2–node3 cut[^$]*claim_[^$]*all whole/);
  assert.match(await runCommands("#key"), /withdrawn[^$]*KEY_NOT_FOUND[^$]*claim_[^$]*: published/);
  assert.match(await runCommands("#onward"), /not theirs[^$]*To: visitor@example.org/);
  await look(page, "cluster-end");
});

test("the page says so where links cannot be cut", async () => {
  const elsewhere = await context.newPage();
  await elsewhere.route("**/setup", async (route) => {
    const setup = await (await route.fetch()).json();
    await route.fulfill({ json: { ...setup, canCut: false } }); // as on macOS
  });
  await elsewhere.goto(address);
  await elsewhere.getByText("Links cannot be cut on this system").waitFor();
  assert(await elsewhere.getByRole("button", { name: "Cut all its links" }).isDisabled());
});
