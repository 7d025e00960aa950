// What the team knows about its signing keys: their labels and owners, and which ones await approval.
import { ask, issuer } from "./common.js";

/**
 * Returns what the page says about a key: its state, its name and its owner's address. The node writes that into
 * the page, so that showing a key takes no request.
 * @param {string} fingerprint
 */
export function noteOn(fingerprint) {
  const note = document.querySelector(`#team-keys [data-key="${fingerprint}"]`);
  return note instanceof HTMLElement ? note.dataset : {};
}

/** @param {string} fingerprint @param {{label?: string, owner?: string, rejectReportedDate?: boolean}} change */
export const changeNote = (fingerprint, change) =>
  ask("PATCH", `/issuers/${issuer}/signing-keys/${fingerprint}`, change);

/** Returns what a key is called in lists and dialogues. @param {string} algorithm @param {string} fingerprint */
export function nameOf(algorithm, fingerprint) {
  const { label } = noteOn(fingerprint);
  const technical = `${algorithm} ${fingerprint.slice(0, 8)}`;
  return label ? `\u2068${label}\u2069 (${technical})` : technical; // the label keeps its direction to itself
}
