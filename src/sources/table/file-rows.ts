/** The rows of the file table: one for each file and requested format. A row follows its file through renames. */

import { setImmediate } from "node:timers/promises";
import { Cache } from "../../base/cache.js";
import { CACHES, maxBytesOf } from "../../base/cache-limits.js";
import type { Digest } from "../../base/ids.js";
import { orElse } from "../../base/or-else.js";
import { FormatError } from "../../engine/front/formats.js";
import type { FileDescription } from "../../ports/source-catalog.js";
import { pathOfOpen } from "../files/descriptor-path.js";
import { isSettled } from "../files/directory-state.js";
import { exactStat, identityOf } from "../files/file-identity.js";
import { type Fingerprint, fingerprintAt, pagesOf } from "../files/fingerprint.js";
import { readerAt } from "../files/read-at.js";
import type { FileStat } from "../model/file-state.js";
import { InputError } from "../model/input-error.js";
import { isBeingWritten, MAX_PRESUMED_MS, QUIET_MS } from "../model/quiet-time.js";
import { fileLocator } from "../reading/open-reader.js";
import { digestsOf, sampledDescription } from "../sampling/job-description.js";
import { sampleKeys } from "../sampling/sample-keys.js";
import { formatWithSteps } from "../zones/find-clock-steps.js";
import { rememberedZone } from "../zones/remembered-zones.js";
import { isUnwritten, type PaddedEnd, paddedEndOf } from "./padded-end.js";
import { type FileRequest, formatProblem, QUICK_DIGEST_BYTES, type SlowReads } from "./slow-reads.js";
import { type TextState, textStateOf } from "./text-state.js";

/** Estimates of memory. */
const BYTES = { row: 900, description: 300, digest: 60 };
/** The sample of keys depends on the number of files, so a file can have any number of descriptions. */
const MAX_DESCRIPTIONS = 4;
const SWEEP_BATCH = 256;

type Version = Pick<FileStat, "dev" | "ino" | "size" | "mtimeMs" | "ctimeMs" | "birthtimeMs">;
export type RowRequest = Omit<FileRequest, "descriptor" | "excludesPartialLine">;

export interface DescribedRow {
  /** The file, or the members of an archive. */
  readonly files: readonly (FileDescription | InputError)[];
  /** The file as it was described. Absent if the requested format does not fit. See `DiskVersion`. */
  readonly end?: Fingerprint & { readonly mtimeMs: number };
  /** See `DescribedFile.prefix`. */
  readonly prefix?: string | undefined;
  /** Absent unless the file is long, and the table reads it itself. */
  readonly paddedEnd?: PaddedEnd | undefined;
}

interface Row {
  readonly version: Version;
  readonly location: string;
  /** Whether any later change is certain to show in `version`. */
  readonly isSettled: boolean;
  readonly excludesPartialLine: boolean;
  /** Undefined if the inspector describes the file. */
  readonly text: TextState | undefined;
  /** The size at which `text` was last found to be undefined. That is examined again when the file has doubled. */
  readonly slowBytes: number;
  /** The Unix time since which `text` has been presumed. */
  readonly presumedAtMs: number | undefined;
  /** The zone that the node remembered for the log. A file without evidence of its own follows it. */
  readonly logZone: string | undefined;
  /** By {@link variantOf}, oldest first. */
  readonly described: readonly (readonly [string, DescribedRow])[];
  isUsed: boolean;
}

const keyOf = (file: Version, { format }: RowRequest): string => `${identityOf(file)}\0${format}`;

const variantOf = ({ detail, keySampleBytes, path }: RowRequest): string => `${detail} ${keySampleBytes} ${path}`;

function bytesOf({ location, described }: Row): number {
  let bytes = BYTES.row + location.length;
  for (const [variant, { files }] of described) {
    const [file] = files;
    if (file === undefined || file instanceof InputError) continue;
    bytes += BYTES.description + variant.length + file.format.length + file.leafDigests.length * BYTES.digest;
  }
  return bytes;
}

const isOverdue = ({ presumedAtMs }: Pick<Row, "presumedAtMs">, wallMs: number): boolean =>
  presumedAtMs !== undefined && Math.abs(wallMs - presumedAtMs) > MAX_PRESUMED_MS;

/**
 * Whether a row still describes a file. An unterminated last line starts to count once the file is idle. For a padded file, the
 * result is false without a `descriptor`.
 */
