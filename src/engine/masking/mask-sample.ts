/** Masks the samples of files, so that formats, notes and errors depend only on masked text. */

import { orElse } from "../../base/or-else.js";
import { layersOf, masksOf, type ScanMask } from "../../job/masks.js";
import { shortName } from "../formats/definitions/formats.js";
import { type FormatSample, resolveFormat } from "../formats/detection/detect-format.js";
import { isMaskable } from "../kernels/masking/masker.js";
import { columnLayoutOf } from "./column-layout.js";
import { formatAt, maskBytes } from "./mask-lines.js";

const OPEN_BRACE = 0x7b;

interface Sample {
  readonly bytes: Uint8Array;
  readonly middle?: Uint8Array;
  readonly end?: Uint8Array;
}

/** Returns the mask for the samples of a request with this value of `--format`. It needs no key. */
export function sampleMaskOf(format: string | undefined): ScanMask | undefined {
  const masks = masksOf(format);
  return masks && { layers: layersOf(masks) };
}

/** `format` is that of the sample's file, if it is known. */
export function maskSample<Whole extends Sample>(sample: Whole, mask: ScanMask | undefined, format?: string): Whole {
  if (mask === undefined) return sample;
  const { bytes, middle, end } = sample;
  const [first, last] = [0, Number.POSITIVE_INFINITY].map((offset) => format && formatAt(format, offset));
  return {
    ...sample,
    bytes: maskBytes(bytes, mask, first),
    ...(middle && { middle: maskBytes(middle, mask, last) }),
    ...(end && { end: maskBytes(end, mask, last) }),
  };
}

/**
 * Masks a sample whose format is not yet known. Only the places of the columns come from the original text. `resolve` returns the
 * format of the masked sample, and throws like `resolveFormat`.
 */
export function maskUnknownSample(
  original: FormatSample,
  requested: string | undefined,
): { readonly sample: FormatSample; readonly resolve: () => string } {
  const mask = sampleMaskOf(requested);
  const hasColumns = mask !== undefined && original.bytes[0] !== OPEN_BRACE;
  const own = hasColumns ? orElse(() => resolveFormat(requested, original).format, undefined) : undefined;
  const sample = maskSample(original, mask, own);
  const resolve = (): string => {
    const { format } = resolveFormat(requested, sample);
    if (mask === undefined || own === undefined || shortName(format) === shortName(own)) return format;
    // In another format, a scan would not find the columns that are masked by name.
    return columnLayoutOf(formatAt(own, 0), mask).hasNames && !isMaskable(own, mask) ? own : format;
  };
  return { sample, resolve };
}
