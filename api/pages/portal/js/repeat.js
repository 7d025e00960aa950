// What happens when somebody signs a file again. A signer has one statement of each type about a file, so a different
// one can only replace it. The same one may lack its codes: if the answer to the first attempt was lost, the node has
// the statement, but the page never sent them.
import { element as make } from "../../js/dom.js";
import { ownAssertions } from "./artifact.js";
import { issuer, linkTo, pageOf, text } from "./common.js";
import { publishedNames } from "./records.js";
import { meaningOf } from "./saying.js";
import { familyOf, isDetailed, missing } from "./signing.js";
import { keptOf } from "./unsigned.js";

/**
 * @typedef {object} Earlier
 * @property {string} id
 * @property {string} type
 * @property {{scope?: string, disputes?: string, context?: string}} signed
 * @property {import("./supersede.js").Metadata} [metadata]
 */

/**
 * Returns the issuer's active statement about a file that has a type, or its opposite.
 * @param {string} hash @param {string} type @param {string} [replaced] the ID of a statement that does not count
 * @returns {Promise<Earlier | undefined>}
 */
export async function earlierStatement(hash, type, replaced) {
  const excluded = type.endsWith("ISSUED_BY") ? ["ISSUED_BY", "NOT_ISSUED_BY"] : [type];
  return (await ownAssertions(hash)).find((a) => !a.revoked && a.id !== replaced && excluded.includes(a.type));
}

/**
 * Reports whether an earlier statement of the same type already says all that a new one would.
 * @param {Earlier} earlier @param {import("./supersede.js").Saying} saying
 */
export function isRepeat({ signed }, { scope, disputes, context }) {
  const addsNothing = (/** @type {unknown} */ now, /** @type {unknown} */ before) => !now || now === before;
  return (
    addsNothing(scope, signed.scope) && addsNothing(disputes, signed.disputes) && addsNothing(context, signed.context)
  );
}

/** Returns a paragraph that quotes a statement, and links to it. @param {Earlier} earlier */
export function presentStatement({ id, type, signed: { scope, context } }) {
  const present = make("p", "", text("do.differs.present"), " ", linkTo(pageOf(id), meaningOf({ type, scope })));
  if (context) present.append(" ", make("q", "", make("bdi", "", context)));
  return present;
}

/** The part of a file's row that shows the present statement, with a box for replacing it. */
export class ReplacementOffer {
  place = make("div", "on-record");
  #box = Object.assign(make("input", ""), { type: "checkbox" });
  /** @type {Earlier | undefined} */
  #offered;

  /** @param {Earlier} earlier */
  show(earlier) {
    this.#offered = earlier;
    const question = make("label", "tick", this.#box, text("do.differs.replace"));
    this.place.replaceChildren(make("div", "caution replacement", presentStatement(earlier), question));
  }

  withdraw() {
    this.#box.checked = false;
    this.place.replaceChildren();
  }

  /** Returns the statement that the signer has chosen to replace, if any. */
  accepted() {
    return this.#box.checked ? this.#offered : undefined;
  }

  /**
   * Reports whether the signer has chosen to replace a statement, and has seen its present title and tags.
   * @param {Earlier} earlier
   */
  covers({ id, metadata }) {
    const seen = this.accepted();
    return seen?.id === id && JSON.stringify(keptOf(seen.metadata)) === JSON.stringify(keptOf(metadata));
  }
}

/**
 * Returns a warning that names the missing codes and says how to add them, or undefined if none is missing.
 * @param {Omit<import("./records.js").Statement, "published">} statement the one that is already published
 * @param {import("./signing.js").Consent} consent what this attempt has asked for
 * @param {import("./records.js").Unsigned[]} records the file's
 */
export async function warningOfMissingCodes(statement, consent, records) {
  const published = await publishedNames(statement);
  if (!published) return undefined;
  const absent = missing({ ...statement, published, consent }, records);
  if (absent.length === 0) return undefined;
  const families = new Set(absent.map(({ name }) => (isDetailed(name) ? familyOf(name) : "code")));
  const nouns = [...families].map((family) => text(`do.family.${family}`));
  const listed = new Intl.ListFormat(document.documentElement.lang).format(nouns);
  const link = linkTo(`/portal/match?issuer=${issuer}`, text("do.twice.add"));
  return Object.assign(make("p", "caution", text("do.twice.missing", listed), " ", link), { role: "alert" });
}
