// People invite others into an organisation.
import assert from "node:assert/strict";
import { test } from "node:test";
import { logIn, look, newBrowser, nextMail, press, see } from "./harness.mjs";

test("an organisation and its second member", async () => {
  const owner = await (await newBrowser()).newPage();
  await logIn(owner, "chief@example.org");
  await owner.getByLabel("Name of a new team").fill("Harbour <b>News</b>");
  await press(owner, "Create the team");
  await see(owner, "The team has been created");
  const { id } = await owner.evaluate(async () => (await (await fetch("/orgs")).json()).organisations[0]);
  await owner.evaluate((id) => fetch(`/orgs/${id}/invitations`, {
    method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ email: "editor@example.org" }),
  }), id);
  // A name with a slash could become a link in a mail program, so only the page shows it.
  assert.match(await nextMail("editor@example.org"), /You are invited to a team at/);

  const editor = await (await newBrowser()).newPage();
  await logIn(editor, "editor@example.org");
  await see(editor, "You are invited");
  await look(editor, "account-invited");
  await press(editor, "Join Harbour <b>News</b>");
  await see(editor, "You are a member");
  await press(editor, "Leave Harbour <b>News</b>");
  await press(editor, "Yes, continue");
  await see(editor, "You have left the team.");

  await press(owner, "Leave Harbour <b>News</b>");
  await press(owner, "Yes, continue");
  await see(owner, "An organisation must have at least one owner.");
});
