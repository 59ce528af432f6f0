/** Redraws a full terminal screen in place. */

import { formatCount } from "../../report/figures.js";
import type { OutputStream } from "./standard-streams.js";
import { terminalColumns, terminalRows } from "./terminal-columns.js";

const [HOME, CLEAR_LINE, CLEAR_BELOW] = ["\u001b[H", "\u001b[K", "\u001b[J"];

/** The last line is `note`, or the number of lines that did not fit. */
export function drawScreen(stream: OutputStream, text: string, note?: string): void {
  const lines = text.trimEnd().split("\n");
  const columns = terminalColumns(stream);
  // One row is reserved for the cursor.
  const rows = terminalRows(stream) - 1;
  const more = `${formatCount(lines.length - rows + 1)} more lines: enlarge the window or reduce --top`;
  const last = note ?? (lines.length > rows ? more : undefined);
  const freeRows = rows - Math.ceil((last?.length ?? 0) / columns);
  const drawn = [...lines.slice(0, Math.max(0, freeRows)), ...(last === undefined ? [] : [last])];
  stream.write(`${HOME}${drawn.map((line) => `${line}${CLEAR_LINE}\n`).join("")}${CLEAR_BELOW}`);
}
