/** Describes the logs in an open file: finds its encoding, skips leading NUL bytes, expands an archive and samples the text. */

import { fstatSync } from "node:fs";
import { nameList } from "../base/name-list.js";
import type { OpenArchive } from "./archives/open-archive.js";
import { type OpenFile, sampleText } from "./encodings.js";
import { versionOf } from "./files/file-version.js";
import { endOfHole } from "./files/leading-hole.js";
import { endOfLastLine, readerAt, readRange } from "./files/read-at.js";
import { InputError } from "./input-error.js";
import { isBinary } from "./known-bytes.js";
import { fileLocator } from "./open-reader.js";
import { formatOf, SAMPLE_BYTES, sampleOf } from "./sample.js";
import { startOf } from "./seek-time.js";
import type { InputFile } from "./source.js";

export interface DescribeOptions {
  /** The value of `--format`. */
  readonly format: string | undefined;
  /** The path by which other threads open the file. */
  readonly realPath: string;
  /** Whether to exclude an unterminated last line of plain text, because it is still being written. */
  readonly excludesPartialLine?: boolean;
  /** Called if the file is an archive. The archive must stay open while its members are read. */
  readonly openArchive: () => Promise<OpenArchive>;
}

type LogFile = OpenFile & Pick<InputFile, "mtimeMs" | "version" | "versionPath">;

const headOf = ({ descriptor, start, size, key }: OpenFile): Uint8Array =>
  readRange(readerAt(descriptor, start, key), 0, Math.min(size, SAMPLE_BYTES));

/**
 * Returns the file, or the members of an archive, such as `logs.tar.gz/web/access.log`. An error in the result affects one
 * member. Throws an {@link InputError} if the file cannot be decoded, and a FormatError if the format does not fit.
 */
export async function describeFile(
  path: string,
  descriptor: number,
  options: DescribeOptions,
): Promise<readonly (InputFile | InputError)[]> {
  const stats = fstatSync(descriptor);
  const whole = { path, descriptor, start: 0, size: stats.size, mtimeMs: stats.mtimeMs };
  const head = headOf(whole);
  const file = { ...whole, version: versionOf(stats, head) };
  const log = await describeLog(file, head, options);
  return log === "archive" ? await describeMembers(file, options) : [log];
}

async function describeLog(file: LogFile, head: Uint8Array, options: DescribeOptions): Promise<InputFile | "archive"> {
  const { descriptor, start, size, key, ...origin } = file;
  const { format, realPath, excludesPartialLine = false } = options;
  const { encoding, bytes, isWhole, isArchive } = await sampleText(file, head, format);
  if (isArchive) return "archive";
  const holeSize = encoding === undefined && head[0] === 0 && start === 0 ? endOfHole(descriptor, size) : 0;
  const locator = fileLocator(
    realPath,
    start + holeSize === 0 ? undefined : { start: start + holeSize, end: start + size, ...(key && { key }) },
  );
  if (encoding !== undefined) {
    const sampled = formatOf({ bytes, isWhole, referenceMs: file.mtimeMs }, format);
    return { ...origin, locator, size, encoding, ...sampled, ...startOf(sampled.format, bytes) };
  }
  const read = readerAt(descriptor, start + holeSize, key);
  const textSize = excludesPartialLine ? endOfLastLine(read, size - holeSize) : size - holeSize;
  const sample = sampleOf(read, textSize, file.mtimeMs, holeSize === 0 ? head : undefined);
  return { ...origin, locator, size: textSize, ...formatOf(sample, format) };
}

async function describeMembers(
  archive: LogFile,
  options: DescribeOptions,
): Promise<readonly (InputFile | InputError)[]> {
  const { descriptor, realPath, key, members } = await options.openArchive();
  const found: (InputFile | InputError)[] = [];
  const binaries: string[] = [];
  for (const { name, start, end, mtimeMs } of members) {
    const path = `${archive.path}/${name}`;
    const member = { ...archive, path, versionPath: archive.path, descriptor, key, start, size: end - start, mtimeMs };
    const head = headOf(member);
    if (isBinary(head)) {
      binaries.push(name);
      continue;
    }
    const log = await describeLog(member, head, { ...options, realPath, excludesPartialLine: false }).catch(
      keepInputError,
    );
    const nested = `"${path}" is an archive in an archive. Extract "${archive.path}" first.`;
    found.push(log === "archive" ? new InputError("unsupported", path, nested) : log);
  }
  if (found.length === 0) return [new InputError("skipped", archive.path, `"${archive.path}" has no logs.`)];
  if (binaries.length === 0) return found;
  const note = `Skipped binary files in "${archive.path}": ${nameList(binaries)}.`;
  return found.map((log) => (log instanceof InputError ? log : { ...log, note }));
}

function keepInputError(error: unknown): InputError {
  if (error instanceof InputError) return error;
  throw error;
}
