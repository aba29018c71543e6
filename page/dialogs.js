import { element, fill } from "./elements.js";
import { say } from "./phrases.js";

const dialog = document.getElementById("dialog");

/** Shows a text with buttons. The first one has the focus, so that Enter never destroys anything. */
export function show(title, content, buttons = []) {
  const choices = [[say(buttons.length ? "cancel" : "close"), () => {}], ...buttons].map(([text, action, className = ""]) =>
    element("button", { className, onclick: () => { dialog.close(); action(); } }, text));
  fill(dialog, element("h2", { id: "question" }, title), content, element("menu", {}, choices));
  dialog.setAttribute("aria-labelledby", "question");
  if (!dialog.open) dialog.showModal();
  choices[0].focus();
}

/** Asks before an action, and says what it costs. */
export function ask(title, cost, action, destroys = true) {
  show(title, [element("p", {}, cost)], [[title, action, destroys ? "danger" : "next"]]);
}
