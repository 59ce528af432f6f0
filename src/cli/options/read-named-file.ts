import { readFileSync } from "node:fs";
import { messageOf } from "../../base/message-of.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { asInputError } from "../../sources/model/input-error.js";

/** Reads a path or a descriptor as UTF-8. Throws a {@link CommandError} with the `description`, such as "the rules file". */
export function readNamedFile(file: string | number, description: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch (cause) {
    throw new CommandError(EXIT.input, `cannot read ${description}: ${messageOf(cause)}`, cause);
  }
}

/** Like {@link readNamedFile}, but returns the bytes, and throws an InputError. */
export function readInputFile(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw asInputError(error, path);
  }
}
