/**
 * Omits the files that cannot match a search before their formats are detected, which takes longer than scanning an ordinary
 * log. A search for text scans the files as plain lines first. A search with a start time leaves out the older archives.
 */

import { TYPICAL_COMPRESSION_RATIO } from "../../base/compression-ratio.js";
import { definedOnly } from "../../base/defined-only.js";
import { rotationOf } from "../../base/rotated-names.js";
import { TEMPLATE_KEYS } from "../../engine/front/formats.js";
import type { Seek } from "../../job/request.js";
import { type SeekableFile, seekOffsets } from "../../planner/seek-offsets.js";
import { type InputFile, withFormat } from "../../sources/model/source.js";
import { startOf } from "../../sources/sampling/seek-time.js";
import { ignoreOperationalError } from "../exit-codes.js";
import type { BufferedQuery, InputScreen, Snapshot } from "../query-client.js";

/** With fewer files, a second query costs more than it saves. */
const MIN_FILES = 3;
/** Scanning this much text takes about as long as detecting one format. */
const BYTES_PER_DETECTION = 4 * 1024 * 1024;

export interface ScreenedInputs extends Pick<Snapshot, "screened" | "skippedBytes"> {
  readonly inputs: readonly InputFile[];
}

/** Returns the inputs that may be needed, with their formats. `query` runs over all of `inputs`. */
export async function screenInputs(
  inputs: readonly InputFile[],
  screen: InputScreen,
  query: BufferedQuery,
): Promise<ScreenedInputs> {
  return "seek" in screen ? screenByTime(inputs, screen.seek) : await screenByText(inputs, screen.lineCondition, query);
}

/** Omits the archives that seeking would skip. Their first timestamps are read in the format of their log's newest plain file. */
function screenByTime(inputs: readonly InputFile[], seek: Seek): ScreenedInputs {
  const files = inputs.map((input) => (input.encoding === undefined ? withFormat(input) : input));
  const newestFirst = files.toSorted((left, right) => rotationOf(left.path).age - rotationOf(right.path).age || 0);
  const formats = new Map<string, string>();
  for (const { path, format, encoding, isEmpty } of newestFirst.toReversed())
    if (encoding === undefined && !isEmpty) formats.set(rotationOf(path).log, format);
  const seekable = files.map(({ path, size, mtimeMs, encoding, format, startMs }, index): SeekableFile => {
    const head = inputs[index]?.deferred?.head;
    const likelyFormat = encoding === undefined ? format : formats.get(rotationOf(path).log);
    const start =
      head === undefined || likelyFormat === undefined ? definedOnly({ startMs }) : startOf(likelyFormat, head);
    return { path, size, mtimeMs, isEncoded: encoding !== undefined, ...start };
  });
  const offsets = seekOffsets(seekable, seek);
  const old = new Set(files.filter(({ deferred, note }, index) => deferred && !note && (offsets[index] ?? 0) > 0));
  const skippedBytes = [...old].reduce((sum, { size = 0 }) => sum + size, 0);
  return { inputs: files.filter((file) => !old.has(file)).map(withFormat), skippedBytes };
}

/** Omits the files in which no line satisfies `condition`, or none if a scan would not pay or fails. */
async function screenByText(
  inputs: readonly InputFile[],
  condition: string,
  query: BufferedQuery,
): Promise<ScreenedInputs> {
  const sql = `SELECT _file FROM records() WHERE ${condition} GROUP BY _file`;
  // After a failure, the search itself meets the error, and reports it as usual.
  const result = isWorthScanning(inputs) ? await query({ sql }).catch(ignoreOperationalError) : undefined;
  if (result?.status.state !== "COMPLETED") return { inputs: inputs.map(withFormat) };
  const matching = new Set(Array.from(result.table.rows, ([path]) => path));
  const needed = inputs.flatMap((input) => {
    if (input.deferred === undefined || matching.has(input.path) || hasHiddenText(input.deferred.head))
      return withFormat(input);
    // A note on a file, for example that its copy was skipped, comes with the queries that read it.
    return input.note === undefined ? [] : input;
  });
  const { lines, bytes } = result.table.counters;
  const { ruledOutBytes = 0 } = result.stats;
  // A query needs an input.
  return { inputs: needed.length > 0 ? needed : smallest(inputs), screened: { lines, bytes, ruledOutBytes } };
}

/** A filled-in template can have text that no line has, and so can XML, and a journal entry whose message is an array of bytes. */
function hasHiddenText({ buffer, byteOffset, length }: Uint8Array): boolean {
  const keys = [...TEMPLATE_KEYS.keys(), "__REALTIME_TIMESTAMP"];
  const head = Buffer.from(buffer, byteOffset, length);
  return /^\s*<[?A-Za-z]/.test(head.toString("utf8", 0, 16)) || keys.some((key) => head.includes(`${key}"`));
}

const textBytes = ({ size = 0, encoding }: InputFile): number =>
  size * (encoding === undefined ? 1 : TYPICAL_COMPRESSION_RATIO);

const smallest = (inputs: readonly InputFile[]): readonly InputFile[] =>
  inputs.toSorted((left, right) => textBytes(left) - textBytes(right)).slice(0, 1);

/** Matching files are read twice, which rules out objects and slow decoders. */
function isWorthScanning(inputs: readonly InputFile[]): boolean {
  const deferred = inputs.filter((input) => input.deferred !== undefined).length;
  return (
    deferred >= MIN_FILES &&
    inputs.every(({ locator, encoding = "gzip" }) => locator.kind === "file" && encoding === "gzip") &&
    inputs.reduce((sum, input) => sum + textBytes(input), 0) <= deferred * BYTES_PER_DETECTION
  );
}
