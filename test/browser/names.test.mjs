// Names and addresses that are not what they seem.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addAuthenticator, logIn, newBrowser, press, see } from "./harness.mjs";

test("a refused name leaves no passkey on the device", async () => {
  const page = await (await newBrowser()).newPage();
  await addAuthenticator(page);
  await logIn(page, "careful@example.org");
  await page.evaluate(() => {
    const create = navigator.credentials.create.bind(navigator.credentials);
    navigator.credentials.create = (options) => {
      document.body.dataset.created = "yes";
      return create(options);
    };
  });
  await page.getByLabel("Passkey name").fill("My\u202e phone");
  await press(page, "Add a passkey");
  await see(page, "The name contains");
  assert.equal(await page.locator("body").getAttribute("data-created"), null);

  await page.getByLabel("Passkey name").fill("My phone");
  await press(page, "Add a passkey");
  await page.locator("#passkeys").getByText("My phone").waitFor();
  assert.equal(await page.locator("body").getAttribute("data-created"), "yes");
});
