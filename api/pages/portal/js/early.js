// Signs the statements again that were signed before the domain was verified.
import { reason } from "../../js/dom.js";
import { define, refresh } from "./actions.js";
import { element, Refusal, text } from "./common.js";
import { signer } from "./keyring.js";
import { patiently } from "./many.js";
import { watchPublication } from "./publication.js";
import { supersede } from "./supersede.js";

const listed = () => [...document.querySelectorAll("[data-early]")];

define({
  async "sign-again"() {
    const seen = listed();
    const message = element(".message", undefined, seen[0].closest("section") ?? document);
    const sign = await signer();
    await refresh(); // a colleague may have edited a title
    const rows = listed();
    const wasSeen = (/** @type {Element} */ row) => seen.some((before) => before.isEqualNode(row));
    if (!rows.every(wasSeen)) throw new Error(text("do.early.changed"));
    let signed = 0;
    const summary = () => text("do.early.signed", signed, rows.length);
    /** @type {unknown} */
    let failure;
    for (const row of rows) {
      message.textContent = `${summary()} ${text("do.working")}`;
      const id = row.getAttribute("data-early") ?? "";
      try {
        if (await patiently(() => supersede(sign, id))) signed++;
      } catch (error) {
        failure = error;
        if (!(error instanceof Refusal && error.status === 400)) break; // the next one would fail too
      }
    }
    if (signed > 0) watchPublication(message);
    if (!failure) return summary();
    throw new Error(`${summary()} ${reason(failure)}`);
  },
});
