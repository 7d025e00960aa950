// Step 3: takes a node away, and tells what it answers meanwhile.
import { delayOf, refusal, spread, verdict } from "./answers.js";
import { acceptedOf, command, follow, isCutOff, setup, sign, someNode, state, submit, watch } from "./cluster.js";
import { duration, element, find } from "./dom.js";
import { event, reword, Step, signCommand, submitCommand } from "./step.js";

/** @typedef {import("./cluster.js").NodeState} NodeState */

const step = new Step("break");
const chosen = step.chooseNode(state.nodes.length - 1);

/** The node whose answers the story reports, and whether it has warned its readers. */
let watched = { name: "", warns: false };
/**
 * @typedef {object} SignedMeanwhile
 * @property {import("./cluster.js").Accepted} claim
 * @property {ReturnType<typeof spread>} others
 * @property {boolean} missed the watched node was away, and has not caught up yet
 * @property {boolean} reported the story says what that node answers instead
 */
/** The claim that was signed during the fault. @type {SignedMeanwhile | undefined} */
let missing;

/** Whether the visitor has tried to sign since the fault began. */
let hasSigned = false;

/** The last event of the story while an isolated node has not begun to warn its readers. */
const unaware = event("waiting", "");

/** @param {NodeState} node */
const isAway = (node) => node.status !== "running" || isCutOff(node);

const isHealthy = () => !state.links && state.nodes.every((node) => node.status === "running");

/** Returns the other end of the link that "Cut one link" cuts, where the next claim goes. @param {NodeState} node */
const neighbourOf = (node) => someNode(node.name);

/**
 * Causes a fault, which begins a new story unless another fault still lasts.
 * @param {NodeState} node @param {Parameters<typeof command>[0]} order @param {HTMLElement} told
 */
async function cause(node, order, told) {
  const isFirst = isHealthy();
  await command(order);
  if (isFirst) {
    step.begin();
    missing = undefined;
    hasSigned = false;
  }
  if (isFirst || watched.name !== node.name) watched = { name: node.name, warns: false };
  step.tell(told);
}

function isolate() {
  const node = chosen();
  const explanation = node.status === "running" ? "Its readers can still reach it." : "";
  const told = event("plain", `You cut all links of ${node.domain}.`, explanation);
  return cause(node, { do: "partition", groups: [[node.name]] }, told);
}

async function cut() {
  const node = chosen();
  const other = neighbourOf(node);
  if (state.links?.some((link) => link.cut && [node, other].every(({ name }) => link.between.includes(name)))) {
    step.tell(event("plain", `The link between ${other.domain} and ${node.domain} is already cut.`));
    return;
  }
  const explanation = state.nodes.length > 2 ? "Records take a detour as long as another path is left." : "";
  const told = event("plain", `You cut the link between ${other.domain} and ${node.domain}.`, explanation);
  await cause(node, { do: "cut", nodes: [other.name, node.name] }, told);
}

async function stop() {
  const node = chosen();
  if (node.status === "stopped") {
    step.tell(event("plain", `${node.domain} is already stopped.`));
    return;
  }
  const told = event("plain", `You stopped ${node.domain}.`, "Its data stays on the disk.");
  await cause(node, { do: "stop", nodes: [node.name] }, told);
}

async function signAgain() {
  const submission = await submit(await sign(), neighbourOf(chosen()));
  hasSigned = true;
  step.tell(verdict(submission, "a new claim"));
  const claim = acceptedOf(submission);
  if (!claim) return;
  follow("break", claim);
  missing?.others.shown.remove(); // it would no longer be kept up to date
  // A command in a terminal may have taken the chosen node away too. That node gets events of its own.
  const away = isAway(chosen()) ? chosen() : undefined;
  if (away && away.name !== watched.name) watched = { name: away.name, warns: false };
  missing = { claim, others: spread(claim, away?.name), missed: away !== undefined, reported: false };
  step.tell(missing.others.shown);
}

