// The overview, where people sign statements again and are reminded of codes that are missing.
import "./early.js";
import "./pending.js";
