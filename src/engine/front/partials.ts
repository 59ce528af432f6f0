/** Reads and divides partials. A node's main thread needs this, but not the operators. */

export { PartialError } from "../errors/partial-error.js";
export { coversResult, sealShortlisted, topKCandidatesIn, topKCandidatesOf, topKOrder } from "../finish/top-k.js";
export { SMALL_FILE_BYTES } from "../operators/small-files.js";
export { withBoundedFindings } from "../partial/bounded-findings.js";
export { ALL_GROUPS, type GroupBucket, groupBucketOf } from "../partial/group-bucket.js";
export { minResultBytes } from "../partial/min-result-size.js";
export {
  findingsIn,
  isPackedPartial,
  type PartialBytes,
  partialHeaderBytes,
  scannedLinesOf,
  wholeChecksumOf,
} from "../partial/partial-format.js";
export { hasSideTables } from "../partial/partial-schema.js";
export { hasOnlyPrefixes, isSliceable, partialSize } from "../partial/partial-size.js";
export type { SpilledRuns } from "../partial/partial-spill.js";
export { MARKED_BUCKETS, marksAround, type RowMarks } from "../partial/row-marks.js";
export { type RowSource, sourceOf } from "../partial/row-source.js";
export { PendingPartial } from "../partial/seal-partial.js";
export { MAX_SORTED_INPUTS } from "../partial/sorted-merge.js";
export { emptyPartial, type PartialOwner, vetPartial } from "../partial/vet-partial.js";
export type { RowBlock } from "../pipeline/plan-groups.js";
