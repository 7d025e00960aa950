// The page on which a shop looks up a customer, and invites them to link their account.
import { element as make } from "../../js/dom.js";
import { define } from "./actions.js";
import { ask, element, text } from "./common.js";

/** The ID of the customer whose history is shown. It is sent in bodies only, so that no address has it. */
let userExternalId = "";

/** Shared counts have only days, as midnight UTC, which must not become the day before. @param {string} time */
function day(time) {
  const timeZone = Date.parse(time) % 86_400_000 === 0 ? "UTC" : undefined;
  return new Date(time).toLocaleDateString(document.documentElement.lang, { dateStyle: "medium", timeZone });
}

/** @typedef {import("../../js/mir/api.js").History} History */

/** @param {History} history */
function total({ events, firstSeen = "", lastSeen = "", summary }) {
  if (events === 0) return text("do.customer.none", userExternalId);
  if (summary) return text("do.customer.summary", userExternalId, events);
  const key = events === 1 ? "do.customer.found.1" : "do.customer.found";
  return text(key, userExternalId, events, day(firstSeen), day(lastSeen));
}

/** @param {History} history */
function caveats({ unanswered = [], sameAccount }) {
  const sentences = unanswered.map(({ node, why }) => text("do.customer.partial", node, why));
  if (sameAccount) sentences.push(text("do.customer.same", sameAccount));
  return sentences;
}

/** @param {History["counts"][number]} count @param {History} history */
function row({ type, domain, events }, { platforms = [] }) {
  const rounded = platforms.some((platform) => platform.domain === domain && platform.summary);
  const cells = [type.replace(/^mir\./, ""), domain, rounded ? `${events}+` : String(events)];
  return make("tr", "", ...cells.map((cell) => make("td", "", cell)));
}

define({
  async "find-customer"(_, data) {
    for (const part of ["#history", "#linking", "#offer"]) element(part).hidden = true;
    element("#linking .message").textContent = "";
    userExternalId = String(data.get("user")).trim();
    /** @type {History} */
    const history = await ask("POST", "/resolve", { userExternalId });
    element("#history tbody").replaceChildren(...history.counts.map((count) => row(count, history)));
    element("#history").hidden = history.events === 0;
    element("#linking").hidden = false;
    return [total(history), ...caveats(history)].join(" ");
  },
  async "invite-customer"() {
    const { code, url, expiresAt, linked } = await ask("POST", "/links", { userExternalId });
    const [codeBlock, linkBlock] = element("#offer").querySelectorAll("pre");
    codeBlock.textContent = code;
    linkBlock.textContent = url;
    element("#offer").hidden = false;
    const until = new Date(expiresAt).toLocaleString(document.documentElement.lang, {
      dateStyle: "medium",
      timeStyle: "short",
    });
    const invited = text("do.customer.invited", userExternalId, until);
    return linked ? `${invited} ${text("do.customer.linked")}` : invited;
  },
});