function isCurrent({ version, text, ...row }: Row, now: Version, wallMs: number, descriptor?: number): boolean {
  const isSame = now.size === version.size && now.mtimeMs === version.mtimeMs && now.ctimeMs === version.ctimeMs;
  const hasSameEnd = text?.sealedSize === now.size || row.excludesPartialLine === isBeingWritten(now.mtimeMs, wallMs);
  if (!row.isSettled || !isSame || !hasSameEnd || isOverdue(row, wallMs)) return false;
  if (text?.sampled.zoneReason !== "own" && row.logZone !== rememberedZone(row.location)?.zone) return false;
  return row.described.every(
    ([, { paddedEnd }]) => paddedEnd === undefined || (descriptor !== undefined && isUnwritten(descriptor, paddedEnd)),
  );
}

/** A program that buffers its log writes whole blocks, so it usually stops within a line. */
const WRITE_BLOCK_BYTES = 4096;

/** The last words of a program that has just crashed may lack a newline. */
function noteOnLastLine(path: string, { size, scanSize }: TextState): Pick<FileDescription, "note"> {
  if (scanSize === size || size % WRITE_BLOCK_BYTES === 0) return {};
  return {
    note: `the last line of "${path}" has no newline, so it is not read until ${QUIET_MS / 1000} s after the last write.`,
  };
}

/** A file has been read for the first time or decoded again, or it has no row because the table is full. */
export type TableEvent = "new-file" | "full";

/** Leaves room for rows to grow. */
const FULL_SHARE = 0.9;

export class FileRows {
  readonly #rows = new Cache<string, Row>({ ...CACHES.fileTable, bytesOf });
  readonly #slow: SlowReads;
  readonly #onEvent: ((event: TableEvent) => void) | undefined;

  constructor(slow: SlowReads, onEvent?: (event: TableEvent) => void) {
    this.#onEvent = onEvent;
    this.#slow = slow;
  }

  /** Returns the description of a file that has not changed since it was last read. */
  known(file: Version, request: RowRequest, descriptor?: number): DescribedRow | undefined {
    const row = this.#rows.get(keyOf(file, request));
    if (row === undefined || !isCurrent(row, file, request.wallMs, descriptor)) return undefined;
    row.isUsed = true;
    const wanted = variantOf(request);
    return row.described.find(([variant]) => variant === wanted)?.[1];
  }

  /**
   * Brings the row of an open file up to date. `statAtMs` is a Unix time before `file` was taken. For `needsSample`, see
   * `TextRequest.checksSample`. Throws if the file cannot be read.
   */
  async refresh(
    descriptor: number,
    file: Version,
    statAtMs: number,
    asked: RowRequest,
    needsSample: boolean,
  ): Promise<DescribedRow> {
    const known = this.known(file, asked, descriptor);
    if (known !== undefined) return known;
    const { dev, ino, size, mtimeMs, ctimeMs, birthtimeMs } = file;
    const version = { dev, ino, size, mtimeMs, ctimeMs, birthtimeMs };
    const request = { ...asked, descriptor, excludesPartialLine: isBeingWritten(mtimeMs, asked.wallMs) };
    const { path, location, excludesPartialLine } = request;
    const key = keyOf(file, request);
    const before = this.#rows.get(key);
    // Without a description, nothing shows whether the file is padded.
    const same = before?.described.length && isCurrent(before, file, request.wallMs, descriptor) ? before : undefined;
    const checksSample = needsSample || (before !== undefined && isOverdue(before, request.wallMs));
    // The searched lines of the old row move on, so that row must not outlive a failure.
    this.#rows.delete(key);
    const staysSlow = before !== undefined && size > before.version.size && size < 2 * before.slowBytes;
    let text: TextState | undefined;
    try {
      text =
        same !== undefined || staysSlow
          ? before?.text
          : textStateOf({ ...request, stats: file, checksSample }, before?.text);
    } catch (error) {
      if (!(error instanceof FormatError)) throw error;
      return { files: [formatProblem(path, error)] };
    }
    const slowBytes = staysSlow ? before.slowBytes : text === undefined ? size : 0;
    const presumedAtMs = text?.isPresumed ? (before?.presumedAtMs ?? request.wallMs) : undefined;
    const state = { version, location, text, slowBytes, presumedAtMs, excludesPartialLine, isUsed: true };
    const row = {
      ...state,
      logZone: rememberedZone(location)?.zone,
      isSettled: same !== undefined || isSettled(file, statAtMs),
      described: same?.described ?? [],
    };
    const isStored = before !== undefined || this.#hasRoom();
    if (isStored) this.#rows.set(key, row);
    const found = await (text ? this.#describeText(text, version, request) : this.#describeSlowly(version, request));
    if (before === undefined) this.#onEvent?.(isStored ? "new-file" : "full");
    else if (text === undefined) this.#onEvent?.("new-file");
    const [first, ...others] = found.files;
    // The members of an archive are not stored, because the inspector must keep it open for their scans.
    const isWhole = others.length === 0 && !(first instanceof InputError) && first?.path === path && !first.problem;
    if (isWhole && found.end?.offset === size && this.#rows.get(key) === row) {
      const described = [...row.described, [variantOf(request), found] as const].slice(-MAX_DESCRIPTIONS);
      this.#rows.set(key, { ...row, described });
    }
    return found;
  }

  /** The first search for duplicates reads the start of every compressed file, before any has a row. */
  countComparison(): void {
    this.#onEvent?.("new-file");
  }

  /** If more files are in use than fit, evicting the oldest row would lose each one just before its next use. */
  #hasRoom(): boolean {
    const [[, oldest] = []] = this.#rows;
    return oldest?.isUsed !== true || this.#rows.bytes < FULL_SHARE * maxBytesOf(CACHES.fileTable);
  }

