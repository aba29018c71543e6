// Builds elements from text, never from HTML: names, outputs and lessons come from machines and strangers.

/** Creates an element. Properties that begin with "on" are listeners; others are properties, or attributes with a hyphen or "role". */
export function element(name, properties = {}, ...children) {
  const node = document.createElement(name);
  for (const [key, value] of Object.entries(properties)) {
    if (key.startsWith("on")) node.addEventListener(key.slice(2), value);
    else if (key.includes("-") || key === "role") node.setAttribute(key, value);
    else node[key] = value;
  }
  return fill(node, ...children);
}

/** Replaces the children of an element. Lists are joined, and missing children left out. */
export function fill(node, ...children) {
  node.replaceChildren(...children.flat().filter((child) => child != null));
  return node;
}

/**
 * Makes the children of an element match a list, and keeps elements whose item remains, so that focus and animations do.
 *
 * @param items [key, value] pairs, in order.
 * @param create returns the element for a value.
 * @param update changes an element after its value has changed.
 */
export function match(parent, items, create, update) {
  const old = new Map([...parent.children].map((child) => [child.matchKey, child]));
  let place = parent.firstElementChild;
  for (const [key, value] of items) {
    const text = JSON.stringify([value, document.documentElement.lang]);
    let child = old.get(key);
    old.delete(key);
    if (!child) {
      child = create(value);
      child.matchKey = key;
    }
    if (child.matchValue !== text) {
      child.matchValue = text;
      update(child, value);
    }
    if (child === place) place = place.nextElementSibling;
    else parent.insertBefore(child, place);
  }
  for (const child of old.values()) child.remove();
}
