// Generated from mirnode's api/pages/js by `go generate ./api/pages`. Do not edit.
// Every node serves the manual for this code at /manual/guides/look-up-a-file.

// js/mir/bytes.js
function bytesOf(data) {
  if (typeof data === "string") return new TextEncoder().encode(data);
  if (data instanceof Uint8Array || data instanceof ArrayBuffer) return new Uint8Array(data);
  throw new TypeError("claims and keys must be the text or bytes that you received, not parsed JSON");
}
var latin1 = (bytes) => bytes.reduce((text, b) => text + String.fromCharCode(b), "");
var hex = (bytes) => bytes.reduce((text, b) => text + b.toString(16).padStart(2, "0"), "");
function base64(s) {
  if (s.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(s) || btoa(atob(s)) !== s) return null;
  return Uint8Array.from(atob(s), (c) => c.charCodeAt(0));
}
function base64url(s, characters) {
  if (typeof s !== "string" || s.length !== characters || /[^\w-]/.test(s)) return null;
  return base64(s.replaceAll("-", "+").replaceAll("_", "/").padEnd(Math.ceil(characters / 4) * 4, "="));
}

// js/mir/canonical.js
function canonical(value, sdk) {
  let fault = "";
  const number = (literal) => {
    const n = exact(literal);
    const float = Number(literal);
    const shortest = exact(String(float));
    const kept = shortest.digits === n.digits && shortest.point === n.point;
    if (n.digits === "") return "0";
    if (!Number.isFinite(float) || float === 0) return fault ||= "a number out of range", "";
    if (!kept && (sdk || n.point < n.digits.length)) return fault ||= "a number with more digits than a float holds", "";
    return sdk ? String(float) : decimal(n);
  };
  const text = (s, bad) => {
    if (bad) fault ||= "text that is not UTF-8";
    return JSON.stringify(s);
  };
  const write = (v) => {
    switch (v.kind) {
      case "object":
        return `{${[...v.members].sort(sdk ? asJavaScript : byCodePoint).map((m) => `${text(m.name, m.bad)}:${write(m.value)}`).join(",")}}`;
      case "array":
        return `[${v.items.map(write).join(",")}]`;
      case "string":
        return text(v.text, v.bad);
      case "number":
        return number(v.literal);
    }
    return v.literal;
  };
  return { text: write(value), fault };
}
function exact(literal) {
  const [, sign, whole, fraction = "", exponent = "0"] = /^(-?)([0-9]+)(?:\.([0-9]+))?(?:[eE]([+-]?[0-9]+))?$/.exec(literal) ?? [null, "", "0"];
  const all = whole + fraction;
  const significant = all.replace(/^0+/, "");
  const digits = significant.replace(/0+$/, "");
  const point = whole.length + Math.max(-1e6, Math.min(1e6, Number(exponent))) - (all.length - significant.length);
  return { sign, digits, point: digits === "" ? 0 : point };
}
function decimal({ sign, digits, point }) {
  if (point >= digits.length) return sign + digits.padEnd(point, "0");
  if (point > 0) return `${sign}${digits.slice(0, point)}.${digits.slice(point)}`;
  return `${sign}0.${"0".repeat(-point)}${digits}`;
}
var encoded = (name) => /^[ -~]*$/.test(name) ? name : latin1(bytesOf(name));
var byCodePoint = (a, b) => encoded(a.name) < encoded(b.name) ? -1 : 1;
function asJavaScript(a, b) {
  const [i, j] = [arrayIndex(a.name), arrayIndex(b.name)];
  if (i !== null && j !== null) return i - j;
  if (i !== null || j !== null) return i !== null ? -1 : 1;
  return a.name < b.name ? -1 : a.name > b.name ? 1 : 0;
}
var arrayIndex = (name) => /^(0|[1-9][0-9]{0,9})$/.test(name) && Number(name) <= 2 ** 32 - 2 ? Number(name) : null;

