// The page of an invitation link, which creates an account and its first passkey.
import { addPasskey, ask, element, hasPasskeys, run } from "./common.js";

element(hasPasskeys ? "#join" : "#unable").hidden = false;
const button = element("#join button", HTMLButtonElement);

/**
 * The link works only once, so a person who cancels the passkey prompt tries again with this session.
 * @type {{session: {device: string}} | undefined}
 */
let loggedIn;

async function join() {
  loggedIn ??= await ask("POST", "/auth/magic-link/consume", { token: button.value });
  await addPasskey(loggedIn?.session.device ?? "");
  location.replace("/sign");
}

button.addEventListener("click", () => run(button, join));
