// An editor hears when a denial has reached no other node. The journeys share their nodes, so the node's
// answer is played here; test/federation has the real outage.
import { test } from "node:test";
import { look, see } from "../harness.mjs";
import { arrive, choose, file, hostile, makeIssuer, makeKey, showsAsText, signAs } from "./steps.mjs";

test("an editor is warned until another node has the denial", async (t) => {
  const page = await arrive(t, "/sign", "desk@island.example");
  await makeIssuer(page, "The Island Post");
  await makeKey(page, "Ed");
  const json = { state: "unpublished", reasons: [`node2.test says about node1.test: “${hostile}”.`] };
  await page.route("**/log/publication", (route) => route.fulfill({ json }));
  await choose(page, "Choose files", file("island fake.jpg"));
  await signAs(page, "NOT_ISSUED_BY");
  await see(page, "no other server has confirmed receiving it");
  await showsAsText(page);
  await look(page, "sign-unpublished");

  await page.unroute("**/log/publication");
  await choose(page, "Choose files", file("another island fake.jpg"));
  await signAs(page, "NOT_ISSUED_BY");
  await page.locator("#unpublished").waitFor({ state: "detached" });
});
