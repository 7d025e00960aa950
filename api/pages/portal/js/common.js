// What the pages share: requests to this node, passkeys, and messages beside what they concern.
import { element as make, plainText } from "../../js/dom.js";

const page = element("main").dataset;

// Links and passkeys work at the node's own address alone, whatever other names lead here.
const home = document.querySelector("link[rel=canonical]");
if (home instanceof HTMLLinkElement && new URL(home.href).origin !== location.origin) {
  location.replace(new URL(page.wanted ?? location.pathname + location.search, home.href));
}

/** The ID of the issuer that the page acts for, or "". */
export let issuer = "";
let skew = 0;

/** Reads the issuer and the node's time from the page. */
export function readPage() {
  const { dataset } = element("main");
  issuer = dataset.issuer ?? "";
  skew = Number(dataset.now) - Date.now();
}
readPage();

/** Signatures need the node's time, and the device's clock may be wrong. */
export const nodeTime = () => new Date(Date.now() + skew);

/** Returns a text of package words. */
export const text = plainText;

/** An answer that is no success. Its text is for people. */
export class Refusal extends Error {
  /** @param {number} status @param {{error?: string, hint?: string, confirm?: boolean}} body @param {Headers} [headers] */
  constructor(status, body, headers) {
    super(body.error ? [body.error, body.hint ?? ""].filter(Boolean).map(sentence).join(" ") : text("do.silent"));
    this.status = status;
    this.body = body;
    this.confirm = body.confirm === true;
    /** After so many seconds it may succeed; 0 if the node does not say. */
    this.wait = Number(headers?.get("Retry-After") ?? 0);
  }
}

