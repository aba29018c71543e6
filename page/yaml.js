// @ts-check
import { element } from "./elements.js";

/** @typedef {string | {type: string, alias?: string | string[], content: Token | Token[]}} Token */

/** Longer texts stay plain, because each key colours the whole text again. */
const longest = 20_000;

/**
 * Returns a text as elements whose classes name the parts of YAML.
 *
 * @param {string} text
 * @returns {(Node | string)[]}
 */
export function coloured(text) {
  const prism = Reflect.get(globalThis, "Prism");
  return text.length > longest ? [text] : nodes(prism.tokenize(text, prism.languages.yaml));
}

/**
 * @param {Token | Token[]} tokens
 * @returns {(Node | string)[]}
 */
function nodes(tokens) {
  return [tokens].flat().map((token) => (typeof token === "string" ? token : element("span", { className: `yaml-${token.type}` }, nodes(token.content))));
}
