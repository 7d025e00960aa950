import { test } from "node:test";
import { enter, look, mir, see } from "../harness.mjs";
import { open } from "./records.mjs";

test("the status page follows while nodes die and come back", async (t) => {
  const page = await open(t, "/");
  await enter(page.getByRole("link", { name: "Status" }));
  await see(page, "in sync with every peer");
  await page.locator(".tiles").getByText("mirnode/").nth(1).waitFor();
  mir("cluster", "kill", "node3");
  await page.getByRole("heading", { name: "node3.test no contact" }).waitFor();
  await see(page, "in sync with 1 of 2 peers");
  await enter(page.getByLabel("Update automatically"), "Space");
  mir("cluster", "start", "node3");
  await look(page, "status");
  await enter(page.getByLabel("Update automatically"), "Space");
  await see(page, "in sync with every peer");
  mir("cluster", "kill", "node1");
  await see(page, "This node is not responding");
  mir("cluster", "start", "node1");
  await see(page, "in sync with every peer");
});
