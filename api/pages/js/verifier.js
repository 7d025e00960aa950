// Loads mir.js, and takes the domains' keys from the page's node.
import { plainText } from "./dom.js";
import { load } from "./load.js";

/** loadVerifier gives mir.js, and the trust with which it checks the keys that domains publish now. */
export async function loadVerifier() {
  /** @type {typeof import("./mir.js")} */
  const mir = await load("mir.js");
  const keysOf = mir.keysAt(location.origin);
  /** @type {typeof keysOf} it gives its reason in the page's language */
  const keys = async (domain) => {
    try {
      return await keysOf(domain);
    } catch (cause) {
      throw new Error(plainText("js.keys.unavailable", domain), { cause });
    }
  };
  return { mir, trust: { keys, network: document.body.dataset.network } };
}
