// Prints the node that answers if two are out of date and one never answers, for reader_test.go.
import { Nodes } from "../../api/pages/js/nearby.js";

globalThis.fetch = (url) => (String(url).includes("frozen") ? new Promise(() => {}) : Promise.resolve(new Response()));
const nodes = new Nodes("https://a.test,https://frozen.test,https://b.test", 100);
const { node } = await nodes.ask(async () => ({ value: null, coverage: { state: "stale", logs: 3 } }));
console.log(node);
