// The search box, without JavaScript and by the keyboard alone.
import assert from "node:assert/strict";
import { test } from "node:test";
import { look, see, site, tabTo } from "../harness.mjs";
import { claim, hostile, news, open, photo, sha256, stranger } from "./records.mjs";

async function search(page, text) {
  await page.goto("/");
  await tabTo(page.getByRole("searchbox"));
  await page.keyboard.insertText(text);
  await page.keyboard.press("Enter");
  await page.waitForURL((url) => url.pathname + url.search !== "/");
}

test("one box finds everything without JavaScript", async (t) => {
  const page = await open(t, null, { javaScriptEnabled: false, viewport: { width: 360, height: 640 } });
  const short = (length) => `${photo.hash.slice(0, length)}...`;
  for (const [text, want] of [
    [`${photo.hash.toUpperCase()}  harbour.svg`, "harbour.test says this file is theirs"],
    [`--- MIR Assertion Hash: ${short(32)} Verify at: ${site}/assertions?hash=${short(16)} ---`, "is theirs"],
    [photo.id, photo.id],
    [claim.id, "shop.test says that a transaction was completed on"],
    ["harbour.test", "Harbour News"],
    ["Harbour News", "harbour.test"],
    [sha256("4711"), "mir.transaction.completed"],
    [`${site}/assertions?hash=${short(16)}`, "too short to look up safely"],
    [`“${site}/a/${sha256("a copy")}?like=${photo.id.slice(-64)}-copy” 100% sure`, "harbour.test has published"],
    [`${site}/a/${sha256("a copy")}?like=${photo.id.slice(-64)}-cpy 100% sure`, "link is damaged"],
    [`100% https://l.facebook.test/l.php?u=${encodeURIComponent(`${site}/a/${photo.hash}`)}&h=AT0`, "is theirs"],
    [`https://cdn.harbour.test/${photo.hash}.jpg`, "Save the file first"],
  ]) {
    await search(page, text);
    assert((await page.locator("main").textContent()).includes(want), `${text} led to ${page.url()}`);
  }
  assert((await page.locator("header").boundingBox()).height < 80, "the header takes too much of a phone's screen");
  for (const link of await page.locator(":is(header, footer) a:visible").all()) {
    const { height } = await link.boundingBox();
    assert(height >= 24, `the link "${await link.innerText()}" is ${height} px high, want at least 24`);
  }
});

test("a search that needs the reader's help explains itself", async (t) => {
  const page = await open(t);
  const address = `https://harbour.test/${hostile.name}`;
  await search(page, address);
  await see(page, "Save the file first");
  assert.equal(await page.getByRole("searchbox").inputValue(), address);
  assert.equal(await page.locator("[onerror]").count(), 0);
  await look(page, "search-address");

  // The made-up hash is older, and the verified domain comes first all the same.
  const hash = sha256("a video");
  stranger("assert", hash.slice(0, 32).padEnd(64, "0"), "--type", "ISSUED_BY");
  news("assert", hash, "--type", "ISSUED_BY");
  await search(page, hash.slice(0, 32));
  assert.deepEqual(await page.locator(".headline h2").allTextContents(), [
    "harbour.test says this file is theirs",
    "A signer with no verified domain says this file is theirs",
  ]);
  await look(page, "search-several");
});
