// JSON as signatures need it: read from bytes, every value as it was spelled, and nothing left to chance. JSON.parse would not do: it takes the
// last of two members with one name, rounds numbers, and hides bytes that are not UTF-8.
//
// A literal is a value as it was spelled; bad says that no UTF-8 text holds it.
import { latin1 } from "./bytes.js";
import { Rejection } from "./rejection.js";

/** @typedef {{kind: "object", members: Member[], text?: undefined}} JSONObject */
/** @typedef {{name: string, bad: boolean, literal: string, value: Value}} Member */
/** @typedef {{kind: "string", literal: string, text: string, bad: boolean}} JSONString */
/** @typedef {{kind: "array", items: Value[], text?: undefined}} JSONArray */
/** @typedef {{kind: "number" | "boolean" | "null", literal: string, text?: undefined}} Plain */
/** @typedef {JSONObject | JSONArray | JSONString | Plain} Value */

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

const LONE_SURROGATE = /\p{Surrogate}/u;
const PLAIN_STRING = /"[ !#-[\]-~]*"/y;

/**
 * parse reads one value of at most depth levels.
 * @param {Uint8Array} bytes @param {number} depth @returns {Value}
 */
export function parse(bytes, depth) {
  const text = latin1(bytes); // one character a byte, so that places in the two are the same
  let at = 0;

  /** @type {(why: string) => never} */
  const fail = (why) => {
    throw new Rejection("INVALID_SCHEMA", `${why} at byte ${at}`);
  };
  const space = () => {
    while (" \t\r\n".includes(text[at] ?? "x")) at++;
  };
  /** @param {string} word */
  const take = (word) => {
    if (!text.startsWith(word, at)) fail(`no ${word}`);
    at += word.length;
  };
  /** @param {RegExp} pattern */
  const match = (pattern) => {
    pattern.lastIndex = at;
    const found = pattern.exec(text);
    if (!found) return fail("no JSON value");
    at += found[0].length;
    return found[0];
  };

  /** @returns {JSONString} */
  function string() {
    const from = at;
    // Most strings are ASCII without escapes, and need no decoding.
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

  /** @param {number} level @returns {JSONObject} */
  function object(level) {
    /** @type {Member[]} */
    const members = [];
    const names = new Set();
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

  /** @param {number} level @returns {JSONArray} */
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

  /** @param {number} level @returns {Value} */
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

  const root = value(0);
  space();
  if (at !== text.length) fail("there is data after the JSON value");
  return root;
}

/** lookup gives the value of a member, or undefined. @param {JSONObject} object @param {string} name */
export const lookup = (object, name) => object.members.find((m) => !m.bad && m.name === name)?.value;
