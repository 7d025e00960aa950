// The journeys of the demo share one cluster and one browser.
import "./examples.mjs";
import "./federation.mjs";
