// The page on which a person accepts a platform's link code.
import { define, leave } from "./actions.js";
import { ask, element } from "./common.js";

/** @param {{shared: boolean, summary: boolean}} consent */
async function accept(consent) {
  const { code, next } = element("#offer").dataset;
  await ask("POST", "/links/accept", { code, ...consent });
  await leave(next || "/account#linked");
}

define({
  "accept-summary": () => accept({ shared: true, summary: true }),
  "accept-exact": () => accept({ shared: true, summary: false }),
  "accept-unshared": () => accept({ shared: false, summary: true }),
});
