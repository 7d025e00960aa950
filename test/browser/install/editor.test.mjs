// The first editor of a new node, which has no mail server, opens the operator's link.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addAuthenticator, look, newBrowser, see } from "../harness.mjs";
import * as steps from "../portal/steps.mjs";

const { loading, push } = steps;
const invitation = String(process.env.INVITATION);

test("the first editor denies a file without any email", async () => {
  const context = await newBrowser();
  const page = await context.newPage();
  await addAuthenticator(page);
  await page.goto(invitation);
  await see(page, "editor@news.example");
  await look(page, "invitation-link");

  // The editor cancels the first prompt, after the link has been used.
  await page.evaluate(() => {
    navigator.credentials.create = () => {
      Reflect.deleteProperty(navigator.credentials, "create");
      return Promise.reject(new DOMException("", "NotAllowedError"));
    };
  });
  await push(page, "Create my account and passkey");
  await page.locator(".message.bad").waitFor();
  await loading(page, () => push(page, "Create my account and passkey"));

  await steps.makeIssuer(page, "The News");
  await steps.makeKey(page, "Ed");
  await steps.save(page, "news.pem", page.getByRole("button", { name: "Save a backup" }));
  await steps.connectDomain(page, "news.example");
  const fake = steps.file("fake.jpg");
  await steps.choose(page, "Choose files", fake);
  await steps.signAs(page, "NOT_ISSUED_BY");
  await see(page, "Published: 1 of 1.");
  const [found] = steps.lookUp(fake);
  assert.deepEqual([found.type, found.issuer.verification.domain], ["NOT_ISSUED_BY", "news.example"]);

  await context.clearCookies();
  await page.goto(invitation);
  await see(page, "has already been used");
  await page.goto("/portal/team");
  await see(page, "This server does not send email");
  await loading(page, () => push(page, "Log in with a passkey"));
  await page.locator("input[type=email]").fill("ben@news.example");
  await page.keyboard.press("Enter");
  await see(page, "so tell them yourself");
});
