// The page on which a person accepts a platform's link code.
import { define, leave } from "./actions.js";
import { ask } from "./common.js";

define({
  async "accept-link"(code, data, form) {
    await ask("POST", "/links/accept", { code, shared: data.has("shared") });
    await leave(form.dataset.next || "/account#linked");
  },
});
