/** Sends keys with their values to the job's `reduce`, and reads the lines that user code outputs. */

import type { Value } from "../../job/result.js";
import type { UserCode } from "../plan.js";
import { CodeProcess } from "./code-process.js";
import { MESSAGE_BYTES, REQUEST } from "./code-protocol.js";

/** Yields the fields of each line. */
export function* fieldsOfLines(blocks: Iterable<Buffer>): Iterable<readonly string[]> {
  for (const block of blocks) {
    for (const line of block.toString("utf8", 0, block.length - 1).split("\n")) yield line.split("\t");
  }
}

/** Sends `lines` as requests of one kind, and yields blocks of output. The process works while the next request is built. */
export function* exchangeLines(child: CodeProcess, kind: number, lines: Iterable<string>): Iterable<Buffer> {
  const output: Buffer[] = [];
  let text = "";
  const send = (maxPending: number): readonly Buffer[] => {
    child.send(kind, [new TextEncoder().encode(text)], (block) => output.push(block));
    text = "";
    child.wait(maxPending);
    return output.splice(0);
  };
  for (const line of lines) {
    text += `${line}\n`;
    if (text.length >= MESSAGE_BYTES) yield* send(1);
  }
  yield* send(0);
}

/** Reduces and finalizes rows of `key, values`, and yields rows of `order, key, value`. Throws a `CodeError`. */
export function* finalRows(
  code: UserCode,
  rows: Iterable<readonly Value[]>,
  memoryBytes: number,
): Iterable<readonly Value[]> {
  function* lines(): Iterable<string> {
    for (const [key, values] of rows) yield `${key}\t${values}`;
  }
  const child = CodeProcess.acquire(code, memoryBytes);
  yield* fieldsOfLines(exchangeLines(child, REQUEST.finish, lines()));
  child.release();
}
