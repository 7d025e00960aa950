// Generated from mirnode's api/pages/js by `go generate ./api/pages`. Do not edit.
// Every node serves the manual for this code at /manual/guides/look-up-a-file.

// js/mir/keyend.js
var CAUSES = ["stolen", "revoked", "withdrawn", "expired"];
var millis = (time2) => new Date(time2).getTime();
var end = (time2) => time2 && time2 !== Infinity ? millis(time2) : Infinity;
var endAt = (ends, logged) => CAUSES.find((cause) => end(ends[cause]) < Infinity && end(logged) >= end(ends[cause]));
var justAfter = (logged) => end(logged) + 1;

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
function parse(given) {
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
  const published = signed.map(parse);
  const given = code ? parse(code) : void 0;
  const own = given?.bits.length === MAX_BITS ? given : void 0;
  if (published.length === 0) return { grade: "weak", sharedSeconds: 0 };
  if (published[0].video) {
    const near = frames.length > 0 && own?.video && distance(own, published[0]) <= NEAR_VIDEO_BITS;
    return { grade: near ? "strong" : "weak", sharedSeconds: 0 };
  }
  if (frames.length === 0) return { grade: gradePicture(own, views.map(parse), published), sharedSeconds: 0 };
  const asked = frames.map(parse);
  const sharedSeconds = secondsShared(asked, timeline, seconds, published);
  const strong = 2 * sharedSeconds > seconds && isFootage(asked, published, sharedSeconds);
  return { grade: strong ? "strong" : "weak", sharedSeconds };
}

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

