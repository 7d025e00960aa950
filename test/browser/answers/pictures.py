"""Draws the pictures for situations.test.mjs: NAME.png, and a forwarded NAME-copy.jpg of each.

With names as arguments, it draws only a photo for each name.
"""
import random
import sys

from PIL import Image, ImageDraw


def photo(seed, size=(640, 426)):
    random.seed(seed)

    def clouds(side):
        return Image.frombytes("L", (3 * side, 2 * side), random.randbytes(6 * side * side)).resize(size, Image.BICUBIC)

    return Image.blend(clouds(5), clouds(24), 0.3)


def panel(text, width, height, paper=30):
    """Returns large writing on a plain ground."""
    small = Image.new("L", (width // 3, height // 3), paper)
    ImageDraw.Draw(small).text((10, 3), text, 255 - paper)
    return small.resize((width, height), Image.BICUBIC)


def pasted(picture, part, at):
    result = picture.copy()
    result.paste(part, at)
    return result


def save(name, picture):
    picture.save(name + ".png")
    picture.resize((picture.width * 3 // 4, picture.height * 3 // 4), Image.LANCZOS).save(name + "-copy.jpg", quality=75)


if sys.argv[1:]:
    for name in sys.argv[1:]:
        save(name, photo(name))
    sys.exit()

for seed, name in enumerate(["labelled", "original", "withdrawn", "reworded", "rumour", "corrected", "owned", "unknown"]):
    save(name, photo(seed))
save("viral", pasted(photo(1), photo(20, (90, 70)), (400, 200)))
save("captioned", photo(10))
save("recaptioned", pasted(photo(10), panel("Riots in the harbour", 420, 48, paper=90), (110, 356)))
post = panel("\n\n\nAll schools will close\non Monday, says the\nminister. Tell a friend.", 640, 426, 255)
save("post", pasted(pasted(post, panel("The Herald", 640, 60), (0, 0)), photo(21, (90, 90)), (520, 300)))
for day, cases in ("monday", "9,870"), ("tuesday", "12"):
    save(day, pasted(photo(11), panel(f"New cases: {cases}", 640, 48), (0, 356)))
save("portrait", photo(12, (420, 540)))
save("quote", pasted(panel("\n\n\n  I never liked\n  this town.", 960, 540), photo(12, (420, 540)), (540, 0)))
save("scam", photo(14))
photo(14).save("scam-claimed.jpg", quality=80)
save("uncropped", photo(13))
save("square", photo(13).crop((100, 0, 526, 426)))
save("meme", pasted(photo(13).crop((100, 0, 526, 426)), photo(22, (80, 80)), (40, 300)))
