/**
 * Remembers the formats of files, so that an ordinary append costs no detection. A file is recognized by its text, so its format
 * survives rotation. It is detected again when:
 * - its start has been rewritten, or it has doubled;
 * - its new lines stop parsing, in a way that no earlier detection has seen;
 * - it is short, and its new lines have other keys or types;
 * - its zone may have changed, or the day that determines its year.
 */

import { crc32 } from "node:zlib";
import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { digestOf } from "../../base/digest.js";
import {
  arrayDoubts,
  blankDoubtsOf,
  daysOf,
  findingBlanks,
  fitsColumns,
  problemsOfLines,
  unitDoubts,
} from "../../engine/front/formats.js";
import type { Sample, SampledFormat } from "../model/source.js";
import { formatOf, SAMPLE_BYTES } from "../reading/sample.js";
import { keepsZone } from "../zones/log-zone.js";

/** The memory of an entry without its format. */
const FILE_BYTES = 800;
/** Each line of a shorter file can change its format. */
const KEY_BYTES = 1024;
/** A file with more kinds of problems is not detected again for another. */
const MAX_PROBLEMS = 32;
const NEWLINE = 0x0a;

export interface KnownFile {
  readonly sampled: SampledFormat;
  /** The size of the text when its format was detected. */
  readonly detectedBytes: number;
  /** See `daysOf`. */
  readonly days: string;
  /** The problems of appended lines after which detection has returned the same format. See `problemsOfLines`. */
  readonly problems: readonly string[];
  /** The last sample that was read whole. `rest` identifies everything in it except the head. */
  readonly textBytes: number;
  readonly headBytes: number;
  readonly headCrc32: number;
  readonly rest: string;
}

/** A file that has only grown. */
export interface Growth {
  /** The size of its text now. */
  readonly textBytes: number;
  /** The whole lines that were appended. For a long file, the last of them suffice. */
  readonly appended: Uint8Array;
  /** Has at least the first and the last page of the text. */
  readonly edges: Sample;
}

/** Returns a function like `detect`, which remembers its results. */
export function knownFormats(detect = formatOf): typeof formatOf {
  const files = new Cache<string, KnownFile>({
    ...CACHES.detectedFormats,
    bytesOf: ({ sampled }) => FILE_BYTES + sampled.format.length,
  });
  return (sample, requested, findsDoubts = true) => {
    const { bytes, isWhole, origin, isTable } = sample;
    const key = digestOf(
      JSON.stringify([requested, findsDoubts, isWhole, origin?.times?.createdMs, isTable]),
      bytes.subarray(0, KEY_BYTES),
    );
    const next = knownAfter(files.get(key), sample, () => detect(sample, requested, findsDoubts));
    files.set(key, next);
    return next.sampled;
  };
}

/** Returns what is known about a file after another sample. `last` may be about any text. */
export function knownAfter(last: KnownFile | undefined, sample: Sample, detect: () => SampledFormat): KnownFile {
  const { bytes, middle = "", end = "", textBytes = bytes.length } = sample;
  const seen = { textBytes, headBytes: bytes.length, headCrc32: crc32(bytes), rest: `${crc32(middle)} ${crc32(end)}` };
  const known = last && crc32(bytes.subarray(0, last.headBytes)) === last.headCrc32 ? last : undefined;
  const appended =
    known && (known.textBytes === textBytes && known.rest === seen.rest ? NO_TEXT : appendedIn(sample, known));
  if (known && appended && keepsFormat(known, { textBytes, appended, edges: sample })) return { ...known, ...seen };
  const sampled = detect();
  const isConfirmed = appended !== undefined && sampled.format === known?.sampled.format;
  const problems = isConfirmed ? [...new Set([...known.problems, ...problemsOfLines(sampled.format, appended)])] : [];
  return { ...seen, sampled, detectedBytes: textBytes, days: daysOf(sampled.format, sample), problems };
}

const NO_TEXT = new Uint8Array();

/** Returns undefined unless the text has grown. A short one must have grown by whole lines. */
function appendedIn({ bytes, end, textBytes = bytes.length }: Sample, known: KnownFile): Uint8Array | undefined {
  const count = textBytes - known.textBytes;
  if (count <= 0) return undefined;
  if (end !== undefined) return lastLinesOf(end, count);
  return bytes[known.textBytes - 1] === NEWLINE && bytes.at(-1) === NEWLINE ? bytes.subarray(-count) : undefined;
}

/** Returns the whole lines of `end`, which may start within a line, that are at least partly in its last `count` bytes. */
export function lastLinesOf(end: Uint8Array, count: number): Uint8Array {
  const before = count >= end.length ? -1 : end.lastIndexOf(NEWLINE, end.length - count - 1);
  return end.subarray((before < 0 ? end.indexOf(NEWLINE) : before) + 1, end.lastIndexOf(NEWLINE) + 1);
}

/** Whether a file that has only grown keeps its format without another detection. */
export function keepsFormat(known: KnownFile, { textBytes, appended, edges }: Growth): boolean {
  const { sampled, detectedBytes, problems } = known;
  const isShort = textBytes <= SAMPLE_BYTES;
  if (!keepsZone(sampled, edges) || daysOf(sampled.format, edges) !== known.days) return false;
  if (textBytes === detectedBytes) return true;
  if (detectedBytes < KEY_BYTES || textBytes >= 2 * detectedBytes || isShort !== detectedBytes <= SAMPLE_BYTES)
    return false;
  if (appended.length === 0) return true;
  const isSeen = (problem: string): boolean => problems.length >= MAX_PROBLEMS || problems.includes(problem);
  if (![...problemsOfLines(sampled.format, appended)].every(isSeen)) return false;
  return !isShort || hasSameColumns(sampled, { bytes: appended, isWhole: true, referenceMs: edges.referenceMs });
}

/** A query relies on the sample of a short file to have all of its keys and types. */
function hasSameColumns({ format, doubts }: SampledFormat, appended: Sample): boolean {
  const { result, blanks } = findingBlanks(() => fitsColumns(format, appended.bytes));
  return (
    result &&
    String(blankDoubtsOf(format, blanks)) === String(blankDoubtsOf(format, doubts)) &&
    [...arrayDoubts(format, appended.bytes), ...unitDoubts(format, appended)].every((doubt) => doubts?.includes(doubt))
  );
}
