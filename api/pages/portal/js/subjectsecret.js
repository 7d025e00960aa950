// Saves, imports and chooses the subject secret, which travels with the digests of erased users.
import { textOf } from "../../js/files.js";
import { define } from "./actions.js";
import { ask, download, issuer, text } from "./common.js";
import { patiently } from "./many.js";

/** @typedef {{digest: string, erasedAt: string}} ErasedUser */

/** The most erased users that one request can import. */
const MAX_ERASED_USERS = 5000;

const secretPath = () => `/issuers/${issuer}/events/subject-secret`;

/** Downloads the same files as `mir issuer events export-secret`. */
async function saveSecret() {
  let page = await ask("POST", `${secretPath()}/export`);
  /** @type {ErasedUser[]} */
  const erased = page.erasedUsers ?? [];
  while (page.nextCursor) {
    page = await ask("POST", `${secretPath()}/export`, { cursor: page.nextCursor });
    erased.push(...(page.erasedUsers ?? []));
  }
  const name = `${page.domain}-subject-secret.txt`;
  download(name, page.secret);
  if (erased.length === 0) return text("do.downloaded");
  download(`${name}.erased`, `${JSON.stringify(erased)}\n`);
  return text("do.secret.saved");
}

/** Returns the users in a file, or none if no file is chosen. @param {File} file @returns {Promise<ErasedUser[]>} */
async function erasedUsersIn(file) {
  if (file.name === "") return [];
  const users = await textOf(file)
    .then(JSON.parse)
    .catch(() => null);
  if (!Array.isArray(users)) throw new Error(text("do.secret.no-list"));
  return users;
}

/** Sends the erased users first, because the node accepts events as soon as it has the secret. @param {FormData} data */
async function importSecret(data) {
  const secret = await textOf(/** @type {File} */ (data.get("secret")));
  const erased = await erasedUsersIn(/** @type {File} */ (data.get("erasedUsers")));
  for (let start = 0; start < erased.length; start += MAX_ERASED_USERS) {
    const erasedUsers = erased.slice(start, start + MAX_ERASED_USERS);
    await patiently(() => ask("POST", `${secretPath()}/import`, { erasedUsers }));
  }
  await ask("POST", `${secretPath()}/import`, { secret });
  return text("do.secret.imported", erased.length);
}

define({
  "save-secret": saveSecret,
  "import-secret": (_, data) => importSecret(data),
  async "new-secret"() {
    await ask("POST", `/issuers/${issuer}/events/key`, { newSecret: true });
    return text("do.secret.new");
  },
});
