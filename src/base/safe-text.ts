/** Escapes log text for a terminal, so that it cannot move the cursor, change colors or reorder the output. */

import { lazy } from "./lazy.js";

/** Control characters (including ESC), invisible format characters and bidirectional marks. */
const unsafe = lazy(() => /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu);

const PRINTABLE_ASCII = /^[ -~]*$/;

const SHORT: ReadonlyMap<string, string> = new Map([
  ["\n", "\\n"],
  ["\r", "\\r"],
  ["\t", "\\t"],
]);

/** Replaces each nonprinting character with an escape such as `\n` or `\u{1b}`. */
export const safeText = (text: string): string =>
  PRINTABLE_ASCII.test(text)
    ? text
    : text.replace(unsafe(), (found) => SHORT.get(found) ?? `\\u{${(found.codePointAt(0) ?? 0).toString(16)}}`);

/** Like {@link safeText}, but keeps line breaks. */
export const safeLines = (text: string): string => text.split("\n").map(safeText).join("\n");

/** Escapes nonprinting characters in one line of JSON without changing its value. */
export const safeJson = (json: string): string =>
  json.replace(unsafe(), (found) =>
    found.replace(/[\s\S]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`),
  );

/** Escapes control characters in the lines of a JSON or CSV document. JSON keeps its value. */
export const safeDocument = (text: string, isJson: boolean): string =>
  text
    .split(/\r?\n/)
    .map(isJson ? safeJson : safeText)
    .join("\n");

const combining = lazy(() => /\p{Mn}|\p{Me}/u);
const WIDE =
  /[\u1100-\u115f\u2e80-\u303e\u3041-\u33ff\u3400-\u4dbf\u4e00-\u9fff\ua000-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe4f\uff00-\uff60\uffe0-\uffe6\u{1f300}-\u{1f64f}\u{1f680}-\u{1f6ff}\u{1f900}-\u{1f9ff}\u{20000}-\u{3fffd}]/u;

/** Such as ✅. A flag is a pair of regional indicators, which take one column each. */
const emoji = lazy(() => /(?!\p{Regional_Indicator})\p{Emoji_Presentation}/u);

/** Returns the number of terminal columns that a character occupies. */
const characterWidth = (character: string): number =>
  combining().test(character) ? 0 : WIDE.test(character) || emoji().test(character) ? 2 : 1;

/** Returns the number of terminal columns that printable text occupies. */
export function displayWidth(text: string): number {
  if (PRINTABLE_ASCII.test(text)) return text.length;
  let width = 0;
  for (const character of text) width += characterWidth(character);
  return width;
}

/** Truncates printable text to `columns`, ending it with `…` if it was too long. */
export function fitWidth(text: string, columns: number): string {
  if (displayWidth(text) <= columns) return text;
  let kept = "";
  let width = 0;
  for (const character of text) {
    width += characterWidth(character);
    if (width > columns - 1) break;
    kept += character;
  }
  return `${kept}…`;
}

/**
 * Disarms what chat services interpret even in a code span: Slack's `<!channel>` and `<url|text>`, and `@name`. Such
 * characters are replaced with lookalikes, because no escape works everywhere.
 */
export const inertText = (text: string): string =>
  safeText(text)
    .replace(/<(?=[!@#/\p{L}])/gu, "\u2039")
    .replace(/(?<![\p{L}\p{N}])@|@(?=everyone|here)/gu, "\uff20")
    .replaceAll("`", "'");