// js/mir/json.js
var utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
var LONE_SURROGATE = /\p{Surrogate}/u;
var PLAIN_STRING = /"[ !#-[\]-~]*"/y;
function parse2(bytes, depth) {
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
    root2 = bytes.length > MAX_DOCUMENT ? null : parse2(bytes.subarray(mark), 32);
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

// js/mir/assertion.js
var MAX_RECORD = 16 * 1024;
function readObject(text, what) {
  need(typeof text === "string" && text.length <= MAX_RECORD, "INVALID_SCHEMA", `${what} is missing or too long`);
  const tree = parse2(bytesOf(text), 8);
  need(tree.kind === "object", "INVALID_SCHEMA", `${what} is not an object`);
  const form = canonical({ kind: "object", members: tree.members.filter((m) => m.name !== "sig") }, false);
  need(!form.fault, "CANONICALIZATION_ERROR", form.fault);
  return { value: JSON.parse(text), form: form.text };
}

// js/verify/records.js
var MAX_FETCHED = 64;
var MAX_ENDORSEMENT_PAGES = 4;
var CLOCKS_DIFFER = 3e5;
function demand(holds, otherwise) {
  if (!holds) throw new Error(`a statement fails verification: ${otherwise}`);
}
var lower = (text) => String(text ?? "").toLowerCase();
function readSigned(text) {
  const { value } = readObject(text, "a signed record");
  const { value: payload, form } = readObject(value.payload, "a record's payload");
  const made = Date.parse(payload.timestamp) - CLOCKS_DIFFER;
  return { key: value.keyFingerprint, text: value.payload, sig: value.sig, payload, hash: hex(sha256(form)), made };
}
function readEndorsement({ issuerId, keyFingerprint: key, endorsedKey, previousKey, until, sig }) {
  if (endorsedKey) {
    return {
      key,
      sig,
      endorsed: endorsedKey,
      until: Infinity,
      text: `mir-key-endorsement:1:${issuerId}:${endorsedKey}`
    };
  }
  const text = `mir-key-predecessor:1:${issuerId}:${previousKey}:${until}`;
  return { key, sig, endorsed: previousKey, until: Date.parse(until), text };
}
var Records = class {
  #node;
  #supplied;
  /** @type {Map<string, Fetched | undefined>} by assertion */
  #proofs = /* @__PURE__ */ new Map();
  /** @type {Map<string, Endorsement[]>} by issuer */
  #endorsements = /* @__PURE__ */ new Map();
  /** @type {Map<string, import("../mir/bytes.js").Bytes>} by their hashes, which say nothing about their owners */
  #keys = /* @__PURE__ */ new Map();
  /**
   * @param {import("../mir/client.js").Client} node
   * @param {Record<string, any>} [supplied] the proofs that came with the answer, by assertion
   */
  constructor(node, supplied) {
    this.#node = node;
    this.#supplied = supplied;
  }
  /** Returns the node's answer, or undefined if the node refuses for good. @param {string} path */
  #get(path) {
    return this.#node.request("GET", path).catch((error) => {
      const isFinal = error.status < 500 && error.status !== 429;
      if (!isFinal) throw error;
    });
  }
  /** Returns an assertion's records, unless the node does not supply them. @param {string} id */
  async of(id) {
    if (!this.#proofs.has(id) && this.#proofs.size < MAX_FETCHED) this.#proofs.set(id, await this.#fetch(id));
    return this.#proofs.get(id);
  }
  /** @param {string} id @returns {Promise<Fetched | undefined>} */
  async #fetch(id) {
    demand(/^assertion_[0-9a-f]{64}$/.test(id), "an assertion's ID is malformed");
    const proof = this.#supplied?.[id] ?? (await this.#get(`/assertions/${id}`))?.proof;
    if (!proof?.record) return void 0;
    const assertion = readSigned(proof.record);
    const isAsked = id === `assertion_${assertion.hash}` && typeof assertion.payload.type === "string";
    demand(isAsked, "the node's record is not that of the assertion");
    const issuers = [proof.issuer, ...proof.migration?.issuers ?? []].filter(Boolean).map((text) => JSON.parse(text));
    for (const { pub, algorithm } of issuers.flatMap((issuer) => issuer.keys)) {
      const raw = base64url(pub, algorithm === "ES256" ? 87 : 43);
      if (raw) this.#keys.set(hex(sha256(raw)), raw);
    }
    return { assertion, revocation: proof.revocation?.record, issuers: issuers.map((issuer) => issuer.id) };
  }
  /**
   * Tells whether a signature is valid. The result is undefined if its key is missing, or if this browser cannot
   * check such signatures.
   * @param {Signature} signature
   */
  async verify({ key, text, sig }) {
    const raw = this.#keys.get(key);
    return raw && verifies(raw, text, base64url(sig, 86)).catch(() => void 0);
  }
  /** Returns what the node has of an issuer's endorsements and predecessors. @param {string} issuer */
  async endorsementsOf(issuer) {
    const found = this.#endorsements.get(issuer) ?? [];
    if (this.#endorsements.has(issuer) || this.#endorsements.size === MAX_FETCHED) return found;
    for (const kind of ["endorsement", "predecessor"]) {
      const query = new URLSearchParams({ term: issuer });
      for (let pages = 0; pages < MAX_ENDORSEMENT_PAGES; pages++) {
        const page = await this.#get(`/declarations/${kind}?${query}`);
        const declarations = page?.declarations ?? [];
        const records = declarations.map(({ body }) => JSON.parse(body || "{}"));
        found.push(...records.filter((record) => record.issuerId === issuer).map(readEndorsement));
        if (!page?.next) break;
        query.set("cursor", page.next);
      }
    }
    this.#endorsements.set(issuer, found);
    return found;
  }
};

