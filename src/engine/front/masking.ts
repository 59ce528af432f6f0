/** Masks text outside of scans: samples, and the chunks of a tail. */

export { maskSample, sampleMaskOf } from "../masking/mask-sample.js";
export { leadBytesOf, MAX_LEAD_BYTES, TRAIL_BYTES } from "../masking/masked-reader.js";
export { isMaskable, maskBytes } from "../masking/masker.js";
