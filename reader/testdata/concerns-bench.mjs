// Compares a picture's change a million times with one of 10,000 uploads, and prints the processor time.
import { randomBytes } from "node:crypto";
import { concerns } from "../../api/pages/js/mir.js";

const letter = (byte) => "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"[byte % 32];
const code = () => ["ISCC:EED7", ...Array.from(randomBytes(50), letter), "A"].join("");
const codes = (length) => Array.from({ length }, code);
const change = { assertion: { artifactHash: "denied" }, codes: codes(6) };
const uploads = Array.from({ length: 10_000 }, () => ({ artifactHash: "upload", codes: codes(40) }));

const before = process.cpuUsage();
for (let i = 0; i < 1_000_000; i++) concerns(change, uploads[i % uploads.length]);
console.log(`${process.cpuUsage(before).user / 1e6} s`);
