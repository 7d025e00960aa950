// Double clicks, clicks that come before the scripts, and lost answers.
import assert from "node:assert/strict";
import { test } from "node:test";
import { look, mir, newBrowser, newIssuer, otherNode, see } from "../harness.mjs";
import { photographs } from "./photograph.mjs";
import * as steps from "./steps.mjs";

const buttonNamed = (page, name) => page.getByRole("button", { name, exact: true });

/** Returns a list that collects a page's requests that change something. */
function countChanges(page) {
  const changes = [];
  page.on("request", (request) => {
    if (request.method() !== "GET") changes.push(`${request.method()} ${new URL(request.url()).pathname}`);
  });
  return changes;
}

/** Gives a control the second click of a double click, as if it had just moved under the pointer. */
async function secondClick(control) {
  await control.hover();
  await control.page().mouse.down({ clickCount: 2 });
  await control.page().mouse.up({ clickCount: 2 });
}

/** Runs in a page, whose next POST to a path then reaches the node, but gets no answer. */
function loseNextAnswer(path) {
  const { fetch } = window;
  window.fetch = async (address, options) => {
    const answer = await fetch(address, options);
    if (address !== path || options?.method !== "POST") return answer;
    window.fetch = fetch;
    throw new TypeError("the connection was cut");
  };
}

/** Opens a page, and takes a step on it while one of its scripts is still on the way. */
async function beforeScript(page, path, script, step) {
  let release;
  const released = new Promise((resolve) => {
    release = resolve;
  });
  await page.route(`**/${script}`, (route) => released.then(() => route.continue()), { times: 1 });
  await page.goto(path, { waitUntil: "commit" });
  await step();
  release();
}

test("nothing is lost that a person does before the page's script has arrived", async (t) => {
  const page = await steps.arrive(t, "/account", "quick@twice.example");
  await beforeScript(page, "/account", "account.js", () => buttonNamed(page, "Delete the account").click());
  await page.getByRole("dialog").waitFor();

  await beforeScript(page, "/account", "account.js", async () => {
    await page.locator("#code").fill("ABCD-EFGH");
    await page.locator("#code").press("Enter");
  });
  await page.locator(".message.bad").waitFor();

  const file = { name: "early.txt", mimeType: "text/plain", buffer: Buffer.from("chosen early") };
  await beforeScript(page, otherNode, "lookup.js", () => page.locator("#files").setInputFiles(file));
  await page.locator(".reading .headline").waitFor();
});

test("a double click withdraws one invitation, and two clicks withdraw two", async (t) => {
  const page = await steps.arrive(t, "/portal", "chief@twice.example");
  await steps.makeIssuer(page, "Twice Daily");
  await steps.follow(page, "Team");
  const withdraw = (name) => buttonNamed(page, `Withdraw ${name}@twice.example`);
  for (const name of ["ann", "ben", "cem", "dora"]) {
    await steps.type(page, "Email address", `${name}@twice.example`);
    await steps.push(page, "Invite");
    await withdraw(name).waitFor();
  }
  const changes = countChanges(page);
  await withdraw("ann").click();
  await withdraw("ann").waitFor({ state: "detached" });
  await secondClick(withdraw("ben"));
  for (const name of ["cem", "dora"]) {
    await withdraw(name).click();
    await withdraw(name).waitFor({ state: "detached" });
  }
  assert.equal(changes.length, 3, `the page sent ${changes}, want three withdrawals`);

  // Screen readers click without a pointer.
  await withdraw("ben").evaluate((button) => button.click());
  await withdraw("ben").waitFor({ state: "detached" });
});

