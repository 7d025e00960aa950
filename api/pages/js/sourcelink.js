// The link from a statement to its source, which is the last word of its signed context.
// The Go package internal/format/sourcelink describes the format.

const MAX_CONTEXT = 500; // characters
const SIGNED_LINK = /^https:\/\/(?<host>[a-z0-9-]+(?:\.[a-z0-9-]+)+)(?:[/?#][!-~]*)?(?<![.,;:!)])$/;
const TYPED_LINK = /^(?:https:\/\/)?(?<host>[^/?#:@\\\s]+)(?<rest>[/?#].*)?$/i;

/** @param {string} link */
const hostOf = (link) => SIGNED_LINK.exec(link)?.groups?.host ?? "";

/** @param {string} text */
const percentEncoded = (text) =>
  [...new TextEncoder().encode(text)].map((byte) => `%${byte.toString(16).toUpperCase().padStart(2, "0")}`).join("");

/** Returns the link for an address as a person types it, or "". @param {string} address */
function linkTo(address) {
  const { host, rest = "" } = TYPED_LINK.exec(address)?.groups ?? {};
  if (!host || !URL.canParse(`https://${host}`)) return "";
  const ascii = new URL(`https://${host}`).hostname.replace(/\.$/, "");
  const link = `https://${ascii}${rest.replace(/[^!-~]|[.,;:!)]$/gu, percentEncoded)}`;
  return hostOf(link) ? link : "";
}

/** Returns the words of a context and its link, which is "" if there is none. @param {string} context */
export function split(context) {
  const trimmed = context.trimEnd();
  const link = trimmed.split(/[ \t\n]/).at(-1) ?? "";
  return hostOf(link) ? { words: trimmed.slice(0, -link.length).trimEnd(), link } : { words: context, link: "" };
}

/**
 * Returns a context that ends with a link to the address, in place of any link that it had. An empty
 * address changes nothing. It throws an error for the signer if the address is no link, or does not fit.
 * @param {string} context @param {string} address
 */
export function attach(context, address) {
  if (!address.trim()) return context;
  const link = linkTo(address.trim());
  if (!link) throw new Error("the link must be a web address that begins with https://, without a user name or a port");
  const joined = `${split(context).words.trim()} ${link}`.trim();
  const { length } = [...joined];
  if (length > MAX_CONTEXT) {
    throw new Error(`the context and the link have ${length} characters together, and the limit is ${MAX_CONTEXT}`);
  }
  return joined;
}

/**
 * Reports whether a link leads to the domain or to one of its subdomains. Readers are offered no other.
 * @param {string} link @param {string} domain in lower case, or "" for none
 */
export const onDomain = (link, domain) => domain !== "" && `.${hostOf(link)}`.endsWith(`.${domain}`);
