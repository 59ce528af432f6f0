/** Colors and layout for terminals, with an ASCII fallback. */

import { displayWidth, fitWidth } from "../../base/safe-text.js";
import { visibleWidth } from "../../base/wrap-words.js";
import type { Tone } from "../report-texts.js";

export interface TerminalOptions {
  /** Width in columns, clamped to between 60 and 240. */
  readonly width: number;
  /** The number of rows, if the output goes to a terminal that scrolls. */
  readonly height?: number | undefined;
  readonly colors: boolean;
  /** Whether the terminal supports only ASCII. */
  readonly isAscii?: boolean;
}

const NARROWEST = 60;
const WIDEST = 240;
/** Blocks are placed side by side if each gets at least this many columns. */
const NARROWEST_BLOCK = 72;
const BETWEEN_BLOCKS = 4;

/** Colors that only tell things apart. Red and yellow are left to errors, warnings and matches. */
export const HUES = [
  "good",
  "bar",
  "magenta",
  "moved",
  "brightGreen",
  "brightBlue",
  "brightMagenta",
  "brightCyan",
] as const;

type Style = Tone | "title" | "match" | (typeof HUES)[number];

const STYLES: { readonly [style in Style]: string } = {
  title: "1",
  dim: "2",
  bar: "34",
  good: "32",
  moved: "36",
  warning: "33",
  failure: "31",
  match: "1;33",
  magenta: "35",
  brightGreen: "92",
  brightBlue: "94",
  brightMagenta: "95",
  brightCyan: "96",
};

export type Paint = (style: Style, text: string) => string;

export const painter =
  (colors: boolean): Paint =>
  (style, text) =>
    colors ? `\u001b[${STYLES[style]}m${text}\u001b[0m` : text;

/** Renders a title and subtitle, followed by a rule to the right edge. */
export function rule(title: string, remark: string, width: number, paint: Paint): string {
  const fitting = fitWidth(remark, width - displayWidth(title) - 6);
  const space = width - displayWidth(title) - displayWidth(fitting) - 2 - (fitting === "" ? 0 : 1);
  return [paint("title", title), fitting, paint("dim", "─".repeat(Math.max(2, space)))]
    .filter((part) => part !== "")
    .join(" ");
}

/** Renders lines for a given width. */
export type Block = (width: number) => readonly string[];

/** Renders the header and then the blocks, side by side where they fit. The result ends in a newline. */
export function renderBlocks(
  { width, colors, isAscii = false }: TerminalOptions,
  draw: (paint: Paint) => { readonly head: Block; readonly blocks: readonly Block[] },
): string {
  const used = Math.max(NARROWEST, Math.min(WIDEST, width));
  const { head, blocks } = draw(painter(colors));
  const count = Math.max(1, Math.floor((used + BETWEEN_BLOCKS) / (NARROWEST_BLOCK + BETWEEN_BLOCKS)));
  const blockWidth = Math.floor((used + BETWEEN_BLOCKS) / count) - BETWEEN_BLOCKS;
  const columns = Array.from({ length: count }, (): string[] => []);
  for (const block of blocks) {
    const shortest = columns.reduce((min, column) => (column.length < min.length ? column : min));
    shortest.push(...(shortest.length === 0 ? [] : [""]), ...block(blockWidth));
  }
  const height = Math.max(...columns.map(({ length }) => length));
  const body = Array.from({ length: height }, (_, line) =>
    columns.map((column) => padded(column[line] ?? "", blockWidth)).join(" ".repeat(BETWEEN_BLOCKS)),
  );
  const text = [...head(used), ...(body.length === 0 ? [] : [""]), ...body].map((line) => line.trimEnd()).join("\n");
  return `${isAscii ? asciiText(text) : text}\n`;
}

const padded = (line: string, width: number): string => line + " ".repeat(Math.max(0, width - visibleWidth(line)));

/** ASCII replacements for the drawing characters. */
const PLAIN: ReadonlyMap<string, string> = new Map([
  ...[..."─"].map((line) => [line, "-"] as const),
  ...[..."█▉▊▋▌"].map((bar) => [bar, "#"] as const),
  ...[..."▍▎▏"].map((bar) => [bar, "|"] as const),
  ...[..."▁▂▃▄▅▆▇"].map((level, index) => [level, "._-=+*%".charAt(index)] as const),
  ["…", "~"],
  ["≈", "~"],
  ["·", "|"],
  ["→", ">"],
  ["↑", "+"],
  ["↓", "-"],
  ["●", "*"],
  ["◆", "!"],
  ["■", "!"],
]);

/** Converts text to ASCII, preserving display widths. */
export const asciiText = (text: string): string =>
  text.replace(/[^\p{Cc} -~]/gu, (found) => PLAIN.get(found) ?? "?".repeat(displayWidth(found)));
