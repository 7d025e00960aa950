// What all pages of the portal do: send their forms, make issuers, and look for DNS records.
import "../../js/copy.js";
import { choice, define, leave, refresh, release } from "./actions.js";
import { ask, element, issuer, sentence, text } from "./common.js";

/** Returns a form as the members of a request, without the empty ones. @param {HTMLFormElement} form */
export function membersOf(form) {
  /** @type {Record<string, unknown>} */
  const members = {};
  for (const field of /** @type {NodeListOf<HTMLInputElement>} */ (form.querySelectorAll("[name]:enabled"))) {
    const { name, type, value } = field;
    if (type === "checkbox") members[name] = value === "on" ? field.checked : new FormData(form).getAll(name);
    else if (value.trim() === "" || type === "radio" && !field.checked) continue;
    else if (type === "datetime-local") members[name] = new Date(value).toISOString();
    else members[name] = type === "number" ? Number(value) : value.trim();
  }
  return members;
}

/** Returns the team that a form names. A new one is made once, also if what follows fails. @param {HTMLFormElement} form @param {string} name */
async function teamOf(form, name) {
  const option = element("select", HTMLSelectElement, form).selectedOptions[0];
  const shortened = [...name].slice(0, 60).join("").replace(/\p{Join_Control}$/u, "").trim(); // a cut may strand a joiner
  return option.value ||= (await ask("POST", "/orgs", { name: shortened })).id;
}

/** Creates the issuer that a form names, and returns its ID. @param {FormData} data @param {HTMLFormElement} form */
export async function createIssuer(data, form) {
  const name = String(data.get("name")).trim();
  const { id } = await ask("POST", "/issuers", { name, organisation: await teamOf(form, name), apiKey: false });
  return String(id);
}

document.addEventListener("change", ({ target: box }) => {
  if (!(box instanceof HTMLInputElement && box.dataset.reveals && box.form)) return;
  element(`[name=${box.dataset.reveals}]`, HTMLInputElement, box.form).type = box.checked ? "text" : "password";
});

/**
 * Says what a verified domain still has to change.
 * @param {string} key the fingerprint of the only key whose record counts, or "" @param {string} domain
 */
function stateOfRecords(key, domain) {
  const records = key ? `.record[data-key="${key}"]` : ".record:not([data-key])";
  if (document.querySelector(`${records} .missing`)) return text("do.dns.key");
  return document.querySelector(`${records} .remove`) ? text("do.dns.lost") : text("do.found", domain);
}

define({
  async send(request, _, form) {
    const [method, path] = request.split(" "), members = membersOf(form);
    if (String(members.scopes) === "") throw new Error(text("do.scopes"));
    const answer = await ask(method, path, method === "DELETE" ? undefined : members);
    form.reset();
    if (answer.apiKey ?? answer.secret) {
      element("#secret pre").textContent = answer.apiKey ?? answer.secret;
      await choice("#secret");
      element("#secret pre").textContent = element("#secret small").textContent = "";
    }
    return form.dataset.done;
  },
  async "new-issuer"(_, data, form) {
    await leave(`${data.get("first")}?issuer=${await createIssuer(data, form)}`);
  },
  async "adopt-issuer"(_, data, form) {
    const team = await teamOf(form, text("do.team"));
    const { adopted } = await ask("POST", `/orgs/${team}/issuers`, undefined, { "X-Api-Key": String(data.get("key")).trim() });
    await leave(`/portal?issuer=${adopted}`);
  },
  async "release-issuer"(path) {
    await release(path, [issuer]);
    await leave("/account");
  },
  async "remove-member"(path) {
    await ask("DELETE", path);
    await leave(`/portal/departure?issuer=${issuer}`);
  },
  async join(id) {
    await ask("POST", `/orgs/${id}/invitations/answer`, { accept: true });
    const { issuers: [first] } = await ask("GET", `/orgs/${id}`);
    await leave(first ? `/portal?issuer=${first}` : "/account");
  },
  async decline(id) {
    await ask("POST", `/orgs/${id}/invitations/answer`, { accept: false });
    await leave("/account");
  },
  async "start-domain"(_, data) {
    const typed = String(data.get("domain")).trim(), pasted = /^https?:\/\//i.test(typed);
    const { domain } = await ask("POST", `/issuers/${issuer}/domain`, { domain: pasted ? new URL(typed).hostname.replace(/^www\./, "") : typed });
    deferChecks({ issuer, domain });
  },
  // The button of one key's record names that key. Otherwise all records on the page count.
  async "check-domain"(key) {
    allowChecks();
    const { verified, domain, detail, hint } = await ask("POST", `/issuers/${issuer}/domain/check`);
    const present = element("#issuer .name").dataset.domain ?? "";
    const isOnPage = !present || [present, new URLSearchParams(location.search).get("domain")].includes(domain);
    if (!verified && isOnPage) return `${text("do.dns.token")} ${sentence(detail)} ${hint ? sentence(hint) : ""}`;
    await refresh();
    if (verified) return stateOfRecords(key, domain);
    return `${stateOfRecords(key, present)} ${text("do.dns.other", domain, present)}`;
  },
});

// A resolver remembers that a record was missing. While the address has "unchecked", neither the
// page nor the node looks for new records. That ends when the person asks for a check, or comes
// back from another tab.
const unchecked = () => new URLSearchParams(location.search).has("unchecked");
const showWhetherChecking = () => document.body.classList.toggle("unchecked", unchecked());
showWhetherChecking();

/** @param {Record<string, string>} query the other parameters of the page's address */
export function deferChecks(query) {
  history.replaceState(null, "", `?${new URLSearchParams({ ...query, unchecked: "1" })}`);
  showWhetherChecking();
}

export function allowChecks() {
  if (!unchecked()) return;
  const address = new URL(location.href);
  address.searchParams.delete("unchecked");
  history.replaceState(null, "", address);
  showWhetherChecking();
}

// Live checks get rarer, since each is a row of the access log: after 2, 8, 18, … seconds, and anew when the person comes back.
const awaited = () => /** @type {HTMLElement | null} */ (document.querySelector("[data-repeat]"));
let ticks = 0, button = awaited();
document.addEventListener("visibilitychange", () => {
  ticks = 0;
  if (!document.hidden) allowChecks();
});
setInterval(() => {
  showWhetherChecking(); // an action may have changed the address
  if (button !== awaited()) [ticks, button] = [0, awaited()];
  if (!document.hidden && !unchecked() && Number.isInteger(Math.sqrt(++ticks))) button?.click();
}, 2000);
