// Runs what buttons and forms name in data-do, asks for confirmations, and shows the page as it is afterwards.
import { addPasskey, ask, element, readPage, Refusal, run, text, usePasskey } from "./common.js";

/**
 * An action gets the data-id of its button or form, and returns what to tell the person. If the node wants a
 * confirmation, it is run again after it.
 * @typedef {(id: string, data: FormData, form: HTMLFormElement) => Promise<string | Node | void>} Action
 * @type {Record<string, Action>}
 */
const actions = {};

/** @param {Record<string, Action>} more */
export const define = (more) => Object.assign(actions, more);

/**
 * Shows times as they are where the person is. A page with data-utc stays in UTC, because it also has a history's
 * days. Nodes exchange those as whole days in UTC, which cannot be converted.
 * @param {ParentNode} within
 */
function localTimes(within) {
  if (document.querySelector("main[data-utc]")) return;
  const format = new Intl.DateTimeFormat(document.documentElement.lang, { dateStyle: "medium", timeStyle: "short" });
  for (const shown of within.querySelectorAll("time")) shown.textContent = format.format(new Date(shown.dateTime));
}

/** What the node wrote last. A part that is the same keeps its focus, and what was typed into it. */
let written = liveParts();

function liveParts() {
  return new Map([...document.querySelectorAll("[data-live]")].map((part) => [part, part.innerHTML]));
}

/**
 * Shows another page of the portal in place of this one, so that scripts keep what they hold in memory. The
 * caller has to import the new page's scripts.
 * @param {string} path
 */
export async function become(path) {
  const answer = await fetch(path).catch(() => null);
  if (!answer?.ok || answer.redirected) return leave(path);
  const page = new DOMParser().parseFromString(await answer.text(), "text/html");
  history.replaceState(null, "", path);
  document.title = page.title;
  for (const fallback of page.querySelectorAll("noscript")) fallback.remove(); // DOMParser has made them visible
  document.body.replaceChildren(...page.body.childNodes);
  readPage();
  written = liveParts();
  localTimes(document);
  element("main").focus();
  scrollTo(0, 0);
}

/** Fetches what the node shows now. */
export async function refresh() {
  const answer = await fetch(location.href).catch(() => null);
  if (answer?.redirected) return location.assign("/login"); // the session has ended
  if (!answer?.ok) return; // what was done still counts
  const page = new DOMParser().parseFromString(await answer.text(), "text/html");
  for (const [part, before] of written) {
    const now = page.getElementById(part.id);
    if (!now || now.innerHTML === before) continue;
    written.set(part, now.innerHTML);
    localTimes(now);
    const focused = part.contains(document.activeElement);
    part.replaceChildren(...now.childNodes);
    if (focused) part.closest("section")?.querySelector("h2")?.focus();
  }
}

/** Opens a dialogue and returns the value of the button that closes it. @param {string} selector */
export function choice(selector) {
  const dialog = element(selector, HTMLDialogElement);
  dialog.returnValue = "";
  dialog.showModal();
  return new Promise((resolve) => dialog.addEventListener("close", () => resolve(dialog.returnValue), { once: true }));
}

// The page behind a link that confirms a session tells the one that waits for it.
const tabs = new BroadcastChannel("confirmed");
tabs.onmessage = () => /** @type {HTMLDialogElement | null} */ (document.querySelector("#mailed"))?.close("confirmed");
if (location.hash === "#confirmed") tabs.postMessage("");

/** Asks the person to confirm. It returns false if they do not want to. */
async function confirmed() {
  await refresh(); // which ways are open may have changed
  switch (await choice("#confirm")) {
    case "passkey":
      await usePasskey();
      return true;
    case "add":
      await addPasskey("");
      return true;
    case "link":
      await ask("POST", "/auth/confirm");
      return await choice("#mailed") === "confirmed";
  }
  return false;
}

/** Goes to another page, for good: nothing else happens on this one. @param {string} path */
export const leave = (path) => {
  location.assign(path);
  return new Promise(() => {});
};

/**
 * Releases signers from a team. If one would keep API keys that nobody can revoke, this leads to those keys.
 * @param {string} path @param {string[]} signers their IDs
 */
