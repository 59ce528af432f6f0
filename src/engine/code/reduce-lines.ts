/** Sends keys with their values to the job's `reduce`. */

import type { Value } from "../../job/result.js";
import type { RowBatches } from "../batches/row-batches.js";
import type { UserCode } from "../plan.js";
import { CodeProcess } from "./code-process.js";
import { MESSAGE_BYTES, REQUEST } from "./code-protocol.js";
import { LineBatches } from "./line-batches.js";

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

/** Reduces and finalizes rows of `key, values` into rows of `order, key, value`. Reading those throws a `CodeError`. */
export function finalRows(code: UserCode, rows: Iterable<readonly Value[]>, memoryBytes: number): RowBatches {
  function* lines(): Iterable<string> {
    for (const row of rows) yield `${row[0]}\t${row[1]}`;
  }
  function* blocks(): Iterable<Buffer> {
    const child = CodeProcess.acquire(code, memoryBytes);
    yield* exchangeLines(child, REQUEST.finish, lines());
    child.release();
  }
  return new LineBatches(blocks(), 3);
}
