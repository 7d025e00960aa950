// Lets a phone share files to the look-up page. The service worker in receiver.js takes them, so they
// stay on the device.
import { element, find, say } from "./dom.js";

const SCOPE = "/shared"; // the worker sees no other request to this node

/** @param {ServiceWorkerRegistration} registration @returns {Promise<ServiceWorker>} */
function activeWorker({ active, waiting, installing }) {
  return new Promise((resolve) => {
    const worker = active ?? waiting ?? installing;
    const check = () => worker?.state === "activated" && resolve(worker);
    worker?.addEventListener("statechange", check);
    check();
  });
}

/**
 * offer links the manifest, which makes the page a target for sharing. It waits for the worker, because
 * a browser without one would upload the files.
 */
async function offer() {
  await activeWorker(await navigator.serviceWorker.register("/js/receiver.js", { scope: SCOPE }));
  document.head.append(Object.assign(element("link", ""), { rel: "manifest", href: "/static/manifest.json" }));
  // Otherwise a browser that is short of space may remove the worker of the installed app.
  addEventListener("appinstalled", () => navigator.storage.persist());
}

/** collect asks the worker what it holds under a ticket. @param {string} ticket @returns {Promise<File[] | string>} */
async function collect(ticket) {
  const worker = (await navigator.serviceWorker?.getRegistration(SCOPE))?.active;
  if (!worker) return [];
  const { port1, port2 } = new MessageChannel();
  worker.postMessage(ticket, [port2]);
  return new Promise((resolve) => {
    port1.onmessage = ({ data }) => resolve(data);
  });
}

/**
 * onShared passes on the files or the text with which another app has opened this page.
 * @param {(files: File[]) => void} takeFiles @param {(text: string) => void} takeText
 */
export async function onShared(takeFiles, takeText) {
  // Private windows and pages without HTTPS have no service workers, and cannot be installed either.
  offer().catch(() => {});
  const ticket = new URLSearchParams(location.hash.slice(1)).get("shared");
  if (!ticket) return;
  history.replaceState(null, "", "/");
  const shared = await collect(ticket);
  if (typeof shared === "string") takeText(shared);
  else if (shared.length > 0) takeFiles(shared);
  else find("#results").prepend(element("p", "caution", ...say("js.shared.lost")));
}
