/** Locates the first line of a local query that did not parse. */

import { orElse } from "../../base/or-else.js";
import type { UnparsedLine } from "../../engine/front/execution.js";
import { formatByName, shortName, whyUnparsed } from "../../engine/front/formats.js";
import { POSITION_FILE_BYTES } from "../../engine/plan.js";
import type { ScanCounters } from "../../job/result.js";
import { withFile } from "../../runtime/with-file.js";
import { readerAt } from "../../sources/files/read-at.js";
import type { InputFile } from "../../sources/local/inputs.js";
import type { UnparsedLines } from "../query-client.js";

/** Maximum number of bytes to reread to find a line number. Beyond it, the byte offset is reported. */
const MAX_COUNTED_BYTES = 16 * 1024 * 1024;
const NEWLINE = 0x0a;

/** Returns undefined if no line failed to parse. */
export function leftOutOf(
  { lines, unparsed }: ScanCounters,
  found: UnparsedLine | undefined,
  inputs: readonly InputFile[],
): UnparsedLines | undefined {
  if (unparsed === 0) return undefined;
  const file = BigInt(POSITION_FILE_BYTES);
  const input = found === undefined ? undefined : inputs[Number(found.position / file)];
  if (found === undefined || input === undefined) return { lines, unparsed, first: undefined };
  const offset = Number(found.position % file);
  const line = found.line ?? lineAt(input, offset);
  const first = {
    path: input.path,
    place: line === undefined ? `byte ${offset}` : `line ${line}`,
    format: shortName(found.format),
    reason: whyUnparsed(formatByName(found.format), found.text),
  };
  return { lines, unparsed, first };
}

/** Returns the number of the line at a byte offset, or undefined if the offset is too large or the file is gone. */
function lineAt({ locator }: InputFile, offset: number): number | undefined {
  if (offset > MAX_COUNTED_BYTES) return undefined;
  const count = (descriptor: number): number | undefined => {
    const text = Buffer.alloc(offset);
    if (readerAt(descriptor, locator.within?.start, locator.within?.key)(text, 0) < offset) return undefined;
    let line = 1;
    for (let at = text.indexOf(NEWLINE); at >= 0; at = text.indexOf(NEWLINE, at + 1)) line += 1;
    return line;
  };
  return orElse(() => withFile(locator.path, count), undefined);
}
