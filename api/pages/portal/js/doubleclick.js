// Ignores the second click of a double click. By then the first click may have put another button under the
// pointer, such as "Share a summary" in the place of "Stop sharing", or the same button of the next row.
//
// The system counts the clicks, so the count survives the loading of a new page. This file is a classic script and
// not a module, because it must run before that page shows its first button. Keyboards and screen readers never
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
