// Pictures that have enough detail for every kind of code.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { files } from "../harness.mjs";

const script = `
import os, random, sys
from PIL import Image, ImageDraw, PngImagePlugin
details = PngImagePlugin.PngInfo()
details.add_text("Description", sys.argv[1])
for name in sys.argv[2:]:
    random.seed(name)
    photo = Image.frombytes("L", (12, 8), random.randbytes(96)).resize((360, 240), Image.BICUBIC)
    for _ in range(100):
        x, y = random.randrange(360), random.randrange(240)
        corners = [(x + random.randint(-25, 25), y + random.randint(-25, 25)) for _ in range(3)]
        ImageDraw.Draw(photo).polygon(corners, random.randrange(256))
    os.makedirs(os.path.dirname(name) or ".", exist_ok=True)
    photo.save(name, pnginfo=details)`;

/**
 * Draws a PNG file for each name. They do not resemble each other.
 * @param {string[]} names @param {string} caption is embedded in each
 */
export function photographs(names, caption = "") {
  execFileSync("/usr/bin/python3", ["-c", script, caption, ...names], { cwd: files });
  const paths = names.map((name) => join(files, name));
  return paths.map((path) => ({ path, hash: createHash("sha256").update(readFileSync(path)).digest("hex") }));
}
