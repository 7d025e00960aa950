// The signer and the portal, by the keyboard alone. The journeys share one browser.
import "./signer.mjs";
import "./shop.mjs";
import "./team.mjs";
import "./copies.mjs";
import "./video.mjs";
import "./signers.mjs";
import "./move.mjs";
import "./checklist.mjs";
import "./urgent.mjs";
import "./meaning.mjs";
import "./detail.mjs";
import "./forwarded.mjs";
import "./attention.mjs";
import "./handover.mjs";
import "./theftdate.mjs";
import "./wrongcodes.mjs";
import "./unpublished.mjs";
