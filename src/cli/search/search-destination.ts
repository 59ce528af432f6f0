/** Where `logmr search` writes its records: standard output, a pager, or the file of `-o`. */

import { PassThrough } from "node:stream";
import { writeOutputFile } from "../output/output-file.js";
import { standardOutput } from "../output/standard-streams.js";

export interface Destination {
  /** The caller may reuse a Buffer afterward. */
  write(text: string | Buffer): Promise<void>;
}

export const STANDARD_OUTPUT: Destination = {
  write: (text) => new Promise<void>((resolve) => standardOutput().write(text, () => resolve())),
};

/** Calls `use` with a destination that replaces the file only if `use` succeeds. Throws a CommandError if writing fails. */
export async function writingToFile<Output>(
  path: string,
  use: (file: Destination) => Promise<Output>,
): Promise<Output> {
  const text = new PassThrough();
  // Errors reach the caller through the promises.
  text.on("error", () => undefined);
  const written = writeOutputFile(path, () => text);
  const failure = new Promise<never>((_, reject) => written.catch(reject));
  failure.catch(() => undefined);
  try {
    const write = (chunk: string | Buffer): Promise<void> =>
      Promise.race([failure, new Promise<void>((resolve) => text.write(Buffer.from(chunk), () => resolve()))]);
    const output = await use({ write });
    text.end();
    await written;
    return output;
  } catch (error) {
    text.destroy();
    await written.catch(() => undefined);
    throw error;
  }
}
