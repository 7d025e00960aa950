// People log in: in every way, and in none that is not theirs.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { addAuthenticator, logIn, look, newBrowser, nextLink, nextMail, press, see, site } from "./harness.mjs";

test("by keyboard alone, from a link to a passkey", async () => {
  const page = await (await newBrowser()).newPage();
  await addAuthenticator(page);
  await page.goto("/login");
  await look(page, "login");
  /** @param {string} name */
  const tabTo = async (name) => {
    for (let i = 0; i < 30; i++) {
      await page.keyboard.press("Tab");
      const focused = await page.evaluate(() => {
        const at = document.activeElement;
        return at instanceof HTMLInputElement ? at.labels?.[0].textContent : at?.ariaLabel ?? at?.textContent;
      });
      if (focused?.trim() === name) return;
    }
    assert.fail(`Tab does not lead to “${name}”`);
  };
  await tabTo("Email address");
  await page.keyboard.type("nobody@localhost@x");
  await page.keyboard.press("Enter"); // the browser itself refuses it
  assert.equal(new URL(page.url()).pathname, "/login");
  await page.keyboard.press("Control+A");
  await page.keyboard.type("keys@example.org");
  await page.keyboard.press("Enter");
  await see(page, "a link is on its way");
  await look(page, "sent");
  await page.goto(await nextLink("keys@example.org"));
  await look(page, "link");
  await page.keyboard.press("Enter");
  await page.waitForURL("/account");
  await look(page, "account-new");
  await tabTo("Passkey name");
  await page.keyboard.press("Control+A");
  await page.keyboard.type("My laptop");
  await page.keyboard.press("Enter");
  await see(page, "The passkey has been added.");
  await page.locator("#passkeys").getByText("My laptop").waitFor();
  await page.goto("/account");
  await tabTo("Log out");
  await page.keyboard.press("Enter");
  await see(page, "You are logged out.");
  await tabTo("Log in with a passkey");
  await page.keyboard.press("Enter");
  await page.waitForURL("/account");
  await page.locator("#events").getByText("You added the passkey My laptop").waitFor();
});

test("with a password manager whose credentials have no working toJSON()", async () => {
  const page = await (await newBrowser()).newPage();
  await addAuthenticator(page);
  // Such extensions copy the data into plain objects and give those the browser's prototypes, whose
  // methods then throw "Illegal invocation".
  await page.addInitScript(() => {
    /** @param {any} real @param {string[]} names @param {object} [more] */
    const imitate = (real, names, more) => Object.setPrototypeOf(
      { ...Object.fromEntries(names.filter((name) => name in real).map((name) => [name, real[name]])), ...more },
      Object.getPrototypeOf(real));
    const parts = ["clientDataJSON", "attestationObject", "authenticatorData", "signature", "userHandle"];
    const credentials = /** @type {any} */ (navigator.credentials);
    for (const method of ["create", "get"]) {
      const original = credentials[method].bind(credentials);
      credentials[method] = async (/** @type {object} */ options) => {
        const real = await original(options);
        return imitate(real, ["id", "rawId", "type"], { response: imitate(real.response, parts) });
      };
    }
  });
  await logIn(page, "manager@example.org");
  await page.getByLabel("Passkey name").press("Enter");
  await see(page, "The passkey has been added.");
  await page.goto("/account");
  await press(page, "Log out");
  await press(page, "Log in with a passkey");
  await page.waitForURL("/account");
});

test("without JavaScript", async () => {
  const page = await (await newBrowser({ javaScriptEnabled: false })).newPage();
  await logIn(page, "plain@example.org");
  await see(page, "plain@example.org");
  await see(page, "You created this account");
  await page.locator("noscript p").waitFor();
  assert.equal(await page.getByRole("button", { name: "Delete the account" }).isVisible(), false);
  await press(page, "Log out");
  await see(page, "You are logged out.");
  await page.goto("/account");
  await page.waitForURL("/login");
});

test("an address that is none", async () => {
  const page = await (await newBrowser()).newPage();
  await page.goto("/login");
  const field = page.getByLabel("Email address");
  await field.fill("anna@exam<b>ple");
  await page.locator("form").evaluate((form) => /** @type {HTMLFormElement} */ (form).noValidate = true);
  await press(page, "Email me a link");
  await see(page, "This is not an email address.");
  assert.equal(await field.inputValue(), "anna@exam<b>ple");
  assert(await field.evaluate((input) => input === document.activeElement), "the field has the focus");
  await look(page, "login-refused");
});

test("a link that is opened elsewhere, and what it takes from then on", async () => {
  const email = "owner@example.org";
  const page = await (await newBrowser()).newPage();
  await addAuthenticator(page);
  await logIn(page, email);
  const thief = await (await newBrowser()).newPage();
  const other = await (await newBrowser()).newPage();
  await other.goto("/login");
  await other.getByLabel("Email address").fill(email);
  await press(other, "Email me a link");
  await thief.goto(await nextLink(email));
  await see(thief, "Go back to the page where you started");
  // The page offers no way to use the link, so the thief brings a form.
  await thief.locator("main").evaluate((main) => {
    const form = Object.assign(document.createElement("form"), { method: "post", action: "/auth/magic-link/consume" });
    form.append(Object.assign(document.createElement("input"), { name: "token", value: location.href }));
    main.appendChild(form).submit();
  });
  await see(thief, "This link belongs to another browser.");
  await look(thief, "refused");
  await thief.goto("/account");
  await thief.waitForURL("/login");
  assert.match(await nextMail(email), /belongs to another browser/);

  // The page was open since before. The owner has no passkey yet, and a link is not enough.
  await press(page, "Download a copy");
  await see(page, "Somebody opened your link in another browser");
  await see(page, "email alone is not enough");
  await look(page, "confirm-add");
  await press(page, "Cancel");
  await see(page, "Nothing was changed.");
  await look(page, "account-warned");
  await press(page, "Download a copy");
  const download = page.waitForEvent("download");
  await page.getByRole("dialog").getByRole("button", { name: "Add a passkey" }).click();
  const saved = JSON.parse(await readFile(await (await download).path(), "utf8"));
  assert.equal(saved.email, email);
  assert.equal(saved.passkeys.length, 1);
  assert.equal((await download).suggestedFilename(), "node1.localhost-account.json");

  // Who reads the owner's mail gets no further than this.
  await press(page, "Log out");
  await logIn(page, email);
  await press(page, "Download a copy");
  await see(page, "Lost your passkeys?");
  await look(page, "confirm-passkey");
  const again = page.waitForEvent("download");
  await press(page, "Use a passkey");
  await again;
});

test("another name of the node leads to its own address", async () => {
  const page = await (await newBrowser()).newPage();
  await page.goto(site.replace("node1.localhost", "localhost") + "/login");
  await page.waitForURL(`${site}/login`);
});

test("the wanted page is remembered across the node's names", async () => {
  const page = await (await newBrowser()).newPage();
  await page.goto(`${site.replace("node1.localhost", "localhost")}/sign`, { waitUntil: "commit" });
  await page.waitForURL(`${site}/login`);
  await page.getByLabel("Email address").fill("elsewhere@example.org");
  await press(page, "Email me a link");
  await see(page, "a link is on its way");
  await page.goto(await nextLink("elsewhere@example.org"), { waitUntil: "commit" });
  await page.waitForURL(`${site}/sign`);
});
