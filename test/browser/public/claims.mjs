// Somebody checks the claims that they were sent.
import assert from "node:assert/strict";
import { test } from "node:test";
import { enter, look, mir, see, site } from "../harness.mjs";
import { agency, choose, file, open, sha256, unfold } from "./records.mjs";

const phone = { viewport: { width: 360, height: 740 }, permissions: ["clipboard-read", "clipboard-write"] };
const subject = sha256("a customer of the bakery");
const DATE = "2 March 2026";
const NO_RECORD = "This server has no public record of";
const VERIFIED = /^Your browser has verified it with a key of \w+\.test\. The key came from this server\.$/;
const FORGED = "This claim is forged, or was changed after it was signed";

/** Signs a claim whose date differs in UTC. */
function sign(name, { domain = "bakery.test", type = "mir.transaction.completed", key = `${domain}.pem` } = {}) {
  const draft = JSON.stringify({ mir: 1, type, domain, subject, timestamp: "2026-03-01T22:00:00-05:00" });
  file("unsigned.json", `${draft.slice(0, -1)},"metadata":{"note":"secret ${name}","order":12345678901234567000}}`);
  const signed = file(`${name}.json`, mir("claim", "sign", "unsigned.json", "--key", key));
  return { ...signed, id: `claim_${sha256(JSON.parse(signed.content).sig)}` };
}

function submitted(claim) {
  mir("claim", "submit", claim.path);
  return claim;
}

for (const domain of ["bakery.test", "robbed.test"]) {
  mir("key", "new", "--out", `${domain}.pem`);
  mir("cluster", "publish", domain, "--key", `${domain}.pem`);
}
// The flag --since takes whole seconds, so this claim is logged well before the test that reports one.
const early = submitted(sign("early", { domain: "robbed.test" }));
const stored = submitted(sign("stored"));
const unsent = sign("unsent", { type: "bakery.test:cake.ordered" });

/** Opens the look-up page. The test fails if a request could carry any content of a claim. */
async function openLookUp(t, options = phone) {
  const page = await open(t, "/", options);
  const requests = [];
  page.on("request", (request) => requests.push(`${request.method()} ${request.url().replace(site, "")}`));
  const allowed = /^GET \/((js|static)\/[\w.]+|(a|claims)\/(claim_)?[0-9a-f]{64}(\?[\w=&]+)?|domains\/[\w.]+\/keys)?$/;
  const forbidden = () => requests.filter((request) => !allowed.test(request) || request.includes(subject));
  t.after(() => assert.deepEqual(forbidden(), []));
  return { page, requests };
}

/** Waits for the topmost answer, and fails unless its headline and its facts match. A fact of null must be absent. */
async function expectAnswer(page, want) {
  const reading = page.locator(".result:first-child, main:not(.answered)").locator("[data-signature]");
  const got = await reading.evaluate((card) => {
    const labels = [...card.querySelectorAll(".facts > dl > dt")];
    const facts = labels.map((label) => [label.textContent, label.nextElementSibling.textContent]);
    const caution = card.querySelector(".headline .caution")?.textContent;
    return { headline: card.querySelector("h2").textContent, caution, ...Object.fromEntries(facts) };
  });
  for (const [name, text] of Object.entries(want)) {
    const matches = text instanceof RegExp ? text.test(got[name]) : (got[name] ?? null) === text;
    assert(matches, `${name} is ${JSON.stringify(got[name])}, want ${text}`);
  }
}

async function check(page, { path }, want) {
  await page.locator("#files").setInputFiles(path);
  await expectAnswer(page, want);
}

const ofStored = {
  headline: `bakery.test says that a transaction was completed on ${DATE}`,
  Signature: VERIFIED,
  Dated: `${DATE}, 03:00 UTC according to the signer`,
  Recorded: /UTC according to the log$/,
  Key: /valid when the claim was logged/,
  Metadata: "notesecret storedorder12345678901234567000",
  caution: /^This claim is dated before its key/, // and not that the signature is unverified
};

