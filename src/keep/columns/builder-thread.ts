/** The low-priority thread that stores columns in advance. It exists only while there are blocks to build. */

import { BLOCK_REACH_BYTES, Kernels } from "../../engine/front/bytes.js";
import { isOperatingError } from "../../executor/protocol.js";
import { formatsToScan } from "../../planner/columns/query-state.js";
import type { ColumnPlace, Locator } from "../../ports/executor.js";
import { serveCalls } from "../../runtime/service-thread.js";
import { lowerThreadPriority } from "../../runtime/thread-priority.js";
import { FrameReader } from "../../sources/kept/frame-reader.js";
import { loadZstd } from "../../sources/kept/zstd-codec.js";
import type { StreamFormat } from "../segments/segment-format.js";
import { BlockBuilder } from "./block-builder.js";
import { BLOCK_BYTES } from "./stream-blocks.js";

interface BuildTask {
  readonly locator: Locator;
  readonly place: ColumnPlace;
  readonly format: Pick<StreamFormat, "format" | "requested">;
  /** The ascending offsets of the blocks. */
  readonly starts: readonly number[];
  readonly scanSize: number;
}

export interface BuilderOperations {
  /** Returns the number of blocks before the first failure. A query that reads that block reports the cause. */
  build(task: BuildTask): Promise<number>;
}

lowerThreadPriority();
const kernels = Kernels.instantiate();

/** A builder selects its columns in its first block, which costs more. It is replaced after this many, since logs change. */
const BUILDER_BLOCKS = 64;
let current: { readonly name: string; readonly builder: BlockBuilder; blocks: number } | undefined;

function builderFor(stream: string, format: string): BlockBuilder {
  const name = `${stream} ${format}`;
  if (current?.name !== name || current.blocks >= BUILDER_BLOCKS)
    current = { name, builder: new BlockBuilder(kernels, format), blocks: 0 };
  current.blocks += 1;
  return current.builder;
}

serveCalls<BuilderOperations>({
  async build({ locator, place, format: { format, requested }, starts, scanSize }) {
    await loadZstd();
    // A block may be scanned several times.
    const reader = new FrameReader(locator, place.stream, BLOCK_BYTES + BLOCK_REACH_BYTES);
    let built = 0;
    try {
      const [scanned = format] = formatsToScan([format], requested);
      for (const start of starts) {
        builderFor(place.stream, scanned).build(reader, place, start, scanSize);
        built += 1;
      }
    } catch (error) {
      current = undefined;
      if (!isOperatingError(error)) throw error;
    } finally {
      reader.close();
    }
    return built;
  },
});
