// @ts-check
// The sizes that a reader chooses. The browser remembers them.

const root = document.documentElement;

/**
 * @param {string} name a property of the style sheet.
 * @param {number} [pixels] missing to restore the remembered size.
 */
function setSize(name, pixels) {
  if (pixels) localStorage.setItem(name, `${Math.round(pixels)}px`);
  const size = localStorage.getItem(name);
  if (size) root.style.setProperty(name, size);
}

/**
 * Lets a separator resize the pane before it, with the mouse or the arrow keys.
 *
 * @param {HTMLElement} separator
 * @param {string} name the property with the pane's size.
 */
export function makeResizable(separator, name) {
  const isVertical = separator.getAttribute("aria-orientation") === "vertical";
  const pane = () => separator.previousElementSibling.getBoundingClientRect();
  const resize = (/** @type {number} */ pixels) => setSize(name, Math.max(isVertical ? 260 : 60, pixels));
  setSize(name);
  separator.onpointerdown = (event) => separator.setPointerCapture(event.pointerId);
  separator.onpointermove = (event) => {
    if (separator.hasPointerCapture(event.pointerId)) resize(isVertical ? event.clientX - pane().left : event.clientY - pane().top);
  };
  separator.onkeydown = ({ key }) => {
    const step = { ArrowLeft: -20, ArrowUp: -20, ArrowRight: 20, ArrowDown: 20 }[key];
    if (step) resize((isVertical ? pane().width : pane().height) + step);
  };
}

/** The size of letters in pixels. */
export function textSize() {
  return parseFloat(getComputedStyle(document.body).fontSize);
}

/** @param {number} step in pixels. */
export function changeTextSize(step) {
  setSize("--text-size", Math.max(11, Math.min(26, textSize() + step)));
}

setSize("--text-size");
