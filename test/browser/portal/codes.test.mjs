// The codes of pictures and recordings, in the portal. The journeys share one browser.
import "./copies.mjs";
import "./video.mjs";
import "./signers.mjs";
import "./detail.mjs";
import "./forwarded.mjs";
import "./wrongcodes.mjs";
