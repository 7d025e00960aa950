// The signer and the portal, by the keyboard alone. The journeys share one browser.
import "./signer.mjs";
import "./shop.mjs";
import "./secret.mjs";
import "./team.mjs";
import "./move.mjs";
import "./checklist.mjs";
import "./urgent.mjs";
import "./meaning.mjs";
