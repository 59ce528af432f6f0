/** Looks through a file for lines that change its format: only its first lines were looked at to detect it. */

import { directiveOf, formatFrom } from "../../engine/formats/changing-format.js";
import { findDirectives } from "../../sources/find-directives.js";
import { type InputFile, openedInput } from "../../sources/local/inputs.js";
import { openReader } from "../../sources/open-reader.js";
import { STDIN } from "../../sources/stdin-reader.js";

/** The format with all its changes. Standard input can be read once only, and keeps what its first lines told. */
export function formatThroughout(input: InputFile, format: string): string {
  const directive = directiveOf(format);
  if (directive === undefined || input.isSampleWhole || input.path === STDIN) return format;
  const { path, size = 0 } = input;
  const reader = openReader({ ...openedInput(input), scanSize: size, fileName: path });
  try {
    return formatFrom(format, findDirectives(reader, directive));
  } finally {
    reader.close();
  }
}
