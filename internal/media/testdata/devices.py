"""Saves a photograph into the current folder in ways that Go's decoders get wrong or refuse."""
import struct
import sys
from PIL import Image

photo = Image.open(sys.argv[1]).convert("RGB").resize((200, 150))
photo.save("upright.png")
photo.save("upright.ppm")
turned = photo.transpose(Image.ROTATE_90)
exif = Image.Exif()
exif[0x112] = 6
turned.save("turned.png")
photo.save("jpeg.tif", compression="jpeg")
turned.convert("YCbCr").save("scan.tif", exif=exif, compression="jpeg", strip_size=8000)
photo.convert("CMYK").save("jpeg-cmyk.tif", compression="jpeg")
photo.save("moving.webp", save_all=True, append_images=[photo.rotate(180)])
sticker = Image.new("RGBA", (260, 200))
sticker.paste(photo, (31, 21))
for name, lossless in [("sticker.webp", False), ("lossless-sticker.webp", True)]:
    sticker.save(name, save_all=True, append_images=[sticker.rotate(180)], lossless=lossless)
turned.convert("CMYK").save("cmyk.tif", exif=exif, compression="raw")
turned.save("turned.webp", exif=exif)


def with_exif_prefix(webp):
    at = webp.rindex(b"EXIF")
    data = b"Exif\0\0" + webp[at + 8 :].removeprefix(b"Exif\0\0")
    body = webp[8:at] + b"EXIF" + struct.pack("<I", len(data)) + data
    return b"RIFF" + struct.pack("<I", len(body)) + body


def planar_tiff(picture, tile=None):
    """Each colour is one strip, or one tile of the given size."""
    width, height = tile or picture.size
    planes = [plane.tobytes() for plane in picture.crop((0, 0, width, height)).split()]
    size = len(planes[0])
    arrays = struct.pack("<3H2x3I3I", 8, 8, 8, 40, 40 + size, 40 + 2 * size, size, size, size)
    tags = {256: (4, 1, picture.width), 257: (4, 1, picture.height), 258: (3, 3, 8), 259: (3, 1, 1), 262: (3, 1, 2),
            277: (3, 1, 3), 284: (3, 1, 2)}
    if tile:
        tags |= {322: (4, 1, width), 323: (4, 1, height), 324: (4, 3, 16), 325: (4, 3, 28)}
    else:
        tags |= {273: (4, 3, 16), 278: (4, 1, height), 279: (4, 3, 28)}
    entries = b"".join(struct.pack("<HHII", tag, *tags[tag]) for tag in sorted(tags))
    directory = struct.pack("<H", len(tags)) + entries + bytes(4)
    return b"II*\0" + struct.pack("<I", 40 + 3 * size) + arrays + b"".join(planes) + directory


for name, content in [
    ("prefixed.webp", with_exif_prefix(open("turned.webp", "rb").read())),
    ("planar.tif", planar_tiff(photo)),
    ("tiled-planar.tif", planar_tiff(photo, (208, 160))),
]:
    with open(name, "wb") as file:
        file.write(content)
