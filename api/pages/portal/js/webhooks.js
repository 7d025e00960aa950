// The page of webhooks: sending a test event, and saying whether it has arrived.
import { define, refresh } from "./actions.js";
import { ask, element, text } from "./common.js";

/**
 * @typedef {object} Webhook
 * @property {string} id
 * @property {string} url
 * @property {string} cursor
 * @property {number} failures
 * @property {string} [lastError]
 * @property {string} [nextTry]
 * @property {string} [disabledAt]
 * @property {{id: string, status: number}[]} [passedOver]
 */

/** @typedef {{state: "arrived" | "failed" | "waiting", message: string}} Outcome */

/**
 * The seconds before each check. Together they outlast the 15 seconds that a receiver has, and they are few because
 * each check is a row of the access log.
 */
const PAUSES = [0.25, 0.75, 1, 2, 4, 4, 4, 4];

/** @returns {Promise<Webhook[]>} */
const listWebhooks = async () => (await ask("GET", "/webhooks")).webhooks ?? [];

/**
 * Returns what has become of an event at one webhook.
 * @param {string} event its ID
 * @param {Webhook} before the webhook just before the event was sent
 * @param {Webhook} now
 * @returns {Outcome}
 */
function outcomeOf(event, before, now) {
  const refusal = now.passedOver?.find(({ id }) => id === event);
  if (refusal) return { state: "failed", message: text("do.hooks.refused", now.url, refusal.status) };
  if (BigInt(now.cursor) >= BigInt(event)) return { state: "arrived", message: text("do.hooks.arrived", now.url) };
  const wasTried = now.failures !== before.failures || now.nextTry !== before.nextTry;
  if (wasTried && now.failures > 0) {
    return { state: "failed", message: text("do.hooks.failed", now.url, now.lastError) };
  }
  return { state: "waiting", message: text("do.hooks.late", now.url) };
}

async function testWebhooks() {
  const enabled = (await listWebhooks()).filter((webhook) => !webhook.disabledAt);
  if (enabled.length === 0) throw new Error(text("do.hooks.none"));
  const event = await ask("POST", "/feed/test");
  element("#webhooks .message").textContent = text("do.hooks.waiting");

  /** @type {Outcome[]} */
  let outcomes = [];
  for (const seconds of PAUSES) {
    await new Promise((resolve) => setTimeout(resolve, seconds * 1000));
    const current = await listWebhooks();
    outcomes = enabled.map((before) => {
      const now = current.find(({ id }) => id === before.id) ?? before;
      return outcomeOf(event.id, before, now);
    });
    if (outcomes.every(({ state }) => state !== "waiting")) break;
  }
  const report = outcomes.map(({ message }) => message).join(" ");
  if (outcomes.every(({ state }) => state === "arrived")) return report;
  await refresh(); // the rows show the failures too
  throw new Error(report);
}

define({ "test-webhooks": testWebhooks });