// js/mir/rejection.js
var Rejection = class extends Error {
  /** @param {string} code @param {string} why */
  constructor(code, why) {
    super(why);
    this.name = "Rejection";
    this.code = code;
  }
};
function need(condition, code, why) {
  if (!condition) throw new Rejection(code, why);
}
function checkOptions({ keys, network = "production", maxAge = 0 } = {}) {
  if (typeof keys !== "function") throw new TypeError("the option keys must be a function, such as keysAt(node)");
  if (!["production", "staging", "development"].includes(network)) throw new TypeError("network must be production, staging or development");
  if (!(maxAge >= 0)) throw new TypeError("maxAge must be a number of seconds");
}

// js/mir/json.js
var utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
var LONE_SURROGATE = /\p{Surrogate}/u;
var PLAIN_STRING = /"[ !#-[\]-~]*"/y;
function parse(bytes, depth) {
  const text = latin1(bytes);
  let at = 0;
  const fail = (why) => {
    throw new Rejection("INVALID_SCHEMA", `${why} at byte ${at}`);
  };
  const space = () => {
    while (" 	\r\n".includes(text[at] ?? "x")) at++;
  };
  const take = (word) => {
    if (!text.startsWith(word, at)) fail(`no ${word}`);
    at += word.length;
  };
  const match = (pattern) => {
    pattern.lastIndex = at;
    const found = pattern.exec(text);
    if (!found) return fail("no JSON value");
    at += found[0].length;
    return found[0];
  };
  function string() {
    const from = at;
    PLAIN_STRING.lastIndex = at;
    if (PLAIN_STRING.test(text)) {
      at = PLAIN_STRING.lastIndex;
      return { kind: "string", literal: text.slice(from, at), text: text.slice(from + 1, at - 1), bad: false };
    }
    match(/"(?:[^"\\\x00-\x1f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/y);
    const literal = bytes.subarray(from, at);
    let [source, bad] = ["", false];
    try {
      source = utf8.decode(literal);
    } catch {
      [source, bad] = [new TextDecoder().decode(literal), true];
    }
    const decoded = JSON.parse(source);
    return { kind: "string", literal: text.slice(from, at), text: decoded, bad: bad || LONE_SURROGATE.test(decoded) };
  }
  function object(level) {
    const members = [];
    const names = /* @__PURE__ */ new Set();
    take("{");
    for (space(); text[at] !== "}"; space()) {
      if (members.length > 0) take(","), space();
      const name = string();
      space();
      take(":");
      const member = { name: name.text, bad: name.bad, literal: name.literal, value: value(level) };
      names.add(name.bad ? `!${name.literal}` : `=${name.text}`);
      if (names.size === members.length) fail(`the member ${name.literal} stands twice`);
      members.push(member);
    }
    at++;
    return { kind: "object", members };
  }
  function array(level) {
    const items = [];
    take("[");
    for (space(); text[at] !== "]"; space()) {
      if (items.length > 0) take(",");
      items.push(value(level));
    }
    at++;
    return { kind: "array", items };
  }
  function value(level) {
    space();
    switch (text[at]) {
      case "{":
      case "[":
        if (level === depth) fail("nested too deeply");
        return text[at] === "{" ? object(level + 1) : array(level + 1);
      case '"':
        return string();
      case "t":
      case "f":
      case "n":
        return { kind: text[at] === "n" ? "null" : "boolean", literal: match(/true|false|null/y) };
    }
    return { kind: "number", literal: match(/-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?/y) };
  }
  const root2 = value(0);
  space();
  if (at !== text.length) fail("there is data after the JSON value");
  return root2;
}
var lookup = (object, name) => object.members.find((m) => !m.bad && m.name === name)?.value;

// js/mir/keyend.js
var CAUSES = ["stolen", "revoked", "withdrawn", "expired"];
var millis = (time2) => new Date(time2).getTime();
var end = (time2) => time2 && time2 !== Infinity ? millis(time2) : Infinity;
var endAt = (ends, logged) => CAUSES.find((cause) => end(ends[cause]) < Infinity && end(logged) >= end(ends[cause]));
var justAfter = (logged) => end(logged) + 1;
function endsOfClaim(key) {
  const cause = key?.status === "revoked" ? "revoked" : "withdrawn";
  return { stolen: key?.compromisedSince, expired: key?.expiredAt, [cause]: justAfter(key?.since) };
}

