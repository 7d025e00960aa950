// Signs the statements again that were signed before the domain was verified.
import { reason } from "../../js/dom.js";
import { define, refresh } from "./actions.js";
import { element, Refusal, text } from "./common.js";
import { signer } from "./keyring.js";
import { patiently } from "./many.js";
import { watchPublication } from "./publication.js";
import { supersede } from "./supersede.js";

define({
  async "sign-again"() {
    const rows = [...document.querySelectorAll("[data-early]")];
    const message = element(".message", undefined, rows[0].closest("section") ?? document);
    const sign = await signer();
    let signed = 0;
    const summary = () => text("do.early.signed", signed, rows.length);
    /** @type {unknown} */
    let failure;
    for (const row of rows) {
      message.textContent = `${summary()} ${text("do.working")}`;
      const id = row.getAttribute("data-early") ?? "";
      const note = row.getAttribute("data-note") ?? "";
      try {
        if (await patiently(() => supersede(sign, id, note))) signed++;
      } catch (error) {
        failure = error;
        if (!(error instanceof Refusal && error.status === 400)) break; // the next one would fail too
      }
    }
    if (signed > 0) watchPublication(message);
    if (!failure) return summary();
    await refresh();
    throw new Error(`${summary()} ${reason(failure)}`);
  },
});
