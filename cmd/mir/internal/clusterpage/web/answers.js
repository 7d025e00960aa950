// Puts the nodes' answers about claims into words.
import { setup, state } from "./cluster.js";
import { data, duration, element, folded, plural, setText } from "./dom.js";
import { event, reword } from "./step.js";

/** @typedef {import("./cluster.js").Accepted} Accepted */
/** @typedef {import("./cluster.js").Answer} Answer */
/** @typedef {import("./cluster.js").NodeState} NodeState */
/** @typedef {import("./cluster.js").Submission} Submission */

/** More nodes than these are listed only on request. */
const MAX_LISTED = 6;

/** What the codes of a refusal mean here. @type {Record<string, string | undefined>} */
const meanings = {
  INVALID_SIGNATURE: "The signature does not match these words, and only the shop can make a new one.",
  KEY_NOT_FOUND: `${setup.shop} does not publish this key, so the signature cannot be checked.`,
};

/**
 * Shows a node's refusal in its own words. Its hint is left out where the page explains the code.
 * @param {Answer} answer
 */
export function refusal({ status, body }) {
  const caption = `Its answer: ${[status, body.code].filter(Boolean).join(" ")}`;
  const hint = body.hint && !meanings[body.code] ? `\n${body.hint}` : "";
  return data(caption, body.error + hint);
}

/** Returns the event that says whether a node has accepted a claim. @param {Submission} submission */
export function verdict({ node, submitted }, what = "the claim") {
  const { status, body } = submitted;
  if (status === 0) return event("bad", `${node.domain} does not answer.`, "Step 3 can restore it.");
  if (!body.claimId) return event("bad", `${node.domain} refused ${what}.`, meanings[body.code], refusal(submitted));
  const receipt = folded("Show the receipt, which proves that the log has it", data(body.claimId, body.receipt));
  if (body.duplicate) {
    return event("good", `${node.domain} already has this claim.`, `It is entry ${body.index} of its log.`, receipt);
  }
  const explanation = `The signature matches the published key. The claim is now entry ${body.index} of its log.`;
  return event("good", `${node.domain} accepted ${what}.`, explanation, receipt);
}

/** Returns how long after a claim's acceptance a node stored it. @param {Answer} answer @param {Accepted} claim */
export const delayOf = (answer, claim) => Date.parse(answer.body.ingestedAt) - claim.at;

/** Says why a node has not returned a claim. @param {NodeState} node @param {Answer} answer */
export function absence(node, answer) {
  if (node.status !== "running") return `is ${node.status}`;
  if (answer.status === 0) return "does not answer";
  return answer.status === 404 ? "does not have it yet" : `answers “${answer.body.error}”`;
}

/**
 * Returns an event with one line for each of some nodes, and a function that sets the lines' texts.
 * @param {NodeState[]} nodes
 */
export function eventWithLines(nodes) {
  const lines = nodes.map(() => element("li", ""));
  const list = element("ul", "holders", ...lines);
  const shown = event("waiting", "", "", nodes.length > MAX_LISTED ? folded("Show each node", list) : list);
  /** @param {string[]} texts */
  const setLines = (texts) => {
    for (const [i, line] of lines.entries()) setText(line, `${nodes[i].domain} ${texts[i]}`);
  };
  return { shown, setLines };
}

/**
 * Returns an event about the nodes other than the one that has accepted a claim, and a function that brings it up to
 * date. A node that has verified the claim keeps its line when it is stopped later.
 * @param {Accepted} claim @param {string} [away] the name of a node to leave out
 */
export function spread(claim, away) {
  const others = () => state.nodes.filter((node) => node.name !== claim.node.name && node.name !== away);
  if (others().length === 0) {
    const explanation = "In a larger cluster, the others would now copy the log and verify the claim again.";
    return { shown: event("plain", "There is no other node to pass it to.", explanation), update() {} };
  }
  const { shown, setLines } = eventWithLines(others());
  /** @type {Map<string, Answer>} */
  const verified = new Map();

  /** @param {NodeState} node */
  function describe(node) {
    const answer = verified.get(node.name) ?? node.claims[claim.id];
    if (!answer) return "is being asked";
    if (answer.status !== 200) return absence(node, answer);
    verified.set(node.name, answer);
    const byQuorum = answer.body.verified.by === "quorum" ? ", with the key that other nodes had seen" : "";
    return `verified it after ${duration(delayOf(answer, claim))}${byQuorum}`;
  }

  function update() {
    const nodes = others();
    setLines(nodes.map(describe));
    const complete = verified.size === nodes.length;
    const who = `${complete ? "" : `${verified.size} of `}${plural(nodes.length, "other node")}`;
    const headline = `${who} ${verified.size === 1 ? "has" : "have"} verified the claim.`;
    const explanation = `Peers copy the log of ${claim.node.domain}, but check each signature themselves.`;
    reword(shown, complete ? "good" : "waiting", headline, explanation);
  }
  update();
  return { shown, update };
}
