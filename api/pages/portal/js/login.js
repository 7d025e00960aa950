// The page to log in. Without this script its form mails links all the same.
import { element, hasPasskeys, objectWithPasskey, Refusal, run, usePasskey } from "./common.js";

const section = element("#passkey");
section.hidden = !hasPasskeys;
const button = element("button", HTMLButtonElement, section);
const objection = element("#objection");
button.addEventListener("click", () => run(button, async () => {
  await usePasskey().catch((error) => {
    objection.hidden = !(error instanceof Refusal && error.status === 403); // the passkey was reported as lost
    throw error;
  });
  location.assign("/login"); // which leads on
}));

const objectButton = element("button", HTMLButtonElement, objection);
objectButton.addEventListener("click", () => run(objectButton, async () => {
  await objectWithPasskey();
  objection.hidden = true;
  button.focus();
  return objectButton.dataset.done;
}));
