// Makes sure that one press of a button has one effect. This file is a classic script and not a module, because it
// must run before the page shows its first button.

// Ignores the second click of a double click. By then the first click may have put another button under the
// pointer, such as "Share a summary" in the place of "Stop sharing", or the same button of the next row.
//
// The system counts the clicks, so the count survives the loading of a new page. Keyboards and screen readers never
// count beyond one.
addEventListener(
  "click",
  (event) => {
    const isOnControl = event.target instanceof Element && event.target.closest("button, .button, a, summary");
    if (event.detail < 2 || !isOnControl) return;
    event.preventDefault();
    event.stopImmediatePropagation();
  },
  { capture: true },
);

/** The button that was pressed last while the page's modules were loading. @type {HTMLButtonElement | undefined} */
let pressedEarly;

/** Holds back the press of a button that does nothing without those modules. @param {MouseEvent} event */
function holdPress(event) {
  const button = event.target instanceof Element ? event.target.closest("button") : null;
  if (!button || (button.type !== "button" && button.form?.method !== "dialog")) return;
  event.preventDefault();
  event.stopImmediatePropagation();
  pressedEarly = button;
}

// On a slow connection, a page shows its buttons well before its modules have run.
addEventListener("click", holdPress, { capture: true });
addEventListener("DOMContentLoaded", () => {
  removeEventListener("click", holdPress, { capture: true });
  pressedEarly?.click();
});
