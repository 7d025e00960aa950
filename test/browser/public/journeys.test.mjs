// The pages that need no account. The journeys share one browser and the records. The last one kills nodes.
import "./lookup.mjs";
import "./search.mjs";
import "./copies.mjs";
import "./frames.mjs";
import "./share.mjs";
import "./badge.mjs";
import "./proof.mjs";
import "./complete.mjs";
import "./identity.mjs";
import "./directory.mjs";
import "./claims.mjs";
import "./moving.mjs";
import "./glance.mjs";
import "./module.mjs";
import "./status.mjs";