export async function release(path, signers) {
  try {
    await ask("DELETE", path);
  } catch (error) {
    for (const id of error instanceof Refusal && error.status === 409 ? signers : []) {
      /** @type {{apiKeys: {scopes: string[]}[]}} */
      const { apiKeys } = await ask("GET", `/issuers/${id}/api-keys`);
      const isUnmanaged = apiKeys.length > 0 && !apiKeys.some(({ scopes }) => scopes.includes("manage"));
      if (isUnmanaged) await leave(`/portal/api-keys?issuer=${id}#unmanaged`);
    }
    throw error;
  }
}

/**
 * Does some work, and does it again once the person has confirmed that it is them.
 * @template T @param {() => Promise<T>} work
 */
export async function confirming(work) {
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (error instanceof Refusal && error.status === 401) await refresh(); // the session may have ended
      if (!(error instanceof Refusal && error.confirm)) throw error;
      if (!await confirmed()) throw new Error(text("do.nothing"));
    }
  }
}

/** Asks whether to go on with a button's action. @param {HTMLElement} button @param {string} consequence */
export async function sure(button, consequence) {
  element("#sure h2").textContent = text("do.question", button.ariaLabel ?? button.textContent);
  element("#sure p").textContent = consequence;
  return await choice("#sure") === "yes";
}

/**
 * Returns a question with the values of a form's fields in place of their names in braces.
 * @param {string} question @param {HTMLFormElement} form
 */
function withValues(question, form) {
  const values = new FormData(form);
  return question.replace(/\{(?<name>\w+)\}/g, (placeholder, name) => String(values.get(name) ?? placeholder));
}

/**
 * Returns an error in the words of a form. The API begins a refusal with the name of a member, and the field whose
 * data-member has that name gives its label instead. The field's data-hint replaces a hint that is meant for programs.
 * @param {unknown} error @param {HTMLFormElement} form
 */
function inWordsOf(error, form) {
  if (!(error instanceof Refusal)) return error;
  const [member, ...complaint] = (error.body.error ?? "").split(" ");
  const fields = /** @type {NodeListOf<HTMLInputElement>} */ (form.querySelectorAll("[data-member]"));
  const field = [...fields].find((input) => input.dataset.member === member);
  if (!field) return error;
  const label = field.labels?.[0].firstChild?.textContent?.trim(); // a hint may follow it
  const hint = field.dataset.hint ?? error.body.hint;
  return new Refusal(error.status, { error: text("do.field", label, complaint.join(" ")), hint });
}

/** @param {HTMLElement} asked @param {HTMLElement} button @param {HTMLFormElement} form */
async function start(asked, button, form) {
  const { do: name = "", id = "", dialog, ask: consequence, about } = asked.dataset;
  const section = button.closest("section"), focused = asked.contains(document.activeElement);
  await run(button, async () => {
    // The element that data-about selects tells the subject from others of the same name.
    const subject = about ? `${element(about).innerText}. ` : "";
    if (consequence && !await sure(button, subject + withValues(consequence, form))) return;
    if (dialog && await choice(dialog) !== "yes") return;
    try {
      return await confirming(() => actions[name](id, new FormData(form), form));
    } catch (error) {
      throw inWordsOf(error, form);
    } finally {
      await refresh(); // an action that has failed may have done part of its work
    }
  });
  // The focus stays near a button that is gone.
  if (focused && document.activeElement === document.body) section?.querySelector("h2")?.focus();
}

/** Runs the action of a button, and shows the outcome beside it. @param {HTMLElement} button */
export const press = (button) => start(button, button, document.createElement("form"));

/** Runs the action of a form, and shows the outcome beside it. @param {HTMLFormElement} form */
export const submit = (form) => start(form, element("button:not([type])", HTMLButtonElement, form), form);

document.addEventListener("click", (event) => {
  const button = event.target instanceof Element && event.target.closest("button[data-do]");
  if (button instanceof HTMLElement) press(button);
});
// These forms have method="dialog": before this script runs they send nothing, and so no passphrase either.
document.addEventListener("submit", (event) => {
  const form = event.target;
  if (!(form instanceof HTMLFormElement && form.dataset.do)) return;
  event.preventDefault();
  submit(form);
});

localTimes(document);
