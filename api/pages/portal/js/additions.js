// The part of "Match a file" that lists what a file would add to its statements, and publishes it. A statement may
// lack a name because its signer has withheld it, so a name is only added if its box is ticked.
import { element as make, say } from "../../js/dom.js";
import { metadataOf } from "./artifact.js";
import { ask, run, text } from "./common.js";
import { patiently } from "./many.js";

/** @typedef {{id: string, type: string, signed: Record<string, unknown>, metadata?: Record<string, unknown>}} Own */
/**
 * Something that can be published.
 * @typedef {object} Addition
 * @property {() => string[]} lines describes what is still missing, and is empty once that is published
 * @property {() => Promise<void>} publish
 */

/**
 * Returns the addition that fills in some unsigned members, wherever a statement lacks them.
 * @param {Own[]} statements @param {Record<string, string | number>} values by the members' names
 * @returns {Addition}
 */
function filling(statements, values) {
  const absentFrom = (/** @type {Own} */ { metadata, signed }) =>
    Object.entries(values).filter(([name]) => !metadata?.[name] && !signed[name]);
  return {
    lines: () => [...new Set(statements.flatMap(absentFrom).map(([name, value]) => text(`do.match.${name}`, value)))],
    async publish() {
      for (const statement of statements) {
        const members = Object.fromEntries(absentFrom(statement));
        if (Object.keys(members).length === 0) continue;
        await patiently(() => ask("PATCH", `/assertions/${statement.id}`, members));
        statement.metadata = { ...statement.metadata, ...members };
      }
    },
  };
}

/**
 * Appends the list of what a file would add, with the button that publishes it. It returns the function that brings
 * the list up to date.
 * @param {HTMLElement} place @param {File} file @param {Own[]} statements those in force @param {Addition} codes
 */
export function offerAdditions(place, file, statements, codes) {
  const { displayName, originalFilename, ...facts } = metadataOf(file);
  const names = filling(statements, { displayName, originalFilename });
  const others = [filling(statements, facts), codes];

  const box = Object.assign(make("input", ""), { type: "checkbox" });
  const question = make("label", "tick", box, make("span", "", ...say("do.match.name", originalFilename)));
  const list = make("ul", "");
  const button = make("button", "", text("do.match.fill"));
  const offer = make("div", "additions", make("p", "", text("do.match.adds")), list, button);
  const chosen = () => (box.checked ? [names, ...others] : others).filter(({ lines }) => lines().length > 0);

  function update() {
    const lines = chosen().flatMap((addition) => addition.lines());
    list.replaceChildren(...lines.map((line) => make("li", "", line)));
    if (names.lines().length === 0) question.remove();
    if (lines.length === 0) offer.remove();
    else if (!offer.isConnected) slot.append(offer);
  }

  async function publish() {
    try {
      for (const addition of chosen()) await addition.publish();
      place.querySelector("a")?.focus();
    } finally {
      update();
    }
    return text("do.saved");
  }

  const slot = make("div", "", question);
  box.addEventListener("change", update);
  button.addEventListener("click", () => run(button, publish));
  place.append(slot);
  update();
  return update;
}
