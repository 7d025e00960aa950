// People look after their account, and leave.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addAuthenticator, logIn, look, newBrowser, nextLink, press, see, site } from "./harness.mjs";

/** Asks as a program for a code. @param {string} name */
async function programCode(name) {
  const answer = await fetch(`${site.replace("node1.localhost", "127.0.0.1")}/auth/device`, {
    method: "POST", body: new URLSearchParams({ client_id: name }),
  });
  return (await answer.json()).user_code;
}

test("programs, devices, and the end", async () => {
  const email = "busy@example.org";
  const page = await (await newBrowser()).newPage();
  await addAuthenticator(page);
  await logIn(page, email);

  await page.getByLabel("Code that the program shows").fill("BCDF-GHJK");
  await press(page, "Look it up");
  await see(page, "No program is waiting with this code.");
  await page.getByLabel("Code that the program shows").fill((await programCode("mir on a laptop")).toLowerCase());
  await press(page, "Look it up");
  await see(page, "wants to see your account and its email address. It will not be able to do anything else.");
  await look(page, "account-program");
  await press(page, "Allow");
  await see(page, "The program is connected");
  const sessions = page.locator("#sessions");
  await sessions.getByText("mir on a laptop").waitFor();
  await press(page, "Log out mir on a laptop");
  await see(page, "That session has been logged out.");
  assert.equal(await sessions.getByRole("listitem").count(), 1);

  const phone = await (await newBrowser()).newPage();
  await logIn(phone, email);
  await press(phone, "Log out everywhere");
  await see(phone, "You are logged out.");
  await press(page, "Add a passkey");
  await page.waitForURL("/login");

  await logIn(page, email);
  await press(page, "Delete the account");
  await look(page, "delete");
  await press(page, "Keep my account");
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  await press(page, "Delete the account");
  await press(page, "Delete permanently");
  await see(page, "Your account has been deleted.");
  await look(page, "deleted");
});

test("a confirmation by mail, after which the page goes on by itself", async () => {
  const context = await newBrowser();
  const page = await context.newPage();
  await logIn(page, "late@example.org");
  // Ten minutes later the node would answer this.
  const refusal = { status: 403, json: { error: "e", hint: "h", confirm: true } };
  await page.route("/auth/export", (route) => route.fulfill(refusal), { times: 1 });
  await press(page, "Download a copy");
  await see(page, "Confirm that it is you");
  await look(page, "confirm");
  await press(page, "Email me a link");
  await see(page, "this page will continue automatically.");
  await look(page, "confirm-mailed");
  const mail = await context.newPage();
  await mail.goto(await nextLink("late@example.org"));
  const download = page.waitForEvent("download");
  await press(mail, "Continue");
  await see(mail, "Thank you for confirming.");
  await look(mail, "confirmed");
  await download;
  await see(page, "The file is in your downloads.");
});

test("hostile names are text", async () => {
  const page = await (await newBrowser()).newPage();
  const email = `${"w".repeat(60)}@${"long-name.".repeat(15)}example`;
  await logIn(page, email);
  const names = ["<img src=x onerror=alert(1)><script>alert(2)</script>",
    "javascript:alert(1)// שלום evil", "w".repeat(60)];
  for (const name of names) {
    const remove = await addAuthenticator(page); // a device keeps one passkey for an account
    await page.getByLabel("Passkey name").fill(name);
    await press(page, "Add a passkey");
    await page.locator("#passkeys").getByText(name.slice(0, 20)).waitFor();
    await remove();
  }
  const program = `<a href="javascript:alert(1)">x</a>${"w".repeat(44)}`;
  await page.getByLabel("Code that the program shows").fill(await programCode(program));
  await press(page, "Look it up");
  await page.locator("#program").getByText(program).waitFor();
  await look(page, "account-hostile");
  await press(page, "Allow");
  await page.locator("#sessions").getByText(program).waitFor();
  await look(page, "account-hostile-program");
  assert.equal(await page.locator("main img, main a, main script").count(), 0);
  await press(page, `Remove ${names[0]}`);
  await see(page, "You will no longer be able to log in with this passkey.");
  await look(page, "account-remove-passkey");
  await press(page, "Yes, continue");
  await see(page, "The passkey has been removed.");
  assert.equal(await page.locator("#passkeys").getByRole("listitem").count(), 2);
  await press(page, `Remove ${names[1]}`);
  await press(page, "Yes, continue");
  await page.locator("#passkeys").getByText(names[1]).waitFor({ state: "detached" });
  await press(page, `Remove ${names[2]}`);
  await see(page, "This is your only passkey.");
  await press(page, "Cancel");
  await page.reload();
  assert.equal(await page.locator("#passkeys").getByRole("listitem").count(), 1);
});
