// Recognises personal data in a claim's metadata, by the same rules as package internal/base/screen.
import { need } from "./rejection.js";

const EMAIL =
  /[\p{L}\p{N}._%+'-](?:@|%40)(?:[\p{L}\p{N}](?:[\p{L}\p{N}-]*[\p{L}\p{N}])?\.)+(?:xn--[a-z0-9-]+|\p{L}{2,})(?![\p{L}\p{N}])/iu;
const OPAQUE = /\b(?:[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{32,})\b/gi; // UUIDs and hashes
const CARD = /\d{4}[ -]\d{4}[ -]\d{4}[ -]\d{4}|\d{4}[ -]\d{6}[ -]\d{4,5}|\d{13,19}/g;
const CARD_NETWORKS = [
  /^4(?:\d{12}|\d{15}|\d{18})$/, // Visa
  /^(?=\d{16}$)(?:5[1-5]|222[1-9]|22[3-9]|2[3-6]|27[01]|2720)/, // Mastercard
  /^3[47]\d{13}$/, // American Express
  /^(?=\d{16})(?:6011|65|64[4-9]|62|352[89]|35[3-8])/, // Discover, UnionPay and JCB
  /^(?=\d{14}$)(?:30[0-5]|3[689])/, // Diners Club
];
const SSN = /\d{3}[- ]\d{2}[- ]\d{4}/g;
const VALID_SSN = /^(?!000|666|9)\d{3}(?<separator>.)(?!00)\d{2}\k<separator>(?!0000)/;
const IBAN = /[A-Z]{2}\d{2}(?: ?[A-Z0-9]){11,30}/gi;
const IBAN_LENGTHS = `NO15 BE16 DK18 FI18 FO18 GL18 NL18 SD18 MK19 SI19 AT20 BA20 EE20 KZ20 LT20 LU20 MN20 XK20 CH21
  CR21 HR21 LI21 LV21 BG22 BH22 DE22 GB22 GE22 IE22 ME22 RS22 VA22 AE23 GI23 IL23 IQ23 OM23 SO23 TL23 AD24 CZ24 ES24
  MD24 PK24 RO24 SA24 SE24 SK24 TN24 VG24 LY25 PT25 ST25 IS26 TR26 BI27 DJ27 FR27 GR27 IT27 MC27 MR27 SM27 AL28 AZ28
  BY28 CY28 DO28 GT28 HU28 LB28 NI28 PL28 SV28 BR29 EG29 PS29 QA29 UA29 JO30 KW30 MU30 YE30 FK18 HN28 MT31 SC31 LC32
  RU33`;
const PHONES = [
  /\+[1-9]\d{8,14}|\+[1-9]\d{0,2}(?:[ ./()-]{1,3}\d{1,8}){1,6}/g, // +49 30 1234567
  /00[1-9]\d{0,2}[ /](?:[ ./()-]{0,3}\d){6,12}/g, // 0044 20 7946 0958
  /(?:1[ .-])?(?:\([2-9]\d{2}\)[ .-]?|[2-9]\d{2}[ .-])[2-9]\d{2}[ .-]\d{4}/g, // (415) 555-2671
  /\(?0[1-9]\d{0,4}\)?[ ./-]{1,3}\d{2,8}(?:[ ./-]\d{2,8}){0,4}/g, // 030 1234567
];
const AMOUNT = /^[+-]?\d+\.\d{1,8}$/;
const DATE = /^\d{1,2}[ ./-]\d{1,2}[ ./-](?:19|20)\d{2}(?:\D|$)/;
const PERSONAL_NAMES = [
  { words: /\b(?:phone|telephone|tel|mobile|cellphone|fax|msisdn|whatsapp)\b/, most: 15, what: "a phone number" },
  { words: /\b(?:ssn|nin|passport)\b/, most: 11, what: "an ID number" },
];

/**
 * Throws a Rejection if a value seems to hold personal data. The message gives the place, and never the data.
 * @param {import("./json.js").Value} value
 * @param {string} path
 * @param {string} name of the member that holds the value
 */
export function screen(value, path, name) {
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

/** @param {string} where @param {string} found */
function refuse(where, found) {
  need(!found, "INVALID_SCHEMA", `${where} looks like ${found}, and a signed claim stays public`);
}

/** Classifies a plain number by the name of its member. @param {string} name @param {string} value */
function byName(name, value) {
  const count = digitsOf(value).length;
  if (/[^0-9 ./()+-]/.test(value) || count < 7) return "";
  const words = name.replace(/(?<=[a-z])(?=[A-Z])|[^a-zA-Z]/g, " ").toLowerCase();
  return PERSONAL_NAMES.find((kind) => kind.words.test(words) && count <= kind.most)?.what ?? "";
}

/** @param {string} original */
function inText(original) {
  const text = original
    .replace(/[\u00a0\u2007\u2009\u202f]/g, " ")
    .replace(/[\u2010-\u2013\u2212]/g, "-")
    .replace(/\u200b|\u200d|\u2060|\ufeff/g, "")
    .replace(/[\uff0b\uff0d\uff0e\uff10-\uff19\uff20]/g, (wide) => wide.normalize("NFKC"))
    .replace(OPAQUE, "#");
  if (EMAIL.test(text)) return "an email address";
  if (hasCard(text)) return "a payment card number";
  if (hasIBAN(text)) return "an IBAN";
  if (runs(SSN, text).some((run) => VALID_SSN.test(run))) return "a US social security number";
  return hasPhone(text) ? "a phone number" : "";
}

/** @param {string} text */
const digitsOf = (text) => text.replace(/\D/g, "");

/** Tells whether a number can begin after a text, instead of continuing an ID or a date. @param {string} before */
const startsAlone = (before) => !/(?:[\p{L}\p{Nd}][-_./#+,]?|\p{Nd}:)$/u.test(before.slice(-4));

/** Returns the matches that stand alone in a text. @param {RegExp} pattern @param {string} text */
function runs(pattern, text) {
  return [...text.matchAll(pattern)]
    .filter(({ index }) => startsAlone(text.slice(0, index)))
    .filter((match) => !/^[-_./#+:]?[\p{L}\p{Nd}]/u.test(text.slice(match.index + match[0].length)))
    .map((match) => match[0]);
}

/** @param {string} text */
function hasCard(text) {
  return runs(CARD, text)
    .map(digitsOf)
    .some((digits) => CARD_NETWORKS.some((network) => network.test(digits)) && passesLuhn(digits));
}

/** @param {string} digits */
function passesLuhn(digits) {
  const terms = [...digits].reverse().map((digit, i) => Number(digit) * (1 + (i % 2)));
  return terms.reduce((sum, term) => sum + (term > 9 ? term - 9 : term), 0) % 10 === 0;
}

/** @param {string} text */
function hasIBAN(text) {
  return [...text.matchAll(IBAN)].some((match) => {
    // The match may include the words that follow, so the country's length determines the end.
    const run = match[0].replaceAll(" ", "").toUpperCase();
    const country = IBAN_LENGTHS.split(/\s+/).find((entry) => entry.startsWith(run.slice(0, 2)));
    const length = Number(country?.slice(2) ?? Infinity);
    if (length > run.length || !startsAlone(text.slice(0, match.index))) return false;
    const digits = [...run.slice(4, length), ...run.slice(0, 4)].map((character) => parseInt(character, 36));
    return BigInt(digits.join("")) % 97n === 1n;
  });
}

/** @param {string} text */
function hasPhone(text) {
  /** @param {string} run */
  const isPhone = (run) => digitsOf(run).length >= 8 && digitsOf(run).length <= 15 && !DATE.test(run);
  return !AMOUNT.test(text) && PHONES.some((pattern) => runs(pattern, text).some(isPhone));
}
