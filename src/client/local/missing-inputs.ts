/** Tracks the unreadable files of a query that may return an incomplete result. */

import { statSync } from "node:fs";
import { orElse } from "../../base/or-else.js";
import { type Note, noteOf } from "../../job/note.js";
import type { JobStatus } from "../../job/status.js";
import type { InputFile } from "../../sources/local/inputs.js";
import { asInputError } from "../../sources/model/input-error.js";

type Status = Pick<JobStatus, "state" | "coverage" | "isMissingSizeUnknown" | "missing">;

export class MissingInputs {
  readonly #isAllowed: boolean;
  readonly #errors = new Map<string, Error>();
  #bytes = 0;
  #isSizeUnknown = false;

  constructor(isAllowed: boolean) {
    this.#isAllowed = isAllowed;
  }

  /** The error message for each file. */
  get notes(): readonly Note[] {
    return [...this.#errors].map(([path, { message }]) => noteOf("file-unreadable", message, [path]));
  }

  /** Records an unreadable file. Throws the error unless an incomplete result is allowed. */
  readonly add = (error: unknown, path: string): void => {
    // An error from another thread keeps its name but loses its class.
    const reason = error instanceof Error && error.name === "InputError" ? error : asInputError(error, path);
    if (!this.#isAllowed || reason.name !== "InputError") throw reason;
    if (this.#errors.get(path) === reason) return;
    this.#errors.set(path, reason);
    const size = sizeOf(path);
    if (size === undefined) this.#isSizeUnknown = true;
    else this.#bytes += size;
  };

  /**
   * Returns the inputs without the file that caused a scan error. Rethrows the error if it names no input, or the last
   * one. A truncated gzip file stays, and is read up to its last complete line.
   */
  without(error: unknown, inputs: readonly InputFile[]): readonly InputFile[] {
    const path = error instanceof Error && error.name === "InputError" && "path" in error ? error.path : undefined;
    const isCut = this.#isAllowed && error instanceof Error && "code" in error && error.code === "cut-off";
    const cut = isCut ? inputs.find((input) => input.path === path && input.encoding === "gzip") : undefined;
    if (cut !== undefined) {
      const message = `"${cut.path}" ends in the middle of its gzip data. Only the lines before that were read.`;
      this.#errors.set(cut.path, new Error(message));
      this.#isSizeUnknown = true;
      return inputs.map((input): InputFile => (input === cut ? { ...input, encoding: "gzip-prefix" } : input));
    }
    const rest = inputs.filter((input) => input.path !== path && input.versionPath !== path);
    if (typeof path !== "string" || rest.length === inputs.length || rest.length === 0) throw error;
    this.add(error, path);
    return rest;
  }

  /** Throws the first error if no readable input remains. */
  check(inputs: readonly InputFile[]): void {
    const [first] = this.#errors.values();
    if (inputs.length === 0 && first !== undefined) throw first;
  }

  /** Adds the unreadable files to the status of a query over `inputs`. */
  complete(status: Status, inputs: readonly InputFile[]): Status {
    if (this.#errors.size === 0) return status;
    const readBytes = inputs.reduce((sum, { size = 0 }) => sum + size, 0);
    const share = readBytes / Math.max(1, readBytes + this.#bytes);
    const missing = [...status.missing, ...this.#errors.keys()];
    return {
      state: "INCOMPLETE",
      coverage: status.coverage * share,
      isMissingSizeUnknown: this.#isSizeUnknown,
      missing,
    };
  }
}

/** The size of a directory says nothing about its files. */
function sizeOf(path: string): number | undefined {
  const stats = orElse(() => statSync(path), undefined);
  return stats?.isFile() ? stats.size : undefined;
}