  async #describeText(text: TextState, { mtimeMs }: Version, request: FileRequest): Promise<DescribedRow> {
    const { descriptor, path, location, keySampleBytes, detail } = request;
    const { size, scanSize, sealedSize, sampled, headBytes, headCrc32, lastCrc32, prefix } = text;
    const locator = fileLocator(pathOfOpen(descriptor, location));
    const stepped = formatWithSteps(sampled, { size: scanSize, mtimeMs, open: (use) => use(readerAt(descriptor)) });
    const input = { ...sampled, format: stepped, path, locator, size: scanSize, mtimeMs, version: undefined };
    const { format, isFullySampled } =
      keySampleBytes > 0
        ? sampleKeys(
            input,
            input.format,
            keySampleBytes,
            text.searched && { lines: text.searched, isPresumed: text.isPresumed, read: readerAt(descriptor) },
          )
        : input;
    const leafDigests = detail === "versions" ? await this.#digestsOf(descriptor, scanSize) : [];
    const file = {
      ...sampledDescription({ ...input, isFullySampled }),
      size,
      sealedSize,
      format,
      leafDigests,
      ...noteOnLastLine(path, text),
    };
    const end = { offset: size, headBytes, headCrc32, lastCrc32, mtimeMs };
    return { files: [file], end, prefix, paddedEnd: paddedEndOf(descriptor, file) };
  }

  async #digestsOf(descriptor: number, fileBytes: number): Promise<readonly Digest[]> {
    if (fileBytes <= QUICK_DIGEST_BYTES) return digestsOf(readerAt(descriptor), fileBytes);
    const [digests] = await this.#slow.digests([{ descriptor, start: 0, fileBytes }]);
    if (digests === undefined) throw new RangeError(`cannot read the first ${fileBytes} bytes`);
    return digests;
  }

  async #describeSlowly(version: Version, request: FileRequest): Promise<DescribedRow> {
    const earlierZone = rememberedZone(request.location);
    const files = (await this.#slow.describeFile({ ...request, earlierZone })).map((file) =>
      "code" in file ? new InputError(file.code, file.path, file.message) : file,
    );
    // The file may have grown before the inspector read it.
    const [first] = files;
    const own = first instanceof InputError || first?.path !== request.path || first.problem ? undefined : first;
    const { size, mtimeMs } = own ?? version;
    const paddedEnd = own && paddedEndOf(request.descriptor, own);
    return { files, end: { ...fingerprintAt(pagesOf(readerAt(request.descriptor)), size), mtimeMs }, paddedEnd };
  }

  /** Drops the rows that have not been used since the last sweep, and whose files are no longer where they were. */
  async sweep(): Promise<void> {
    for (const [index, [key, row]] of [...this.#rows].entries()) {
      const isThere = (): boolean => identityOf(exactStat(row.location)) === identityOf(row.version);
      if (!row.isUsed && !orElse(isThere, false)) this.#rows.delete(key);
      row.isUsed = false;
      if (index % SWEEP_BATCH === SWEEP_BATCH - 1) await setImmediate();
    }
  }
}
