"""Saves a photograph in many ways into the current folder, and prints each name with the 32 x 32 grey values that Pillow gets."""
import sys
from PIL import Image, ImageChops, ImageOps

photo = Image.open(sys.argv[1]).convert("RGB")
fading = photo.copy()
fading.putalpha(Image.linear_gradient("L").resize(photo.size))
striped = ImageOps.expand(photo, (40, 0, 0, 0), "teal")  # which corner has the border's colour depends on the orientation
saved = [(f"plain.{kind}", photo, 1) for kind in "png jpg gif bmp tif webp".split()]
saved += [(f"turned-{n}.png", striped, n) for n in range(1, 9)]
saved += [("turned.jpg", photo, 6), ("turned.webp", photo, 6), ("mirrored.webp", photo, 7),
          ("alpha.png", fading, 1), ("tiny.png", photo.resize((20, 14)), 1), ("grey.jpg", photo.convert("L"), 1),
          ("cmyk.jpg", photo.convert("CMYK"), 1), ("border.png", ImageOps.expand(photo, (9, 130, 50, 2), "navy"), 1)]
for name, picture, orientation in saved:
    exif = Image.Exif()
    exif[0x112] = orientation
    picture.save(name, exif=exif)
    shown = ImageOps.exif_transpose(Image.open(name)).convert("RGBA")
    shown = Image.alpha_composite(Image.new("RGBA", shown.size, "white"), shown).convert("RGB")
    box = ImageChops.difference(shown, Image.new("RGB", shown.size, shown.getpixel((0, 0)))).getbbox()
    print(name, shown.crop(box).convert("L").resize((32, 32), Image.BICUBIC).tobytes().hex())
