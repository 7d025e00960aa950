// The package's signClaim as a program that the conformance suite can test, for Node.js 20 or later.
//
//   node signer.mjs KEY < draft
//
// KEY is a private key in PEM. It prints the signed claim, or the reason for refusing the draft and exits with 1.
import { readFileSync } from "node:fs";
import { importKey, Rejection, signClaim } from "../../api/pages/js/mir.js";

try {
  const key = await importKey(readFileSync(process.argv[2], "utf8"));
  console.log(await signClaim(readFileSync(0), key));
} catch (error) {
  console.error(String(error));
  process.exitCode = error instanceof Rejection ? 1 : 134; // the suite takes 134 for a crash, not a refusal
}
