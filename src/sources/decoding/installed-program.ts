/**
 * Decompresses xz and bzip2 with the system's programs, which are several times as fast as the bundled decoders and can decode
 * blocks in parallel. Only the bundled decoder reports corrupt data: if a program fails or prints a warning, the caller starts
 * over with that decoder (docs/internals/decisions/0125-decompression.md).
 */

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { accessSync, constants } from "node:fs";
import { delimiter, isAbsolute, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { availableCpus } from "../../runtime/cgroup-limits.js";
import { FastDecoderError, type Parts } from "./parts.js";

const MIB = 2 ** 20;
/** Below this compressed size, starting a process takes longer than it saves. */
const MIN_INPUT_BYTES = 64 * 1024;
/** One thread scans the text, and more than this many would outpace it. */
const MAX_THREADS = 4;
/** What a thread needs for a block of `xz -6` and its dictionary. lbzip2 needs less. */
const THREAD_BYTES = 40 * MIB;
/** Enough for the dictionary of `xz -9`, which is the largest that the bundled decoder accepts. */
const MIN_XZ_BYTES = 66 * MIB;

/** Returns the command lines to try, in order of preference. */
function commandsOf(format: "xz" | "bzip2", memoryBytes: number): readonly (readonly string[])[] {
  const threads = Math.max(1, Math.min(MAX_THREADS, availableCpus(), Math.floor(memoryBytes / THREAD_BYTES)));
  const limit = Math.max(MIN_XZ_BYTES, threads * THREAD_BYTES);
  if (format === "xz") return [["xz", "-dc", "--format=xz", `--threads=${threads}`, `--memlimit-decompress=${limit}`]];
  return [
    ["lbzip2", "-dc", "-n", String(threads)],
    ["bzip2", "-dc"],
  ];
}

/** Relative directories in PATH are skipped, so that no program is run from among the logs. */
function findProgram(name: string): string | undefined {
  const directories = (process.env.PATH ?? "").split(delimiter).filter(isAbsolute);
  return directories.map((directory) => join(directory, name)).find(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Decodes with `bundled` if the input is small or no program is installed. Throws a {@link FastDecoderError} if the program fails. */
export async function* decompressWithProgram(
  format: "xz" | "bzip2",
  parts: Parts,
  bundled: (parts: Parts) => Parts,
  memoryBytes = Number.POSITIVE_INFINITY,
): Parts {
  const rest = parts[Symbol.asyncIterator]();
  const head: Uint8Array[] = [];
  let headBytes = 0;
  while (headBytes < MIN_INPUT_BYTES) {
    const { done, value } = await rest.next();
    if (done === true) break;
    head.push(value);
    headBytes += value.length;
  }
  async function* input(): Parts {
    yield* head;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  for (const [name = "", ...flags] of headBytes < MIN_INPUT_BYTES ? [] : commandsOf(format, memoryBytes)) {
    const path = findProgram(name);
    if (path !== undefined) return yield* outputOf(path, flags, input());
  }
  yield* bundled(input());
}

/** Returns a running process. A child that failed to start may have no pipes, and killing it would signal the process group. */
function start(path: string, flags: readonly string[]): ChildProcessWithoutNullStreams {
  let cause: unknown;
  try {
    // An empty environment keeps variables such as XZ_OPT from changing the result, and secrets from the program.
    const child = spawn(path, flags, { env: {} }).on("error", () => undefined);
    if (child.pid !== undefined) return child;
  } catch (error) {
    cause = error;
  }
  throw new FastDecoderError(`${path} could not be started`, { cause });
}

async function* outputOf(path: string, flags: readonly string[], input: Parts): Parts {
  const child = start(path, flags);
  const exit = new Promise<number | null>((resolve) => child.on("close", resolve));
  let isClean = true;
  try {
    child.stderr.on("data", () => {
      isClean = false;
    });
    // A failure to read the input ends it early, which the program may not notice.
    const isFed = pipeline(input, child.stdin).then(
      () => true,
      () => false,
    );
    yield* child.stdout;
    if ((await exit) !== 0 || !(await isFed) || !isClean) throw new Error(`${path} failed`);
  } catch (cause) {
    throw new FastDecoderError(`${path} could not decode the file`, { cause });
  } finally {
    child.kill("SIGKILL");
    await exit;
  }
}
