/** A terminal that shows one text after the other in the same place. */

import { formatCount } from "../../report/figures.js";
import type { OutputStream } from "./standard-streams.js";
import { terminalColumns } from "./terminal-columns.js";

const DEFAULT_ROWS = 24;
const [HOME, CLEAR_LINE, CLEAR_BELOW] = ["\u001b[H", "\u001b[K", "\u001b[J"];

/** Draws over what the terminal shows. The last lines are the `note`, or say how much there is no room for. */
export function drawScreen(stream: OutputStream, text: string, note?: string): void {
  const lines = text.trimEnd().split("\n");
  const columns = terminalColumns(stream);
  // The cursor has a row of its own.
  const rows = (stream.rows || DEFAULT_ROWS) - 1;
  const more = `${formatCount(lines.length - rows + 1)} more lines: enlarge the window, or lower --top`;
  const last = note ?? (lines.length > rows ? more : undefined);
  const room = rows - Math.ceil((last?.length ?? 0) / columns);
  const drawn = [...lines.slice(0, Math.max(0, room)), ...(last === undefined ? [] : [last])];
  stream.write(`${HOME}${drawn.map((line) => `${line}${CLEAR_LINE}\n`).join("")}${CLEAR_BELOW}`);
}
