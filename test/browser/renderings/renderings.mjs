// The columns of the table: everything that is made from an answer.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import readQR from "jsqr";
import sharp from "sharp";
import { oneLine } from "../answers/readers.mjs";
import { files, newBrowser } from "../harness.mjs";
import { hashOf } from "./states.mjs";

export const page = await (await newBrowser()).newPage();

/** Runs the program with a standard input, whatever its exit code is, and returns both of its streams. */
function commandWith(input, node, ...args) {
  const { stdout, stderr } = spawnSync(process.env.PROGRAM, [...args, "--node", node], {
    cwd: files,
    encoding: "utf8",
    input,
  });
  return oneLine(`${stdout} ${stderr}`);
}

export const command = (node, ...args) => commandWith("", node, ...args);

/** Breaks a text's line within its link's first match, as a mail program may. */
const wrapped = (text) => text.replace(/like=.{20}/, "$&\n");

/** Returns the path and the query of a link, since a mirror's links lead to a public node. */
const pathOf = (link) => link.replace(/^https?:\/\/[^/]+/, "");

/**
 * Returns the answer on the page. Its cautions are the marked ones, and its details are all else that could change
 * what a reader concludes. What the page's script appends about the reader's own device is neither.
 */
async function shownAnswer() {
  await page.locator(".reading .headline").first().waitFor();
  return page.evaluate(() => {
    const textsOf = (selector) =>
      [...document.querySelectorAll(selector)].map((e) => e.textContent.replace(/\s+/g, " ").trim());
    return {
      lead: textsOf(".reading h2")[0],
      cautions: textsOf(".outdated, .reading > .caution, .headline .caution:not(.caveat ~ *)"),
      details: textsOf(".reading > .linked, .headline :is(.method, .says, .caveat)"),
      text: textsOf("main")[0],
      shared: document.querySelector("[data-share]").dataset.share,
      proof: document.querySelector(".actions a[href^='/proof/']")?.getAttribute("href"),
    };
  });
}

export async function opened(node, link) {
  await page.goto(node + pathOf(link));
  return shownAnswer();
}

export async function chosen(node, file) {
  await page.goto(node);
  await page.locator("#files").setInputFiles(join(files, file));
  return shownAnswer();
}

/** Saves a proof from a node, and returns its file's name. */
export async function saved(node, path) {
  assert(path, "the page offers no proof");
  const answer = await fetch(node + path);
  assert(answer.ok, `GET ${path} gives ${answer.status}, want a proof`);
  const name = `${randomUUID()}.html`;
  writeFileSync(join(files, name), await answer.text());
  return name;
}

export async function openedProof(name) {
  await page.goto(pathToFileURL(join(files, name)).href);
  await page.locator("body[data-outcome=passed]").waitFor({ state: "attached" });
  return oneLine(await page.locator("main").innerText());
}

function proofByCommand(node, argument) {
  const name = `${randomUUID()}.html`;
  assert.match(command(node, "proof", argument, "--out", name), new RegExp(`^${name}`));
  return openedProof(name);
}

const meta = (name) => page.locator(`meta[property="og:${name}"]`).getAttribute("content");
const bytesAt = async (address) => Buffer.from(await (await fetch(address)).arrayBuffer());

/** Returns the text of a library's answer. */
const textOf = ({ sentences, caveat }) =>
  oneLine([...sentences.flatMap(({ text, cautions = [] }) => [text, ...cautions]), caveat].join(" "));

const sentence = (parts = []) => parts.map((part) => part.text).join("");

/**
 * Each rendering says which question it can ask, and returns its text. The questions are that of the reader's file,
 * of the link that the reader has opened, of the link that they share, and of the bare hash. `hides` matches
 * the caution with which a rendering may show less than the page. `refuses` matches a library's error for a file that
 * cannot be searched for. `onlyFiles` marks those that take no claim, and `onlyHashes` those that take no link to a
 * statement.
 */
