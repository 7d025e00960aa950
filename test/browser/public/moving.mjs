// A reader moves between pages and languages, and no answer turns into another.
import assert from "node:assert/strict";
import { test } from "node:test";
import { see, site } from "../harness.mjs";
import { choose, claim, file, news, open, photo, sha256, unfold } from "./records.mjs";

const FORGED = "This claim is forged, or was changed after it was signed";
const GENUINE = "signature is genuine";
const THEIRS = "harbour.test says this file is theirs";

const forged = file("altered-claim.json", claim.content.replace(sha256("4711"), sha256("4712")));

const germanLink = (page) => page.getByRole("link", { name: "Deutsch" }).evaluate((link) => link.href);

test("changing the language never replaces a rejection with another file's answer", async (t) => {
  const page = await open(t, "/");
  await choose(page, claim.path);
  await see(page, GENUINE);
  assert.match(await germanLink(page), new RegExp(`/a/${claim.id}`));
  await choose(page, forged.path);
  await see(page, FORGED);
  assert.equal(await germanLink(page), `${site}/?lang=de#again`);
  await page.getByRole("link", { name: "Español" }).click();
  await see(page, "vuelve a elegir el archivo");

  await page.goto("/");
  await choose(page, claim.path, forged.path);
  await see(page, GENUINE);
  await see(page, FORGED);
  assert.equal(await germanLink(page), `${site}/?lang=de#again`);
});

test("a file's page checks a claim or a proof as the front page does", async (t) => {
  const proof = file("harbour-proof.html", await (await fetch(`${site}/proof/${photo.id}`)).text());
  const page = await open(t, `/a/${photo.hash}`);
  await choose(page, forged.path);
  assert.equal(await page.locator(".result h2").first().innerText(), FORGED);
  await choose(page, proof.path);
  const result = page.locator(".result", { hasText: "harbour-proof.html" });
  await result.locator(".check[data-outcome=passed]").waitFor({ state: "attached" });
  assert.equal(await result.locator("h2").first().innerText(), THEIRS);
});

test("going back asks for the answers again, unless they are old", async (t) => {
  const page = await open(t, "/");
  const headlines = () => page.locator(".result .headline h2").allInnerTexts();
  const notice = file("notice.txt", "The harbour is closed on Monday.");
  const [id] = news("assert", notice.path, "--type", "ISSUED_BY").match(/assertion_\w{64}/);
  await choose(page, photo.path, notice.path, forged.path);
  await see(page, FORGED);
  await unfold(page);
  await page.getByRole("link", { name: "About the domain" }).click();
  await page.waitForURL("/domains/harbour.test");
  news("assertion", "supersede", id, notice.path, "--type", "NOT_ISSUED_BY");
  await page.goBack();
  await page.locator(".result .headline").nth(2).waitFor();
  assert.deepEqual(await headlines(), [THEIRS, "harbour.test says this file is not theirs", FORGED]);
  assert.deepEqual(await page.locator(".result .file").allInnerTexts(), [
    "harbour.svg",
    "notice.txt",
    "altered-claim.json",
  ]);
  assert.equal(await page.evaluate(() => localStorage.length + sessionStorage.length), 0);

  // The browser under test never keeps a whole page, so this event stands for the return to one.
  const asked = page.waitForResponse((response) => response.url().includes(`/a/${photo.hash}`));
  await page.evaluate(() => dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true })));
  await asked;

  await page.goForward();
  await page.addInitScript(() => {
    const inAnHour = Date.now() + 3_600_000;
    Date.now = () => inAnHour;
  });
  await page.goBack();
  assert.deepEqual(await headlines(), []);
  assert.equal(await page.evaluate(() => history.state), null);
});
