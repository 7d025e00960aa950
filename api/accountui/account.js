// The page of an account. The node writes all that it shows; this does what its buttons say.
import { addPasskey, ask, element, hasPasskeys, Refusal, run, usePasskey } from "./common.js";

/** Shows times as they are where the person is. @param {ParentNode} within */
function localTimes(within) {
  const day = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium" });
  const hour = new Intl.DateTimeFormat("en-GB", { timeStyle: "short" });
  const today = day.format(new Date());
  for (const shown of within.querySelectorAll("time")) {
    const time = new Date(shown.dateTime);
    shown.textContent = `${day.format(time) === today ? "today" : day.format(time)}, ${hour.format(time)}`;
  }
}

/** Fetches what the node shows now. */
async function refresh() {
  const answer = await fetch("/account");
  if (answer.redirected) return location.assign("/login"); // the session has ended
  const page = new DOMParser().parseFromString(await answer.text(), "text/html");
  localTimes(page);
  for (const part of document.querySelectorAll("[data-live]")) {
    part.replaceChildren(...element(`#${part.id}`, undefined, page).childNodes);
  }
}

/** Opens a dialogue and returns the value of the button that closes it. @param {string} selector */
function choice(selector) {
  const dialog = element(selector, HTMLDialogElement);
  dialog.returnValue = "";
  dialog.showModal();
  return new Promise((resolve) => dialog.addEventListener("close", () => resolve(dialog.returnValue), { once: true }));
}

// The page behind a link that confirms a session tells the one that waits for it.
const tabs = new BroadcastChannel("confirmed");
tabs.onmessage = () => element("#mailed", HTMLDialogElement).close("confirmed");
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
const leave = (path) => {
  location.assign(path);
  return new Promise(() => {});
};

/** What programs may do, by their scopes. @type {Record<string, string>} */
const scopeWords = { account: "see your account with its e-mail address" };

let code = "";

/** @param {boolean} allow */
async function decide(allow) {
  await ask("POST", "/auth/device/decide", { code, allow });
  element("#program").hidden = true;
  element("#code", HTMLInputElement).value = "";
  return allow ? "Allowed. The program goes on by itself." : "Denied.";
}

let offered = "";

/** @param {string} message */
function closeOffer(message) {
  element("#offer").hidden = true;
  element("#invitation", HTMLInputElement).value = "";
  return message;
}

/**
 * What the buttons and forms do, by their data-do. Each returns what to tell the person.
 * @type {Record<string, (id: string, form: FormData) => Promise<string | void>>}
 */
const actions = {
  "add-passkey": async (_, form) => {
    await addPasskey(String(form.get("name")));
    const name = element("#name", HTMLInputElement);
    name.value = name.defaultValue;
    return "Added. Next time, log in with it.";
  },
  "remove-passkey": async (id) => {
    await ask("DELETE", `/auth/passkeys/${id}`);
    return "Removed. Your device may offer it still: remove it there too.";
  },
  "find-program": async (_, form) => {
    element("#program").hidden = true;
    code = String(form.get("code"));
    const { name, scopes } = await ask("POST", "/auth/device/show", { code });
    const program = element("#program");
    element("bdi", undefined, program).textContent = name;
    element("span", undefined, program).textContent =
      scopes.map((/** @type {string} */ scope) => scopeWords[scope] ?? scope).join(", and to ");
    program.hidden = false;
    program.focus();
  },
  "allow-program": () => decide(true),
  "deny-program": () => decide(false),
  "find-offer": async (_, form) => {
    const offer = element("#offer");
    offer.hidden = true;
    offered = String(form.get("code"));
    const { domain, name } = await ask("POST", "/links/show", { code: offered });
    element("strong", undefined, offer).textContent = domain;
    element("bdi", undefined, offer).textContent = name;
    offer.hidden = false;
    offer.focus();
  },
  "accept-offer": async () => {
    await ask("POST", "/links/accept", { code: offered });
    return closeOffer("Linked.");
  },
  "ignore-offer": async () => closeOffer("Nothing was linked."),
  share: async (id) => {
    await ask("PATCH", `/links/${id}`, { shared: true });
    return "Shared with the others that you share.";
  },
  unshare: async (id) => {
    await ask("PATCH", `/links/${id}`, { shared: false });
    return "No longer shared.";
  },
  unlink: async (id) => {
    await ask("DELETE", `/links/${id}`);
    return "Unlinked.";
  },
  join: async (id) => {
    await ask("POST", `/orgs/${id}/invitations/answer`, { accept: true });
    return "Welcome.";
  },
  decline: async (id) => {
    await ask("POST", `/orgs/${id}/invitations/answer`, { accept: false });
    return "Declined.";
  },
  leave: async (id) => {
    await ask("DELETE", `/orgs/${id}/members/${element("main").dataset.account}`);
    return "You left.";
  },
  "new-organisation": async (_, form) => {
    await ask("POST", "/orgs", { name: String(form.get("name")) });
    element("#organisation", HTMLInputElement).value = "";
    return "Made. You own it.";
  },
  "end-session": async (id) => {
    await ask("DELETE", `/auth/sessions/${id}`);
    return "Logged out there.";
  },
  "end-sessions": async () => {
    await ask("DELETE", "/auth/sessions");
    await leave("/login#logged-out");
  },
  "save-data": async () => {
    const data = await ask("POST", "/auth/export");
    const link = document.createElement("a");
    link.href = URL.createObjectURL(new Blob([JSON.stringify(data, null, 2)], { type: "application/json" }));
    link.download = `${location.hostname}-account.json`;
    link.click();
    return "Saved among your downloads.";
  },
  "delete-account": async () => {
    await ask("DELETE", "/auth/account");
    await leave("/login#deleted");
  },
};

/**
 * Does an action, and does it again once the person has confirmed that it is them.
 * @param {() => Promise<string | void>} action
 */
async function act(action) {
  for (;;) {
    try {
      const message = await action();
      await refresh();
      return message;
    } catch (error) {
      if (error instanceof Refusal && error.status === 401) await refresh(); // the session may have ended
      if (!(error instanceof Refusal && error.confirm)) throw error;
      if (!await confirmed()) return "Nothing was done.";
    }
  }
}

/** @param {HTMLElement} asked @param {HTMLElement} button @param {FormData} form */
async function start(asked, button, form) {
  const { do: name = "", id = "" } = asked.dataset;
  const section = button.closest("section");
  await run(button, async () => {
    if (name === "delete-account" && await choice("#delete") !== "yes") return;
    return act(() => actions[name](id, form));
  });
  // The focus stays near a button that is gone.
  if (document.activeElement === document.body && section) element("h2", undefined, section).focus();
}

document.addEventListener("click", (event) => {
  const button = event.target instanceof Element && event.target.closest("button[data-do]");
  if (button instanceof HTMLElement) start(button, button, new FormData());
});
document.addEventListener("submit", (event) => {
  const form = event.target;
  if (!(form instanceof HTMLFormElement && form.dataset.do)) return;
  event.preventDefault();
  start(form, element("button", HTMLButtonElement, form), new FormData(form));
});

element("[data-do=add-passkey]").hidden = !hasPasskeys;
localTimes(document);
