import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { enter, look, mir, see } from "../harness.mjs";
import { addRecords, arrive, choose, comeBack, connectDomain, copy, file, follow, loading, makeIssuer, pick, push, save, type } from "./steps.mjs";

const orders = Array.from({ length: 100 }, (_, i) => `${4700 + i};16.02.2026 ${i % 24}:30:12;"M\xfcller; A.";49,00\r\n`);

test("a shop from sign-up to its events, and a customer who sees who asked", async (t) => {
  const began = Date.now(), page = await arrive(t, "/portal", "owner@boots.example"), sent = [];
  page.on("request", (request) => sent.push(request.postData()));
  await enter(page.getByLabel("Sign photos"), "ArrowDown");
  await makeIssuer(page, "Boots & Sons");
  await connectDomain(page, "boots.test");
  await see(page, "Private (recommended)");
  await push(page, "Show the second record");
  addRecords("boots.test", [`${await copy(page, "Name")}=${await copy(page, "Value")}`]);
  await see(page, "New events are private");
  await page.waitForURL(/unchecked/);
  await comeBack(page);
  await see(page, "You can send events");
  const list = file("orders.csv", Buffer.from(`Bestellungen;;;\r\nKunde;Bezahlt am;Name;Betrag\r\n${orders.join("")}Summe;;;4900,00\r\n`, "latin1"));
  await choose(page, "Choose a CSV", list);
  await pick(page, "User ID column", "Kunde");
  await pick(page, /^Time column/, "Bez");
  await pick(page, "Event type column", "All rows: transaction.co");
  await pick(page, /^Time zone/, "Europe/Ber");
  await see(page, "2026-02-15T23:30:12Z");
  const top = async (shown) => (await shown.boundingBox()).y;
  const reason = await top(page.locator("#refused li", { hasText: "is a total" }));
  assert(reason < await top(page.getByRole("button", { name: "Send the list" })), "the reason is below the button");
  await push(page, "Send the list");
  await page.locator("#claims li").nth(99).waitFor();
  await see(page, /100 new, 0 already recorded, 1 left out.$/);
  t.diagnostic(`${Math.round((Date.now() - began) / 1000)} s from sign-up to 100 events`);
  assert(!sent.join().includes("49,00"), "another column was sent");
  await see(page, "Lines (1): 103");
  await look(page, "portal-events");

  const sendList = async (content, outcome) => {
    await choose(page, "Choose a CSV", file("list.csv", `userExternalId,eventType,occurredAt\n${content}`));
    await push(page, "Send the list");
    await see(page, outcome);
  };
  await sendList("4700,transaction.completed,2026-02-15 23:30 +00:00\n4701,transaction.completed,2026-02-16 00:30 +00:00\n", "0 new, 2 already recorded");
  const numbered = (...ids) => file("numbered.csv", `Order ID,user,type,time\n${ids.map((id) => `${id},4700,transaction.completed,2026-02-15T23:30:12Z\n`).join("")}`);
  await choose(page, "Choose a CSV", numbered("A-1", "A-2"));
  await see(page, "but another value in “Order ID”");
  await pick(page, "Column with the order number", "Order ID");
  await see(page, "Ready to send: 2.");
  await look(page, "portal-event-ids");
  await choose(page, "Choose a CSV", numbered("A-1"));
  await see(page, "Rows in numbered.csv: 1.");
  await pick(page, "Column with the order number", "Order ID");
  await push(page, "Send the list");
  await see(page, "0 new, 1 already recorded");
  assert(sent.join().includes('"eventExternalId":"A-1"'), "the ID was not sent");
  const runNamed = (name) => page.locator("#runs li", { hasText: name });
  const wrong = Array.from({ length: 2050 }, (_, i) => `${5000 + i},transaction.refunded,2026-02-17T09:00:01Z\n`).join("");
  const wrongName = "Rückerstattungen_export_2026-02-17T09-00-00_all_stores_and_channels_final.csv";
  await choose(page, "Choose a CSV", file(wrongName, `userExternalId,eventType,occurredAt\n${wrong}`));
  // The connection is cut at the second request, and then at the third request of the retry.
  for (const [passing, stored] of [[1, /1,?000 private events/], [2, /2,?000 private events/]]) {
    let requests = 0;
    await page.route("**/events?receipts=false", (route) => requests++ < passing ? route.continue() : route.abort());
    await push(page, "Send the list");
    await see(runNamed(wrongName), stored);
    await see(page, "Stopped:");
    await page.unrouteAll();
  }
  assert.equal(await runNamed(wrongName).count(), 1, "the retry has not continued its run");
  await push(page, `Undo “${wrongName}”`);
  await see(page.getByRole("dialog"), /^2,?000 private events · .* by you\. The events of this run will be removed/);
  await look(page, "portal-undo");
  await push(page, "Yes, continue");
  await see(page, /Events removed: 2,?000\./);
  await see(runNamed(wrongName), "Undone");
  assert.equal(await page.locator("#claims li", { hasText: "transaction.refunded" }).count(), 0);
  assert.equal(await page.locator("#claims li", { hasText: "transaction.completed" }).count(), 100, "the good list");
  assert.equal(await page.getByLabel(/^Time zone/).inputValue(), "", "the zone of the list that was undone");
  await look(page, "portal-undone");
  await choose(page, "Choose a CSV", list);
  await see(page.locator("#preview"), "orders.csv");
  assert.equal(await page.getByLabel(/^Time zone/).inputValue(), "Europe/Berlin", "the zone of another export");
  await pick(page, "Event type column", "All rows: transaction.co");
  await pick(page, /^Time zone/, "Europe/Ber");
  await push(page, "Send the list");
  await see(page, "0 new, 100 already recorded");

  const head = "userExternalId,eventType,occurredAt\n", row = "4700,transaction.completed,2026-02-15T23:30:12Z\n";
  for (const [content, outcome] of [
    [Buffer.from(`\ufeff${(head + row).replaceAll(",", "\t")}`, "utf16le"), "0 new, 1 already recorded, 0 left out."],
    [`\ufeffsep=,\r${head.trim()}\r"4700", transaction.completed,"February 16, 2026 12:30:12 AM +01"\r`, "0 new, 1 already recorded, 0 left out."],
    [head + row + row, "An earlier row is the same"], [head + row.replace("4700", "NULL"), "for a missing value"],
    [head + row.replace("4700", "'4700"), "a quotation mark, a formula"], [`${head}"${row}`, "A quotation mark is not closed"],
    [head + row.replace("02-15", "02-30"), "The time does not exist"],
    [head + row.replace("4700", "Mu\u0308"), "accents that are stored separately"], [`${head}1,account.created,2025-10-26 02:30\n`, "occurred twice"],
  ]) {
    await choose(page, "Choose a CSV", file("list.csv", content));
    await push(page, "Send the list");
    await see(page, /0 new.*left out.$/);
    await see(page, outcome);
  }
  for (const [content, outcome] of [[row + row, "names its columns"], ["PK\x03\x04\0", "not CSV"]]) {
    await choose(page, "Choose a CSV", file("list.csv", content));
    await see(page, outcome);
  }
  await page.reload();
  await choose(page, "Choose a CSV", list);
  await page.locator("#list").waitFor(); // the file is read
  assert.equal(await page.getByLabel(/^Time zone/).inputValue(), "Europe/Berlin");
  await choose(page, "Choose a CSV", file("list.csv", "Order Status,Time,User\nCancelled,02/03/2026 9:30,9\nPaid,02/04/2026 0:30:12,NA"));
  await pick(page, "Event type column", "All rows: transaction.co");
  assert.deepEqual(await page.locator("#list :invalid").evaluateAll((all) => all.map((e) => e.name)), ["value", "order", "whole"]);
  await pick(page, "has the value", "Paid");
  await pick(page, "03/04/2026 means", "March");
  await see(page, "usually mean that there is no customer");
  await enter(page.getByLabel("IDs such as NA"), "Space");
  await see(page, "NA  transaction.completed  2026-02-03T23:30:12Z");
  await choose(page, "Choose a CSV", file("paypal.csv", "Date,Time,TimeZone,Type,Status,Transaction ID,From Email Address\n" +
    "02/16/2026,00:30:12,CET,Website Payment,Completed,1A,4700\n02/03/2026,09:30:00,CET,Payment Refund,Completed,2B,9"));
  await see(page, "an export from PayPal");
  await pick(page, "Event type column", "All rows: transaction.co");
  await pick(page, "has the value", "Completed");
  await pick(page, "Only send rows in which Type", "Website");
  await enter(page.getByLabel("The last line"), "Space");
  await push(page, "Send the list");
  await see(page, "0 new, 1 already recorded, 0 left out.");
  await choose(page, "Choose a CSV", file("groups.csv", "User,Time,Laji,Total,Cancelled at\n4700,1771198212,Myynti,5.00,\n" +
    "4701,1771201812,Myynti,5.00,2026-02-17 10:00\n8,1771198212,Hyvitys,5.00,\n9,1771198212,Myynti,-5.00,\n4702,1771205412,Myynti,5.00,\n"));
  await pick(page, "Event type column", "All rows: transaction.co");
  await see(page, "The amount in “Total” is negative");
  await see(page, "The column “Cancelled at” marks the row");
  await enter(page.getByLabel("“Hyvitys” (1)"), "Space");
  await see(page, "Ready to send: 2. Filtered out: 1. Left out: 2.");
  await look(page, "portal-event-groups");
  await enter(page.getByLabel("whatever “Cancelled at” says"), "Space");
  await push(page, "Send the list");
  await see(page, "0 new, 3 already recorded, 1 left out.");

  // The time is that of the first press, however long the page has been open and however often it is pressed.
  const times = [];
  await page.route("**/events", (route) => (times.push(route.request().postDataJSON().occurredAt), route.abort()));
  const pressLater = async (hours) => {
    await page.evaluate((by) => {
      window.RealDate ??= Date;
      window.Date = by === 0 ? RealDate : class extends RealDate {
        static now() { return RealDate.now() + by * 3_600_000; }
        constructor(...given) { super(...(given.length > 0 ? given : [RealDate.now() + by * 3_600_000])); }
      };
    }, hours);
    await push(page, "Send the event");
    await see(page, "The server did not answer");
  };
  await type(page, "User ID in your system", "4711");
  await type(page, /^Event type *$/, "account.verified");
  for (const hours of [2, 4, 0]) await pressLater(hours);
  await page.unrouteAll();
  assert(new Set(times).size === 1 && Date.parse(times[0]) > began + 3_600_000, `the times are ${times}`);

  await type(page, "User ID in your system", "NULL");
  await type(page, /^Event type *$/, "account.verifed");
  await push(page, "Send the event");
  await see(page, "“User ID in your system” is a placeholder for a missing value. Send the user's ID");
  await type(page, "User ID in your system", "4711 ");
  await push(page, "Send the event");
  await see(page, "“Event type” is not known. Did you mean account.verified?");
  await type(page, /^Event type *$/, "account.verified");
  const when = page.getByLabel("Date and time"), now = await when.inputValue();
  await when.fill("2099-01-01T10:00:01");
  await push(page, "Send the event");
  await see(page, /^“Date and time \(local\)” is in the future\. Enter when the event happened[^Z]*$/);
  await look(page, "portal-event-refused");
  await when.fill(now);
  await push(page, "Send the event");
  await page.locator("#claims li", { hasText: "account.verified" }).waitFor();
  await see(runNamed("One event from the portal"), "1 private event ·");
  const saltOf = ({ path }) => JSON.parse(readFileSync(path, "utf8")).salt;
  const salt = saltOf(await save(page, "event.json", page.getByRole("button", { name: "Save with receipt" }).first()));
  assert.match(salt, /^[0-9a-f]{64}$/);
  const secret = await save(page, "secret.txt", page.getByRole("button", { name: "Save the secret" }));
  const subject = mir("subject", "--domain", "boots.test", "--user", "4711", "--secret-file", secret.path);

  // Later runs push the first list off the page, and it can still be reached.
  await page.evaluate(async () => {
    for (let i = 0; i < 4; i++) {
      const event = { userExternalId: `backend-${i}`, eventType: "account.created", occurredAt: new Date() };
      const headers = { "Content-Type": "application/json", "X-Issuer": document.querySelector("main").dataset.issuer, "Mir-Run": `job ${i}` };
      await fetch("/events", { method: "POST", headers, body: JSON.stringify(event) });
    }
  });
  await page.reload();
  await follow(page, "Show older entries");
  await see(runNamed("orders.csv"), "100 private events");

  await follow(page, "API keys");
  await see(page, "There is nothing here yet");
  await type(page, "Label", "server");
  await push(page, "Create the API key");
  await see(page, "Choose at least one permission");
  await enter(page.getByLabel("Look up histories"), "Space");
  await push(page, "Create the API key");
  const apiKey = await copy(page, "API key"), shop = ["--subject", subject, "--api-key-file", file("server.key", apiKey).path];
  await push(page, "I have copied it");
  await see(page, "Not used yet");
  assert(!(await page.content()).includes(apiKey));
  await look(page, "portal-api-keys");

  await follow(page, "Customers");
  assert.equal(await page.getByRole("link", { name: "Sign files" }).count(), 0, "a shop is shown a newsroom's tabs");
  const cells = (table) => page.locator(`${table} td`).allInnerTexts();
  assert.deepEqual(await cells("#totals"), ["transaction.completed", "100", "100", "account.created", "4", "4", "account.verified", "1", "1"]);
  const listed = mir("events", "list", "--all", "--type", "transaction.completed", "--api-key-file", "server.key");
  assert.equal(listed.match(/transaction\.completed/g).length, 100, "the command under partial totals counts wrongly");
  await type(page, "User ID in your system", "<b>nobody");
  await push(page, "Look up");
  await see(page, "There are no events for the customer <b>nobody.");
  await type(page, "User ID in your system", "4711");
  await push(page, "Look up");
  await see(page, "The customer 4711 has 2 events");
  assert.deepEqual(await cells("#history"), ["account.verified", "boots.test", "1", "transaction.completed", "boots.test", "1"]);
  await push(page, "Create a link code");
  const code = await copy(page, "Link code");
  await look(page, "portal-customers");

  const customer = await arrive(t, "/account", "customer@example.org");
  const device = await customer.context().newCDPSession(customer);
  await device.send("Emulation.setTimezoneOverride", { timezoneId: "Europe/Berlin" });
  await type(customer, "Link code", code);
  await loading(customer, () => push(customer, "Continue"));
  await loading(customer, () => push(customer, "Link without sharing"));
  await see(customer, "1 account verification");
  await see(customer, "1 completed transaction");
  await enter(customer.getByText("Your latest private events"));
  assert.equal(saltOf(await save(customer, "mine.json", customer.getByRole("link", { name: /^account.verified/ }))), salt);
  await see(customer, /From 16 February 2026 to .* \(UTC\)/);
  await see(customer, "16 February 2026, 10:30 UTC");
  mir("history", ...shop);
  await customer.reload();
  const askedAt = await customer.locator("#asked time").first().innerText();
  await follow(customer, "See who asked about you");
  assert.equal(await customer.locator("main time").first().innerText(), askedAt);
  await see(customer, "boots.test (“Boots & Sons”) received the counts of your events");
  await loading(customer, () => customer.getByRole("link", { name: "Deutsch" }).click());
  await see(customer, "hat die Anzahl Ihrer Ereignisse bei boots.test erhalten");
  await look(customer, "queries-de");
  await customer.goto("/account");
  await push(customer, "Zusammenfassung teilen für boots.test");
  await see(customer, "Sie teilen jetzt eine Zusammenfassung");
  await see(customer, "Nicht mehr teilen");
  await look(customer, "account-de");
  await push(customer, "Trennen: boots.test");
  await see(customer, "einen neuen Code von boots.test");
  await look(customer, "account-unlink-de");
  for (const language of ["ar", "es", "fr", "pt"]) {
    await customer.goto(`/account?lang=${language}`);
    await look(customer, `account-${language}`);
  }

  await follow(page, "Events");
  await type(page, "ID of the user to erase", "4711 ");
  await push(page, "Erase the events");
  await push(page, "Yes, continue");
  await see(page, "“ID of the user to erase” has white space around it.");
  await type(page, "ID of the user to erase", "04711");
  await push(page, "Erase the events");
  await push(page, "Yes, continue");
  await see(page, /^This server found no events for the ID “04711”\. Is it written exactly as in your events.*will be refused\.$/);
  await type(page, "ID of the user to erase", "4711");
  await push(page, "Erase the events");
  await page.getByRole("dialog").getByText("the user “4711”").waitFor();
  await look(page, "portal-erase");
  await push(page, "Cancel");
  await page.locator("[aria-busy=true]").waitFor({ state: "detached" });
  assert.equal(await page.locator("#claims li", { hasText: "account.verified" }).count(), 1);
  await push(page, "Erase the events");
  await push(page, "Yes, continue");
  await see(page, "Private events erased: 2.");
  assert.equal(await page.locator("#claims li", { hasText: "account.verified" }).count(), 0);
  await sendList("4711,transaction.completed,2026-01-01T09:00:01Z\n", "because their customer has");

  await page.getByText("Change this for future events").press("Enter");
  await enter(page.getByLabel("Private (recommended)"), "ArrowDown");
  await push(page, "Save the choice");
  await see(page, "New events are public.");
  await type(page, "User ID in your system", "4900");
  await type(page, /^Event type *$/, "account.verified");
  await type(page, "ID of the user to erase", "4900");
  await page.getByLabel("Date and time").fill("2026-02-16T10:00:01");
  await push(page, "Send the event");
  await page.locator("#claims li", { hasText: "account.verified" }).waitFor();
  await push(page, "Erase the events");
  await push(page, "Yes, continue");
  const published = await page.getByText("The request is published. To check on it later").innerText();
  const progress = await page.context().newPage();
  await progress.goto(published.match(/http\S+$/)[0]);
  await see(progress, '"erased":1');
  await progress.close();
  assert.match(mir(...published.match(/“mir (?<command>[^”]+)”/).groups.command.split(" ")), /node1\.test/);
  await look(page, "portal-erased");
  await page.locator("#erased li", { hasText: "node1.test has applied the request. Events erased: 1." }).waitFor();

  await follow(page, "API keys");
  await push(page, "Replace server");
  await push(page, "Yes, continue");
  await push(page, "I have copied it");
  await see(page, /· Expires/);
  await push(page, "Revoke server");
  await push(page, "Yes, continue");
  await see(page, "Revoked.");
  assert.throws(() => mir("history", ...shop), /API key/);

  await follow(page, "Webhooks");
  await type(page, "HTTPS address", `${process.env.RECEIVER}/gone`);
  await push(page, "Add the webhook");
  await push(page, "I have copied it");
  await push(page, "Send a test");
  await see(page, /The test event has not arrived at \S+gone: it answered 410 Gone/);
  await see(page, "No events have been sent since");
  await push(page, "Send a test");
  await see(page, "No webhook is enabled");
  await type(page, "HTTPS address", process.env.RECEIVER);
  await push(page, "Add the webhook");
  assert.match(await copy(page, "Webhook secret"), /^whsec_/);
  await push(page, "I have copied it");
  await push(page, "Send a test");
  await see(page, `The test event arrived at ${process.env.RECEIVER}.`);
  await look(page, "portal-webhooks");
  await follow(page, "Usage and limits");
  await page.locator("li", { hasText: /Events, this month\s*2,?106/ }).waitFor();
  await look(page, "portal-usage");
  await follow(page, "Audit log");
  await page.locator("li", { hasText: "owner@boots.example added the webhook https://boots.test" }).first().waitFor();
  await look(page, "portal-audit");
  assert.match(readFileSync((await save(page, "audit.csv", page.getByRole("link", { name: "Download all" }))).path, "utf8"), /POST \/events/);
});
