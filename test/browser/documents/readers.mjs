// Gives a row's document to the page or to the command, and returns the answer in one form.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { files, newBrowser } from "../harness.mjs";

/**
 * @typedef {object} Answer
 * @property {string} text
 * @property {import("./table.mjs").Row["verdict"]} verdict
 */

const oneLine = (text) => text.replace(/\s+/g, " ");

/** Runs a program without blocking the relays, and returns what it prints, whatever its exit code is. */
export function run(program, args, variables) {
  const options = { cwd: files, env: { ...process.env, ...variables } };
  return new Promise((resolve) => execFile(program, args, options, (_, stdout, stderr) => resolve({ stdout, stderr })));
}

export const lookUp = (node, ...args) => run(process.env.PROGRAM, ["lookup", "--node", node, ...args]);

/** @returns {Answer} */
function answerIn({ stdout, stderr }) {
  const verdicts = { REJECT: "rejected", "NO VERDICT": "open", ACCEPT: "accepted" }; // the gravest first
  const gravest = Object.keys(verdicts).find((word) => new RegExp(`^${word} `, "m").test(stdout));
  return { text: oneLine(stdout + stderr), verdict: verdicts[gravest] ?? "none" };
}

export const askInPipe = async (node, row, name) => answerIn(await lookUp(node, "--", row.text ?? name));

/** Runs the command in a terminal, where its answer is shorter. */
export async function askInTerminal(node, row, name) {
  const command = 'exec "$PROGRAM" lookup --node "$NODE" -- "$GIVEN"';
  const variables = { NODE: node, GIVEN: row.text ?? name, NO_COLOR: "1", SHELL: "/bin/sh" };
  return answerIn(await run("script", ["--quiet", "--command", command, "/dev/null"], variables));
}

export const browser = await newBrowser({ permissions: ["clipboard-read", "clipboard-write"] });
const page = await browser.newPage();

/** Sends the event of a drop. */
function drop({ text, name, content }) {
  const dataTransfer = new DataTransfer();
  if (text) dataTransfer.setData("text/plain", text);
  else dataTransfer.items.add(new File([content], name));
  document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
}

/** Does what a phone does when its owner shares a text to the installed page. */
function share(text) {
  const form = Object.assign(document.createElement("form"), { action: "/shared", method: "POST" });
  form.append(Object.assign(document.createElement("textarea"), { name: "text", value: text }));
  document.body.appendChild(form).submit();
}

async function giveToPage({ file, text, by }, name) {
  if (by === "drop") {
    await page.evaluate(drop, { text, name, content: file });
  } else if (by === "type") {
    await page.getByRole("searchbox").fill(text);
    await page.keyboard.press("Enter");
  } else if (by === "share") {
    await page.locator("link[rel=manifest]").waitFor({ state: "attached" });
    await page.evaluate(share, text);
  } else if (text) {
    await page.evaluate((copied) => navigator.clipboard.writeText(copied), text);
    await page.getByRole("searchbox").press("ControlOrMeta+V");
  } else {
    await page.locator("#files").setInputFiles(join(files, name));
  }
}

function verdictOf(shown) {
  const has = (selector) => shown.querySelector(selector) !== null;
  let verdict = "none";
  if (has("[data-outcome=passed]")) verdict = "accepted";
  if (has("[data-outcome=unknown]") || has("[data-signature]")) verdict = "open";
  if (has(".genuine")) verdict = "accepted";
  if (has("[data-rejected]")) verdict = "rejected";
  return verdict;
}

/** @returns {Promise<Answer>} */
export async function askPage(node, row, name) {
  if (page.url() !== `${node}/`) await page.goto(`${node}/`);
  await page.locator("#results").evaluate((results) => results.replaceChildren());
  await giveToPage(row, name);
  // A search leads to the claim's or the file's own page, or else to an explanation.
  const ownPage = "main:has(> [data-signature], > .reading:not([data-claim]))";
  const shown = page.locator(`.result:not(:has(> div.quiet)), ${ownPage}, section.answer`);
  return { text: oneLine(await shown.innerText()), verdict: await shown.evaluate(verdictOf) };
}