async function restore() {
  if (isHealthy()) {
    step.tell(event("plain", "There is nothing to restore.", "Every node is running, and no link is cut."));
    return;
  }
  const { nodes } = state;
  await command({ do: "heal" });
  for (const { name, status } of nodes) {
    if (status === "paused") await command({ do: "resume", nodes: [name] });
    if (status === "stopped" || status === "killed") await command({ do: "start", nodes: [name] });
  }
  step.tell(event("plain", "You restored everything.", "The nodes ask each other for what they have missed."));
}

/** Reports when the watched node lacks the new claim, and when it has caught up. @param {NodeState} node */
function reportClaim(node) {
  const answer = missing && node.claims[missing.claim.id];
  if (!missing?.missed || !answer) return;
  if (!missing.reported && answer.status !== 200) {
    missing.reported = true;
    if (answer.status === 0) {
      step.tell(event("warning", `${node.domain} does not answer.`, "Its readers have to ask another node."));
    } else {
      step.tell(event("warning", `${node.domain} cannot show the new claim to its readers.`, "", refusal(answer)));
    }
  }
  if (answer.status === 200) {
    missing.missed = false;
    const delay = duration(delayOf(answer, missing.claim));
    const explanation = `It fetched and verified the claim ${delay} after ${missing.claim.node.domain} accepted it.`;
    step.tell(event("good", `${node.domain} has caught up.`, explanation));
  }
}

/** Reports when the watched node begins to warn its readers, and when it stops. @param {NodeState} node */
function reportWarning(node) {
  const hasAnswered = node.entries !== undefined;
  if (!hasAnswered || watched.warns === (node.warning !== "")) return;
  // Its peers fall silent one after the other, and only the last warning says that it is cut off.
  if (!watched.warns && isCutOff(node) && !node.outOfDate) return;
  watched.warns = !watched.warns;
  if (watched.warns) {
    step.tell(event("warning", `${node.domain} now warns its readers:`, "", element("blockquote", "", node.warning)));
  } else {
    step.tell(event("good", `${node.domain} no longer warns its readers.`));
  }
}

/** Tells the visitor that a warning is worth waiting for. @param {NodeState} node */
function reportSilence(node) {
  if (node.status !== "running" || !isCutOff(node) || watched.warns) {
    unaware.remove();
    return;
  }
  const seconds = Math.round(setup.warnsAfterSeconds);
  const explanation = `It notices after about ${seconds} seconds without news from its peers.`;
  reword(unaware, "waiting", `${node.domain} does not know yet that it is cut off.`, explanation);
  if (step.story.lastElementChild !== unaware) step.tell(unaware);
}

/** Highlights the button that continues the experiment. */
function suggest() {
  if (isHealthy()) {
    step.highlight(setup.canCut ? "isolate" : "stop");
  } else {
    step.highlight(hasSigned ? "restore" : "again");
  }
}

function showCommands() {
  const node = chosen();
  const cluster = `${setup.program} cluster`;
  const [cause, undo] = setup.canCut ? [`partition ${node.name}`, "heal"] : [`stop ${node.name}`, `start ${node.name}`];
  const ask = setup.canCut ? [`${setup.program} claim list --domain ${setup.shop} --node ${node.url}`] : [];
  const submitElsewhere = submitCommand(neighbourOf(node));
  step.showCommands(`${cluster} ${cause}`, signCommand, submitElsewhere, ...ask, `${cluster} ${undo}`);
}

/** Sets up step 3. */
export function setUpFaults() {
  step.onPress("isolate", isolate);
  step.onPress("cut", cut);
  step.onPress("stop", stop);
  step.onPress("again", signAgain);
  step.onPress("restore", restore);
  if (!setup.canCut) {
    step.button("isolate").disabled = true;
    step.button("cut").disabled = true;
    const note = find(".caution", step.section);
    note.hidden = false;
    note.textContent =
      state.nodes.length === 1
        ? "A single node has no links to cut, but you can stop it."
        : "Links cannot be cut on this system, which lacks the loopback addresses that Linux has. Stop a node instead.";
  }
  watch(() => {
    missing?.others.update();
    const node = state.nodes.find(({ name }) => name === watched.name);
    if (node) {
      reportClaim(node);
      reportWarning(node);
      reportSilence(node);
    }
    suggest();
    showCommands();
  });
}
