/** Describes the logs in an open file: finds its encoding, skips leading NUL bytes, expands an archive and samples the text. */

import { isContainerMetadata } from "../../base/container-metadata.js";
import { definedOnly } from "../../base/defined-only.js";
import { nameList } from "../../base/name-list.js";
import { isTablePath, unrotatedPath } from "../../base/rotated-names.js";
import { shellWord } from "../../base/shell-word.js";
import {
  doubtsOf,
  type FormatSample,
  hasVerbatimLines,
  isDetected,
  missedColumnDoubts,
  NO_ROWS,
  withDeclaredColumns,
  withoutFieldSets,
} from "../../engine/front/formats.js";
import { maskSample } from "../../engine/front/masking.js";
import { withoutMasks } from "../../job/masks.js";
import type { ByteWindow, Locator } from "../../ports/executor.js";
import { memberLocator, type OpenArchive } from "../archives/open-archive.js";
import { exactFstat } from "../files/file-identity.js";
import { versionOf } from "../files/file-version.js";
import { growthTimeOf } from "../files/growth-time.js";
import { diskBytesOf, endOfHole } from "../files/leading-hole.js";
import { endOfLastLine, type ReadAt, readerAt, readerOfBytes, readInto } from "../files/read-at.js";
import { InputError } from "../model/input-error.js";
import type { DeferredDetection, FileOrigin, InputFile } from "../model/source.js";
import { headOf, type OpenFile, sampleText } from "../reading/encodings.js";
import { isBinary, isParquet, unsupportedTypeOf } from "../reading/known-bytes.js";
import { fileLocator, withReader } from "../reading/open-reader.js";
import { formatOf, sampleOf } from "../reading/sample.js";
import {
  encodedFormatWithSteps,
  formatOfWholeText,
  formatWithSteps,
  type PlainText,
} from "../zones/find-clock-steps.js";
import { inferredZoneOf } from "../zones/log-zone.js";
import { endOfText, shortText } from "./end-of-text.js";
import { startOf } from "./seek-time.js";
import { firstTimeOf } from "./time-span.js";

export interface DescribeOptions {
  /** The value of `--format`. */
  readonly format: string | undefined;
  /** Set if the file is a table whatever its name. See `FormatSample.isTable`. */
  readonly isTable?: boolean;
  /** Whether to check the canonical columns on the sample. The default is true. See `ManifestFile.doubts`. */
  readonly findsDoubts?: boolean;
  /** Leaves detection to `InputFile.deferred`, unless the format may change the text of the lines. The file then keeps its sample in memory. */
  readonly defersDetection?: boolean;
  /** Whether to exclude an unterminated last line of plain text, because it is still being written. */
  readonly excludesPartialLine?: boolean;
  /** Set if no other file is read. A file that only describes others is then an error. */
  readonly isOnlyInput?: boolean;
  /** Replaces {@link formatOf}, for example with a cache. */
  readonly formatOf?: typeof formatOf;
  /** Receives the start of the file, and must have `SAMPLE_BYTES`. Only a deferred detection refers to it afterward. */
  readonly headBuffer?: Buffer;
  /** Called if the file is an archive. The archive must stay open while its members are read. */
  readonly openArchive: () => Promise<OpenArchive>;
  /** Tests the path of each member of an archive. By default, all are read. */
  readonly isSelected?: ((path: string) => boolean) | undefined;
}

/** The size of a compressed file whose last line is worth reading for its zone. Decoding it takes about a tenth of a second. */
const MAX_DECODED_BYTES = 4 * 2 ** 20;

/** The bytes of a log, and where other threads find them. */
export interface StoredBytes extends Omit<OpenFile, "path"> {
  readonly locator: Locator;
  /** Stores the decoded text in the same file, so that a scan need not decode it again. Returns undefined without space. */
  readonly keepText?: ((text: Uint8Array) => ByteWindow | undefined) | undefined;
}

type LogFile = OpenFile &
  StoredBytes &
  Pick<InputFile, "mtimeMs" | "grewAtMs" | "version" | "versionPath"> & {
    /** The disk space of a file that may be sparse. */
    readonly diskBytes?: number;
    /** Absent unless a file system or a tar archive has recorded when the log was written. */
    readonly evidence?: FileOrigin | undefined;
  };

/**
 * Returns the file, or the members of an archive, such as `logs.tar.gz/web/access.log`. An error in the result affects one
 * member. `realPath` is the path by which other threads open the file, and `location` its absolute path. Throws an {@link InputError} if the file cannot be
 * decoded, and a FormatError if the format does not fit.
 */