// js/mir/sha256.js
var WHOLE = 32 << 20;
var PIECE = 4 << 20;
function fractionOfRoot(n, degree) {
  let found = 0n;
  for (let bit = 1n << 36n; bit > 0n; bit >>= 1n) {
    if ((found | bit) ** degree <= BigInt(n) << 32n * degree) found |= bit;
  }
  return Number(BigInt.asIntN(32, found));
}
var PRIMES = [2];
for (let n = 3; PRIMES.length < 64; n++) if (PRIMES.every((p) => n % p)) PRIMES.push(n);
var ROUND = Int32Array.from(PRIMES, (p) => fractionOfRoot(p, 3n));
var INITIAL = Int32Array.from(PRIMES.slice(0, 8), (p) => fractionOfRoot(p, 2n));
var W = new Int32Array(64);
function compress(state, view, at) {
  for (let i = 0; i < 16; i++) W[i] = view.getInt32(at + 4 * i);
  for (let i = 16; i < 64; i++) {
    const x = W[i - 15], y = W[i - 2];
    W[i] = W[i - 16] + ((x >>> 7 | x << 25) ^ (x >>> 18 | x << 14) ^ x >>> 3) + W[i - 7] + ((y >>> 17 | y << 15) ^ (y >>> 19 | y << 13) ^ y >>> 10) | 0;
  }
  let a = state[0], b = state[1], c = state[2], d = state[3], e = state[4], f = state[5], g = state[6], h = state[7];
  for (let i = 0; i < 64; i++) {
    const t = h + ((e >>> 6 | e << 26) ^ (e >>> 11 | e << 21) ^ (e >>> 25 | e << 7)) + (g ^ e & (f ^ g)) + ROUND[i] + W[i] | 0;
    const u = ((a >>> 2 | a << 30) ^ (a >>> 13 | a << 19) ^ (a >>> 22 | a << 10)) + (a & b | c & (a | b)) | 0;
    h = g, g = f, f = e, e = d + t | 0, d = c, c = b, b = a, a = t + u | 0;
  }
  state[0] += a, state[1] += b, state[2] += c, state[3] += d, state[4] += e, state[5] += f, state[6] += g, state[7] += h;
}
var Hash = class {
  length = 0;
  #state = INITIAL.slice();
  #block = new Uint8Array(64);
  /** @param {Uint8Array} bytes */
  add(bytes) {
    const held = this.length % 64, view = new DataView(bytes.buffer, bytes.byteOffset);
    let at = Math.min(64 - held, bytes.length);
    this.length += bytes.length;
    this.#block.set(bytes.subarray(0, at), held);
    if (held + at < 64) return;
    compress(this.#state, new DataView(this.#block.buffer), 0);
    for (; at + 64 <= bytes.length; at += 64) compress(this.#state, view, at);
    this.#block.set(bytes.subarray(at));
  }
  finish() {
    const padding = new Uint8Array(72 - (this.length + 8) % 64), sum = new DataView(new ArrayBuffer(32));
    padding[0] = 128;
    new DataView(padding.buffer).setBigUint64(padding.length - 8, BigInt(this.length) * 8n);
    this.add(padding);
    this.#state.forEach((word, i) => sum.setInt32(4 * i, word));
    return new Uint8Array(sum.buffer);
  }
};
function sha256(...parts) {
  const hash = new Hash();
  for (const part of parts) hash.add(bytesOf(part));
  return hash.finish();
}

// js/mir/time.js
var FORM = /^(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d)(?:\.(\d+))?(?:Z|([+-])(\d\d):(\d\d))$/;
function timestamp(s) {
  const found = FORM.exec(s);
  if (!found || s.endsWith("\n")) return null;
  const [year, month, day, hour, minute, second] = found.slice(1, 7).map(Number);
  const [fraction = "", sign = "+", offsetHour = "0", offsetMinute = "0"] = found.slice(7);
  if (month < 1 || month > 12 || day < 1 || day > daysIn(year, month) || hour > 23 || minute > 59 || second > 60) return null;
  if (Number(offsetHour) > 23 || Number(offsetMinute) > 59) return null;
  const date = /* @__PURE__ */ new Date(0);
  date.setUTCFullYear(year, month - 1, day);
  date.setUTCHours(hour, minute, second);
  const offset = (sign === "-" ? -1 : 1) * (Number(offsetHour) * 60 + Number(offsetMinute));
  const seconds = date.getTime() / 1e3 - offset * 60;
  if (second === 60 && (seconds % 86400 + 86400) % 86400 !== 0) return null;
  return BigInt(seconds) * 1000000000n + BigInt(fraction.slice(0, 9).padEnd(9, "0"));
}
function daysIn(year, month) {
  const leap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return [31, leap ? 29 : 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][month - 1];
}

// js/mir/keys.js
var MAX_DOCUMENT = 64 * 1024;
var MAX_KEPT_KEYS = 1024;
var P = 2n ** 255n - 19n;
var D = mod(-121665n * inverse(121666n));
var P256_ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
async function verifies(raw, text, signature) {
  if (!globalThis.crypto?.subtle) throw new Error("this browser checks signatures only on HTTPS pages and in files");
  const ecdsa = raw.length === 65;
  if (signature?.length !== 64 || ecdsa && BigInt(`0x${hex(signature.subarray(32))}`) > P256_ORDER / 2n) return false;
  const algorithm = ecdsa ? { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } : "Ed25519";
  return crypto.subtle.verify(algorithm, await imported(raw, algorithm), signature, bytesOf(text));
}
var importedKeys = /* @__PURE__ */ new Map();
async function imported(raw, algorithm) {
  const digits = hex(raw);
  const known = importedKeys.get(digits);
  if (known) return known;
  const key = await crypto.subtle.importKey("raw", raw, algorithm, false, ["verify"]);
  if (importedKeys.size === MAX_KEPT_KEYS) importedKeys.clear();
  importedKeys.set(digits, key);
  return key;
}
function readKeys(document, usable = isKey) {
  const keys = /* @__PURE__ */ new Map();
  const bytes = bytesOf(document);
  const mark = hex(bytes.subarray(0, 3)) === "efbbbf" ? 3 : 0;
  let root2;
  try {
    root2 = bytes.length > MAX_DOCUMENT ? null : parse(bytes.subarray(mark), 32);
  } catch (e) {
    if (!(e instanceof Rejection)) throw e;
  }
  const list = root2?.kind === "object" ? lookup(root2, "keys") : null;
  for (const entry of list?.kind === "array" ? list.items : []) {
    const key = entry.kind === "object" ? readKey(entry) : null;
    if (key && !keys.has(key.fingerprint) && usable(key.raw)) keys.set(key.fingerprint, key);
  }
  if (root2?.kind === "object" && lookup(root2, "keyFacts")?.kind === "array") {
    addFacts(keys, JSON.parse(new TextDecoder().decode(bytes)).keyFacts);
  }
  return keys;
}
function theftOfClaims({ thefts, compromises }) {
  const counting = thefts ? [thefts].flat().filter((theft) => !theft?.issuers) : [compromises].flat().filter((notice) => notice?.linked && !notice.signerRevoked);
  return counting.at(-1);
}
function addFacts(keys, keyFacts) {
  for (const facts of keyFacts) {
    const ends = keys.get(facts?.fingerprint)?.ends;
    if (!ends) continue;
    ends.stolen = theftOfClaims(facts)?.since;
    ends.revoked = justAfter(facts.revokedAt);
  }
}
function readKey(entry) {
  const text = (name) => lookup(entry, name)?.text;
  const raw = base64url(text("pub") ?? "", 43);
  if (text("alg") !== "Ed25519" || !raw) return null;
  const fingerprint = hex(sha256(raw));
  const [created, expires] = [time(lookup(entry, "created")), time(lookup(entry, "expires"))];
  if (text("fingerprint") !== fingerprint || created === void 0 || expires === void 0) return null;
  const expired = expires === null ? void 0 : new Date(Number(expires / 1000000n));
  return { fingerprint, raw, expires, ends: { expired } };
}
var [FIRST, LAST] = ["0001-01-01T00:00:00Z", "9999-12-31T23:59:59.999999999Z"].map((s) => timestamp(s) ?? 0n);
function time(value) {
  if (!value || value.kind === "null") return null;
  const at = value.kind === "string" ? timestamp(value.text) : null;
  return at !== null && at > FIRST && at <= LAST ? at : void 0;
}
function isKey(raw) {
  const digits = hex(raw);
  if (validKeys.has(digits)) return true;
  if (!isPoint(raw)) return false;
  if (validKeys.size === MAX_KEPT_KEYS) validKeys.clear();
  validKeys.add(digits);
  return true;
}
var validKeys = /* @__PURE__ */ new Set();
function isPoint(raw) {
  const number = BigInt(`0x${hex(raw.toReversed())}`);
  const sign = number >> 255n;
  const y = number & 2n ** 255n - 1n;
  if (y >= P) return false;
  let x = root(mod((y * y - 1n) * inverse(D * y * y + 1n)));
  if (x === null || x === 0n && sign === 1n) return false;
  if ((x & 1n) !== sign) x = P - x;
  let point = [x, y];
  for (let i = 0; i < 3; i++) point = double(point);
  return !(point[0] === 0n && point[1] === 1n);
}
function double([x, y]) {
  const k = mod(D * x * x * y * y);
  return [mod(2n * x * y * inverse(1n + k)), mod((y * y + x * x) * inverse(1n - k))];
}
function root(square) {
  let x = power(square, (P + 3n) / 8n);
  if (mod(x * x - square) !== 0n) x = mod(x * power(2n, (P - 1n) / 4n));
  return mod(x * x - square) === 0n ? x : null;
}
function power(base, exponent) {
  let result = 1n;
  for (base = mod(base); exponent > 0n; exponent >>= 1n, base = mod(base * base)) {
    if (exponent & 1n) result = mod(result * base);
  }
  return result;
}
function inverse(n) {
  return power(n, P - 2n);
}
function mod(n) {
  return (n % P + P) % P;
}

// js/mir/claim.js
var MAX_CLAIM = 16 * 1024;
var MAX_METADATA = 4096;
var MAX_DEPTH = 32;
var SKEW = 5n * 60n * 1000000000n;
var REQUIRED = ["mir", "type", "domain", "subject", "timestamp", "keyFingerprint", "sig"];
var HASH = /^[a-f0-9]{64}$/;
var LABEL = "[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?";
var DOMAIN = new RegExp(`^(?:${LABEL}\\.)+${LABEL}$`);
var LAST_LABEL = /(?:^|\.)(?:[a-zA-Z]{2,}|[xX][nN]--[a-zA-Z0-9-]+)$/;
var SUFFIX = /^[a-z][a-z0-9]*\.[a-z][a-z0-9_]*$/;
var isDomain = (s) => s.length <= 253 && DOMAIN.test(s) && LAST_LABEL.test(s);
function isType(s) {
  const colon = s.indexOf(":");
  if (colon >= 0) return isDomain(s.slice(0, colon)) && SUFFIX.test(s.slice(colon + 1));
  return s.startsWith("mir.") && SUFFIX.test(s.slice(4));
}
function readClaim(bytes) {
  const document = trim(bytes);
  need(document.length <= MAX_CLAIM, "INVALID_SCHEMA", "more than 16 KiB");
  const root2 = parse(document, MAX_DEPTH);
  need(root2.kind === "object", "INVALID_SCHEMA", "no object");
  for (const m of root2.members) {
    need(!m.bad && (REQUIRED.includes(m.name) || m.name === "metadata"), "INVALID_SCHEMA", `an unknown member ${m.literal}`);
  }
  const members = REQUIRED.map((name) => {
    const value = lookup(root2, name);
    need(value && (name === "mir" ? value.kind === "number" : value.kind === "string"), "INVALID_SCHEMA", `${name} is missing or has the wrong type`);
    return name === "mir" ? canonical(value, false).text : value.text ?? "";
  });
  const [version, type, domain, subject, time2, keyFingerprint, sig] = members;
  const metadata = lookup(root2, "metadata");
  need(version === "1", "INVALID_SCHEMA", "another version");
  need(!metadata || metadata.kind === "object", "INVALID_SCHEMA", "metadata is not an object");
  need(isType(type), "INVALID_SCHEMA", "the type is malformed");
  need(isDomain(domain), "INVALID_SCHEMA", "the domain is malformed");
  need(HASH.test(subject) && HASH.test(keyFingerprint), "INVALID_SCHEMA", "the subject or the fingerprint is malformed");
  const at = timestamp(time2);
  need(at !== null, "INVALID_SCHEMA", "the timestamp is malformed");
  const signature = base64url(sig, 86);
  need(signature?.length === 64, "INVALID_SCHEMA", "the sig is malformed");
  return { root: root2, metadata, type, domain: domain.toLowerCase(), subject, time: time2, keyFingerprint, at, sig, signature };
}
function trim(bytes) {
  let [from, to] = [0, bytes.length];
  const blank = (b) => b === 32 || b === 9 || b === 10 || b === 13;
  while (from < to && blank(bytes[from])) from++;
  while (to > from && blank(bytes[to - 1])) to--;
  return bytes.subarray(from, to);
}
function forms(claim) {
  const unsigned = { kind: "object", members: claim.root.members.filter((m) => m.name !== "sig").map(plainVersion) };
  if (claim.metadata) {
    need(bytesOf(canonical(claim.metadata, false).text).length <= MAX_METADATA, "INVALID_SCHEMA", "the metadata is too large");
  }
  const [text, sdk] = [canonical(unsigned, false), canonical(unsigned, true)];
  need(!text.fault, "CANONICALIZATION_ERROR", text.fault);
  return [text, sdk];
}
var plainVersion = (m) => m.name === "mir" ? { ...m, value: { kind: "number", literal: "1" } } : m;
async function verifyClaim(claim, options) {
  checkOptions(options);
  return judge(bytesOf(claim), async (domain) => readKeys(await options.keys(domain)), options);
}
async function judge(bytes, keysOf, policy, logged) {
  const claim = readClaim(bytes);
  const { type, domain, subject, keyFingerprint } = claim;
  const [text, sdk] = forms(claim);
  need(domain === (policy.expectDomain?.toLowerCase() ?? domain), "DOMAIN_MISMATCH", "another domain was expected");
  const key = (await keysOf(domain)).get(keyFingerprint);
  need(key, "KEY_NOT_FOUND", `${domain} publishes no such key`);
  const late = endAt({ revoked: key.ends.revoked, stolen: logged && key.ends.stolen }, logged);
  need(!late, "KEY_NOT_FOUND", logged ? `the claim was logged after its key was ${late}` : `this key of ${domain} has been revoked`);
  const now = BigInt(Date.now()) * 1000000n;
  const expired = (at) => key.expires !== null && at > key.expires + SKEW;
  need(!expired(claim.at), "KEY_EXPIRED", "the key had expired before the claim's timestamp");
  need(!policy.noExpiredKeys || !expired(now), "KEY_EXPIRED", "the key has expired");
  need(claim.at <= now + SKEW, "CLAIM_EXPIRED", "the claim's timestamp is in the future");
  need(!policy.maxAge || now - claim.at <= policy.maxAge * 1e9, "CLAIM_EXPIRED", "the claim is too old");
  if (!await verifies(key.raw, text.text, claim.signature)) {
    need(!sdk.fault, "CANONICALIZATION_ERROR", sdk.fault);
    need(await verifies(key.raw, sdk.text, claim.signature), "INVALID_SIGNATURE", "the signature does not match the claim");
  }
  const record = hex(sha256(canonical(claim.root, false).text));
  const keyEnded = endAt(key.ends, Date.now());
  const id = `claim_${hex(sha256(claim.sig))}`;
  return { id, type, domain, subject, timestamp: claim.time, keyFingerprint, record, ...keyEnded && { keyEnded } };
}

// js/claimcheck.js
var PATIENCE = 3e4;
function parseClaim(signed) {
  const claim = readClaim(bytesOf(signed));
  forms(claim);
  const { type, domain, subject, keyFingerprint } = claim;
  const dated = new Date(Number(claim.at / 1000000n));
  const { text } = canonical(claim.root, false);
  const members = claim.metadata?.kind === "object" ? claim.metadata.members : [];
  const metadata = members.map(({ name, value }) => [name, value.text || canonical(value, false).text]);
  return { id: `claim_${hex(sha256(claim.sig))}`, type, domain, subject, dated, keyFingerprint, metadata, text };
}
async function ask(path, expected) {
  const response = await fetch(path, { cache: "no-cache", signal: AbortSignal.timeout(PATIENCE) });
  const text = await response.text();
  const answer = JSON.parse(text);
  if (!expected.includes(response.status)) throw new Error(answer.error);
  return { status: response.status, text, answer };
}
function keyEndAt(ends, at) {
  const cause = endAt(ends, at);
  return cause && { cause, since: new Date(ends[cause] ?? 0) };
}
async function findEntry(id, given) {
  try {
    const { status, text, answer } = await ask(`/claims/${id}`, [200, 403, 404, 410, 421, 451]);
    if (status === 404) return { state: "absent" };
    if (status === 403 || status === 451 || answer.withheld) return { state: "withheld" };
    if (status === 421) return { state: "failed", error: new Error(answer.error), notKept: true };
    if (status === 410) return { state: "erased", erasedAt: new Date(answer.erasedAt) };
    const exact2 = parse(bytesOf(text), MAX_DEPTH + 1);
    const stored = exact2.kind === "object" && lookup(exact2, "claim");
    const claim = stored && parseClaim(canonical(stored, false).text);
    if (!claim || claim.id !== id) return { state: "wrong" };
    if (given && given.text !== claim.text) return { state: "different" };
    const loggedAt = new Date(answer.loggedAt ?? answer.ingestedAt);
    const ends = endsOfClaim(answer.key);
    const keyEnd = keyEndAt(ends, loggedAt) ?? keyEndAt(ends, /* @__PURE__ */ new Date());
    return { state: "logged", claim, loggedAt, late: Boolean(answer.key?.loggedAfterEnd), keyEnd };
  } catch (error) {
    return { state: "failed", error };
  }
}
var hasAnswered = ({ dns, wellKnown }) => [dns, wellKnown].every((channel) => channel && channel.status !== "unreachable");
async function checkSignature(claim) {
  let keyEnd;
  try {
    const { answer: report } = await ask(`/domains/${claim.domain}/keys`, [200]);
    const isSigner = (key2) => key2.fingerprint === claim.keyFingerprint;
    const key = report.keys.find(isSigner);
    const facts = report.keyFacts?.find(isSigner) ?? {};
    const ends = { stolen: theftOfClaims(facts)?.since, revoked: justAfter(facts.revokedAt), expired: key?.expires };
    keyEnd = keyEndAt(ends, /* @__PURE__ */ new Date());
    if (!key) return { state: hasAnswered(report) ? "no-key" : "silent", keyEnd };
    await verifyClaim(claim.text, { keys: () => JSON.stringify({ keys: [{ ...key, expires: null }] }) });
    const afterEnd = Boolean(endAt(ends, new Date(claim.dated.getTime() - Number(SKEW / 1000000n))));
    return { state: "valid", keyEnd, afterEnd };
  } catch (error) {
    const code = error instanceof Rejection ? error.code : "";
    if (code === "INVALID_SIGNATURE" || code === "CANONICALIZATION_ERROR") return { state: "forged" };
    return code === "CLAIM_EXPIRED" ? { state: "future", keyEnd } : { state: "failed", error, keyEnd };
  }
}
export {
  checkSignature,
  findEntry,
  parseClaim
};
