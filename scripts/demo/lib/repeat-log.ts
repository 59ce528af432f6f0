/** Makes a user's log long enough that a node can be killed while it is scanned. */

import { appendFileSync, createReadStream } from "node:fs";
import { buffer } from "node:stream/consumers";
import { messageOf } from "../../../src/base/message-of.js";
import { ScriptError } from "../../command-line.js";

const MIN_WRITE_BYTES = 2 ** 20;
const MAX_READ_BYTES = 2 ** 30;
const NEWLINE = Buffer.from("\n");

/**
 * Writes the lines of `source` to the new file `target`, repeated or cut to about `sizeBytes`.
 * Throws a {@link ScriptError} if `source` is unreadable, empty or not text.
 */
export async function repeatLog(source: string, target: string, sizeBytes: number): Promise<void> {
  const lines = await leadingLines(source, Math.min(sizeBytes, MAX_READ_BYTES));
  const block = Buffer.alloc(lines.length * Math.ceil(MIN_WRITE_BYTES / lines.length), lines);
  const blocks = Math.max(1, Math.round(sizeBytes / block.length));
  for (let written = 0; written < blocks; written += 1) appendFileSync(target, block);
}

async function leadingLines(path: string, maxBytes: number): Promise<Buffer> {
  // `end` is inclusive, so a longer file yields one byte more.
  const text = await buffer(createReadStream(path, { end: maxBytes })).catch((error: unknown) => {
    throw new ScriptError(`cannot read ${path}: ${messageOf(error)}`);
  });
  if (text.includes(0)) throw new ScriptError(`${path} is not plain text: decompress it, or convert it to UTF-8`);
  const lines = text.length > maxBytes ? text.subarray(0, text.lastIndexOf(NEWLINE) + 1) : text;
  if (lines.length === 0) throw new ScriptError(`${path} has no line that fits in --size: pass another log`);
  return lines.subarray(-1).equals(NEWLINE) ? lines : Buffer.concat([lines, NEWLINE]);
}
