// Puts a badge on each image and video with data-mir-badge about which something is asserted.
// The manual: /manual/guides/show-the-badge.
// It is a classic script for other people's pages. It sets no markup and no style attribute, so their policies allow it.
(() => {
  /** @typedef {{text: string, name?: boolean, domain?: string}[]} Sentence */
  /**
   * @typedef {{says: Sentence, since: string, standing: string, context: string, ended: Sentence,
   *   reason?: Sentence}} Statement
   */
  /**
   * @typedef {{state: string, colour: string, icon: string, headline: Sentence, cautions: Sentence[], caveat: string,
   *   bylines: Sentence[], others?: string, statements: Statement[],
   *   additions?: {says: Sentence, cautions: Sentence[]}[]}} Reading
   */
  /** @typedef {{source: string, host?: HTMLElement}} Badge */
  /** @typedef {{media: HTMLElement, badge: Badge, hash: string, note: string}} Wanted note is the key of how the hash was found */

  const script = document.currentScript ?? document.querySelector("script[src*='/mir-badge-overlay.js']");
  if (!(script instanceof HTMLScriptElement) || customElements.get("mir-badge")) return;
  customElements.define("mir-badge", class extends HTMLElement {});
  const node = new URL(script.src).origin;
  const languages = script.dataset.mirLang || navigator.languages.join(",");
  const BATCH = 100, MARGIN = 8, CONTROLS = 64; // hashes; pixels; pixels that a video's controls take

  const sheet = new CSSStyleSheet();
  sheet.replaceSync(`
:host { all: initial !important; position: absolute !important; width: 1px !important; height: 0 !important }
.badge { position: absolute; display: flex; flex-direction: column; align-items: center; justify-content: center;
  font: 700 10px/1.1 system-ui, sans-serif; padding: 0; border: 2px solid #fff; border-radius: 50%;
  background: var(--tone); color: #fff; box-shadow: 0 1px 6px #0008; cursor: pointer }
.badge[hidden] { display: none }
.disagree { border-radius: 18% }
.doubt { border-style: dashed }
.badge:is(:hover, :focus-visible) { opacity: 1 !important }
.badge:focus-visible { outline: 3px solid #000; box-shadow: 0 0 0 6px #fff }
svg { width: 50%; fill: none; stroke: currentColor; stroke-width: 2; stroke-linecap: round; stroke-linejoin: round }
dialog { color-scheme: light dark; box-sizing: border-box; width: min(440px, 100% - 24px); padding: 20px 24px; border: 1px solid #888;
  border-top: 6px solid var(--tone); border-radius: 12px; font: 15px/1.5 system-ui, sans-serif; overflow-wrap: anywhere }
dialog[dir=rtl] { quotes: "\\ab" "\\bb" }
::backdrop { background: #0008 }
h2 { margin: 0; outline: 0; font: 22px/1.25 Charter, Georgia, serif }
code { font: .85em ui-monospace, Menlo, Consolas, monospace }
code b { display: inline-block; font-size: 1.1em }
h2 code { font-size: .6em }
h2 code b { padding: 0 .25em; border-radius: .25em; background: #8883; font-size: 1.5em }
p { margin: 12px 0 0; overflow: clip }
small, .said > :is(q[dir], b, span) { display: block }
.said { padding-inline-start: 12px; border-inline-start: 3px solid #8888 }
.caution { padding: 8px 12px; border-radius: 8px; background: #fff1d0; color: #3d2a00 }
.end { display: flex; justify-content: space-between; align-items: center; gap: 16px; margin-top: 16px }
.end button { flex: none; padding: 8px 16px; border: 1px solid #888; border-radius: 8px; background: none; font: inherit }`);

  /** @type {Map<HTMLElement, Badge>} */
  const badges = new Map();
  /** @type {Map<string, Promise<{results: Record<string, Reading>, words: Record<string, string>} | void>>} */
  const answers = new Map();
  const misplaced = new WeakSet();

  /** @param {...unknown} why */
  const warn = (...why) => console.warn("MIR badge:", ...why);

  /**
   * @template {keyof HTMLElementTagNameMap} T
   * @param {T} tag @param {Partial<HTMLElementTagNameMap[T]>} properties @param {...(Node | string)} children
   */
  function element(tag, properties, ...children) {
    const made = Object.assign(document.createElement(tag), properties);
    made.append(...children);
    return made;
  }

  /** The registrable part of a domain stands out. @param {Sentence} parts */
  const sentence = (parts) => parts.map(({ text, name, domain }) => {
    if (domain) return element("code", { translate: false, dir: "ltr" }, text.slice(0, -domain.length), element("b", {}, domain));
    return name ? element("q", {}, element("bdi", {}, text)) : text;
  });

  /** @param {Reading} reading @param {string} hash @param {Record<string, string>} words @param {string} note */
  function build(reading, hash, words, note) {
    const additions = reading.additions ?? [];
    /** @param {Sentence} text */
    const caution = (text) => element("p", { className: "caution" }, ...sentence(text));
    const spoken = [reading.headline, ...reading.cautions, ...additions.map((added) => added.says)];
    const ariaLabel = `MIR: ${spoken.map((s) => s.map((p) => p.text).join("")).join(". ")}`;
    const shared = { ariaLabel, lang: words["language"], dir: words["direction"] ?? "ltr" };
    /** @param {string} label @param {string} [tag] of the page's language */
    const link = (label, tag) =>
      element("a", { href: `${node}/a/${hash}${tag ? `?lang=${tag}` : ""}`, target: "_blank", rel: "noreferrer" }, label);
    const notice = words["language.model"];
    const dialog = element("dialog", shared,
      element("h2", { tabIndex: -1, autofocus: true }, ...sentence(reading.headline)),
      ...reading.cautions.map(caution),
      ...additions.flatMap((added) => [element("p", {}, element("b", {}, ...sentence(added.says))), ...added.cautions.map(caution)]),
      ...reading.bylines.map((byline) => element("p", {}, ...sentence(byline))),
      element("p", {}, reading.caveat, " ", reading.others ?? ""),
      ...reading.statements.map((s) => element("p", { className: "said" },
        s.ended.length ? element("b", {}, ...sentence(s.ended)) : "",
        ...sentence(s.says),
        s.context ? element("q", { dir: "auto" }, s.context) : "",
        s.reason ? element("span", {}, ...sentence(s.reason)) : "",
        element("small", {}, `${s.since} · ${s.standing}`))),
      element("p", {}, element("small", {}, words[note])),
      notice ? element("p", {}, element("small", {}, notice, " ", link(words["language.english"], "en"))) : "",
      element("div", { className: "end" },
        link(words["badge.more"], words["lang"]),
        element("button", { onclick: () => dialog.close() }, words["badge.close"])));
    const [icon, path] = ["svg", "path"].map((tag) => document.createElementNS("http://www.w3.org/2000/svg", tag));
    icon.setAttribute("viewBox", "0 0 24 24");
    icon.appendChild(path).setAttribute("d", reading.icon);
    const button = element("button", {
      ...shared, title: ariaLabel, ariaHasPopup: "dialog", hidden: true, onclick: () => dialog.showModal(),
      className: `badge ${reading.state} ${reading.cautions.length ? "doubt" : ""}`,
    }, icon, "MIR");
    const host = document.createElement("mir-badge"), shadow = host.attachShadow({ mode: "open" });
    host.style.setProperty("--tone", reading.colour);
    host.onclick = (event) => event.stopPropagation(); // galleries open what is clicked
    shadow.adoptedStyleSheets = [sheet];
    shadow.append(button, dialog);
    return host;
  }

  /**
   * insert puts a badge behind its picture, where the keyboard expects it. If the page's styles then move something, as
   * "img + figcaption" would, it goes to the end of the page.
   * @param {HTMLElement} media @param {HTMLElement} host
   */
  function insert(media, host) {
    const outer = media.closest("a, button, label") ?? media.closest("picture") ?? media;
    const near = [media, outer.nextElementSibling, outer.parentElement, outer.parentElement?.lastElementChild];
    const layout = () => JSON.stringify(near.map((e) => e?.getBoundingClientRect()));
    const before = layout();
    outer.after(host);
    if (layout() !== before) document.documentElement.append(host);
  }

  /** @param {string | undefined} text @param {number} usual @param {number} least @param {number} most */
  function number(text, usual, least, most) {
    const n = parseFloat(text ?? "");
    return Number.isNaN(n) ? usual : Math.min(most, Math.max(least, n));
  }

  /** place moves each badge to its corner. It measures all before it moves one, so the page is laid out once. */
  function place() {
    const moves = [...badges].map(([media, { host }]) => {
      const button = host?.shadowRoot?.querySelector("button");
      if (!host || !button) return null;
      const box = visiblePart(media), from = host.getBoundingClientRect(), scale = from.width || 1;
      const { mirPosition = "", mirSize, mirOpacity } = media.dataset, size = number(mirSize, 48, 24, 256);
      const below = media instanceof HTMLVideoElement && media.controls ? CONTROLS : 0;
      const x = mirPosition.endsWith("left") ? box.left + MARGIN : box.right - MARGIN - size;
      const y = mirPosition.startsWith("top") ? box.top + MARGIN : Math.max(box.top, box.bottom - MARGIN - size - below);
      const hidden = box.width < size || box.height < size ||
        media.checkVisibility?.({ opacityProperty: true, visibilityProperty: true }) === false;
      // At its picture's height, so that what covers the picture covers the badge.
      let zIndex = "auto";
      for (let e = /** @type {Element | null} */ (media); e && !e.contains(host); e = e.parentElement) {
        if (getComputedStyle(e).zIndex !== "auto") zIndex = getComputedStyle(e).zIndex;
      }
      const style = {
        left: 0, transformOrigin: "0 0", transform: `scale(${1 / scale}) translate(${x - from.left}px, ${y - from.top}px)`,
        zIndex, width: `${size}px`, height: `${size}px`,
        fontSize: `${size / 4.5}px`, opacity: number(mirOpacity, 0.9, 0, 1),
      };
      return () => Object.assign(Object.assign(button, { hidden }).style, style);
    });
    for (const move of moves) move?.();
  }

  /** visiblePart gives what is painted of a picture, and not cut off as in a teaser or a carousel. @param {HTMLElement} media */
  function visiblePart(media) {
    let { left, right, top, bottom, width, height } = media.getBoundingClientRect();
    if (media instanceof HTMLImageElement && media.naturalHeight && getComputedStyle(media).objectFit === "contain") {
      const ratio = media.naturalWidth / media.naturalHeight;
      const x = Math.max(0, width - height * ratio) / 2, y = Math.max(0, height - width / ratio) / 2;
      left += x, right -= x, top += y, bottom -= y;
    }
    for (let outer = media.parentElement; outer && outer !== document.body; outer = outer.parentElement) {
      const { overflow, display } = getComputedStyle(outer), box = outer.getBoundingClientRect();
      if (overflow === "visible" || display === "inline") continue;
      left = Math.max(left, box.left), right = Math.min(right, box.right);
      top = Math.max(top, box.top), bottom = Math.min(bottom, box.bottom);
    }
    return new DOMRect(left, top, right - left, bottom - top);
  }

  /** checkOptions names those that are not taken as they are. @param {HTMLElement} media */
  function checkOptions(media) {
    const { mirPosition = "bottom-right", mirSize = "48", mirOpacity = "1" } = media.dataset;
    if (!/^(top|bottom)-(left|right)$/.test(mirPosition)) warn("data-mir-position must be a corner, such as top-left", media);
    if (number(mirSize, 0, 24, 256) !== parseFloat(mirSize)) warn("data-mir-size must be between 24 and 256", media);
    if (number(mirOpacity, 0, 0, 1) !== parseFloat(mirOpacity)) warn("data-mir-opacity must be between 0 and 1", media);
  }

  /** sourceOf gives the hash that an element names, or else its image's address. @param {HTMLElement} media */
  const sourceOf = (media) => media.dataset.mirBadge?.trim().toLowerCase().replace(/^sha256:/, "") ||
    (media instanceof HTMLImageElement && media.complete ? media.currentSrc : "");

  /** @param {HTMLElement} media @param {string} source */
  async function hashOf(media, source) {
    if (/^[0-9a-f]{64}$/.test(source)) return source;
    if (media.dataset.mirBadge?.trim() || media instanceof HTMLVideoElement) return warn("data-mir-badge needs the file's SHA-256", media);
    if (!source || source.startsWith("data:")) return; // it is still loading
    if (new URL(source).origin !== location.origin) return warn(`${source} is on another origin, so data-mir-badge needs its SHA-256`, media);
    const [mir, image] = await Promise.all([import(`${node}/js/mir.js`), fetch(source, { mode: "same-origin", cache: "force-cache" })]);
    if (!image.ok) return warn(`fetching ${source} to hash it failed with status ${image.status}`, media);
    return /** @type {typeof import("./mir.js")} */ (mir).hashFile(await image.blob());
  }

  /** @param {string[]} hashes */
  async function ask(hashes) {
    const request = { method: "POST", body: JSON.stringify({ hashes }), referrer: "" }; // as plain text it needs no preflight
    const answer = await fetch(`${node}/assertions/states?lang=${encodeURIComponent(languages)}`, { ...request, credentials: "omit" });
    if (!answer.ok) throw new Error(await answer.text());
    return answer.json();
  }

  async function scan() {
    const marked = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(":is(img, video)[data-mir-badge]"));
    for (const [media, { source, host }] of badges) {
      if (media.isConnected && "mirBadge" in media.dataset && sourceOf(media) === source) continue;
      host?.remove();
      sizes.unobserve(media);
      badges.delete(media);
    }
    place();
    for (const wrong of document.querySelectorAll("[data-mir-badge]:not(img, video)")) {
      if (!misplaced.has(wrong)) warn("put data-mir-badge on an <img> or a <video>, also inside <picture>", wrong);
      misplaced.add(wrong);
    }
    const added = await Promise.all([...marked].filter((media) => !badges.has(media)).map(async (media) => {
      /** @type {Badge} */
      const badge = { source: sourceOf(media) };
      badges.set(media, badge);
      checkOptions(media);
      const hash = (await hashOf(media, badge.source).catch(warn)) || "";
      return { media, badge, hash, note: hash === badge.source ? "badge.named" : "badge.hashed" };
    }));
    // A responsive image usually shows a resized file, whereas the publisher signed the one in src.
    const unmatched = (await show(added)).filter(({ media, badge }) => isResponsive(media) && badge.source);
    const originals = await Promise.all(unmatched.map(async (wanted) => {
      const original = originalOf(wanted);
      if (!original) return wanted;
      return { ...wanted, hash: (await hashOf(wanted.media, original).catch(warn)) || "", note: "badge.original" };
    }));
    for (const { media, badge } of await show(originals)) {
      warn(`no record was found for ${badge.source}, which the browser chose from srcset or <picture>, or for src.`,
        "Resizing changes a file's hash, so put the signed file in src, or its SHA-256 in data-mir-badge.", media);
    }
  }

  /** isResponsive reports whether the browser chooses the file that is hashed. @param {HTMLElement} media */
  const isResponsive = (media) => media instanceof HTMLImageElement && !media.dataset.mirBadge?.trim() &&
    Boolean(media.srcset || media.closest("picture"));

  /** originalOf gives the address in src if the browser shows another file, or "". @param {Wanted} wanted */
  function originalOf({ media, badge }) {
    const { src } = /** @type {HTMLImageElement} */ (media);
    return isResponsive(media) && src !== badge.source ? src : "";
  }

  /** show looks files up and inserts their badges. It gives those that have no record. @param {Wanted[]} all */
  async function show(all) {
    const unasked = [...new Set(all.map((a) => a.hash))].filter((hash) => hash && !answers.has(hash));
    while (unasked.length > 0) {
      const hashes = unasked.splice(0, BATCH), answer = ask(hashes).catch(warn);
      for (const hash of hashes) answers.set(hash, answer);
    }
    const missed = [];
    for (const wanted of all) {
      const { media, badge, hash, note } = wanted, answer = await answers.get(hash);
      if (badges.get(media) !== badge || (hash && !answer)) continue;
      const state = answer?.results[hash].state;
      if (!answer || state === "none" || (state === "unknown" && note === "badge.hashed" && originalOf(wanted))) {
        missed.push(wanted);
        continue;
      }
      insert(media, (badge.host = build(answer.results[hash], hash, answer.words, note)));
      sizes.observe(media);
    }
    return missed;
  }

  let due = 0;
  const soon = () => (due ||= requestAnimationFrame(() => ((due = 0), scan())));
  const sizes = new ResizeObserver(soon);

  function start() {
    new MutationObserver(soon).observe(document, { subtree: true, childList: true, attributes: true });
    for (const type of ["load", "scroll", "transitionend", "animationend"]) document.addEventListener(type, soon, true);
    sizes.observe(document.documentElement);
  }
  // Images that are hashed here must have loaded, so that one request asks for all.
  const parsed = () => document.readyState !== "complete" && document.querySelector("img[data-mir-badge='']")
    ? addEventListener("load", start) : start();
  document.readyState === "loading" ? document.addEventListener("DOMContentLoaded", parsed) : parsed();
})();
