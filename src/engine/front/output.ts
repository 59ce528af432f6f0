/** Writes results as text, and reads them by column. It loads neither the compiler nor the formats. */

export { rowsOfBatches, valuesOfBatch, withStrings } from "../batches/column-batches.js";
export { validBatches } from "../batches/valid-batches.js";
export { type ParquetChunk, ParquetGroup } from "../finish/parquet-group.js";
export { delimited, layoutOf, markdownText, type RowFormat, type RowLayout } from "../finish/row-layout.js";
export { formatRows, measureRows, type TextBlock, writeRows } from "../finish/row-writer.js";
export { snappyCompressor } from "../kernels/snappy-compressor.js";
