// Shows whether the node has proved that a page leaves nothing out.
import { element, fetchText, reason, say } from "./dom.js";
import { minute } from "./steps.js";
import { loadVerifier } from "./verifier.js";

/** @typedef {Awaited<ReturnType<typeof import("./mir.js").verifyLookup>>} Completeness */

/** @type {Record<string, string>} how the box looks for each verdict */
const OUTCOMES = { complete: "passed", incomplete: "refused", invalid: "refused" };

/**
 * differs reports whether a page shows other statements than an answer, or other ones as ended. The
 * proof is about the answer, so it says nothing about such a page.
 * @param {HTMLElement} reading @param {{id: string, revoked: boolean}[]} assertions
 */
function differs(reading, assertions) {
  const cards = [...reading.querySelectorAll("[data-id]")];
  const onPage = new Set(cards.map((card) => `${card.getAttribute("data-id")} ${!!card.querySelector(".ended")}`));
  return onPage.size !== assertions.length || assertions.some((a) => !onPage.has(`${a.id} ${a.revoked}`));
}

/** @param {Completeness} result */
function logSteps({ logs }) {
  return logs.flatMap(({ origin, verdict, asOf, checkedBy, setAside }) => {
    if (setAside) return element("li", "open", ...say("js.whole.aside", origin));
    if (verdict !== "complete" || !asOf) return [];
    const key = checkedBy?.length ? "js.whole.log.checked" : "js.whole.log";
    return element("li", "done", ...say(key, origin, minute(asOf.toISOString()), checkedBy?.join(", ")));
  });
}

/**
 * showCompleteness fills a box with the verdict on what a part of the page says about a file.
 * @param {HTMLElement} box @param {HTMLElement} reading @param {string} hash
 */
export async function showCompleteness(box, reading, hash) {
  /** @param {string} outcome @param {(Node | string)[]} headline @param {...Node} rest */
  const show = (outcome, headline, ...rest) => {
    box.dataset.outcome = outcome;
    box.replaceChildren(element("p", "outcome", ...headline), ...rest);
  };
  show("running", say("js.check.running"));
  try {
    const { mir, trust } = await loadVerifier();
    const answer = JSON.parse(await fetchText(`/assertions?hash=${hash}&prove=true`));
    const result = await mir.verifyLookup(answer, hash, trust);
    const { verdict, asOf, findings, uncovered } = result;
    if (verdict === "complete" && differs(reading, answer.assertions)) {
      show("unknown", say("js.whole.differs"), element("p", "", ...say("js.whole.differs.why")));
      return;
    }
    const steps = element(
      "ul",
      "steps",
      ...findings.map(({ text }) => element("li", verdict === "incomplete" ? "omitted" : "open", text)),
      ...logSteps(result),
    );
    if (uncovered.length > 0) steps.append(element("li", "open", ...say("js.whole.uncovered", uncovered.length)));
    for (const former of new Set(Object.values(result.formerDomains))) {
      steps.append(element("li", "open", ...say("js.whole.former", former)));
    }
    const key = verdict === "complete" && answer.assertions.length === 0 ? "none" : verdict;
    const headline = say(`js.whole.${key}`, asOf && minute(asOf.toISOString()));
    show(OUTCOMES[verdict] ?? "unknown", headline, steps, element("p", "quiet", ...say("js.whole.limits")));
  } catch (error) {
    show("unknown", say("js.whole.unproved"), element("p", "", ...say("js.check.unknown.why", reason(error))));
  }
}