export async function describeFile(
  path: string,
  descriptor: number,
  options: DescribeOptions & {
    readonly realPath: string;
    readonly location: string;
    readonly earlierZone?: FileOrigin["earlier"];
  },
): Promise<readonly (InputFile | InputError)[]> {
  const stats = exactFstat(descriptor);
  const whole = { path, read: readerAt(descriptor), size: stats.size, mtimeMs: stats.mtimeMs };
  const { headBuffer } = options;
  const head = headBuffer === undefined ? headOf(whole) : readInto(whole.read, 0, headBuffer.subarray(0, stats.size));
  const times = { mtimeMs: stats.mtimeMs, createdMs: stats.birthtimeMs };
  const evidence = { location: options.location, times, earlier: options.earlierZone };
  const place = { locator: fileLocator(options.realPath), diskBytes: diskBytesOf(stats), evidence };
  return await describeStored(
    { ...whole, ...place, ...definedOnly({ grewAtMs: growthTimeOf(stats) }), version: versionOf(stats, head) },
    options,
    head,
  );
}

/** Like {@link describeFile}, wherever the bytes are stored. */
export async function describeStored(
  file: LogFile,
  options: DescribeOptions,
  head = headOf(file),
): Promise<readonly (InputFile | InputError)[]> {
  const log = await describeLog(file, head, options);
  return log === "archive" ? await describeMembers(file, options) : [log];
}

async function describeLog(file: LogFile, head: Uint8Array, options: DescribeOptions): Promise<InputFile | "archive"> {
  const { read: readStored, size, diskBytes, evidence, keepText, ...origin } = file;
  const { format, findsDoubts, excludesPartialLine = false, formatOf: detectIn = formatOf } = options;
  if (isParquet(head) && (await isSummary(file))) {
    const problem = `"${file.path}" only describes the other files of a Parquet dataset. Query its directory instead.`;
    if (options.isOnlyInput === true) throw new InputError("unsupported", file.path, problem);
    return { ...origin, size: 0, format: "plain", isEmpty: true, isFullySampled: true, hasInvalidUtf8: false };
  }
  const { encoding, bytes, isWhole, isArchive, columns, text } = await sampleText(file, head, format);
  if (isArchive) return "archive";
  const isTable = options.isTable === true || isTablePath(file.path);
  if (encoding !== undefined) {
    const sample = { bytes, isWhole, isTable, referenceMs: file.mtimeMs };
    const detect: Detect = () => {
      if (columns !== undefined && (isDetected(format) || withoutFieldSets(withoutMasks(format)) === "json")) {
        const inferred = detectIn(sample, format, false);
        const declared = withDeclaredColumns(inferred.format, columns, inferred.isEmpty);
        const shown = maskSample(sample, inferred.mask);
        const checked =
          findsDoubts === false ? [] : [...doubtsOf(declared, shown), ...missedColumnDoubts(declared, shown.bytes)];
        const found = inferred.isEmpty ? [NO_ROWS] : checked;
        const doubts = [...found, ...(inferred.doubts ?? [])];
        // A table has columns even without rows.
        return { ...inferred, format: declared, ...(doubts.length > 0 && { doubts }), isEmpty: false };
      }
      const readEnd = size > MAX_DECODED_BYTES ? undefined : () => endOfText({ ...origin, size, encoding });
      const sampled = detectIn(
        { ...sample, origin: columns ? undefined : { ...evidence, readEnd } },
        format,
        findsDoubts,
      );
      // The first row of a table need not be its oldest.
      if (columns !== undefined) return sampled;
      const decode = () => (readEnd ? shortText({ ...origin, size, encoding }) : undefined);
      const stepped = isWhole
        ? formatOfWholeText(sampled, bytes, file.mtimeMs)
        : encodedFormatWithSteps(sampled, { ...firstTimeOf(sampled.format, bytes), mtimeMs: file.mtimeMs }, decode);
      return { ...sampled, format: stepped, ...startOf(stepped, bytes), ...firstTimeOf(stepped, bytes) };
    };
    const detected = columns === undefined ? detectOrDefer(sample, options, detect) : detect();
    const decoded = text && keepText?.(text);
    return { ...origin, ...(decoded && { locator: { ...file.locator, decoded } }), size, encoding, ...detected };
  }
  const holeSize = head[0] === 0 && file.versionPath === undefined ? endOfHole(readStored, size, diskBytes) : 0;
  const start = file.locator.within?.start ?? 0;
  const hole = holeSize > 0 && { locator: { ...file.locator, within: { start: start + holeSize, end: start + size } } };
  const read: ReadAt = (target, position) => readStored(target, holeSize + position);
  const textSize = excludesPartialLine ? endOfLastLine(read, size - holeSize) : size - holeSize;
  const sample = { ...sampleOf(read, textSize, file.mtimeMs, holeSize === 0 ? head : undefined), isTable };
  const plain = { ...origin, ...hole, size: textSize };
  const detect: Detect = () => {
    const sampled = detectIn({ ...sample, origin: evidence }, format, findsDoubts);
    // Each probe of an object would be a request.
    if (file.locator.object !== undefined) return sampled;
    // Detection may be deferred until the descriptor is closed.
    const open: PlainText["open"] = (use) =>
      sample.isWhole ? use(readerOfBytes(sample.bytes)) : withReader(plain, use);
    return { ...sampled, format: formatWithSteps(sampled, { ...plain, open }) };
  };
  return { ...plain, ...detectOrDefer(sample, options, detect) };
}

