// What all steps have in common: buttons, a story of what has happened, and commands for a terminal.
import { reason, refresh, setup, state } from "./cluster.js";
import { element, find, setText } from "./dom.js";

/** @typedef {import("./dom.js").Content} Content */
/** @typedef {"good" | "bad" | "warning" | "waiting" | "plain"} Tone */

const MAX_EVENTS = 14;

/**
 * Returns an event of a story: a headline, a sentence that explains it, and the evidence.
 * @param {Tone} tone @param {string} headline @param {string} explanation @param {...Content} evidence
 */
export const event = (tone, headline, explanation = "", ...evidence) =>
  element("li", tone, element("p", "", element("b", "", headline), " ", element("span", "", explanation)), ...evidence);

/** Changes an event in place. @param {HTMLElement} shown @param {Tone} tone @param {string} headline */
export function reword(shown, tone, headline, explanation = "") {
  shown.className = tone;
  setText(find("b", shown), headline);
  setText(find("span", shown), explanation);
}

/** One of the page's numbered sections. */
export class Step {
  /** @param {string} id */
  constructor(id) {
    this.section = find(`#${id}`);
    this.story = find(".story", this.section);
  }

  /** @param {string} name */
  button(name) {
    return /** @type {HTMLButtonElement} */ (find(`button[name=${name}]`, this.section));
  }

  /** Makes one button the step's main one. @param {string} name */
  highlight(name) {
    for (const button of this.section.querySelectorAll("button")) button.classList.toggle("main", button.name === name);
  }

  /** Fills the step's list of nodes, and returns a function that gives the chosen one. @param {number} first */
  chooseNode(first) {
    const select = /** @type {HTMLSelectElement} */ (find("select", this.section));
    select.append(...state.nodes.map((node) => new Option(node.domain)));
    select.selectedIndex = first;
    return () => state.nodes[select.selectedIndex];
  }

  /** @param {string} name @param {() => Promise<void>} action */
  onPress(name, action) {
    this.button(name).addEventListener("click", () => this.run(action));
  }

  /** @param {() => Promise<void>} action */
  onSubmit(action) {
    find("form", this.section).addEventListener("submit", (submitted) => {
      submitted.preventDefault();
      this.run(action);
    });
  }

  /**
   * Runs one action at a time. The buttons are not disabled meanwhile, because they would lose the focus.
   * @param {() => Promise<void>} action
   */
  async run(action) {
    if (this.section.hasAttribute("data-busy")) return;
    this.section.toggleAttribute("data-busy", true);
    try {
      await action();
    } catch (error) {
      this.tell(event("bad", "That did not work.", reason(error)));
    }
    await refresh();
    this.section.toggleAttribute("data-busy", false);
  }

  /** Adds events to the story. @param {...HTMLElement} events */
  tell(...events) {
    this.story.append(...events);
    while (this.story.children.length > MAX_EVENTS) this.story.firstElementChild?.remove();
  }

  /** Replaces the story. @param {...HTMLElement} events */
  begin(...events) {
    this.story.replaceChildren(...events);
  }

  /** Shows the commands that do the same. @param {...string} lines */
  showCommands(...lines) {
    const environment = `eval "$(${setup.program} cluster env --dir ${setup.dir})"`;
    setText(find(".commands pre", this.section), [environment, ...lines].join("\n"));
  }
}

/** The command that writes a new claim of the shop to claim.json. */
export const signCommand =
  `${setup.program} claim new --type mir.transaction.completed --domain ${setup.shop} \\\n` +
  `  --subject ${setup.subject} --metadata '{"item":"book"}' |\n` +
  `  ${setup.program} claim sign --key ${setup.keyFile} > claim.json`;

/** Returns the command that submits claim.json. @param {import("./cluster.js").NodeState} node */
export const submitCommand = (node) => `${setup.program} claim submit claim.json --node ${node.url}`;
