/** Byte streams, spill files and the WebAssembly kernels. Decoder threads load only this part of the engine. */

export { markBytes } from "../byte-order-mark.js";
export type { ByteReader } from "../byte-reader.js";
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
export { INFLATED_BLOCKS, INFLATER_MEMORY_PAGES, type InflatedBlock, Inflater } from "../kernels/inflater.js";
export { compileKernels, Kernels } from "../kernels/kernels.js";
export { type MemoryBudget, SpillError, type SpillHandle, type SpillSpace } from "../spill-space.js";
