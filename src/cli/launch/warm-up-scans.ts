/** Sends a scan thread the requests of a local query, so that `warm-up.ts` can cache the code that handles them. */

import { once } from "node:events";
import { dirname } from "node:path";
import type { MessagePort } from "node:worker_threads";
import { assert } from "../../base/assert.js";
import { compileKernels } from "../../engine/front/bytes.js";
import { compileQuery } from "../../engine/front/sql.js";
import { newLedger } from "../../executor/chunk-ledger.js";
import type { ThreadReply, ThreadRequest, ThreadStart } from "../../executor/protocol.js";
import { makeQuota } from "../../executor/row-quota.js";
import { inspectInputs, scanSourceOf } from "../../sources/local/inputs.js";
import { fieldsOfFormats } from "../../sources/model/format-fields.js";

const MEMORY_BYTES = 64 * 1024 * 1024;

/** Has the thread at `port` scan a file for a query. Resolves when the thread has replied with its rows. */
export async function requestScan(port: MessagePort, sql: string, path: string): Promise<void> {
  const [input] = await inspectInputs([path]);
  assert(input !== undefined, "the warm-up log exists");
  const { format, size = 0 } = input;
  const { map } = compileQuery(sql, { nowMs: 0, fields: fieldsOfFormats([format]) });
  const chunks = [{ ...scanSourceOf(input), format, scanSize: size, fileIndex: 0, nodeName: null }];
  const memory = { bytes: MEMORY_BYTES, directory: dirname(path), wayOut: "" };
  port.postMessage({ kernels: compileKernels(), memory } satisfies ThreadStart);
  const shared = { ledger: newLedger(1, 1).shared, quota: makeQuota(1) };
  port.postMessage({ kind: "scan-shared", map, chunks, thread: 0, ...shared } satisfies ThreadRequest);
  const [reply]: readonly ThreadReply[] = await once(port, "message");
  assert(reply?.kind === "rows", "the warm-up scan succeeds");
}
