"""Draws files in each format that can have several pages, frames or pictures, from the seed in its argument.

FORMAT-signed and FORMAT-changed begin alike, and differ somewhere later. FORMAT-single has only the beginning.
"""
import random
import subprocess
import sys

from PIL import Image

random.seed(int(sys.argv[1]))


def photo():
    def clouds(side):
        noise = Image.frombytes("L", (3 * side, 2 * side), random.randbytes(6 * side * side))
        return noise.resize((480, 320), Image.BICUBIC)

    return Image.blend(clouds(5), clouds(24), 0.3).convert("RGB")


def save(name, pictures):
    if not name.endswith(("heic", "avif")):
        pictures[0].save(name, save_all=len(pictures) > 1, append_images=pictures[1:])
        return
    parts = [f"part{i}.png" for i in range(len(pictures))]
    for part, picture in zip(parts, pictures):
        picture.save(part)
    codec = ["--avif", "-p", "speed=8"] if name.endswith("avif") else ["-p", "preset=ultrafast"]
    subprocess.run(["heif-enc", *codec, "--thumb", "96", "-o", name, *parts], check=True, capture_output=True)


for kind in "gif", "png", "webp", "tiff", "heic", "avif", "pdf":
    pictures = [photo() for _ in range(random.randint(2, 3))]
    save(f"{kind}-single.{kind}", pictures[:1])
    save(f"{kind}-signed.{kind}", pictures)
    at = random.randint(1, len(pictures))  # one past the end adds a picture
    pictures[at : at + 1] = [photo()]
    save(f"{kind}-changed.{kind}", pictures)
