// Draws the nodes in a ring below the DNS server, and keeps the drawing up to date.
import { isCutOff, latest, setup, state, watch } from "./cluster.js";
import { element, find, link, plural, setText } from "./dom.js";

/** @typedef {import("./cluster.js").NodeState} NodeState */
/** @typedef {{x: number, y: number}} Point */

const DNS = { x: 0, y: 30 }; // the drawing's middle is at x = 0
const RING_TOP = 92; // where the highest node begins
/** More nodes than these get only their numbers, with the size of each log outside the ring. */
const MAX_LABELLED = 8;

/** @param {string} tag @param {Record<string, string | number>} attributes @param {...(Node | string)} children */
function shape(tag, attributes, ...children) {
  const made = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, String(value));
  made.append(...children);
  return made;
}

/** @param {string} kind @param {Point} from @param {Point} to */
const line = (kind, from, to) => shape("line", { class: kind, x1: from.x, y1: from.y, x2: to.x, y2: to.y });

/** Returns the nodes' radius and places, and the size of the drawing. @param {number} count */
function layOut(count) {
  const crowded = count > MAX_LABELLED;
  let ring = count > 4 ? 150 : 122;
  if (crowded) ring = 168;
  if (count === 1) ring = 0;
  const radius = crowded ? Math.min(17, ring * Math.sin(Math.PI / count) * 0.92) : 42;
  const directions = Array.from({ length: count }, (_, i) => {
    const angle = ((2 * i - 1) * Math.PI) / count - Math.PI / 2;
    return { x: Math.cos(angle), y: Math.sin(angle) };
  });
  const centre = RING_TOP + radius - ring * Math.min(...directions.map(({ y }) => y));
  const places = directions.map((outward) => ({ x: ring * outward.x, y: centre + ring * outward.y, outward }));
  const width = 2 * Math.max(120, ...places.map(({ x }) => x + radius + 24));
  const height = Math.max(...places.map(({ y }) => y)) + radius + 24;
  return { crowded, radius, places, width, height };
}

/** Returns what is wrong with a node, or "". @param {NodeState} node */
function conditionOf(node) {
  if (node.status !== "running") return node.status;
  if (node.entries === undefined) return "no answer";
  if (node.outOfDate) return "warns its readers";
  return isCutOff(node) ? "cut off" : "";
}

/** @param {NodeState} node */
const logOf = (node) => (node.entries === undefined ? "" : plural(node.entries, "entry", "entries"));

/**
 * Draws a node, and returns a function that shows its state.
 * @param {Element} map @param {ReturnType<typeof layOut>} layout @param {number} index
 */
function drawNode(map, { crowded, radius, places }, index) {
  const { x, y, outward } = places[index];
  const label = crowded ? String(index + 1) : state.nodes[index].name;
  const beside = { x: outward.x * (radius + 11), y: outward.y * (radius + 10) };
  const size = shape("text", { class: "size", ...(crowded ? beside : { y: 11 }) });
  const condition = shape("text", { class: "condition", y: radius + 13 });
  const corner = crowded ? `${-outward.x * (radius + 5)} ${-outward.y * (radius + 5)}` : "31 -31";
  const tick = shape(
    "g",
    { class: "tick", transform: `translate(${corner}) scale(${crowded ? radius / 22 + 0.1 : 1})` },
    shape("circle", { r: 12 }),
    shape("path", { d: "M-5 0l3.5 4 6.5-8" }),
  );
  const name = shape("text", { class: "name", y: crowded ? 0 : -8 }, label);
  const group = shape("g", { class: "node", transform: `translate(${x} ${y})` }, shape("circle", { r: radius }));
  group.append(name, size, condition, tick);
  map.append(group);

  /** @param {NodeState} node */
  return (node) => {
    const trouble = conditionOf(node);
    setText(size, crowded ? String(node.entries ?? "") : logOf(node));
    setText(condition, trouble);
    group.classList.toggle("away", node.entries === undefined);
    group.classList.toggle("troubled", node.entries !== undefined && trouble !== "");
    group.classList.toggle("holds", latest !== undefined && node.claims[latest.id]?.status === 200);
  };
}

