import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { enter, look, see, site, tabTo } from "../harness.mjs";
import { disputed, open, photo, replaced, strange, unknown } from "./records.mjs";

const script = `${site}/js/mir-badge-overlay.js`;
const layouts = `div { position: relative; width: 270px } .scaled { scale: .6 } .cropped { height: 80px; overflow: hidden }
  .raised img { position: relative; z-index: 2 } .covered .cover { position: absolute; left: 0 }`;
const image = (attributes) => `<img src="/photo" width="270" height="180" alt="A harbour" ${attributes}>`;

/** Opens a newspaper's page, of another origin and with a strict policy. Its look-ups are held until release. */
async function newspaper(t, body, connect = "") {
  const server = createServer((request, answer) => {
    answer.setHeader("Content-Security-Policy", `default-src 'none'; img-src 'self'; style-src 'self'; script-src ${site}; ` +
      `connect-src ${site} ${connect}; require-trusted-types-for 'script'`);
    const [type, text] = { "/photo": ["image/svg+xml", photo.content], "/small": ["image/svg+xml", `${photo.content} `], "/style": ["text/css", "img + p { margin: 50px } button { display: none }" + layouts] }[request.url] ??
      ["text/html", `<!doctype html><html lang="en"><title>News</title><link rel="stylesheet" href="/style"><script src="${script}"></script><main><h1>News</h1>${body}</main>`];
    answer.setHeader("Content-Type", type).end(text);
  }).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  const page = await open(t), asked = [];
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route("**/assertions/states?*", (route) => (asked.push(route.request().postDataJSON().hashes), released.then(() => route.continue())));
  await page.goto(`http://127.0.0.1:${server.address().port}/`);
  return { page, asked, release };
}

test("badges stand on a page of another origin", async (t) => {
  const size = gzipSync(await (await fetch(script)).arrayBuffer()).length;
  t.diagnostic(`the badge has ${size} bytes gzipped`);
  assert(size <= 8000);
  const { page, asked, release } = await newspaper(t,
    image(`data-mir-badge="${photo.hash}" data-mir-position="top-left" data-mir-size="36" data-mir-opacity="0.8"`) + "<p>A caption</p>" +
    `<a href="/away"><video width="270" height="180" data-mir-badge="${disputed.hash}"></video>More</a>` +
    image(`data-mir-badge="${unknown.hash}"`) + image('data-mir-badge="YOUR_HASH_HERE"'));
  const layout = () => page.locator("main > :not(mir-badge)").evaluateAll((all) => JSON.stringify(all.map((e) => e.getBoundingClientRect())));
  const before = await layout();
  release();
  const [theirs, conflict] = [/is theirs(?!.*disputes)/, "disputes"].map((name) => page.getByRole("button", { name }));
  const [picture, video] = [await page.locator("img").first().boundingBox(), await page.locator("video").boundingBox()];
  const near = (box, x, y, width) => assert(Math.hypot(box.x - x, box.y - y, box.width - width) < 1, JSON.stringify(box));
  near(await theirs.boundingBox(), picture.x + 8, picture.y + 8, 36);
  near(await conflict.boundingBox(), video.x + 270 - 56, video.y + 180 - 56, 48);
  assert.equal(await layout(), before);
  assert.equal(await page.locator("mir-badge").count(), 2);
  assert.deepEqual(asked, [[photo.hash, disputed.hash, unknown.hash]]);
  const style = (badge, name) => badge.evaluate((e, name) => getComputedStyle(e)[name], name);
  assert.equal(await style(theirs, "opacity"), "0.8");
  for (const name of ["backgroundColor", "borderRadius"]) assert.notEqual(await style(theirs, name), await style(conflict, name));

  await enter(conflict);
  assert.equal(await page.getByRole("dialog").getByRole("link").getAttribute("href"), `${site}/a/${disputed.hash}`);
  await enter(page.getByRole("button", { name: "Close" }));
  await page.locator("img").first().evaluate((old, hash) => {
    const later = old.cloneNode();
    later.dataset.mirBadge = hash;
    old.replaceWith(later);
  }, strange.hash);
  await enter(page.getByRole("button", { name: "is not theirs" }));
  assert.doesNotMatch(await page.getByRole("dialog").textContent(), /WWW/); // the stranger's name, context and scope
  assert.equal(await page.locator("mir-badge").count(), 2);
});

