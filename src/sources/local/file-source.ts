/** The local file system as a source. Unlike a node's directory, it is not confined, and a pattern that matches nothing is an error. */

import { closeSync, fstatSync, openSync, readSync, type Stats, statSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { splitGlob } from "../../base/glob.js";
import { FormatError } from "../../engine/formats/format-error.js";
import { readsJson } from "../asked-encoding.js";
import { sampleText } from "../encodings.js";
import { HEAD_BYTES, readHeads, SAMPLE_BYTES, sendToHelper } from "../file-heads.js";
import { FileVersions, versionOf, versionWith } from "../files/file-version.js";
import { type Snapshot, snapshotOf } from "../files/snapshot.js";
import { skippedLink, walkFiles } from "../files/walk-files.js";
import { asInputError, InputError, isLikeSource } from "../input-error.js";
import { fileLocator } from "../open-reader.js";
import type { Listing, Source } from "../source.js";
import { inspectMembers } from "./archive-inputs.js";
import type { InputFile, KnownFormat } from "./input-file.js";
import { formatOfInput } from "./input-format.js";
import { inputBehindZeros } from "./leading-zeros.js";
import { PlainInput } from "./plain-input.js";

/** With more files than this, small ones are described in a batch, and samples are cut to {@link SHORT_SAMPLE_BYTES}. */
const MANY_FILES = 100;
const SHORT_SAMPLE_BYTES = 16 * 1024;

export interface SamplingOptions {
  /** The value of `--format`. */
  readonly format?: string | undefined;
  /** Number of threads that may read samples. The default is 1. */
  readonly threads?: number | undefined;
}

export class FileSource implements Source<InputFile> {
  readonly #options: SamplingOptions;
  /** Holds the sample of the current file until its format is detected. */
  readonly #buffer = Buffer.allocUnsafeSlow(SAMPLE_BYTES);

  constructor(options: SamplingOptions) {
    this.#options = options;
  }

  async list(pattern: string): Promise<Listing> {
    const stats = statIfExists(pattern);
    if (!(stats?.isDirectory() ?? /[*?[{]/.test(pattern))) return { files: snapshotOf([pattern]), problems: [] };
    const { directory, below } = stats === undefined ? splitGlob(pattern) : { directory: pattern, below: "**" };
    const walk = await walkFiles(directory, below);
    const problems = [
      ...walk.problems.map(({ path, problem }) => unlistable(join(directory, path), problem)),
      ...walk.skippedLinks.map((path) => skippedLink(join(directory, path))),
    ];
    if (walk.paths.length + problems.length === 0) {
      const hint = isLikeSource(pattern) ? " To query a cluster, pass --node." : "";
      const problem = stats === undefined ? `matches no file.${hint}` : "has no files.";
      throw new InputError("no-match", pattern, `"${pattern}" ${problem}`);
    }
    const prefix = join(directory, "-").slice(0, -1);
    // With `+`, V8 would keep a concatenation object in addition to each flat string.
    return {
      files: snapshotOf(walk.paths.map((path) => [prefix, path].join(""))),
      problems,
      isCurrent: walk.isCurrent,
    };
  }

  async describe(path: string, snapshot: Snapshot): Promise<readonly (InputFile | InputError)[]> {
    const { format } = this.#options;
    if (snapshot.get(path)?.isRegular !== true) return [specialFile(path)];
    const keptBytes = snapshot.size > MANY_FILES ? SHORT_SAMPLE_BYTES : SAMPLE_BYTES;
    const found = await sampleFile(path, format, this.#buffer);
    return found.map((input) => (input instanceof InputError ? input : withFormat(input, format, keptBytes)));
  }

  open(path: string): number | undefined {
    try {
      return statSync(path).isFile() ? openSync(path, "r") : undefined;
    } catch {
      return undefined;
    }
  }

  /** Describes the small files that are plain text. */
  describeBatch(snapshot: Snapshot): ReadonlyMap<string, InputFile> {
    const inputs = new Map<string, InputFile>();
    if (this.#options.format !== undefined || snapshot.size <= MANY_FILES) return inputs;
    const paths = [...snapshot.keys()];
    const stats = [...snapshot.values()].map((stat) => (stat?.isRegular === true ? stat : undefined));
    const versions = new FileVersions(paths.length);
    const formats = new Map<string, KnownFormat>();
    readHeads(
      paths,
      stats,
      { threads: this.#options.threads ?? 1, startHelper: sendToHelper },
      (index, { format, crc32, isUtf8 }) => {
        const [path, stat] = [paths[index], stats[index]];
        if (path === undefined || stat === undefined) return;
        versions.set(index, versionWith(stat, crc32, Math.min(stat.size, HEAD_BYTES)));
        const input = new PlainInput(path, versions, { place: index, isUtf8 });
        input.knownFormat = formats.get(format) ?? { asked: undefined, format };
        formats.set(format, input.knownFormat);
        inputs.set(path, input);
      },
    );
    return inputs;
  }
}

const unlistable = (path: string, problem: string): InputError =>
  new InputError("unreadable", path, `"${path}" ${problem}. Run as a user who can read it, or name other files.`);

function statIfExists(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw asInputError(error, path);
  }
}

/** Returns the null device as an empty input. Throws for anything else, without opening it: a FIFO would wait for a writer. */
function specialFile(path: string): InputFile {
  const stats = statSync(path);
  if (stats.isCharacterDevice() && stats.rdev === statSync(devNull).rdev) {
    const empty = { size: 0, mtimeMs: 0, sample: new Uint8Array(), isSampleWhole: true };
    return { path, locator: fileLocator(path), version: undefined, ...empty };
  }
  if (stats.isFile())
    throw new InputError("changed", path, `"${path}" changed while it was listed. Run the query again.`);
  const advice = stats.isFIFO() ? ` Read a pipe as standard input: - < ${path}` : "";
  throw new InputError("not-a-file", path, `"${path}" is not a regular file.${advice}`);
}

/** Detects the format, after which at most `keptBytes` of the sample are kept. */
function withFormat(input: InputFile, requested: string | undefined, keptBytes: number): InputFile {
  try {
    if (input.mtimeMs !== 0) formatOfInput(input, input.mtimeMs, requested);
  } catch (error) {
    // The planner resolves the format again and reports the error.
    if (!(error instanceof FormatError)) throw error;
  }
  input.forgetSample?.();
  const isKept =
    input.knownFormat === undefined || input.forgetSample !== undefined || input.sample.length <= keptBytes;
  return isKept ? input : { ...input, sample: input.sample.slice(0, keptBytes), isSampleWhole: false };
}

/** The sample of a plain file stays in `buffer` until it is released. */
async function sampleFile(
  path: string,
  format: string | undefined,
  buffer: Uint8Array,
): Promise<readonly (InputFile | InputError)[]> {
  const descriptor = openSync(path, "r");
  try {
    const stats = fstatSync(descriptor);
    const { size, mtimeMs } = stats;
    // Files in /proc have content but no size. The second `stat` rules out an empty log that was just written to.
    if (size === 0 && readSync(descriptor, buffer, 0, 1, 0) > 0 && fstatSync(descriptor).size === 0) {
      throw new InputError(
        "not-a-file",
        path,
        `"${path}" does not report its size. Read it as standard input: - < ${path}`,
      );
    }
    const head = buffer.subarray(0, readSync(descriptor, buffer, 0, Math.min(SAMPLE_BYTES, size), 0));
    const version = versionOf(stats, head);
    const text = await sampleText(path, descriptor, head, {
      size,
      sampleBytes: SAMPLE_BYTES,
      readsJson: readsJson(format),
    });
    const { encoding } = text;
    if (text.isArchive) return await inspectMembers({ path, descriptor, encoding, version }, SAMPLE_BYTES);
    if (encoding === undefined) {
      return [
        head[0] === 0 ? inputBehindZeros(path, descriptor, version) : new PlainInput(path, version, { sample: head }),
      ];
    }
    // The decoded sample may share memory with the buffer.
    const sample = new Uint8Array(text.bytes);
    return [
      { path, locator: fileLocator(path), size, mtimeMs, version, encoding, sample, isSampleWhole: text.isWhole },
    ];
  } finally {
    closeSync(descriptor);
  }
}