test("a stored claim gets the same answer as a file, in a proof and by its ID", async (t) => {
  const { page } = await openLookUp(t);
  await choose(page, file("indented.json", `\ufeff${stored.content.replaceAll(',"', ',\r\n  "')}`).path);
  await expectAnswer(page, ofStored);
  assert.equal(await page.locator("#spoken").textContent(), `indented.json: ${ofStored.headline}`);
  await look(page, "claim-stored");
  mir("proof", stored.id, "--out", "stored.html");
  await check(page, { path: stored.path.replace(/json$/, "html") }, ofStored);

  const own = await open(t, `/?q=${encodeURIComponent(`https://elsewhere.test/claims/${stored.id}`)}`, phone);
  await expectAnswer(own, ofStored);
  assert.equal(await own.locator('meta[property="og:title"]').getAttribute("content"), ofStored.headline);
  assert.equal(await own.getByAltText("QR code").isVisible(), false);
  await look(own, "claim-page");
  await enter(own.getByRole("link", { name: "other public claims about this pseudonym" }));
  await own.waitForURL(`/claims?subject=${subject}`);
});

test("a claim that was never submitted is verified on the device, even if it is pasted into the search box", async (t) => {
  const { page, requests } = await openLookUp(t);
  const ofUnsent = {
    headline: `bakery.test says that an event of the type bakery.test:cake.ordered happened on ${DATE}`,
    Signature: VERIFIED,
    Recorded: `${NO_RECORD} this claim, so nothing confirms its date.`,
    Key: /valid today/,
    Pseudonym: subject,
    Metadata: /secret unsent/,
  };
  await page.evaluate((text) => navigator.clipboard.writeText(text), `Here is my receipt:\n${unsent.content}\nThanks`);
  await page.getByRole("searchbox").press("ControlOrMeta+V");
  await expectAnswer(page, ofUnsent);
  await look(page, "claim-unsent");
  await page.getByRole("searchbox").fill(unsent.content.slice(0, -30));
  await page.keyboard.press("Enter");
  await see(page, "changed on the way");

  await page.getByLabel("Send only the fingerprint").check();
  requests.length = 0;
  await check(page, unsent, { headline: /^Someone claims/, Signature: /you chose to send only the fingerprint/ });
  assert.doesNotMatch(requests.join(), /bakery/);
  await enter(page.getByRole("button", { name: "Ask for the keys and verify" }));
  await page.locator("h2:focus").waitFor();
  await expectAnswer(page, ofUnsent);

  const answer = await fetch(`${site}/a/${unsent.id}`, { headers: { Accept: "text/html" } });
  assert.match(`${answer.status} ${await answer.text()}`, /^404 .*this server has no public record of this claim/s);
});

test("a forged copy gets none of the genuine claim's facts", async (t) => {
  const { page } = await openLookUp(t);
  const changed = ({ content }, from, to) => file("changed.json", content.replace(from, to));
  const ofForged = { headline: FORGED, Dated: null, Recorded: new RegExp(`^${NO_RECORD}`), Key: null, Metadata: null };
  await check(page, changed(stored, "567000", "567001"), ofForged); // JSON.parse reads both as the same number
  await look(page, "claim-forged");
  await check(page, changed(stored, "bakery.test", "shop.test"), ofForged);
  await check(page, changed(unsent, "cake", "fake"), ofForged);

  // A statement about the file does not replace the verdict on the claim.
  const praised = changed(stored, "completed", "refunded");
  agency("assert", praised.path, "--type", "ISSUED_BY");
  await check(page, praised, ofForged);
  await see(page, "northlight.test says this file is theirs");
});

test("keys that cannot be fetched are no verdict", async (t) => {
  const { page } = await openLookUp(t);
  const headline = /^Someone claims in the name of bakery.test that/;
  await page.route("**/domains/*/keys", (route) => route.abort());
  await check(page, unsent, { headline, Signature: /not responding\. This does not mean that it is forged/ });

  const unverified = { headline, caution: /only this server's word/ };
  await check(page, stored, unverified);
  await look(page, "claim-unverified");
  const own = await open(t, null);
  await own.route("**/domains/*/keys", (route) => route.fulfill({ json: { keys: [] } }));
  await own.goto(`/a/${stored.id}`);
  await expectAnswer(own, { ...unverified, Signature: /keys of bakery.test cannot be looked up now/ });
});

test("the search box neither invites nor sends a claim until the script runs", async (t) => {
  const invitation = (page) => page.getByText("You can also paste a signed claim").isVisible();
  for (const javaScriptEnabled of [false, true]) {
    const page = await open(t, null, { javaScriptEnabled });
    await page.route("**/js/lookup.js", (route) => route.abort());
    await page.goto("/");
    assert.equal(await invitation(page), false);
    for (const text of [unsent.content.trim(), unsent.content.trim().replaceAll("{", "")]) {
      await page.getByRole("searchbox").fill(text);
      await page.keyboard.press("Enter");
      assert.equal(await page.locator("#q:invalid").count(), 1);
      assert.equal(page.url(), `${site}/`);
    }
  }

  const address = `/?q=${encodeURIComponent(unsent.content)}`;
  const page = await open(t, address);
  await see(page, "This is a signed claim, and it was not checked");
  assert.equal(await invitation(page), true);
  const answer = await fetch(site + address, { redirect: "manual" });
  assert.match(`${answer.status} ${await answer.text()}`, /^400 .*this is a signed claim/s);
});

test("a claim's metadata is shown as text", async (t) => {
  const { page } = await openLookUp(t);
  await check(page, sign("<img src=x>\u202e"), { Metadata: /secret <img src=x>\\u202e/ });
});

test("an erased claim says so", async (t) => {
  const erased = submitted(sign("erased"));
  mir("proof", erased.id, "--out", "erased.html");
  mir("admin", "erase", erased.id, "--reason", "The customer asked");
  const { page, requests } = await openLookUp(t);
  await check(page, erased, { Signature: VERIFIED, Recorded: /^This server erased the claim with this ID on \d/ });
  await see(page, "This claim was erased");
  await look(page, "claim-erased");

  // The node no longer has the claim, so its proof must not give the domain away either.
  await page.getByLabel("Send only the fingerprint").check();
  requests.length = 0;
  await check(page, { path: erased.path.replace(/json$/, "html") }, { Signature: /you chose to send only/ });
  assert.doesNotMatch(requests.join(), /domains/);
  await enter(page.getByRole("button", { name: "Ask for the keys and verify" }));
  await unfold(page.locator(".result").first());
  await see(page, "current keys, which came from this server");
  await expectAnswer(page, { Signature: VERIFIED });

  const answer = await fetch(`${site}/a/${erased.id}?lang=de`, { headers: { Accept: "text/html" } });
  assert.match(`${answer.status} ${await answer.text()}`, /^410 .*diese Bescheinigung wurde gelöscht/s);
});

test("a claim of a stolen key counts only if it was logged before the theft", async (t) => {
  const domain = "robbed.test";
  const since = new Date().toISOString();
  const late = submitted(sign("late", { domain }));
  const unlogged = sign("unlogged", { domain });
  mir("key", "rotate", domain, "--key", `${domain}.pem`, "--out", "successor.pem");
  mir("cluster", "publish", domain, "--key", "successor.pem");
  mir("key", "compromised", domain, "--stolen", `${domain}.pem`, "--since", since, "--key", "successor.pem", "--yes");

  const { page } = await openLookUp(t);
  const headline = `Someone claims in the name of ${domain} that a transaction was completed on ${DATE}`;
  await check(page, early, { headline: /^robbed.test says/, Key: /reported as stolen since .* still counts/ });
  await check(page, unlogged, { headline, Signature: VERIFIED, Key: /reported as stolen since .* nothing shows/ });
  await check(page, late, { headline, Signature: VERIFIED, Key: /reported as stolen since .* logged after/ });
  await look(page, "claim-stolen");
  const own = await open(t, `/a/${late.id}`);
  assert.equal(await own.locator('meta[property="og:title"]').getAttribute("content"), headline);
});

test("the browser words a claim as the node does, in another language too", async (t) => {
  const { page } = await openLookUp(t, { ...phone, locale: "de" });
  const headline = "bakery.test sagt, dass am 2. März 2026 eine Transaktion abgeschlossen wurde";
  await check(page, stored, { headline });
  await check(page, sign("german"), { headline, Eingetragen: /^Dieser Server hat keinen öffentlichen Eintrag/ });
});
