// A newcomer opens a node of the demo, and clicks each example.
import assert from "node:assert/strict";
import { test } from "node:test";
import { look, newBrowser, press, see } from "../harness.mjs";

const headlines = {
  "Original photo": "demo.test says this file is theirs",
  "Forwarded fake": "This looks like a picture that demo.test says is not theirs",
  "Recaptioned photo": "This picture differs from a similar one that demo.test has published",
};

test("each example gets its answer, at another node than the signer's", async (t) => {
  const context = await newBrowser({ viewport: { width: 360, height: 740 } });
  t.after(() => context.close());
  const page = await context.newPage();
  await page.goto("/");
  assert.match(await page.title(), /node3\.test/);
  const widths = await page.locator(".samples img").evaluateAll((all) => all.map((image) => image.naturalWidth));
  assert.deepEqual(widths, [960, 720, 720]);
  await page.waitForFunction(() => {
    const { currentTime, readyState, HAVE_CURRENT_DATA } = document.querySelector(".samples video");
    return currentTime > 0 && readyState >= HAVE_CURRENT_DATA; // it shows its thumbnail
  });
  await look(page, "demo");
  for (const [example, headline] of Object.entries(headlines)) {
    await press(page, example);
    const result = page.locator(".result", { hasText: `${example.toLowerCase().replace(" ", "-")}.jpg` });
    assert.equal(await result.locator(".headline h2").textContent(), headline);
  }
  await see(page, "The red boxes show where your copy differs: bottom");
  await press(page, "Faked video");
  await see(page, "Compared frames that differ");

  const ofLibrary = await page.locator(".samples img").evaluateAll(async (images) => {
    const { Reader } = await import("/js/reader.js");
    const nodes = new Reader(location.origin);
    return Promise.all(images.map(async ({ src }) => (await nodes.check(await (await fetch(src)).blob())).headline));
  });
  assert.deepEqual(ofLibrary, Object.values(headlines));
});

test("the API's description begins with the first steps, and has a search", async (t) => {
  const context = await newBrowser();
  t.after(() => context.close());
  const page = await context.newPage();
  await page.goto("/docs");
  await page.locator(".opblock-tag").first().getByText("Check files").waitFor();
  await page.getByLabel("Search the operations").fill("list withdrawals");
  await page.locator('[data-tag="claims"]').waitFor({ state: "detached" });
  const paths = await page.locator(".opblock-summary-path").evaluateAll((all) => all.map((e) => e.dataset.path));
  assert.deepEqual([...new Set(paths)], ["/assertions/changes"]);
  await page.locator(".opblock-summary").first().click();
  await page.getByText("A cursor survives a restart").first().waitFor();
});