// js/verify/codes.js
var WHOLE_SHARE = 0.88;
function matchesAfter({ outcome, caveat, frame }, { extent }) {
  const share = frame ? Number((frame.width * frame.height).toFixed(3)) : 1;
  const allowed = {
    "no-difference": share >= WHOLE_SHARE && !extent ? ["copy", "part"] : ["part"],
    different: ["differs", "overlap"],
    cropped: ["crop"],
    "shared-part": ["overlap"],
    layout: ["layout"]
  };
  return allowed[caveat ?? outcome] ?? [];
}
function matchesOfTracks({ tracks: { frames, sound }, area }, isVideo, isAlike) {
  const outcome = (isVideo ? frames : sound)?.outcome ?? "unknown";
  const weak = sound?.share ? ["overlap", "related"] : [];
  const isContained = sound?.outcome === "shared-part" && sound.extended;
  const hasOtherSound = ["different", "shared-part", "unrelated"].includes(sound?.outcome ?? "") && !isContained;
  const agrees = outcome === "no-difference" || outcome === "cropped";
  if (outcome === "different" || hasOtherSound && (agrees || isAlike)) return ["differs", "overlap"];
  if (!agrees) return weak;
  if (outcome === "cropped" || sound?.outcome === "cropped") return ["crop", ...weak];
  const fillsPicture = !isVideo || Number(area.toFixed(3)) >= WHOLE_SHARE;
  const hasMore = frames?.extended || sound?.extended || sound?.outcome === "unknown";
  return fillsPicture && !hasMore ? ["copy", "part", ...weak] : ["part", ...weak];
}
function comparisonSupports(match, payloads, { copy, comparisons }) {
  if (match === "copy" && copy.extras?.includes("hidden")) return false;
  const isSigned = (data) => payloads.some((payload) => (payload.detail ?? payload.data) === data);
  return comparisons.some(({ detail, keypoints, frames, sound, result }) => {
    const parts = [detail, keypoints, frames, sound].join(" ").split(" ").filter(Boolean);
    if (parts.length === 0 || !parts.every(isSigned)) return false;
    if (!("tracks" in result)) return matchesAfter(result, copy).includes(match);
    return matchesOfTracks(result, Boolean(copy.body), codesSupport("alike", payloads, copy)).includes(match);
  });
}
function codesSupport(match, payloads, copy) {
  if (match !== "alike" && match !== "related") return false;
  const searches = [copy.body ?? {}, ...copy.reframed ?? []];
  const lists = payloads.map(({ value, crops, frames }) => crops ?? frames ?? (value ? [value] : []));
  if (match === "alike") {
    return searches.some((asked) => lists.some((signed) => gradeMatch(asked, signed).grade === "strong"));
  }
  const own = searches.flatMap(({ code, views = [], frames = [] }) => [code ?? [], views, frames].flat()).map(parse);
  const published = lists.flat().map(parse);
  return own.some((code) => published.some((other) => similar(code, other)));
}
async function compareCodes(said, seen, records, findings) {
  demand(said.match === "exact" === (said.file === seen.hash), "its file is not what was signed");
  if (said.match === "exact") return;
  const signed = (seen.codeRecords[said.assertion.id] ?? []).map(readSigned);
  if (signed.length === 0) findings.gap ??= "no-record";
  for (const record of signed) {
    let { payload } = record;
    if (payload.assertionId) {
      const named = await records.of(lower(payload.assertionId));
      if (!named) {
        findings.gap ??= "no-record";
        return;
      }
      findings.issuers.push(...named.issuers);
      payload = named.assertion.payload;
    }
    demand(lower(payload.artifactHash) === said.file, "one of its codes is about another file");
    findings.signatures.push(record);
  }
  const payloads = signed.map((record) => record.payload);
  const isSupported = codesSupport(said.match, payloads, seen.copy) || comparisonSupports(said.match, payloads, seen);
  if (!isSupported) findings.gap ??= "match";
}

