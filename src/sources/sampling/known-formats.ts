/**
 * Remembers the formats of files, so that an ordinary append costs no detection. A file is recognized by its text, so its format
 * survives rotation.
 *
 * A format is reused only if detection has already returned it for samples like the current one: the start of the file is the
 * same, and each count of its {@link Census} is between the counts of those samples. A new kind of line, or a share that keeps
 * rising, therefore causes a detection, which either confirms the format and widens the bounds, or replaces it.
 */

import { isUtf8 } from "node:buffer";
import { isDeepStrictEqual } from "node:util";
import { crc32 } from "node:zlib";
import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { digestOf } from "../../base/digest.js";
import {
  arrayDoubts,
  blankDoubtsOf,
  type Census,
  findingBlanks,
  MISSED_COLUMN_BYTES,
  missedColumnDoubts,
  missedColumnsOf,
  SampleCensus,
  unitDoubts,
  wholeCharactersOf,
} from "../../engine/front/formats.js";
import type { Sample, SampledFormat } from "../model/source.js";
import { formatOf } from "../reading/sample.js";
import { keepsZone } from "../zones/log-zone.js";

/** The memory of an entry without its format. */
const FILE_BYTES = 800;
const MAX_KINDS = 256;
export const KEY_BYTES = 1024;
/** A file that has been idle for longer gets a census only once it changes. */
const ACTIVE_MS = 10 * 60_000;
const NEWLINE = 0x0a;

/** The least and the greatest count of each kind. */
type Bounds = ReadonlyMap<string, readonly [number, number]>;

export interface KnownFile {
  readonly sampled: SampledFormat;
  readonly headBytes: number;
  readonly headCrc32: number;
  /** Identifies everything else in the last sample. */
  readonly rest: string;
  readonly bounds: Bounds | undefined;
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
  const { bytes, middle = "", end = "", referenceMs } = sample;
  const seen = {
    headBytes: bytes.length,
    headCrc32: crc32(bytes),
    rest: `${crc32(middle)} ${crc32(end)} ${referenceMs}`,
  };
  const isSameHead = last?.headBytes === seen.headBytes && last.headCrc32 === seen.headCrc32;
  const isSameText = last !== undefined && (isSameHead || isAppendedTo(last, bytes));
  const known = isSameText && keepsZone(last.sampled, sample) ? last : undefined;
  const next = known !== undefined && isSameHead && known.rest === seen.rest ? known : update(known, sample, detect);
  return { ...next, ...seen };
}

const isAppendedTo = ({ headBytes, headCrc32 }: KnownFile, bytes: Uint8Array): boolean =>
  bytes[headBytes - 1] === NEWLINE && crc32(bytes.subarray(0, headBytes)) === headCrc32;

function update(
  known: KnownFile | undefined,
  sample: Sample,
  detect: () => SampledFormat,
): Pick<KnownFile, "sampled" | "bounds"> {
  const startFrom = (sampled: SampledFormat): Pick<KnownFile, "sampled" | "bounds"> => {
    const isActive = known !== undefined || Date.now() - sample.referenceMs < ACTIVE_MS;
    const counts = isActive ? [...new SampleCensus(sampled.format).take(sample)] : undefined;
    return { sampled, bounds: counts && new Map(counts.map(([kind, count]) => [kind, [count, count]])) };
  };
  if (known?.bounds === undefined) return startFrom(detect());
  const { bounds, headBytes, sampled: lasting } = known;
  const { format, doubts } = lasting;
  const census = new SampleCensus(format);
  const counts = census.take(sample);
  const isOrdinaryAppend = (): boolean => {
    const { result, blanks } = findingBlanks(() => census.isOrdinaryAppend(sample, headBytes, bounds));
    return result && String(blankDoubtsOf(format, blanks)) === String(blankDoubtsOf(format, doubts));
  };
  // Columns are inferred from the start of a file, which still grows while the file is short.
  const hasSameColumns = (): boolean =>
    isUtf8(sample.bytes.subarray(headBytes)) &&
    [...arrayDoubts(format, sample.bytes), ...unitDoubts(format, sample)].every((doubt) => doubts?.includes(doubt)) &&
    (headBytes > MISSED_COLUMN_BYTES ||
      isDeepStrictEqual(missedColumnsOf(missedColumnDoubts(format, sample.bytes)), missedColumnsOf(doubts))) &&
    isOrdinaryAppend();
  const hasSameEncoding =
    lasting.hasInvalidUtf8 ||
    wholeCharactersOf(sample)
      .slice(1)
      .every((part) => isUtf8(part));
  if (hasSameEncoding && isWithin(counts, bounds) && (sample.bytes.length === headBytes || hasSameColumns()))
    return { sampled: lasting, bounds };
  const sampled = detect();
  const isConfirmed = sampled.format === format && String(sampled.doubts) === String(doubts);
  return isConfirmed && bounds.size < MAX_KINDS ? { sampled, bounds: widened(bounds, counts) } : startFrom(sampled);
}

export function isWithin(counts: Census, bounds: Bounds): boolean {
  for (const kind of counts.keys()) if (!bounds.has(kind)) return false;
  for (const [kind, [min, max]] of bounds) {
    const count = counts.get(kind) ?? 0;
    if (count < min || count > max) return false;
  }
  return true;
}

function widened(bounds: Bounds, counts: Census): Bounds {
  return new Map(
    [...bounds.keys(), ...counts.keys()].map((kind) => {
      const [[min, max], count] = [bounds.get(kind) ?? [0, 0], counts.get(kind) ?? 0];
      return [kind, [Math.min(min, count), Math.max(max, count)]];
    }),
  );
}
