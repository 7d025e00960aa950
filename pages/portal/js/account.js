// The page of an account. The node writes all that it shows; this does what its buttons say.
import { define, leave } from "./actions.js";
import { addPasskey, ask, download, element, hasPasskeys } from "./common.js";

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

define({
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
    download(`${location.hostname}-account.json`, JSON.stringify(data, null, 2));
    return "Saved among your downloads.";
  },
  "delete-account": async () => {
    await ask("DELETE", "/auth/account");
    await leave("/login#deleted");
  },
  "end-organisation": async (id) => {
    await ask("DELETE", `/orgs/${id}`);
  },
});

element("[data-do=add-passkey]").hidden = !hasPasskeys;
