/** Serializes a vertex's tables as a partial. The same rows and metadata always produce the same bytes. */

import { crc32 } from "node:zlib";
import type { PartialSize } from "../../job/hash-bucket.js";
import type { Kernels } from "../kernels/kernels.js";
import type { GroupRow } from "./group-rows.js";
import { PackedWriter } from "./packed-writer.js";
import {
  beginPartial,
  endOfPartial,
  finishPartial,
  type PartialHead,
  partialBytes,
  partialHeaderBytes,
  type TableSize,
  writeHeader,
} from "./partial-format.js";
import { partialDigestOf } from "./partial-size.js";
import type { PartialTable } from "./partial-table.js";
import { MARKED_BUCKETS, RowMarker, type RowMarks } from "./row-marks.js";
import { type Append, fillFromStart } from "./seal.js";

export interface Sealed {
  /** CRC-32 of all bytes. */
  readonly sum: number;
  readonly size: PartialSize;
  /** One entry per table. */
  readonly marks: readonly RowMarks[];
}

/** A table whose rows are loaded into memory one range at a time, in canonical order. */
export interface RangedTable {
  readonly size: TableSize;
  ranges(): Iterable<PartialTable>;
}

/** A partial whose size is known but whose bytes are not written yet. Valid until its tables change. */
export class PendingPartial {
  readonly bytes: number;
  readonly #kernels: Kernels;
  readonly #head: PartialHead;
  readonly #tables: readonly RangedTable[];
  readonly #sizes: readonly TableSize[];

  /** The first of `tables` holds the groups. */
  constructor(kernels: Kernels, head: PartialHead, tables: readonly RangedTable[]) {
    this.#kernels = kernels;
    this.#head = head;
    this.#tables = tables;
    this.#sizes = tables.map(({ size }) => size);
    this.bytes = partialBytes(this.#sizes, head.contents);
  }

  toBytes(): Uint8Array {
    const partial = new Uint8Array(this.bytes);
    this.appendTo(fillFromStart(partial));
    return partial;
  }

  /** Returns the partial with packed rows. It needs up to {@link bytes} of the kernels' memory. */
  toPackedBytes(): Uint8Array {
    const writer = new PackedWriter(this.#kernels);
    try {
      const sizes = this.#tables.map((ranged) => {
        const before = writer.bytes;
        for (const table of ranged.ranges())
          table.sealer.appendRows(({ byteOffset, length }) => writer.append(table, byteOffset, byteOffset + length));
        return { ...ranged.size, rowsBytes: writer.bytes - before };
      });
      return writer.finish(this.#head, sizes);
    } finally {
      writer.release();
    }
  }

  /** Writes the partial piece by piece, so that it is never in memory as a whole. */
  appendTo(append: Append): Sealed {
    const { planDigest, contents } = this.#head;
    let sum = 0;
    let length = 0;
    const appendSummed = (bytes: Uint8Array): void => {
      sum = crc32(bytes, sum);
      length += bytes.length;
      append(bytes);
    };
    const header = new Uint8Array(partialHeaderBytes(this.#tables.length));
    writeHeader(header, planDigest, contents, this.#sizes);
    appendSummed(header);
    const marks = this.#tables.map((table) => {
      const marker = new RowMarker();
      for (const { sealer } of table.ranges()) {
        sealer.appendRows((rows, bucket) => {
          marker.markUpTo(bucket, length, sum);
          appendSummed(rows);
        });
      }
      marker.markUpTo(MARKED_BUCKETS, length, sum);
      return marker;
    });
    const end = endOfPartial(sum, contents);
    appendSummed(end);
    return {
      sum,
      size: { bytes: length, groups: this.#sizes[0]?.rowCount ?? 0, partialDigest: partialDigestOf(header, end) },
      marks,
    };
  }
}

/** Seals a partial that contains only the chosen rows of each table. */
export function sealSelected(
  { planDigest, contents }: PartialHead,
  tables: readonly PartialTable[],
  chosen: readonly (readonly GroupRow[])[],
): Uint8Array {
  const sizes = tables.map(({ schema, sealer }, index) => {
    const rows = chosen[index] ?? [];
    return { schema, rowCount: rows.length, rowsBytes: sealer.bytesOf(rows) };
  });
  const { partial, rows } = beginPartial(planDigest, contents, sizes);
  for (const [index, target] of rows.entries()) tables[index]?.sealer.writeSelected(chosen[index] ?? [], target);
  finishPartial(partial, contents);
  return partial;
}
