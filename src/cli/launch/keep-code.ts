/**
 * Runs the bundled client and a bundled scanning thread over a few lines, and keeps what V8 compiled on the way, next to the
 * bundles. A short query then compiles nothing. The build runs this; where the product was installed without such code for
 * this version of Node, the first command does. As a thread, this file is that scanning thread.
 */

import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Script } from "node:vm";
import { isMainThread, Worker } from "node:worker_threads";
import { codeCacheOf } from "../../base/code-cache.js";
import { nodeId } from "../../base/ids.js";
import { builtFile } from "../../base/package-root.js";
import { compileKernels } from "../../engine/kernels/kernels.js";
import type { QueryPlan } from "../../engine/plan.js";
import { newLedger } from "../../executor/chunk-ledger.js";
import type { ThreadReply, ThreadRequest, ThreadStart } from "../../executor/protocol.js";
import { makeQuota } from "../../executor/row-quota.js";
import { EmbeddedPlanner } from "../../planner/local/embedded-planner.js";
import { inspectInputs } from "../../sources/local/inputs.js";
import { loadBundle, runBundle } from "./bundle-script.js";
import type * as client from "./client.js";

const ACCESS_LINE =
  '192.0.2.7 - - [02/Mar/2026:10:00:00 +0000] "GET /cart?id=7 HTTP/1.1" 200 512 "https://shop.example/" "Mozilla/5.0"';
const JSON_LINE = '{"time":"2026-03-02T10:00:00Z","level":"info","latency":1.5,"http":{"path":"/cart","bytes":512}}';

/** What most users ask first: what these run is in the cache. */
const COMMANDS = [
  ["query", "SELECT status, count(*) AS hits GROUP BY status ORDER BY hits DESC", "access.log"],
  [
    "query",
    "SELECT url, sum(bytes) AS sent WHERE status < 400 AND user_agent ~ 'Moz|Chr' GROUP BY url ORDER BY sent DESC LIMIT 10",
    "access.log",
  ],
  [
    "query",
    "SELECT date_trunc('hour', time) AS hour, count(DISTINCT remote_addr), p99(bytes) GROUP BY 1",
    "access.log",
  ],
  ["query", "SELECT * WHERE _raw LIKE '%cart%' LIMIT 1", "access.log"],
  ["query", 'SELECT level, p99(latency), sum("http.bytes") GROUP BY level', "app.log"],
];

type Client = typeof client;

const THREAD_MEMORY_BYTES = 64 * 1024 * 1024;

/** What the thread's part of them is, over both files; and one whose groups it merges with those of others. */
const THREAD_SQL = `SELECT date_trunc('hour', time) AS hour, url, status, level, count(*), sum(bytes), count(DISTINCT remote_addr),
  p99(bytes), p99(latency) WHERE user_agent ~ 'Moz|Chr' OR level = 'info' OR _raw LIKE '%cart%' GROUP BY 1, 2, 3, 4`;
const SHARED_SQL = "SELECT url, sum(bytes) AS sent GROUP BY url ORDER BY sent DESC LIMIT 10";

/** Other processes look for the file while it is written: they find all of it, or none. */
function keep(bundle: string, script: Script): void {
  const unfinished = `${codeCacheOf(bundle)}.${process.pid}`;
  writeFileSync(unfinished, script.createCachedData());
  renameSync(unfinished, codeCacheOf(bundle));
}

async function warmClient(directory: string): Promise<void> {
  const bundle = builtFile("bin/client.js");
  const script = loadBundle(bundle);
  for (const [command = "", sql = "", file = ""] of COMMANDS) {
    process.argv.splice(2, Number.POSITIVE_INFINITY, command, sql, join(directory, file));
    await (runBundle(script, bundle, createRequire(bundle)) as Client).runCommand();
    if (process.exitCode) throw new Error(`the built client failed on ${sql}`);
  }
  keep(bundle, script);
}

async function warmThread(directory: string): Promise<void> {
  const files = ["access.log", "app.log"].map((file) => join(directory, file));
  const inputs = await inspectInputs(files);
  const newPlanner = (): EmbeddedPlanner => new EmbeddedPlanner(nodeId("warm-up"), Date.now(), inputs, undefined);
  const planOf = (sql: string): QueryPlan => newPlanner().compile({ sql });
  const { formats } = newPlanner();
  const chunks = inputs.map(({ path, size = 0 }, index) => ({
    realPath: path,
    ...{ start: 0, end: size, scanSize: size, fileIndex: index, fileName: path, nodeName: null },
    format: formats[index] ?? "plain",
  }));
  const start: ThreadStart = {
    kernels: compileKernels(),
    memory: { bytes: THREAD_MEMORY_BYTES, directory, wayOut: "" },
  };
  const scan = (sql: string): ThreadRequest => ({
    ...{ kind: "scan-shared", task: 1, thread: 0, chunks },
    map: planOf(sql).map,
    ledger: newLedger(chunks.length, 1).shared,
    quota: makeQuota(chunks.length),
  });
  const worker = new Worker(fileURLToPath(import.meta.url));
  worker.postMessage(start);
  const ask = async (request: ThreadRequest, expected: ThreadReply["kind"]): Promise<void> => {
    worker.postMessage(request);
    const [reply] = (await once(worker, "message")) as [ThreadReply];
    if (reply.kind !== expected) throw new Error(`the built thread answers with ${JSON.stringify(reply)}`);
  };
  await ask(scan(THREAD_SQL), "rows");
  await ask(scan(SHARED_SQL), "rows");
  const share = { index: 0, of: 2 };
  const plan = planOf(SHARED_SQL);
  await Promise.all([once(worker, "exit"), ask({ kind: "merge-share", task: 1, plan, share, others: [] }, "share")]);
}

function serveAsThread(): void {
  const bundle = builtFile("bin/worker.js");
  const script = loadBundle(bundle);
  process.once("exit", () => keep(bundle, script));
  runBundle(script, bundle, createRequire(bundle));
}

async function main(): Promise<void> {
  // V8 may refuse, or end that process over it: then kernels are compiled as they are used.
  spawnSync(process.execPath, [builtFile("bin/keep-kernels.js")], { stdio: "ignore" });
  const directory = mkdtempSync(join(tmpdir(), "logmr-warm-up-"));
  try {
    writeFileSync(join(directory, "access.log"), `${ACCESS_LINE}\n`.repeat(100));
    writeFileSync(join(directory, "app.log"), `${JSON_LINE}\n`.repeat(100));
    await warmThread(directory);
    await warmClient(directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

if (isMainThread) void main();
else serveAsThread();
