// Finds a domain's node as peers do (docs/spec/peers.md, "Descriptors"). It needs the DNS of Node.js.
import { readObject } from "./assertion.js";
import { base64url, hex } from "./bytes.js";
import { readKeys, verifies } from "./keys.js";
import { sha256 } from "./sha256.js";
import { timestamp } from "./time.js";

/** @typedef {{name: string, port: number, priority: number, weight: number}} Service */
/** @typedef {{resolveSrv(name: string): Promise<Service[]>, resolveTxt(name: string): Promise<string[][]>}} Resolver */

const DNS = "node:dns/promises"; // a variable keeps bundlers for browsers from looking for this module
const MAX_SERVICES = 3;
const MAX_DOCUMENT = 64 * 1024;
const CLOCKS_DIFFER = 300_000; // milliseconds

/** @param {string} url @param {number} timeout */
async function readDocument(url, timeout) {
  const response = await fetch(url, { signal: AbortSignal.timeout(timeout) });
  const pieces = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  try {
    if (!response.ok || !pieces) throw new Error(`${url} answered with status ${response.status}`);
    if (!response.url.startsWith("https:")) throw new Error(`${url} redirects to an address without HTTPS`);
    let text = "";
    for (let piece = await pieces.read(); !piece.done; piece = await pieces.read()) {
      text += piece.value;
      if (text.length > MAX_DOCUMENT) throw new Error(`${url} is too large`);
    }
    return text;
  } finally {
    await pieces?.cancel();
  }
}

/**
 * Returns the key that signed a descriptor if its domain publishes it, in DNS or on its website.
 * @param {{domain: string, keyFingerprint: string, issuedAt: string}} descriptor
 * @param {Resolver} dns @param {number} timeout
 */
async function publishedKey({ domain, keyFingerprint, issuedAt }, dns, timeout) {
  for (const parts of await dns.resolveTxt(`_mir-key.${domain}`).catch(() => [])) {
    const raw = base64url(/^mir-key=(?<key>.*)$/.exec(parts.join(""))?.groups?.key ?? "", 43);
    if (raw && hex(sha256(raw)) === keyFingerprint) return raw;
  }
  const key = readKeys(await readDocument(`https://${domain}/.well-known/mir.json`, timeout)).get(keyFingerprint);
  const expired = key?.expires && key.expires < (timestamp(issuedAt) ?? 0n);
  return expired ? undefined : key?.raw;
}

/** @param {string} host @param {string} domain @param {Resolver} dns @param {number} timeout @returns {Promise<string>} */
async function describedAt(host, domain, dns, timeout) {
  const text = await readDocument(`https://${host}/.well-known/mir-node.json`, timeout);
  const { value, form } = readObject(text, "the descriptor");
  if (value.mirNode !== 1 || value.domain !== domain || !/^https:\/\/[a-z0-9.-]+(?::\d+)?$/.test(value.url)) {
    throw new Error(`${host} does not describe a node of this domain`);
  }
  const valid = Date.parse(value.issuedAt) <= Date.now() + CLOCKS_DIFFER && Date.now() < Date.parse(value.expires);
  if (!valid) throw new Error("the descriptor has expired or is not valid yet");
  const key = await publishedKey(value, dns, timeout);
  if (!key || !(await verifies(key, form, base64url(value.sig, 86)))) {
    throw new Error("the domain has not signed the descriptor");
  }
  return value.url;
}

/** Returns the URL of a domain's node. @param {string} domain in lower case @param {number} timeout in milliseconds */
export async function findNode(domain, timeout) {
  /** @type {Resolver} */
  const dns = (await import(/* webpackIgnore: true */ DNS)).default;
  const services = await dns.resolveSrv(`_mir-node._tcp.${domain}`).catch(() => []);
  const hosts = services
    .filter(({ name, port }) => name && port)
    .sort((a, b) => a.priority - b.priority || b.weight - a.weight)
    .slice(0, MAX_SERVICES)
    .map(({ name, port }) => `${name}:${port}`);
  let cause;
  for (const host of [...hosts, domain]) {
    try {
      return await describedAt(host, domain, dns, timeout);
    } catch (error) {
      cause ??= error;
    }
  }
  throw new Error(`cannot find the node of ${domain}: ${cause}`, { cause });
}
