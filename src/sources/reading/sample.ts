/** Samples a file and determines its format. Local queries and nodes both use this, so they reach the same conclusions. */

import { isUtf8 } from "node:buffer";
import {
  ambiguousNameDoubts,
  arrayDoubts,
  blankDoubtsOf,
  doubtsOf,
  findingBlanks,
  hasOtherEncoding,
  isInferred,
  levelScaleDoubts,
  missedColumnDoubts,
  NO_ZONE,
  offsetDoubts,
  parseSpec,
  templateDoubts,
  unitDoubts,
  wholeCharactersOf,
} from "../../engine/front/formats.js";
import { maskUnknownSample, sampleMaskOf } from "../../engine/front/masking.js";
import { withoutMasks } from "../../job/masks.js";
import type { ByteWindow } from "../../ports/executor.js";
import { type ReadAt, readRange } from "../files/read-at.js";
import type { Sample, SampledFormat } from "../model/source.js";
import { withLogZone } from "../zones/log-zone.js";

/** Size of the sample from the start of a file. */
export const SAMPLE_BYTES = 128 * 1024;
/** Size of the samples from the middle and from the end, which may be in another format than the start. */
const PART_BYTES = 16 * 1024;

/** Samples `size` bytes of seekable text. `head` is its first {@link SAMPLE_BYTES}, if the caller has already read them. */
export function sampleOf(read: ReadAt, size: number, mtimeMs: number, head?: Uint8Array): Sample {
  const bytes = head?.subarray(0, size) ?? readRange(read, 0, Math.min(size, SAMPLE_BYTES));
  const isWhole = size <= SAMPLE_BYTES;
  const [middle, end] = isWhole ? [] : laterSamplesOf(size).map(({ start }) => readRange(read, start, PART_BYTES));
  return { bytes, isWhole, ...(middle && end && { middle, end }), referenceMs: mtimeMs, textBytes: size };
}

/** Returns the ranges that are sampled after the start of a text that is larger than {@link SAMPLE_BYTES}. */
export const laterSamplesOf = (size: number): readonly ByteWindow[] =>
  [Math.floor(size / 2), size - PART_BYTES].map((start) => ({ start, end: start + PART_BYTES }));

/** `requested` is the value of `--format`. Throws a FormatError if it is unknown or does not fit the sample. */
export function formatOf(original: Sample, requested: string | undefined, findsDoubts = true): SampledFormat {
  const mask = sampleMaskOf(requested);
  const { sample, resolve } = maskUnknownSample(original, requested);
  const { bytes, isWhole = false } = sample;
  const { result: detected, blanks } = findingBlanks(resolve);
  const { format, zoneReason } = withLogZone(detected, { ...sample, origin: original.origin });
  const hasInvalidUtf8 =
    !parseSpec(format).prefixes.some((prefix) => prefix.kind === "cleanup" && prefix.cleanup === "windows-1252") &&
    (isInferred(format) ? !wholeCharactersOf(sample).every((part) => isUtf8(part)) : hasOtherEncoding(sample));
  const doubts = [
    ...(findsDoubts
      ? [...doubtsOf(format, sample), ...offsetDoubts(format, sample), ...missedColumnDoubts(format, bytes)]
      : []),
    ...ambiguousNameDoubts(format, bytes),
    ...arrayDoubts(format, bytes),
    ...levelScaleDoubts(format, bytes),
    ...unitDoubts(format, sample),
    ...(zoneReason === "none" ? [NO_ZONE] : []),
    ...(detected === withoutMasks(requested) ? [] : templateDoubts(format, sample)),
    ...blankDoubtsOf(format, blanks),
  ];
  return {
    format,
    ...(doubts.length > 0 && { doubts }),
    isEmpty: bytes.length === 0,
    isFullySampled: isWhole,
    ...(mask && { mask }),
    hasInvalidUtf8,
    zoneReason,
  };
}
