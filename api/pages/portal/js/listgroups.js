// Shows the columns that are not sent and that divide a list's events into a few groups. One of the
// groups may be refunds, in a language that no rule knows, so each can be left out.
import { element as make } from "../../js/dom.js";
import { element, text } from "./common.js";
import { readAmount } from "./listamounts.js";
import { cellAt } from "./listrules.js";
import { looksLikeTime } from "./listtimes.js";

const MAX_GROUPS = 8;
const MAX_SHOWN = 60;

export const groupsArea = element("#groups");

/** Names a cell's group. Dates and amounts differ in every row, so only their presence and sign count. @param {string} cell */
function groupOf(cell) {
  if (!cell) return text("do.list.group.empty");
  if (looksLikeTime(cell)) return text("do.list.group.date");
  const amount = readAmount(cell);
  if (amount?.sign === -1 && (amount.money || cell[0] === "-")) return text("do.list.group.negative");
  if (amount?.sign === 1 && amount.money) return text("do.list.group.positive");
  return `“${cell.slice(0, MAX_SHOWN)}”`;
}

/** Returns the sizes of a column's groups, or none if there are too many. @param {string[][]} rows @param {number} column */
function countGroups(rows, column) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const cells of rows) {
    const group = groupOf(cellAt(cells, column));
    if (counts.set(group, (counts.get(group) ?? 0) + 1).size > MAX_GROUPS) return [];
  }
  return [...counts].sort(([, a], [, b]) => b - a);
}

/** Returns the groups whose boxes are not ticked. */
export const unticked = () =>
  [...groupsArea.querySelectorAll("input")]
    .filter(({ checked }) => !checked)
    .map(({ dataset, value }) => ({ column: Number(dataset.column), group: value }));

/** Returns a function that reports whether a row is in a group that is not ticked. */
export function groupFilter() {
  const left = unticked();
  return (/** @type {string[]} */ cells) => left.some(({ column, group }) => groupOf(cellAt(cells, column)) === group);
}

/**
 * Shows the groups. A column stays while one of its groups is left out, and so does that choice.
 * @param {string[]} names
 * @param {string[][]} rows the cells of the rows that are to be sent
 * @param {number[]} read the columns that are sent, or by which rows are chosen
 */
export function showGroups(names, rows, read) {
  const left = unticked();
  const fields = names.flatMap((name, column) => {
    const groups = name && !read.includes(column) ? countGroups(rows, column) : [];
    const leftHere = left.filter((entry) => entry.column === column).map(({ group }) => group);
    const missing = leftHere.filter((group) => !groups.some(([shown]) => shown === group));
    if (leftHere.length === 0 && (groups.length < 2 || groups.length === rows.length)) return [];
    const boxes = [...groups, ...missing.map((group) => /** @type {const} */ ([group, undefined]))].map(
      ([group, count]) => {
        const box = Object.assign(make("input", ""), { type: "checkbox", value: group });
        box.checked = !leftHere.includes(group);
        box.dataset.column = String(column);
        return make("label", "tick", box, make("bdi", "", group), count === undefined ? "" : ` (${count})`);
      },
    );
    return [make("fieldset", "", make("legend", "", name), ...boxes)];
  });
  groupsArea.replaceChildren(...(fields.length > 0 ? [make("p", "", text("do.list.groups")), ...fields] : []));
}