// js/verify/statement.js
var ENDINGS = { REVOKE: "REVOKED", SUPERSEDE: "SUPERSEDED" };
var STATES = {
  ISSUED_BY: ["theirs", "shared"],
  NOT_ISSUED_BY: ["not-theirs"],
  DISPUTE: [],
  TRANSFORMED_BY: ["version"]
};
function compareMembers(said, { payload, key }) {
  const shown = said.assertion;
  const { signed } = shown;
  const saysWhose = !shown.revoked && ["ISSUED_BY", "NOT_ISSUED_BY"].includes(payload.type);
  for (const [name, signedValue, ...shownValues] of [
    ["file", lower(payload.artifactHash), said.file, shown.artifactHash || said.file],
    ["type", payload.type, shown.type],
    ["topic", saysWhose ? "whose" : "else", said.topic],
    ["issuer", lower(payload.issuerId), shown.issuer.id],
    ["key", key, shown.keyFingerprint],
    ["scope", payload.scope, shown.scope, signed.scope],
    ["context", payload.context, shown.contextSigned === false ? "" : shown.context, signed.context],
    ["timestamp", Date.parse(payload.timestamp), Date.parse(signed.timestamp)],
    ["disputed statement", lower(payload.disputes), signed.disputes],
    ["predecessor", lower(payload.supersedes), signed.supersedes],
    ["media type", payload.artifactMimeType, signed.artifactMimeType],
    ["size", payload.artifactByteSize, signed.artifactByteSize],
    ["withdrawal", "", shown.revoked ? "" : shown.revocation || shown.revocationReason]
  ]) {
    const same = shownValues.every((value) => (value ?? "") === (signedValue ?? ""));
    demand(same, `its ${name} is not what was signed`);
  }
}
function compareWithdrawal(shown, record, findings) {
  const revocation = readSigned(record);
  const { action, assertionId, reason = "" } = revocation.payload;
  const isOwn = Object.hasOwn(ENDINGS, action) && lower(assertionId) === shown.id;
  demand(isOwn, "the node's record is not that of its withdrawal");
  const same = shown.revocation === ENDINGS[action] && (!shown.revocationReason || shown.revocationReason === reason);
  demand(same, "its withdrawal is not what was signed");
  findings.signatures.push({ ...revocation, made: Date.parse(shown.revokedAt) });
  if (reason && !shown.revocationReason) findings.gap ??= "no-record";
}
async function compareStatement(said, records, findings) {
  const fetched = await records.of(said.assertion.id);
  if (!fetched) {
    findings.gap ??= "no-record";
    return;
  }
  compareMembers(said, fetched.assertion);
  findings.issuers.push(...fetched.issuers);
  findings.signatures.push({ ...fetched.assertion, made: Date.parse(said.assertion.createdAt) });
  if (said.assertion.revoked !== Boolean(fetched.revocation)) findings.gap ??= "changed";
  else if (fetched.revocation) compareWithdrawal(said.assertion, fetched.revocation, findings);
}
function compareState({ state, shown: [lead] = [] }) {
  const isExact = lead?.match === "exact";
  const possible = isExact && !lead.assertion.revoked ? STATES[lead.assertion.type] ?? [] : [];
  const contradicts = Object.values(STATES).flat().includes(state) && !possible.includes(state);
  demand(!contradicts && !(lead && state === "none"), "the answer's state does not follow from it");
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

// js/mir/loopback.js
var isLoopback = (url) => /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(new URL(url).hostname);

// js/verify/domains.js
var MAX_CACHED = 1e3;
var KEEP_ANSWER = 3e5;
var KEEP_FAILURE = 1e4;
var DNS_TIMEOUT = 2e3;
async function textsInDNS(name) {
  const dns = Object(globalThis).process?.getBuiltinModule?.("node:dns");
  if (!dns) return void 0;
  const resolver = new dns.promises.Resolver({ timeout: DNS_TIMEOUT, tries: 2 });
  resolver.setServers(dns.getServers());
  const texts = await resolver.resolveTxt(name).catch((error) => {
    if (error.code === dns.NOTFOUND || error.code === dns.NODATA) return [];
    throw error;
  });
  return texts.map((parts) => parts.join("").trim());
}
async function keysInDNS(domain) {
  const texts = await textsInDNS(`_mir-key.${domain}`);
  return texts?.flatMap((text) => {
    const raw = base64url(/^mir-key=(?<key>.*)$/.exec(text)?.groups?.key, 43);
    return raw && isKey(raw) ? [{ fingerprint: hex(sha256(raw)), ends: {} }] : [];
  });
}
var Domains = class _Domains {
  #keys;
  /** @type {Map<string, {until: number, keys: Promise<PublishedKey[] | undefined>}>} oldest first */
  #cache = /* @__PURE__ */ new Map();
  /** @param {import("../mir/keys.js").Keys} [keys] takes the place of DNS */
  constructor(keys) {
    this.#keys = keys;
  }
  /** Returns a source that asks only the reader's own mirror. @param {import("../mir/client.js").Client} mirror */
  static atMirror(mirror) {
    return new _Domains(async (domain) => keyDocumentOf(domain, await mirror.request("GET", `/domains/${domain}/keys`)));
  }
  /** It is true if websites are not asked, so that a domain may publish more keys than are found. */
  get asksOnlyDNS() {
    return !this.#keys;
  }
  /** @param {string} domain */
  async #lookUp(domain) {
    if (!/^(?:[a-z0-9-]{1,63}\.)+[a-z][a-z0-9-]*$/.test(domain)) return void 0;
    if (!this.#keys) return keysInDNS(domain);
    const document = await this.#keys(domain);
    return document ? [...readKeys(document).values()] : void 0;
  }
  /**
   * Returns the source of keys for one answer. A mirror on this machine has asked the domains itself, so it takes the
   * place of DNS. Any node can call itself a mirror, so that only counts at a loopback address.
   * @param {import("../mir/client.js").Client} node @param {string} url of that node
   * @param {import("../mir/api.js").Coverage} [coverage] of its answer
   */
  at(node, url, coverage) {
    const isOwnMirror = coverage?.mirrorOf && isLoopback(url);
    return isOwnMirror && !this.#keys ? _Domains.atMirror(node) : this;
  }
  /**
   * Tells whether a domain has answered without any key or issuer's token. A source that takes the place of DNS is only
   * asked for keys.
   * @param {string} domain
   */
  async isVacant(domain) {
    if ((await this.published(domain))?.length !== 0) return false;
    if (this.#keys) return true;
    const texts = await textsInDNS(`_mir-verify.${domain}`).catch(() => void 0);
    return texts?.every((text) => !text.includes("mir-verify=")) ?? false;
  }
  /** Returns a domain's keys, or undefined without an answer. @param {string} domain */
  published(domain) {
    const cached = this.#cache.get(domain);
    if (cached && performance.now() < cached.until) return cached.keys;
    const entry = {
      until: performance.now() + KEEP_ANSWER,
      keys: this.#lookUp(domain).catch(() => {
        entry.until = performance.now() + KEEP_FAILURE;
        return void 0;
      })
    };
    this.#cache.delete(domain);
    this.#cache.set(domain, entry);
    const [oldest] = this.#cache.keys();
    if (this.#cache.size > MAX_CACHED) this.#cache.delete(oldest);
    return entry.keys;
  }
};

// js/verify/ownmirror.js
var OwnMirror = class {
  #confirmed = false;
  /** Checks the address, and warns if others on the network could read the connection. @param {string} url */
  constructor(url) {
    if (typeof url !== "string" || !/^https?:\/\/[^,?#@]+$/i.test(url)) {
      throw new TypeError("ownMirror must be one URL without a password or a query, such as http://127.0.0.1:8080");
    }
    const { protocol, host } = new URL(url);
    if (protocol === "https:" || isLoopback(url)) return;
    console.warn(
      `Your mirror at ${host} is reached over plain HTTP, so anybody on that network can read your look-ups and forge the answers.`
    );
  }
  /** Makes sure that the node is a mirror before it gets its first question. @param {import("../mir.js").Client} node */
  async confirm(node) {
    if (!this.#confirmed) this.demand((await node.request("GET", "/coverage"))?.coverage);
  }
  /** Throws unless an answer comes from a mirror. @param {import("../mir/api.js").Coverage} [coverage] */
  demand(coverage) {
    this.#confirmed = Boolean(coverage?.mirrorOf);
    if (!this.#confirmed) throw new Error("this node is not a mirror, so a look-up there would not be private");
  }
};

// js/verify.js
var MAX_STATEMENTS = 32;
var NOT_IN_DNS = "not-in-dns";
var UNBACKED = ["no-record", "changed", "match", NOT_IN_DNS];
var mentioned = ({ shown = [], related, counted = [] }) => [
  ...shown,
  ...related ? [related] : [],
  ...counted
];
function vouchers({ domain, ownWord, assertion }) {
  const { anchor, domainWhenLogged } = Object(assertion);
  if (!domain || ownWord === false || anchor === "home") return [];
  return domainWhenLogged?.movedTo ? [domain, domainWhenLogged.movedTo] : [domain];
}
async function isVouchedFor(signature, published, issuers, records) {
  const vouched = new Set(published);
  if (vouched.has(signature.key)) return true;
  const endorsements = [];
  for (const issuer of new Set(issuers)) endorsements.push(...await records.endorsementsOf(issuer));
  for (const key of vouched) {
    for (const endorsement of endorsements.filter((e) => e.key === key && signature.made < e.until)) {
      if (vouched.has(endorsement.endorsed)) continue;
      const valid = await records.verify(endorsement);
      demand(valid !== false, "the signature of its key's endorsement is wrong");
      if (valid) vouched.add(endorsement.endorsed);
    }
  }
  return vouched.has(signature.key);
}
async function gapOf(said, seen, records, domains) {
  const findings = { signatures: [], issuers: [] };
  await compareStatement(said, records, findings);
  await compareCodes(said, seen, records, findings);
  for (const signature of findings.signatures) {
    const valid = await records.verify(signature);
    demand(valid !== false, "the signature of one of its records is wrong");
    if (!valid) findings.gap ??= "no-record";
  }
  if (findings.gap || vouchers(said).length === 0) return findings.gap ?? "key";
  for (const domain of vouchers(said)) {
    const published = await domains.published(domain);
    if (!published) return "no-dns";
    const current = published.filter(({ ends }) => !endAt(ends, Date.now())).map((key) => key.fingerprint);
    for (const signature of findings.signatures) {
      if (await isVouchedFor(signature, current, findings.issuers, records)) continue;
      if (domains.asksOnlyDNS) return NOT_IN_DNS;
      const listed = published.find((key) => key.fingerprint === signature.key);
      if (!listed || endAt(listed.ends, signature.made || void 0)) said.contradicted = true;
      return "key";
    }
  }
  return void 0;
}
async function hasLapsed({ domain = "", assertion }, domains) {
  const { change, movedTo } = Object(assertion).domainWhenLogged ?? {};
  return change === "lapsed" && !movedTo && await domains.isVacant(domain);
}
async function verifyAnswer(answer, seen, node, domains) {
  const statements = mentioned(answer);
  const records = new Records(node, seen.records);
  for (const domain of statements.slice(0, MAX_STATEMENTS).flatMap(vouchers)) void domains.published(domain);
  let lacks = false;
  for (const [i, said] of statements.entries()) {
    said.contradicted = void 0;
    const gap = i < MAX_STATEMENTS ? await gapOf(said, seen, records, domains) : "too-many";
    said.unverified = gap === NOT_IN_DNS ? "no-dns" : gap;
    said.verified = !gap;
    const lacksKey = said.contradicted || gap === NOT_IN_DNS;
    said.lapsed = lacksKey && await hasLapsed(said, domains) ? true : void 0;
    if (said.contradicted || UNBACKED.includes(gap ?? "")) lacks = true;
  }
  compareState(answer);
  putDoubtsFirst(answer);
  return lacks;
}
var isDoubted = (said) => said.contradicted || said.lapsed;
function doubted(said, text) {
  if (!said.lapsed) return `Not confirmed on this device: ${text}`;
  const date = new Date(said.assertion.createdAt).toLocaleDateString("en-GB", { dateStyle: "long", timeZone: "UTC" });
  return `This server's record of a past statement, from ${date}: ${text}`;
}
function reasonForDoubt({ domain, lapsed }) {
  if (lapsed) {
    return `${domain} no longer has its records in DNS, so your device cannot verify this statement. You have only this server's word for it.`;
  }
  return `Your own DNS look-up did not show that ${domain} vouches for the signing key. A filtering resolver or a removed key can cause this, so ask another node too.`;
}
function putDoubtsFirst(answer) {
  const { shown = [], related, sentences = [] } = answer;
  const worded = related ? [...shown, related] : shown;
  const first = worded.find(isDoubted);
  if (!first) return;
  const skipped = shown.length === 0 ? 1 : 0;
  for (const [i, said] of worded.entries()) {
    const sentence = sentences[i + skipped];
    if (isDoubted(said) && sentence) sentence.text = doubted(said, sentence.text);
  }
  const reason = reasonForDoubt(first);
  const leads = first === shown[0];
  if (leads) answer.headline = doubted(first, answer.headline);
  answer.caveat = leads ? reason : `${answer.caveat} ${reason}`;
}
export {
  Domains,
  OwnMirror,
  mentioned,
  verifyAnswer
};
