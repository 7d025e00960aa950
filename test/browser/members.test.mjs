// What the Team page tells an owner about the people in it.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { files, logIn, mir, newBrowser, nextMail, press, see } from "./harness.mjs";

/** @param {import("playwright-core").Page} page @param {string} path @param {object} body */
async function post(page, path, body, more = {}) {
  const { ok, answer } = await page.evaluate(
    async ({ path, body, more }) => {
      const headers = { "Content-Type": "application/json", ...more };
      const response = await fetch(path, { method: "POST", headers, body: JSON.stringify(body) });
      return { ok: response.ok, answer: await response.json() };
    },
    { path, body, more },
  );
  assert(ok, JSON.stringify(answer));
  return answer;
}

/** Logs in as the owner of a new team, and opens its page. @param {string} email */
async function newTeam(email) {
  const owner = await (await newBrowser()).newPage();
  await logIn(owner, email);
  const { id: team } = await post(owner, "/orgs", { name: "Books" });
  const { id: issuer } = await post(owner, "/issuers", { name: "Books", organisation: team });
  await owner.goto(`/portal/team?issuer=${issuer}`);
  return { owner, team, issuer };
}

test("an international address is shown in both forms", async () => {
  const { owner, team } = await newTeam("bookseller@example.org");
  // Browsers send either form. The second domain begins with a Cyrillic letter.
  for (const email of ["eva@xn--bcher-kva.example", "mal@\u0430pple.example"]) {
    await post(owner, `/orgs/${team}/invitations`, { email });
  }
  await owner.reload();
  const listed = await owner.locator("#members").innerText();
  assert.match(listed, /eva@xn--bcher-kva\.example \(eva@bücher\.example\)/);
  assert.match(listed, /mal@xn--pple-43d\.example \(mal@\u0430pple\.example\)/);
  assert.match(listed, /bookseller@example\.org You/);
});

test("removing a member leaves the choice of API keys to the owner, who can also release an issuer", async () => {
  const { owner, team, issuer } = await newTeam("publisher@example.org");
  const email = "printer@example.org";
  await post(owner, `/orgs/${team}/invitations`, { email, role: "admin" });
  await nextMail(email);
  const admin = await (await newBrowser()).newPage();
  await logIn(admin, email);
  await post(admin, `/orgs/${team}/invitations/answer`, { accept: true });
  await post(admin, `/issuers/${issuer}/api-keys`, { label: "press" });
  const laptop = await post(admin, `/issuers/${issuer}/api-keys`, { label: "laptop", scopes: ["write", "manage"] });
  writeFileSync(`${files}/laptop.key`, laptop.apiKey, { mode: 0o600 });
  mir("issuer", "new", "--issuer", issuer, "--api-key-file", "laptop.key"); // a signing key without an owner
  const second = await post(owner, "/issuers", { name: "Maps", organisation: team });
  mir("cluster", "publish", "boots.test", "--txt", "boots.test=receives webhooks");
  await post(admin, "/webhooks", { url: process.env.RECEIVER }, { "X-Issuer": second.id });
  await owner.reload();

  await press(owner, `Remove ${email}`);
  assert.match(await owner.getByRole("dialog").innerText(), /signing keys will be revoked.*API keys.*keep working/);
  await press(owner, "Yes, continue");
  await owner.waitForURL(/departure/);
  for (const name of ["laptop", "boots.test", "Ed25519"]) await owner.getByRole("checkbox", { name }).check();
  await press(owner, "End the selected items");
  await press(owner, "Yes, continue");
  await see(owner, "The selected items have been ended.");
  assert.deepEqual(await owner.locator("#leftovers span > bdi").allTextContents(), ["press"]);
  assert.equal(await owner.locator(".mark.now, .mark.later").count(), 0, "a shop is asked for a signing key");
  let mail = "";
  while (!mail.includes("You have been removed")) mail = await nextMail(email);
  assert.match(mail, /publisher@example\.org/);

  await owner.evaluate(async (path) => {
    const { apiKeys } = await (await fetch(path)).json();
    await fetch(`${path}/${apiKeys[0].id}`, { method: "DELETE" }); // the only one that can manage
  }, `/issuers/${issuer}/api-keys`);
  await owner.goto("/account");
  await owner.locator("[data-do=end-organisation]").click();
  await press(owner, "Yes, continue");
  await see(owner, "Nothing has been deleted or released");
  await owner.locator("#keys li", { hasText: "press" }).waitFor();

  await owner.goto(`/portal/team?issuer=${second.id}`);
  await owner.getByText("Release this signer").click();
  await press(owner, "Release Maps");
  assert.match(await owner.getByRole("dialog").innerText(), /only its API keys can act for it/);
  await press(owner, "Yes, continue");
  await owner.waitForURL(/\/account$/);
  const remaining = await owner.evaluate(async (id) => (await (await fetch(`/orgs/${id}`)).json()).issuers, team);
  assert.deepEqual(remaining, [issuer]);
});
