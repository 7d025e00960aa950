// People leave a newsroom, and those who stay follow the checklist to its last step.
import assert from "node:assert/strict";
import { test } from "node:test";
import { enter, look, mir, otherNode, see } from "../harness.mjs";
import { deny, eventually, found, hire, wantVerified, withBackup } from "./newsroom.mjs";
import * as steps from "./steps.mjs";

const { currentStep, follow, loading, lookUp, push } = steps;

/** Waits until the other node knows that the key which denied a file is revoked. */
const awaitRevocation = ({ hash }) =>
  eventually(() => assert(JSON.parse(mir("lookup", hash, "--json", "--node", otherNode)).assertions[0].keyRevokedAt));

const openSteps = (page) => page.locator("h2:has(.mark.now, .mark.later, .mark.open)").allTextContents();

test("people leave a newsroom", async (t) => {
  const founder = await found(t, "sentinel");
  const { domain } = founder;
  const heir = await hire(t, founder, "heir@sentinel.example");
  const colleague = await hire(t, founder, "colleague@sentinel.example");
  const dismissed = await hire(t, founder, "dismissed@sentinel.example");
  const his = await deny(dismissed.page, "Denied before the dismissal.jpg");
  const withdraw = (person) =>
    withBackup(person, "assertion", "revoke", lookUp(founder.fake)[0].id, "--reason", "It is genuine after all");

  await t.test("a dismissed member cannot withdraw a denial at another node", async () => {
    const { page } = founder;
    await follow(page, "Team");
    await push(page, `Remove ${dismissed.email}`);
    await loading(page, () => push(page, "Yes, continue"));
    await see(page, "Every signing key that is registered to a former member has been revoked.");
    assert.deepEqual(await openSteps(page), []);
    await awaitRevocation(his);
    assert.throws(() => withdraw(dismissed), /revoked/);
    await wantVerified(founder.fake, domain);
    await wantVerified(his, domain);
  });

  await t.test("the operator deletes the founder, whose key is in DNS", async () => {
    const { page } = heir;
    mir("admin", "account", "delete", founder.email);
    await awaitRevocation(founder.fake);
    assert.throws(() => withdraw(founder), /revoked/);
    await page.goto("/portal");
    await loading(page, () => enter(page.getByRole("link", { name: `${domain} still publishes a revoked key` })));
    await see(page, "Whoever has that key can sign claims for your domain");
    assert.equal(await currentStep(page), "Update your DNS records");
    assert.equal(await page.locator("[name=signing-key]").count(), 2, "the founder's endorsements are not listed");
    await look(page, "portal-departure");
    await steps.updateRecords(page, domain);

    assert.equal(await currentStep(page), "Anchor your team's other keys");
    await push(page, /^Endorse/);
    await push(page, "Yes, continue");
    await steps.unlock(page);
    await see(page, "All of your team's keys are anchored.");
    assert.equal(await currentStep(page), "Keep your earlier statements");
    await push(page, "Confirm and sign");
    await see(page, "Your team's earlier statements stay yours.");
    assert.deepEqual(await openSteps(page), []);
    await follow(page, "Overview");
    assert.equal(await page.getByText("still publishes").count(), 0, "the revoked key still needs attention");
    for (const fake of [founder.fake, his, await deny(colleague.page, "Denied after the founder.jpg")]) {
      await wantVerified(fake, domain);
    }
  });
});
