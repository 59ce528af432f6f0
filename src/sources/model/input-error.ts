/** An input that cannot be read. The message names the path and says what to do. */

import { platform } from "../../runtime/platform.js";
import { displayName, isUrl } from "./object-url.js";

/** `none` and `ambiguous` are usage errors. The other codes describe a file. */
export type InputErrorCode =
  | "none"
  | "ambiguous"
  | "missing"
  | "unreadable"
  | "not-a-file"
  | "no-match"
  | "changed"
  /** The process is confined to other inputs. */
  | "forbidden"
  /** The path is deliberately not read. The message is a note, unless nothing else can be read. */
  | "skipped"
  /** This code and those below apply to compressed files and archives. */
  | "unsupported"
  | "corrupt"
  | "cut-off"
  | "too-compressed";

export class InputError extends Error {
  readonly code: InputErrorCode;
  readonly path: string;

  constructor(code: InputErrorCode, path: string, message: string, cause?: unknown) {
    super(message, { cause });
    this.name = "InputError";
    this.code = code;
    this.path = path;
  }

  /** `problem` completes a sentence that starts with the quoted path. */
  static about(code: InputErrorCode, path: string, problem: string, cause?: unknown): InputError {
    return new InputError(code, path, `"${path}" ${problem}`, cause);
  }
}

/** Whether a name has the form of a cluster source, such as `web:access*`. It could still be a file name. */
export const isLikeSource = (name: string): boolean =>
  /^[\w.-]+:/.test(name) && !isUrl(name) && !platform.hasDrive(name);

/** Objects do not grow. Throws an {@link InputError} if one of the inputs is a URL. */
export function refuseToFollowUrls(inputs: readonly string[]): void {
  const [name] = inputs.filter(isUrl).map(displayName);
  if (name === undefined) return;
  throw InputError.about("none", name, "cannot be followed, because it is not a file. Use logmr search --since.");
}

/** Converts the error of a system call on `path` to an InputError. Other errors are returned unchanged. */
export function asInputError(error: unknown, path: string): Error {
  if (error instanceof InputError) return error;
  const code = error instanceof Error ? (error as NodeJS.ErrnoException).code : undefined;
  if (code === "ENOENT" || code === "ENOTDIR") {
    // Invalid UTF-8 in a name was replaced by this character, so the name no longer matches the file.
    const advice = path.includes("\ufffd")
      ? "Its name is not UTF-8: rename it, or pipe it to standard input."
      : isLikeSource(path)
        ? "Check the path, or pass --node to query a cluster."
        : "Check the path; quote globs to let logmr expand them.";
    return new InputError("missing", path, `No such file: "${path}". ${advice}`, error);
  }
  if (code === "EACCES" || code === "EPERM") {
    return new InputError("unreadable", path, `No permission to read "${path}". Run as a user who can read it.`, error);
  }
  if (code === "ELOOP") {
    return InputError.about("unreadable", path, "is a symlink loop. Remove it.", error);
  }
  if (code === "EISDIR") return InputError.about("not-a-file", path, "is a directory, not a log file.", error);
  if (code !== undefined) return new InputError("unreadable", path, `Cannot read "${path}": ${code}.`, error);
  return error instanceof Error ? error : new Error(String(error));
}
