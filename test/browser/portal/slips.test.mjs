// Ordinary slips in the portal, none of which may publish or repeat anything. The journeys share one browser.
import "./markers.mjs";
import "./slips.mjs";
import "./stale.mjs";
import "./again.mjs";
import "./held.mjs";
