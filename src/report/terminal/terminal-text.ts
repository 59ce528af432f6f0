/** Terminal primitives: aligned text, bars and sparklines. */

import { displayWidth, fitWidth } from "../../base/safe-text.js";

/** Left-aligns printable text in exactly `width` columns. */
export function leftAligned(text: string, width: number): string {
  const fitting = fitWidth(text, width);
  return fitting + " ".repeat(width - displayWidth(fitting));
}

const EIGHTHS = ["", "▏", "▎", "▍", "▌", "▋", "▊", "▉"];

/**
 * Draws a bar of up to `width` columns for a fraction from 0 to 1, in eighths of a column. Any nonzero value is
 * visible.
 */
export function bar(fraction: number, width: number): string {
  const eighths = fraction > 0 ? Math.max(1, Math.round(Math.min(1, fraction) * width * 8)) : 0;
  return "█".repeat(eighths >> 3) + (EIGHTHS[eighths & 7] ?? "");
}

const LEVELS = ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"];

/** Draws one character per value, scaled to `highest`. Zero is blank. */
export function sparkline(values: readonly number[], highest: number): string {
  return values.map((value) => (value <= 0 ? " " : LEVELS[Math.min(7, Math.ceil((value / highest) * 8) - 1)])).join("");
}
