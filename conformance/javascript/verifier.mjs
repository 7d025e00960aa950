// The module /js/mir.js as a program that the conformance suite can test, for Node.js 20 or later.
//
//   node verifier.mjs [--max-age 24h] [--expect-domain DOMAIN] [--no-expired-keys] KEYS < claim
//
// KEYS is a domain's mir.json. It prints {"result":"ACCEPT"} or {"result":"REJECT","code":"…"}.
//
// With --loose=duplicates,spellings,small-order (or some of these) it falls into the traps of the same names, as careless verifiers do.
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { Rejection, verifyClaim } from "../../api/pages/js/mir.js";
import { judge } from "../../api/pages/js/mir/claim.js";
import { readKeys } from "../../api/pages/js/mir/keys.js";

/** @typedef {Buffer<ArrayBuffer>} Bytes */

/** seconds reads "90s", "30m" or "24h". @param {string} s */
function seconds(s) {
  const [, number, unit] = /^([0-9]+)([smh])$/.exec(s) ?? [];
  if (!number) throw new Error(`${s} is no duration, as in 24h`);
  return Number(number) * (unit === "s" ? 1 : unit === "m" ? 60 : 3600);
}

/**
 * verdict judges a claim by the keys in a domain's mir.json: {result: "ACCEPT"} or {result: "REJECT", code}.
 * @param {Bytes} claim @param {Bytes} keys @param {ReturnType<typeof readOptions>} options
 */
export async function verdict(claim, keys, { loose, ...options }) {
  const policy = {
    keys: () => keys, expectDomain: options["expect-domain"], noExpiredKeys: options["no-expired-keys"],
    maxAge: seconds(options["max-age"] ?? "0s"),
  };
  /** carelessly tries again what was rejected. @param {Rejection} e */
  function carelessly(e) {
    if (loose.has("small-order") && e.code === "KEY_NOT_FOUND") {
      return judge(claim, async () => readKeys(keys, () => true), policy);
    }
    if (loose.has("duplicates") && e.message.includes("stands twice")) {
      return verifyClaim(JSON.stringify(JSON.parse(String(claim))), policy);
    }
    if (!loose.has("spellings") || e.message !== "the sig is malformed") throw e;
    const parsed = JSON.parse(String(claim));
    return verifyClaim(JSON.stringify({ ...parsed, sig: Buffer.from(parsed.sig, "base64").toString("base64url") }), policy);
  }
  try {
    await verifyClaim(claim, policy).catch(carelessly);
    return { result: "ACCEPT" };
  } catch (e) {
    if (!(e instanceof Rejection)) throw e;
    return { result: "REJECT", code: e.code };
  }
}

/** readOptions reads a command line: its options, and its one other word. @param {string[]} words */
export function readOptions(words) {
  const { values, positionals } = parseArgs({
    args: words,
    allowPositionals: true,
    options: {
      "max-age": { type: "string" },
      "expect-domain": { type: "string" },
      "no-expired-keys": { type: "boolean" },
      loose: { type: "string", default: "" },
    },
  });
  return { ...values, loose: new Set(values.loose.split(",")), file: positionals[0] ?? "" };
}

if (import.meta.url === pathToFileURL(process.argv[1]).href) {
  const options = readOptions(process.argv.slice(2));
  console.log(JSON.stringify(await verdict(readFileSync(0), readFileSync(options.file), options)));
}
