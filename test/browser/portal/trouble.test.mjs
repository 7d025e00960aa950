// Disputes, thefts, losses and departures, in the portal. The journeys share one browser.
import "./attention.mjs";
import "./handover.mjs";
import "./theftdate.mjs";
import "./departure.mjs";
import "./lostkey.mjs";
import "./lostpasskey.mjs";
import "./unpublished.mjs";
