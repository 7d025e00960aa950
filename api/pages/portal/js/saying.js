// The fields in which people choose what they sign, and the preview of the headline that results.
import { element as make, parseHTML, reason } from "../../js/dom.js";
import { attach, onDomain, split } from "../../js/sourcelink.js";
import { assertionsAbout, isOwn } from "./artifact.js";
import { element, issuer, request, sentence, text } from "./common.js";
import { heldKeys } from "./keyring.js";
import { membersOf } from "./portal.js";

/** How long typing must pause before the preview is fetched again, in milliseconds. */
const PREVIEW_DELAY = 250;
const STATEMENT_FORMS = "[data-do=sign], [data-do=supersede], [data-do=edit], [data-do=revoke]";
const PREVIEWED_FIELDS =
  "[name=choice], [name=kind], [data-for] input, [name=context], [name=link], [name=public], [name=exact]";

/**
 * Returns the type that a form has chosen, or "".
 * @param {HTMLFormElement} form
 */
export function typeOf(form) {
  const { choice = "", kind = "" } = membersOf(form);
  return String(choice === "other" ? kind : choice);
}

/**
 * Returns the ID of the assertion that somebody means by a pasted link or ID. A link to the file's page is
 * enough if only one statement there can be meant. Errors are for people.
 * @param {string} pasted @param {string} hash of the file that is being signed
 */
async function disputedID(pasted, hash) {
  const joined = pasted.toLowerCase().replace(/\s/g, ""); // mail programs break lines
  const id = joined.match(/assertion_[0-9a-f]{64}(?![0-9a-f])/)?.[0];
  const digits = joined.match(/(?<![0-9a-f])[0-9a-f]{64}(?![0-9a-f])/)?.[0];
  if (!digits) throw new Error(text("do.dispute.unknown"));
  const all = await assertionsAbout(hash);
  if (id || digits !== hash) {
    const named = all.find((a) => a.id === (id ?? `assertion_${digits}`));
    if (!named) throw new Error(text("do.dispute.other"));
    return named.id;
  }
  const others = all.filter((a) => !a.revoked && !isOwn(a));
  if (others.length !== 1) throw new Error(text(others.length > 0 ? "do.dispute.several" : "do.dispute.none"));
  return others[0].id;
}

/**
 * Returns the members that a form signs about a file. It reads the form at once, before it waits for anything.
 * @param {HTMLFormElement} form @param {string} hash
 */
export const sayingOf = (form, hash) => readSaying(form)(hash);

/**
 * Reads a form, and returns a function that gives the members to sign about a file. Later changes to the form
 * do not affect it, so all files of a batch get the statement that was on the button.
 * @param {HTMLFormElement} form
 */
export function readSaying(form) {
  const type = typeOf(form);
  const { scope, disputes } = membersOf(form);
  const context = contextOf(form) || undefined;
  return async (/** @type {string} */ hash) => ({
    type,
    scope,
    disputes: disputes && (await disputedID(String(disputes), hash)),
    context,
  });
}

/** Returns the context to sign, which ends with the link. Errors are for people. @param {HTMLFormElement} form */
function contextOf(form) {
  const { context = "", link = "" } = membersOf(form);
  try {
    return attach(String(context), String(link));
  } catch (error) {
    throw new Error(sentence(reason(error)));
  }
}

/** Says why readers would not be offered a form's link, or returns "". @param {HTMLFormElement} form */
function linkAdvice(form) {
  const domain = element("#issuer .name").dataset.domain ?? "";
  try {
    const { link } = split(contextOf(form));
    if (!link || onDomain(link, domain)) return "";
    return domain ? text("do.link.elsewhere", domain) : text("do.link.unverified");
  } catch {
    return ""; // the preview and the button say what is wrong with it
  }
}

/** @param {unknown} typed tags with commas between them */
export function tagsOf(typed) {
  const tags = String(typed ?? "").split(",");
  return [...new Set(tags.map((tag) => tag.trim()).filter(Boolean))];
}

