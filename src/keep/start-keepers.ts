/** Starts a node's keepers on the thread of its file table. */

import { parentPort } from "node:worker_threads";
import type { Log } from "../ports/log.js";
import { loadZstd } from "../sources/kept/zstd-codec.js";
import { KeptSources } from "./kept-sources.js";
import type { ThreadMessage, ThreadStart } from "./thread-protocol.js";

/** A status is sent at most this often. */
const STATUS_MS = 500;

const send = (message: ThreadMessage): void => parentPort?.postMessage(message);

const writerAt =
  (level: keyof Log): Log["info"] =>
  (fields, message) =>
    send({ kind: "log", level, fields, message });

export async function startKeepers(start: ThreadStart): Promise<KeptSources> {
  await loadZstd();
  let isStatusDue = false;
  const log = { info: writerAt("info"), warn: writerAt("warn"), error: writerAt("error") };
  const kept: KeptSources = new KeptSources(start, log, () => {
    if (isStatusDue) return;
    isStatusDue = true;
    setTimeout(() => {
      isStatusDue = false;
      send({ kind: "status", statuses: kept.statuses, columnBytes: kept.columns.usedBytes });
    }, STATUS_MS);
  });
  return kept;
}
