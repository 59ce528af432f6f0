/** Masks text outside of scans: samples, and the chunks of a tail. */

export { isMaskable } from "../kernels/masking/masker.js";
export { columnLayoutOf } from "../masking/column-layout.js";
export { columnTestOf, keyOfColumn } from "../masking/column-tests.js";
export { contextOf, KEY_LEAD_BYTES, type ReadRange } from "../masking/mask-context.js";
export { maskBytes, maskText } from "../masking/mask-lines.js";
export { maskSample, maskUnknownSample, sampleMaskOf } from "../masking/mask-sample.js";
export { quotesFreeText } from "../masking/masked-format.js";
