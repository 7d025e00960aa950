// Moves an issuer from another home to this one, with a key that both have.
import { define, sure } from "./actions.js";
import { ask, element, issuer, nodeTime, Refusal, request, text } from "./common.js";
import { fromHex, toBase64, toHex } from "./keyfile.js";
import { heldKeys, unlock } from "./keyring.js";

const P256_ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
/** The node looks for the key at the domain in the background, so the first tries may come too early. */
const TRIES = 10,
  PAUSE = 1000;

/** Returns a signature as records have it: in base64url, and for ES256 with the lower of the two values of s.
 * @param {string} algorithm @param {string} signature in base64 */
function normalised(algorithm, signature) {
  let digits = toHex(Uint8Array.from(atob(signature), (c) => c.charCodeAt(0)));
  const s = BigInt(`0x${digits.slice(64)}`);
  if (algorithm === "ES256" && s > P256_ORDER / 2n)
    digits = digits.slice(0, 64) + (P256_ORDER - s).toString(16).padStart(64, "0");
  return toBase64(fromHex(digits)).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

const ROUTINE_ENTRY =
  /"kind":"(?:claim|private-claim|key-observation|domain-sighting|confirmation|node|audit-root|index-root)"/g;

/**
 * Returns the size of a log's signed index if only routine entries follow, and otherwise that of the log.
 * cmd/mir/internal/issuer/provablesize.go does the same, and explains why.
 * @param {{origin: string, size: number}} log
 */
async function provableSize({ origin, size }) {
  const { heads } = await ask("GET", `/log/index?logs=${encodeURIComponent(origin)}`);
  const indexed = Number(heads[0]?.head?.split("\n")[2] ?? size); // the size follows the version and the origin
  if (indexed >= size) return size;
  const hash = toHex(new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(origin))));
  const tail = await (await request("GET", `/mirror/${hash}/entries?start=${indexed}&end=${size}`)).text();
  return tail.match(ROUTINE_ENTRY)?.length === size - indexed ? indexed : size;
}

/** Returns the newest log of a node, as far as this node has it. @param {string} home */
async function newestLog(home) {
  /** @type {{heads: {origin: string, size: number}[]}} */
  const { heads } = await ask("GET", "/log/heads");
  const epoch = (/** @type {{origin: string}} */ log) => Number(log.origin.split("/")[2] ?? 1);
  const [log] = heads
    .filter(({ origin, size }) => origin.startsWith(`${home}/`) && size > 0)
    .sort((a, b) => epoch(b) - epoch(a));
  if (!log) throw new Error(text("do.move.log", home));
  return log;
}

/** The node gets so many pauses to confirm its copy, which is three of its usual polls. */
const CATCH_UP_TRIES = 30;

/** @typedef {{domain: string, source: string, health?: string, currentAsOf?: string}} CoveredLog */

/**
 * Waits until this node has everything that a home has logged so far, because a move disowns the rest. It
 * returns a warning if the node cannot confirm that, and otherwise "".
 * @param {string} home
 */
async function awaitCopy(home) {
  let began;
  for (let tries = 1; ; tries++) {
    /** @type {{time: string, logs: CoveredLog[]}} */
    const { time, logs } = await ask("GET", "/coverage");
    began ??= Date.parse(time);
    const copies = logs.filter(({ domain }) => domain === home);
    const currentAt = Math.max(0, ...copies.map(({ currentAsOf }) => (currentAsOf ? Date.parse(currentAsOf) : 0)));
    if (currentAt > began || copies.some(({ source }) => source === "own")) return "";
    const silent = copies.every(({ health }) => health === "no-contact" || health === "ended");
    if (silent || tries === CATCH_UP_TRIES) {
      if (!currentAt) return text("do.move.unconfirmed", home);
      return text("do.move.behind", home, new Date(currentAt).toLocaleString(document.documentElement.lang));
    }
    await new Promise((resolve) => setTimeout(resolve, PAUSE));
  }
}

define({
  async move(domain, data, form) {
    const from = String(data.get("from")).trim();
    /** @type {{issuer: {home: string}, keys: {fingerprint: string, anchor: string}[]}} */
    const old = await ask("GET", `/issuers/${encodeURIComponent(from)}`);
    const listed = (/** @type {string} */ fingerprint) => old.keys.find((k) => k.fingerprint === fingerprint);
    const shared = (await heldKeys())
      .filter(({ key, state }) => state === "active" && listed(key.fingerprint))
      .map(({ key }) => key);
    const key = shared.find(({ fingerprint }) => listed(fingerprint)?.anchor !== "home") ?? shared[0];
    if (!key) throw new Error(text("do.move.key"));
    const sign = await unlock(key);
    const message = element(".message", undefined, form.closest("section") ?? document);
    message.textContent = text("do.move.waiting", old.issuer.home);
    const warning = await awaitCopy(old.issuer.home);
    if (warning && !(await sure(element("button", HTMLButtonElement, form), warning))) return text("do.nothing");
    const log = await newestLog(old.issuer.home);
    // Both objects must be in canonical form, so their members are sorted.
    const payload = JSON.stringify({
      action: "MOVE",
      domain,
      issuerId: from,
      log: log.origin,
      logSize: await provableSize(log).catch(() => log.size),
      timestamp: nodeTime().toISOString(),
      to: issuer,
      version: 1,
    });
    const record = {
      keyFingerprint: key.fingerprint,
      mirIssuerMove: 1,
      payload,
      sig: normalised(key.algorithm, await sign(payload)),
    };
    for (let tries = 1; ; tries++) {
      try {
        await ask("POST", "/declarations/issuer-move", record);
        return text("do.move.done");
      } catch (error) {
        if (!(error instanceof Refusal && error.status === 404) || tries === TRIES) throw error;
        await new Promise((resolve) => setTimeout(resolve, PAUSE));
      }
    }
  },
});
