// Talks to the cluster, and keeps the page's picture of it up to date.
import { find, setText } from "./dom.js";

/**
 * A node's answer as it was sent. Its status is 0 if the node did not answer.
 * @typedef {{status: number, body?: any}} Answer
 */
/**
 * @typedef {object} NodeState
 * @property {string} name
 * @property {string} domain
 * @property {string} url
 * @property {string} status such as "running" or "stopped"
 * @property {number} [entries] in its own log, if it has answered
 * @property {string} warning what it tells its readers about records that it may lack
 * @property {boolean} outOfDate
 * @property {Record<string, Answer | undefined>} claims its answers about the claims that the page follows
 */
/** @typedef {{between: [string, string], cut: boolean, delayMs: number}} Link */
/** @typedef {{number: number, to: string, subject: string, text: string, link?: string}} Mail */
/** @typedef {{nodes: NodeState[], links?: Link[], keyChannels?: string[], mails?: Mail[]}} State */
/**
 * @typedef {object} Setup
 * @property {string} program
 * @property {string} dir
 * @property {string} keyFile
 * @property {string} shop
 * @property {string} subject
 * @property {boolean} canCut
 * @property {number} warnsAfterSeconds
 * @property {string} portal
 * @property {string} [history]
 * @property {string} logIn
 */
/** @typedef {{claim: string, node: NodeState, submitted: Answer, keys: Answer}} Submission */
/**
 * A claim that a node has accepted, with the time of its receipt in milliseconds.
 * @typedef {{id: string, claim: string, node: NodeState, at: number}} Accepted
 */

const LOST = "The cluster does not answer. If you have stopped it, start it again and open the new address.";

/** Gets a path, or posts a body to it. @param {string} path @param {object} [body] */
async function request(path, body) {
  const post = body && { method: "POST", body: JSON.stringify(body) };
  const response = await fetch(path, post).catch(() => null);
  if (!response) throw new Error(LOST);
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** @type {Setup} */
export const setup = await request("setup");
/** @type {State} */
export let state = await request("state");
/** The last claim that a node has accepted. @type {Accepted | undefined} */
export let latest;

/** The claims about which every node is asked, by the step that shows them. @type {Map<string, string>} */
const followed = new Map();
/** @type {(() => void)[]} */
const watchers = [];
let newestRequest = 0;

/** Calls a function now, and after each look at the cluster. @param {() => void} watcher */
export function watch(watcher) {
  watchers.push(watcher);
  watcher();
}

/** Has every node asked about a claim, in place of the step's last one. @param {string} step @param {Accepted} claim */
export const follow = (step, claim) => followed.set(step, claim.id);

/** Looks at the cluster. An answer is dropped if a later request has begun, because it may be outdated. */
export async function refresh() {
  const number = ++newestRequest;
  const query = new URLSearchParams([...new Set(followed.values())].map((id) => ["claim", id]));
  let problem = "";
  try {
    const answer = await request(`state?${query}`);
    if (number !== newestRequest) return;
    state = answer;
    for (const watcher of watchers) watcher();
  } catch (error) {
    problem = reason(error);
  }
  setText(find("#lost"), problem);
  document.body.classList.toggle("lost", problem !== "");
}

/** Keeps looking while the page is visible. Large clusters get longer pauses, because they share one machine. */
export async function keepLooking() {
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, 400 + 30 * state.nodes.length));
    if (!document.hidden) await refresh();
  }
}

/** @param {unknown} error */
export const reason = (error) => (error instanceof Error ? error.message : String(error));

/** Returns the text of a new claim of the shop. @returns {Promise<string>} */
export const sign = () => request("sign", {});

/** @param {string} claim @param {NodeState} node @returns {Promise<Submission>} */
export async function submit(claim, node) {
  const submission = { claim, node, ...(await request("submit", { node: node.name, claim })) };
  const accepted = acceptedOf(submission);
  if (accepted) {
    latest = accepted;
    follow("map", accepted);
  }
  return submission;
}

/** Returns undefined unless the node has accepted the claim. @param {Submission} submission */
export function acceptedOf({ claim, node, submitted: { body } }) {
  return body?.claimId ? { id: String(body.claimId), claim, node, at: Date.parse(body.ingestedAt) } : undefined;
}

/** Runs one of the cluster's commands. @param {{do: string, nodes?: string[], groups?: string[][]}} order */
export const command = (order) => request("command", order);

/** Publishes the shop's key, or removes it. @param {boolean} published */
export const setKey = (published) => request("key", { published });

/** Returns the first running node other than one to avoid, or else the first node. @param {string} [avoid] */
export const someNode = (avoid) =>
  state.nodes.find((node) => node.status === "running" && node.name !== avoid) ?? state.nodes[0];

/** Reports whether all links of a node are cut. @param {NodeState} node */
export function isCutOff(node) {
  const cuts = state.links?.filter((link) => link.cut && link.between.includes(node.name)).length;
  return cuts === state.nodes.length - 1;
}