/**
 * The file that a preview is about. `hasOthers` is set if other files will be signed with it, and `replaces` is the
 * ID of an assertion that is being superseded. `copies` says how readers will find copies of the file.
 * @typedef {{hash: string, hasOthers?: boolean, replaces?: string, copies?: () => Promise<string>}} Previewed
 */

/** The form of a page, with the fields, the button and the preview that depend on its choice. */
class Saying {
  /** @type {Previewed | undefined} */
  file;
  /** @type {string | undefined} the label that was last chosen from the list */
  label;
  timer = 0;
  /** Counts the requests for a preview, so that a slow answer cannot replace a newer one. */
  asked = 0;

  /** @param {HTMLFieldSetElement} choices */
  constructor(choices) {
    this.form = /** @type {HTMLFormElement} */ (choices.form);
    this.earlierType = choices.dataset.type;
    this.kind = element("[name=kind]", HTMLSelectElement, this.form);
    this.button = element("button.main", HTMLButtonElement, this.form);
    this.action = this.button.textContent;
    this.box = element("#headline");
    this.copyBox = element("#copy-headline");
    this.form.addEventListener("input", ({ target }) => {
      this.followLabel(target);
      if (target instanceof Element && target.matches(PREVIEWED_FIELDS)) this.update();
      // Advice that came only when the field is left would move the form under the next click.
      element("#link-advice").textContent = linkAdvice(this.form);
    });
    addEventListener("pageshow", () => this.update()); // "Back" can restore what was chosen
    this.update();
  }

  /**
   * Keeps the chosen label and the field "Details" in step, so that the button says what will be signed.
   * @param {EventTarget | null} changed
   */
  followLabel(changed) {
    const details = element("[name=scope]", HTMLInputElement, this.form);
    const label = this.kind.selectedOptions[0]?.dataset.scope;
    if (changed === this.kind) {
      if (label || details.value === this.label) details.value = label ?? "";
      this.label = label;
    } else if (changed === details && label) {
      // The first option with this value is the plain type.
      this.kind.selectedIndex = [...this.kind.options].findIndex(({ value }) => value === this.kind.value);
    }
  }

  update() {
    const other = element("[value=other]", HTMLInputElement, this.form).checked;
    show(this.kind, other);
    const type = typeOf(this.form);
    for (const label of this.form.querySelectorAll("label")) {
      if (!label.dataset.for) continue;
      const field = element("input", HTMLInputElement, label);
      const needed = label.dataset.for.split(" ").includes(type);
      // An assertion that is replaced by one of the same type keeps a field that it came with.
      show(field, needed || (field.defaultValue !== "" && type === this.earlierType));
      field.required = needed && field.name === "scope";
    }
    const meaning = other ? this.kind.selectedOptions[0] : this.form.querySelector(":checked + span strong");
    this.button.textContent = type ? text("do.meaning", this.action, meaning?.textContent) : this.action;

    // The headline of an earlier choice must never stand beside the button of the present one.
    clearTimeout(this.timer);
    const asked = ++this.asked;
    const file = this.file;
    this.box.replaceChildren();
    this.copyBox.replaceChildren();
    if (!type || !file) return;
    this.timer = window.setTimeout(() => this.showPreview(file, asked), PREVIEW_DELAY);
  }

  /**
   * Shows what readers of the file will see, and then what readers of a copy will see. The second part
   * needs the file's codes, which can take a minute for a video.
   * @param {Previewed} file @param {number} asked the number of this request
   */
  async showPreview(file, asked) {
    const append = (/** @type {Node[]} */ ...shown) => {
      if (asked === this.asked) this.box.append(...shown);
    };
    try {
      const page = await this.preview(file);
      append(headlineOf(page), ...page.querySelectorAll("#outranked"));
      if (file.hasOthers) append(make("p", "hint", text("do.preview.first")));
      const copies = await file.copies?.();
      if (!copies || asked !== this.asked) return;
      const ofCopy = await this.preview(file, copies);
      if (asked === this.asked) this.copyBox.replaceChildren(...copyPreviewOf(ofCopy));
    } catch (error) {
      append(make("p", "bad", text("do.preview.failed", reason(error))));
    }
  }

