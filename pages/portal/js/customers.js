// The page on which a shop looks up a customer, and invites them to link their account.
import { element as make } from "../../js/dom.js";
import { define } from "./actions.js";
import { ask, element, text } from "./common.js";

/** The ID of the customer whose history is shown. It is sent in bodies only, so that no address has it. */
let userExternalId = "";

/** @param {string} time */
const day = (time) => new Date(time).toLocaleDateString(document.documentElement.lang, { dateStyle: "medium" });

/** @param {{type: string, domain: string, events: number}} count */
function row({ type, domain, events }) {
  const cells = [type.replace(/^mir\./, ""), domain, String(events)];
  return make("tr", "", ...cells.map((cell) => make("td", "", cell)));
}

define({
  async "find-customer"(_, data) {
    for (const part of ["#history", "#linking", "#offer"]) element(part).hidden = true;
    element("#linking .message").textContent = "";
    userExternalId = String(data.get("user")).trim();
    const { events, firstSeen, lastSeen, counts } = await ask("POST", "/resolve", { userExternalId });
    element("#history tbody").replaceChildren(...counts.map(row));
    element("#history").hidden = events === 0;
    element("#linking").hidden = false;
    if (events === 0) return text("do.customer.none", userExternalId);
    return text(
      events === 1 ? "do.customer.found.1" : "do.customer.found",
      userExternalId,
      events,
      day(firstSeen),
      day(lastSeen),
    );
  },
  async "invite-customer"() {
    const { code, url, expiresAt } = await ask("POST", "/links", { userExternalId });
    if (!code) return text("do.customer.linked", userExternalId);
    const [codeBlock, linkBlock] = element("#offer").querySelectorAll("pre");
    codeBlock.textContent = code;
    linkBlock.textContent = url;
    element("#offer").hidden = false;
    const until = new Date(expiresAt).toLocaleString(document.documentElement.lang, {
      dateStyle: "medium",
      timeStyle: "short",
    });
    return text("do.customer.invited", userExternalId, until);
  },
});
