// @ts-check
// Markdown of lessons. marked writes HTML, which is parsed where nothing runs or loads; only what is listed here is built again.
import "./terminal/marked.js";
import { element } from "./elements.js";

/**
 * @typedef {object} Context
 * @property {(path: string) => string | undefined} picture returns the `data:` address of a lesson's picture.
 * @property {(address: string) => string} link returns the address at which this browser reaches a link's target.
 * @property {(text: string) => HTMLElement | null} [command] returns the element for a block that is a command.
 */

const kept = new Set(("p br hr strong b em i u s del sub sup small code kbd pre blockquote ul ol li dl dt dd " +
  "table thead tbody tr th td details summary h3 h4 h5 h6").split(" "));
const renamed = new Map([["h1", "h3"], ["h2", "h3"], ["div", "div"], ["center", "div"], ["span", "span"], ["font", "span"], ["tt", "code"]]);
const hidden = new Set(["script", "style", "iframe", "object", "video", "audio", "svg", "template"]);
const known = new Set([...kept, ...renamed.keys(), ...hidden, "a", "img"]);

const { marked } = /** @type {{marked?: {use: Function, parse: Function, parseInline: Function}}} */ (globalThis);
marked.use({
  renderer: {
    // Other words in angle brackets are placeholders, such as <token>. Versions of marked pass a text, or a token.
    html: (/** @type {string | {text: string}} */ html) =>
      (typeof html === "string" ? html : html.text)
        .replace(/<(\/?)([a-z][\w-]*)/gi, (tag, slash, name) => (known.has(name.toLowerCase()) ? tag : `&lt;${slash}${name}`)),
  },
});

/**
 * Elements for a text with blocks.
 *
 * @param {string} markdown
 * @param {Context} context
 */
export function blocks(markdown, context) {
  return build(marked.parse(markdown), context);
}

/**
 * Elements for a single line.
 *
 * @param {string} markdown
 * @param {Context} [context]
 */
export function words(markdown, context = { picture: () => undefined, link: (address) => address }) {
  return build(marked.parseInline(markdown), context);
}

/** The length of the longest code that a narrow column can keep in one line. */
const maxUnbroken = 30;

/**
 * Elements for code. No line ends at the hyphen of an option or a name, where readers would type a space.
 *
 * @param {string} text
 * @returns {(Node | string)[]}
 */
export function code(text) {
  const isFragile = (/** @type {string} */ word) => word.includes("-") && word.length <= maxUnbroken;
  return text.split(/([\s=]+)/).map((word) => (isFragile(word) ? element("span", { className: "short" }, word) : word));
}

/**
 * @param {string} html
 * @param {Context} context
 */
function build(html, context) {
  return children(new DOMParser().parseFromString(`<body>${html}`, "text/html").body, context);
}

/**
 * @param {Node} parent
 * @param {Context} context
 * @returns {(Node | string)[]}
 */
function children(parent, context) {
  return [...parent.childNodes].flatMap((node) => {
    if (node.nodeType === Node.TEXT_NODE) return parent instanceof Element && parent.closest("pre, code") ? code(node.textContent) : [unbreakable(node.textContent)];
    return node instanceof Element && !hidden.has(node.localName) ? copy(node, context) : [];
  });
}

/**
 * Keeps French punctuation in the line of its word.
 *
 * @param {string} text
 */
function unbreakable(text) {
  return text.replace(/ (?=[?!:;»](\s|$))/g, "\u00A0");
}

/**
 * @param {Element} node
 * @param {Context} context
 * @returns {(Node | string)[]}
 */
function copy(node, context) {
  const name = renamed.get(node.localName) ?? node.localName;
  if (name === "img") return [picture(node.getAttribute("src") ?? "", node.getAttribute("alt") ?? "", context)];
  const command = name === "pre" ? context.command?.(node.textContent) : null;
  if (command) return [command];
  const content = children(node, context);
  if (name === "a") return link(node.getAttribute("href") ?? "", content, context);
  if (!known.has(name)) return content;
  const copied = element(name, {}, content);
  if (name === "code" && node.textContent.length <= maxUnbroken) copied.className = "short";
  if (name === "ol") copied.start = Number(node.getAttribute("start") ?? 1);
  if (name === "details") copied.open = node.hasAttribute("open");
  return [copied];
}

/**
 * @param {string} address
 * @param {(Node | string)[]} content
 * @param {Context} context
 */
function link(address, content, context) {
  if (!/^https?:\/\//i.test(address)) return content;
  return [element("a", { href: context.link(address), target: "_blank", rel: "noreferrer" }, content)];
}

/**
 * The page loads nothing from other servers, so their pictures become links.
 *
 * @param {string} path
 * @param {string} alt
 * @param {Context} context
 */
function picture(path, alt, context) {
  const src = context.picture(path) ?? context.picture(path.replace(/%20/g, " "));
  return src ? element("img", { src, alt }) : link(path, [alt || path], context)[0];
}
