// Private events on the page of events: saving one with its receipt.
import { define } from "./actions.js";
import { ask, download, text } from "./common.js";

define({
  async "save-event"(id) {
    download(`${id}.json`, `${JSON.stringify(await ask("GET", `/events/${id}`))}\n`);
    return text("do.downloaded");
  },
});
