/** Renders example log lines with their context. */

import { fitWidth, safeText } from "../../base/safe-text.js";
import type { Panel, PanelRow } from "../report-model.js";
import { type Paint, rule } from "./terminal-style.js";
import { wrapped } from "./terminal-verdict.js";

const MAX_EXAMPLES = 3;
/** Maximum lines shown of a multiline record, such as a stack trace. */
const MAX_LINES = 6;

/** Returns the first templates that have an example, with errors first. */
export function examplesOf(panels: readonly Panel[]): readonly PanelRow[] {
  const rows = panels.flatMap((panel) => panel.rows).filter(({ example }) => example !== undefined);
  const lines = new Map(rows.map((row) => [row.example?.line, row]));
  return [...lines.values()].slice(0, MAX_EXAMPLES);
}

export function exampleLines({ label, example }: PanelRow, width: number, paint: Paint): readonly string[] {
  if (example === undefined) return [];
  const around = (records: readonly string[]): readonly string[] =>
    records.map((record) => paint("dim", `  ${fitWidth(safeText(record), width - 2)}`));
  const found = example.line.split("\n").flatMap((line) => wrapped(safeText(line), width - 2));
  return [
    rule("Example", safeText(label ?? ""), width, paint),
    ...around(example.before),
    ...found.slice(0, MAX_LINES).map((line, index) => `${index === 0 ? ">" : " "} ${line}`),
    ...around(example.after),
  ];
}
