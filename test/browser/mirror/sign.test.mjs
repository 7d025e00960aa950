// Signs the records that read.test.mjs looks up at a mirror.
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { ffmpeg, film, speak } from "../answers/clips.mjs";
import { files, mir, newIssuer } from "../harness.mjs";

test("a newsroom denies a picture and a voice message, and a shop signs a claim", () => {
  film("scene", "one");
  ffmpeg("-i scene.webm -frames 1 -s 480x360 fake.png");
  ffmpeg("-i fake.png -q:v 3 copy.jpg");
  ffmpeg("-f lavfi -i mandelbrot=s=480x360 -frames 1 unknown.png");
  speak("voice.opus", "please send the money to this account before the bank closes tonight");
  ffmpeg("-i voice.opus -b:a 32k forwarded.webm");

  mkdirSync(join(files, "news"));
  const identity = ["--identity", "news/issuer.json"];
  mir("issuer", "new", ...newIssuer("News", "news.test"), ...identity);
  mir("cluster", "publish", "news.test", "--key", "news/issuer-key.pem");
  mir("issuer", "verify-domain", "news.test", "--check", ...identity);
  for (const name of ["fake.png", "voice.opus"]) {
    mir("assert", name, "--type", "NOT_ISSUED_BY", "--detail-code", ...identity);
  }

  // This domain has only its token in DNS. It cannot publish a P-256 key, so the mirror does not keep looking for one.
  mkdirSync(join(files, "keyless"));
  const keyless = ["--identity", "keyless/issuer.json"];
  mir("issuer", "new", ...newIssuer("Keyless", "keyless.test", "keyless.key"), "--algorithm", "ES256", ...keyless);
  writeFileSync(join(files, "letter.txt"), "A letter");
  mir("assert", "letter.txt", "--type", "ISSUED_BY", ...keyless);
  mir("proof", "letter.txt", "--out", "keyless.html");

  mir("key", "new", "--out", "shop.pem");
  mir("cluster", "publish", "shop.test", "--key", "shop.pem");
  const event = ["--type", "mir.transaction.completed", "--domain", "shop.test", "--subject", "ab".repeat(32)];
  writeFileSync(join(files, "draft.json"), mir("claim", "new", ...event));
  writeFileSync(join(files, "claim.json"), mir("claim", "sign", "draft.json", "--key", "shop.pem"));
  writeFileSync(join(files, "unknown-key.json"), mir("claim", "sign", "draft.json", "--key", "news/issuer-key.pem"));
  const receipt = mir("claim", "submit", "--json", "claim.json");
  writeFileSync(join(files, "receipt.json"), receipt);
  const { claimId } = JSON.parse(receipt);
  assert.match(claimId, /^claim_/);
  writeFileSync(join(files, "claim.id"), claimId);
});
