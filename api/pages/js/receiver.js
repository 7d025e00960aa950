// The service worker behind the share target. It answers the browser's POST itself, so that shared files
// and claims never reach the network, and keeps them in memory until the look-up page collects them.

/** @typedef {Event & {request: Request, respondWith(r: Promise<Response>): void, waitUntil(p: Promise<unknown>): void}} Fetch */

const KEEP = 60_000; // milliseconds for which files wait for the page

/** @type {Map<string, File[] | string>} files or a text, by ticket */
const held = new Map();

/** receive gives the address of the page that continues with what was shared. @param {Fetch} event */
async function receive(event) {
  const form = await event.request.formData();
  const files = form.getAll("files").flatMap((file) => (file instanceof File && file.name ? [file] : []));
  const text = [form.get("text"), form.get("url")].filter((part) => typeof part === "string").join(" ");
  const ticket = crypto.randomUUID();
  held.set(ticket, files.length > 0 ? files : text.trim());
  event.waitUntil(new Promise((resolve) => setTimeout(resolve, KEEP)).then(() => held.delete(ticket)));
  return `/#shared=${ticket}`;
}

addEventListener("fetch", (untyped) => {
  const event = /** @type {Fetch} */ (untyped);
  // Every request gets an answer here, even a broken one, because the browser would send any other on.
  const next = event.request.method === "POST" ? receive(event).catch(() => "/#shared=lost") : Promise.resolve("/");
  event.respondWith(next.then((address) => Response.redirect(address, 303)));
});

addEventListener("message", ({ data: ticket, ports: [page] }) => {
  page.postMessage(held.get(ticket) ?? []);
  held.delete(ticket);
});
