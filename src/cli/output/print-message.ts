/** Prints notes and errors. */

import { wrapWords } from "../../base/wrap-words.js";
import { standardError } from "./standard-streams.js";
import { terminalColumns } from "./terminal-columns.js";

const PREFIX = "logmr: ";

/** On a terminal, the first line is wrapped. Further lines show a query or a command, and stay as they are. */
export function printMessage(text: string): void {
  const stream = standardError();
  const [first = "", ...rest] = `${PREFIX}${text}`.split("\n");
  const shown = stream.isTTY === true ? wrapWords(first, terminalColumns(stream), PREFIX.length) : first;
  stream.write(`${[shown, ...rest].join("\n")}\n`);
}
