/** Building and searching substring indexes. `front/sql.ts` derives the needles of a plan. */

export { GramFilter } from "../text-index/gram-filter.js";
export { IndexBuilder } from "../text-index/index-builder.js";
export {
  type IndexMatches,
  needlesFor,
  type ReadRange,
  searchIndex,
  searchIndexAsync,
  verifyIndex,
} from "../text-index/index-reader.js";
export { SplitLines } from "../text-index/split-lines.js";
