import "./terminal/xterm.js";
import "./terminal/xterm-addon-fit.js";
import { Editor } from "./editor.js";
import { element, match } from "./elements.js";
import { textSize } from "./panes.js";
import { say } from "./phrases.js";

const report = 100_000;

/** Terminals on the machines. The server keeps them, so that they survive a reload. */
export class Terminals {
  #open = new Map();
  #names = [];
  /** The further terminals on the machines, which have a tab once they are open. */
  #seconds = [];
  #followed;
  #current;
  #showsAll = false;

  constructor(connection) {
    this.connection = connection;
    this.tabs = element("div", { role: "tablist", id: "tabs" });
    this.screens = element("div", { id: "screens" });
    this.editor = new Editor(connection);
    document.getElementById("terminals").append(this.tabs, element("div", { id: "desk" }, this.editor.node, this.screens));
    connection.on("output", (number, bytes) => this.#open.get([...this.#names, ...this.#seconds][number])?.write(bytes));
    connection.on("command", (name, text, interrupts) => this.run(name, text, interrupts));
    document.addEventListener("keydown", (event) => {
      if (!event.altKey || event.ctrlKey || !/^Digit[1-9]$/.test(event.code)) return;
      const name = this.#names[event.code.slice(5) - 1];
      if (name) this.show(name, true);
      event.preventDefault();
    });
  }

  has(name) {
    return this.#names.includes(name) || this.#seconds.includes(name);
  }

  label(name) {
    return name === "host" ? say("host") : name.replace("/2", " (2)");
  }

  draw(names = this.#names, seconds = this.#seconds) {
    [this.#names, this.#seconds] = [names, seconds];
    const isEditing = !this.editor.node.hidden;
    const tabs = names.flatMap((name) => (this.#open.has(`${name}/2`) ? [name, `${name}/2`] : [name]));
    const items = tabs.map((name) => [name, { name, isOn: name === this.#current, label: this.label(name) }]);
    // No machine has a space in its name.
    const tool = (id, isOn, label) => items.push([` ${id}`, { id, isOn, label: say(label) }]);
    if (seconds.length) tool("second", false, "secondTerminal");
    tool("edit", isEditing, "editor");
    if (names.length > 1) tool("all", this.#showsAll, this.#showsAll ? "one" : "all");
    const actions = { second: () => this.#showSecond(), edit: () => this.#toggleEditor(), all: () => this.toggleAll() };
    match(this.tabs, items,
      ({ name, id }) => element("button", name ? { role: "tab", onclick: () => this.show(name, true) } : { id, onclick: actions[id] }),
      (button, { name, id, isOn, label }) => {
        button.textContent = label;
        button.setAttribute(name ? "aria-selected" : "aria-pressed", isOn);
        if (id === "all") button.title = say("keys");
      });
    for (const [name, { screen }] of this.#open) screen.dataset.label = this.label(name);
    this.editor.draw(names.filter((name) => name !== "host"));
    if (!this.#current && names.length) this.show(names[0]);
  }

  /** The machine of the terminal in use. */
  get #machine() {
    return this.#current === "host" ? this.#names[0] : this.#current.replace("/2", "");
  }

  #showSecond() {
    this.show(`${this.#machine}/2`, true);
  }

  #toggleEditor() {
    if (this.editor.node.hidden) return this.edit();
    this.editor.node.hidden = true;
    this.draw();
  }

  /** Shows the editor with the terminal, with a file of the exercise unless it has one. */
  edit(machine, path) {
    const lesson = this.connection.values.get("lesson");
    if (path) this.editor.open(machine, path);
    else if (!this.editor.hasFile) this.editor.open(lesson?.file ? lesson.terminal : this.#machine, lesson?.file ?? this.editor.path.value);
    this.editor.node.hidden = false;
    this.draw();
  }

  /** Follows a change of the text size. */
  fit() {
    for (const { terminal, fit } of this.#open.values()) {
      terminal.options.fontSize = textSize() - 1;
      fit.fit();
    }
  }

  toggleAll() {
    this.#showsAll = !this.#showsAll;
    if (this.#showsAll) for (const name of this.#names) this.#openTerminal(name);
    this.show(this.#current);
  }

  /** Shows a terminal, which also receives the keys if `focus` is true. */
  show(name, focus = false) {
    if (!this.has(name)) return;
    this.#current = name;
    const terminal = this.#openTerminal(name);
    for (const [other, { screen }] of this.#open) {
      screen.hidden = !this.#showsAll && other !== name;
      screen.classList.toggle("current", other === name);
    }
    this.screens.classList.toggle("all", this.#showsAll);
    this.draw();
    if (focus) terminal.focus();
  }

  /** Types a command into a terminal, as its user would. */
  async run(name, text, interrupts = false) {
    // A command for one terminal may do harm in another.
    if (name && !this.has(name)) return;
    const place = name || this.#current;
    this.show(place, true);
    await this.#open.get(place).run(text, interrupts);
  }

  /** Gives the terminals of a trainer the size that they have for the student. */
  follow() {
    const isTrainer = this.connection.welcome.role === "trainer";
    const typing = this.connection.values.get("typing") ?? this.connection.values.get("lesson")?.terminal;
    if (isTrainer && typing !== this.#followed) this.show(this.#followed = typing);
    for (const [name, terminal] of this.#open) if (isTrainer) terminal.follow(this.connection.values.get(`size/${name}`) ?? [80, 24]);
  }

  /** Opens the terminals again after a lost connection. */
  reopen() {
    for (const terminal of this.#open.values()) terminal.reopen();
  }

  #openTerminal(name) {
    if (!this.#open.has(name)) this.#open.set(name, new Screen(name, this.connection, this.screens, () => this.show(name)));
    return this.#open.get(name);
  }
}

class Screen {
  #shown = 0;
  #hasOutput = Promise.withResolvers();

  constructor(name, connection, parent, select) {
    this.name = name;
    this.connection = connection;
    this.screen = element("div", { className: "screen", role: "tabpanel", "aria-label": name });
    this.screen.dataset.terminal = name;
    parent.append(this.screen);
    const style = getComputedStyle(document.documentElement);
    this.terminal = new Terminal({
      fontFamily: "ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace", fontSize: textSize() - 1, scrollback: 10000,
      // The default blue, which `docker build` uses, is hard to read on this background.
      theme: { background: style.getPropertyValue("--terminal").trim(), blue: "#729FCF" }, screenReaderMode: false,
    });
    const fit = (this.fit = new FitAddon.FitAddon());
    this.terminal.loadAddon(fit);
    this.terminal.open(this.screen);
    this.terminal.textarea.addEventListener("focus", select);
    this.terminal.onData((text) => this.type(text));
    this.terminal.onResize(({ cols, rows }) => this.#send({ type: "resize", columns: cols, rows }));
    this.terminal.onSelectionChange(() => {
      // Browsers allow this only after a key or click.
      if (this.terminal.hasSelection()) navigator.clipboard?.writeText(this.terminal.getSelection()).catch(() => {});
    });
    this.terminal.attachCustomKeyEventHandler((event) => {
      if (event.altKey && !event.ctrlKey && /^(Digit[1-9]|KeyL)$/.test(event.code)) return false;
      if (!event.ctrlKey || !event.shiftKey || event.code !== "KeyC") return true;
      // Otherwise the browser opens its developer tools.
      event.preventDefault();
      return false;
    });
    new ResizeObserver(() => {
      if (!this.screen.offsetWidth) return;
      if (this.connection.welcome.role !== "trainer") fit.fit();
      else if (this.size) this.follow(this.size);
    }).observe(this.screen);
    this.reopen();
  }

  #send(message) {
    this.connection.send({ ...message, terminal: this.name });
  }

  reopen() {
    this.#shown = 0;
    this.terminal.reset();
    this.#send({ type: "resize", columns: this.terminal.cols, rows: this.terminal.rows });
    this.#send({ type: "open" });
  }

  /** Shows all columns and lines of another screen, in smaller letters if need be. */
  follow([columns, rows]) {
    this.size = [columns, rows];
    if (this.terminal.cols !== columns || this.terminal.rows !== rows) this.terminal.resize(columns, rows);
    const [place, text] = [this.screen.getBoundingClientRect(), this.screen.querySelector(".xterm-screen").getBoundingClientRect()];
    if (!place.width || !text.width) return;
    const scale = Math.min((place.width - 22) / text.width, (place.height - 6) / text.height);
    const size = Math.max(5, Math.min(13, Math.floor(this.terminal.options.fontSize * scale)));
    if (size !== this.terminal.options.fontSize) this.terminal.options.fontSize = size;
  }

  focus() {
    this.terminal.focus();
  }

  type(text) {
    this.#send({ type: "type", text });
  }

  write(bytes) {
    this.terminal.write(bytes, () => {
      this.#hasOutput.resolve();
      this.#shown += bytes.length;
      if (this.#shown < report) return;
      this.#send({ type: "shown", bytes: this.#shown });
      this.#shown = 0;
    });
  }

  async run(text, interrupts) {
    // The shell has to say first how it wants pasted lines.
    await this.#hasOutput.promise;
    if (interrupts) {
      this.type("\x03");
      // The terminal discards what is typed until the program has ended.
      await new Promise((resolve) => setTimeout(resolve, 500));
    }
    this.terminal.paste(text.replace(/[\x00-\x08\x0b-\x1f\x7f-\x9f]/g, ""));
    this.type("\r");
  }
}
