// Readers go from a record to its domain, its issuer, its subject and its log entry.
import assert from "node:assert/strict";
import { test } from "node:test";
import { enter, look, see } from "../harness.mjs";
import { claim, file, hostile, news, open, photo, showsAsText, strange, unfold } from "./records.mjs";

const fake = file("evacuation.jpg");
const context = "We never published this evacuation notice.";
let denied = false;

/** Makes the newsroom's latest denial. The earlier journeys make others, so it cannot be made on import. */
function deny() {
  if (!denied) news("assert", fake.path, "--type", "NOT_ISSUED_BY", "--context", context);
  denied = true;
}

/**
 * Follows a link by the keyboard, and waits for the next page's main heading.
 * @param {import("playwright-core").Page} page @param {string | RegExp} name @param {string | RegExp} heading
 */
async function follow(page, name, heading) {
  await enter(page.getByRole("link", { name }).first());
  await page.getByRole("heading", { level: 1, name: heading }).waitFor();
}

for (const width of [360, 1280]) {
  test(`without JavaScript, a reader browses from a record to its log at ${width} px`, async (t) => {
    deny();
    const page = await open(t, `/a/${photo.hash}`, { javaScriptEnabled: false, viewport: { width, height: 800 } });
    await unfold(page);
    await follow(page, "About the domain harbour.test", "harbour.test");
    assert.deepEqual((await page.locator("main h2").allTextContents()).slice(0, 2), ["Denials", "Other statements"]);
    await page.getByRole("region", { name: "Denials" }).getByText("evacuation notice").waitFor();
    await follow(page, /About the signer.*Harbour News/, "harbour.test");
    await page.waitForURL(/\/issuers\/issuer_/);
    await follow(page, "Harbour News", "Issuers that use this name");
    await follow(page, "harbour.test", "harbour.test");
    await follow(page, "See everything that is said about this file", "What is on record");
    await unfold(page);
    await see(page, fake.hash);
    await follow(page, "See the log entry", /^Entry \d+$/);
    await see(page, "Statement about a file");
    await follow(page, /^node1\.test/, /^node1\.test/);
    await follow(page, "See all logs", "Logs");

    await page.goto(`/a/${claim.id}`);
    await unfold(page);
    await follow(page, "All claims about this pseudonym", "Claims about a pseudonym");
    await follow(page, /^shop\.test$/, "shop.test");
    await see(page, "Keys that the domain has published");
    await follow(page, "Show all claims", "Claims by shop.test");
  });
}

test("the directory's pages fit every screen, and have no barriers", async (t) => {
  deny();
  const page = await open(t, "/domains/harbour.test", { viewport: { width: 360, height: 640 } });
  const denial = await page.getByText("evacuation notice").boundingBox();
  assert(denial && denial.y + denial.height < 640, "the latest denial is not on a phone's first screen");
  const caution = await page.getByText("has been verified for less than 30 days").boundingBox();
  assert(caution && caution.y < denial.y, "the caution about a new domain is not above the denial");
  await look(page, "directory-domain");
  const feed = await (await page.request.get("/domains/harbour.test/feed.atom")).text();
  const titles = await page.evaluate((xml) => {
    const found = new DOMParser().parseFromString(xml, "application/xml").querySelectorAll("entry > title");
    return [...found].map((title) => title.textContent).join("\n");
  }, feed);
  assert.match(titles, /^harbour\.test says .* not theirs/m);

  for (const [name, address] of Object.entries({
    shop: "/domains/shop.test",
    named: "/issuers?name=Harbour+News",
    claims: "/claims?domain=shop.test",
    logs: "/logs",
  })) {
    await page.goto(address);
    await look(page, `directory-${name}`);
  }
  await follow(page, /^node1\.test/, /^node1\.test/);
  await look(page, "directory-log");
});

test("the directory shows a stranger's words as text", async (t) => {
  const page = await open(t, `/a/${strange.hash}`);
  await unfold(page);
  await follow(page, "About the signer", "A signer with no verified domain");
  await look(page, "directory-stranger");
  await showsAsText(page.locator("main"));

  await page.goto(`/a/${strange.hash}`);
  await unfold(page);
  await follow(page, "See the log entry", /^Entry/);
  await look(page, "directory-entry");
  assert.equal(await page.locator("main pre *").count(), 0);
  assert.match(String(await page.locator("main pre").textContent()), /<\/script><\/article>/);

  await page.goto(`/issuers?name=${encodeURIComponent(hostile.name)}`);
  await see(page, "knows of no issuer with a verified domain");
  assert.equal(await page.locator(".sought bdi").textContent(), hostile.name);
});
