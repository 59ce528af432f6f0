/** Formats numbers and lists for the pages. */

export { formatByteSize as bytes } from "../../base/byte-size.js";
export { shortDuration as duration } from "../../base/duration.js";

export const count = (value: number | bigint): string => value.toLocaleString("en-US");

/** For example, `1 file` or `1,024 files`. */
export const counted = (value: number, noun: string): string => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;

/** Rounds down, so that only a whole is 100%. */
export const percent = (share: number): string => `${Math.floor(share * 100)}%`;

/** Keeps two significant digits of a small number, such as a rate. */
export const numberOf = (value: number): string =>
  value.toLocaleString("en-US", value < 10 ? { maximumSignificantDigits: 2 } : { maximumFractionDigits: 0 });

const MAX_LISTED = 4;

/** For example, `a, b, and c`, or `a, b, c, and 7 more`. */
export function listed(names: readonly string[]): string {
  const shown = names.slice(0, MAX_LISTED - 1);
  const items = names.length > MAX_LISTED ? [...shown, `${names.length - shown.length} more`] : names;
  return new Intl.ListFormat("en-US").format(items);
}

/** Escapes the characters that are invisible or reorder the text around them. */
export const visible = (text: string): string =>
  text.replace(/(?![\t\n\u200d])[\p{Cc}\p{Cf}]/gu, (found) => `\\u{${found.codePointAt(0)?.toString(16)}}`);