/** Draws every link, and returns a function that shows their states. @param {Element} map @param {Point[]} places */
function drawLinks(map, places) {
  const links = places.flatMap((to, b) =>
    places.slice(0, b).map((from, a) => ({ a, b, drawn: line("link", from, to) })),
  );
  map.append(...places.map((place) => line("query", DNS, place)), ...links.map(({ drawn }) => drawn));
  return () => {
    const faults = new Map(state.links?.map((fault) => [fault.between.join(), fault]));
    for (const { a, b, drawn } of links) {
      const ends = [state.nodes[a], state.nodes[b]];
      const fault = faults.get(ends.map(({ name }) => name).join());
      const isIdle = ends.some(({ status }) => status !== "running");
      drawn.classList.toggle("cut", fault?.cut === true);
      drawn.classList.toggle("slow", fault?.cut === false);
      drawn.classList.toggle("idle", isIdle);
    }
  };
}

/** Draws the DNS server, and returns a function that shows whether it has the shop's key. @param {Element} map */
function drawDNS(map) {
  const key = shape("text", { class: "size", y: 11 });
  const box = shape("rect", { x: -115, y: -27, width: 230, height: 54, rx: 10 });
  const name = shape("text", { class: "name", y: -9 }, "DNS server");
  const group = shape("g", { class: "dns", transform: `translate(${DNS.x} ${DNS.y})` }, box, name, key);
  map.append(group);
  return () => {
    const hasKey = state.keyChannels?.includes("dns") ?? false;
    setText(key, `${hasKey ? "has the key of" : "has no key for"} ${setup.shop}`);
    group.classList.toggle("keyless", !hasKey);
  };
}

/** Adds a node to the table, and returns a function that shows its state. @param {NodeState} first */
function listNode(first) {
  const [condition, log] = [element("td", ""), element("td", "")];
  find("#nodes").append(
    element("tr", "", element("td", "", link(`${first.url}/status`, first.domain)), condition, log),
  );
  /** @param {NodeState} node */
  return (node) => {
    setText(condition, conditionOf(node) || "running");
    setText(log, logOf(node));
  };
}

/** Says in one sentence what the drawing shows. */
function overview() {
  const total = state.nodes.length;
  const running = state.nodes.filter((node) => node.status === "running").length;
  if (running === 0) return "No node is running.";
  const verb = running === 1 ? "is" : "are";
  const nodes = `${running < total ? `${running} of ` : ""}${plural(total, "node")} ${verb} running`;
  const cuts = state.links?.filter(({ cut }) => cut).length;
  if (cuts) return `${nodes}, and ${plural(cuts, "link is", "links are")} cut.`;
  return total > 1 ? `${nodes}, and no link is cut.` : `${nodes}.`;
}

/** Sets up the drawing and the table. */
export function setUpMap() {
  const map = find("#map");
  const layout = layOut(state.nodes.length);
  map.setAttribute("viewBox", `${-layout.width / 2} 0 ${layout.width} ${layout.height}`);
  map.style.maxWidth = `${1.1 * layout.width}px`;
  map.classList.toggle("crowded", layout.crowded);
  map.style.setProperty("--letters", `${Math.min(13, layout.radius * 1.2)}px`);
  map.style.setProperty("--faint", String(Math.min(0.6, 4 / state.nodes.length)));
  find("#ring").hidden = !layout.crowded;
  const showLinks = drawLinks(map, layout.places);
  const showDNS = drawDNS(map);
  const views = state.nodes.map((node, i) => [drawNode(map, layout, i), listNode(node)]);
  watch(() => {
    showLinks();
    showDNS();
    for (const [i, node] of state.nodes.entries()) {
      for (const show of views[i]) show(node);
    }
    setText(find("#overview"), overview());
  });
}
