/** The thread that runs a node's keepers, so that copying and compressing never delay its event loop. */

import { parentPort, workerData } from "node:worker_threads";
import { assert } from "../base/assert.js";
import type { Log } from "../ports/log.js";
import { returnMemoryWhenIdle } from "../runtime/return-memory.js";
import { serveCalls } from "../runtime/service-thread.js";
import { loadZstd } from "../sources/kept/zstd-codec.js";
import { type KeeperOperations, KeptSources } from "./kept-sources.js";
import type { ThreadMessage, ThreadStart } from "./thread-protocol.js";

/** A status is sent at most this often. */
const STATUS_MS = 500;

assert(parentPort !== null, "this module runs in a worker thread");
const port = parentPort;
const send = (message: ThreadMessage): void => port.postMessage(message);

const writerAt =
  (level: keyof Log): Log["info"] =>
  (fields, message) =>
    send({ kind: "log", level, fields, message });

let isStatusDue = false;

const sources: Promise<KeptSources> = loadZstd().then(() => {
  const log = { info: writerAt("info"), warn: writerAt("warn"), error: writerAt("error") };
  const kept: KeptSources = new KeptSources(workerData as ThreadStart, log, () => {
    if (isStatusDue) return;
    isStatusDue = true;
    setTimeout(() => {
      isStatusDue = false;
      send({ kind: "status", statuses: kept.statuses, columnBytes: kept.columns.usedBytes });
    }, STATUS_MS);
  });
  return kept;
});

returnMemoryWhenIdle();
serveCalls<KeeperOperations>(sources);
