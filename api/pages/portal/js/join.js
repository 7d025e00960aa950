// The page of an invitation link, which creates an account and its first passkey.
import { addPasskey, ask, element, hasPasskeys, run } from "./common.js";

element(hasPasskeys ? "#join" : "#unable").hidden = false;
const button = element("#join button", HTMLButtonElement);

// The link works only once, so a person who cancels the passkey prompt tries again with their session.
let loggedIn = false;

async function join() {
  if (!loggedIn) await ask("POST", "/auth/magic-link/consume", { token: button.value });
  loggedIn = true;
  await addPasskey(""); // the node names it after the device
  location.replace("/sign");
}

button.addEventListener("click", () => run(button, join));
