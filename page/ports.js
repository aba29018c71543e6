import { element, match } from "./elements.js";
import { say } from "./phrases.js";

/** Shows who answered at each published port, and how long nobody did. */
export class Ports {
  constructor(connection, cluster, services) {
    this.services = services;
    this.connection = connection;
    this.cluster = cluster;
    this.list = document.getElementById("ports");
  }

  draw() {
    const ports = this.connection.all("port/").sort(([a], [b]) => a - b);
    const colours = new Map(this.connection.all("task/").map(([id, task]) => [id, this.cluster.taskColour(task)]));
    const asked = this.connection.values.get("asked");
    const legend = document.getElementById("legend");
    legend.hidden = !ports.length;
    legend.textContent = say("legend", asked ?? "");
    match(this.list, ports.map(([port, answers]) => [port, { port, answers, link: this.services.address(asked, port) }]), create, (node, { port, answers, link }) => {
      const silence = longestSilence(answers);
      const isSilent = (answers.at(-1)?.[1] ?? null) === null;
      const text = isSilent ? say("silent") : silence ? say("outage", `${(silence / 1000).toFixed(1)} s`) : say("steady");
      const [name, strip, result] = node.children;
      name.textContent = `:${port}${link ? " ↗" : ""}`;
      if (link) Object.assign(name, { href: link, title: say("openPort", port) });
      result.textContent = text;
      result.className = silence ? "silence" : "";
      strip.setAttribute("aria-label", `:${port}, ${text}`);
      // The blocks move on, so that only the new one is drawn.
      while (strip.firstChild && !(strip.firstChild.dataset.time >= (answers[0]?.[0] ?? Infinity))) strip.firstChild.remove();
      answers.forEach(([time, duration, task], index) => {
        const block = strip.children[index] ?? strip.appendChild(element("i"));
        const colour = duration === null ? "" : colours.get(task) ?? "var(--quiet)";
        if (block.dataset.key === `${time}${colour}`) return;
        block.dataset.key = `${time}${colour}`;
        block.dataset.time = time;
        block.dataset.task = task ?? "";
        block.className = duration === null ? "silence" : "";
        block.style.background = colour;
        block.title = `${new Date(time).toLocaleTimeString()}: ${duration === null ? say("silent") : `${duration} ms`}`;
      });
    });
  }
}

function create() {
  return element("li", {}, element("a", { target: "_blank", rel: "noreferrer" }), element("span", { className: "strip", role: "img" }), element("span"));
}

/** The time in milliseconds from the first question without an answer to the next answer. */
export function longestSilence(answers) {
  let [longest, start] = [0, null];
  for (const [time, duration] of answers) {
    if (duration === null) start ??= time;
    else if (start !== null) {
      longest = Math.max(longest, time + duration - start);
      start = null;
    }
  }
  return start === null ? longest : Math.max(longest, answers.at(-1)[0] - start, 1);
}