test("the dialog says which statement has ended, and why", async (t) => {
  const { page, release } = await newspaper(t, image(`data-mir-badge="${replaced.hash}"`));
  release();
  await enter(page.getByRole("button", { name: "no longer claims this file" }));
  const statements = await page.getByRole("dialog").locator(".said").allInnerTexts();
  const withdrawn = /withdrew this statement .*\n.*published this file\nA draft\nWhy it ended: Published too early/;
  assert.match(statements.join("\n\n"), withdrawn);
});

test("an image of the page's own origin is hashed", async (t) => {
  const { page, asked, release } = await newspaper(t,
    image("data-mir-badge") + image(`data-mir-badge="${unknown.hash}"`) + "<video data-mir-badge></video>", "'self'");
  release();
  await enter(page.getByRole("button", { name: "is theirs" }));
  await see(page, "computed the fingerprint from this picture");
  assert.deepEqual(asked, [[photo.hash, unknown.hash]]);
});

test("a responsive image gets the badge of its original, or an explanation", async (t) => {
  const { page, release } = await newspaper(t, "", "'self'");
  const warnings = [];
  page.on("console", (message) => warnings.push(message.text()));
  release();
  const add = (src, wrapped) => page.evaluate(([src, wrapped]) => {
    const made = (tag, properties) => Object.assign(document.createElement(tag), properties);
    const image = made("img", { width: 270, height: 180, alt: "A harbour" }), picture = made("picture");
    image.dataset.mirBadge = "";
    if (wrapped) picture.append(made("source", { srcset: "/small" }), image);
    else image.srcset = "/small 1x";
    image.src = src;
    document.querySelector("main").append(wrapped ? picture : image);
  }, [src, wrapped]);
  await add("/photo", false);
  await add("/photo", true);
  await enter(page.getByRole("button", { name: "is theirs" }).nth(1));
  await page.getByRole("dialog").getByText("shows you another version").waitFor();
  assert.deepEqual(warnings.filter((text) => text.startsWith("MIR")), []);

  const explained = page.waitForEvent("console", (message) => /no record was found for \S+\/small.*put the signed file in src/.test(message.text()));
  await add("/small", true);
  await explained;
  assert.equal(await page.locator("mir-badge").count(), 2);
});

test("a badge stays on what is seen of its own picture", async (t) => {
  const marked = image(`data-mir-badge="${photo.hash}"`), names = ["scaled", "cropped", "raised", "covered"];
  const { page, release } = await newspaper(t, names.map((name) => `<div class="${name}">${marked}${name === "covered" ? image('class="cover"') : ""}</div>`).join(""));
  release();
  await page.getByRole("button").nth(3).waitFor();
  const inCorner = await page.locator("main > div").evaluateAll((all) => all.map((e) => {
    e.scrollIntoView();
    const { right, bottom } = e.getBoundingClientRect();
    return document.elementFromPoint(right - 32, bottom - 34).localName;
  }));
  assert.deepEqual(inCorner, ["mir-badge", "mir-badge", "mir-badge", "img"]);
});

test("an editor tries the badge", async (t) => {
  const page = await open(t, `/badge?hash=${disputed.hash}`);
  await tabTo(page.getByLabel("Size in pixels"));
  await page.keyboard.type("64");
  await see(page, 'data-mir-size="64"');
  await look(page, "badge");
  await enter(page.getByRole("button", { name: "disputes" }));
  await look(page, "badge-details");
});
