// Sets up the teams whose people leave, or lose their keys.
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { mir, otherNode, patience, see } from "../harness.mjs";
import * as steps from "./steps.mjs";

const { push } = steps;

/** Signs a denial of a new file on the signer's page, and returns the file. */
export async function deny(page, name, { locked = false, content } = {}) {
  const fake = steps.file(name, content);
  await steps.choose(page, "Choose files", fake);
  await steps.signAs(page, "NOT_ISSUED_BY");
  if (locked) await steps.unlock(page);
  await page.locator("#signed li", { hasText: name }).waitFor();
  return fake;
}

const saveBackup = (page, name) => steps.save(page, `${name}.pem`, page.getByRole("button", { name: "Save a backup" }));

/** Sets up an owner whose key the domain NAME.test publishes, and who has denied a file. */
export async function found(t, name) {
  const email = `founder@${name}.example`;
  const domain = `${name}.test`;
  const page = await steps.arrive(t, "/sign", email);
  const issuer = await steps.makeIssuer(page, name);
  await steps.makeKey(page, "Ed");
  const backup = await saveBackup(page, email);
  await steps.connectDomain(page, domain);
  return { page, email, issuer, domain, backup, fake: await deny(page, `A fake of ${name}.jpg`) };
}

/** Adds a member whose key the founder approves and endorses. */
export async function hire(t, founder, email) {
  await steps.follow(founder.page, "Team");
  await steps.type(founder.page, "Email address", email);
  await push(founder.page, "Invite");
  await see(founder.page, "The invitation is on its way.");
  const page = await steps.arrive(t, "/portal", email);
  await steps.loading(page, () => push(page, "Join"));
  await steps.follow(page, "Get a key");
  await steps.createKey(page);
  await see(page, "Your admins have been asked");
  const backup = await saveBackup(page, email);
  await steps.follow(founder.page, "Signing keys");
  await push(founder.page, /^Approve/);
  await push(founder.page, "Yes, continue");
  await steps.unlock(founder.page);
  await see(founder.page, "The key has been approved. You do not need");
  return { page, email, issuer: founder.issuer, backup };
}

/** Runs a command at the other node with nothing but the backup of a person's key. */
export function withBackup({ issuer, backup }, ...command) {
  const key = ["--key", backup.path, "--passphrase-file", steps.file("passphrase", steps.passphrase).path];
  return mir(...command, "--issuer", issuer, ...key, "--node", otherNode);
}

/** Repeats a step until it passes, because news takes a moment to reach the other node. */
export async function eventually(step) {
  for (const deadline = Date.now() + patience; ; await pause(200)) {
    try {
      return await step();
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
}

/** Waits until a reader at the other node verifies a denial as the domain's own. */
export function wantVerified({ hash }, domain) {
  return eventually(() => {
    const printed = mir("lookup", hash, "--node", otherNode);
    assert(printed.includes(`${domain} says this file is not theirs`), printed);
    assert.match(printed, /verified on this machine/i);
    assert.doesNotMatch(printed, /unconfirmed|not confirmed|withdrew|may not be/i);
  });
}
