/** Feeds the lines of file ranges to the batch programs that aggregate them. */

import { assert } from "../base/assert.js";
import { countSkipped } from "../base/skip-steps.js";
import type { BundledFile } from "../job/bundled-files.js";
import { droppedField } from "../job/dropped-values.js";
import { type Finding, fromClauseFinding, isContradiction } from "../job/findings.js";
import { formatWithin, segmentsOf } from "../job/format-segments.js";
import type { ScanCounters } from "../job/result.js";
import { NO_COUNTERS } from "../job/result.js";
import type { ByteRange } from "../job/tree.js";
import type { Batch } from "./batches/batch.js";
import { noFailures } from "./batches/step.js";
import { type ByteReader, readToEnd } from "./byte-reader.js";
import { BlockScan, type ScanTally } from "./columns/block-scan.js";
import type { FilePart } from "./columns/columnar-file.js";
import { hasIndependentRows, scanColumnar } from "./columns/columnar-scan.js";
import { directiveOf } from "./formats/definitions/changing-format.js";
import { steppedSegmentsOf, stepsOf } from "./formats/definitions/clock-steps.js";
import { withOwner } from "./formats/inference/own-columns.js";
import { formatWithKeys } from "./formats/inference/record-keys.js";
import { unescapedName } from "./formats/model/escaped-names.js";
import type { Format } from "./formats/model/format.js";
import { type LineEvents, type LineRange, LineSplitter, type RowKind } from "./formats/steps/line-splitter.js";
import { inputEnded } from "./formats/steps/scan-error.js";
import type { Address } from "./kernels/kernel-exports.js";
import { maskedReader } from "./masking/masked-reader.js";
import { filePositionOf } from "./operators/file-position.js";
import type { UnparsedLine } from "./operators/first-unparsed.js";
import { LineReader } from "./operators/line-reader.js";
import { readFully } from "./operators/read-fully.js";
import { affectsPlan } from "./operators/sample-checks.js";
import { SmallFiles } from "./operators/small-files.js";
import { BatchProgram } from "./pipeline/batch-program.js";
import type { DerivedGroups } from "./pipeline/derived-groups.js";
import { encodingCheck } from "./pipeline/encoding-check.js";
import { keysReadBy } from "./pipeline/keys-read.js";
import type { PlanGroups } from "./pipeline/plan-groups.js";
import { SegmentedProgram } from "./pipeline/segmented-program.js";
import type { MapPlan } from "./plan.js";
import type { ScannedFile } from "./plan-ranges.js";
import { timeLimitsOf } from "./plan-time.js";
import { ProgramCache } from "./program-cache.js";
import type { ScanEvents } from "./scan-events.js";

/** A file range to scan. */
export interface VertexRange extends Omit<LineRange, "fileName">, ScannedFile {
  /** Set if threads share a columnar file. */
  readonly part?: FilePart;
  /** If the text is a part of a log: returns up to `length` bytes that precede it. Only the time of a crash depends on them. */
  readonly readBefore?: ((length: number) => Uint8Array) | undefined;
  /** The file's index in the manifest, which orders rows. Defaults to 0. */
  readonly fileIndex?: number;
}

/** Receives the counters of a scan. */
interface ScanTotals {
  addCounters(counters: ScanCounters, coverageBytes: number): void;
  noteUnparsed(found: UnparsedLine): void;
}

function formatFor(name: string, plans: readonly MapPlan[]): Format {
  const keys = new Map(plans.flatMap(({ recordKeys = [] }) => recordKeys).map((key) => [key.name, key]));
  return formatWithKeys(name, [...keys.values()], plans[0]?.isAdaptive === true);
}

export class RangeScanner {
  readonly #batch: Batch;
  readonly #lines: LineReader;
  #smallFiles: SmallFiles | undefined;
  readonly #groupings: readonly PlanGroups[];
  readonly #derived: DerivedGroups;
  readonly #totals: ScanTotals;
  /** By format, and by the plans that read the file. */
  readonly #programs: ProgramCache;
  /** For each grouping, the files that it reads, unless it reads all. */
  readonly #files: readonly (ReadonlySet<string> | undefined)[];
  /** The position at which the previous range started. */
  #position = 0n;