/** Names of members and domains keep their small letter. @param {string} words */
export const sentence = (words) => words.replace(/^[a-z](?=[a-z']*([ :,]|$))/, (first) => first.toUpperCase()).replace(/[^.?]$/, "$&.");

/**
 * Sends a request to this node, for the page's issuer.
 * @param {string} method @param {string} path @param {object} [body] @param {Record<string, string>} [headers]
 */
export async function request(method, path, body, headers = {}) {
  if (body) headers["Content-Type"] = "application/json";
  if (issuer) headers["X-Issuer"] ??= issuer;
  const answer = await fetch(path, { method, headers, body: body && JSON.stringify(body) }).catch(() => { throw new Refusal(0, {}); });
  if (answer.status === 401 && issuer && !(await fetch("/auth/session")).ok) {
    throw new Refusal(401, { error: text("do.out") });
  }
  if (answer.ok) return answer;
  const refusal = new Refusal(answer.status, await answer.json().catch(() => ({})), answer.headers);
  if (refusal.status === 403 && !refusal.confirm) await checkMembership();
  throw refusal;
}

/** Throws if the person has been removed from the team of the page's issuer since the page was loaded. */
export async function checkMembership() {
  const { team } = element("main").dataset;
  if (!team) return;
  /** @type {{organisations?: {id: string}[]}} */
  const { organisations } = await fetch("/orgs").then((answer) => answer.json()).catch(() => ({}));
  if (organisations?.every(({ id }) => id !== team)) throw new Refusal(403, { error: text("do.removed") });
}

/** Is request, and returns the JSON. @param {Parameters<typeof request>} asked */
export const ask = async (...asked) => (await request(...asked)).json();

/** @param {string} name @param {string} content */
export function download(name, content) {
  const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
}

/** @param {string} assertion its ID */
export const pageOf = (assertion) => `/portal/assertion?issuer=${issuer}&id=${assertion}`;

/** The link opens beside the page, which keeps its files. @param {string} href @param {string} label */
export const linkTo = (href, label) => Object.assign(make("a", "", make("bdi", "", label)), { href, target: "_blank" });

/** @param {string} action @param {string} id @param {string} label @param {string} about for screen readers */
export function buttonFor(action, id, label, about) {
  const button = Object.assign(make("button", "", label), { type: "button", ariaLabel: `${label}: ${about}` });
  Object.assign(button.dataset, { do: action, id });
  return button;
}

export const hasPasskeys = "parseRequestOptionsFromJSON" in (window.PublicKeyCredential ?? {});

/** What browsers' errors mean to people. @type {Record<string, string>} */
const passkeyErrors = {
  NotAllowedError: text("do.passkey.cancelled"),
  InvalidStateError: text("do.passkey.exists"),
};

/** @param {ArrayBuffer} bytes */
function toBase64URL(bytes) {
  const base64 = btoa(String.fromCharCode(...new Uint8Array(bytes)));
  return base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/**
 * Returns how the browser can reach a new passkey. That is only a hint, and not every password manager has it.
 * @param {AuthenticatorAttestationResponse} response
 */
function transportsOf(response) {
  try {
    return response.getTransports();
  } catch {
    return [];
  }
}

/**
 * Returns what the node needs of a credential. It does not call toJSON(), because password managers return
 * imitations of credentials on which that method is missing or throws "Illegal invocation". The results of
 * extensions are left out, so that the secret of the PRF stays in the browser.
 * @param {PublicKeyCredential} credential
 */
function credentialAsJSON({ id, rawId, type, response }) {
  /** @type {Record<string, string | string[]>} */
  const encoded = { clientDataJSON: toBase64URL(response.clientDataJSON) };
  if ("attestationObject" in response) {
    const made = /** @type {AuthenticatorAttestationResponse} */ (response);
    encoded.attestationObject = toBase64URL(made.attestationObject);
    encoded.transports = transportsOf(made);
  } else {
    const used = /** @type {AuthenticatorAssertionResponse} */ (response);
    encoded.authenticatorData = toBase64URL(used.authenticatorData);
    encoded.signature = toBase64URL(used.signature);
    if (used.userHandle) encoded.userHandle = toBase64URL(used.userHandle);
  }
  return { id, rawId: toBase64URL(rawId), type, response: encoded, clientExtensionResults: {} };
}

/**
 * Has the browser use or make a passkey.
 * @param {string} path where its answer goes; path/options asks for it
 * @param {(publicKey: any) => Promise<Credential | null>} use
 * @param {object} [more] members for both requests, so that the node can refuse them before a passkey is made
 * @param {string} [to] where the answer goes instead of path
 */
async function ceremony(path, use, more, to = path) {
  const { ceremony, options } = await ask("POST", `${path}/options`, more);
  const credential = await use(options.publicKey).catch((error) => {
    throw new Error(passkeyErrors[error.name] ?? error.message);
  });
  if (!credential) throw new Error(passkeyErrors.NotAllowedError);
  const answer = credentialAsJSON(/** @type {PublicKeyCredential} */ (credential));
  return ask("POST", to, { ceremony, credential: answer, ...more });
}

/** @param {PublicKeyCredentialRequestOptionsJSON} options */
const getPasskey = (options) =>
  navigator.credentials.get({ publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(options) });

/** Logs in, or confirms the session, with one of the person's passkeys. */
export const usePasskey = () => ceremony("/auth/passkey", getPasskey);

/** Has a passkey that was reported as lost object to that report. */
export const objectWithPasskey = () => ceremony("/auth/passkey", getPasskey, undefined, "/auth/passkey/object");

/** Has a passkey cancel this session's report of its loss. */
export const restorePasskey = () => ceremony("/auth/passkey", getPasskey, undefined, "/auth/passkeys/restore");

/** Makes a passkey for the account, which can protect signing keys if the device has a PRF. @param {string} name */
export const addPasskey = (name) => ceremony("/auth/passkeys", (options) =>
  navigator.credentials.create({
    publicKey: { ...PublicKeyCredential.parseCreationOptionsFromJSON(options), extensions: { prf: {} } },
  }), { name });

/**
 * Returns an element of the page.
 * @template {HTMLElement} [T=HTMLElement]
 * @param {string} selector
 * @param {{new (): T}} [kind]
 * @param {ParentNode} [within]
 * @returns {T}
 */
export function element(selector, kind, within = document) {
  const found = within.querySelector(selector);
  if (!(found instanceof (kind ?? HTMLElement))) throw new Error(`the page has no ${selector}`);
  return /** @type {T} */ (found);
}

/**
 * Does the work of a button, which does nothing else meanwhile, and says beside it what came of that.
 * @param {HTMLElement} button
 * @param {() => Promise<string | Node | void>} work
 */
export async function run(button, work) {
  if (button.ariaBusy === "true") return;
  const message = element(".message", undefined, button.closest("section") ?? document);
  message.textContent = "";
  message.classList.remove("bad");
  button.ariaBusy = button.ariaDisabled = "true"; // disabled would take the focus away
  try {
    message.replaceChildren(await work() ?? "");
  } catch (error) {
    message.textContent = error instanceof Error ? error.message : String(error);
    message.classList.add("bad");
  } finally {
    button.ariaBusy = button.ariaDisabled = null;
  }
}
