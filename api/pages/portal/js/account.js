// The page of an account. The node writes all that it shows; this does what its buttons say.
import { say } from "../../js/dom.js";
import { define, leave, release } from "./actions.js";
import { addPasskey, ask, download, element, hasPasskeys, text } from "./common.js";
import "./passkeys.js";

let code = "";

/** @param {boolean} allow */
async function decide(allow) {
  await ask("POST", "/auth/device/decide", { code, allow });
  element("#program").hidden = true;
  element("#code", HTMLInputElement).value = "";
  return text(allow ? "do.program.allowed" : "do.program.denied");
}

define({
  unlock: async () => {
    await ask("GET", "/auth/sessions"); // the node asks a limited session to confirm
    await leave("/account");
  },
  "add-passkey": async (_, form) => {
    await addPasskey(String(form.get("name")));
    const name = element("#name", HTMLInputElement);
    name.value = name.defaultValue;
    return text("do.passkey.added");
  },
  "remove-passkey": async (id) => {
    await ask("DELETE", `/auth/passkeys/${id}`);
    return text("do.passkey.removed");
  },
  "find-program": async (_, form) => {
    element("#program").hidden = true;
    code = String(form.get("code"));
    const { name, scopes } = await ask("POST", "/auth/device/show", { code });
    const program = element("#program");
    const wishes = scopes.map((/** @type {string} */ scope) => text(`do.program.scope.${scope}`));
    const wanted = new Intl.ListFormat(document.documentElement.lang).format(wishes);
    element("strong", undefined, program).replaceChildren(...say("do.program.wants", name, wanted));
    program.hidden = false;
    program.focus();
  },
  "allow-program": () => decide(true),
  "deny-program": () => decide(false),
  share: async (id) => {
    await ask("PATCH", `/links/${id}`, { shared: true, summary: true });
    return text("do.link.shared");
  },
  unshare: async (id) => {
    await ask("PATCH", `/links/${id}`, { shared: false });
    return text("do.link.unshared");
  },
  unlink: async (id) => {
    await ask("DELETE", `/links/${id}`);
    return text("do.link.ended");
  },
  join: async (id) => {
    await ask("POST", `/orgs/${id}/invitations/answer`, { accept: true });
    return text("do.team.joined");
  },
  decline: async (id) => {
    await ask("POST", `/orgs/${id}/invitations/answer`, { accept: false });
    return text("do.team.declined");
  },
  leave: async (id) => {
    await ask("DELETE", `/orgs/${id}/members/${element("main").dataset.account}`);
    return text("do.team.left");
  },
  "new-organisation": async (_, form) => {
    await ask("POST", "/orgs", { name: String(form.get("name")) });
    element("#organisation", HTMLInputElement).value = "";
    return text("do.team.created");
  },
  "end-session": async (id) => {
    await ask("DELETE", `/auth/sessions/${id}`);
    return text("do.session.ended");
  },
  "end-sessions": async () => {
    await ask("DELETE", "/auth/sessions");
    await leave("/login#logged-out");
  },
  "save-data": async () => {
    const data = await ask("POST", "/auth/export");
    download(`${location.hostname}-account.json`, JSON.stringify(data, null, 2));
    return text("do.downloaded");
  },
  "delete-account": async () => {
    await ask("DELETE", "/auth/account");
    await leave("/login#deleted");
  },
  "end-organisation": async (id) => {
    const { issuers } = await ask("GET", `/orgs/${id}`);
    await release(`/orgs/${id}`, issuers ?? []);
    return text("do.team.deleted");
  },
});

document.querySelector("[data-do=add-passkey]")?.toggleAttribute("hidden", !hasPasskeys);