export const renderings = [
  {
    name: "the meta tags",
    asks: "opened",
    hides: /^Check whether your copy matches/,
    async text({ node, link }) {
      await page.goto(node + link);
      return oneLine(`${await meta("title")} ${await meta("description")}`);
    },
  },
  {
    // Nothing here reads a picture, so the cell checks that it is made from the same question as the meta tags.
    name: "the preview",
    asks: "opened",
    async text({ node, link }) {
      const { text } = await opened(node, link);
      const picture = await bytesAt(node + pathOf(await meta("image")));
      const [path, query = ""] = link.split("?");
      assert(picture.equals(await bytesAt(`${node}${path}/preview.png?${query}`)), "it is of another question");
      return text;
    },
  },
  { name: "the shared link", asks: "own", text: async ({ node, shared }) => (await opened(node, shared)).text },
  {
    name: "the pasted link",
    asks: "opened",
    async text({ node, link }) {
      await page.goto(node);
      await page.locator("#q").fill(wrapped(`Have you seen https://elsewhere.test${link}.`));
      await page.locator("#q").press("Enter");
      return (await shownAnswer()).text;
    },
  },
  {
    name: "the QR code",
    asks: "shared",
    async text({ node, shared }) {
      await opened(node, shared);
      const svg = await bytesAt(node + (await page.locator("img[src*='qr.svg']").getAttribute("src")));
      const pixels = await sharp(svg, { density: 600 }).resize(600).ensureAlpha().raw().toBuffer();
      return (await opened(node, readQR(pixels, 600, 600).data)).text;
    },
  },
  { name: "the opened proof", asks: "shared", text: async ({ node, proof }) => openedProof(await saved(node, proof)) },
  {
    name: "the proof on a page",
    asks: "shared",
    text: async ({ node, proof }) => (await chosen(node, await saved(node, proof))).text,
  },
  {
    name: "mir lookup with the proof",
    asks: "shared",
    text: async ({ node, proof }) => command(node, "lookup", await saved(node, proof)),
  },
  {
    name: "mir assertion verify with the proof",
    asks: "shared",
    hides: /more may have been said. To see the current record|to ask a node, run|that a browser shows the same/,
    text: async ({ node, proof }) =>
      command(process.env.SITE, "assertion", "verify", await saved(node, proof), "--network", "development"),
  },
  {
    name: "mir proof with the file",
    asks: "sharedFile",
    onlyFiles: true,
    text: ({ node, file }) => proofByCommand(node, file),
  },
  { name: "mir proof with the link", asks: "opened", text: ({ node, link }) => proofByCommand(node, node + link) },
  { name: "mir lookup with the file", asks: "file", text: ({ node, file }) => command(node, "lookup", file) },
  { name: "mir lookup with the link", asks: "opened", text: ({ node, link }) => command(node, "lookup", node + link) },
  {
    name: "mir lookup with a wrapped message",
    asks: "opened",
    text: ({ node, link }) => command(node, "lookup", wrapped(`Look at ${node}${link} soon`)),
  },
  {
    name: "mir lookup with the link as its input",
    asks: "opened",
    onlyFiles: true,
    onlyHashes: true,
    text: ({ node, link }) => commandWith(`${node}${link}\n`, node, "lookup", "-"),
  },
  {
    name: "the Go library",
    refuses: /the file has no content code/,
    asks: "file",
    onlyFiles: true,
    text({ node, file }) {
      const env = { ...process.env, SITE: node, GO_QUESTION: join(files, file) };
      const { stdout, stderr } = spawnSync(process.env.GO_READER, { encoding: "utf8", env });
      return stderr || textOf(JSON.parse(stdout));
    },
  },
  {
    name: "the JavaScript library",
    asks: "file",
    onlyFiles: true,
    refuses: /^TypeError/,
    async text({ node, file }) {
      await page.goto(node);
      const check = async (base64) => {
        const { Reader } = await import("/js/reader.js");
        const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
        return new Reader(location.origin, { timeout: 60_000, keys: () => "" }).check(bytes).catch(String);
      };
      const answer = await page.evaluate(check, readFileSync(join(files, file)).toString("base64"));
      return typeof answer === "string" ? answer : textOf(answer);
    },
  },
  {
    name: "the badge",
    asks: "hash",
    onlyFiles: true,
    async text({ node, file }) {
      const hash = hashOf(file);
      const request = { method: "POST", headers: { "Content-Type": "application/json" } };
      const answer = await fetch(`${node}/assertions/states`, { ...request, body: JSON.stringify({ hashes: [hash] }) });
      const { headline, cautions, additions, caveat, others = "" } = (await answer.json()).results[hash];
      const sentences = [{ says: headline, cautions }, ...(additions ?? [])].flatMap((s) => [
        s.says,
        ...(s.cautions ?? []),
      ]);
      return oneLine(`${sentences.map(sentence).join(" ")} ${caveat} ${others}`);
    },
  },
];

/** Returns a state with the page's answer to each question, and with the links that its renderings start from. */
export async function askedOnThePage(state) {
  await state.settled?.();
  const file = await chosen(state.node, state.file);
  const own = state.link ? await opened(state.node, state.link) : file;
  const shared = pathOf(own.shared);
  const link = state.link ?? shared;
  const answers = { file, own, shared: await opened(state.node, shared), opened: await opened(state.node, link) };
  if (!state.claim) answers.hash = await opened(state.node, `/a/${hashOf(state.file)}`);
  answers.sharedFile = await opened(state.node, file.shared);
  return { ...state, answers, link, shared, proof: own.proof };
}