  constructor(batch: Batch, groupings: readonly PlanGroups[], derived: DerivedGroups, totals: ScanTotals) {
    this.#batch = batch;
    this.#programs = new ProgramCache(batch);
    this.#lines = new LineReader(batch.kernels, batch.lines, batch.records);
    this.#groupings = groupings;
    this.#derived = derived;
    this.#totals = totals;
    this.#files = groupings.map(({ plan }) => plan.input?.files && new Set(plan.input.files));
  }

  /** Clears the recorded unparsed lines. */
  reset(): void {
    for (const program of this.#programs.values()) program.unparsed = undefined;
  }

  /** See `VertexAccumulator.scan`. */
  scan(reader: ByteReader, range: VertexRange, events: ScanEvents): number {
    if (stepsOf(range.format).length > 0) return this.#scanBetweenSteps(reader, range, events);
    const program = this.#programFor(range);
    if (range.bundled === undefined) return this.#scanFile(program, reader, range, events);
    let answered = 0;
    const { isEnough } = events;
    // Each file is read as if it were alone, so that no record continues in the next one.
    for (const file of range.bundled) {
      const [start, end] = [Math.max(range.start, file.start), Math.min(range.end, file.end)];
      if (start >= end) continue;
      const own = { ...range, start: start - file.start, end: end - file.start, scanSize: file.end - file.start };
      const read: ByteReader["read"] = (target, at) =>
        reader.read(target.subarray(0, Math.max(0, own.scanSize - at)), file.start + at);
      const ownEvents = isEnough === undefined ? {} : { isEnough: (rows: number) => isEnough(answered + rows) };
      answered += this.#scanFile(program, { read, close: () => undefined }, own, ownEvents, file);
      if (isEnough?.(answered)) {
        this.#totals.addCounters(NO_COUNTERS, Math.min(range.end, range.scanSize) - end);
        break;
      }
    }
    events.onProgress?.(Math.min(range.end, range.scanSize) - range.start);
    return answered;
  }

  /** Scans each part of a range in the format that dates its records. A range of several parts gets no zone map. */
  #scanBetweenSteps(reader: ByteReader, range: VertexRange, events: ScanEvents): number {
    if (!Number.isFinite(range.scanSize)) {
      // Only a short stream has steps, and each part looks at the text around it.
      const text = readToEnd((target, position) => reader.read(target, position)) ?? Buffer.alloc(0);
      const read: ByteReader["read"] = (target, position) => text.copy(target, 0, Math.min(position, text.length));
      const whole = { ...range, end: text.length, scanSize: text.length };
      return this.#scanBetweenSteps({ read, close: () => undefined }, whole, events);
    }
    const parts = steppedSegmentsOf(range.format).flatMap(({ start, format }, index, all) => {
      const part = {
        start: Math.max(range.start, start),
        end: Math.min(range.end, all[index + 1]?.start ?? range.end),
      };
      return part.start < part.end ? { ...range, ...part, format } : [];
    });
    const [only, second] = parts;
    if (only !== undefined && second === undefined) return this.scan(reader, only, events);
    const { isEnough, onProgress } = events;
    let answered = 0;
    for (const part of parts) {
      answered += this.scan(reader, part, {
        ...(isEnough && { isEnough: (rows: number) => isEnough(answered + rows) }),
        onProgress: (bytes) => onProgress?.(part.start - range.start + bytes),
      });
      if (!isEnough?.(answered)) continue;
      this.#totals.addCounters(NO_COUNTERS, Math.max(0, Math.min(range.end, range.scanSize) - part.end));
      break;
    }
    return answered;
  }

