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
var toBase64 = (bytes) => btoa(latin1(bytes));
var toBase64url = (bytes) => toBase64(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");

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
  const write2 = (v) => {
    switch (v.kind) {
      case "object":
        return `{${[...v.members].sort(sdk ? asJavaScript : byCodePoint).map((m) => `${text(m.name, m.bad)}:${write2(m.value)}`).join(",")}}`;
      case "array":
        return `[${v.items.map(write2).join(",")}]`;
      case "string":
        return text(v.text, v.bad);
      case "number":
        return number(v.literal);
    }
    return v.literal;
  };
  return { text: write2(value), fault };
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
var firstEnd = (ends) => Math.min(...CAUSES.map((cause) => end(ends[cause])));
var justAfter = (logged) => end(logged) + 1;
function endsOfClaim(key) {
  const cause = key?.status === "revoked" ? "revoked" : "withdrawn";
  return { stolen: key?.compromisedSince, expired: key?.expiredAt, [cause]: justAfter(key?.since) };
}

// js/mir/keyring.js
var compromised = (since, logged) => Boolean(endAt({ stolen: since }, logged));
var NEVER = -Infinity;
var UNKNOWN = 0;
var NONE = {
  published: NEVER,
  vouched: NEVER,
  anchored: NEVER,
  unrevoked: NEVER,
  unstolen: NEVER,
  inherited: NEVER,
  endorser: ""
};
var Keyring = class {
  /** @type {Map<string, DomainKey>} */
  #declared = /* @__PURE__ */ new Map();
  /** @type {Map<string, Reach>} */
  #reach = /* @__PURE__ */ new Map();
  #endorsements;
  /** @param {DomainKey[]} keys @param {Endorsement[]} endorsements */
  constructor(keys = [], endorsements = []) {
    this.#endorsements = endorsements;
    for (const key of keys) {
      this.#declared.set(key.fingerprint, key);
      if (key.unseen) continue;
      const until = firstEnd({ withdrawn: key.removed, revoked: key.revoked });
      const own = { unrevoked: end(key.revoked), unstolen: end(key.stolen) };
      this.#reach.set(key.fingerprint, { ...NONE, ...own, published: until, vouched: until, anchored: until });
    }
    for (let grown = true; grown; ) grown = endorsements.map((e) => this.#follow(e)).includes(true);
  }
  /** follow passes an endorser's reach on, and reports whether the endorsed key's has grown. @param {Endorsement} e */
  #follow(e) {
    let from = this.#reach.get(e.by);
    if (!from || e.logged && millis(e.logged) >= from.vouched) return false;
    const before = this.#reach.get(e.key) ?? NONE;
    const own = this.#declared.get(e.key);
    const beforeTheft = from.unstolen === Infinity || end(e.logged) < from.unstolen;
    if (e.past) {
      if (!beforeTheft) return false;
      const vouched = Math.min(from.vouched, end(e.past), end(e.logged), end(own?.stolen));
      from = { ...from, vouched, anchored: Math.min(from.anchored, vouched), inherited: vouched };
    }
    const to = { ...before };
    to.inherited = Math.max(to.inherited, from.inherited);
    to.vouched = Math.max(to.vouched, Math.min(from.vouched, end(own?.revoked)));
    to.unrevoked = Math.max(to.unrevoked, Math.min(from.unrevoked, end(own?.revoked)));
    if (beforeTheft) to.unstolen = end(own?.stolen);
    const until = Math.min(from.anchored, end(e.until), end(own?.revoked));
    if (until > to.anchored) [to.anchored, to.endorser] = [until, e.by];
    this.#reach.set(e.key, to);
    return Object.values(to).join() !== Object.values(before).join();
  }
  /** reachOf returns the reach of any key. @param {string} fingerprint */
  #reachOf(fingerprint) {
    const own = this.#declared.get(fingerprint);
    return this.#reach.get(fingerprint) ?? { ...NONE, unrevoked: end(own?.revoked), unstolen: end(own?.stolen) };
  }
  /** hasPublished reports whether the domain has ever published one of the keys. */
  hasPublished() {
    return this.#reach.size > 0;
  }
  /** anchor says who vouches for a signature. @param {Signature} signature */
  anchor({ key, logged }) {
    const { published, anchored, endorser } = this.#reachOf(key);
    if (millis(logged) < published) return { anchor: "domain" };
    return millis(logged) < anchored ? { anchor: "endorsement", endorsedBy: endorser } : { anchor: "home" };
  }
  /** vouched reports whether the domain vouched for a signature, whatever the home says. @param {Signature} signature */
  vouched({ key, logged }) {
    return millis(logged) < this.#reachOf(key).vouched;
  }
  /** speaks reports whether a signature is the domain's own. @param {Signature} signature */
  speaks(signature) {
    return this.anchor(signature).anchor !== "home" && !this.barred(signature);
  }
  /** inherited reports whether a successor of the key vouches for a signature. @param {Signature} signature */
  inherited({ key, logged }) {
    return millis(logged) < this.#reachOf(key).inherited;
  }
  /** replaced reports whether a successor vouches for a key's past, and nothing for its future. @param {string} key */
  replaced(key) {
    const { inherited, vouched } = this.#reachOf(key);
    return inherited !== NEVER && vouched !== Infinity;
  }
  /** stolen reports whether the domain says that others had the key, or its endorser. @param {Signature} signature */
  stolen({ key, logged }) {
    return millis(logged) >= Math.min(this.#reachOf(key).unstolen, end(this.#declared.get(key)?.revoked));
  }
  /** barred reports whether the domain has disowned a signature. @param {Signature} signature */
  barred({ key, logged }) {
    const { unrevoked, unstolen } = this.#reachOf(key);
    return millis(logged) >= Math.min(unrevoked, unstolen);
  }
  /** mayExtend reports whether a content code counts for an assertion. @param {Signature} assertion @param {Signature} code */
  mayExtend(assertion, code) {
    if (this.barred(code) && !this.barred(assertion)) return false;
    return this.anchor(code).anchor !== "home" || !this.vouched(assertion);
  }
  /** mayEnd reports whether a revocation ends an assertion. @param {Signature} assertion @param {Signature} ending */
  mayEnd(assertion, ending) {
    if (this.mayExtend(assertion, ending)) return true;
    const publishesAny = [...this.#reach.values()].some(({ published }) => millis(ending.logged) < published);
    return !this.barred(ending) && !publishesAny && this.#delegates(assertion.key, ending);
  }
  /** delegates reports whether a signature is by a key, or one that it endorsed. @param {string} key @param {Signature} s */
  #delegates(key, s) {
    const holds = (e) => millis(s.logged) < end(e.until) && !this.barred({ key, logged: e.logged ?? UNKNOWN });
    return key === s.key || this.#endorsements.some((e) => e.by === key && e.key === s.key && !e.past && holds(e));
  }
};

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
async function hashFile(file, progress) {
  if (file instanceof ArrayBuffer || file instanceof Uint8Array) file = new Blob([file]);
  if (file instanceof Blob && file.size <= WHOLE && globalThis.crypto?.subtle) {
    return hex(new Uint8Array(await crypto.subtle.digest("SHA-256", await file.arrayBuffer())));
  }
  const hash = new Hash();
  for await (const piece of file instanceof Blob ? pieces(file) : file) {
    if (!(piece instanceof Uint8Array)) throw new TypeError("hashFile takes a Blob, or a stream of bytes");
    hash.add(piece);
    progress?.(hash.length);
  }
  return hex(hash.finish());
}
async function* pieces(file) {
  let reader;
  try {
    reader = file.stream().getReader({ mode: "byob" });
  } catch {
    for (let at = 0; at < file.size; at += PIECE) yield new Uint8Array(await file.slice(at, at + PIECE).arrayBuffer());
    return;
  }
  for (let got = await reader.read(new Uint8Array(PIECE)); !got.done; got = await reader.read(new Uint8Array(got.value.buffer))) {
    yield got.value;
  }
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

// js/mir/migration.js
function publicKeyOf(key) {
  const raw = base64url(key?.pub, key?.algorithm === "ES256" ? 87 : 43);
  return raw && hex(sha256(raw)) === key.fingerprint && (raw.length === 65 || isKey(raw)) ? raw : null;
}
async function signedBy(issuer, record) {
  const key = issuer?.keys?.find((k) => k.fingerprint === record.keyFingerprint);
  const raw = publicKeyOf(key);
  return Boolean(raw && await verifies(raw, record.payload, base64url(record.sig, 86)));
}
function covers(move, { origin, index }) {
  const epoch = (log) => Number(log.split("/")[2] ?? 1);
  return epoch(origin) < epoch(move.log) || origin === move.log && index < move.logSize;
}
async function readParty(migration, own, logged, trust, read) {
  const records = /* @__PURE__ */ new Map([[own.id, own]]), proved = [own];
  for (const text of migration?.issuers ?? []) {
    const { value, form } = read(text, "the record of another ID");
    const fits = value.mirIssuer === 1 && value.network === own.network && !records.has(value.id) && value.id === `issuer_${hex(sha256(`${value.home}
${value.nonce}`)).slice(0, 32)}`;
    need(fits, "INVALID_SCHEMA", "the record of another ID is not an issuer's record");
    records.set(value.id, value);
    const key = await (async () => readKeys(await trust.keys(value.home)).get(value.keyFingerprint))().catch(
      () => null
    );
    if (key && await verifies(key.raw, form, base64url(value.sig, 86))) proved.push(value);
  }
  const moves = migration?.moves ?? [], left = /* @__PURE__ */ new Set();
  need(moves.length === records.size - 1, "INVALID_SCHEMA", "the moves do not fit the records of the other IDs");
  let last = "", afterMove = false;
  for (const text of moves) {
    const { value: record } = read(text, "a move"), { value: move } = read(record.payload, "the payload");
    left.add(move.issuerId);
    need(
      move.action === "MOVE" && (!last || last === move.issuerId) && !left.has(move.to),
      "INVALID_SCHEMA",
      "a move does not fit the others"
    );
    const valid = await signedBy(records.get(move.issuerId), record) && await signedBy(records.get(move.to), record);
    need(valid, "INVALID_SIGNATURE", "a move is not signed by a key of both IDs");
    afterMove ||= move.issuerId === own.id && !covers(move, logged);
    last = move.to;
  }
  async function byParty(text, mark) {
    const { value: record } = read(text, "a record of the issuer"), { value: payload, form } = read(record.payload, "the payload");
    need(
      record[mark] === 1 && records.has(payload.issuerId),
      "INVALID_SCHEMA",
      "a record has the wrong kind or issuer"
    );
    const signers = await Promise.all(proved.map((issuer) => signedBy(issuer, record)));
    need(signers.includes(true), "INVALID_SIGNATURE", "a record is not signed by a known key of the issuer");
    return { payload, form };
  }
  return { present: last && !afterMove ? records.get(last) : own, afterMove, byParty };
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
async function judge(bytes, keysOf2, policy, logged) {
  const claim = readClaim(bytes);
  const { type, domain, subject, keyFingerprint } = claim;
  const [text, sdk] = forms(claim);
  need(domain === (policy.expectDomain?.toLowerCase() ?? domain), "DOMAIN_MISMATCH", "another domain was expected");
  const key = (await keysOf2(domain)).get(keyFingerprint);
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

// js/mir/receipt.js
var MAX_RECEIPT = 144 * 1024;
var MAX_COSIGNERS = 16;
var RECEIPT = /^c2sp\.org\/tlog-proof@v1\nextra (\S+)\nindex (0|[1-9]\d{0,14})\n((?:\S{44}\n)*)\n((\S+)\n([1-9]\d{0,14})\n(\S{44})\n)\n((?:— \S+ \S+\n)+)$/;
var ENTRY = /^\{"ingestedAt":"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z)","kind":"([a-z][a-z-]{0,31})","record":"([0-9a-f]{64})"\}$/;
function readOrigin(name) {
  const [, domain = "", suffix, epoch = 1] = /^([a-z0-9.-]+)\/mir(-staging|-dev)?(?:\/([1-9]\d*))?$/.exec(name) ?? [];
  const network = suffix === "-dev" ? "development" : suffix ? "staging" : "production";
  return isDomain(domain) ? { domain, network, epoch: Number(epoch) } : null;
}
function rootOf(entry, index, last, path) {
  let hash = sha256("\0", entry);
  if (index > last) return null;
  for (const sibling of path.map(base64)) {
    if (last === 0n || sibling?.length !== 32) return null;
    const right = index % 2n === 1n || index === last;
    hash = right ? sha256("", sibling, hash) : sha256("", hash, sibling);
    while (right && index % 2n === 0n) index >>= 1n, last >>= 1n;
    index >>= 1n, last >>= 1n;
  }
  return last === 0n ? btoa(latin1(hash)) : null;
}
var signerOf = (keys, { name, bytes }, type) => [...readKeys(keys).values()].find((key) => hex(sha256(name, "\n", type, key.raw)).slice(0, 8) === hex(bytes.subarray(0, 4)));
async function verifyReceipt(receipt, trust) {
  checkOptions(trust);
  const { keys, network = "production" } = trust;
  const parts = typeof receipt === "string" && receipt.length <= MAX_RECEIPT && RECEIPT.exec(receipt);
  need(parts, "INVALID_SCHEMA", "a receipt is missing or malformed");
  const [, extra, index, path, checkpoint, origin, size, top, signatures] = parts;
  const log = readOrigin(origin), entry = base64(extra), fields = entry && ENTRY.exec(latin1(entry));
  need(log && entry && fields, "INVALID_SCHEMA", "the receipt is not from a MIR log");
  need(log.network === network, "INVALID_SCHEMA", `this is from the ${log.network} network, not from ${network}`);
  const lines = [...signatures.matchAll(/— (\S+) (\S+)/g)].map(([, name, s]) => ({ name, bytes: base64(s) ?? new Uint8Array() }));
  const own = lines.find((line) => line.name === origin);
  const key = own && signerOf(await keys(log.domain), own, "");
  need(own && key, "KEY_NOT_FOUND", `the log is not signed by a known key of ${log.domain}`);
  need(await verifies(key.raw, checkpoint, own.bytes.subarray(4)), "INVALID_SIGNATURE", "the log's signature is wrong");
  const reached = rootOf(entry, BigInt(index), BigInt(size) - 1n, path.split("\n").slice(0, -1));
  need(reached === top, "INVALID_SIGNATURE", "the log does not have this entry");
  const [, at, kind, record] = fields;
  need(!endAt(key.ends, at), "KEY_EXPIRED", "the log's key had ended before the entry was made");
  const keyEnded = endAt(key.ends, Date.now());
  const cosigners = [], counted = /* @__PURE__ */ new Set([key.fingerprint, log.domain]);
  for (const line of lines.filter((l) => l.bytes.length === 76).slice(0, MAX_COSIGNERS)) {
    const domain = readOrigin(line.name)?.domain;
    if (!domain || counted.has(domain)) continue;
    const other = signerOf(await Promise.resolve(domain).then(keys).catch(() => ""), line, "");
    if (!other || counted.has(other.fingerprint)) continue;
    const seconds = new DataView(line.bytes.buffer).getBigUint64(4);
    const valid = await verifies(other.raw, `cosignature/v1
time ${seconds}
${checkpoint}`, line.bytes.subarray(12));
    need(valid, "INVALID_SIGNATURE", `the cosignature of ${domain} is wrong`);
    counted.add(domain).add(other.fingerprint);
    cosigners.push({ domain, at: new Date(Number(seconds) * 1e3) });
  }
  const place = { origin, domain: log.domain, index: Number(index), size: Number(size) };
  return { ...place, at, kind, record, cosigners, ...keyEnded && { keyEnded } };
}

// js/mir/assertion.js
var MAX_RECORD = 16 * 1024;
var [CLOCKS_DIFFER, WRITE_WAITS] = [3e5, 3e4];
var TYPES = ["ISSUED_BY", "NOT_ISSUED_BY", "DISPUTE", "ROLE_SCOPE", "INTENT", "METHOD", "LICENSED_TO", "TRANSFORMED_BY"];
var MARKS = { issuer: "mirIssuer", assertion: "mirAssertion", revocation: "mirRevocation", "assertion-metadata": "mirAssertionMetadata" };
function readObject(text, what) {
  need(typeof text === "string" && text.length <= MAX_RECORD, "INVALID_SCHEMA", `${what} is missing or too long`);
  const tree = parse(bytesOf(text), 8);
  need(tree.kind === "object", "INVALID_SCHEMA", `${what} is not an object`);
  const form = canonical({ kind: "object", members: tree.members.filter((m) => m.name !== "sig") }, false);
  need(!form.fault, "CANONICALIZATION_ERROR", form.fault);
  return { value: JSON.parse(text), form: form.text };
}
async function inLog({ record, receipt }, kind, trust) {
  const { value, form } = readObject(record, `the ${kind} record`);
  const logged = await verifyReceipt(receipt, trust);
  const same = value[MARKS[kind]] === 1 && logged.kind === kind && logged.record === hex(sha256(record));
  need(same, "INVALID_SCHEMA", `the ${kind} record is not the one in the log`);
  return { value, form, logged };
}
async function byHome(proven, kind, trust) {
  const { value, form, logged } = await inLog(proven, kind, trust);
  const here = value.home === logged.domain && value.network === (trust.network ?? "production");
  need(here, "INVALID_SCHEMA", `the ${kind} record is not in its home's log`);
  const key = readKeys(await trust.keys(value.home)).get(value.keyFingerprint);
  const valid = key && await verifies(key.raw, form, base64url(value.sig, 86));
  need(valid, "INVALID_SIGNATURE", `the ${kind} record is not signed by a known key of ${value.home}`);
  return { value, logged };
}
async function byIssuer(proven, kind, issuer, trust) {
  const { value, logged } = await inLog(proven, kind, trust);
  const { value: payload, form } = readObject(value.payload, "the payload");
  const own = payload.version === 1 && payload.issuerId === issuer.value.id && logged.domain === issuer.value.home;
  need(own, "INVALID_SCHEMA", `the ${kind} belongs to another issuer, or is not in its home's log`);
  const key = issuer.value.keys?.find((k) => k.fingerprint === value.keyFingerprint);
  const raw = publicKeyOf(key);
  need(raw, "KEY_NOT_FOUND", `the issuer's record does not list the key of the ${kind}`);
  const at = Date.parse(logged.at), revoked = Date.parse(key.revokedAt);
  const earlier = logged.origin === issuer.logged.origin && logged.index < issuer.logged.index && at <= revoked + WRITE_WAITS;
  const current = at >= Date.parse(key.created) - CLOCKS_DIFFER && (!key.revokedAt || at < revoked || earlier);
  need(current, "KEY_EXPIRED", `the key was not valid when the home received the ${kind}`);
  const apart = Math.abs(Number(timestamp(String(payload.timestamp)) ?? NaN) / 1e6 - at);
  need(apart <= CLOCKS_DIFFER + WRITE_WAITS, "CLAIM_EXPIRED", `the time of the ${kind} does not match the log`);
  const valid = await verifies(raw, value.payload, base64url(value.sig, 86));
  need(valid, "INVALID_SIGNATURE", `the signature of the ${kind} is wrong`);
  const stolen = compromised(key.compromisedAt, at);
  return { id: `${kind}_${hex(sha256(form))}`, payload, metadata: value.metadata, key, compromised: stolen, logged };
}
var WHOLE_MILLIS = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,3}0*)?(?:Z|[+-]\d\d:\d\d)$/;
var lower = (digits) => String(digits).toLowerCase();
async function verifyAssertion(answer, trust) {
  const { proof, assertion: shown } = answer ?? {};
  if (!proof || !shown) throw new TypeError(answer?.error ?? "this is not the parsed answer of GET /assertions/{id}");
  const issuer = await byHome({ record: proof.issuer, receipt: proof.issuerReceipt }, "issuer", trust);
  const { id, home, nonce } = issuer.value;
  need(id === `issuer_${hex(sha256(`${home}
${nonce}`)).slice(0, 32)}`, "INVALID_SCHEMA", "the issuer has a different home");
  const signed = await byIssuer(proof, "assertion", issuer, trust);
  const { type, scope } = signed.payload, artifactHash = lower(signed.payload.artifactHash);
  need(TYPES.includes(type) && /^[0-9a-f]{64}$/.test(artifactHash), "INVALID_SCHEMA", "the payload is not an assertion");
  const { present: present2, afterMove, byParty } = await readParty(proof.migration, issuer.value, signed.logged, trust, readObject);
  for (const text of proof.migration?.keyRevocations ?? []) {
    const { payload } = await byParty(text, "mirIssuerKeyRevocation");
    need(payload.action === "REVOKE_KEY" && payload.fingerprint === signed.key.fingerprint, "INVALID_SCHEMA", "another key was revoked");
    signed.compromised ||= compromised(payload.compromisedAt ?? payload.timestamp, signed.logged.at);
  }
  const elsewhere2 = async (proven, kind, mark) => {
    const { payload, form } = await byParty(proven.record, mark);
    return { id: `${kind}_${hex(sha256(form))}`, payload, logged: { at: payload.timestamp } };
  };
  const direct = proof.revocation && readObject(proof.revocation.record, "the revocation").value.mirDirectRevocation;
  const revocation = direct ? await elsewhere2(proof.revocation, "revocation", "mirDirectRevocation") : proof.revocation ? await byIssuer(proof.revocation, "revocation", issuer, trust) : null;
  need(!revocation || lower(revocation.payload.assertionId) === signed.id, "INVALID_SCHEMA", "another assertion was revoked");
  const successor = direct && proof.successor ? await elsewhere2(proof.successor, "assertion", "mirAssertion") : proof.successor ? await byIssuer(proof.successor, "assertion", issuer, trust) : null;
  const follows = lower(successor?.payload.supersedes) === signed.id && lower(successor?.payload.artifactHash) === artifactHash;
  need(!successor || follows, "INVALID_SCHEMA", "the successor replaces another assertion");
  if (proof.metadata) {
    const { value: edit } = await byHome(proof.metadata, "assertion-metadata", trust);
    need(edit.assertionId === signed.id && edit.issuerId === id && edit.home === home, "INVALID_SCHEMA", "another assertion was edited");
    signed.metadata = edit.metadata;
  }
  const context = signed.payload.context ?? signed.metadata?.context;
  const proved = { id: signed.id, type, artifactHash, scope, context, revoked: !!revocation };
  for (const [member, value] of Object.entries(proved)) {
    need((shown[member] ?? void 0) === value, "INVALID_SCHEMA", `the answer's ${member} does not match its records`);
  }
  const sameInstant = WHOLE_MILLIS.test(shown.createdAt) && Date.parse(shown.createdAt) === Date.parse(signed.logged.at);
  need(sameInstant, "INVALID_SCHEMA", "the answer's createdAt does not match its records");
  const sameText = shown.signed?.timestamp === signed.payload.timestamp;
  need(sameText, "INVALID_SCHEMA", "the answer's timestamp does not match its records");
  const sameIssuer = shown.issuer?.id === id && shown.issuer.name === present2.name && Boolean(shown.issuer.afterMove) === afterMove;
  need(sameIssuer, "INVALID_SCHEMA", "the answer's issuer does not match its records");
  return { ...signed, type, artifactHash, issuer: issuer.value, present: present2, afterMove, revocation, successor };
}

// js/mir/grade.js
var MAX_BITS = 256;
var MAX_FRAMES = 64;
var SIMILAR_BITS = 32;
var SIMILAR_FIRST_BITS = 11;
var KEY_FRAME_BITS = 24;
var ENOUGH_FRAMES = 3;
var MOST_DOUBT = 10;
var MOST_FRAME_DOUBT = 19;
var ENOUGH_TWISTS = 80;
var AGREEING_BITS = 24;
var CONFIRMING_BITS = 64;
var NEGATIVE_BITS = 192;
var MAX_DOCUMENT_VIEWS = 2;
var SUPPORTING_BITS = 28;
var UNSUPPORTED_DOUBT = 6;
var SHORTEST_EXCERPT = 4;
var NEAR_VIDEO_BITS = 8;
var LONGEST_GAP_SECONDS = 2;
var LONGEST_GAP_MOMENTS = 2;
var BASE32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
function parse2(given) {
  const text = given.toUpperCase();
  const letters = /^ISCC:(?<letters>E[EM][A-Z2-7]+)$/.exec(text)?.groups?.letters ?? "";
  const binary = Array.from(letters, (letter) => BASE32.indexOf(letter).toString(2).padStart(5, "0")).join("");
  const length = 32 * (Number.parseInt(binary.slice(8, 16), 2) + 1);
  if (![64, 128, 192, MAX_BITS].includes(length) || letters.length !== Math.ceil((16 + length) / 5)) {
    throw new TypeError(`${given} is not the content code of a picture or a video`);
  }
  return { text, video: letters[1] === "M", bits: Array.from(binary.slice(16, 16 + length), Number) };
}
function distance(a, b, length = Math.min(a.bits.length, b.bits.length)) {
  let count = 0;
  for (let i = 0; i < length; i++) count += a.bits[i] ^ b.bits[i];
  return count;
}
var isBlank = ({ bits }) => bits.filter(Boolean).length < bits.length / 4;
var similar = (asked, published) => distance(asked, published, 64) <= SIMILAR_FIRST_BITS && distance(asked, published) <= SIMILAR_BITS && !isBlank(asked);
var twists = ({ bits }) => bits.filter((bit, i) => i % 8 > 0 && i % 64 >= 8 && bit ^ bits[i - 1] ^ bits[i - 8] ^ bits[i - 9]).length;
function nearestPair(asked, published) {
  let best = { view: 0, code: 0, distance: MAX_BITS, doubt: MAX_BITS };
  for (const [i, view] of asked.entries()) {
    for (const [j, code] of published.entries()) {
      const bits = distance(view, code);
      if (bits >= best.distance) continue;
      const missing = Math.max(ENOUGH_TWISTS - Math.min(twists(view), twists(code)), 0);
      best = { view: i, code: j, distance: bits, doubt: bits + Math.floor(missing / 2) };
    }
  }
  return best;
}
function showsLayout(view, own, views) {
  if (view === own) return true;
  return views.length <= 1 + MAX_DOCUMENT_VIEWS && views.some((other) => distance(view, other) > NEGATIVE_BITS);
}
function gradePicture(own, further, published) {
  const others = further.filter((view) => view.text !== own?.text);
  const views = own ? [own, ...others] : others;
  const best = nearestPair(views, published);
  const rest = views.filter((_, i) => i !== best.view);
  const second = nearestPair(rest, published).distance;
  if (views.length === 0 || second > CONFIRMING_BITS && showsLayout(views[best.view], own, views)) return "layout";
  const unconfirmed = Math.floor(Math.max(second - AGREEING_BITS, 0) / 4);
  const otherCodes = published.filter((_, j) => j !== best.code);
  const beyond = Math.max(nearestPair(views, otherCodes).distance - SUPPORTING_BITS, 0);
  const unsupported = Math.min(Math.floor(beyond / 2), UNSUPPORTED_DOUBT);
  return best.doubt + unconfirmed + unsupported <= MOST_DOUBT ? "strong" : "weak";
}
function countDistinct(frames) {
  const list = [];
  for (const frame of frames) {
    if (!isBlank(frame) && list.every((other) => distance(frame, other) > KEY_FRAME_BITS)) list.push(frame);
  }
  return list.length;
}
function agreeing(asked, published) {
  const found = asked.filter((frame) => published.some((other) => similar(frame, other)));
  const shown = published.filter((other) => asked.some((frame) => similar(frame, other)));
  const frames = Math.min(countDistinct(found), countDistinct(shown));
  return frames < ENOUGH_FRAMES && 2 * found.length < asked.length ? 0 : frames;
}
function secondsShared(frames, timeline, seconds, published) {
  if (timeline.length === 0) return 0;
  const interval = seconds / timeline.length;
  const sparse = published.length > MAX_FRAMES / 2;
  let moments = 0;
  let last = { moment: -1, frame: -1 };
  for (const [moment, shown] of timeline.entries()) {
    const frame = frames[shown] ? published.findIndex((other) => similar(frames[shown], other)) : -1;
    if (frame < 0) continue;
    const gap = moment - last.moment - 1;
    const short = gap <= LONGEST_GAP_MOMENTS || gap * interval <= LONGEST_GAP_SECONDS;
    if (last.moment >= 0 && (short || sparse && frame === last.frame + 1)) moments += gap;
    moments++;
    last = { moment, frame };
  }
  return Math.round(10 * moments * interval) / 10;
}
function isFootage(asked, published, seconds) {
  const frames = agreeing(asked, published);
  const long = seconds >= SHORTEST_EXCERPT || 2 * frames > published.length;
  return long && (frames >= ENOUGH_FRAMES || nearestPair(asked, published).doubt <= MOST_FRAME_DOUBT);
}
function gradeMatch({ code, views = [], frames = [], timeline = [], seconds = 0 }, signed) {
  const published = signed.map(parse2);
  const given = code ? parse2(code) : void 0;
  const own = given?.bits.length === MAX_BITS ? given : void 0;
  if (published.length === 0) return { grade: "weak", sharedSeconds: 0 };
  if (published[0].video) {
    const near = frames.length > 0 && own?.video && distance(own, published[0]) <= NEAR_VIDEO_BITS;
    return { grade: near ? "strong" : "weak", sharedSeconds: 0 };
  }
  if (frames.length === 0) return { grade: gradePicture(own, views.map(parse2), published), sharedSeconds: 0 };
  const asked = frames.map(parse2);
  const sharedSeconds = secondsShared(asked, timeline, seconds, published);
  const strong = 2 * sharedSeconds > seconds && isFootage(asked, published, sharedSeconds);
  return { grade: strong ? "strong" : "weak", sharedSeconds };
}

// js/mir/changes.js
var SIMILAR_FIRST_BITS2 = 11;
var FIRST_LETTER = "ISCC:EED".length;
var LETTER_VALUES = new Uint8Array(128);
for (const [value, letter] of [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"].entries()) {
  LETTER_VALUES[letter.charCodeAt(0)] = value;
  LETTER_VALUES[letter.toLowerCase().charCodeAt(0)] = value;
}
var prepared = /* @__PURE__ */ new WeakMap();
function sixLetters(code, from) {
  let bits = 0;
  for (let i = from; i < from + 6; i++) bits = bits << 5 | LETTER_VALUES[code.charCodeAt(i)];
  return bits;
}
function countOnes(word) {
  const pairs = word - (word >>> 1 & 1431655765);
  const nibbles = (pairs & 858993459) + (pairs >>> 2 & 858993459);
  return Math.imul(nibbles + (nibbles >>> 4) & 252645135, 16843009) >>> 24;
}
var firstWord = (code) => sixLetters(code, FIRST_LETTER + 1);
var secondWord = (code) => sixLetters(code, FIRST_LETTER + 7);
function prepare(changed) {
  const { changes, files = [] } = "changes" in changed ? changed : { changes: [changed] };
  const codes = [...new Set(changes.flatMap((change) => change.codes))];
  const result = {
    hashes: /* @__PURE__ */ new Set([...files, ...changes.map((change) => change.assertion.artifactHash)]),
    codes,
    starts: Int32Array.from(codes.flatMap((code) => [firstWord(code), secondWord(code)]))
  };
  prepared.set(changed, result);
  return result;
}
function resembles(code, { codes, starts }) {
  const first = firstWord(code);
  const second = secondWord(code);
  for (let i = 0; i < codes.length; i++) {
    if (countOnes(first ^ starts[2 * i]) + countOnes(second ^ starts[2 * i + 1]) > SIMILAR_FIRST_BITS2) continue;
    const own = parse2(code);
    const other = parse2(codes[i]);
    if (own.video === other.video && similar(own, other)) return true;
  }
  return false;
}
function concerns(changed, { artifactHash, codes, matched = [] }) {
  const published = prepared.get(changed) ?? prepare(changed);
  if (published.hashes.has(artifactHash) || matched.some((hash) => published.hashes.has(hash))) return true;
  return codes.some((code) => resembles(code, published));
}

// js/mir/proof/dns.js
var MAX_DOMAINS = 128;
var NO_DOMAIN = { keys: [], issuers: [] };
var tokensIn = (records) => (records ?? []).flatMap((text) => /mir-verify=[0-9a-f]{32}/.exec(text) ?? []);
var hasKey = (domain, key) => domain.keys.some(({ fingerprint, current }) => fingerprint === key && current);
var Resolver = class {
  /** @type {Map<string, Publication>} */
  #known = /* @__PURE__ */ new Map();
  /**
   * @param {import("./types.js").LookupOptions} options @param {import("./store.js").Store} store @param {number} now
   */
  constructor(options, store, now) {
    this.options = options;
    this.store = store;
    this.now = now;
    const asked = options.domain?.toLowerCase();
    this.meant = asked ? [asked, asked.replace(/^www\.(?=.*\.)/, "")] : [];
  }
  /** @param {string} name @returns {Promise<Publication>} */
  async lookUp(name) {
    const known = this.#known.get(name);
    if (known) return known;
    const found = this.#known.size < MAX_DOMAINS ? await this.#ask(name) : null;
    const isMeant = this.meant.includes(name);
    const keys = [];
    for (const { fingerprint, raw, ends } of found?.keys.values() ?? []) {
      const declared = await this.store.declaredBy(fingerprint, () => raw);
      const hasNotices = declared.some(({ kind }) => kind === "key-compromise");
      const lineage = hasNotices ? await this.store.lineage(name, declared) : [];
      keys.push({ fingerprint, ends, current: !endAt(ends, this.now), lineage, declared });
    }
    const issuers = tokensIn(isMeant ? this.options.tokens : found?.tokens).map((t) => this.store.holder(name, t));
    const publication = { name, silent: !found, hasTokens: isMeant || Boolean(this.options.tokensOf), keys, issuers };
    this.#known.set(name, publication);
    return publication;
  }
  /** ask returns null if the domain does not answer. @param {string} name */
  async #ask(name) {
    try {
      return { tokens: await this.options.tokensOf?.(name), keys: readKeys(await this.options.keys(name)) };
    } catch {
      return null;
    }
  }
};

// js/mir/proof/residence.js
var TOLERANCE = 33e4;
function keyRevocationsAt(entry, id, gaps) {
  const record = entry.kind === "issuer-key-revocation" && entry.require(`a revocation of a key of ${id}`, gaps);
  return record ? [record] : [];
}
function loggedAt(homes, record) {
  const times = homes.flatMap(({ logs }) => logs).flatMap((log) => log.timeOf(record) ?? []);
  return times.length > 0 ? Math.min(...times) : void 0;
}
function loggedBetween({ logged, payload }) {
  const signed = millis(payload.timestamp);
  return { from: logged ?? signed - TOLERANCE, until: logged ?? signed + TOLERANCE };
}
var Residence = class {
  /** @type {any} the latest; absent if the proof does not show it */
  record;
  /** @type {Gap[]} */
  gaps = [];
  /** @type {Entry[]} of the issuer's records, whose bodies may be missing */
  history = [];
  /** @type {Parsed[]} */
  keyRevocations = [];
  /** @type {Parsed | undefined} the move from the former ID */
  arrival;
  /** @type {Parsed[]} the moves away that this home has logged */
  departures = [];
  /** This home has logged the move in left too, under a head that it has signed itself. */
  released = false;
  /** @param {string} id @param {import("./log.js").Log[]} logs @param {Parsed} [left] the move to the next ID */
  constructor(id, logs, left) {
    this.id = id;
    this.logs = logs;
    this.left = left;
    for (const log of logs) {
      this.gaps.push(...log.gaps);
      for (const entry of log.list("issuer", id, this.gaps)) this.#read(entry);
    }
    const latest = this.history.at(-1);
    latest?.require(`the latest record of ${id}`, this.gaps);
    this.record = latest && this.recordAt(latest);
    if (!this.record) this.gaps.push(this.gap(`The proof does not show the latest record of ${id} in its home's log.`));
  }
  /** @param {Entry} entry */
  #read(entry) {
    if (entry.kind === "issuer") this.history.push(entry);
    if (this.covers(entry)) this.keyRevocations.push(...keyRevocationsAt(entry, this.id, this.gaps));
    const move = entry.kind === "issuer-move" && entry.require(`a move of ${this.id}`, this.gaps);
    if (!move) return;
    if (move.value.issuerId === this.id) {
      this.departures.push(move);
    } else if (!this.arrival) {
      this.arrival = move;
    } else if (this.arrival.value.issuerId !== move.value.issuerId) {
      this.gaps.push(this.gap(`${entry.origin} has moves from several issuers to ${this.id}.`));
    }
  }
  /** recordAt returns the issuer's record at an entry of its history, if the proof shows it. @param {Entry} entry */
  recordAt({ record, log }) {
    return record?.value.id === this.id && record.value.home === log.node ? record.value : void 0;
  }
  /** gap returns a gap that concerns the home's first log. @param {string} text */
  gap(text) {
    return { origin: this.logs[0].origin, text };
  }
  /** covers reports whether the home logged an entry before the issuer left. @param {Entry} entry */
  covers(entry) {
    return !this.left || covers(this.left.value, entry);
  }
  /** hasReleased reports whether the home has logged a move away from it. @param {Parsed} move */
  hasReleased(move) {
    return this.departures.some(({ hash }) => hash === move.hash);
  }
  /**
   * tenureAt returns the last domain that the records named before a statement, or else the first one afterwards.
   * If records are missing, a later one can only confirm the domain that the reader expects.
   * @param {import("./statement.js").Statement} s
   */
  tenureAt(s) {
    const own = this.logs.findIndex(({ origin }) => origin === s.at.origin);
    const expected = s.asked || s.by.present.domain;
    let held = { certain: true };
    for (const [i, entry] of this.history.entries()) {
      const later = this.logs.indexOf(entry.log) > own || entry.origin === s.at.origin && entry.index > s.at.index;
      if (later && held.certain && held.domain) break;
      const record = this.recordAt(entry);
      if (!record) held.certain = i === 0;
      if (!record?.domain) continue;
      if (!later || record.domain === expected && millis(record.verifiedAt) <= loggedBetween(s).from) {
        held = { domain: record.domain, certain: true };
      } else if (!held.domain) {
        held = { ...held, domain: record.domain, later: true };
      }
    }
    return held;
  }
};

// js/mir/proof/thefts.js
var UNPROVABLE_AGE = "A report by an unrelated key counts only if that key is older, which a reader cannot verify.";
var corrects = (n, other) => (n.logged ?? -Infinity) > (other.logged ?? Infinity) && n.issued >= other.issued;
function noticesAbout(d, domain, fingerprint) {
  return domain.keys.flatMap(({ current, declared, lineage }) => {
    const own = declared.filter(({ value }) => value.domain === domain.name);
    if (!current || own.some(({ kind }) => kind === "key-revocation")) return [];
    const vouches = declared.some(
      ({ kind, value }) => kind === "predecessor" && value.previousKey === fingerprint && d.home(value.issuerId)
    );
    const entitled = vouches || lineage.includes(fingerprint);
    return own.filter(({ kind, value }) => kind === "key-compromise" && value.compromised === fingerprint).map((record) => {
      const { since, issuedAt } = record.value;
      return { since: end(since), issued: end(issuedAt), logged: loggedAt(d.homes, record), entitled };
    });
  });
}
function theftOf(d, domain, fingerprint) {
  const all = noticesAbout(d, domain, fingerprint);
  if (all.length === 0) return void 0;
  const anyEntitled = all.some(({ entitled }) => entitled);
  const notices = all.filter(({ entitled }) => entitled === anyEntitled);
  const starts = notices.filter((n) => !notices.some((later) => corrects(later, n))).sort((a, b) => a.issued - b.issued || a.since - b.since).map(({ since }) => since);
  return {
    since: starts[starts.length - 1],
    earliest: Math.min(...starts),
    latest: anyEntitled ? Math.max(...starts) : Infinity,
    reported: Math.min(...all.map(({ issued }) => issued))
  };
}
function redated(d, fingerprint) {
  const { revoked, compromised: compromised2 } = d.ended(fingerprint);
  const theft = theftOf(d, d.domain, fingerprint);
  const replaced = compromised2 < Infinity && theft && theft.latest < Infinity;
  return { revoked, compromised: replaced ? Math.min(theft.earliest, revoked) : compromised2 };
}
function dependsOnNotice({ openThefts, issuer }, signature) {
  if (openThefts.size === 0) return false;
  function keyringIf(start) {
    const keys = (issuer.keys ?? []).map((key) => {
      const theft = key.stolen && openThefts.get(key.fingerprint);
      return theft ? { ...key, stolen: theft[start] } : key;
    });
    return new Keyring(keys, issuer.endorsements);
  }
  const strict = keyringIf("earliest");
  const lenient = keyringIf("latest");
  return strict.stolen(signature) !== lenient.stolen(signature) || strict.vouched(signature) !== lenient.vouched(signature);
}

// js/mir/proof/keys.js
var LONG_AGO = 1;
var END_OF_TIME = "9999-01-01T00:00:00Z";
async function useKeysOf(d, domain, warnings = []) {
  const { id, status, verifiedBy } = d.present;
  d.domain = domain;
  d.former = /* @__PURE__ */ new Map();
  d.declared = [];
  d.openThefts = /* @__PURE__ */ new Map();
  const reported = {};
  for (const [fingerprint, key] of d.keys()) {
    const theft = theftOf(d, domain, fingerprint);
    if (theft && theft.earliest !== theft.latest) d.openThefts.set(fingerprint, theft);
    const ended = redated(d, fingerprint);
    if (ended.revoked < Infinity) reported[fingerprint] = Math.min(ended.revoked, ended.compromised);
    d.declared.push(...await d.dns.store.declaredBy(fingerprint, () => publicKeyOf(key)));
  }
  d.issuer = {
    id,
    domain: domain.name,
    status: status === "VERIFIED" && verifiedBy === "domain" ? "UNVERIFIED" : status,
    // the domain decides that
    reported,
    keys: [...domainKeys(d, domain), ...warnings],
    endorsements: d.declared.flatMap((record) => endorsementIn(d, record) ?? [])
  };
  d.keyring = new Keyring(d.issuer.keys, d.issuer.endorsements);
}
function domainKeys(d, domain) {
  const declared = domain.keys.flatMap((key) => key.declared);
  const keys = [];
  for (const fingerprint of d.keys().keys()) {
    const own = domain.keys.find((key) => key.fingerprint === fingerprint);
    const theft = theftOf(d, domain, fingerprint);
    const stolen = theft?.since ?? own?.ends.stolen;
    const revoked = revokedIn(declared, fingerprint, [domain.name]) || endAt({ revoked: own?.ends.revoked });
    const wasOwn = theft && theft.latest < Infinity && domain.hasTokens;
    if ((!own || revoked) && wasOwn) {
      keys.push({ fingerprint, stolen, removed: theft.reported });
    } else if (own || stolen) {
      keys.push({ fingerprint, stolen, unseen: !own, removed: revoked ? LONG_AGO : own?.ends.expired });
    }
  }
  return keys;
}
function endorsementIn(d, record) {
  const { kind, value, keyFingerprint: by } = record;
  const ended = redated(d, by);
  const dated = loggedAt(d.homes, record);
  const logged = dated ?? d.dns.now;
  const inUse = !endAt({ revoked: justAfter(ended.revoked) }, dated);
  if (!d.home(value.issuerId) || !inUse || compromised(ended.compromised, logged)) return null;
  if (kind === "predecessor") return { by, logged, key: value.previousKey, past: value.until };
  return kind === "endorsement" ? { by, logged, key: value.endorsedKey } : null;
}
var revokedIn = (declared, key, domains) => declared.some((r) => r.kind === "key-revocation" && r.keyFingerprint === key && domains.includes(r.value.domain));
var disowned = (d, key) => revokedIn(d.declared, key, d.issuer.domain ? [d.issuer.domain] : d.candidates());
var declaredStolen = (d, key) => d.keyring.stolen({ key, logged: END_OF_TIME });
var undated = (d, signature) => disowned(d, signature.key) && !declaredStolen(d, signature.key) && !d.keyring.inherited(signature);
var retired = (d, key) => d.ended(key).revoked < Infinity || declaredStolen(d, key) || d.keyring.replaced(key);
function timely(d, { key, logged }) {
  if (logged) return !endAt({ revoked: justAfter(d.ended(key).revoked) }, logged);
  const expired = d.keyring.vouched({ key, logged: LONG_AGO }) && !d.keyring.vouched({ key, logged: d.dns.now });
  return !expired && !retired(d, key);
}

// js/mir/position.js
var present = (members) => (
  /** @type {T} */
  Object.fromEntries(Object.entries(members).filter(([, value]) => value))
);
function decide({ asked = "", issuers, statements, coverage }) {
  const holders = new Map(
    issuers.map((issuer) => [
      `${issuer.id} ${issuer.domain ?? ""}`,
      { issuer, keys: new Keyring(issuer.keys, issuer.endorsements) }
    ])
  );
  const findings = [];
  const found = [];
  for (const statement of statements) {
    const { issuer, keys = new Keyring() } = holders.get(`${statement.issuer} ${statement.domain ?? ""}`) ?? {};
    const finding = find(statement, issuer, keys);
    const { similar: similar2 = "", code = { key: "", logged: 0 } } = statement;
    if (similar2 && (finding.withdrawn || !keys.mayExtend(statement, code))) continue;
    findings.push(finding);
    found.push({ ...finding, statement, issuer, similar: similar2 });
  }
  return { findings, positions: arrange(found, asked), incomplete: Boolean(coverage) && coverage !== "current" };
}
function find(statement, issuer, keys) {
  const { id, revocations = [], similar: similar2, code } = statement;
  const { anchor, endorsedBy } = keys.anchor(statement);
  const first = revocations.findIndex((revocation) => keys.mayEnd(statement, revocation));
  const doubted = (s) => s && (keys.stolen(s) || compromised(issuer?.reported?.[s.key], s.logged));
  return present({
    id,
    domain: issuer?.domain,
    anchor,
    endorsedBy,
    unconfirmed: Boolean(issuer?.domain) && anchor === "home" && (keys.hasPublished() || statement.keysRemoved),
    stolen: keys.stolen(statement),
    caution: [statement, similar2 ? code : void 0, revocations[first]].some(doubted),
    withdrawn: first >= 0,
    ignored: first >= 0 ? first : revocations.length
  });
}
var claims = (f) => f.statement.type === "ISSUED_BY" && !f.withdrawn;
var denies = (f) => f.statement.type === "NOT_ISSUED_BY" && !f.withdrawn;
var disputes = (f, other) => f.statement.type === "DISPUTE" && f.statement.disputes === other.id;
var isAsked = (f, domain) => domain !== "" && !f.unconfirmed && [domain, domain.replace(/^www\./, "")].some((meant) => f.domain === meant || f.issuer?.movedTo === meant);
var isHearsay = (f) => f.similar !== "" && !f.domain;
var WEIGHTS = new Map(Object.entries({ ISSUED_BY: 0, NOT_ISSUED_BY: 0, DISPUTE: 1, TRANSFORMED_BY: 2 }));
var weight = (f) => WEIGHTS.get(f.statement.type) ?? 3;
var [OF_DOMAIN, WITHDRAWN_BY_DOMAIN, OF_UNCONFIRMED_KEY, OF_ACTIVE_ISSUER, OF_ANYBODY, OF_SUSPENDED] = Array(6).keys();
function classOf(f) {
  if (f.unconfirmed) return OF_UNCONFIRMED_KEY;
  if (f.domain) return f.withdrawn ? WITHDRAWN_BY_DOMAIN : OF_DOMAIN;
  if (f.issuer?.status === "SUSPENDED") return OF_SUSPENDED;
  return f.issuer?.status === "VERIFIED" ? OF_ACTIVE_ISSUER : OF_ANYBODY;
}
var order = (criteria) => (a, b) => {
  const [ours, theirs] = [criteria(a), criteria(b)];
  const at = ours.findIndex((value, i) => value !== theirs[i]);
  if (at < 0) return 0;
  return ours[at] < theirs[at] ? -1 : 1;
};
var byAuthority = order((f) => [
  Boolean(f.stolen),
  Boolean(f.withdrawn),
  f.anchor === "home",
  f.similar !== "",
  weight(f),
  -millis(f.statement.logged),
  !denies(f),
  f.id
]);
var byPrecedence = (asked) => order((f) => [
  !isAsked(f, asked),
  isHearsay(f),
  classOf(f),
  Boolean(f.withdrawn),
  end(f.issuer?.since),
  weight(f),
  f.similar !== "",
  millis(f.statement.logged),
  f.id
]);
function arrange(found, asked) {
  const byName2 = /* @__PURE__ */ new Map();
  for (const f of found.toSorted(byAuthority)) {
    const name = `${Boolean(f.unconfirmed)} ${f.issuer?.movedTo ?? f.domain ?? ` ${f.statement.issuer}`}`;
    byName2.set(name, [...byName2.get(name) ?? [], f]);
  }
  const precedence = byPrecedence(asked);
  const speakers = [...byName2.values()].sort((a, b) => precedence(a[0], b[0]));
  const leading = chooseLeading(speakers);
  return [.../* @__PURE__ */ new Set([...leading, ...speakers])].map((speaker, i, [first]) => {
    const [[f], [lead]] = [speaker, first];
    const byAge = i > 0 && !isAsked(lead, asked) && Boolean(lead.domain) && classOf(f) === classOf(lead);
    return present({
      domain: f.domain,
      unconfirmed: f.unconfirmed,
      assertion: f.id,
      type: f.statement.type,
      withdrawn: f.withdrawn,
      similar: f.similar,
      also: alsoOf(speaker),
      caution: f.caution,
      leading: i < leading.length,
      contradicts: i > 0 && contradicts(speaker, first),
      orderUnknown: byAge && (f.issuer?.firstSight || !f.issuer?.since)
    });
  });
}
function chooseLeading(sorted) {
  if (sorted.length === 0 || isHearsay(sorted[0][0])) return [];
  const [[lead]] = sorted;
  const others = sorted.filter(([f], i) => {
    const heard = f.domain ? sorted.findIndex(([other]) => other.domain === f.domain) === i : classOf(f) === classOf(lead);
    return i > 0 && heard && !f.withdrawn && !isHearsay(f);
  });
  const chosen = [
    sorted[0],
    others.find((speaker) => contradicts(speaker, sorted[0])),
    others.find(([f]) => !f.similar && lead.similar),
    others.find(([f]) => denies(f)),
    others.find(([f]) => claims(f) && (!f.similar || !claims(lead)))
  ];
  return [...new Set(chosen)].filter((speaker) => speaker !== void 0);
}
function standing(speaker) {
  const [first] = speaker;
  const weaker = (f) => f.withdrawn || f.stolen !== first.stolen || f.anchor === "home" && first.anchor !== "home";
  const count = speaker.findIndex(weaker);
  return count < 0 ? speaker : speaker.slice(0, count);
}
function contradicts(speaker, lead) {
  if (claims(speaker[0]) && denies(lead[0]) || denies(speaker[0]) && claims(lead[0])) return true;
  const agree = denies(speaker[0]) && denies(lead[0]) && speaker[0].similar === lead[0].similar;
  return standing(speaker).some(
    (own) => standing(lead).some((other) => {
      const unaimed = own.statement.type === "DISPUTE" && !own.statement.disputes && other.statement.type !== "DISPUTE";
      return own.similar === other.similar && (unaimed && !agree || disputes(own, other) || disputes(other, own));
    })
  );
}
function alsoOf(speaker) {
  const [f] = speaker;
  const decided2 = /* @__PURE__ */ new Set(["", f.similar]);
  for (const other of standing(speaker)) {
    if (decided2.has(other.similar)) continue;
    if (denies(other) && !denies(f) || claims(other) && denies(f) && f.similar) return other.id;
    decided2.add(other.similar);
  }
  return void 0;
}

// js/mir/proof/statement.js
var actOf = ({ keyFingerprint, value }, logged) => ({ key: keyFingerprint, payload: value, logged });
function statementOf(assertion, by, at, logged) {
  const id = `assertion_${hex(sha256(assertion.form))}`;
  return { ...actOf(assertion, logged), id, by, at, asked: by.asked, revocations: [], held: {}, finding: {} };
}
var signatureOf = ({ key, payload, logged }) => ({ key, logged: logged ?? millis(payload.timestamp) });
var endsInTime = (by, act) => timely(by, act) && !undated(by, signatureOf(act));
function timelyRevocations({ key, by, revocations }) {
  return revocations.filter((r) => {
    const foreign = r.key !== key && !by.keyring.vouched(signatureOf(r));
    return endsInTime(by, r) && !(foreign && disowned(by, key));
  });
}
function heldDomain({ issuer, domainWhenLogged }) {
  const held = domainWhenLogged ?? (issuer?.verification?.by === "domain" ? issuer.verification : null);
  return held && !held.unconfirmed && !issuer?.afterMove ? { domain: held.domain, since: held.inheritedSince ?? held.since } : {};
}
function borrowOrder(statements, answer) {
  if (new Set(statements.flatMap(({ by }) => by.issuer.domain || [])).size < 2) return;
  for (const { id, by, adopted } of statements) {
    const given = answer.find((shown) => shown.id === id) ?? {};
    const { domain, since } = heldDomain(adopted ? { issuer: given.issuer } : given);
    if (domain && domain === by.issuer.domain) Object.assign(by.issuer, { since, firstSight: true });
  }
}
function noteRemovedKeys(statements, answer) {
  for (const s of statements) {
    const hasDomain = s.by.issuer.domain && !s.afterMove && !predatesDomain(s);
    if (!hasDomain || s.by.keyring.hasPublished()) continue;
    s.keysRemoved = answer.some(({ id, issuer, anchor }) => id === s.id && issuer?.hasAnchoredKey && anchor === "home");
  }
}
function predatesDomain(s) {
  const { issuer, present: present2, homes, keyring } = s.by;
  const isPresent = Boolean(issuer.domain) && issuer.domain === present2.domain && homes.length === 1;
  const later = s.held.later || millis(present2.verifiedAt) > loggedBetween(s).until;
  return isPresent && later && !keyring.hasPublished();
}
function decideOn(statements, asked) {
  const decision = decide({
    asked,
    issuers: [...new Set(statements.map(({ by }) => by.issuer))],
    statements: statements.map((s) => ({
      ...signatureOf(s),
      id: s.id,
      issuer: s.afterMove ? s.payload.issuerId : s.by.issuer.id,
      domain: s.afterMove || predatesDomain(s) ? void 0 : s.by.issuer.domain,
      type: s.payload.type,
      disputes: s.payload.disputes?.toLowerCase(),
      revocations: timelyRevocations(s).map(signatureOf),
      keysRemoved: s.keysRemoved
    }))
  });
  for (const [i, s] of statements.entries()) s.finding = decision.findings[i];
  return decision;
}

// js/mir/proof/formerdomain.js
async function under(d, name) {
  const known = name === d.issuer.domain ? d : d.former.get(name);
  if (known) return known;
  const other = d.copy();
  const domain = await d.dns.lookUp(name);
  await useKeysOf(other, d.confirmedBy(domain) || handedOverBy(d, domain) ? domain : NO_DOMAIN);
  d.former.set(name, other);
  return other;
}
var handedOverBy = (d, former) => former.issuers.some((id) => d.passes(id)) && changesOf(d).some(({ from, to, key }) => from === former.name && to === d.issuer.domain && hasKey(former, key));
function mayBeNamedBy(d, { issuers }) {
  const missing = d.homes.some((r) => r.history.slice(1).some((entry) => !r.recordAt(entry)));
  return issuers.some((id) => id ? d.passes(id) : missing);
}
function changesOf(d) {
  return d.declared.flatMap((record) => {
    const { kind, value, keyFingerprint: key } = record;
    const logged = loggedAt(d.homes, record);
    if (kind !== "domain-change" || !d.home(value.issuerId) || !timely(d, { key, logged })) return [];
    return { from: value.from, to: value.to, key, logged: logged ?? value.issuedAt };
  });
}
async function successorsOf(domain, since, changes, counts) {
  let last = { to: domain, logged: since };
  const path = [];
  for (; ; ) {
    const from = last.to;
    for (const c of changes) {
      if (c.from === from && millis(c.logged) > millis(last.logged) && await counts(c)) last = c;
    }
    if (last.to === domain) return [];
    if (last.to === from) return path;
    path.push(last.to);
  }
}
async function hasLeftFor(d, domain) {
  const left = d.issuer.domain ?? "";
  const counts = async (change) => d.keyring.speaks(change) || (await under(d, change.from)).keyring.speaks(change);
  const path = await successorsOf(left, 1, changesOf(d), counts);
  return d.present.domain !== left && path.includes(domain);
}
var isElsewhere = ({ asked, held }) => Boolean(asked && held.domain) && held.domain !== asked;
var predatesFormerDomain = ({ asked, held, by }) => Boolean(held.later && asked && by.present.domain) && by.present.domain !== asked;
async function attribute(s) {
  const d = s.by;
  const held = s.held.domain;
  if (!held || s.afterMove) return;
  const former = await under(d, held);
  if (!former.issuer.domain && mayBeNamedBy(d, await d.dns.lookUp(held))) s.held.certain = false;
  const weaker = former.domain.keys.length === 0 && d.domain.keys.length > 0;
  const changes = changesOf(d);
  const { logged } = signatureOf(s);
  if (!former.issuer.domain || isElsewhere(s) && (held === d.present.domain || weaker)) {
    const adopting = await successorsOf(held, logged, changes, async (change) => d.keyring.speaks(change));
    s.adopted = adopting.includes(d.issuer.domain ?? "");
    return;
  }
  const path = await successorsOf(held, logged, changes, async (change) => {
    const { keyring } = await under(d, change.to);
    const left = former.keyring.speaks(change) || (await under(d, change.from)).keyring.speaks(change);
    return left && (keyring.hasPublished() ? keyring : d.keyring).speaks(change);
  });
  const arrived = path.at(-1);
  const present2 = arrived ? await under(d, arrived) : void 0;
  s.by = present2?.keyring.vouched(signatureOf(s)) ? continuedBy(former, present2) : former;
}
function continuedBy(former, present2) {
  const stolen = (former.issuer.keys ?? []).filter((key) => key.stolen).map((key) => ({ ...key, unseen: true }));
  const keys = [...stolen, ...present2.issuer.keys ?? []];
  const issuer = { ...former.issuer, keys, movedTo: present2.issuer.domain };
  const openThefts = new Map([...former.openThefts, ...present2.openThefts]);
  return former.copy({ issuer, openThefts, keyring: new Keyring(keys, issuer.endorsements) });
}

// js/mir/proof/doubts.js
function doubtsOf(s) {
  const { id, by, finding } = s;
  const revocation = `a revocation of ${id}`;
  const doubts = s.afterMove ? [] : [doubtAbout(by, signatureOf(s), id), doubtAboutDomain(s), doubtAboutNotices(s)];
  if (!s.logged && retired(by, s.key)) {
    doubts.push(`The proof does not show when ${id} was logged, although its key has been revoked or stolen.`);
  }
  if (finding.withdrawn) {
    doubts.push(doubtAbout(by, signatureOf(timelyRevocations(s)[finding.ignored ?? 0]), revocation));
    return doubts.filter(Boolean);
  }
  for (const r of s.revocations) {
    if (!endsInTime(by, r)) {
      doubts.push(
        `The key that signed ${revocation} has been revoked or stolen, and the proof does not show that this came later.`
      );
    } else if (!by.keyring.barred(signatureOf(r))) {
      doubts.push(unvouched(by, r.key, revocation));
    }
  }
  return doubts.filter(Boolean);
}
function doubtAbout(d, signature, record) {
  if (d.domain.keys.length === 0) return "";
  if (!d.keyring.vouched(signature)) return unvouched(d, signature.key, record);
  if (!compromised(d.issuer.reported?.[signature.key], signature.logged) || d.keyring.barred(signature)) return "";
  return `The key that signed ${record} is reported stolen, and the proof cannot show whether ${d.domain.name} has declared that theft.`;
}
function unvouched(d, key, record) {
  const { domain } = d.issuer;
  const doubt = `There is no sign that ${domain ?? "the issuer's domain"} vouches for the key which signed ${record}.`;
  const listed = d.domain.keys.find(({ fingerprint }) => fingerprint === key);
  if (domain && disowned(d, key) || endAt({ revoked: listed?.ends.revoked })) {
    return `${doubt} It has revoked that key, and no proof shows when.`;
  }
  if (listed) return `${doubt} That key had expired by then.`;
  return `${doubt} Either the issuer's home added that key, or the domain does not publish it, or the node leaves out its endorsement.`;
}
function doubtAboutNotices(s) {
  const signatures = [signatureOf(s), ...s.revocations.map(signatureOf), ...changesOf(s.by)];
  if (!signatures.some((signature) => dependsOnNotice(s.by, signature))) return "";
  return `A report of a stolen key may concern ${s.id}, but the proof does not show which report counts, if any. ${UNPROVABLE_AGE}`;
}
function doubtAboutDomain(s) {
  const { domain, movedTo } = s.by.issuer;
  if (!s.held.certain) {
    return `The proof does not show which domain the issuer had when ${s.id} was logged. The node may run an older version.`;
  }
  if (isElsewhere(s) && (movedTo ?? domain) !== s.asked) return elsewhere(s, s.asked);
  return domain && s.held.domain && domain !== s.held.domain && !s.adopted ? elsewhere(s, domain) : "";
}
var elsewhere = ({ id, held }, domain) => `The issuer of ${domain} had the domain ${held.domain} when ${id} was logged. Ask about that domain too.`;
var speakerOf = ({ by, finding, afterMove, payload }) => by.issuer.movedTo ?? finding.domain ?? (afterMove ? payload.issuerId : by.issuer.id);
function addDoubts(q, s, others) {
  const doubts = doubtsOf(s);
  const { from, until } = loggedBetween(s);
  const unordered = others.filter((other) => speakerOf(other) === speakerOf(s)).find((other) => from < loggedBetween(other).until && loggedBetween(other).from < until);
  if (unordered) doubts.push(`The proof does not show whether ${unordered.id} or ${s.id} was logged first.`);
  for (const text of doubts) q.gaps.push({ origin: s.at.origin, text });
}

// js/mir/proof/records.js
var isIssuerID = (id) => typeof id === "string" && /^issuer_[0-9a-f]{32}$/.test(id);
var isHost = (name) => typeof name === "string" && readOrigin(`${name}/mir`)?.domain === name;
var areTexts = (...values) => values.every((value) => typeof value === "string");
var isTime = (time2) => typeof time2 === "string" && !Number.isNaN(Date.parse(time2));
function isIssuer({ id, home, nonce, keys, domain, domainNonce }) {
  const hasKeys = Array.isArray(keys) && keys.every((key) => areTexts(key?.fingerprint, key?.pub));
  const validDomain = domain === void 0 || isHost(domain) && areTexts(domainNonce);
  if (!hasKeys || !validDomain || !isHost(home) || !areTexts(nonce)) return false;
  return id === `issuer_${hex(sha256(`${home}
${nonce}`)).slice(0, 32)}`;
}
var KINDS = {
  mirIssuer: { kind: "issuer", valid: isIssuer },
  mirAssertion: {
    kind: "assertion",
    wraps: true,
    valid: (a) => TYPES.includes(a.type) && areTexts(a.artifactHash, a.disputes ?? "")
  },
  mirRevocation: { kind: "revocation", wraps: true, valid: (r) => areTexts(r.assertionId) },
  mirDirectRevocation: { kind: "direct-revocation", wraps: true, valid: (r) => areTexts(r.assertionId) },
  mirIssuerKeyRevocation: {
    kind: "issuer-key-revocation",
    wraps: true,
    valid: (r) => r.action === "REVOKE_KEY" && isTime(r.compromisedAt ?? r.timestamp)
  },
  mirIssuerMove: {
    kind: "issuer-move",
    wraps: true,
    valid: (m) => m.action === "MOVE" && isIssuerID(m.to) && isPosition(m.log, m.logSize)
  },
  mirEndorsement: {
    kind: "endorsement",
    valid: (e) => areTexts(e.issuerId, e.endorsedKey),
    text: (e) => `mir-key-endorsement:1:${e.issuerId}:${e.endorsedKey}`
  },
  mirPredecessor: {
    kind: "predecessor",
    valid: (p) => areTexts(p.issuerId, p.previousKey) && isTime(p.until),
    text: (p) => `mir-key-predecessor:1:${p.issuerId}:${p.previousKey}:${p.until}`
  },
  mirDomainChange: {
    kind: "domain-change",
    valid: (c) => areTexts(c.issuerId) && isHost(c.from) && isHost(c.to) && isTime(c.issuedAt),
    text: (c) => `mir-domain-change:1:${c.issuerId}:${c.from}:${c.to}:${c.issuedAt}`
  },
  mirKeyRevocation: { kind: "key-revocation", valid: (r) => areTexts(r.network) },
  mirKeySuccession: { kind: "key-succession", valid: (s) => areTexts(s.network, s.previous, s.previousSig) },
  mirKeyCompromise: {
    kind: "key-compromise",
    valid: (n) => areTexts(n.network) && [n.since, n.issuedAt].every(isTime)
  }
};
var isPosition = (log, size) => typeof log === "string" && readOrigin(log) !== null && Number.isSafeInteger(size);
function readRecord(body) {
  try {
    const record = readObject(body, "a record");
    const { keyFingerprint, payload, sig } = record.value;
    const [, rules] = Object.entries(KINDS).find(([mark]) => record.value[mark] === 1) ?? [];
    if (!rules || !areTexts(keyFingerprint, sig)) return null;
    const { value, form } = rules.wraps ? readObject(payload, "the payload") : record;
    if (rules.wraps && !(isIssuerID(value.issuerId) && isTime(value.timestamp))) return null;
    if (!rules.valid(value)) return null;
    const signed = rules.wraps ? payload : rules.text?.(value) ?? form;
    return { kind: rules.kind, hash: hex(sha256(body)), value, form, keyFingerprint, payload: signed, sig };
  } catch (error) {
    if (error instanceof Rejection) return null;
    throw error;
  }
}
var linkText = (value) => readObject(JSON.stringify({ ...value, previousSig: void 0 }), "a link").form;
var formerHome = (move) => move.value.log.split("/")[0];
var listOf = (value) => Array.isArray(value) ? value.filter((one) => one && typeof one === "object") : [];

// js/mir/proof/compare.js
var describe = ({ payload: { type, issuerId } }) => `${/^[AEIOU]/.test(type) ? "an" : "a"} ${type} by ${issuerId}`;
function compare(q, answer, s) {
  const copies = listOf(answer.assertions).filter((shown) => shown.id === s.id);
  const gaps = copies.length > 0 ? copies.map((shown) => difference(shown, s)) : [omission(answer, s)];
  for (const gap of gaps) {
    if (gap.text) q.gaps.push({ ...gap, origin: s.at.origin });
  }
}
function omission(answer, s) {
  if (isElsewhere(s)) return { text: elsewhere(s, s.asked) };
  if (predatesFormerDomain(s)) {
    const reason = `The issuer had no domain when ${s.id} was logged, and no longer has ${s.asked}.`;
    return { text: `${reason} Ask about its present domain too.` };
  }
  const text = answer.truncated ? `The answer has further pages, and this one does not show ${s.id}, ${describe(s)}.` : `The answer leaves out entry ${s.at.index} of ${s.at.origin}: ${s.id}, ${describe(s)}.`;
  return { verdict: "incomplete", admitted: Boolean(answer.truncated), text };
}
function difference(shown, s) {
  const { id, finding } = s;
  const { type, scope, context, issuerId } = s.payload;
  const sameWords = (shown.scope || "") === (scope || "") && (!context || shown.context === context);
  if (shown.type !== type || shown.issuer?.id !== issuerId || !sameWords) {
    const text2 = `The answer does not show ${id} as it was signed. It is ${describe(s)}.`;
    return { verdict: "incomplete", admitted: Boolean(shown.withheld), text: text2 };
  }
  let text = hiddenBy(shown, s);
  const movedOn = shown.issuer.movedTo && shown.issuer.movedTo.issuerId !== s.by.homes[0].id;
  if (text) return { verdict: movedOn ? "unproved" : "incomplete", text };
  if (shown.revoked && !finding.withdrawn) {
    text = `The answer shows ${id} as revoked, but the proof has no valid revocation. If it was revoked just now, ask again in a minute.`;
  } else if (!shown.revoked && finding.withdrawn) {
    text = `The node says that the revocation of ${id} does not count, but the proof does not show why.`;
  } else if (shown.keyStolen && !finding.stolen) {
    text = `The node says that the key which signed ${id} was stolen or revoked by then, but the proof does not show that. ${UNPROVABLE_AGE}`;
  } else if (!shown.keyStolen && finding.stolen) {
    text = `The node does not count the report that the key which signed ${id} was stolen, but the proof does not show why.`;
  } else if (s.keysRemoved) {
    text = `The node says that the domain used to publish a key of the issuer, and does not vouch for the key which signed ${id}.`;
  } else if (!hasDomainOf(shown, s)) {
    text = `The node and the proof disagree about the domain behind ${id}.`;
  }
  return { text };
}
function hiddenBy(shown, { id, key, by, payload, finding, afterMove }) {
  if (finding.withdrawn && !shown.revoked && !shown.reportedRevocation) {
    return `The answer shows ${id} as active, but its issuer has revoked it.`;
  }
  if (afterMove && !shown.issuer?.afterMove) {
    return `The answer does not say that ${id} was logged after its issuer had left that home.`;
  }
  const homes = by.homes.filter((r, i) => i === 0 || r.id === payload.issuerId);
  const { revoked, compromised: compromised2 } = by.copy({ homes }).ended(key);
  const silent = revoked < Infinity && !shown.keyRevokedAt || compromised2 < Infinity && !shown.keyCompromisedAt;
  if (afterMove || shown.revoked || !silent) return "";
  return `The answer does not say that the key which signed ${id} has been revoked or stolen.`;
}
function hasDomainOf({ issuer, domainWhenLogged }, s) {
  const now = issuer.verification?.by === "domain" && issuer.verification.domain;
  let then = !domainWhenLogged?.unconfirmed && domainWhenLogged?.domain;
  if (s.adopted && then === s.held.domain) then = domainWhenLogged.movedTo || then;
  const inOpenGap = domainWhenLogged && !then && !s.held.later && s.held.domain === now;
  const added = s.held.later && now && now === s.by.issuer.movedTo ? s.finding.domain : now;
  if (s.finding.domain) return (then || added) === s.finding.domain && !issuer.afterMove && !inOpenGap;
  const addedLater = predatesDomain(s) && domainWhenLogged && then !== s.by.issuer.domain;
  return !now || addedLater || !s.by.dns.options.tokensOf;
}
function findUncovered(q, answer, statements) {
  const uncovered = listOf(answer.assertions).filter((shown) => !statements.some(({ id }) => id === shown.id));
  const unproved = [];
  const unnamed = [];
  const [domain] = q.dns.meant;
  for (const shown of uncovered) {
    const homes = q.logs.filter(({ node }) => node === shown.issuer?.home);
    q.require(homes);
    if (homes.length === 0 && q.options.nodes?.length && !q.filtered) continue;
    if (q.logs.length === 0 || homes.some((log) => !log.verified)) {
      unproved.push(String(shown.id));
    } else if (domain && !q.unexplained && !q.issuers.has(shown.issuer?.id)) {
      unproved.push(String(shown.id));
      unnamed.push(String(shown.id));
      const text = `The node shows a statement by an issuer that ${domain} does not name today. A proof covers only the issuers that are in the domain's DNS.`;
      q.gaps.push({ text });
    } else {
      q.gaps.push({
        text: "The node shows an assertion that is not in the proof. If it was made just now, ask again in a minute."
      });
    }
  }
  return { uncovered: uncovered.map(({ id }) => String(id)), unproved, unnamed };
}

// js/mir/proof/dossier.js
var MAX_CANDIDATES = 3;
var Dossier = class _Dossier {
  /** @type {Parsed[]} */
  keyRevocations = [];
  /** @type {import("./report.js").Gap[]} */
  gaps = [];
  /** identify has set the following members. */
  identified = false;
  domain = NO_DOMAIN;
  /** A domain that may be the issuer's did not answer. */
  silent = false;
  /** @type {import("../position.js").Issuer} */
  issuer = { id: "" };
  keyring = new Keyring();
  /** @type {Parsed[]} the declarations that the issuer's keys have signed */
  declared = [];
  /** @type {Map<string, import("./thefts.js").Theft>} those whose start the proof does not settle, by fingerprint */
  openThefts = /* @__PURE__ */ new Map();
  /** @type {Map<string, Dossier>} the results of under, by domain */
  former = /* @__PURE__ */ new Map();
  /**
   * @param {import("./dns.js").Resolver} dns
   * @param {import("./residence.js").Residence[]} homes the present one first; only the last may lack its record
   * @param {string} asked the one domain to ask, or "" for those that the records name
   */
  constructor(dns, homes, asked = "") {
    this.dns = dns;
    this.homes = homes;
    this.asked = asked;
  }
  /** copy returns a shallow copy. @param {Partial<Dossier>} [changes] @returns {Dossier} */
  copy(changes) {
    return Object.assign(new _Dossier(this.dns, this.homes), this, changes);
  }
  /** The record of the issuer's present ID. */
  get present() {
    return this.homes[0].record;
  }
  /**
   * passes reports whether the issuer's moves lead to an ID, whether or not its record is proved.
   * @param {string} id
   */
  passes(id) {
    return this.homes.some((r) => r.id === id);
  }
  /** home returns the residence of an ID whose record is proved. @param {string} id */
  home(id) {
    return this.homes.find((r) => r.id === id && r.record);
  }
  /** keys returns the issuer's keys by fingerprint, each as the latest home that lists it has it. */
  keys() {
    const keys = /* @__PURE__ */ new Map();
    for (const key of this.homes.flatMap(({ record }) => record?.keys ?? [])) {
      if (!keys.has(key.fingerprint)) keys.set(key.fingerprint, key);
    }
    return keys;
  }
  /**
   * signed reports whether one of the issuer's keys has signed a record in the name of one of its IDs.
   * @param {Parsed} record
   */
  async signed(record) {
    return Boolean(this.home(record.value.issuerId)) && signedBy({ keys: [...this.keys().values()] }, record);
  }
  /** addKeyRevocations keeps the revocations that the issuer has signed. @param {Parsed[]} records */
  async addKeyRevocations(records) {
    for (const record of records) {
      if (!this.keyRevocations.includes(record) && await this.signed(record)) this.keyRevocations.push(record);
    }
  }
  /**
   * ended returns when a key was revoked, and since when others may have had it; Infinity is never.
   * @param {string} fingerprint
   */
  ended(fingerprint) {
    const key = this.keys().get(fingerprint);
    const own = this.keyRevocations.filter(({ value }) => value.fingerprint === fingerprint);
    return {
      revoked: Math.min(end(key?.revokedAt), ...own.map(({ value }) => end(value.timestamp))),
      compromised: Math.min(end(key?.compromisedAt), ...own.map(({ value }) => end(value.compromisedAt)))
    };
  }
  /** identify finds the issuer's domain and the keys that it vouches for, unless that is done. */
  async identify() {
    if (this.identified) return;
    this.identified = true;
    this.silent = false;
    const warnings = [];
    for (const name of this.candidates()) {
      const domain = await this.dns.lookUp(name);
      if (this.confirmedBy(domain)) {
        await useKeysOf(this, domain);
        this.silent = Boolean(domain.silent);
        return;
      }
      this.silent ||= Boolean(domain.silent);
      if (!domain.hasTokens) warnings.push(...domainKeys(this, domain));
    }
    await useKeysOf(this, NO_DOMAIN, warnings);
  }
  /**
   * confirmedBy reports whether a domain names the issuer. A reader that cannot ask for tokens, such as a browser,
   * relies on the keys alone.
   * @param {Publication} domain
   */
  confirmedBy(domain) {
    if (domain.hasTokens) return this.reachedFrom(domain.issuers, domain);
    return domain.keys.some(({ fingerprint }) => this.keys().has(fingerprint));
  }
  /**
   * reachedFrom reports whether the present ID is one of some trusted IDs, or follows from one of them without its
   * own home's word: each move is in the log that it leaves, or has a key that the domain publishes today, or such a
   * key has signed in the name of a later ID.
   * @param {string[]} ids @param {Publication} domain
   */
  reachedFrom(ids, domain) {
    const declared = domain.keys.flatMap((key) => key.current ? key.declared : []);
    let acknowledged = false;
    for (const { id, left, released } of this.homes) {
      if (left && !acknowledged && !released && !hasKey(domain, left.keyFingerprint)) return false;
      if (ids.includes(id)) return true;
      acknowledged ||= declared.some(({ kind, value }) => kind === "predecessor" && value.issuerId === id);
    }
    return false;
  }
  /** candidates returns the domains that may be the issuer's, the latest first. @returns {string[]} */
  candidates() {
    if (this.asked) return [this.asked];
    const records = this.homes.flatMap((r) => [r.record, ...r.history.map((entry) => r.recordAt(entry)).reverse()]);
    return [...new Set(records.flatMap((record) => record?.domain ?? []))].slice(0, MAX_CANDIDATES);
  }
};

// js/mir/proof/moves.js
var MAX_HOMES = 16;
async function resolve(q, id, asked) {
  const own = await trace(q, id, asked);
  let best = own;
  for (const successor of q.store.suggestedSuccessors(id)) {
    const d = await trace(q, successor, asked);
    if (d.passes(best.homes[0].id) && await succeeds(q, d, own)) best = d;
  }
  return best;
}
async function succeeds(q, d, own) {
  const [former] = own.homes;
  const silent = former.logs.some(({ gaps }) => gaps.length > 0);
  if (silent && !q.filtered) return true;
  const [name] = own.candidates();
  const domain = name ? await q.dns.lookUp(name) : NO_DOMAIN;
  return d.reachedFrom([former.id, ...domain.issuers], domain);
}
async function trace(q, id, asked) {
  const known = q.traced.get(`${id} ${asked}`);
  if (known) return known;
  const d = new Dossier(q.dns, await homesOf(q.store, id), asked);
  q.traced.set(`${id} ${asked}`, d);
  for (const r of d.homes) {
    d.gaps.push(...r.gaps);
    await d.addKeyRevocations(r.keyRevocations);
  }
  await addForeignKeyRevocations(q, d);
  await checkMoves(d);
  const unconfirmed = ({ value }) => `${value.issuerId} may have moved to ${value.to}, but the proof does not confirm that.`;
  const [present2] = d.homes;
  const first = d.homes.at(-1);
  for (const move of present2.departures) d.gaps.push(present2.gap(unconfirmed(move)));
  if (first?.arrival) d.gaps.push(first.gap(unconfirmed(first.arrival)));
  return d;
}
async function homesOf(store, id) {
  let r = new Residence(id, await store.logs(store.home(id)));
  const homes = [r];
  while (homes.length < MAX_HOMES && r.arrival && await signedBy(r.record, r.arrival)) {
    const move = r.arrival;
    const laterHomes = homes.map(({ record }) => record.home);
    r = new Residence(move.value.issuerId, await store.logs(formerHome(move), { move, laterHomes }), move);
    if (r.record && !await signedBy(r.record, move)) break;
    r.released = new Residence(r.id, await store.logs(formerHome(move))).hasReleased(move);
    homes.push(r);
  }
  return homes;
}
async function checkMoves(d) {
  for (const [i, { id, left }] of d.homes.entries()) {
    if (!left) continue;
    await d.identify();
    const later = d.copy({ homes: d.homes.slice(0, i) });
    await useKeysOf(later, d.domain);
    const successor = d.homes[i - 1];
    const logged = loggedAt([successor], left);
    const signature = { key: left.keyFingerprint, logged: logged ?? d.dns.now };
    if (d.domain.keys.length === 0 || later.keyring.vouched(signature)) continue;
    d.gaps.push(successor.gap(`There is no sign that ${d.domain.name} vouches for the move of ${id}.`));
    if (!logged) d.gaps.push(successor.gap("The proof does not date that move. The node may run an older version."));
    d.homes = later.homes;
    d.identified = false;
    return;
  }
}
async function addForeignKeyRevocations(q, d) {
  const found = [];
  for (const { id } of d.homes) {
    for (const log of q.chosen) {
      for (const entry of log.list("issuer", id, d.gaps)) found.push(...keyRevocationsAt(entry, id, d.gaps));
    }
  }
  await d.addKeyRevocations(found.filter(({ keyFingerprint }) => d.ended(keyFingerprint).revoked === Infinity));
}

// js/mir/indexed.js
var SPACES = ["artifact", "assertion", "issuer"];
var MAX_ITEMS = 256;
var STEP_BYTES = 33;
var HEAD = /^mir-index-head\/v1\n(?<facts>(?<origin>\S+)\n(?<size>0|[1-9]\d{0,14})\n(?<logRoot>\S{44})\n(?<root>\S{44})\n)(?<time>0|[1-9]\d{0,14})\n\n(?<line>— (?<signer>\S+) \S+\n)$/;
var SELECTION = /^(?<text>mir-index-selection\/v1\n(?<origin>\S+)\n(?<size>\d{1,15})\n(?<artifact>\S+)\n(?<issuer>\S+)\n(?<items>(?:\d{1,15} [0-9a-f]{64}\n){0,256}))\n(?<line>— (?<signer>\S+) \S+\n)$/;
var fromHex = (digits) => Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
var bigEndian = (n) => fromHex(n.toString(16).padStart(16, "0"));
var isCount = (n) => Number.isSafeInteger(n) && Number(n) >= 0;
function keyOf(space, name) {
  const lower2 = name.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
  return Uint8Array.of(SPACES.indexOf(space) + 1, ...sha256(`mir-index-key/v1
${space}
${lower2}`).subarray(0, 31));
}
function valueOfItems({ items = [], earlier }) {
  let chain = earlier ? base64(String(earlier.chain)) : new Uint8Array(32);
  if (chain?.length !== 32 || items.length > MAX_ITEMS) return null;
  if (earlier && (!isCount(earlier.count) || earlier.count === 0)) return null;
  for (const { index, kind, record } of items) {
    if (!isCount(index) || typeof kind !== "string" || typeof record !== "string") return null;
    if (!/^[0-9a-f]{64}$/.test(record)) return null;
    chain = sha256("", chain, bigEndian(index), fromHex(record), kind);
  }
  return sha256("", bigEndian((earlier?.count ?? 0) + items.length), chain);
}
function leafOf(proof, key) {
  if (proof.items?.length) {
    const value = proof.other ? null : valueOfItems(proof);
    return value && sha256("\0", key, value);
  }
  if (proof.earlier) return null;
  if (!proof.other && !proof.path) return sha256();
  const other = base64(String(proof.other));
  return other?.length === 64 && hex(other.subarray(0, 32)) !== hex(key) ? sha256("\0", other) : null;
}
function rootOf2(proof) {
  if (!SPACES.includes(proof?.space) || typeof proof.name !== "string") return null;
  if (!Array.isArray(proof.items ?? [])) return null;
  const key = keyOf(proof.space, proof.name);
  const path = base64(String(proof.path ?? ""));
  let hash = leafOf(proof, key);
  if (!hash || !path || path.length % STEP_BYTES !== 0) return null;
  for (let at = 0, below = 256; at < path.length; below = path[at], at += STEP_BYTES) {
    const bit = path[at];
    if (bit >= below) return null;
    const sibling = path.slice(at + 1, at + STEP_BYTES);
    const right = key[bit >> 3] >> 7 - bit % 8 & 1;
    hash = sha256(Uint8Array.of(1, bit), right ? sibling : hash, right ? hash : sibling);
  }
  return btoa(latin1(hash));
}
function speaksFor(signer, origin) {
  const [earlier, later] = [readOrigin(origin), readOrigin(signer)];
  return earlier && later?.domain === earlier.domain && later.network === earlier.network && later.epoch >= earlier.epoch;
}
function readSelection(note) {
  const groups = typeof note === "string" ? SELECTION.exec(note)?.groups : void 0;
  if (!groups || !speaksFor(groups.signer, groups.origin)) return null;
  const { text, origin, artifact, issuer, line } = groups;
  const items = [...groups.items.matchAll(/(\d+) (\w+)/g)].map(([, index, record]) => ({
    index: Number(index),
    kind: "assertion",
    record
  }));
  return { text, origin, artifact, issuer, line, size: Number(groups.size), items };
}
function timeOf({ index, kind, record, logged }, { size, logRoot }) {
  const [at, path] = [new Date(String(logged?.at)), base64(String(logged?.path ?? ""))];
  if (!isCount(index) || !path || Number.isNaN(at.getTime())) return null;
  const hashes = [];
  for (let i = 0; i < path.length; i += 32) hashes.push(btoa(latin1(path.slice(i, i + 32))));
  const entry = bytesOf(JSON.stringify({ ingestedAt: at.toISOString(), kind, record }));
  return rootOf(entry, BigInt(index), BigInt(size) - 1n, hashes) === logRoot ? at.getTime() : null;
}
function readHead(note) {
  const groups = typeof note === "string" ? HEAD.exec(note)?.groups : void 0;
  if (!groups) return null;
  const { facts, origin, size, logRoot, root: root2, time: time2, line, signer } = groups;
  if (!speaksFor(signer, origin)) return null;
  const [text, checkText] = [`mir-index-head/v1
${facts}${time2}
`, `mir-index-check/v1
${facts}`];
  return { origin, signer, size: Number(size), logRoot, root: root2, time: new Date(Number(time2)), line, text, checkText };
}
async function signsNote(keys, text, line) {
  const [, name, encoded2] = /^— (\S+) (\S+)\n$/.exec(line) ?? [];
  const bytes = base64(encoded2 ?? "");
  if (bytes?.length !== 68) return false;
  const id = hex(bytes.subarray(0, 4));
  const key = keys.find(({ raw }) => hex(sha256(name, "\n", raw)).startsWith(id));
  return key ? verifies(key.raw, text, bytes.slice(4)) : false;
}

// js/mir/proof/head.js
var MAX_CHECKS = 4;
var EXCUSES = /* @__PURE__ */ new Map([
  ["no-head", "the log has signed no index, so its node may run an older version"],
  ["catching-up", "it is still catching up with the log"],
  ["fault", "the log has signed a wrong index or two histories"],
  ["not-held", "it does not hold the log"],
  ["too-large", "the answer has no room for it"]
]);
async function examine({ origin, node }, given, reader) {
  const fail = (verdict, text) => ({ fault: { verdict, origin, text } });
  if (!given.head) {
    const excuse = EXCUSES.get(given.unproved);
    if (excuse) return fail("unproved", `The node has no proof for ${origin}. It says that ${excuse}.`);
    return fail("unproved", `The node gave no proof for ${origin}.`);
  }
  const head = readHead(given.head);
  if (head?.origin !== origin) return fail("invalid", `The head of ${origin} is malformed, or belongs to another log.`);
  const proofs = listOf(given.keys);
  if (proofs.some((proof) => rootOf2(proof) !== head.root)) {
    return fail("invalid", `The proof does not match the index that ${origin} has signed.`);
  }
  const times = /* @__PURE__ */ new Map();
  for (const item of [...listOf(given.unfiled), ...proofs.flatMap(({ items }) => items ?? [])]) {
    if (item.logged) times.set(item.record, timeOf(item, head));
    if (times.get(item.record) === null) {
      return fail("invalid", `The time of an entry does not match the log that ${origin} has signed.`);
    }
  }
  const keys = await keysOf(reader, node);
  let unsigned = "";
  if (keys === null) {
    unsigned = `The keys of ${node} could not be looked up.`;
  } else if (await signsNote(keys.ended, head.text, head.line)) {
    unsigned = `The head of ${origin} is signed by a key that ${node} no longer uses.`;
  } else if (!await signsNote(keys.current, head.text, head.line)) {
    unsigned = `The head of ${origin} is not signed by a known key of ${node}.`;
  }
  const selections = [];
  for (const s of [given.selections].flat().map(readSelection)) {
    if (s?.origin === origin && await signsNote(keys?.current ?? [], s.text, s.line)) selections.push(s);
  }
  const lists = new Map(proofs.map((proof) => [hex(keyOf(proof.space, proof.name)), proof]));
  const checkedBy = await checkersOf(reader, node, head.checkText, given.checks);
  return { ...head, unsigned, checkedBy, lists, times, selections };
}
async function keysOf(reader, domain) {
  try {
    const keys = [...readKeys(await reader.keys(domain)).values()];
    const ended = keys.filter(({ ends }) => endAt(ends, reader.now));
    return { current: keys.filter((key) => !ended.includes(key)), ended };
  } catch {
    return null;
  }
}
async function checkersOf(reader, node, text, checks) {
  const mirrors = [];
  for (const line of (Array.isArray(checks) ? checks : []).slice(0, MAX_CHECKS).map(String)) {
    const mirror = readOrigin(line.split(" ")[1] ?? "")?.domain;
    if (!mirror || mirror === node || mirrors.includes(mirror)) continue;
    if (await signsNote((await keysOf(reader, mirror))?.current ?? [], text, line)) mirrors.push(mirror);
  }
  return mirrors;
}

// js/mir/proof/log.js
var MAX_CLOCK_SKEW = 3e5;
var Log = class {
  /** @type {Gap[]} why it is not verified, or too old */
  gaps = [];
  /** @type {Date | undefined} absent unless the log's own node has signed the head */
  asOf;
  /** @type {number | undefined} */
  size;
  /** @type {string[] | undefined} */
  checkedBy;
  /** The head covers all that the log had before a departure. */
  closed = false;
  /** assertionsBy has relied on a selection. */
  selected = false;
  /** @type {import("./head.js").Head | undefined} */
  #head;
  #bodies;
  /** @param {string} origin @param {boolean} optional the answering node does not count it @param {Bodies} bodies */
  constructor(origin, optional, bodies) {
    this.origin = origin;
    this.node = origin.split("/")[0];
    this.optional = optional;
    this.#bodies = bodies;
  }
  /**
   * accept gives the log its head if the right node stands behind that head.
   * @param {import("./head.js").Examined} head @param {import("./store.js").Reader} reader
   * @param {import("./store.js").Departure} [left]
   */
  accept(head, { now, maxAge }, left) {
    const { origin } = this;
    if ("fault" in head) {
      this.gaps.push(head.fault);
      return;
    }
    const leftHere = left?.move.value.log === origin;
    const closed = leftHere ? head.size >= left.move.value.logSize : Boolean(left) && head.signer !== origin;
    const vouched = closed && leftHere && head.checkedBy.some((node) => left.laterHomes.includes(node));
    if (head.unsigned && !vouched) {
      this.gaps.push({ origin, text: head.unsigned });
      return;
    }
    this.#head = head;
    this.asOf = head.unsigned ? void 0 : head.time;
    this.size = head.size;
    this.checkedBy = head.checkedBy;
    this.closed = closed;
    if (closed) return;
    const age = now - Number(head.time);
    const at = head.time.toISOString().replace(/\.\d+/, "");
    if (age > maxAge) {
      const text = `The proof for ${origin} dates from ${at}, so it says nothing about newer records.`;
      this.gaps.push({ verdict: "stale", origin, text });
    } else if (age < -MAX_CLOCK_SKEW) {
      const text = `The proof for ${origin} is dated ${at}, which is in the future. Check your clock.`;
      this.gaps.push({ origin, text });
    }
  }
  get verified() {
    return this.#head !== void 0;
  }
  /** timeOf returns when the log took a record, if the proof shows that. @param {Parsed} record */
  timeOf(record) {
    return this.#head?.times.get(record.hash);
  }
  /**
   * list returns the entries under a name, and adds a gap unless the proof lists them all.
   * @param {string} space @param {string} name @param {Gap[]} gaps
   */
  list(space, name, gaps) {
    if (!this.#head) return [];
    const { origin } = this;
    const list = this.#head.lists.get(hex(keyOf(space, name)));
    if (!list) gaps.push({ origin, text: `The proof for ${origin} does not cover ${name}.` });
    if (list?.earlier) gaps.push({ origin, text: `${origin} has more records about ${name} than a proof can list.` });
    return (list?.items ?? []).map((item) => this.#entry(item));
  }
  /**
   * assertionsBy returns the entries about a file that may be one issuer's assertions. If the log has signed a
   * selection, that rules out the strangers' entries which the proof does not show.
   * @param {string} id @param {string} hash @param {Gap[]} gaps
   */
  assertionsBy(id, hash, gaps) {
    if (!this.#head) return [];
    const { selections, lists, size } = this.#head;
    const selection = selections.find(({ issuer, artifact }) => issuer === id && artifact === hash);
    const { items, earlier } = lists.get(hex(keyOf("artifact", hash))) ?? {};
    if (!selection?.size || !items?.length || earlier && items[0].index > selection.size) {
      return this.list("artifact", hash, gaps);
    }
    this.selected = true;
    const selected = selection.items.filter(({ index }) => index < size).map((item) => this.#entry(item));
    const open = items.map((item) => this.#entry(item)).filter(({ index, record }) => index >= selection.size || record);
    return [...selected, ...open];
  }
  /** @param {import("../indexed.js").Item} item @returns {Entry} */
  #entry({ index, kind, record: hash }) {
    const { origin } = this;
    const given = this.#bodies.given.get(hash);
    const parsed = this.#bodies.parsed.get(hash);
    const record = parsed?.kind === kind ? parsed : void 0;
    return {
      log: this,
      origin,
      index,
      kind,
      record,
      require(what, gaps) {
        if (given?.body) return record;
        const admission = given?.withheld ? "withholds" : "lacks or has refused";
        const text = `Entry ${index} of ${origin} is ${what}, which the node ${given ? admission : "leaves out"}.`;
        gaps.push({ verdict: "incomplete", origin, admitted: Boolean(given), text });
        return record;
      }
    };
  }
};

// js/mir/proof/store.js
var MAX_LOGS = 256;
var MAX_SUGGESTIONS = 32;
var DECLARATIONS = [
  "endorsement",
  "predecessor",
  "domain-change",
  "key-revocation",
  "key-compromise",
  "key-succession",
  "direct-revocation"
];
var LOG_NAMES = { production: "mir", staging: "mir-staging", development: "mir-dev" };
function append(lists, name, value) {
  if (!lists.has(name)) lists.set(name, []);
  lists.get(name)?.push(value);
}
var Store = class {
  #reader;
  /** @type {Map<string, any>} by origin */
  #given = /* @__PURE__ */ new Map();
  /** @type {Map<string, number>} the latest that the proof mentions, by node */
  #epochs = /* @__PURE__ */ new Map();
  /** @type {Map<string, import("./head.js").Examined>} by origin */
  #heads = /* @__PURE__ */ new Map();
  /** @type {import("./log.js").Bodies} */
  #bodies = { given: /* @__PURE__ */ new Map(), parsed: /* @__PURE__ */ new Map() };
  /** @type {Map<string, string>} by ID */
  #homes = /* @__PURE__ */ new Map();
  /** @type {Map<string, string>} IDs by domain and token */
  #holders = /* @__PURE__ */ new Map();
  /** @type {Map<string, string[]>} IDs by ID */
  #movedTo = /* @__PURE__ */ new Map();
  /** @type {Map<string, string[]>} IDs by node */
  #departed = /* @__PURE__ */ new Map();
  /** @type {Map<string, Parsed[]>} by the fingerprint of their alleged signer */
  #unverified = /* @__PURE__ */ new Map();
  /** @type {Map<string, Parsed[]>} by fingerprint */
  #declared = /* @__PURE__ */ new Map();
  /** @param {any} index the member of the answer @param {Reader} reader @param {import("./report.js").Gap[]} gaps */
  constructor(index, reader, gaps) {
    this.#reader = reader;
    for (const { record, body, withheld } of listOf(index?.records)) {
      if (body && (typeof body !== "string" || hex(sha256(body)) !== record)) {
        gaps.push({ verdict: "invalid", text: "A record in the proof does not match its hash." });
        continue;
      }
      this.#bodies.given.set(record, { body, withheld });
      this.add(body);
    }
    for (const log of listOf(index?.logs)) {
      this.#given.set(String(log.origin), log);
      for (const origin of [String(log.origin), readHead(log.head)?.signer ?? ""].map(readOrigin)) {
        if (origin?.network !== reader.network) continue;
        this.#epochs.set(origin.domain, Math.max(this.#epochs.get(origin.domain) ?? 1, origin.epoch));
      }
    }
  }
  /** add files a further record. Call it before any other method. @param {unknown} body */
  add(body) {
    const record = readRecord(body);
    if (!record || this.#bodies.parsed.has(record.hash)) return;
    this.#bodies.parsed.set(record.hash, record);
    const { kind, value } = record;
    if (kind === "issuer") {
      this.#homes.set(value.id, value.home);
      if (!value.domain) return;
      const digits = hex(sha256(`mir-verify
${value.id}
${value.domain}
${value.domainNonce}`)).slice(0, 32);
      this.#holders.set(`${value.domain} mir-verify=${digits}`, value.id);
    } else if (kind === "issuer-move") {
      append(this.#movedTo, value.issuerId, value.to);
      append(this.#departed, formerHome(record), value.issuerId);
    } else if (DECLARATIONS.includes(kind)) {
      append(this.#unverified, record.keyFingerprint, record);
    }
  }
  /**
   * holder returns the ID from which a domain's token was derived, or "".
   * @param {string} domain @param {string} token
   */
  holder(domain, token) {
    return this.#holders.get(`${domain} ${token}`) ?? "";
  }
  /** home returns the node from which an ID was derived, or "". @param {string} id */
  home(id) {
    return this.#homes.get(id) ?? "";
  }
  /** suggestedNodes returns the nodes whose logs the proof mentions. */
  suggestedNodes() {
    return [...this.#epochs.keys()].sort();
  }
  /**
   * suggestedSuccessors returns the unverified IDs to which an issuer may have moved, the nearest first.
   * @param {string} id
   */
  suggestedSuccessors(id) {
    const ids = /* @__PURE__ */ new Set([id]);
    for (const from of ids) {
      for (const to of this.#movedTo.get(from) ?? []) {
        if (ids.size <= MAX_SUGGESTIONS && this.home(to)) ids.add(to);
      }
    }
    return [...ids].slice(1);
  }
  /** suggestedLeavers returns the unverified IDs that may have moved away from a node. @param {string} node */
  suggestedLeavers(node) {
    return (this.#departed.get(node) ?? []).filter((id) => this.home(id) === node).slice(0, MAX_SUGGESTIONS);
  }
  /**
   * logs verifies the logs of a node, and returns at least one, the earliest first.
   * @param {string} node @param {Departure} [left] limits them to those that the move recognises
   */
  async logs(node, left) {
    const last = (left ? readOrigin(left.move.value.log)?.epoch : this.#epochs.get(node)) ?? 1;
    const logs = [];
    for (let epoch = 1; epoch <= last; epoch++) {
      const origin = `${node}/${LOG_NAMES[this.#reader.network]}${epoch > 1 ? `/${epoch}` : ""}`;
      const given = this.#given.get(origin) ?? {};
      const log = new Log(origin, given.optional === true, this.#bodies);
      logs.push(log);
      if (!this.#heads.has(origin) && this.#heads.size === MAX_LOGS) {
        log.gaps.push({ text: `Only the first ${MAX_LOGS} logs were checked.` });
        break;
      }
      const examined = this.#heads.get(origin) ?? await examine(log, given, this.#reader);
      this.#heads.set(origin, examined);
      log.accept(examined, this.#reader, left);
    }
    return logs;
  }
  /**
   * declaredBy returns the declarations that verify with a public key. Nothing shows that the node has sent them all.
   * @param {string} fingerprint
   * @param {() => import("../bytes.js").Bytes | null} decode gives that key, and is called only if it is needed
   */
  async declaredBy(fingerprint, decode) {
    let valid = this.#declared.get(fingerprint);
    if (valid) return valid;
    const key = this.#unverified.has(fingerprint) && decode();
    if (!key) return [];
    valid = [];
    for (const record of this.#unverified.get(fingerprint) ?? []) {
      const ours = (record.value.network ?? this.#reader.network) === this.#reader.network;
      if (ours && await verifies(key, record.payload, base64url(record.sig, 86))) valid.push(record);
    }
    this.#declared.set(fingerprint, valid);
    return valid;
  }
  /**
   * lineage returns the fingerprints of the keys that a domain's key continues, directly or not.
   * @param {string} domain @param {Parsed[]} declared what that key has signed
   */
  async lineage(domain, declared) {
    const earlier = [];
    const records = [...declared];
    for (const { kind, value } of records) {
      const previous = kind === "key-succession" && value.domain === domain && base64url(value.previous, 43);
      if (!previous || !isKey(previous)) continue;
      const fingerprint = hex(sha256(previous));
      if (earlier.includes(fingerprint)) continue;
      if (!await verifies(previous, linkText(value), base64url(value.previousSig, 86))) continue;
      earlier.push(fingerprint);
      records.push(...await this.declaredBy(fingerprint, () => previous));
    }
    return earlier;
  }
};

// js/mir/proof/gather.js
var DEFAULT_MAX_AGE = 600;
var Inquiry = class {
  /** @type {import("./report.js").Gap[]} */
  gaps = [];
  /** @type {Log[]} that the verdict rests on, once for each reason */
  logs = [];
  /** @type {Set<string>} the origins of the logs that are set aside if they cannot be proved */
  optional = /* @__PURE__ */ new Set();
  /** @type {Log[]} of the nodes that the reader has named, or else of all, if there is no filter */
  chosen = [];
  /** @type {Map<string, Dossier>} by the present ID and the asked domain */
  traced = /* @__PURE__ */ new Map();
  /** @type {Map<string, Dossier>} those that the verdict rests on, by each of their IDs */
  issuers = /* @__PURE__ */ new Map();
  /** The asked domain has a token whose issuer the proof does not show. */
  unexplained = false;
  /** @type {Map<string, import("./statement.js").Statement>} by ID */
  #statements = /* @__PURE__ */ new Map();
  /** @param {unknown} index the member of the answer @param {import("./types.js").LookupOptions} options */
  constructor(index, options) {
    this.options = options;
    this.network = options.network ?? "production";
    this.filtered = Boolean(options.domain || options.issuer);
    const now = Number(options.now ?? Date.now());
    const maxAge = (options.maxAge || DEFAULT_MAX_AGE) * 1e3;
    this.store = new Store(index, { keys: options.keys, network: this.network, now, maxAge }, this.gaps);
    this.dns = new Resolver(options, this.store, now);
  }
  /** require keeps logs from being set aside. @param {Log[]} logs */
  require(logs) {
    for (const { origin } of logs) this.optional.delete(origin);
  }
  /**
   * gather returns the assertions that the logs have about a file, if the question is about them.
   * @param {string} hash
   */
  async gather(hash) {
    await this.#chooseLogs();
    if (this.filtered) {
      for (const d of await this.#selectIssuers()) await this.#gatherFromIssuer(d, hash);
    } else {
      for (const log of [...this.logs]) await this.#gatherFromLog(log, hash);
    }
    return [...this.#statements.values()];
  }
  /** chooseLogs makes the verdict rest on the named nodes' logs, or on all if the reader has named nothing. */
  async #chooseLogs() {
    const named = this.options.nodes ?? [];
    const nodeChooses = named.length === 0 && !this.filtered;
    for (const node of nodeChooses ? this.store.suggestedNodes() : named) {
      this.chosen.push(...await this.store.logs(node.toLowerCase()));
    }
    for (let log of this.chosen) {
      if (nodeChooses && log.optional) {
        log = await this.#asFormerHome(log);
        if (!log.closed) this.optional.add(log.origin);
      }
      this.logs.push(log);
      this.gaps.push(...log.gaps);
    }
  }
  /**
   * asFormerHome returns a log that has a gap as it is proved for an issuer that has left it, if any.
   * @param {Log} log
   */
  async #asFormerHome(log) {
    if (log.gaps.length === 0) return log;
    for (const id of this.store.suggestedLeavers(log.node)) {
      const d = await resolve(this, id, "");
      const former = d.home(id)?.logs.find(({ origin, closed }) => origin === log.origin && closed);
      if (former) return former;
    }
    return log;
  }
  /** selectIssuers returns the issuers that the filter stands for. */
  async #selectIssuers() {
    if (this.options.issuer) return [await this.relyOn(this.options.issuer.toLowerCase())].filter((d) => d !== null);
    const [domain] = this.dns.meant;
    const tokens = tokensIn(this.options.tokens);
    if (tokens.length === 0) {
      this.gaps.push({ text: `${domain} names no issuer in its DNS, so there is no log to prove anything from.` });
    }
    const selected = [];
    for (const token of tokens) {
      const asked = this.dns.meant.find((meant) => this.store.holder(meant, token));
      if (asked) {
        selected.push(await this.relyOn(this.store.holder(asked, token), asked));
        continue;
      }
      this.unexplained = true;
      const text = `${domain} publishes ${token}, but the node shows no issuer with that token. Either the node leaves the issuer out, or the domain should remove a token that it no longer uses.`;
      this.gaps.push({ text });
    }
    return [...new Set(selected)].filter((d) => d !== null);
  }
  /**
   * relyOn makes the verdict rest on the homes of the issuer with an ID, and returns its dossier.
   * @param {string} id @returns {Promise<Dossier | null>} null if the ID's home is unknown
   */
  async relyOn(id, asked = "") {
    if (!this.store.home(id)) {
      this.gaps.push({ text: `The node shows no record of ${id}, so its home is unknown.` });
      return null;
    }
    const d = await resolve(this, id, asked);
    if (this.issuers.get(id) === d) return d;
    this.gaps.push(...d.gaps);
    for (const r of d.homes) {
      const other = this.issuers.get(r.id);
      if (other && other.homes[0].id !== d.homes[0].id) {
        this.gaps.push({ text: `The proof does not settle where ${r.id} has moved.` });
      }
      this.issuers.set(r.id, d);
      this.logs.push(...r.logs);
    }
    return d;
  }
  /** @param {Dossier} d @param {string} hash */
  async #gatherFromIssuer(d, hash) {
    for (const r of d.homes) {
      for (const entry of r.logs.flatMap((log) => log.assertionsBy(r.id, hash, this.gaps))) {
        const assertion = r.covers(entry) ? this.#assertionAt(entry, hash) : void 0;
        if (assertion?.value.issuerId === r.id) await this.#addStatement(d, entry, assertion);
      }
    }
  }
  /** @param {Log} log @param {string} hash */
  async #gatherFromLog(log, hash) {
    for (const entry of log.list("artifact", hash, this.gaps)) {
      this.require([log]);
      const assertion = this.#assertionAt(entry, hash);
      if (!assertion || (this.store.home(assertion.value.issuerId) || log.node) !== log.node) continue;
      const d = await this.relyOn(assertion.value.issuerId);
      if (!d) continue;
      this.require(d.homes[0].logs);
      await this.#addStatement(d, entry, assertion);
    }
  }
  /** @param {Entry} entry @param {string} hash */
  #assertionAt(entry, hash) {
    const record = entry.require("an assertion about this file", this.gaps);
    return record?.kind === "assertion" && record.value.artifactHash.toLowerCase() === hash ? record : void 0;
  }
  /**
   * addStatement verifies an assertion in its home's log, and keeps it if the question is about it.
   * @param {Dossier} d @param {Entry} entry @param {import("./records.js").Parsed} assertion
   */
  async #addStatement(d, entry, assertion) {
    const { origin, index, log } = entry;
    const { issuerId } = assertion.value;
    const home = d.home(issuerId);
    if (!home || !await d.signed(assertion)) {
      const text = `Entry ${index} of ${origin} is not signed by a key that the proof shows for ${issuerId}.`;
      this.gaps.push({ origin, text });
      return;
    }
    await d.identify();
    if (d.silent) {
      this.gaps.push({ origin, text: `The domain of ${issuerId} could not be looked up, so its keys are not known.` });
    }
    const s = statementOf(assertion, d, entry, log.timeOf(assertion));
    if (this.#statements.has(s.id)) return;
    s.afterMove = !home.covers(entry);
    s.held = home.tenureAt(s);
    if (s.asked && s.held.certain && await hasLeftFor(d, s.held.domain ?? "")) return;
    s.revocations = await this.revocationsOf(s.id, d);
    await attribute(s);
    this.#statements.set(s.id, s);
  }
  /**
   * revocationsOf returns the revocations of an assertion that its issuer's keys have signed: those in the homes'
   * logs, and the direct ones that are in the reader's other logs or have a published key.
   * @param {string} id @param {Dossier} d
   */
  async revocationsOf(id, d) {
    const entriesIn = (logs) => logs.flatMap((log) => log.list("assertion", id, this.gaps));
    const atHome = d.homes.toReversed().flatMap((r) => entriesIn(r.logs).filter((entry) => r.covers(entry)));
    const direct = entriesIn(this.chosen).filter(({ kind }) => kind === "direct-revocation");
    const listed = [...atHome, ...direct].filter(({ kind }) => kind === "revocation" || kind === "direct-revocation").map((entry) => entry.require(`a revocation of ${id}`, this.gaps));
    const published = d.domain.keys.flatMap((key) => key.current ? key.declared : []).filter(({ kind }) => kind === "direct-revocation");
    const found = [];
    for (const record of [...listed, ...published]) {
      if (record?.value.assertionId.toLowerCase() === id && await d.signed(record)) {
        found.push(actOf(record, loggedAt(d.homes, record)));
      }
    }
    return found;
  }
};

// js/mir/proof/report.js
var VERDICTS = ["complete", "unproved", "stale", "incomplete", "invalid"];
var MAX_FINDINGS = 20;
var worse = (a, b) => VERDICTS[Math.max(VERDICTS.indexOf(a), VERDICTS.indexOf(b))];
var accuses = (f) => f.verdict === "invalid" || f.verdict === "incomplete" && !f.admitted;
function conclude(q) {
  const logs = logVerdicts(q.logs);
  const findings = [];
  for (const gap of q.gaps) {
    const f = { verdict: "unproved", ...gap };
    const log = logs.find(({ origin }) => origin === f.origin);
    if (log) log.verdict = worse(log.verdict, f.verdict);
    if (log && q.optional.has(log.origin) && !accuses(f)) {
      log.setAside = true;
      continue;
    }
    const alike = findings.filter((other) => other.verdict === f.verdict && !other.admitted === !f.admitted);
    if (alike.length < MAX_FINDINGS && !alike.some(({ text }) => text === f.text)) findings.push(f);
  }
  const times = logs.flatMap(({ asOf: asOf2, setAside, closed }) => asOf2 && !setAside && !closed ? Number(asOf2) : []);
  if (times.length === 0 && findings.length === 0) {
    findings.push({ verdict: "unproved", text: `The proof covers no log of the ${q.network} network.` });
  }
  findings.sort((a, b) => VERDICTS.indexOf(b.verdict) - VERDICTS.indexOf(a.verdict));
  const asOf = times.length > 0 ? new Date(Math.min(...times)) : null;
  return { verdict: findings.at(0)?.verdict ?? "complete", asOf, logs, findings };
}
function logVerdicts(logs) {
  return [...new Set(logs.map(({ origin }) => origin))].sort().map((origin) => {
    const uses = logs.filter((log) => log.origin === origin);
    const [{ asOf, size, checkedBy }] = uses;
    const source = uses.some((log) => log.selected) ? { selected: true } : { checkedBy };
    return { origin, verdict: "complete", asOf, size, ...source, closed: uses.every((log) => log.closed) };
  });
}

// js/mir/complete.js
async function verifyLookup(answer, hash, options) {
  checkOptions(options);
  if (!/^[0-9a-f]{64}$/i.test(hash)) throw new TypeError("hash must be a SHA-256 in hex");
  if (!Array.isArray(answer?.assertions)) {
    throw new TypeError(answer?.error ?? "this is not the parsed answer of GET /assertions");
  }
  const q = new Inquiry(answer.index, options);
  const formerDomains = {};
  if (!answer.index || answer.artifactHash !== hash.toLowerCase()) {
    if (answer.index) q.gaps.push({ verdict: "invalid", text: "The answer is about another file." });
    else q.gaps.push({ text: "The node gave no proof. It may run an older version." });
    return { ...conclude(q), issuers: [], formerDomains, uncovered: [], unproved: [], unnamed: [], positions: [] };
  }
  const statements = await q.gather(answer.artifactHash);
  if (!q.filtered) borrowOrder(statements, listOf(answer.assertions));
  noteRemovedKeys(statements, listOf(answer.assertions));
  const { positions } = decideOn(statements, options.domain?.toLowerCase() ?? "");
  for (const [i, s] of statements.entries()) {
    addDoubts(q, s, statements.slice(0, i));
    compare(q, answer, s);
    if (s.adopted && s.held.domain) formerDomains[s.id] = s.held.domain;
  }
  const { uncovered, unproved, unnamed } = findUncovered(q, answer, statements);
  if (answer.coverage?.state === "partial" && statements.length === 0) {
    q.gaps.push({ text: "The node says that it lacks some records, so it cannot prove that there are none." });
  }
  const issuers = q.filtered ? [...q.issuers.keys()].sort() : [];
  return { ...conclude(q), issuers, formerDomains, uncovered, unproved, unnamed, positions };
}

// js/deadline.js
var LONGEST_TIMER = 2 ** 31 - 1;
var Deadline = class {
  #at;
  #signal;
  /** The time runs from now. @param {Limits} [limits] */
  constructor({ timeout = Infinity, signal } = {}) {
    if (typeof timeout !== "number" || Number.isNaN(timeout)) throw new TypeError("timeout must be in milliseconds");
    this.#at = performance.now() + timeout;
    this.#signal = signal;
  }
  /** Returns the milliseconds that are left, which may be Infinity. */
  left() {
    return Math.max(this.#at - performance.now(), 0);
  }
  /** Throws if the call has to end. */
  check() {
    this.#signal?.throwIfAborted();
    if (this.left() === 0) throw new DOMException("The call has reached its timeout", "TimeoutError");
  }
  /**
   * Returns the result of some work, or throws as soon as the call has to end. The work's signal tells it to stop.
   * @template T
   * @param {(signal: AbortSignal) => Promise<T>} work
   * @param {number} [most] the milliseconds that this work may take
   * @returns {Promise<T>}
   */
  async within(work, most = Infinity) {
    this.check();
    const limit = Math.ceil(Math.min(this.left(), most));
    const causes = [this.#signal, limit <= LONGEST_TIMER ? AbortSignal.timeout(limit) : void 0];
    const stop = new AbortController();
    const abort = (event) => stop.abort(
      /** @type {AbortSignal} */
      event.target.reason
    );
    for (const cause of causes) cause?.addEventListener("abort", abort);
    try {
      return await new Promise((resolve2, reject) => {
        stop.signal.addEventListener("abort", () => reject(stop.signal.reason));
        work(stop.signal).then(resolve2, reject);
      });
    } finally {
      for (const cause of causes) cause?.removeEventListener("abort", abort);
    }
  }
  /** Waits, or throws as soon as the call has to end. @param {number} milliseconds */
  async pause(milliseconds) {
    await this.within(
      (signal) => new Promise((resolve2) => {
        const timer = setTimeout(resolve2, milliseconds);
        signal.addEventListener("abort", () => clearTimeout(timer));
      })
    );
  }
};

// js/mir/address.js
var OWN_PATH = new RegExp(
  "^/(\\.well-known|a|account|assertions|auth|badge|claims|coverage|docs|domains|events|healthz|history|issuers|js|link|log|login|logs|manual|node|openapi\\.json|peers|portal|proof|readyz|shared|sign|static|status|v1|verify)(/|$)"
);
function baseOf(url) {
  const { origin, pathname } = new URL(url);
  return OWN_PATH.test(pathname) ? origin : origin + pathname.replace(/\/+$/, "");
}

// js/mir/keyreport.js
function keyDocumentOf(domain, { keys, keyFacts = [], agreement }) {
  if (agreement === "unknown" && keys.length === 0) {
    throw new Error(`the keys of ${domain}: the domain does not answer`);
  }
  const published = new Set(keys.map((key) => key.fingerprint));
  const relevant = keyFacts.filter((facts) => published.has(facts.fingerprint) && (facts.revokedAt || facts.compromises)).map((facts) => ({
    fingerprint: facts.fingerprint,
    revokedAt: facts.revokedAt,
    [facts.thefts ? "thefts" : "compromises"]: [theftOfClaims(facts)].filter(Boolean)
  }));
  return JSON.stringify({ keys, keyFacts: relevant.length > 0 ? relevant : void 0 });
}

// js/mir/node.js
function keysAt(node, limits) {
  const deadline = new Deadline(limits);
  const found = /* @__PURE__ */ new Map();
  async function ask(domain, signal) {
    const answer = await fetch(new URL(`${baseOf(node)}/domains/${encodeURIComponent(domain)}/keys`), { signal });
    const report = await answer.json();
    if (!answer.ok) throw new Error(`the keys of ${domain}: ${report.error ?? "the domain does not answer"}`);
    return keyDocumentOf(domain, report);
  }
  return (domain) => {
    if (!found.has(domain)) {
      const asking = deadline.within((signal) => ask(domain, signal));
      found.set(domain, asking);
      asking.catch(() => found.delete(domain));
    }
    return found.get(domain);
  };
}

// js/mir/proof/decided.js
function parse3(body) {
  const record = readRecord(body);
  need(record, "INVALID_SCHEMA", "a record is malformed");
  return record;
}
var issuersIn = (proof) => [proof.issuer, ...proof.migration?.issuers ?? []];
var include = (logs, entry) => logs.some(({ origin, size = 0 }) => origin === entry.origin && size > entry.index);
function inquire({ answer, verified, evidence, index, trust }) {
  const q = new Inquiry(index, { ...trust, issuer: verified.issuer.id, maxAge: Infinity });
  for (const body of [...evidence, ...issuersIn(answer.proof)]) q.store.add(body);
  return q;
}
async function notRevokedAt(saved) {
  const { answer, verified } = saved;
  if (!saved.index || verified.revocation) return null;
  const refuse2 = (text) => need(!text, "INVALID_SCHEMA", `the answer contradicts the proof from the index: ${text?.slice(0, -1)}`);
  const q = inquire(saved);
  const assertion = parse3(answer.proof.record);
  const by = await q.relyOn(verified.issuer.id);
  let disputed = Boolean(answer.assertion.reportedRevocation);
  if (by && await by.signed(assertion)) {
    const s = statementOf(assertion, by, verified.logged);
    s.afterMove = verified.afterMove;
    s.revocations = await q.revocationsOf(s.id, by);
    s.finding.withdrawn = timelyRevocations(s).length > 0;
    refuse2(hiddenBy(answer.assertion, s));
    disputed ||= s.revocations.length > 0;
  }
  const { verdict, asOf, logs, findings } = conclude(q);
  refuse2(findings.find(accuses)?.text);
  return verdict === "complete" && include(logs, verified.logged) && !disputed ? asOf : null;
}
async function decided(saved) {
  const { answer, verified, trust } = saved;
  const s = await statementBy(await dossierOf(saved), saved);
  await attribute(s);
  const { domain: shown } = heldDomain(answer.assertion);
  const dropped = Boolean(shown) && shown !== verified.present.domain;
  if (!s.by.issuer.domain && (dropped || s.by.silent || !trust.tokensOf)) return null;
  noteRemovedKeys([s], [answer.assertion]);
  const [finding] = decideOn([s], "").findings;
  const onlyThen = s.by.keyring.vouched(signatureOf(s)) && !s.by.keyring.vouched({ key: s.key, logged: Date.now() });
  if (verified.logged.keyEnded && !finding.stolen && onlyThen) return null;
  const doubts = doubtsOf(s);
  if (s.by.homes.length < issuersIn(answer.proof).length) {
    doubts.push("Nothing here shows that the issuer's domain vouched for the key that signed its move.");
  }
  if (answer.assertion.keyStolen && answer.assertion.keyStolenSince && !finding.stolen) {
    doubts.push("The node says that the domain has reported the key as stolen, but the proof does not show that.");
  }
  if (s.keysRemoved) {
    doubts.push("The node says that the domain used to publish a key of the issuer, and does not vouch for this one.");
  }
  if (undated(s.by, signatureOf(s))) {
    doubts.push(`The issuer's domain has revoked the key which signed ${s.id}, and no proof shows when.`);
  }
  if (s.adopted) doubts.push(`The issuer's former domain, ${s.held.domain}, no longer confirms ${s.id}.`);
  const withdrawnAt = finding.withdrawn ? new Date(signatureOf(s.revocations[0]).logged) : null;
  return { ...finding, withdrawnAt, doubts };
}
async function dossierOf(saved) {
  const q = inquire(saved);
  const { proof } = saved.answer;
  const records = issuersIn(proof).map((body) => parse3(body).value);
  async function residenceOf(id, left) {
    const record = records.find((issuer) => issuer.id === id);
    const r = new Residence(id, await q.store.logs(record.home));
    if (!r.record || r.record.sequence < record.sequence) r.record = record;
    r.left = left;
    r.released = left !== void 0 && r.hasReleased(left);
    return r;
  }
  async function identified(homes2) {
    const d2 = new Dossier(q.dns, homes2);
    await d2.addKeyRevocations((proof.migration?.keyRevocations ?? []).map(parse3));
    await d2.addKeyRevocations(homes2.flatMap((r) => r.keyRevocations));
    await d2.identify();
    return d2;
  }
  const own = await identified([await residenceOf(records[0].id)]);
  const moves = (proof.migration?.moves ?? []).map(parse3).reverse();
  if (moves.length === 0) return own;
  const homes = [await residenceOf(moves[0].value.to)];
  for (const move of moves) homes.push(await residenceOf(move.value.issuerId, move));
  const d = await identified(homes);
  await checkMoves(d);
  const arrived = moves.every(
    (move, i) => homes[i].arrival?.hash === move.hash || hasKey(d.domain, move.keyFingerprint)
  );
  const released = own.candidates().length === 0 || await succeeds(q, d, own);
  return d.gaps.length === 0 && arrived && released ? d : own;
}
async function statementBy(d, { answer: { proof }, verified: { issuer, logged, afterMove, revocation } }) {
  const home = d.home(issuer.id);
  const s = statementOf(parse3(proof.record), d, logged, millis(logged.at));
  s.afterMove = afterMove && Boolean(home?.left);
  if (home?.gaps.length === 0 && include(home.logs, logged)) {
    s.held = home.tenureAt(s);
  } else {
    s.held = { domain: issuer.domain, certain: !issuer.domain || millis(issuer.verifiedAt) <= millis(logged.at) };
  }
  const ending = readRecord((proof.revocation ?? proof.reportedRevocation)?.record);
  if (ending && String(ending.value.assertionId).toLowerCase() === s.id && await d.signed(ending)) {
    const hasReceipt = revocation && ending.kind === "revocation";
    s.revocations = [actOf(ending, hasReceipt ? millis(revocation.logged.at) : loggedAt(d.homes, ending))];
  }
  return s;
}

// js/mir/saved.js
var MAX_SAVED_BYTES = 8388608;
var MAX_SAVED = 50;
var MAX_LEVELS = 64;
var QUESTION = /^(claim_|assertion_)?[0-9a-f]{64}([?&](differs|domain|extent|extras|issuer|like|search)=[\w%~.-]*)*$/;
var LT = "<";
var ENTITIES = { "&amp;": "&", "&lt;": "<", "&gt;": ">", "&#34;": '"', "&#39;": "'", "&#43;": "+", "&nbsp;": "\xA0" };
function between(page, mark, end2) {
  const [, rest, again] = page.split(mark, 3);
  need(rest?.includes(end2) && again === void 0, "INVALID_SCHEMA", "the file is not a saved proof, or is truncated");
  return rest.slice(0, rest.indexOf(end2));
}
function readSaved(page) {
  if (typeof page !== "string") throw new TypeError("a saved proof must be given as text");
  need(page.length <= MAX_SAVED_BYTES, "INVALID_SCHEMA", "the file is larger than any saved proof");
  const data = between(page, `${LT}script type="application/json" id="mir-proof">`, `${LT}/script>`);
  const text = between(page, `${LT}article>`, `${LT}/article>`).replace(/<[^<>]*>/g, "").replace(/&#?\w{2,4};/g, (e) => ENTITIES[e] ?? e);
  const intact = hex(sha256((text + data).replace(/[ \t\r\n]/g, ""))) === between(page, `${LT}meta name="mir-proof" content="`, '"');
  try {
    parse(bytesOf(data), MAX_LEVELS);
    return { ...JSON.parse(data), intact };
  } catch {
    throw new Rejection("INVALID_SCHEMA", "the records in the file are not JSON, or a member appears twice");
  }
}
function savedKeys(page) {
  const { keys, network } = readSaved(page);
  return { keys: (domain) => JSON.stringify(keys?.[domain] ?? {}), network };
}
async function verifySaved(page, trust) {
  const saved = readSaved(page), answers = saved.assertions ?? [];
  const one = saved.claim ? answers.length === 0 : answers.length > 0 && answers.length <= MAX_SAVED;
  need(saved.mirProof === 1 && Array.isArray(answers) && one, "INVALID_SCHEMA", "the file has no records, or is in a newer format");
  need(answers.every((a) => a?.proof && a.assertion), "INVALID_SCHEMA", "an assertion has no proof");
  const assertions = [];
  for (const answer of answers) {
    const verified = await verifyAssertion(answer, trust);
    const parts = { answer, verified, trust, index: saved.indexes?.[verified.id], evidence: [saved.evidence ?? []].flat() };
    const standing2 = await notRevokedAt(parts);
    const finding = await decided(parts);
    if (finding && !finding.caution) verified.compromised = false;
    assertions.push({ ...verified, notRevokedAt: standing2, decided: finding, shown: answer.assertion });
  }
  const claim = saved.claim ? await verifySavedClaim(saved.claim, trust) : null;
  need(saved.intact, "INVALID_SCHEMA", "the file was changed after it was saved");
  return { assertions, claim, question: QUESTION.test(saved.question) ? String(saved.question) : "" };
}
async function verifySavedClaim({ record, receipt, key, loggedAt: loggedAt2 }, trust) {
  checkOptions(trust);
  const logged = receipt ? await verifyReceipt(receipt, trust) : null;
  const keysOf2 = async (domain) => readKeys(await trust.keys(domain));
  const claim = await judge(
    bytesOf(String(record)),
    keysOf2,
    /** @type {import("./claim.js").Policy} */
    trust,
    logged?.at
  );
  need(!logged || logged.kind === "claim" && logged.record === claim.record, "INVALID_SCHEMA", "the claim is not the one in the log");
  const ends = endsOfClaim(key);
  const late = loggedAt2 && endAt(ends, loggedAt2);
  const code = late === "expired" ? "KEY_EXPIRED" : "KEY_NOT_FOUND";
  need(!late && !key?.loggedAfterEnd, code, "the claim was logged after its key had expired, or had been withdrawn, revoked or stolen");
  const keyEnded = endAt(ends) ?? claim.keyEnded;
  return { ...claim, logged, ...keyEnded && { keyEnded } };
}

// js/runs.js
var BATCH = 100;
function newRunId() {
  const random = crypto.getRandomValues(new Uint8Array(16));
  return `run_${Array.from(random, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}
function runHeaders(id, source) {
  return { "Mir-Run": id, ...source && { "Mir-Run-Source": encodeURIComponent(source.toWellFormed()) } };
}
async function revokeRun({ read, sign, send, errorOf: errorOf2, retry, onProgress }) {
  const counts = { revoked: 0, replaced: 0 };
  async function revoke(waiting) {
    const writes = [];
    for (const assertionId of waiting) writes.push({ assertionId, revocation: await sign(assertionId) });
    const { results } = await send({ writes });
    let failure;
    for (const [index, { assertionId }] of writes.entries()) {
      const assertion = results[index]?.proven?.assertion;
      if (assertion?.id === assertionId && assertion.revoked) {
        waiting.delete(assertionId);
        counts.revoked++;
      } else {
        failure ??= errorOf2(results[index] ?? { index, status: 502, error: "the answer to a revocation is missing" });
      }
    }
    onProgress?.(counts.revoked);
    if (failure) throw Object.assign(failure, { progress: waiting.size < writes.length });
  }
  let cursor;
  const cursors = /* @__PURE__ */ new Set();
  let refusal;
  do {
    const { assertions = [], nextCursor } = await read(cursor ? { limit: BATCH, cursor } : { limit: BATCH });
    if (cursors.has(nextCursor)) throw new Error("the node has sent the same page of the run again");
    cursors.add(nextCursor);
    const waiting = new Set(assertions.flatMap(({ active }) => active ?? []));
    try {
      if (waiting.size > 0) await retry(() => revoke(waiting));
    } catch (error) {
      if (waiting.size === assertions.length) throw error;
      refusal ??= error;
    }
    counts.replaced += assertions.filter(({ supersededBy }) => supersededBy).length;
    cursor = nextCursor;
  } while (cursor);
  if (refusal) throw refusal;
  return counts;
}

// js/sequence.js
function sequenceOf(items, check) {
  let hasBegun = false;
  const collected = Promise.resolve().then(async () => {
    if (hasBegun) throw new TypeError("either iterate over the results or await them, but not both");
    hasBegun = true;
    const all = [];
    for await (const item of items) all.push(item);
    return all;
  });
  const checked = collected.then((all) => {
    check?.(all);
    return all;
  });
  async function* fromMemory() {
    yield* await collected;
  }
  return Object.assign(checked, {
    [Symbol.asyncIterator]() {
      checked.catch(() => {
      });
      if (hasBegun) return fromMemory();
      hasBegun = true;
      return items;
    }
  });
}
async function* inParts(items, size) {
  let part = [];
  for await (const item of items) {
    if (part.push(item) < size) continue;
    yield part;
    part = [];
  }
  if (part.length > 0) yield part;
}
var MAX_CURSORS = 1e4;
async function* fromPages(read, cursor) {
  const used = /* @__PURE__ */ new Set();
  do {
    if (used.size === MAX_CURSORS) used.clear();
    used.add(cursor);
    const { items, next } = await read(cursor);
    if (next && used.has(next)) throw new Error("something other than a node answered: it repeats an earlier page");
    yield* items;
    cursor = next;
  } while (cursor);
}

// js/retry.js
var SECOND = 1e3;
var SLOWEST_POLL = 4 * SECOND;
async function repeat(attempt, { patience, waitAfter: waitAfter2, deadline = new Deadline() }) {
  let left = patience;
  for (let poll = SECOND; ; poll = Math.min(2 * poll, SLOWEST_POLL)) {
    const began = performance.now();
    try {
      return await attempt();
    } catch (error) {
      const seconds = waitAfter2(error);
      if (seconds === void 0) throw error;
      if (Object(error).progress) left = patience;
      else left -= SECOND * Math.floor((performance.now() - began) / SECOND);
      const pause = Math.max(seconds ? seconds * SECOND : Math.min(poll, left), SECOND);
      const hasTime = pause <= left && pause < deadline.left();
      if (!hasTime) throw error;
      left -= pause;
      await deadline.pause(pause);
    }
  }
}

// js/mir/confirm.js
var ANY = void 0;
function confirmed(answer, wanted) {
  for (const [member, text] of Object.entries(wanted)) {
    const value = member.split(".").reduce((object, name) => object?.[name], answer);
    if (typeof value !== "string" && !Array.isArray(value)) {
      throw new Error(`something other than a node answered: the answer has no ${member}`);
    }
    if (text && String(value).toLowerCase() !== String(text).toLowerCase()) {
      throw new Error(`something other than a node answered: the answer is not about ${text}`);
    }
  }
  return answer;
}
function idOfClaim(claim) {
  try {
    const { sig } = typeof claim === "string" ? JSON.parse(claim) : claim;
    return `claim_${hex(sha256(sig))}`;
  } catch {
    return void 0;
  }
}
function idOfAssertion(payload) {
  try {
    const text = typeof payload === "string" ? payload : JSON.stringify(payload);
    return `assertion_${hex(sha256(canonical(parse(bytesOf(text), 8), false).text))}`;
  } catch {
    return void 0;
  }
}

// js/mir/loopback.js
var isLoopback = (url) => /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(new URL(url).hostname);

// js/mir/refusal.js
var isTemporary = (status) => status === 408 || status === 429 || status >= 500;
var NodeError = class extends Error {
  /**
   * @param {{status: number, headers: Headers}} response
   * @param {{error?: string, hint?: string, code?: string, reason?: string,
   *   withheld?: import("./api.js").Withheld}} answer
   */
  constructor(response, answer) {
    super(answer.error ?? `the node answered with status ${response.status}`);
    this.name = "NodeError";
    this.status = response.status;
    this.code = answer.code;
    this.hint = answer.hint;
    this.reason = answer.reason;
    this.withheld = answer.withheld;
    this.temporary = isTemporary(response.status);
    this.retryAfter = Number(response.headers.get("Retry-After")) || void 0;
    this.requestId = response.headers.get("X-Request-Id") ?? void 0;
    this.results = void 0;
  }
};
var ClaimsKept = class extends Error {
  /** @param {import("./api.js").ErasureStatus} erasure */
  constructor(erasure) {
    super(`public claims remain: the node could not erase ${erasure.kept} of them`);
    this.name = "ClaimsKept";
    this.erasure = erasure;
  }
};
function errorOf(response, answer) {
  const isRefusal = typeof answer?.error === "string" && typeof answer.hint === "string";
  if (isRefusal) return new NodeError(response, answer);
  if (response.status === 429 || response.status >= 500) return new NodeError(response, {});
  return new Error(`something other than a node answered with status ${response.status}`);
}
function errorOfItem(result, headers = new Headers({ "Retry-After": String(result.retryAfter ?? 0) })) {
  return new NodeError({ status: result.status, headers }, result);
}

// js/mir/call.js
var MAX_WAY_BACK = 250;
var REPEATED_STATUSES = [408, 429, 502, 503, 504];
var TLS_FAULT = /CERT|^ERR_(?:TLS|SSL)_|^UNABLE_TO_/;
var unanswered = /* @__PURE__ */ new WeakSet();
function waitAfter(error) {
  if (!(error instanceof NodeError)) {
    return unanswered.has(Object(error)) && !TLS_FAULT.test(Object(error).cause?.code) ? 0 : void 0;
  }
  if (!REPEATED_STATUSES.includes(error.status) || error.code === "KEY_NOT_FOUND") return void 0;
  return error.retryAfter ?? 0;
}
function jsonOf(text) {
  try {
    return JSON.parse(text);
  } catch {
    return void 0;
  }
}
var Call = class {
  #connection;
  #deadline;
  #patience;
  /** @param {Connection} connection @param {import("./client.js").CallOptions} [options] */
  constructor(connection, { timeout, signal, retryFor = connection.retryFor } = {}) {
    this.#connection = connection;
    this.#deadline = new Deadline({ timeout, signal });
    this.#patience = retryFor;
  }
  /**
   * Sends a request once, and throws unless its status is a success. `answer` is undefined if the text is not JSON.
   * @param {Request} request
   * @returns {Promise<{answer: any, text: string, headers: Headers}>}
   */
  async exchange({ method, path, body, headers: own, tellsWait }) {
    const { url, apiKey, timeout, runHeaders: runHeaders2 } = this.#connection;
    const headers = new Headers({ Accept: "application/json", ...method === "POST" && runHeaders2, ...own });
    if (apiKey) headers.set("X-Api-Key", apiKey);
    if (isLoopback(url)) headers.set("Accept-Encoding", "identity");
    if (body !== void 0) headers.set("Content-Type", "application/json");
    if (tellsWait) {
      const left = Math.min(this.#deadline.left(), timeout);
      headers.set("Mir-Wait", String(Math.max(Math.floor(left - Math.min(left / 4, MAX_WAY_BACK)), 1)));
    }
    const content = typeof body === "object" ? JSON.stringify(body) : body;
    const ask = async (signal) => {
      const response2 = await fetch(url + path, { method, headers, body: content, redirect: "manual", signal });
      return { response: response2, text: await response2.text() };
    };
    const { response, text } = await this.#deadline.within(ask, timeout).catch((error) => {
      unanswered.add(Object(error));
      Reflect.set(Object(error), "temporary", true);
      throw error;
    });
    const answer = jsonOf(text);
    if (!response.ok) throw errorOf(response, answer);
    return { answer, text, headers: response.headers };
  }
  /**
   * Sends a request once, and returns the node's answer.
   * @param {Request} request @param {import("./confirm.js").Wanted} wanted
   */
  async once(request, wanted) {
    return confirmed((await this.exchange(request)).answer, wanted);
  }
  /**
   * Sends a request that is safe to repeat, and returns the node's answer.
   * @param {Request} request @param {import("./confirm.js").Wanted} wanted
   */
  send(request, wanted) {
    return this.repeat(() => this.once(request, wanted));
  }
  /**
   * Repeats an attempt while the node is busy or does not answer. The node may have carried out an earlier one.
   * @template T @param {() => Promise<T>} attempt
   */
  repeat(attempt) {
    return repeat(attempt, { patience: this.#patience, waitAfter, deadline: this.#deadline });
  }
};

// js/batches.js
var MAX_REQUEST = 1e3;
var EVENTS_AHEAD = 1e4;
var MINUTE = 6e4;
var NEIGHBOUR_GAP = 2 * MINUTE;
function showMinutes(entries) {
  const times = [...new Set(entries.map(({ at }) => at))];
  const minutes = times.filter((at) => at % MINUTE === 0).length;
  return entries.some(({ isMinute }) => isMinute) || minutes >= 3 && 4 * minutes >= times.length;
}
function neighbours(entries) {
  const sorted = entries.toSorted((a, b) => (a.at || 0) - (b.at || 0));
  const groups = [];
  sorted.forEach((entry, i) => {
    const last = groups.at(-1);
    if (last && last.length < MAX_REQUEST && entry.at - sorted[i - 1].at < NEIGHBOUR_GAP) last.push(entry);
    else groups.push([entry]);
  });
  return groups;
}
async function* inRequests(events) {
  const ahead = [];
  const unsent = /* @__PURE__ */ new Map();
  let groups = 0;
  let inMinutes = false;
  function take(user, due) {
    const taken = neighbours(unsent.get(user) ?? []).filter((group) => group.some((entry) => due.has(entry)));
    for (const group of taken) {
      groups++;
      for (const entry of group) entry.group = groups;
    }
    const left = unsent.get(user)?.filter(({ group }) => !group) ?? [];
    if (left.length > 0) unsent.set(user, left);
    else unsent.delete(user);
    return taken;
  }
  function* nextStep() {
    const due = new Set(ahead.shift());
    const users = new Set([...due].map(({ user }) => user));
    const requests = [];
    for (const group of [...users].flatMap((user) => take(user, due))) {
      const last = requests.at(-1);
      if (last && last.length + group.length <= MAX_REQUEST) last.push(...group);
      else requests.push(group);
    }
    for (const entries of requests) {
      inMinutes ||= showMinutes(entries);
      const headers = inMinutes ? { "Mir-Precision": "minute" } : {};
      yield { entries: entries.sort((a, b) => a.line - b.line), headers };
    }
  }
  for await (const entries of inParts(events, MAX_REQUEST)) {
    ahead.push(entries);
    for (const entry of entries) {
      if (!unsent.get(entry.user)?.push(entry)) unsent.set(entry.user, [entry]);
    }
    if (ahead.length * MAX_REQUEST > EVENTS_AHEAD) yield* nextStep();
  }
  while (ahead.length > 0) yield* nextStep();
}
var isPutOff = ({ result }) => result?.status === 429 || result?.status === 503;
function isAbout(result, { claimId }) {
  if (!result || !(result.status >= 200)) return false;
  if (result.status >= 300) return !result.claimId;
  return claimId ? result.claimId === claimId : Boolean(result.claimId);
}
async function sendWaiting(entries, post2, errorOf2) {
  const waiting = new Set(entries.filter((entry) => !entry.result || isPutOff(entry)));
  if (waiting.size === 0) return;
  const groups = new Set([...waiting].flatMap(({ group }) => group ?? []));
  const sent = entries.filter((entry) => waiting.has(entry) || groups.has(entry.group ?? NaN));
  const { answer, headers } = await post2(sent);
  const results = answer?.results;
  if (results?.length !== sent.length || !sent.every((entry, i) => isAbout(results[i], entry))) {
    throw new Error("something other than a node answered: the answer does not have the results of this list");
  }
  sent.forEach((entry, i) => {
    if (waiting.has(entry)) entry.result = results[i];
  });
  const later = sent.filter(isPutOff);
  const reason = later[0]?.result;
  if (reason) throw Object.assign(errorOf2(reason, headers), { progress: later.length < waiting.size });
}

// js/mir/lists.js
var MAX_HASHES = 100;
async function sendEntries(call, path, { entries, headers }) {
  const post2 = (sent) => call.exchange({ method: "POST", path, headers, body: `[${sent.map(({ document }) => document).join()}]` });
  try {
    await call.repeat(() => sendWaiting(entries, post2, errorOfItem));
  } catch (error) {
    if (!("progress" in Object(error))) throw error;
  }
}
async function* sendList(items, entryOf, divide, send) {
  const ahead = [];
  async function* read() {
    let line = 0;
    for await (const item of items) {
      const entry = entryOf(item, line++);
      ahead.push(entry);
      yield entry;
    }
  }
  for await (const request of divide(read())) {
    await send(request);
    const unsent = ahead.findIndex(({ result }) => !result);
    for (const { line, result } of ahead.splice(0, unsent < 0 ? ahead.length : unsent)) {
      if (result) yield { ...result, index: line, temporary: isTemporary(result.status) };
    }
  }
}
var pathOf = (route, receipts) => receipts ? route : `${route}?receipts=false`;
function eventResults(call, events, { receipts = true, inMinutes = false }) {
  const entryOf = (event, line) => ({
    line,
    document: JSON.stringify(event ?? null),
    // whatever is wrong with it, the node says so in its result
    user: String(event?.userExternalId),
    at: new Date(event?.occurredAt).getTime(),
    isMinute: inMinutes
  });
  return sendList(events, entryOf, inRequests, (request) => sendEntries(call, pathOf("/events", receipts), request));
}
function entryOfClaim(claim, line) {
  const document = typeof claim === "string" ? claim : JSON.stringify(claim ?? null);
  try {
    readClaim(bytesOf(document));
    return { line, document, claimId: idOfClaim(document) };
  } catch (error) {
    if (!(error instanceof Rejection)) throw error;
    const code = (
      /** @type {ListResult["code"]} */
      error.code
    );
    const hint = "send each claim as signClaim has returned it";
    return { line, document, result: { index: line, status: 400, error: error.message, hint, code } };
  }
}
function claimResults(call, claims2, { receipts = true }) {
  async function* divide(all) {
    for await (const entries of inParts(all, MAX_REQUEST)) yield { entries };
  }
  const path = pathOf("/claims/batch", receipts);
  return sendList(claims2, entryOfClaim, divide, (request) => sendEntries(call, path, request));
}
function demandStored(results) {
  const refused = results.filter(({ claimId }) => !claimId);
  if (refused.length === 0) return;
  const example = refused.find(({ temporary }) => temporary) ?? refused[0];
  const error = `the node has not stored ${refused.length} of ${results.length}; index ${example.index}: ${example.error}`;
  throw Object.assign(errorOfItem({ ...example, error }), { results });
}
async function* lookupResults(call, all) {
  for await (const hashes of inParts(all, MAX_HASHES)) {
    const answer = await call.send({ method: "POST", path: "/assertions/lookup", body: { hashes } }, {});
    for (const hash of hashes) {
      const entry = confirmed(answer?.results?.[String(hash).toLowerCase()], { assertions: ANY, artifactHash: hash });
      yield { ...entry, coverage: answer.coverage };
    }
  }
}

// js/mir/screen.js
var EMAIL = /[\p{L}\p{N}._%+'-](?:@|%40)(?:[\p{L}\p{N}](?:[\p{L}\p{N}-]*[\p{L}\p{N}])?\.)+(?:xn--[a-z0-9-]+|\p{L}{2,})(?![\p{L}\p{N}])/iu;
var OPAQUE = /\b(?:[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{32,})\b/gi;
var CARD = /\d{4}[ -]\d{4}[ -]\d{4}[ -]\d{4}|\d{4}[ -]\d{6}[ -]\d{4,5}|\d{13,19}/g;
var CARD_NETWORKS = [
  /^4(?:\d{12}|\d{15}|\d{18})$/,
  // Visa
  /^(?=\d{16}$)(?:5[1-5]|222[1-9]|22[3-9]|2[3-6]|27[01]|2720)/,
  // Mastercard
  /^3[47]\d{13}$/,
  // American Express
  /^(?=\d{16})(?:6011|65|64[4-9]|62|352[89]|35[3-8])/,
  // Discover, UnionPay and JCB
  /^(?=\d{14}$)(?:30[0-5]|3[689])/
  // Diners Club
];
var SSN = /\d{3}[- ]\d{2}[- ]\d{4}/g;
var VALID_SSN = /^(?!000|666|9)\d{3}(?<separator>.)(?!00)\d{2}\k<separator>(?!0000)/;
var IBAN = /[A-Z]{2}\d{2}(?: ?[A-Z0-9]){11,30}/gi;
var IBAN_LENGTHS = `NO15 BE16 DK18 FI18 FO18 GL18 NL18 SD18 MK19 SI19 AT20 BA20 EE20 KZ20 LT20 LU20 MN20 XK20 CH21
  CR21 HR21 LI21 LV21 BG22 BH22 DE22 GB22 GE22 IE22 ME22 RS22 VA22 AE23 GI23 IL23 IQ23 OM23 SO23 TL23 AD24 CZ24 ES24
  MD24 PK24 RO24 SA24 SE24 SK24 TN24 VG24 LY25 PT25 ST25 IS26 TR26 BI27 DJ27 FR27 GR27 IT27 MC27 MR27 SM27 AL28 AZ28
  BY28 CY28 DO28 GT28 HU28 LB28 NI28 PL28 SV28 BR29 EG29 PS29 QA29 UA29 JO30 KW30 MU30 YE30 FK18 HN28 MT31 SC31 LC32
  RU33`;
var PHONES = [
  /\+[1-9]\d{8,14}|\+[1-9]\d{0,2}(?:[ ./()-]{1,3}\d{1,8}){1,6}/g,
  // +49 30 1234567
  /00[1-9]\d{0,2}[ /](?:[ ./()-]{0,3}\d){6,12}/g,
  // 0044 20 7946 0958
  /(?:1[ .-])?(?:\([2-9]\d{2}\)[ .-]?|[2-9]\d{2}[ .-])[2-9]\d{2}[ .-]\d{4}/g,
  // (415) 555-2671
  /\(?0[1-9]\d{0,4}\)?[ ./-]{1,3}\d{2,8}(?:[ ./-]\d{2,8}){0,4}/g
  // 030 1234567
];
var AMOUNT = /^[+-]?\d+\.\d{1,8}$/;
var DATE = /^\d{1,2}[ ./-]\d{1,2}[ ./-](?:19|20)\d{2}(?:\D|$)/;
var PERSONAL_NAMES = [
  { words: /\b(?:phone|telephone|tel|mobile|cellphone|fax|msisdn|whatsapp)\b/, most: 15, what: "a phone number" },
  { words: /\b(?:ssn|nin|passport)\b/, most: 11, what: "an ID number" }
];
function screen(value, path, name) {
  let found = "";
  switch (value.kind) {
    case "object":
      for (const member of value.members) {
        refuse(`a member's name in ${path}`, inText(member.name));
        screen(member.value, `${path}.${member.name}`, member.name);
      }
      break;
    case "array":
      for (const [i, item] of value.items.entries()) screen(item, `${path}[${i}]`, name);
      break;
    case "string":
      found = byName(name, value.text) || inText(value.text);
      break;
    case "number":
      found = byName(name, value.literal) || (hasCard(value.literal) ? "a payment card number" : "");
  }
  refuse(path, found);
}
function refuse(where, found) {
  need(!found, "INVALID_SCHEMA", `${where} looks like ${found}, and a signed claim stays public`);
}
function byName(name, value) {
  const count = digitsOf(value).length;
  if (/[^0-9 ./()+-]/.test(value) || count < 7) return "";
  const words = name.replace(/(?<=[a-z])(?=[A-Z])|[^a-zA-Z]/g, " ").toLowerCase();
  return PERSONAL_NAMES.find((kind) => kind.words.test(words) && count <= kind.most)?.what ?? "";
}
function inText(original) {
  const text = original.replace(/[\u00a0\u2007\u2009\u202f]/g, " ").replace(/[\u2010-\u2013\u2212]/g, "-").replace(/\u200b|\u200d|\u2060|\ufeff/g, "").replace(/[\uff0b\uff0d\uff0e\uff10-\uff19\uff20]/g, (wide) => wide.normalize("NFKC")).replace(OPAQUE, "#");
  if (EMAIL.test(text)) return "an email address";
  if (hasCard(text)) return "a payment card number";
  if (hasIBAN(text)) return "an IBAN";
  if (runs(SSN, text).some((run) => VALID_SSN.test(run))) return "a US social security number";
  return hasPhone(text) ? "a phone number" : "";
}
var digitsOf = (text) => text.replace(/\D/g, "");
var startsAlone = (before) => !/(?:[\p{L}\p{Nd}][-_./#+,]?|\p{Nd}:)$/u.test(before.slice(-4));
function runs(pattern, text) {
  return [...text.matchAll(pattern)].filter(({ index }) => startsAlone(text.slice(0, index))).filter((match) => !/^[-_./#+:]?[\p{L}\p{Nd}]/u.test(text.slice(match.index + match[0].length))).map((match) => match[0]);
}
function hasCard(text) {
  return runs(CARD, text).map(digitsOf).some((digits) => CARD_NETWORKS.some((network) => network.test(digits)) && passesLuhn(digits));
}
function passesLuhn(digits) {
  const terms = [...digits].reverse().map((digit, i) => Number(digit) * (1 + i % 2));
  return terms.reduce((sum, term) => sum + (term > 9 ? term - 9 : term), 0) % 10 === 0;
}
function hasIBAN(text) {
  return [...text.matchAll(IBAN)].some((match) => {
    const run = match[0].replaceAll(" ", "").toUpperCase();
    const country = IBAN_LENGTHS.split(/\s+/).find((entry) => entry.startsWith(run.slice(0, 2)));
    const length = Number(country?.slice(2) ?? Infinity);
    if (length > run.length || !startsAlone(text.slice(0, match.index))) return false;
    const digits = [...run.slice(4, length), ...run.slice(0, 4)].map((character) => parseInt(character, 36));
    return BigInt(digits.join("")) % 97n === 1n;
  });
}
function hasPhone(text) {
  const isPhone = (run) => digitsOf(run).length >= 8 && digitsOf(run).length <= 15 && !DATE.test(run);
  return !AMOUNT.test(text) && PHONES.some((pattern) => runs(pattern, text).some(isPhone));
}

// js/mir/sign.js
var CORE_TYPES = (
  /** @type {const} */
  [
    "mir.transaction.initiated",
    "mir.transaction.completed",
    "mir.transaction.fulfilled",
    "mir.transaction.cancelled",
    "mir.transaction.refunded",
    "mir.transaction.disputed",
    "mir.transaction.chargeback",
    "mir.account.created",
    "mir.account.updated",
    "mir.account.verified",
    "mir.account.suspended",
    "mir.account.closed",
    "mir.message.sent",
    "mir.message.received",
    "mir.response.provided"
  ]
);
async function signClaim(draft, key) {
  need(key.algorithm === "Ed25519", "KEY_NOT_FOUND", "domains sign with Ed25519 keys");
  const isJSON = typeof draft === "string" || draft instanceof Uint8Array;
  const root2 = isJSON ? readObject2(draft) : readObject2(stringify({ mir: 1, ...draft }));
  need(!lookup(root2, "sig"), "INVALID_SCHEMA", "the claim has a sig, so it is already signed");
  const unsigned = lookup(root2, "keyFingerprint") ? root2 : withText(root2, "keyFingerprint", key.fingerprint);
  const claim = readClaim(bytesOf(write(withText(unsigned, "sig", "A".repeat(86)))));
  need(claim.keyFingerprint === key.fingerprint, "KEY_NOT_FOUND", "the draft names a key other than the signing key");
  const defined = claim.type.includes(":") || CORE_TYPES.some((type) => type === claim.type);
  need(defined, "INVALID_SCHEMA", `the protocol does not define the type ${claim.type}`);
  need(claim.at <= BigInt(Date.now()) * 1000000n + SKEW, "CLAIM_EXPIRED", "the timestamp is in the future");
  const [text, sdk] = forms(claim);
  need(
    !sdk.fault && sdk.text === text.text,
    "CANONICALIZATION_ERROR",
    "not every verifier would accept this metadata: write very large or very small numbers as strings, and avoid names that are integers or have characters from U+E000 up"
  );
  if (claim.metadata) screen(claim.metadata, "metadata", "");
  return write(withText(unsigned, "sig", await key.sign(text.text)));
}
async function signAssertion(draft, key) {
  need(TYPES.includes(draft.type), "INVALID_SCHEMA", `the type must be one of ${TYPES.join(", ")}`);
  need(/^[0-9a-f]{64}$/i.test(draft.artifactHash), "INVALID_SCHEMA", "artifactHash must be a SHA-256 in hex");
  return signPayload(draft, key);
}
async function signRevocation(draft, key) {
  need(/^assertion_[0-9a-f]{64}$/i.test(draft.assertionId), "INVALID_SCHEMA", "assertionId is not an assertion's ID");
  return signPayload({ ...draft, action: draft.action ?? "REVOKE" }, key);
}
async function signPayload(draft, key) {
  need(/^issuer_[0-9a-f]{32}$/i.test(draft.issuerId), "INVALID_SCHEMA", "issuerId is not an issuer's ID");
  const payload = write(readObject2(stringify({ ...draft, version: 1, timestamp: draft.timestamp ?? /* @__PURE__ */ new Date() })));
  return { payload, signature: await key.sign(payload), keyFingerprint: key.fingerprint };
}
function stringify(object) {
  return JSON.stringify(object, function(name, value) {
    const original = this[name];
    const lost = typeof value === "number" && !Number.isFinite(value) || original instanceof Date && value === null || original instanceof Map || original instanceof Set || typeof value === "bigint";
    need(!lost, "INVALID_SCHEMA", `JSON cannot hold the value of ${name}`);
    return value;
  });
}
function readObject2(json) {
  need(typeof json !== "string" || !/\p{Surrogate}/u.test(json), "CANONICALIZATION_ERROR", "text that is not UTF-8");
  const root2 = parse(typeof json === "string" ? bytesOf(json) : json, MAX_DEPTH);
  need(root2.kind === "object", "INVALID_SCHEMA", "the draft must be an object");
  return root2;
}
function write(object) {
  const { text, fault } = canonical(object, false);
  need(!fault, "CANONICALIZATION_ERROR", fault);
  return text;
}
function withText(object, name, text) {
  const value = (
    /** @type {const} */
    { kind: "string", text, literal: JSON.stringify(text), bad: false }
  );
  return { kind: "object", members: [...object.members, { name, literal: JSON.stringify(name), bad: false, value }] };
}

// js/mir/client.js
var MAX_PAGE = 200;
var pathOf2 = (...segments) => `/${segments.map(encodeURIComponent).join("/")}`;
function get(path, values = {}) {
  const query = String(new URLSearchParams(Object.entries(values).filter(([, value]) => value)));
  return { method: "GET", path: path + (query && `?${query}`) };
}
var post = (path, body) => ({ method: "POST", path, body });
var lookUpOne = (call, hash) => call.send(get("/assertions", { hash }), { assertions: ANY, artifactHash: hash });
var subjectOf = (person) => Object(person).subject;
function errorOfRevocation(result) {
  if (result.status < 300) return new Error("the assertion is still active, because the key is not anchored");
  return errorOfItem(result);
}
var Client = class _Client {
  /** @type {import("./call.js").Connection} */
  #connection;
  #hasOwnTimeout;
  /** @type {string | undefined} */
  #issuerId;
  /** @param {string | URL} url such as https://node.example @param {ClientOptions} [options] */
  constructor(url, { apiKey, timeout, retryFor = 6e4 } = {}) {
    const { protocol, origin } = new URL(url);
    if (protocol !== "https:" && protocol !== "http:") throw new TypeError("the node's URL must begin with https://");
    const local = isLoopback(origin);
    if (apiKey && protocol === "http:" && !local) throw new TypeError("an API key is only sent to a URL with https://");
    if (apiKey && /[^!-~]/.test(apiKey.trim())) throw new TypeError("the API key contains invalid characters");
    if (timeout !== void 0 && !(timeout > 0))
      throw new TypeError("timeout must be a positive number of milliseconds");
    if (!(retryFor >= 0)) throw new TypeError("retryFor must be a number of milliseconds, or 0");
    this.#connection = {
      url: baseOf(url),
      apiKey: apiKey?.trim(),
      timeout: timeout ?? 3e4,
      retryFor,
      runHeaders: {}
    };
    this.#hasOwnTimeout = timeout !== void 0;
  }
  /** @param {CallOptions} [options] */
  #call(options) {
    return new Call(this.#connection, options);
  }
  /** Returns the ID of the API key's issuer, for which it asks the node once. @param {Call} call */
  async #issuer(call) {
    this.#issuerId ??= (await call.send(get("/api-key"), { issuerId: ANY, scopes: ANY })).issuerId;
    return (
      /** @type {string} */
      this.#issuerId
    );
  }
  /**
   * Returns the `keys` option of the functions that verify. The node is trusted for those keys, and is asked once for
   * each domain, so call this again for each piece of work.
   * @param {import("../deadline.js").Limits} [limits] for all those requests together
   */
  keys(limits) {
    return keysAt(this.#connection.url, limits);
  }
  /**
   * Sends any request, and returns the JSON of the answer, or undefined if it is empty. Unlike the other methods,
   * it does not check that a node has answered, and it is only repeated if this call has the option `retryFor`.
   * @param {string} method
   * @param {string} path begins with a slash
   * @param {object | string} [body] a string is sent unchanged
   * @param {CallOptions} [options]
   * @returns {Promise<any>}
   */
  async request(method, path, body, options) {
    if (!path.startsWith("/")) throw new TypeError("the path must begin with a slash");
    const call = this.#call({ ...options, retryFor: options?.retryFor ?? 0 });
    const { answer, text } = await call.repeat(() => call.exchange({ method, path, body }));
    return answer ?? (text ? JSON.parse(text) : void 0);
  }
  /**
   * Has the node sign an event. Doing so again is harmless.
   * @param {UserEvent} event @param {CallOptions} [options] @returns {Promise<Submitted>}
   */
  async sendEvent(event, options) {
    if (Array.isArray(event)) throw new TypeError("sendEvent takes one event, and sendEvents takes a list");
    return this.#call(options).send(post("/events", event), { claimId: ANY });
  }
  /**
   * Has the node sign any number of events. A refused one does not stop the others. If you await the call, it throws a
   * NodeError with `results` unless all are stored. If you iterate, you get each one's result in order.
   *
   * It reads 10,000 events ahead, and keeps a user's events that are less than two minutes apart in one request, so
   * that the node can tell them apart. If a whole request fails, the call ends, and the list can be sent again.
   * @param {Many<UserEvent>} events
   * @param {CallOptions & {receipts?: boolean, inMinutes?: boolean}} [options] `receipts: false` makes the results much
   *   smaller; `inMinutes` says that the source has no seconds, so that each whole minute stands for any time in it
   * @returns {Sequence<ListResult>}
   */
  sendEvents(events, options = {}) {
    return sequenceOf(eventResults(this.#call(options), events, options), demandStored);
  }
  /**
   * Returns how many events a user has. The user can see that you asked. With a `timeout`, the node answers shortly
   * before it, and lists the nodes that it is still waiting for in `unanswered`. The request is only repeated if this
   * call has the option `retryFor`, because a checkout may be waiting.
   * @param {Person} person @param {CallOptions} [options] @returns {Promise<import("./api.js").History>}
   */
  async history(person, options) {
    const call = this.#call({ ...options, retryFor: options?.retryFor ?? 0 });
    const tellsWait = this.#hasOwnTimeout || options?.timeout !== void 0;
    const wanted = { counts: ANY, subject: subjectOf(person) };
    const history = await call.send({ ...post("/resolve", person), tellsWait }, wanted);
    return { coverage: { state: "unknown", logs: 0 }, ...history };
  }
  /**
   * Returns a code and a URL with which a user links their account. It replaces any earlier code.
   * @param {import("./api.js").Invitee} person
   * @param {CallOptions} [options]
   * @returns {Promise<import("./api.js").Invitation>}
   */
  async invite(person, options) {
    return this.#call(options).send(post("/links", person), { code: ANY, url: ANY, subject: subjectOf(person) });
  }
  /**
   * Reports whether a user has linked an account. A proxy may log the user's ID, which is part of this request's URL.
   * @param {Person} person @param {CallOptions} [options] @returns {Promise<LinkStatus>}
   */
  async linkStatus(person, options) {
    return this.#call(options).send(get("/links/status", person), { subject: subjectOf(person) });
  }
  /**
   * Ends a user's link, and reports whether there was one. A proxy may log the user's ID, as with `linkStatus`.
   * @param {Person} person @param {CallOptions} [options]
   */
  async unlink(person, options) {
    const call = this.#call(options);
    let wasLinked = false;
    await call.repeat(async () => {
      const { linked, id } = await call.once(get("/links/status", person), { subject: subjectOf(person) });
      if (!linked) return;
      wasLinked = true;
      await call.once({ method: "DELETE", path: pathOf2("links", id) }, { ended: id });
    });
    return wasLinked;
  }
  /**
   * Erases a user's events, or up to 100 claims, permanently. It throws a ClaimsKept if public claims remain. Read
   * the answer's `warning` too. After a repeat, the counts leave out what the first attempt has erased.
   * @param {import("./api.js").ErasureOrder} order
   * @param {CallOptions} [options]
   * @returns {Promise<import("./api.js").ErasureStatus>}
   */
  async erase(order2, options) {
    const call = this.#call(options);
    const path = pathOf2("issuers", await this.#issuer(call), "events", "erase");
    const erasure = await call.send(post(path, order2), { erasureId: ANY, state: ANY });
    if (erasure.kept > 0) throw new ClaimsKept(erasure);
    return erasure;
  }
  /**
   * Returns the rows of your organisation's access log, by default the oldest first.
   * @param {import("./api.js").AccessLogQuery} [query] its `limit` is the size of a page, and all pages are read
   * @param {CallOptions} [options]
   * @returns {Sequence<import("./api.js").AuditRow>}
   */
  accessLog(query = {}, options) {
    const call = this.#call(options);
    const read = async (cursor) => {
      const page = await call.send(get("/audit/events", { limit: MAX_PAGE, ...query, cursor }), { rows: ANY });
      return { items: page.rows, next: page.more ? page.cursor : void 0 };
    };
    return sequenceOf(fromPages(read, query.cursor));
  }
  /**
   * Submits a claim. Doing so again is harmless.
   * @param {string} claim @param {CallOptions} [options] @returns {Promise<Submitted>}
   */
  async submitClaim(claim, options) {
    return this.#call(options).send(post("/claims", claim), { claimId: idOfClaim(claim) });
  }
  /**
   * Submits any number of claims. A refused one does not stop the others. If you await the call, it throws a NodeError
   * with `results` unless all are stored. If you iterate, you get each one's result in order.
   * @param {Many<string>} claims
   * @param {CallOptions & {receipts?: boolean}} [options] `receipts: false` makes the results much smaller
   * @returns {Sequence<ListResult>}
   */
  submitClaims(claims2, options = {}) {
    return sequenceOf(claimResults(this.#call(options), claims2, options), demandStored);
  }
  /**
   * Returns a public claim by its ID.
   * @param {string} claimId @param {CallOptions} [options] @returns {Promise<import("./api.js").StoredClaim>}
   */
  async claim(claimId, options) {
    return this.#call(options).send(get(pathOf2("claims", claimId)), { claimId, "claim.sig": ANY });
  }
  /**
   * Lists the public claims of a subject or a domain, the newest first.
   * @param {import("./api.js").ClaimQuery} query its `limit` is the size of a page, and all pages are read
   * @param {CallOptions} [options]
   * @returns {Sequence<import("./api.js").StoredClaim>}
   */
  claims(query, options) {
    const call = this.#call(options);
    const read = async (cursor) => {
      const page = await call.send(get("/claims", { limit: MAX_PAGE, ...query, cursor }), { claims: ANY });
      return { items: page.claims, next: page.nextCursor };
    };
    return sequenceOf(fromPages(read, query.cursor));
  }
  /**
   * Lists the assertions about a file.
   * @param {string} hash @param {CallOptions} [options] @returns {Promise<import("./api.js").Lookup>}
   */
  async lookUp(hash, options) {
    return lookUpOne(this.#call(options), hash);
  }
  /**
   * Lists the assertions about any number of files, with one result for each hash, in order. With an API key, which
   * needs the scope `lookup`, it asks about 100 files in each request. Without one, it asks about one at a time.
   * @param {Many<string>} hashes @param {CallOptions} [options] @returns {Sequence<import("./api.js").LookupEntry>}
   */
  lookUpMany(hashes, options) {
    const call = this.#call(options);
    async function* oneAtATime() {
      for await (const hash of hashes) yield lookUpOne(call, hash);
    }
    return sequenceOf(this.#connection.apiKey ? lookupResults(call, hashes) : oneAtATime());
  }
  /**
   * Lists the files that verified domains have denied, disputed or labelled, in the order of their last change.
   * @param {string} [cursor] that of the previous page, "" for the oldest changes, or "now" to skip the past
   * @param {CallOptions} [options]
   * @returns {Promise<import("./api.js").Changes>}
   */
  async changes(cursor = "", options) {
    return this.#call(options).send(get("/assertions/changes", { cursor }), { changes: ANY });
  }
  /**
   * Returns an assertion with its proof, for `verifyAssertion`.
   * @param {string} id @param {CallOptions} [options] @returns {Promise<import("./api.js").ProvenAssertion>}
   */
  async assertion(id, options) {
    return this.#call(options).send(get(pathOf2("assertions", id)), { "assertion.id": id });
  }
  /**
   * Publishes an assertion at the issuer's home.
   * @param {Signed} signed from `signAssertion`
   * @param {{displayName?: string, originalFilename?: string, tags?: string[], note?: string, noContentCode?: boolean}}
   *   [metadata] not signed
   * @param {CallOptions} [options]
   * @returns {Promise<WrittenAssertion>}
   */
  async createAssertion(signed, metadata, options) {
    const wanted = { "assertion.id": idOfAssertion(signed?.payload) };
    return this.#call(options).send(post("/assertions", { ...metadata, ...signed }), wanted);
  }
  /**
   * Revokes an assertion.
   * @param {Signed} signed from `signRevocation` @param {CallOptions} [options] @returns {Promise<WrittenAssertion>}
   */
  async revokeAssertion(signed, options) {
    const { assertionId } = JSON.parse(signed.payload);
    const path = pathOf2("assertions", assertionId, "revoke");
    return this.#call(options).send(post(path, signed), { "assertion.id": assertionId });
  }
  /**
   * Returns a client whose new assertions and private events belong to a run, so that they can be listed and undone
   * together. A run has one kind, and accepts requests only from its maker.
   * @param {string} id from `newRunId`
   * @param {string} [source] names the run for the issuer's team, such as the file that it was read from
   */
  inRun(id, source = "") {
    if (!/^run_[0-9a-f]{32}$/.test(id)) throw new TypeError("the ID of a run must come from newRunId");
    const client = new _Client(this.#connection.url);
    client.#connection = { ...this.#connection, runHeaders: runHeaders(id, source) };
    client.#hasOwnTimeout = this.#hasOwnTimeout;
    return client;
  }
  /**
   * Lists your issuer's runs, the latest first. Those of assertions need the scope `write`, and those of events `manage`.
   * @param {import("./api.js").RunQuery} [query] its `limit` is the size of a page, and all pages are read
   * @param {CallOptions} [options]
   * @returns {Sequence<Run>}
   */
  runs(query = {}, options) {
    const call = this.#call(options);
    const read = async (cursor) => {
      const issuerId = await this.#issuer(call);
      const request = get(pathOf2("issuers", issuerId, "runs"), { limit: MAX_PAGE, ...query, cursor });
      const { runs: runs2, nextCursor } = await call.send(request, { runs: ANY, issuerId });
      return { items: runs2, next: nextCursor };
    };
    return sequenceOf(fromPages(read, query.cursor));
  }
  /**
   * Returns a run, with a page of its assertions.
   * @param {string} runId @param {CallOptions & {limit?: number, cursor?: string}} [options] @returns {Promise<Run>}
   */
  async run(runId, { limit, cursor, ...options } = {}) {
    const call = this.#call(options);
    return call.send(get(pathOf2("issuers", await this.#issuer(call), "runs", runId), { limit, cursor }), { runId });
  }
  /**
   * Undoes a run: it removes its private events, or revokes its assertions permanently. After a failure, another call
   * continues the work. The result counts what this call has removed and revoked, and the assertions that had been
   * replaced, whose successors stay.
   * @param {string} runId
   * @param {CallOptions & {key?: SigningKey, reason?: string}} [options] the key and the reason are for the revocations
   * @returns {Promise<Run & {removed: number, revoked: number, replaced: number}>}
   */
  async undoRun(runId, { key, reason, ...options } = {}) {
    const call = this.#call(options);
    const issuerId = await this.#issuer(call);
    const path = pathOf2("issuers", issuerId, "runs", runId);
    const counts = await revokeRun({
      read: (page) => call.send(get(path, page), { runId }),
      sign(assertionId) {
        if (!key) throw new TypeError("undoing a run of assertions needs a signing key");
        return signRevocation({ issuerId, assertionId, reason }, key);
      },
      send: (batch) => call.once(post("/assertions/batch", batch), { results: ANY }),
      errorOf: errorOfRevocation,
      retry: (attempt) => call.repeat(attempt)
    });
    return { ...await call.send(post(`${path}/undo`), { runId }), ...counts };
  }
  /**
   * Registers a signing key with an issuer's home, which needs an API key with the scope `manage`. The registration
   * itself is not repeated, because it uses up a challenge.
   * @param {string} issuerId
   * @param {SigningKey} key
   * @param {CallOptions} [options]
   * @returns {Promise<{key: {fingerprint: string}}>}
   */
  async registerKey(issuerId, key, options) {
    const call = this.#call(options);
    const path = pathOf2("issuers", issuerId, "keys");
    const { challenge } = await call.send(post(`${path}/challenge`), { challenge: ANY });
    if (!/^[\w-]{16,128}$/.test(challenge)) throw new Error("the node's challenge is malformed");
    const signature = await key.sign(`mir-key-possession:1:${issuerId}:${challenge}`);
    const body = { algorithm: key.algorithm, publicKey: key.publicKey, challenge, signature };
    return call.once(post(path, body), { "key.fingerprint": key.fingerprint });
  }
};

// js/newkey.js
var ATTEMPTS = 5;
async function newPrivateKey(algorithm) {
  for (let attempt = 1; ; attempt++) {
    try {
      const pair = (
        /** @type {CryptoKeyPair} */
        await crypto.subtle.generateKey(algorithm, true, ["sign"])
      );
      return new Uint8Array(await crypto.subtle.exportKey("pkcs8", pair.privateKey));
    } catch (error) {
      if (attempt === ATTEMPTS || /** @type {Error} */
      error.name !== "OperationError") throw error;
    }
  }
}

// js/mir/signingkey.js
var ALGORITHMS = {
  Ed25519: { name: "Ed25519" },
  ES256: { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" }
};
var REMEMBERED = 1e4;
async function externalKey(publicKey, sign) {
  const raw = await rawPublicKey(publicKey);
  const algorithm = raw.length === 32 ? "Ed25519" : "ES256";
  const made = /* @__PURE__ */ new Map();
  return {
    algorithm,
    publicKey: toBase64url(raw),
    fingerprint: hex(sha256(raw)),
    async sign(text) {
      const id = hex(sha256(bytesOf(text)));
      const earlier = made.get(id);
      if (earlier) return earlier;
      const returned = new Uint8Array(await sign(bytesOf(text)));
      const signature = algorithm === "ES256" ? normalES256(returned) : returned;
      if (!signature || !await verifies(raw, text, signature)) {
        throw new Error("the signer returned a signature that does not verify with its public key");
      }
      const first = made.get(id) ?? toBase64url(signature);
      made.set(id, first);
      if (made.size > REMEMBERED) made.delete(made.keys().next().value ?? "");
      return first;
    }
  };
}
async function importKey(pem) {
  const der = readPEM(pem, "PRIVATE KEY");
  if (!der) throw new TypeError("the key must be text that contains -----BEGIN PRIVATE KEY-----, without a passphrase");
  for (const algorithm of Object.values(ALGORITHMS)) {
    const key = await crypto.subtle.importKey("pkcs8", der, algorithm, true, ["sign"]).catch(() => null);
    if (!key) continue;
    const { kty, crv, x, y } = await crypto.subtle.exportKey("jwk", key);
    const publicKey = await crypto.subtle.importKey("jwk", { kty, crv, x, y }, algorithm, true, ["verify"]);
    const raw = new Uint8Array(await crypto.subtle.exportKey("raw", publicKey));
    return externalKey(toBase64url(raw), (message) => crypto.subtle.sign(algorithm, key, message));
  }
  throw new TypeError("the private key is neither an Ed25519 key nor a P-256 key");
}
async function generateKey(algorithm = "Ed25519") {
  if (!Object.hasOwn(ALGORITHMS, algorithm)) throw new TypeError("the algorithm must be Ed25519 or ES256");
  const der = await newPrivateKey(ALGORITHMS[algorithm]);
  return `-----BEGIN PRIVATE KEY-----
${toBase64(der).replace(/.{1,64}/g, "$&\n")}-----END PRIVATE KEY-----
`;
}
function readPEM(text, label) {
  const block = new RegExp(`-----BEGIN ${label}-----(?<body>[^-]*)-----END ${label}-----`).exec(String(text));
  return block?.groups ? base64(block.groups.body.replace(/\s|\\n/g, "")) : null;
}
async function rawPublicKey(text) {
  const der = readPEM(text, "PUBLIC KEY");
  const bytes = der ?? base64url(text, 43) ?? base64url(text, 87) ?? new Uint8Array();
  for (const algorithm of Object.values(ALGORITHMS)) {
    const key = await crypto.subtle.importKey(der ? "spki" : "raw", bytes, algorithm, true, ["verify"]).catch(() => null);
    const raw = key && new Uint8Array(await crypto.subtle.exportKey("raw", key));
    if (raw && (raw.length === 65 || isKey(raw))) return raw;
  }
  throw new TypeError("the public key must be a valid Ed25519 or P-256 key, in PEM or base64url");
}
function normalES256(signature) {
  let parts = [signature.subarray(0, 32), signature.subarray(32)];
  if (signature.length !== 64) {
    const second = 4 + signature[3];
    if (signature[0] !== 48 || signature[2] !== 2 || signature[second] !== 2) return null;
    parts = [signature.subarray(4, second), signature.subarray(second + 2)];
  }
  const [r, s] = parts.map((part) => BigInt(`0x0${hex(part)}`));
  if (r >= P256_ORDER || s >= P256_ORDER) return null;
  const low = s > P256_ORDER / 2n ? P256_ORDER - s : s;
  const both = r << 256n | low;
  return Uint8Array.from({ length: 64 }, (_, i) => Number(both >> BigInt(8 * (63 - i)) & 0xffn));
}

// js/mir/subject.js
var MIN_SECRET_BYTES = 16;
function subjectText(domain, userId) {
  if (typeof domain !== "string" || !isDomain(domain)) {
    throw new TypeError("the domain must be a name such as shop.example");
  }
  if (typeof userId !== "string" || /^(?:undefined|null|NaN|\[object Object\])?$/.test(userId)) {
    throw new TypeError("the user's ID must be a string, and not what JavaScript writes for a missing value");
  }
  if (userId.trim() !== userId || /\p{Surrogate}/u.test(userId)) {
    throw new TypeError("the user's ID must be valid text without white space around it");
  }
  return `${domain.toLowerCase()}:${userId}`;
}
async function deriveSubject(secret, domain, userId) {
  const text = subjectText(domain, userId);
  if (typeof secret !== "string" && !(secret instanceof Uint8Array)) {
    throw new TypeError("the secret must be a string or bytes");
  }
  let bytes = typeof secret === "string" ? bytesOf(secret) : new Uint8Array(secret);
  while (bytes.at(-1) === 10 || bytes.at(-1) === 13) bytes = bytes.subarray(0, -1);
  if (bytes.length < MIN_SECRET_BYTES) {
    throw new TypeError(`the secret needs at least ${MIN_SECRET_BYTES} bytes: create one with "openssl rand -hex 32"`);
  }
  if (hex(bytes.subarray(0, 3)) === "efbbbf") {
    throw new TypeError("the secret begins with a byte order mark, which would change every subject");
  }
  const key = await crypto.subtle.importKey("raw", bytes, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  return hex(new Uint8Array(await crypto.subtle.sign("HMAC", key, bytesOf(text))));
}
function plainSubject(domain, userId) {
  return hex(sha256(subjectText(domain, userId)));
}
export {
  CORE_TYPES,
  ClaimsKept,
  Client,
  MAX_SAVED_BYTES,
  NodeError,
  Rejection,
  concerns,
  deriveSubject,
  externalKey,
  generateKey,
  gradeMatch,
  hashFile,
  importKey,
  keysAt,
  newRunId,
  plainSubject,
  savedKeys,
  signAssertion,
  signClaim,
  signRevocation,
  verifyAssertion,
  verifyClaim,
  verifyLookup,
  verifyReceipt,
  verifySaved
};
