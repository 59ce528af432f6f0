/**
 * The thread that follows a node's files, so that listing, copying and matching never delay the event loop. It runs the file table,
 * the keepers and the feeds of `tail`. They work in short steps. Scans and slow reads have other threads.
 */

import { workerData } from "node:worker_threads";
import { lazy } from "../base/lazy.js";
import type { KeeperOperations } from "../keep/kept-sources.js";
import type { KeepingOperations } from "../keep/thread-protocol.js";
import { returnGarbage } from "../runtime/return-memory.js";
import { serveCalls } from "../runtime/service-thread.js";
import type { TableStart } from "../sources/catalog/table-thread.js";
import { saveRootsIn } from "../sources/files/known-roots.js";
import type { TableEvent } from "../sources/table/file-rows.js";
import { tableOperations } from "../sources/table/table-operations.js";
import type { FeedOperations } from "../tail/thread-feeds.js";

let keepers: Promise<KeeperOperations> | undefined;

const keeping: KeepingOperations = {
  async startKeepers(start) {
    keepers = import("../keep/start-keepers.js").then(({ startKeepers }) => startKeepers(start));
    await keepers;
  },
  async callKeepers({ operation, request }) {
    if (keepers === undefined) throw new Error("the keeper is not running");
    return await (await keepers)[operation as keyof KeeperOperations](request as never);
  },
};

const loadFeeds = lazy(async () => (await import("../tail/thread-feeds.js")).feedOperations);

const feeds: FeedOperations = {
  follow: async (order) => (await loadFeeds()).follow(order),
  addPods: async (entries) => (await loadFeeds()).addPods(entries),
};

returnGarbage();
const { dataDir, eventCounts } = workerData as TableStart;
saveRootsIn(dataDir);
const onEvent = (event: TableEvent): void => void Atomics.add(eventCounts[event], 0, 1);
serveCalls({ ...tableOperations(dataDir, onEvent), ...keeping, ...feeds });
