/** Renders the verdict for a terminal: the headline, the findings and what changed. */

import { displayWidth, fitWidth, safeText } from "../../base/safe-text.js";
import { formatCount } from "../figures.js";
import type { Tone } from "../report-texts.js";
import type { Change } from "../verdict/findings.js";
import { caveatsOf, noChangesText, type Verdict } from "../verdict/verdict.js";
import type { Paint } from "./terminal-style.js";
import { leftAligned } from "./terminal-text.js";

/** Every tone has a symbol, so that color is never the only cue. */
export const SIGNS: Readonly<Record<Verdict["tone"], readonly [sign: string, tone: Tone]>> = {
  ok: ["●", "good"],
  unknown: ["?", "warning"],
  warn: ["◆", "warning"],
  bad: ["■", "failure"],
};

/** Returns the headline and the findings. */
export function findingLines(verdict: Verdict, width: number, paint: Paint): readonly string[] {
  const { tone, headline, findings } = verdict;
  const signOf = (of: Verdict["tone"]): string => paint(SIGNS[of][1], SIGNS[of][0]);
  const items = [
    ...findings.map(({ tone: own, subject, text }) => [own, safeText(`${subject} ${text}`)] as const),
    ...caveatsOf(verdict).map((text) => ["unknown", safeText(text)] as const),
  ];
  const found = items.flatMap(([own, text]) => {
    const [first = "", ...rest] = wrapped(text, width - 4);
    return [`  ${signOf(own)} ${first}`, ...rest.map((line) => `    ${line}`)];
  });
  return [`${signOf(tone)} ${paint("title", headline)}`, ...found];
}

export function verdictLines(verdict: Verdict, width: number, paint: Paint): readonly string[] {
  const { compared, changes } = verdict;
  const [title = "", ...more] = wrapped(compared === null ? "" : `: ${compared}`, width - WHAT_CHANGED.length);
  return [
    ...findingLines(verdict, width, paint),
    "",
    `${paint("title", WHAT_CHANGED)}${paint("dim", title)}`,
    ...more.map((line) => paint("dim", `  ${line}`)),
    ...(changes.length === 0 ? [paint("dim", `  ${noChangesText(compared)}`)] : changeLines(changes, width)),
  ];
}

const WHAT_CHANGED = "What changed";

function changeLines(changes: readonly Change[], width: number): readonly string[] {
  const widest = (textOf: (move: Change) => string): number => Math.max(...changes.map((move) => textOf(move).length));
  const [before, now] = [widest((move) => formatCount(move.before)), widest((move) => formatCount(move.now))];
  const what = widest((move) => move.what);
  const rest = width - what - before - now - "  ↑     →  ".length;
  const name = Math.min(rest, Math.max(...changes.map((move) => displayWidth(safeText(move.name)))));
  return changes.map((move) => {
    const figures = `${formatCount(move.before).padStart(before)} → ${formatCount(move.now).padStart(now)}`;
    const arrow = move.now > move.before ? "↑" : "↓";
    return `  ${arrow} ${leftAligned(safeText(move.name), name)}  ${leftAligned(move.what, what)}  ${figures}`;
  });
}

/** Wraps text at word boundaries, truncating overlong words and anything beyond `maxLines`. */
export function wrapped(text: string, width: number, maxLines = Number.POSITIVE_INFINITY): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const last = lines.at(-1);
    const isLast = lines.length === maxLines;
    if (last !== undefined && (isLast || displayWidth(last) + 1 + displayWidth(word) <= width)) {
      lines[lines.length - 1] = `${last} ${word}`;
    } else lines.push(word);
  }
  return lines.map((line) => fitWidth(line, width));
}