  /**
   * Asks the node for the headline that the file's public page would have, or with `copies` that of a copy.
   * @param {Previewed} file @param {string} [copies]
   */
  async preview({ hash, replaces }, copies) {
    const { type, scope, disputes, context } = await sayingOf(this.form, hash);
    const key = (await heldKeys()).find(({ state }) => state === "active")?.key.fingerprint;
    const draft = { issuer, hash, type, scope, context, disputes, replaces, key, copies };
    const given = Object.entries(draft).filter(([, value]) => value);
    const query = new URLSearchParams(given.map(([parameter, value]) => [parameter, String(value)]));
    const answer = await request("GET", `/sign/preview?${query}`);
    if (answer.redirected) throw new Error(text("do.out"));
    return parseHTML(await answer.text());
  }
}

/** Returns the title and the headline of a copy's preview, or the sentence that none is found. @param {Document} page */
function copyPreviewOf(page) {
  const title = make("p", "eyebrow", element("h1", undefined, page).textContent ?? "");
  return [title, page.querySelector("#exact-only") ?? headlineOf(page)];
}

// Editors for Arabic and Hebrew add invisible direction marks, which cannot be signed and which nobody
// can find. They go before any other listener reads the field, so the preview shows what will be signed.
addEventListener(
  "input",
  ({ target: field }) => {
    const isText = field instanceof HTMLTextAreaElement || (field instanceof HTMLInputElement && field.type === "text");
    if (!isText || !field.form?.matches(STATEMENT_FORMS)) return;
    for (const { index } of [...field.value.matchAll(/\p{Bidi_Control}/gu)].reverse()) {
      field.setRangeText("", index, index + 1);
    }
  },
  { capture: true },
);

/** @param {HTMLInputElement | HTMLSelectElement} field @param {boolean} needed */
function show(field, needed) {
  field.disabled = !needed;
  field.parentElement?.toggleAttribute("hidden", !needed);
}

/**
 * Takes the headline out of a page. It becomes a paragraph, because it is not a heading of the page that quotes it.
 * @param {Document} page
 */
export function headlineOf(page) {
  const headline = element(".headline", undefined, page);
  const heading = element("h2", undefined, headline);
  heading.replaceWith(make("p", "quoted", ...heading.childNodes));
  for (const link of headline.querySelectorAll("a")) link.target = "_blank"; // the page keeps its files
  return headline;
}

const choices = document.querySelector("#saying");
const saying = choices instanceof HTMLFieldSetElement ? new Saying(choices) : undefined;

/**
 * Sets the file that the preview is about.
 * @param {Previewed | undefined} file
 */
export function previewFor(file) {
  if (!saying || JSON.stringify(file) === JSON.stringify(saying.file)) return;
  saying.file = file;
  saying.update();
}

/** Clears the choice and its fields, so that they cannot become the default for the next files. */
export function clearSaying() {
  if (!saying) return;
  for (const field of saying.form.querySelectorAll("input")) {
    if (field.name === "choice") field.checked = false;
    else if (field.closest("[data-for]") || field.name === "link") field.value = "";
  }
  element("#link-advice").textContent = "";
  saying.kind.value = "";
  saying.update();
}

/**
 * Returns the choice of the form that a statement stands for: its label, or else its type and details.
 * @param {{type: string, scope?: unknown}} statement
 */
export function meaningOf({ type, scope }) {
  const kind = text(`portal.type.${type}`);
  if (!scope) return kind;
  const options = [...(saying?.kind.options ?? [])];
  return options.find(({ value, dataset }) => value === type && dataset.scope === scope)?.text ?? `${kind}: ${scope}`;
}
