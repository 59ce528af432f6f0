/** Byte streams, spill files and the WebAssembly kernels. Decoder threads load only this part of the engine. */

export { markBytes } from "../byte-order-mark.js";
export { type ByteReader, readToEnd } from "../byte-reader.js";
export {
  BLOCK_LEAVES,
  BLOCK_REACH_BYTES,
  type BlockHead,
  type ColumnCache,
  type ColumnCoding,
  type EncodedColumn,
  PARSED,
  type RecordedColumn,
  type StoredBlock,
} from "../columns/column-cache.js";
export {
  CELL_KINDS,
  type CellBatch,
  type Cells,
  type ColumnarFile,
  type ColumnBounds,
  type FilePart,
  type RowGroupCells,
  type TypedColumn,
} from "../columns/columnar-file.js";
export { KernelError } from "../kernels/kernel-error.js";
export { compileKernels, Kernels } from "../kernels/kernels.js";
export { LOAD_SLACK_BYTES } from "../kernels/layout.js";
export type { Region } from "../kernels/linear-memory.js";
export { type MemoryBudget, SpillError, type SpillHandle, type SpillSpace } from "../spill-space.js";
