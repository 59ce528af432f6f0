/** Masks the samples of files, so that formats, notes and errors quote only masked text. */

import { orElse } from "../../base/or-else.js";
import { layersOf, masksOf, type ScanMask } from "../../job/masks.js";
import { type FormatSample, resolveFormat } from "../formats/detection/detect-format.js";
import { FormatError } from "../formats/model/format-error.js";
import { formatAt, maskBytes } from "./mask-lines.js";
import { maskedFormat, quotesMaskedText } from "./masked-format.js";

const OPEN_BRACE = 0x7b;
const UNREACHABLE_COLUMNS =
  "the detected format contains a masked value, so the columns to mask cannot be located; set the format with --format";
const NO_BYTES = new Uint8Array(0);

type Sample = Pick<FormatSample, "bytes" | "middle" | "end">;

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
 * Masks a sample whose format is not yet known. `resolve` returns its format, and throws like `resolveFormat`. The original text
 * decides which format applies, and where its columns are. See `maskedFormat`.
 */
export function maskUnknownSample(
  original: FormatSample,
  requested: string | undefined,
): { readonly sample: FormatSample; readonly resolve: () => string } {
  const mask = sampleMaskOf(requested);
  const resolveOwn = (): string | undefined => orElse(() => resolveFormat(requested, original).format, undefined);
  const hasColumns = mask !== undefined && original.bytes[0] !== OPEN_BRACE;
  const columns = hasColumns ? resolveOwn() : undefined;
  const sample = maskSample(original, mask, columns);
  const own = hasColumns || isSame(sample, original) ? columns : resolveOwn();
  const resolve = (): string => {
    const { format } = resolveFormat(requested, sample);
    if (mask === undefined || own === undefined || format === own) return format;
    const detected = { sample: original, format: own };
    const chosen = maskedFormat(mask, detected, { sample, format });
    if (
      chosen !== own &&
      quotesMaskedText(detected, sample) &&
      showsMore(maskSample(original, mask, chosen), sample, original)
    )
      throw new FormatError("bad-template", UNREACHABLE_COLUMNS);
    return chosen;
  };
  return { sample, resolve };
}

const isSame = (left: Sample, right: Sample): boolean =>
  left === right ||
  (["bytes", "middle", "end"] as const).every(
    (part) => Buffer.compare(left[part] ?? NO_BYTES, right[part] ?? NO_BYTES) === 0,
  );

/** Whether `candidate` has a byte of the original text that `expected` has masked. */
const showsMore = (candidate: Sample, expected: Sample, original: Sample): boolean =>
  candidate.bytes.some((byte, at) => byte === original.bytes[at] && byte !== expected.bytes[at]);
