// Holds a file back if signing it would contradict the issuer or take another publisher's work. The command does the
// same in cmd/mir/internal/archive. It also compares pictures in detail, whereas a person decides here.
import { element as make, reason } from "../../js/dom.js";
import { linkTo, Refusal, text } from "./common.js";
import { statusOf } from "./records.js";
import { earlierStatement } from "./repeat.js";

/** @typedef {{sentence: string, id?: string}} Objection with the ID of the statement that causes it */
/**
 * A statement that is about to be signed.
 * @typedef {object} Planned
 * @property {string} hash
 * @property {string} type
 * @property {() => Promise<object | undefined>} [codes] returns those by which similar files are found
 * @property {string} [replaces] the ID of a statement that ends with it
 */

/** @param {Planned} planned @returns {Promise<Objection[]>} */
async function objectionsTo({ hash, type, codes, replaces }) {
  const status = await statusOf(hash, type, type === "ISSUED_BY" ? await codes?.() : undefined);
  const { opposite, denied = [], revoked, claims = [] } = status;
  // The issuer's own denial of this very file has to be replaced, so no tick can help.
  if (opposite && !opposite.similar && (await earlierStatement(hash, type, replaces))) return [];
  const objections = [];
  const denial = [...denied, opposite].find((related) => related && related.id !== replaces);
  if (denial) {
    const likeness = denial.grade === "strong" || !denial.grade ? "similar" : "related";
    objections.push({
      id: denial.id,
      sentence: text(denial.similar ? `do.held.denied.${likeness}` : "do.held.denied"),
    });
  }
  if (revoked) objections.push({ id: revoked, sentence: text("do.held.revoked") });
  for (const { id, domain, similar } of claims.filter(({ newcomer }) => !newcomer)) {
    objections.push({ id, sentence: text(similar ? "do.held.claimed.similar" : "do.held.claimed", domain) });
  }
  return objections;
}

/** A failed check holds the file back too, unless the person may not sign at all. @param {unknown} error */
function objectionsAfter(error) {
  if (error instanceof Refusal && [401, 403].includes(error.status)) throw error;
  return [{ sentence: text("do.held.unchecked", reason(error)) }];
}

/** The part of a page that says why a file is held back, with a box for signing it anyway. */
export class Hold {
  place = make("div", "on-record");
  #box = Object.assign(make("input", ""), { type: "checkbox" });
  /** The causes of the objections that are shown. A tick covers no others. */
  #shown = "";

  /** @param {string} [name] the file's, if the page has several */
  constructor(name) {
    if (name) this.#box.ariaLabel = `${text("do.held.sign")}: ${name}`;
  }

  /** Reports whether a statement may be signed, and otherwise shows why not. @param {Planned} planned */
  async allows(planned) {
    /** @type {Objection[]} */
    const objections = planned.type === "NOT_ISSUED_BY" ? [] : await objectionsTo(planned).catch(objectionsAfter);
    const causes = JSON.stringify(objections.map(({ id }) => id));
    if (this.#box.checked && causes === this.#shown) return true;
    this.release();
    if (objections.length === 0) return true;
    this.#shown = causes;
    const reasons = objections.map(({ sentence, id }) =>
      make("p", "", sentence, " ", id ? linkTo(`/a/${id}`, text("do.held.open")) : ""),
    );
    const question = make("label", "tick", this.#box, text("do.held.sign"));
    this.place.append(make("div", "caution held", make("strong", "", text("do.held")), ...reasons, question));
    return false;
  }

  release() {
    this.#box.checked = false;
    this.place.replaceChildren();
  }
}
