// The page on which a person accepts a platform's link code.
import { define, leave } from "./actions.js";
import { ask } from "./common.js";

define({
  async "accept-link"(code) {
    await ask("POST", "/links/accept", { code });
    await leave("/account#linked");
  },
});