test("a double click neither shares a history, nor sends a plain form", async (t) => {
  mir("key", "new", "--out", "clogs.pem");
  mir("cluster", "publish", "clogs.test", "--key", "clogs.pem");
  const issuer = newIssuer("Clogs", "clogs.test");
  mir("issuer", "api-key", "new", "--label", "links", "--scope", "history", "--out", "links.key", ...issuer);
  const shop = ["--subject", "cd".repeat(32), "--api-key-file", "links.key"];
  const code = mir("link", "invite", "--domain", "clogs.test", "--key", "clogs.pem", ...shop);
  const page = await steps.arrive(t, "/account", "customer@twice.example");
  const changes = countChanges(page);

  await page.getByLabel("Link code from a platform").fill(code);
  await steps.loading(page, () => buttonNamed(page, "Continue").click());
  const accept = page.locator("[data-do=accept-summary]");
  await secondClick(accept); // on a page that was loaded between the two clicks
  assert.equal(await page.locator("[aria-busy=true]").count(), 0, "the second click has accepted the link");
  await steps.loading(page, () => accept.click());

  await page.locator("[data-do=unshare]").click();
  await secondClick(page.locator("[data-do=share]"));
  await secondClick(buttonNamed(page, "Log out"));
  await page.reload();
  await page.locator("[data-do=share]").waitFor();
  assert.deepEqual(
    changes.map((change) => change.split(" ")[0]),
    ["POST", "PATCH"],
    `the page sent ${changes}`,
  );

  // The guard does not wait for the page's modules, which a slow connection delivers after its buttons.
  const stranger = await (await newBrowser()).newPage();
  t.after(() => stranger.context().close());
  await stranger.route("**/auth/ui/login.js", () => {});
  const sent = countChanges(stranger);
  await stranger.goto("/login", { waitUntil: "commit" });
  await stranger.getByLabel("Email address").fill("first@twice.example");
  await secondClick(buttonNamed(stranger, "Email me a link"));
  await stranger.getByLabel("Email address").fill("second@twice.example");
  await stranger.keyboard.press("Enter");
  await see(stranger, "second@twice.example");
  assert.deepEqual(sent, ["POST /auth/magic-link"]);
});

test("signing again after a lost answer says which codes are missing", async (t) => {
  const page = await steps.arrive(t, "/sign", "desk@cutoff.example");
  await steps.makeIssuer(page, "Cut-off News");
  await steps.makeKey(page, "Ed");
  const [fake, refused] = photographs(["cut-off.png", "refused.png"]);
  const signAgain = () => steps.push(page, /^Sign and publish: /);
  const overview = await page.context().newPage();
  const reminders = () => overview.goto("/portal").then(() => overview.locator("#unfinished li").allTextContents());

  await steps.choose(page, "Choose files", refused);
  const refusal = { status: 400, json: { error: "the test refuses this" } };
  await page.route("**/assertions", (route) => route.fulfill(refusal), { times: 1 });
  await steps.signAs(page, "NOT_ISSUED_BY");
  await see(page, "The test refuses this");
  assert.deepEqual(await reminders(), [], "a statement that was refused needs no codes");
  await steps.push(page, "Remove refused.png");

  await steps.choose(page, "Choose files", fake);
  await page.evaluate(loseNextAnswer, "/assertions");
  await steps.signAs(page, "NOT_ISSUED_BY");
  await see(page, "Stopped:");
  assert.match((await reminders()).join(), /Not all codes of “cut-off.png” have been published/);
  await signAgain();
  await see(page, "You have already said this");
  await see(page, "That statement still lacks its content codes, so readers");
  await see(page.locator("#chosen .others"), "says this file is not theirs");
  await page.getByLabel("Yes, already public").check();
  await signAgain();
  await see(page, "still lacks its content codes, its detail code and the keypoints that find crops, so");
  await look(page, "sign-repeat");

  const opened = page.context().waitForEvent("page");
  await page.getByRole("link", { name: "Choose the file under “Match a file”" }).click();
  const matching = await opened;
  await matching.waitForLoadState();
  await steps.choose(matching, "Choose files", fake);
  await steps.unfold(matching, "Is this picture already public?");
  await see(matching, "The missing content codes are published too");
  await steps.push(matching, "Publish the missing details");
  await steps.unlock(matching);
  await see(matching, "Saved.");
  assert.deepEqual(await reminders(), []);
  await signAgain();
  await see(page, "still lacks its detail code and the keypoints that find crops, so");
});
