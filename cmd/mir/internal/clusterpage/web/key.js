// Step 4: removes the shop's key, and shows what becomes of its claims.
import { absence, eventWithLines, verdict } from "./answers.js";
import { follow, latest, setKey, setup, sign, someNode, state, submit, watch } from "./cluster.js";
import { setText } from "./dom.js";
import { event, reword, Step, signCommand, submitCommand } from "./step.js";

const step = new Step("key");

/** @type {ReturnType<typeof earlierClaim> | undefined} */
let earlier;
/** Whether the visitor has tried to sign since they removed the key. */
let hasSigned = false;

/**
 * Returns an event with what every node now says about a claim from before the removal, and a function that brings it
 * up to date.
 * @param {import("./cluster.js").Accepted} claim
 */
function earlierClaim(claim) {
  const { shown, setLines } = eventWithLines(state.nodes);

  /** @param {import("./cluster.js").NodeState} node */
  function describe(node) {
    const answer = node.claims[claim.id];
    if (!answer) return "is being asked";
    return answer.status === 200 ? `has it, and marks its key as ${answer.body.key.status}` : absence(node, answer);
  }

  function update() {
    setLines(state.nodes.map(describe));
    if (state.nodes.some((node) => node.claims[claim.id]?.status === 200)) {
      reword(shown, "good", "Your earlier claim stays on record.", "It was logged while the key was published.");
    } else {
      reword(shown, "waiting", "No node shows your earlier claim at the moment.");
    }
  }
  update();
  return { shown, update };
}

async function removeKey() {
  step.begin();
  earlier = undefined;
  hasSigned = false;
  if (!latest) step.tell(verdict(await submit(await sign(), someNode()), "a first claim, for comparison"));
  const claim = latest;
  await setKey(false);
  step.tell(event("plain", `You removed the key of ${setup.shop}.`, "The shop still has its private key."));
  if (!claim) return;
  follow("key", claim);
  earlier = earlierClaim(claim);
  step.tell(earlier.shown);
}

async function publishKey() {
  earlier = undefined; // its event goes on telling what the nodes said without the key
  await setKey(true);
  step.tell(event("plain", `You published the key of ${setup.shop} again.`));
}

async function signAgain() {
  step.tell(verdict(await submit(await sign(), someNode()), "a new claim"));
  hasSigned = true;
}

/** Sets up step 4. */
export function setUpKey() {
  step.onPress("toggle", () => (state.keyChannels ? removeKey() : publishKey()));
  step.onPress("again", signAgain);
  watch(() => {
    earlier?.update();
    setText(step.button("toggle"), state.keyChannels ? "Remove the key" : "Publish the key again");
    step.highlight(state.keyChannels || hasSigned ? "toggle" : "again");
    const key = `${setup.shop} --key ${setup.keyFile}`;
    step.showCommands(
      `${setup.program} cluster unpublish ${key}`,
      "sleep 2  # the nodes cache keys for a second",
      signCommand,
      submitCommand(someNode()),
      `${setup.program} claim list --domain ${setup.shop} --node ${someNode().url}`,
      `${setup.program} cluster publish ${key}`,
    );
  });
}
