// The part of "Match a file" that lists what a file would add to its statements, and publishes it.
import { element as make } from "../../js/dom.js";
import { metadataOf } from "./artifact.js";
import { ask, issuer, run, text } from "./common.js";
import { patiently } from "./many.js";
import { teamDetailsOf } from "./teamdetails.js";

/**
 * One of the issuer's statements.
 * @typedef {object} Own
 * @property {string} id
 * @property {string} type
 * @property {{id: string}} issuer
 * @property {Record<string, unknown>} signed
 * @property {Record<string, unknown>} [metadata]
 */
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
 * Returns the addition that saves a file's name for the team, unless the node has a name already. The name belongs
 * to the file, so one statement is enough.
 * @param {Own | undefined} statement @param {string} originalFilename @returns {Promise<Addition>}
 */
async function naming(statement, originalFilename) {
  let isMissing = statement !== undefined && !(await teamDetailsOf(statement.id)).fileName;
  return {
    lines: () => (isMissing ? [text("do.match.name", originalFilename)] : []),
    async publish() {
      await patiently(() => ask("PATCH", `/assertions/${statement?.id}`, { originalFilename }));
      isMissing = false;
    },
  };
}

/**
 * Appends the list of what a file would add, with the button that publishes it. It returns the function that brings
 * the list up to date.
 * @param {HTMLElement} place @param {File} file @param {Own[]} statements those in force @param {Addition} codes
 */
export async function offerAdditions(place, file, statements, codes) {
  const { originalFilename, ...facts } = metadataOf(file);
  const name = await naming(
    statements.find((statement) => statement.issuer.id === issuer),
    originalFilename,
  );
  const published = [filling(statements, facts), codes];
  const slot = make("div", "");
  const button = make("button", "");

  function update() {
    const items = published.flatMap(({ lines }) => lines()).map((line) => make("li", "", line));
    const parts = items.length > 0 ? [make("p", "", text("do.match.adds")), make("ul", "", ...items)] : [];
    const all = [...parts, ...name.lines().map((line) => make("small", "", line))];
    button.textContent = text(items.length > 0 ? "do.match.fill" : "do.match.name.save");
    const hadFocus = button.matches(":focus");
    slot.replaceChildren(all.length > 0 ? make("div", "additions", ...all, button) : "");
    if (hadFocus) button.focus();
  }

  async function publish() {
    try {
      for (const addition of [name, ...published]) {
        if (addition.lines().length > 0) await addition.publish();
      }
      place.querySelector("a")?.focus();
    } finally {
      update();
    }
    return text("do.saved");
  }

  button.addEventListener("click", () => run(button, publish));
  place.append(slot);
  update();
  return update;
}
