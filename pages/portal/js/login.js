// The page to log in. Without this script its form mails links all the same.
import { element, hasPasskeys, run, usePasskey } from "./common.js";

const section = element("#passkey");
section.hidden = !hasPasskeys;
const button = element("button", HTMLButtonElement, section);
button.addEventListener("click", () => run(button, async () => {
  await usePasskey();
  location.assign("/login"); // which leads on
}));
