// The cluster's page: a live drawing of the federation, and five steps that a visitor may take in any order.
import { keepLooking, setup } from "./cluster.js";
import { find } from "./dom.js";
import { setUpFaults } from "./faults.js";
import { setUpKey } from "./key.js";
import { setUpMap } from "./map.js";
import { setUpOnward } from "./onward.js";
import { setUpForging, setUpSigning } from "./signing.js";

find(".shop").textContent = setup.shop;
setUpMap();
setUpSigning();
setUpForging();
setUpFaults();
setUpKey();
setUpOnward();
find("#steps").inert = false;
keepLooking();
