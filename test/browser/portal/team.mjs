import assert from "node:assert/strict";
import { test } from "node:test";
import { look, newBrowser, nextMail, see } from "../harness.mjs";
import { arrive, choose, file, follow, hostile, loading, lookUp, makeIssuer, makeKey, pick, push, showsAsText, signAs, type } from "./steps.mjs";

test("a member is invited, promoted and removed, among hostile names", async (t) => {
  const owner = await arrive(t, "/portal", "chief@example.org"), issuer = await makeIssuer(owner, hostile), email = "editor@example.org";
  await follow(owner, "Team");
  await type(owner, "Email address", email);
  await push(owner, "Invite");
  const [invitation] = (await nextMail(email)).match(/http\S+/);
  const editor = await arrive(t, invitation, email), keys = `/portal/api-keys?issuer=${issuer}`;
  assert.equal(await editor.locator("h1").textContent(), "Your invitation");
  await look(editor, "portal-invitation");
  await loading(editor, () => push(editor, "Join"));
  await follow(editor, "Sign files");
  await see(editor, "An admin has to approve the key");
  assert.equal((await editor.goto(keys)).status(), 403);

  await owner.reload();
  await pick(owner, `Role of ${email}`, "Admin");
  await push(owner, `Change ${email}`);
  await see(owner, "The role has been changed");
  await look(owner, "portal-team");
  assert.equal((await editor.goto(keys)).status(), 200);
  await follow(editor, "Sign files");
  await makeKey(editor, "Ed");
  await choose(editor, "Choose files", file(`${hostile}\u202e.jpg`));
  await type(editor, "Context", `</textarea>${hostile}`);
  await signAs(editor, "ISSUED_BY");
  await see(editor, "Published: 1 of 1.");
  await showsAsText(editor);
  assert.equal(await editor.getByLabel(/^Context/).inputValue(), "");
  const drawing = file("drawing.jpg");
  for (const kind of ["INTENT", "METHOD", "DISPUTE"]) {
    await choose(editor, "Choose files", drawing);
    await signAs(editor, kind, kind === "DISPUTE" ? "" : "satire");
    await see(editor, "Published: 1 of 1.");
  }
  assert.deepEqual(lookUp(drawing).map((a) => `${a.type} ${a.scope}`), ["DISPUTE null", "METHOD satire", "INTENT satire"]);
  const reused = file("reused.jpg");
  await choose(editor, "Choose files", reused);
  await editor.locator("[name=choice][value=other]").check();
  await editor.getByLabel("Type of statement").selectOption({ label: "This is missing context" });
  await see(editor, "says this file is missing context");
  await editor.getByRole("button", { name: /^Sign and publish: .This is missing context/ }).click();
  await see(editor, "Published: 1 of 1.");
  assert.deepEqual(lookUp(reused).map((a) => `${a.type} ${a.scope}`), ["METHOD missing context"]);

  /** Creates an API key as the editor, and returns a function that tells whether the key still works. */
  const createKey = async (/** @type {string} */ label) => {
    const path = `/issuers/${issuer}/api-keys`;
    const { apiKey } = await editor.evaluate(async ([path, label]) => {
      const headers = { "Content-Type": "application/json" };
      return (await fetch(path, { method: "POST", headers, body: JSON.stringify({ label, scopes: ["manage"] }) })).json();
    }, [path, label]);
    await owner.reload();
    return () => owner.evaluate(async ([path, key]) => (await fetch(path, { headers: { "X-Api-Key": key } })).ok, [path, apiKey]);
  };
  const changeRole = async (/** @type {string} */ role) => {
    await pick(owner, `Role of ${email}`, role);
    await push(owner, `Change ${email}`);
    await see(owner, "The role has been changed");
  };
  const firstWorks = await createKey(hostile.slice(0, 100));
  await changeRole("Member");
  await see(owner, "API keys and webhooks to review");
  await showsAsText(owner);
  await look(owner, "portal-team-keys");
  assert.equal(await firstWorks(), true);
  await push(owner, `Revoke all: ${email}`);
  await push(owner, "Yes, continue");
  await see(owner, "The API keys have been revoked");
  assert.equal(await firstWorks(), false);

  await changeRole("Admin");
  const secondWorks = await createKey("build server");
  await push(owner, `Remove ${email}`);
  await loading(owner, () => push(owner, "Yes, continue"));
  assert.equal(await secondWorks(), true);
  await owner.getByLabel("build server").press("Space");
  await push(owner, "End the selected items");
  await push(owner, "Yes, continue");
  await see(owner, "The selected items have been ended.");
  assert.equal(await secondWorks(), false);
  await choose(editor, "Choose files", file("late.jpg"));
  await signAs(editor, "ISSUED_BY");
  await see(editor, "You are no longer a member of this team");

  await follow(owner, "Statements");
  await look(owner, "portal-assertions");
  const plain = await (await newBrowser({ javaScriptEnabled: false, storageState: await owner.context().storageState() })).newPage();
  await plain.goto(`/portal/assertions?q=${encodeURIComponent(hostile)}`);
  await showsAsText(plain);
  await follow(plain, `${hostile}\ufffd.jpg`);
  await showsAsText(plain);
});