  #scanFile(
    program: BatchProgram | SegmentedProgram,
    original: ByteReader,
    range: VertexRange,
    events: ScanEvents,
    bundled?: BundledFile,
  ): number {
    const reader = maskedReader(original, range);
    program.setOrigin((bundled ?? range).fileName, range.nodeName, range.nodeZone, range.pod);
    const fileStart = BigInt(bundled?.start ?? 0);
    if (program instanceof BatchProgram) program.fileStart = fileStart;
    program.zoneMap?.begin(events.onSeen !== undefined);
    const filePosition = filePositionOf(range.fileIndex ?? 0) + fileStart;
    const position = filePosition + BigInt(range.start);
    // A program captures only the first unparsed line that it sees, and an earlier range may have an earlier one.
    if (position < this.#position) this.reset();
    this.#position = position;
    const tally: ScanTally = { lines: 0, bytes: 0, answered: 0, isPartial: false, failures: noFailures() };
    const isEnough = (): boolean => {
      if (events.isEnough === undefined) return false;
      tally.isPartial ||= events.isEnough(tally.answered);
      return tally.isPartial;
    };
    const keepBounded = (): void => {
      for (const grouping of this.#groupings) grouping.keepBounded();
    };
    const onBatch = (rows: number, textBytes: number, origin: number, skipped: number): void => {
      const known = program.unparsed;
      const { mayHaveNuls, areObjects } = this.#lines;
      if (rows > 0)
        tally.answered += program.run(rows, tally.failures, filePosition + BigInt(origin), mayHaveNuls, areObjects);
      if (program.unparsed !== undefined && program.unparsed !== known) {
        const line = range.start === 0 ? tally.lines + (program.unparsed.line ?? 0) : undefined;
        this.#totals.noteUnparsed({ ...program.unparsed, line });
      }
      countPrefiltered(program, textBytes, rows, skipped);
      tally.lines += rows + skipped;
      tally.bytes += textBytes;
      keepBounded();
    };
    const onProgress = (doneBytes: number): void => events.onProgress?.(doneBytes);
    const onText = encodingCheck(program, filePosition, tally.failures);
    const scanText = (part: ByteRange): void => {
      const own = { onBatch, isEnough, onProgress: (bytes: number) => onProgress(part.start - range.start + bytes) };
      this.#lines.read(reader, { ...range, ...part }, { ...own, onText }, program);
    };
    if (program instanceof BatchProgram) program.beginUndated(this.#lines, range);
    program.inheritedTimes?.beginRange(reader, range, filePosition);
    const cache = events.isEnough === undefined ? reader.columns : undefined;
    const shared = { batch: this.#programs.batch, filePosition, tally, keepBounded, onProgress };
    const isColumnar = program instanceof BatchProgram && reader.openColumnar !== undefined;
    const file = isColumnar && hasIndependentRows(program) ? reader.openColumnar?.(this.#batch.kernels) : undefined;
    if (isColumnar && file !== undefined) {
      const scanLines = this.#lineScanner(program, range, { onBatch, isEnough });
      scanColumnar({ ...shared, program, scanLines, isEnough }, file, range.part);
    } else if (cache !== undefined && program instanceof BatchProgram && this.#programs.columnsOf(program).isUsable) {
      new BlockScan({ ...shared, program, plan: this.#programs.columnsOf(program), cache, scanText }, range).run();
    } else if ((range.part?.index ?? 0) === 0) scanText(range);
    return this.#count(program, range, tally, events);
  }

  /** Returns a function that scans lines in memory, which start at `offset` in the text of a file. They are valid UTF-8. */
  #lineScanner(
    program: BatchProgram,
    range: VertexRange,
    events: LineEvents,
  ): (text: Uint8Array, offset: number) => void {
    return (text, offset) => {
      const read: ByteReader["read"] = ({ buffer, byteOffset, length }, at) =>
        Buffer.from(buffer, byteOffset, length).fill(text.subarray(at, at + length)).length;
      const onBatch: LineEvents["onBatch"] = (rows, bytes, origin, skipped) =>
        events.onBatch(rows, bytes, offset + origin, skipped);
      const whole = { ...range, start: 0, end: text.length, scanSize: text.length };
      this.#lines.read({ read, close: () => undefined }, whole, { ...events, onBatch }, program);
    };
  }

  /** Reports the counters of a scanned range, and returns the number of its rows that passed the filter. */
  #count(program: BatchProgram | SegmentedProgram, range: VertexRange, tally: ScanTally, events: ScanEvents): number {
    const { lines, answered, failures } = tally;
    const bytes = this.#zoneBytesOf(program, range) ?? tally.bytes;
    const end = Math.min(range.end, range.scanSize);
    const coverageBytes = Number.isFinite(end) ? Math.max(0, end - range.start) : bytes;
    const { unparsed, malformedFields: malformed } = failures;
    const findings = this.#attributed(failures.findings, range);
    const dropped = droppedField(failures.dropped);
    this.#totals.addCounters(
      { lines, bytes, unparsed, malformedFields: malformed, findings, ...dropped },
      coverageBytes,
    );
    // A range with findings gets no zone map. Skipping it would make the result's types depend on the cache.
    if (program.zoneMap !== undefined && !tally.isPartial && failures.findings.length === 0) {
      const { times, hasUndated, malformedFields } = program.zoneMap;
      const parsed = droppedField(program.zoneMap.dropped);
      events.onSeen?.({ lines, bytes, unparsed, malformedFields, coverageBytes, times, hasUndated, ...parsed });
    }
    return answered;
  }

  /** A scan that builds a zone map, or that one could replace, must count the same bytes as it. */
  #zoneBytesOf({ zoneMap }: BatchProgram | SegmentedProgram, range: VertexRange): number | undefined {
    if (range.zoneBytes === undefined) return undefined;
    const usesZones = zoneMap !== undefined || this.#groupings.some(({ plan }) => timeLimitsOf(plan) !== undefined);
    return usesZones ? range.zoneBytes : undefined;
  }

  /** See `ScanAccumulator.keysReadIn`. */
  keysReadIn(range: VertexRange): readonly string[] | undefined {
    // One column may identify the secret in another, so a mask needs whole rows.
    if (range.mask !== undefined) return undefined;
    const plans = this.#readersOf(range).map(({ plan }) => plan);
    const keys = keysReadBy(plans, formatFor(range.format, plans));
    return keys?.map(unescapedName);
  }

  /** See `VertexAccumulator.scanFiles`. */
  scanFiles<File extends VertexRange>(
    files: readonly File[],
    open: (file: File) => ByteReader,
    events: ScanEvents,
  ): number {
    const [first] = files;
    const program = first && stepsOf(first.format).length === 0 ? this.#programFor(first) : undefined;
    const areEquivalent = files.every(
      (file) => file.format === first?.format && file.nodeName === first.nodeName && this.#isReadAlike(file, first),
    );
    if (program instanceof BatchProgram && areEquivalent && program.canMixFiles && events.onSeen === undefined) {
      program.setOrigin("", first?.nodeName ?? null, first?.nodeZone);
      return this.#scanTogether(program, files, open, events);
    }
    let answered = 0;
    let doneBytes = 0;
    const isEnough = (rows: number): boolean => events.isEnough?.(answered + rows) === true;
    for (const file of files) {
      const reader = open(file);
      try {
        const onProgress = (bytes: number): void => events.onProgress?.(doneBytes + bytes);
        answered += this.scan(reader, file, { ...events, isEnough, onProgress });
      } finally {
        reader.close();
      }
      doneBytes += file.scanSize;
      if (isEnough(0)) break;
    }
    return answered;
  }

  #scanTogether<File extends VertexRange>(
    program: BatchProgram,
    files: readonly File[],
    open: (file: File) => ByteReader,
    events: ScanEvents,
  ): number {
    const { kernels, lines: batchLines, records } = this.#batch;
    this.#smallFiles ??= new SmallFiles(kernels, new LineSplitter(kernels, batchLines, records));
    const smallFiles = this.#smallFiles;
    program.zoneMap?.begin(false);
    const failures = noFailures();
    let [lines, bytes, answered, doneBytes] = [0, 0, 0, 0];
    const onBatch = (rows: number, textBytes: number, skipped: number): void => {
      const known = program.unparsed;
      if (rows > 0) answered += program.run(rows, failures, 0n);
      if (program.unparsed !== undefined && program.unparsed !== known) {
        const { file, offset, line } = smallFiles.lineAt(Number(program.unparsed.position));
        const position = filePositionOf(fileAt(file).fileIndex ?? 0) + BigInt(offset);
        this.#totals.noteUnparsed({ ...program.unparsed, position, line });
      }
      countPrefiltered(program, textBytes, rows, skipped);
      lines += rows + skipped;
      bytes += textBytes;
      for (const grouping of this.#groupings) grouping.keepBounded();
      events.isEnough?.(answered);
      events.onProgress?.(doneBytes);
    };
    const fileAt = (index: number): File => {
      const file = files[index];
      assert(file !== undefined, "only these files are read");
      return file;
    };
    const read = (index: number, to: Address): void => {
      const file = fileAt(index);
      const { scanSize: size } = file;
      const reader = open(file);
      try {
        const taken = readFully(kernels, to, maskedReader(reader, file), 0, size);
        if (taken < size) throw inputEnded(taken, size);
      } finally {
        reader.close();
      }
      doneBytes += size;
    };
    let aloneBytes = 0;
    const scanAlone = (index: number): void => {
      const reader = open(fileAt(index));
      try {
        answered += this.#scanFile(program, reader, fileAt(index), {});
      } finally {
        reader.close();
      }
      aloneBytes += fileAt(index).scanSize;
    };
    const sizes = files.map(({ scanSize }) => scanSize);
    smallFiles.read(sizes, program, { onBatch, read, scanAlone });
    const { unparsed, malformedFields } = failures;
    const findings = this.#attributed(failures.findings, fileAt(0));
    const dropped = droppedField(failures.dropped);
    this.#totals.addCounters({ lines, bytes, unparsed, malformedFields, findings, ...dropped }, doneBytes - aloneBytes);
    return answered;
  }

  /** Returns the program for a range. If the format can change within the range, the program switches with it. */
  #programFor(range: VertexRange): BatchProgram | SegmentedProgram {
    const format = formatWithin(range.format, range);
    const segments = segmentsOf(format);
    const isStream = !Number.isFinite(range.end) && directiveOf(format) !== undefined;
    if (segments.length === 1 && !isStream) return this.#programOf(format, range);
    const filePosition = filePositionOf(range.fileIndex ?? 0);
    return new SegmentedProgram(this.#batch, { segments, filePosition, isStream }, (name) =>
      this.#programOf(name, range),
    );
  }

  #programOf(formatName: string, range: VertexRange): BatchProgram {
    const readers = this.#readersOf(range);
    const name = `${readers.map((grouping) => this.#groupings.indexOf(grouping)).join()} ${formatName}`;
    return this.#programs.get(name, (batch) => {
      const scanned = readers.filter((grouping) => !this.#derived.has(grouping));
      const plans = readers.map(({ plan }) => plan);
      return new BatchProgram(batch, scanned, formatFor(formatName, plans));
    });
  }

  /** Returns the groupings that read a file. */
  #readersOf(range: VertexRange): readonly PlanGroups[] {
    return this.#groupings.filter((_, index) => this.#reads(index, range));
  }

  #reads(grouping: number, { fileName, clauses }: VertexRange): boolean {
    const [files, input] = [this.#files[grouping], this.#groupings[grouping]?.plan.input];
    return files === undefined || (clauses?.includes(input?.from ?? "") ?? files.has(fileName));
  }

  #isReadAlike(one: VertexRange, other: VertexRange): boolean {
    return this.#files.every((_, index) => this.#reads(index, one) === this.#reads(index, other));
  }

  /** The sides of a join may have columns of the same name, and a finding must widen only one of them. */
  #attributed(all: readonly Finding[], range: VertexRange): readonly Finding[] {
    const plans = all.length === 0 ? [] : this.#readersOf(range).map(({ plan }) => plan);
    const input = plans[0]?.input;
    const keys = plans.flatMap(({ recordKeys = [] }) => recordKeys);
    const findings = all
      .filter((one) => !isContradiction(one) || plans.some((plan) => affectsPlan(plan, one)))
      .map((one) => withOwner(one, range.format, keys));
    return input?.files === undefined ? findings : findings.map((finding) => fromClauseFinding(finding, input.from));
  }
}

/** Without needles, the skipped lines of a batch are the continuations of its records. */
function countPrefiltered(program: Pick<RowKind, "needle">, bytes: number, rows: number, skipped: number): void {
  if (program.needle !== undefined && skipped > 0) countSkipped("prefilter", (bytes * skipped) / (rows + skipped));
}