/** Decoding reports a damaged footer. */
const isSummary = async (file: LogFile): Promise<boolean> =>
  await (await import("../decoding/parquet.js")).isParquetSummary(file.path, file).catch(() => false);

type Detect = DeferredDetection["detect"];

function detectOrDefer(
  sample: FormatSample,
  { defersDetection = false, format }: DescribeOptions,
  detect: Detect,
): ReturnType<Detect> & Pick<InputFile, "deferred"> {
  if (
    !defersDetection ||
    format !== undefined ||
    sample.isTable === true ||
    sample.bytes.length === 0 ||
    !hasVerbatimLines(sample)
  )
    return detect();
  return {
    format: "plain",
    isEmpty: false,
    isFullySampled: sample.isWhole === true,
    hasInvalidUtf8: false,
    deferred: { head: sample.bytes, detect },
  };
}

/** These are ZIP archives, but of code. */
const PROGRAM_PACKAGE = /\.(?:jar|war|ear|whl|egg|nupkg|apk)$/i;

async function describeMembers(
  archive: LogFile,
  options: DescribeOptions,
): Promise<readonly (InputFile | InputError)[]> {
  const open = await options.openArchive();
  const members: { readonly member: LogFile; log: InputFile | InputError }[] = [];
  const binaries: string[] = [];
  for (const entry of open.members) {
    const { name, start, end, mtimeMs = archive.mtimeMs } = entry;
    const path = `${archive.path}/${name}`;
    if (isContainerMetadata(name) || options.isSelected?.(path) === false) continue;
    const stored = {
      read: readerAt(open.descriptor, start, open.key),
      locator: memberLocator(open, entry),
      keepText: undefined,
    };
    // The time of a ZIP member is usually local, and has no zone.
    const evidence = open.kind === "tar" ? { times: { mtimeMs } } : undefined;
    const member = { ...archive, ...stored, path, versionPath: archive.path, size: end - start, mtimeMs, evidence };
    const head = headOf(member);
    const type = entry.unsupportedType ?? unsupportedTypeOf(head);
    if (isBinary(head) || PROGRAM_PACKAGE.test(name)) binaries.push(name);
    else if (type !== undefined) members.push({ member, log: unsupportedMember(path, type, archive.path) });
    else members.push({ member, log: await describeMember(member, archive.path, options) });
  }
  const zones = zonesOfMembers(members.flatMap(({ log }) => (log instanceof InputError ? [] : log)));
  for (const entry of members) {
    const { member, log } = entry;
    const earlier = log instanceof InputError || log.zoneReason !== "none" ? undefined : zones(log.path);
    if (earlier !== undefined)
      entry.log = await describeMember({ ...member, evidence: { earlier } }, archive.path, options);
  }
  const found = members.map(({ log }) => log);
  if (found.length === 0) return [InputError.about("skipped", archive.path, "has no logs.")];
  if (binaries.length === 0) return found;
  const note = `Skipped binary files in "${archive.path}": ${nameList(binaries)}.`;
  return found.map((log) => (log instanceof InputError ? log : { ...log, note }));
}

async function describeMember(
  member: LogFile,
  archivePath: string,
  options: DescribeOptions,
): Promise<InputFile | InputError> {
  const { path } = member;
  const whole = { ...options, excludesPartialLine: false, defersDetection: false };
  const log = await describeLog(member, headOf(member), whole).catch(keepInputError);
  return log === "archive" ? unsupportedMember(path, "an archive in an archive", archivePath) : log;
}

function unsupportedMember(path: string, type: string, archivePath: string): InputError {
  const others = shellWord(`${archivePath}/**/*.log`);
  const advice = `Extract "${archivePath}" first, or select the other members with a condition on _file or a glob such as ${others}.`;
  return InputError.about("unsupported", path, `is ${type}, which logmr cannot read. ${advice}`);
}

/** Returns a function that finds the zone of a member in the newest member of the same log that has evidence of it. */
function zonesOfMembers(logs: readonly InputFile[]): (path: string) => FileOrigin["earlier"] {
  const zones = new Map<string, FileOrigin["earlier"]>();
  for (const log of logs.toSorted((left, right) => left.mtimeMs - right.mtimeMs)) {
    const zone = inferredZoneOf(log);
    if (zone !== undefined) zones.set(unrotatedPath(log.path), { zone, atMs: log.mtimeMs });
  }
  return (path) => zones.get(unrotatedPath(path));
}

function keepInputError(error: unknown): InputError {
  if (error instanceof InputError) return error;
  throw error;
}
