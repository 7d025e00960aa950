// A member revokes the published key with a false date, and its owner signs the true one.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { see } from "../harness.mjs";
import { deny, eventually, found, hire, wantVerified, withBackup } from "./newsroom.mjs";
import * as steps from "./steps.mjs";

const { lookUp, push } = steps;

const DRAW_PICTURE = `
import random, sys
from PIL import Image
random.seed("almanac")
Image.frombytes("L", (12, 8), random.randbytes(96)).resize((480, 320)).save(sys.stdout.buffer, "JPEG")`;

test("the owner chooses the date of a theft, and corrects it", async (t) => {
  const owner = await found(t, "almanac");
  const { page, fake } = owner;
  const between = new Date();
  const content = execFileSync("/usr/bin/python3", ["-c", DRAW_PICTURE]);
  const later = await deny(page, "A later fake of almanac.jpg", { content });
  await see(page, "The content code is published too");
  const member = await hire(t, owner, "member@almanac.example");
  const published = lookUp(fake)[0].keyFingerprint;
  const revoke = ["issuer", "key", "revoke", published, "--compromised-at", "2020-01-01", "--yes"];
  await eventually(() => withBackup(member, ...revoke));
  await steps.follow(page, "I lost a device");
  await steps.reloadUntil(page, "A fake of almanac.jpg");
  await steps.replaceKey(page, owner.domain, "portal-false-date");
  const stolen = () => [fake, later].map((file) => Boolean(lookUp(file)[0].keyStolen));

  assert.equal(await page.locator("#handover :checked").count(), 0, "a date is chosen for the owner");
  await steps.setTime(page.getByLabel("Time of the theft"), new Date());
  await push(page, "Confirm and sign");
  await see(page, "It cannot be later than the key's revocation.");
  await steps.setTime(page.getByLabel("Time of the theft"), between);
  await push(page, "Confirm and sign");
  await see(page, "There is nothing left to declare.");
  assert.deepEqual(stolen(), [false, true]);
  assert.equal(await page.locator("[name=assertions]").count(), 1, "the suspects do not follow the owner's date");

  await steps.unfold(page, "Correct the time");
  await page.getByLabel("Not before it was revoked").press("Space");
  await push(page, "Sign the correction");
  await see(page, "No active statement was signed with a lost key");
  assert.deepEqual(stolen(), [false, false]);
  await wantVerified(fake, owner.domain);

  // With the earlier date again, the picture's codes are void, and its next statement needs new ones.
  await page.reload();
  await steps.unfold(page, "Correct the time");
  await steps.setTime(page.getByLabel("Time of the theft"), between);
  await push(page, "Sign the correction");
  await steps.unlock(page);
  await page.locator("[name=assertions]").waitFor();
  const [{ id, issuer }] = lookUp(later);
  await page.goto(`/portal/assertion?issuer=${issuer.id}&id=${id}`);
  await steps.unfold(page, "Replace this statement");
  await steps.say(page, "NOT_ISSUED_BY");
  await push(page, /^Sign and replace: /);
  await steps.loading(page, () => steps.unlock(page));
  await see(page, "Readers will not find copies of this file");
});
