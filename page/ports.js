// @ts-check
import { element, match } from "./elements.js";
import { say } from "./phrases.js";

/**
 * @typedef {[time: number, milliseconds: number | null, task: string | null, errorStatus?: number]} Answer
 * @typedef {{machine: string, answers: Answer[], colours: string[], link?: string}} Door
 * @typedef {{port: string, isHostMode: boolean, doors: Door[]}} Port
 */

/** Shows who answered at each published port of each node, and how long nobody did. */
export class Ports {
  /**
   * @param {import("./connection.js").Connection} connection
   * @param {import("./cluster.js").Cluster} cluster
   * @param {import("./services.js").Services} services
   */
  constructor(connection, cluster, services) {
    this.services = services;
    this.connection = connection;
    this.cluster = cluster;
    this.list = document.getElementById("ports");
  }

  draw() {
    const ports = /** @type {[string, {isHostMode: boolean, machines: string[]}][]} */ (this.connection.all("port/"));
    const legend = document.getElementById("legend");
    legend.hidden = !ports.length;
    legend.textContent = say("legend");
    const items = ports.sort(([a], [b]) => Number(a) - Number(b))
      .map(([port, { isHostMode, machines }]) => [port, { port, isHostMode, doors: machines.map((machine) => this.#door(port, machine)) }]);
    match(this.list, items, () => element("li", {}, link(), element("span", { className: "doors" }), element("span")), drawPort);
  }

  /**
   * @param {string} port
   * @param {string} machine
   * @returns {Door}
   */
  #door(port, machine) {
    /** @type {Answer[]} */
    const answers = this.connection.values.get(`answers/${port}/${machine}`) ?? [];
    return { machine, answers, colours: answers.map(([, , task]) => this.cluster.taskColour(task)), link: this.services.address(machine, port) };
  }
}

function link() {
  return element("a", { target: "_blank", rel: "noreferrer" });
}

/** @param {Door} door */
function errorStatus({ answers }) {
  return answers.at(-1)?.[3];
}

/** @param {Answer} answer */
function isFailure([, duration, , status]) {
  return duration === null || Boolean(status);
}

/** @param {Door} door */
function isSilent({ answers }) {
  return answers.at(-1)?.[1] === null;
}

/**
 * @param {HTMLElement} row
 * @param {Port} port
 */
function drawPort(row, { port, isHostMode, doors }) {
  const [name, strips, result] = row.children;
  const address = (doors.find((door) => !isSilent(door)) ?? doors[0])?.link;
  name.textContent = `:${port}${address ? " ↗" : ""}`;
  if (address) Object.assign(name, { href: address, title: say("openPort", port) });
  const silence = Math.max(0, ...doors.map((door) => longestOutage(door.answers)));
  const silent = doors.filter(isSilent).length;
  const errors = doors.map(errorStatus).filter(Boolean);
  const text = doors.every((door) => isSilent(door) || !door.answers.length) ? say("silent")
    : silent ? say("silentNodes", silent, doors.length)
    : errors.length ? say("errorNodes", errors[0], errors.length, doors.length)
    : silence ? say("outage", `${(silence / 1000).toLocaleString(document.documentElement.lang, { maximumFractionDigits: 1 })} s`) : say("steady");
  result.textContent = isHostMode ? `host · ${text}` : text;
  result.className = silence ? "silence" : "";
  const create = () => element("span", { className: "door" }, link(), element("span", { className: "strip", role: "img" }));
  match(strips, doors.map((door) => [door.machine, door]), create, drawDoor);
}

/**
 * @param {HTMLElement} node
 * @param {Door} door
 */
function drawDoor(node, door) {
  const { machine, answers, colours } = door;
  const [name, strip] = node.children;
  name.textContent = machine;
  if (door.link) name.setAttribute("href", door.link);
  node.classList.toggle("silent", isSilent(door));
  strip.setAttribute("aria-label", `${machine}: ${errorStatus(door) ? say("httpError", errorStatus(door)) : say(isSilent(door) ? "silent" : "answers")}`);
  // The blocks move on, so that only the new one is drawn.
  while (strip.firstElementChild && !(Number(strip.firstElementChild.getAttribute("data-time")) >= (answers[0]?.[0] ?? Infinity))) strip.firstElementChild.remove();
  answers.forEach(([time, duration, task, status], index) => {
    const block = /** @type {HTMLElement} */ (strip.children[index] ?? strip.appendChild(element("i")));
    const hasFailed = isFailure(answers[index]);
    const colour = hasFailed ? "" : colours[index];
    if (block.dataset.key === `${time}${colour}`) return;
    Object.assign(block.dataset, { key: `${time}${colour}`, time, task: task ?? "" });
    block.className = hasFailed ? "silence" : "";
    block.style.background = colour;
    block.title = `${new Date(time).toLocaleTimeString()}: ${duration === null ? say("silent") : status ? say("httpError", status) : `${duration} ms`}`;
  });
}

/**
 * The time in milliseconds from the first request that failed to the next good answer.
 *
 * @param {Answer[]} answers
 */
function longestOutage(answers) {
  let [longest, start] = [0, NaN];
  for (const answer of answers) {
    const [time, duration] = answer;
    if (isFailure(answer)) start ||= time;
    else if (start) [longest, start] = [Math.max(longest, time + duration - start), NaN];
  }
  return start ? Math.max(longest, answers.at(-1)[0] - start, 1) : longest;
}
