// Step 5: the ways to the nodes' own pages, and the mailbox.
import { setup, state, watch } from "./cluster.js";
import { element, find, folded, link } from "./dom.js";
import { Step } from "./step.js";

/** @param {import("./cluster.js").Mail} mail */
function letter(mail) {
  return element(
    "li",
    "",
    element("p", "", element("b", "", mail.subject), element("small", "", `To ${mail.to}`)),
    mail.link ? link(mail.link, "Open the link", "button") : "",
    folded("Read the email", element("pre", "", mail.text)),
  );
}

/** Sets up step 5. */
export function setUpOnward() {
  find("#portal").setAttribute("href", setup.portal);
  find("#log-in").setAttribute("href", setup.logIn);
  if (setup.history) {
    find("#history").setAttribute("href", setup.history);
  } else {
    find("#history small").textContent = "Sharing a history needs a cluster of at least two nodes.";
  }
  const mails = find("#mails");
  let newest = 0;
  watch(() => {
    // The last node is not the newsroom's home, so its answers have crossed the federation.
    const reader = state.nodes.findLast((node) => node.status === "running") ?? state.nodes[0];
    find("#examples").setAttribute("href", `${reader.url}/`);
    const arrived = state.mails ?? [];
    for (const mail of arrived.filter(({ number }) => number > newest)) {
      mails.prepend(letter(mail));
      newest = mail.number;
    }
    while (mails.children.length > arrived.length) mails.lastElementChild?.remove();
    find("#no-mail").hidden = arrived.length > 0;
  });
  const mir = setup.program;
  new Step("onward").showCommands(`${mir} lookup ${setup.dir}/examples/2-forwarded-fake.jpg`, `${mir} cluster mail`);
}
