// @ts-check
import { ask } from "./dialogs.js";
import { element, fill } from "./elements.js";
import { say } from "./phrases.js";
import { coloured } from "./yaml.js";

/** An editor for stack files and other texts on the machines. */
export class Editor {
  /** The file in the editor, with its content on the machine. @type {{machine: string, path: string, text: string} | undefined} */
  #file;
  /** The content that is on its way to the machine. */
  #saving = "";
  /** @type {string[]} */
  #message = [];

  /** @param {import("./connection.js").Connection} connection */
  constructor(connection) {
    this.connection = connection;
    this.machine = element("select");
    this.path = element("input", { value: "stack.yml", spellcheck: false });
    this.openButton = element("button");
    this.saveButton = element("button", { type: "button", className: "next", onclick: () => this.#save() });
    this.status = element("span", { role: "status" });
    this.numbers = element("pre", { className: "numbers", "aria-hidden": true });
    // The area's own letters are transparent, above these.
    this.letters = element("pre", { className: "letters", "aria-hidden": true });
    this.area = element("textarea", {
      spellcheck: false, wrap: "off", autocapitalize: "off", oninput: () => this.#edited(), onkeydown: (/** @type {KeyboardEvent} */ event) => this.#key(event),
      onscroll: () => this.#scroll(),
    });
    const submit = (/** @type {Event} */ event) => {
      event.preventDefault();
      this.open(this.machine.value, this.path.value.trim());
    };
    this.node = element("div", { id: "editor", hidden: true, onpointerenter: () => this.refresh() },
      element("form", { onsubmit: submit }, this.machine, this.path, this.openButton, this.saveButton, this.status),
      element("div", {}, this.numbers, element("div", {}, this.letters, this.area)));
    connection.on("file", (/** @type {{machine: string, path: string, text?: string, error?: string}} */ answer) => this.#receive(answer));
    addEventListener("beforeunload", (event) => this.#isChanged && event.preventDefault());
  }

  get hasFile() {
    return Boolean(this.#file);
  }

  get #isChanged() {
    return Boolean(this.#file) && this.area.value !== this.#file.text;
  }

  /** @param {string[]} [machines] */
  draw(machines) {
    if (machines && this.machine.length !== machines.length) fill(this.machine, machines.map((name) => element("option", {}, name)));
    for (const [node, phrase] of [[this.machine, "none"], [this.path, "file"], [this.area, "editor"]]) node.setAttribute("aria-label", say(phrase));
    this.openButton.textContent = say("open");
    this.saveButton.textContent = say("save");
    this.saveButton.disabled = this.area.disabled = !this.#file;
    const [phrase, value] = this.#message;
    this.status.textContent = phrase ? say(phrase, value) : "";
    this.status.className = phrase === "fileError" ? "error" : "";
  }

  /**
   * @param {string} machine
   * @param {string} path
   */
  open(machine, path) {
    const read = () => {
      [this.machine.value, this.path.value] = [machine, path];
      this.#file = undefined;
      this.connection.send({ type: "file", machine, path });
    };
    if (this.#isChanged) ask(say("open"), say("losesEdits", this.#file.path), read);
    else read();
  }

  /** Reads the file again, which a command may have changed. */
  refresh() {
    if (this.#file && !this.#isChanged) this.connection.send({ type: "file", machine: this.#file.machine, path: this.#file.path });
  }

  #save() {
    if (!this.#file) return;
    this.#saving = this.area.value;
    const text = this.#saving.endsWith("\n") ? this.#saving : `${this.#saving}\n`;
    this.connection.send({ type: "file", machine: this.#file.machine, path: this.#file.path, text });
  }

  /** @param {{machine: string, path: string, text?: string, error?: string}} answer */
  #receive({ machine, path, text, error }) {
    if (error) {
      this.#message = ["fileError", error];
    } else if (text == null) {
      if (this.#file?.path === path) this.#file.text = this.#saving;
      this.#message = ["saved", `${machine}:${path}`];
    } else if (!this.#file || (!this.#isChanged && text !== this.#file.text)) {
      // The area has its own line ends.
      this.area.value = text;
      this.#file = { machine, path, text: this.area.value };
      this.#edited();
    }
    this.draw();
  }

  #scroll() {
    this.numbers.scrollTop = this.area.scrollTop;
    this.letters.style.translate = `${-this.area.scrollLeft}px ${-this.area.scrollTop}px`;
  }

  #edited() {
    this.numbers.textContent = Array.from(this.area.value.split("\n"), (_, index) => index + 1).join("\n") + "\n\n";
    fill(this.letters, /\.ya?ml$/i.test(this.#file.path) ? coloured(this.area.value) : this.area.value, "\n\n");
    this.#scroll();
    this.#message = this.#isChanged ? ["unsaved", this.#file.path] : [];
    this.draw();
  }

  /**
   * Indents with spaces, as YAML needs it. Shift+Tab leaves the editor.
   *
   * @param {KeyboardEvent} event
   */
  #key(event) {
    const line = this.area.value.slice(0, this.area.selectionStart).split("\n").at(-1);
    const typed = event.key === "Tab" && !event.shiftKey ? "  " : event.key === "Enter" ? `\n${line.match(/^ */)[0]}${line.endsWith(":") ? "  " : ""}` : "";
    if ((event.ctrlKey || event.metaKey) && event.key === "s") this.#save();
    // Unlike a change of the value, this can be undone.
    else if (typed) document.execCommand("insertText", false, typed);
    else return;
    event.preventDefault();
  }
}
