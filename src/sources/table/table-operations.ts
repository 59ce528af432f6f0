/** The file table's part of the operations of its thread. */

import { join } from "node:path";
import { cacheSizes } from "../../base/cache.js";
import type { Listing } from "../../ports/source-catalog.js";
import { callParent } from "../../runtime/service-thread.js";
import { ARRIVALS_FILE } from "../arrivals/growth-store.js";
import { LiveBlocks } from "../blocks/live-blocks.js";
import type { WatchedSource } from "../gaps/gap-watcher.js";
import { GapWatchers } from "../gaps/gap-watchers.js";
import { rememberZonesIn, ZONES_FILE } from "../zones/remembered-zones.js";
import { GENERATIONS_FILE } from "./file-generations.js";
import type { TableEvent } from "./file-rows.js";
import { type DescribedDirectory, FileTable } from "./file-table.js";
import { digestRanges, type SlowReads } from "./slow-reads.js";
import type { DirectoryRequest } from "./table-source.js";
import { unreadableLogs } from "./unreadable-logs.js";

export type SourceRequest = DirectoryRequest & { readonly source: string };

export type Described = DescribedDirectory & Pick<Listing, "gaps" | "notes">;

/** What both the table's thread and the inspector can do for a directory. */
export interface DirectoryOperations {
  describe(request: SourceRequest): Promise<Described>;
  release(loanId: string): Promise<void>;
  unreadableLogs: typeof unreadableLogs;
  digests: SlowReads["digests"];
  cacheSizes(request: undefined): Promise<ReturnType<typeof cacheSizes>>;
}

export interface TableOperations extends DirectoryOperations {
  watchGaps(sources: readonly WatchedSource[]): Promise<void>;
  searchBlocks: LiveBlocks["narrow"];
}

export function tableOperations(dataDir: string, onEvent: (event: TableEvent) => void): TableOperations {
  const slow: SlowReads = {
    describeFile: (request) => callParent<SlowReads, "describeFile">("describeFile", request),
    locateMember: (request) => callParent<SlowReads, "locateMember">("locateMember", request),
    compare: (request) => callParent<SlowReads, "compare">("compare", request),
    digests: (ranges) => callParent<SlowReads, "digests">("digests", ranges),
  };
  rememberZonesIn(join(dataDir, ZONES_FILE));
  const blocks = new LiveBlocks((location) => table.endGeneration(location));
  const table = new FileTable(dataDir, { generations: GENERATIONS_FILE, arrivals: ARRIVALS_FILE }, slow, onEvent);
  const gapWatchers = new GapWatchers(dataDir);
  return {
    async describe(request) {
      const described = await table.describe(request);
      const watcher = request.needles === undefined ? gapWatchers.get(request.source) : undefined;
      return { ...described, gaps: (await watcher?.describe(request, described.files)) ?? [] };
    },
    release: async (loanId) => table.release(loanId),
    unreadableLogs,
    digests: digestRanges,
    cacheSizes: async () => cacheSizes(),
    searchBlocks: (request) => blocks.narrow(request),
    watchGaps: async (sources) => gapWatchers.watch(sources),
  };
}
