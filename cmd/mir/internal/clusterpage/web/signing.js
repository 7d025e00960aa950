// Steps 1 and 2: a genuine claim, and a forged one.
import { spread, verdict } from "./answers.js";
import { acceptedOf, follow, latest, setup, sign, someNode, submit, watch } from "./cluster.js";
import { data, element, find, folded } from "./dom.js";
import { event, Step, signCommand, submitCommand } from "./step.js";

/** @typedef {import("./cluster.js").Submission} Submission */

/** @param {string} text */
const shorten = (text) => `${text.slice(0, 20)}…`;

/** @param {string} text */
function signed(text) {
  const claim = JSON.parse(text);
  const summary = [
    `says       ${claim.type} ${JSON.stringify(claim.metadata)}`,
    `about      ${shorten(claim.subject)}`,
    `signature  ${shorten(claim.sig)}`,
  ];
  return event(
    "good",
    `${claim.domain} signed the claim`,
    "with its private key.",
    element("pre", "", summary.join("\n")),
    folded("Show the whole claim", element("pre", "", JSON.stringify(claim, null, 2))),
  );
}

/** Shows the TXT record and mir.json as the node has read them. @param {Submission} submission */
function lookedUp({ node, keys: { body: report } }) {
  /** @type {{pub: string, alg: string}[][]} */
  const [inDNS, inDocument] = [report.dns.keys ?? [], report.wellKnown.keys ?? []];
  const records = inDNS.map((key) => `"mir-key=${key.pub}"`).join("\n");
  const entries = inDocument.map((key) => `{"pub":"${key.pub}", …}`).join(", ");
  return event(
    report.keys.length > 0 ? "good" : "bad",
    `${node.domain} looked up the shop's public key.`,
    "Only the domain's owner can publish a key in its DNS, or in the file mir.json on its web server.",
    data(`DNS: TXT ${report.dns.where}`, records || report.dns.detail),
    data(`HTTPS: ${report.wellKnown.where}`, entries ? `{"keys":[${entries}]}` : report.wellKnown.detail),
  );
}

/** Sets up step 1. */
export function setUpSigning() {
  const step = new Step("sign");
  const chosen = step.chooseNode(0);
  /** @type {ReturnType<typeof spread> | undefined} */
  let others;
  step.onSubmit(async () => {
    const submission = await submit(await sign(), chosen());
    step.begin(signed(submission.claim));
    if (submission.keys.status === 200) step.tell(lookedUp(submission));
    step.tell(verdict(submission));
    const claim = acceptedOf(submission);
    others = claim && spread(claim);
    if (!claim || !others) return;
    follow("sign", claim);
    step.tell(others.shown);
  });
  watch(() => {
    others?.update();
    step.showCommands(signCommand, submitCommand(chosen()), `${setup.program} domain check ${setup.shop}`);
  });
}

/** Shows a word, and marks the letters in which it differs from "book". @param {string} word */
function marked(word) {
  return [...word].map((letter, i) => (letter === "book"[i] ? letter : element("mark", "", letter)));
}

/** Sets up step 2. */
export function setUpForging() {
  const step = new Step("forge");
  const input = /** @type {HTMLInputElement} */ (find("input", step.section));
  step.onSubmit(async () => {
    const word = input.value;
    const genuine = latest?.claim ?? (await sign());
    const forged = genuine.replace('"book"', () => JSON.stringify(word));
    const submission = await submit(forged, someNode());
    if (forged === genuine) {
      step.begin(event("plain", "You changed nothing,", "so this is the genuine claim."), verdict(submission));
      return;
    }
    const change = element("pre", "", 'signed     "item":"book"\nsubmitted  "item":"', ...marked(word), '"');
    step.begin(
      event("plain", "You changed the claim", "and kept its signature.", change),
      verdict(submission, "the forgery"),
    );
  });
  watch(() => {
    step.showCommands(signCommand, `sed 's/"book"/"boot"/' claim.json | curl -d @- ${someNode().url}/claims`);
  });
}
