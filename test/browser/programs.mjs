// Checks a file with the command and with both libraries, which all return the same kind of answer.
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import sharp from "sharp";
import { Reader } from "../../api/pages/js/reader.js";

const { PROGRAM, GO_READER, FILES, SITE, MIR_OWN_MIRROR } = /** @type {Record<string, string>} */ (process.env);

/** Runs the command, whatever its exit code is. @param {string[]} args */
export const attempt = (...args) =>
  spawnSync(PROGRAM, args, { cwd: FILES, encoding: "utf8", env: { ...process.env, MIR_NODE: SITE } });

/** @param {string} question a path, or a claim's ID */
export const inGo = (question) =>
  JSON.parse(execFileSync(GO_READER, { encoding: "utf8", env: { ...process.env, GO_QUESTION: question } }));

/** @param {string} name */
export const isSound = (name) => name.endsWith(".webm");

/** Decodes a file, which Node.js cannot do by itself. @param {string} path */
async function decoded(path) {
  if (isSound(path)) {
    const bytes = execFileSync("ffmpeg", ["-v", "error", "-i", path, "-ar", "8000", "-f", "f32le", "-"]);
    return { searchSound: true, samples: new Float32Array(new Uint8Array(bytes).buffer) };
  }
  const picture = sharp(path).toColourspace("srgb").ensureAlpha();
  const { data, info } = await picture.raw().toBuffer({ resolveWithObject: true });
  return { pixels: { data, ...info } };
}

/** @type {Record<string, (name: string) => Promise<import("../../api/pages/js/reader.js").Result>>} */
export const programs = {
  "the command": async (name) => JSON.parse(attempt("lookup", name, "--json", "--search-sound").stdout).answer,
  Go: async (name) => inGo(join(FILES, name)),
  async JavaScript(name) {
    const path = join(FILES, name);
    const reader = new Reader(SITE, { ownMirror: MIR_OWN_MIRROR, timeout: Number(process.env.PATIENCE_MS) });
    return reader.check(readFileSync(path), await decoded(path));
  },
};
