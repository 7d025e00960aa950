// Drives the system's Firefox and WebKit. Playwright can drive only its own patched builds of them.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { files, patience } from "../harness.mjs";

/** @typedef {import("node:test").TestContext} Test */
/**
 * @typedef {object} Driver
 * @property {(url: string) => Promise<unknown>} open
 * @property {(script: string, args: unknown[]) => Promise<any>} run runs a function's body in the page
 * @property {(selector: string, text: string) => Promise<unknown>} type chooses a file if the text is its path
 */

/** Polls until there is a result. @template T @param {string} what @param {() => T | Promise<T>} look */
export async function until(what, look) {
  for (const deadline = Date.now() + patience; Date.now() < deadline; await pause(100)) {
    const result = await look();
    if (result) return result;
  }
  assert.fail(`waited in vain for ${what}`);
}

/**
 * Starts a program that ends with the test.
 * @param {Test} t @param {string} program @param {string[]} args @param {Record<string, string>} [env]
 */
async function start(t, program, args, env) {
  const child = spawn(program, args, {
    env: { PATH: process.env.PATH, HOME: files, ...env },
    stdio: ["ignore", "pipe", "ignore"],
  });
  await once(child, "spawn");
  const ended = once(child, "exit");
  t.after(async () => {
    child.kill();
    await ended;
    child.stdout.destroy();
  });
  return child;
}

/** Yields the messages of Marionette, each of which is a length, a colon and JSON. @param {AsyncIterable<Buffer>} socket */
async function* messagesOf(socket) {
  let pending = Buffer.alloc(0);
  for await (const chunk of socket) {
    pending = Buffer.concat([pending, chunk]);
    const start = pending.indexOf(":") + 1;
    if (start === 0 || pending.length < start + Number.parseInt(pending.toString(), 10)) continue;
    yield JSON.parse(pending.subarray(start).toString()); // Firefox sends nothing more until it is asked
    pending = Buffer.alloc(0);
  }
}

/** Marionette is Firefox's own form of WebDriver. @param {Test} t @returns {Promise<Driver>} */
export async function firefox(t) {
  const profile = mkdtempSync(join(files, "firefox-"));
  const preferences = {
    "marionette.port": 0,
    "network.dns.forceResolve": "127.0.0.1", // so that Firefox cannot reach its maker's hosts
    "network.manage-offline-status": false,
    "network.connectivity-service.enabled": false,
    "dom.ipc.processPrelaunch.enabled": false,
  };
  const lines = Object.entries(preferences).map(([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});`);
  writeFileSync(join(profile, "user.js"), lines.join("\n"));
  const program = execFileSync("sh", ["-c", "command -v firefox-esr || command -v firefox"], { encoding: "utf8" });
  const browser = await start(t, program.trim(), ["--headless", "--marionette", "--no-remote", "--profile", profile]);
  browser.stdout.resume();
  const portFile = join(profile, "MarionetteActivePort");
  const port = await until("Firefox to start", () => existsSync(portFile) && Number(readFileSync(portFile, "utf8")));
  const socket = connect(port, "127.0.0.1");
  t.after(() => socket.destroy());
  const messages = messagesOf(socket);
  await messages.next(); // the greeting

  let count = 0;
  /** @param {string} command @param {object} parameters */
  async function send(command, parameters) {
    const text = JSON.stringify([0, ++count, `WebDriver:${command}`, parameters]);
    socket.write(`${Buffer.byteLength(text)}:${text}`);
    const [, , error, result] = (await messages.next()).value;
    assert(!error, `${command}: ${error?.message}`);
    return result?.value;
  }
  await send("NewSession", { timeouts: { script: patience } });
  return {
    open: (url) => send("Navigate", { url }),
    run: (script, args) => send("ExecuteScript", { script, args }),
    async type(value, text) {
      const [id] = Object.values(await send("FindElement", { using: "css selector", value }));
      await send("ElementSendKeys", { id, text });
    },
  };
}

/** WebKitGTK has no headless mode, so it gets a virtual screen. @param {Test} t @returns {Promise<Driver>} */
export async function webKit(t) {
  let session = "";
  t.after(() => session && fetch(session, { method: "DELETE" })); // this closes the browser
  const screen = await start(t, "Xvfb", ["-displayfd", "1", "-nolisten", "tcp"]);
  const [display] = await once(screen.stdout, "data");
  const port = process.env.FREE_PORT; // WebKit's driver cannot choose a port itself
  const driver = await start(t, "WebKitWebDriver", [`--port=${port}`], {
    DISPLAY: `:${Number(display)}`,
    WEBKIT_DISABLE_COMPOSITING_MODE: "1", // without a real GPU, WebKit emulates one at great cost
  });
  driver.stdout.resume();
  const origin = `http://127.0.0.1:${port}`;
  await until("WebKit's driver to start", () => fetch(`${origin}/status`).catch(() => null));

  /** @param {string} url @param {object} parameters */
  async function send(url, parameters) {
    const answer = await fetch(url, { method: "POST", body: JSON.stringify(parameters) });
    const { value } = await answer.json();
    assert(answer.ok, `${url}: ${value?.error}: ${value?.message}`);
    return value;
  }
  const capabilities = { alwaysMatch: { timeouts: { script: patience } } };
  session = `${origin}/session/${(await send(`${origin}/session`, { capabilities })).sessionId}`;
  return {
    open: (url) => send(`${session}/url`, { url }),
    run: (script, args) => send(`${session}/execute/sync`, { script, args }),
    async type(value, text) {
      const [id] = Object.values(await send(`${session}/element`, { using: "css selector", value }));
      await send(`${session}/element/${id}/value`, { text });
    },
  };
}
