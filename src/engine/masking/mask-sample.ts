/** Masks the samples of files, so that formats, notes and errors depend only on masked text. */

import { layersOf, masksOf, type ScanMask } from "../../job/masks.js";
import { maskBytes } from "./masker.js";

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

export function maskSample<Whole extends Sample>(sample: Whole, mask: ScanMask | undefined): Whole {
  if (mask === undefined) return sample;
  const { bytes, middle, end } = sample;
  return {
    ...sample,
    bytes: maskBytes(bytes, mask),
    ...(middle && { middle: maskBytes(middle, mask) }),
    ...(end && { end: maskBytes(end, mask) }),
  };
}
