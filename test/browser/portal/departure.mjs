// A newsroom has an ordinary day. Then people leave, and those who stay follow the checklist to its last step.
import assert from "node:assert/strict";
import { test } from "node:test";
import { enter, look, mir, nextMail, otherNode, see } from "../harness.mjs";
import { deny, eventually, found, hire, wantVerified, withBackup } from "./newsroom.mjs";
import * as steps from "./steps.mjs";

const { currentStep, follow, loading, lookUp, push } = steps;

/** Waits until the other node knows that the key which denied a file is revoked. */
const awaitRevocation = ({ hash }) =>
  eventually(() => assert(JSON.parse(mir("lookup", hash, "--json", "--node", otherNode)).assertions[0].keyRevokedAt));

const openSteps = (page) => page.locator("h2:has(.mark.now, .mark.later, .mark.open)").allTextContents();

const JARGON = /anchored|endors|keypoint|\bassertions?\b|revocation|\bnodes?\b|\bissuer\b/i;

/** Checks that a person's next emails have these sentences, in any order, with one link each and no jargon. */
async function wantMails({ email }, ...sentences) {
  const texts = [];
  while (texts.length < sentences.length) texts.push((await nextMail(email)).replace(/^.*?\r?\n\r?\n/s, ""));
  for (const sentence of sentences) {
    const text = texts.find((one) => one.includes(sentence));
    assert(text, `no email says "${sentence}":\n${texts.join("\n")}`);
    assert.equal(text.match(/http\S+/g).length, 1, text);
    assert.doesNotMatch(text.replace(/http\S+/, ""), JARGON);
  }
}

test("people leave a newsroom", async (t) => {
  const founder = await found(t, "sentinel");
  const { domain } = founder;
  const heir = await hire(t, founder, "heir@sentinel.example");

  await t.test("an ordinary day has one plain email for each action, and leaves nothing to do", async () => {
    const { page, email } = founder;
    await wantMails(founder, `${heir.email} has created a signing key`, `${email} approved the key of ${heir.email}`);
    await wantMails(heir, `${email} has approved your signing key`);
    assert.doesNotMatch(await page.locator("main").innerText(), JARGON);
    await deny(heir.page, "Müller letter.jpg");
    await page.goto("/portal/assertions?q=muller");
    await follow(page, "Müller letter.jpg");
    await steps.unfold(page, "Replace this statement");
    await steps.type(page, /^Context/, "The signature is forged.");
    await push(page, "Sign and replace: “This is not from us”");
    await loading(page, () => steps.unlock(page));
    await wantMails(founder, `The key of ${email} replaced your denial of a file, which was signed on `);
    await follow(page, "Overview");
    await see(page, "Nothing needs your attention");
  });

  const colleague = await hire(t, founder, "colleague@sentinel.example");
  const dismissed = await hire(t, founder, "dismissed@sentinel.example");
  const his = await deny(dismissed.page, "Denied before the dismissal.jpg");
  const withdraw = (person) =>
    withBackup(person, "assertion", "revoke", lookUp(founder.fake)[0].id, "--reason", "It is genuine after all");

  await t.test("a dismissed member's withdrawal is undone, and he cannot repeat it", async () => {
    const { page } = founder;
    await eventually(() => withdraw(dismissed));
    await eventually(() => assert(lookUp(founder.fake)[0].revoked));
    await follow(page, "Team");
    await push(page, `Remove ${dismissed.email}`);
    await loading(page, () => push(page, "Yes, continue"));
    await see(page, "Every signing key that is registered to a former member has been revoked.");
    assert.deepEqual(await openSteps(page), ["Check what their keys last did"]);
    await see(page, "It is genuine after all");
    await steps.unfold(page, "was misused");
    await page.getByLabel("When it withdrew").press("Space");
    await look(page, "portal-misuse");
    await push(page, "Declare the misuse");
    await steps.unlock(page);
    await see(page, "The misuse has been declared.");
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
    assert.equal(await page.locator("[name=signing-key]").count(), 1, "only the colleague's key may be ended");
    await look(page, "portal-departure");
    steps.addRecords(domain, await steps.recordsMarked(page, "Not found yet"));
    await steps.comeBack(page);
    await see(page, `${domain} is verified, and publishes your team's key.`);
    await wantVerified(await deny(colleague.page, "Denied in between.jpg"), domain);

    assert.equal(await currentStep(page), "Approve your team's other keys");
    await push(page, /^Approve/);
    await push(page, "Yes, continue");
    await steps.unlock(page);
    await see(page, "All of your team's keys are approved.");
    assert.equal(await currentStep(page), "Keep your earlier statements");
    await push(page, "Confirm and sign");
    await see(page, "Your team's earlier statements stay yours.");
    assert.equal(await currentStep(page), "Remove the revoked key from DNS");
    mir("cluster", "unpublish", domain, "--txt", ...(await steps.recordsMarked(page, "Remove it")));
    await steps.comeBack(page);
    await see(page, "Your domain publishes no revoked key.");
    assert.deepEqual(await openSteps(page), ["Check what their keys last did"]);
    await follow(page, "Overview");
    assert.equal(await page.getByText("still publishes").count(), 0, "the revoked key still needs attention");
    for (const fake of [founder.fake, his, await deny(colleague.page, "Denied after the founder.jpg")]) {
      await wantVerified(fake, domain);
    }
  });
});
