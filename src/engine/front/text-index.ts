/** Building and searching substring indexes. `front/sql.ts` derives the needles of a plan. */

export { IndexBuilder } from "../text-index/index-builder.js";
export type { ReadRange } from "../text-index/index-format.js";
export { searchIndex, verifyIndex } from "../text-index/index-reader.js";
