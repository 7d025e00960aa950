// The page of events: one from a form, or a list from a file.
import { element as make, reason } from "../../js/dom.js";
import { nameOf, onFiles, textOf } from "../../js/files.js";
import { define, refresh } from "./actions.js";
import { ask, download, element, issuer, nodeTime, Refusal, request, run, text } from "./common.js";
import { patiently, withProgress } from "./many.js";
import { membersOf } from "./portal.js";
import { readTable, timeReader } from "./table.js";

const MAX_MIB = 32, BATCH = 200;
const form = element("#list", HTMLFormElement);
/** @param {string} name */
const select = (name) => element(`[name=${name}]`, HTMLSelectElement, form);
const usualNames = { user: /^(external)?user(external)?(id)?$/, time: /^(time(stamp)?|occurredat)$/, type: /^(event|(event|claim)?type)$/ };

/** @type {ReturnType<typeof readTable> & {name: string}} */
let table;

/** Returns what makes an event of a row, by the columns that are chosen now. */
function eventReader() {
  const [user, time, type] = ["user", "time", "type"].map((name) => select(name).value), timeOf = timeReader(select("zone").value);
  const { names } = table, domain = names.findIndex((name) => /^domain$/i.test(name)), own = element("[data-domain]").dataset.domain;
  return (/** @type {string[]} */ cells) => {
    if (cells.length < names.findLastIndex(Boolean) + 1 || cells.slice(names.length).some(Boolean)) {
      throw new Error(text("do.row.cells"));
    }
    if (cells[domain] && cells[domain].toLowerCase() !== own) throw new Error(text("do.row.domain"));
    const id = cells[Number(user)];
    if (id.includes("\ufffd")) throw new Error(text("do.row.encoding"));
    if (/^['"=‘“„]|\p{Cf}|[^\S ]/u.test(id)) {
      throw new Error(text("do.row.id"));
    }
    return { userExternalId: id, eventType: cells[Number(type)] ?? type, occurredAt: timeOf(cells[Number(time)]) };
  };
}

function preview() {
  const { rows, name, open } = table, box = element("#preview");
  box.replaceChildren(make("p", "", text("do.list.rows", name, rows.length)));
  if (!form.checkValidity()) return;
  const eventOf = eventReader(), lines = [...new Set([...rows.slice(0, 2), ...rows.slice(-1)])].map(({ line, cells }) => {
    try {
      return text("do.list.line", line, Object.values(eventOf(cells)).join("  "));
    } catch (error) {
      return text("do.list.line", line, reason(error));
    }
  });
  box.append(make("pre", "", lines.join("\n")));
  if (open) box.append(make("p", "caution", text("do.list.open")));
}

/** @param {File[]} files */
async function open([file, ...more]) {
  form.hidden = true;
  element("#refused").replaceChildren();
  if (!file || more.length > 0 || file.size > MAX_MIB << 20) {
    throw new Error(text("do.list.large", MAX_MIB));
  }
  table = { ...readTable(await textOf(file)), name: nameOf(file) };
  for (const [field, usual] of Object.entries(usualNames)) {
    const options = table.names.map((name, i) => new Option(name, String(i)));
    const found = options.filter((option) => usual.test(option.text.toLowerCase().replace(/[ _-]/g, "")));
    select(field).replaceChildren(new Option(text("do.choose"), ""), ...options);
    if (found.length === 1) found[0].selected = true;
  }
  select("type").append(...[...element("#types", HTMLDataListElement).options].map(({ value }) => new Option(text("do.list.all", value), value)));
  form.hidden = false;
  preview();
}

async function sendList() {
  const eventOf = eventReader(), { rows } = table, seen = new Set(), counts = { made: 0, known: 0, refused: 0 };
  /** The lines that each reason is about. @type {Map<string, number[]>} */
  const reasons = new Map();
  /** @param {number} line @param {unknown} error */
  function refuse(line, error) {
    counts.refused++;
    if (!reasons.get(reason(error))?.push(line)) reasons.set(reason(error), [line]);
  }
  /** @param {import("./table.js").Row} row */
  function read({ line, cells }) {
    try {
      const event = eventOf(cells), key = JSON.stringify(event);
      if (seen.has(key)) throw new Error(text("do.row.twice"));
      seen.add(key);
      return [{ line, event }];
    } catch (error) {
      refuse(line, error);
      return [];
    }
  }
  /** Sends events, and leaves those in the list that the node cannot take yet. @param {ReturnType<typeof read>} waiting */
  async function send(waiting) {
    const answer = await request("POST", "/events?receipts=false", waiting.map(({ event }) => event)), sent = waiting.splice(0);
    let busy;
    for (const result of (await answer.json()).results) {
      if (result.status < 300) counts[result.duplicate ? "known" : "made"]++;
      else if (result.status !== 429 && result.status !== 503) refuse(sent[result.index].line, new Refusal(result.status, result));
      else waiting.push(sent[result.index]), (busy = new Refusal(result.status, result, answer.headers));
    }
    if (busy) throw Object.assign(busy, { progress: waiting.length < sent.length });
  }
  const summary = () => text("do.list.sent", counts.made, counts.known, counts.refused);
  const batches = Array.from({ length: Math.ceil(rows.length / BATCH) }, (_, i) => rows.slice(i * BATCH, (i + 1) * BATCH));
  await withProgress(batches, summary, async (batch) => {
    const waiting = batch.flatMap(read);
    if (waiting.length > 0) await patiently(() => send(waiting));
  }).finally(() => element("#refused").replaceChildren(...[...reasons].map(([why, lines]) => make("li", "", make("div", "", why,
    make("small", "", text("do.list.lines", lines.length, lines.slice(0, 50).join(", ") + (lines.length > 50 ? ", …" : ""))))))));
  form.hidden = counts.refused === 0;
  return summary();
}

define({
  "send-list": sendList,
  async "send-event"(_, __, one) {
    const { duplicate } = await ask("POST", "/events", membersOf(one));
    return text(duplicate ? "do.event.known" : "do.event.made");
  },
  async "check-key"() {
    await refresh();
    return text(document.querySelector("[data-repeat]") ? "do.missing" : "do.event.ready");
  },
  async "save-secret"() {
    const { domain, secret } = await ask("POST", `/issuers/${issuer}/events/subject-secret/export`);
    download(`${domain}-subject-secret.txt`, `${secret}\n`);
    return text("do.downloaded");
  },
});

onFiles((files) => run(element("button", undefined, form), () => open(files)));
form.addEventListener("change", preview);
const zones = new Set([Intl.DateTimeFormat().resolvedOptions().timeZone, "UTC", ...Intl.supportedValuesOf("timeZone")]);
select("zone").append(new Option(text("do.choose"), ""), ...[...zones].map((zone) => new Option(zone)));
element("[name=occurredAt]", HTMLInputElement).value = nodeTime().toLocaleString("sv").replace(" ", "T"); // yyyy-mm-dd hh:mm:ss
