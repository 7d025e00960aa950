// Finishes a log-in that this browser has asked for, so that the person need not press the button.

const form = /** @type {HTMLFormElement} */ (document.querySelector("main form"));

/** A page that is loaded in the background must not use the link up. */
function finishIfVisible() {
  if (document.hidden) return;
  document.removeEventListener("visibilitychange", finishIfVisible);
  // A press during the request would send the link again, and be told that it has been used.
  for (const button of form.querySelectorAll("button")) button.disabled = true;
  form.submit();
}

document.addEventListener("visibilitychange", finishIfVisible);
finishIfVisible();
