// What this browser remembers about a shop's lists: the choices for each kind of export, and the runs of uploads that
// have not finished.
import { newRunId } from "../../js/runs.js";
import { issuer } from "./common.js";
import { toHex } from "./keyfile.js";

const CHOICES = `mir-columns:${issuer}:`;
const UNFINISHED = `mir-unfinished-list:${issuer}:`;

/** Returns the last choices for an export with these columns. @param {string[]} names */
export const recallChoices = (names) => JSON.parse(localStorage.getItem(CHOICES + names) ?? "{}");

/**
 * The same export must become the same events next time.
 * @param {string[]} names @param {FormData} choices @param {string} run the ID of the upload that has made them
 */
export function rememberChoices(names, choices, run) {
  localStorage.setItem(CHOICES + names, JSON.stringify({ ...Object.fromEntries(choices), run }));
}

/**
 * Returns the run of an upload. The same upload gets the same run until `finish` is called.
 * @param {unknown} upload everything that decides which events it sends, and who sends them
 */
export async function runOfUpload(upload) {
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(JSON.stringify(upload)));
  const item = UNFINISHED + toHex(digest);
  const id = localStorage.getItem(item) ?? newRunId();
  localStorage.setItem(item, id);
  return { id, finish: () => localStorage.removeItem(item) };
}

/**
 * Forgets a run that has been undone, and tells the page. Its time zone and its order of dates are forgotten too,
 * because they are the usual reason, and a wrong one is hard to see.
 * @param {string} id
 */
export function forgetUndone(id) {
  let wasLatest = false;
  for (const [item, value] of Object.entries(localStorage)) {
    if (item.startsWith(UNFINISHED) && value === id) localStorage.removeItem(item);
    if (!item.startsWith(CHOICES) || JSON.parse(value).run !== id) continue;
    localStorage.setItem(item, JSON.stringify({ ...JSON.parse(value), zone: undefined, order: undefined }));
    wasLatest = true;
  }
  document.dispatchEvent(new CustomEvent("list-undone", { detail: wasLatest }));
}
