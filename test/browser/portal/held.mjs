// An editor picks up a copy of a fake by mistake, and takes back a whole press of the button.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { enter, files, look, mir, newIssuer, see } from "../harness.mjs";
import { photographs } from "./photograph.mjs";
import * as steps from "./steps.mjs";

const activeAbout = (file) => steps.lookUp(file).filter(({ revoked }) => !revoked);

/** Returns a smaller copy of a picture. */
function resized({ path }, name) {
  const script = "import sys; from PIL import Image; Image.open(sys.argv[1]).resize((270, 180)).save(sys.argv[2])";
  execFileSync("/usr/bin/python3", ["-c", script, path, name], { cwd: files });
  return steps.file(name, readFileSync(`${files}/${name}`));
}

test("a copy of a denied fake is held back, and a run of statements is undone", async (t) => {
  const page = await steps.arrive(t, "/sign", "desk@holdback.example");
  await steps.makeIssuer(page, "Holdback News");
  await steps.makeKey(page, "Ed");
  const longName = "2027-01-09_harbour_festival_opening_ceremony_by_the_picture_desk_FINAL_v3_0001.png";
  const [fake, own, second, uncoded] = photographs(["flood.png", longName, "second.png", "uncoded.png"]);
  const copy = resized(fake, "flood from a reader.jpg");
  const theirs = steps.file("agency.txt", "A report by the agency");
  const row = (name) => page.locator("#chosen li", { hasText: name });
  const signAgain = () => steps.push(page, /^Sign and publish: /);
  const recordOf = ({ hash }) =>
    page.evaluate(async (path) => (await (await fetch(path)).json()).assertions, `/assertions?hash=${hash}`);
  const published = async (count) => {
    await page.locator(".message", { hasText: `Published: ${count}.` }).waitFor();
    await page.locator("[aria-busy=true]").waitFor({ state: "detached" });
  };

  await t.test("the other files of the press are signed", async () => {
    const agency = [...newIssuer("The Agency", "agency.test"), "--identity", "agency.json"];
    mir("issuer", "new", ...agency);
    mir("assert", theirs.path, "--type", "ISSUED_BY", "--identity", "agency.json");
    await steps.choose(page, "Choose files", fake);
    await steps.signAs(page, "NOT_ISSUED_BY");
    await published("1 of 1");
    await steps.choose(page, "Choose files", copy, own, theirs, second);
    await steps.signAs(page, "ISSUED_BY");
    await published("2 of 4");
    await see(row("flood from"), "This looks like a file that you have said is not from you.");
    await see(row("agency.txt"), "agency.test says that this file is theirs.");
    await page.locator(".held :focus").waitFor();
    await look(page, "sign-held");
    await signAgain();
    await published("0 of 2");
    assert.deepEqual(await recordOf(copy), [], "a second press has claimed the copy");
  });

  await t.test("a tick covers one file, and a denial needs none", async () => {
    await enter(row("agency.txt").getByLabel("Sign this file anyway"), "Space");
    await signAgain();
    await published("1 of 2");
    assert.deepEqual(await recordOf(copy), [], "the tick of another file has claimed the copy");
    await page.route("**/assertions/check", (route) => route.abort());
    await signAgain();
    await see(row("flood from"), "This file could not be compared");
    await published("0 of 1");
    await page.unrouteAll();
    await steps.signAs(page, "NOT_ISSUED_BY");
    await published("1 of 1");
  });

  await t.test("the choice of no codes outlasts the page", async () => {
    await steps.choose(page, "Choose files", uncoded);
    await steps.unfold(page, "Tags, note and privacy");
    await page.getByLabel("Publish no codes").check();
    await steps.signAs(page, "METHOD", "camera");
    await published("1 of 1");
    await page.reload();
    await steps.choose(page, "Choose files", uncoded);
    const codes = [];
    page.on("request", (request) => request.url().endsWith("/content-code") && codes.push(request.url()));
    await steps.signAs(page, "ISSUED_BY");
    await steps.unlock(page);
    await see(page.locator("#signed"), "No codes are published for this file");
    assert.deepEqual(codes, []);
  });

  await t.test("an undo that has stopped is continued", async () => {
    await steps.follow(page, "Runs and undo");
    const name = `${longName} and 1 more file`;
    const run = page.locator("#runs li", { hasText: name });
    await see(run, /^2 statements · We created or published this · .* · by you$/);
    await page.route("**/undo", (route) => route.abort(), { times: 1 });
    await steps.push(page, `Undo “${name}”`);
    await see(page.getByRole("dialog"), /^2 statements · .* will be withdrawn/);
    await look(page, "portal-runs-question");
    await steps.push(page, "Yes, continue");
    await steps.unlock(page);
    await see(page, "Statements withdrawn: 2. Stopped:");
    await steps.push(page, `Undo “${name}”`);
    await steps.push(page, "Yes, continue");
    await see(run, "Undone");
    await look(page, "portal-runs");
    const counts = [own, second, fake, copy, theirs].map((file) => activeAbout(file).length);
    assert.deepEqual(counts, [0, 0, 1, 1, 2], "the active statements about each file");
  });

  await t.test("a withdrawn file is held back, and so is a replacement", async () => {
    await steps.follow(page, "Sign files");
    await steps.choose(page, "Choose files", second);
    await steps.signAs(page, "ISSUED_BY");
    await steps.unlock(page);
    await see(row("second.png"), "You have withdrawn or replaced a statement of this kind");
    await steps.signAs(page, "NOT_ISSUED_BY");
    await published("1 of 1");
    await page.goto(`/portal/assertion?id=${activeAbout(second)[0].id}`);
    await steps.unfold(page, "Replace this statement");
    await steps.say(page, "ISSUED_BY");
    await steps.push(page, /^Sign and replace: /);
    await see(page, "Nothing was signed.");
    await enter(page.getByLabel("Sign this file anyway"), "Space");
    await steps.push(page, /^Sign and replace: /);
    await steps.loading(page, () => steps.unlock(page));
    assert.equal(activeAbout(second)[0].type, "ISSUED_BY");
  });
});
