/** Standard input as a file, for commands that read it more than once. */

import { createWriteStream, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { CommandError, EXIT } from "../exit-codes.js";

/** The signals that end a process which does nothing about them, and how a shell shows each. */
const EXIT_AFTER_SIGNAL = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;

/** `use` is given the path of the file, which is gone afterwards, also if the process is ended. Throws a {@link CommandError}. */
export async function withSpooledInput<Result>(use: (path: string) => Promise<Result>): Promise<Result> {
  let directory: string | undefined;
  const discard = (): void => {
    if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
  };
  process.once("exit", discard);
  for (const [signal, code] of Object.entries(EXIT_AFTER_SIGNAL)) process.once(signal, () => process.exit(code));
  directory = temporaryDirectory();
  try {
    const path = join(directory, "stdin.log");
    await pipeline(process.stdin, createWriteStream(path)).catch(refuseSpooling);
    return await use(path);
  } finally {
    discard();
  }
}

function temporaryDirectory(): string {
  try {
    return mkdtempSync(join(tmpdir(), "logmr-"));
  } catch (error) {
    return refuseSpooling(error);
  }
}

function refuseSpooling(error: unknown): never {
  const reason = error instanceof Error ? error.message : String(error);
  const message = `cannot keep standard input in ${tmpdir()} for the passes over it: ${reason}; set TMPDIR`;
  throw new CommandError(EXIT.input, message, error);
}
