/** Formats the names of the files with matches, for `-l`. */

import { safeJson, safeText } from "../../base/safe-text.js";
import { CommandError, usageError } from "../../client/exit-codes.js";
import type { MatchingFile } from "../../client/search/matching-files.js";

/** Throws a {@link CommandError} for an output that has no form for names. */
export function checkFileOutput(output: string | undefined): void {
  if (output === "json" || output === "csv") throw usageError(`-l cannot print ${output}; use --output ndjson`);
}

/** Returns a line with a newline: the name, after its node if it has one, or an object for `ndjson`. */
export function fileLine({ node, file }: MatchingFile, output: string, isTTY: boolean): string {
  const name = file === "-" ? "(standard input)" : file;
  const line = output === "ndjson" ? JSON.stringify({ node, file }) : node === null ? name : `${node} ${name}`;
  return `${isTTY ? (output === "ndjson" ? safeJson : safeText)(line) : line}\n`;
}
