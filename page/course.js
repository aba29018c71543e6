// @ts-check
import { ask } from "./dialogs.js";
import { element, fill } from "./elements.js";
import { say } from "./phrases.js";

/**
 * @typedef {{
 *   name: string, title: string, about: string, part?: string, level?: string, minutes?: number, exercises: number, done?: number, isFinished: boolean,
 * }} Entry
 */

/** The start page: the parts of the course, and their lessons with the progress. */
export class Course {
  #isWanted = false;
  #drawn = "";

  /**
   * @param {import("./connection.js").Connection} connection
   * @param {() => void} redraw draws the whole page.
   */
  constructor(connection, redraw) {
    this.connection = connection;
    this.redraw = redraw;
    this.section = document.getElementById("course");
  }

  /** @returns {{lessons: Entry[], language: string, busy?: string, detail: string} | undefined} */
  get value() {
    return this.connection.values.get("course");
  }

  /** True while the list takes the place of a lab. */
  get isShown() {
    return Boolean(this.value) && (this.#isWanted || !this.connection.values.has("lab"));
  }

  get #current() {
    return this.connection.values.get("lab")?.name;
  }

  /** @param {boolean} isWanted */
  show(isWanted) {
    this.#isWanted = isWanted;
    this.redraw();
  }

  /** The lesson after the one on the page. */
  next() {
    const lessons = this.value?.lessons ?? [];
    const index = lessons.findIndex(({ name }) => name === this.#current);
    const next = index < 0 ? undefined : lessons[index + 1];
    return next && { name: next.name, title: next.title };
  }

  /**
   * The ways on at the end of a lesson.
   *
   * @param {boolean} isPuzzle true if the lesson is another one each time.
   */
  buttons(isPuzzle) {
    const [current, next] = [this.#current, this.next()];
    if (!this.value?.lessons.some(({ name }) => name === current)) return null;
    const replace = (/** @type {string} */ title, /** @type {string} */ name) => element("button", {
      className: "next",
      onclick: () => ask(title, say("removesLesson"), () => {
        this.#send("remove", current);
        this.#send("open", name);
      }, false),
    }, title);
    return element("p", { className: "onwards" }, isPuzzle ? replace(say("anotherPuzzle"), current) : null, next ? replace(say("nextLesson", next.title), next.name) : null);
  }

  draw() {
    const course = this.value;
    this.section.hidden = !this.isShown;
    const progress = this.connection.values.get("opening");
    const text = JSON.stringify([course, this.#current, progress, this.connection.values.has("covers"), document.documentElement.lang]);
    if (!this.isShown || text === this.#drawn) return;
    this.#drawn = text;
    const { lessons, busy } = course;
    const first = lessons.find((lesson) => lesson.done != null && !lesson.isFinished) ?? lessons.find((lesson) => !lesson.isFinished);
    const isNew = lessons.every((lesson) => lesson.done == null && !lesson.isFinished);
    const card = (/** @type {Entry} */ lesson) => this.#card(lesson, lessons.indexOf(lesson) + 1, lesson === first, busy, progress);
    const parts = [...new Set(lessons.map((lesson) => lesson.part))];
    fill(this.section,
      element("div", { className: "lead" }, element("p", {}, say("courseLead")),
        first ? element("button", { className: "next", disabled: Boolean(busy), onclick: () => this.#open(first.name) }, say(isNew ? "beginWith" : "goOnWith", first.title)) : null),
      course.detail ? element("pre", { className: "error", role: "alert" }, course.detail) : null,
      parts.map((part) => {
        const own = lessons.filter((lesson) => lesson.part === part);
        const finished = `${own.filter((lesson) => lesson.isFinished).length}/${own.length}`;
        return element("section", {},
          part ? element("h2", {}, say(`${part}Title`), element("span", {}, say(`${part}About`)), element("small", {}, finished)) : null,
          element("ol", {}, own.map(card)));
      }));
  }

  /** @param {string} name */
  #open(name) {
    if (name !== this.#current) this.#send("open", name);
    this.show(false);
  }

  /**
   * @param {Entry} lesson
   * @param {number} number
   * @param {boolean} isNext
   * @param {string | undefined} busy the lesson whose machines are being created or removed.
   * @param {string | undefined} progress
   */
  #card(lesson, number, isNext, busy, progress) {
    const { name, title, done, exercises } = lesson;
    const facts = [lesson.level && say(lesson.level), lesson.minutes && `${lesson.minutes} min`, exercises > 1 && say("exercises", exercises)];
    const button = (/** @type {string} */ phrase, /** @type {string} */ className, /** @type {() => void} */ onclick) =>
      element("button", { className, disabled: Boolean(busy), "aria-label": `${say(phrase)}: ${title}`, onclick }, say(phrase));
    const cover = this.connection.values.get("covers")?.[name];
    const remove = () => ask(say("removeMachines"), say("removesLesson"), () => this.#send("remove", name));
    return element("li", { className: `card ${lesson.isFinished ? "finished" : ""}` },
      cover ? element("img", { src: cover, alt: "" }) : null,
      element("h3", {}, element("b", {}, lesson.isFinished ? "✓" : number), title),
      element("p", { className: "facts" }, facts.filter(Boolean).join(" · ")),
      element("p", {}, lesson.about),
      done == null ? null : element("progress", { max: exercises, value: done, "aria-label": `${done}/${exercises}` }),
      busy === name ? element("p", { className: "state busy", role: "status", title: progress ?? "" }, say("workingOnMachines"))
        : element("div", { className: "actions" },
          button(done == null ? "begin" : "resume", isNext || done != null ? "next" : "", () => this.#open(name)),
          done == null ? null : button("removeMachines", "", remove)));
  }

  /**
   * @param {string} command
   * @param {string} name
   */
  #send(command, name) {
    this.connection.send({ type: "course", command, name });
  }
}
