/** HTML templates. Interpolated values are escaped unless they come from another template. */

import { safeText } from "../base/safe-text.js";

/** HTML produced by a template. */
export class Markup {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

type Part = string | number | boolean | undefined | Markup | readonly Part[];

const ENTITIES: { readonly [character: string]: string } = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/** Escapes text for an element or a quoted attribute. Nonprinting characters become visible escapes. */
export const escaped = (text: string): string => safeText(text).replace(/[&<>"']/g, (found) => ENTITIES[found] ?? "");

function textOf(part: Part): string {
  if (part === undefined || part === false) return "";
  if (part instanceof Markup) return part.text;
  if (Array.isArray(part)) return part.map(textOf).join("");
  return escaped(String(part));
}

/** Template tag. `false` and `undefined` render as nothing, and arrays are concatenated. */
export function html(strings: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  return new Markup(strings.map((text, index) => (index === 0 ? "" : textOf(parts[index - 1])) + text).join(""));
}
