/**
 * Joins two logs on a request ID, at one size and at ten times that size. Compares the results with DuckDB's, and checks that
 * time grows in proportion and that memory stays within `--memory`. Then runs one join of the larger logs on a cluster.
 *
 *     npm run tool -- check-joins --requests 100000
 */

import { appendFileSync, linkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatByteSize } from "../../src/base/byte-size.js";
import { builtFile } from "../../src/base/package-root.js";
import { peakBytesOfNode, WarmCluster } from "../bench/cluster/warm-cluster.js";
import { runOnce } from "../bench/local/measure.js";
import { PEAK_HOOK, peakBytesOf } from "../bench/local/peak-memory.js";
import { installEngines } from "../bench/local/peers.js";
import { textTable } from "../bench/local/text-table.js";
import { byteSize, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { runLogmr } from "../demo/lib/commands.js";
import { Workspace } from "../demo/lib/workspace.js";

const HELP = `Usage: npm run tool -- check-joins [options]

  --requests N   requests in the smaller logs (default 400000); the second log has two records for each
  --memory SIZE  value of --memory (default 256MiB)
  --nodes N      nodes of the cluster, or 0 for none (default 3); needs Linux
`;

const GROWTH = 10;
/** Sorting and spilling may add to linear time, but a quadratic step would exceed this by far. */
const MAX_TIME_RATIO = 2 * GROWTH;
/** What the program itself may take in addition to `--memory`. */
const PROCESS_BYTES = 200e6;
const REQUESTS_PER_WRITE = 10_000;

const QUERIES: Readonly<Record<string, string>> = {
  inner: "SELECT status, count(*), max(ms) FROM WEB a JOIN APP b USING (request_id) GROUP BY 1 ORDER BY 1",
  left: `SELECT status, count(*), count(ms) FROM WEB a LEFT JOIN APP b ON a.request_id = b.request_id AND ms > bytes
    GROUP BY 1 ORDER BY 1`,
  slowest: "SELECT ms, request_id, path FROM WEB a JOIN APP b USING (request_id) ORDER BY 1 DESC, 2, 3 LIMIT 10",
};

const idOf = (request: number): string => `${(Math.imul(request, 0x9e3779b1) >>> 0).toString(16)}-4f1c-9d2e-${request}`;

/** A tenth of the requests have no records in the second log, and the others have two, far apart. */
function writeLogs(web: string, app: string, requests: number): void {
  const head = (request: number): string => `{"time":"${new Date(1.8e12 + request).toISOString()}","level":"info"`;
  const webLine = (request: number): string =>
    `${head(request)},"request_id":"${idOf(request)}","path":"/item/${request % 977}","status":${200 + (request % 4)},"bytes":${request % 1009}}\n`;
  const appLines = (request: number): string =>
    [request, requests - 1 - request]
      .map((one) => (one % 10 === 0 ? one + requests : one))
      .map((one) => `${head(request)},"msg":"query done","request_id":"${idOf(one)}","ms":${(request * 7) % 1013}}\n`)
      .join("");
  for (let first = 0; first < requests; first += REQUESTS_PER_WRITE) {
    const numbers = Array.from({ length: Math.min(REQUESTS_PER_WRITE, requests - first) }, (_, index) => first + index);
    appendFileSync(web, numbers.map(webLine).join(""));
    appendFileSync(app, numbers.map(appLines).join(""));
  }
}

const answerOf = (csv: string): string =>
  csv
    .slice(csv.indexOf("\n") + 1)
    .replaceAll(",", " ")
    .replaceAll("\r", "");

/** Runs the inner join on new nodes. Returns its answer and the peak memory of each node. */
async function measureCluster(workspace: Workspace, logs: readonly string[], nodes: number, memory: string) {
  const cluster = new WarmCluster(workspace, "node", 2);
  try {
    for (const [index, log] of logs.entries()) linkSync(log, join(cluster.logs, `${index}.json`));
    for (let index = 0; index < nodes; index += 1) await cluster.start(index, ["--memory", memory]);
    await cluster.settle();
    const sql = (QUERIES.inner ?? "").replace("WEB", "'web:0.json'").replace("APP", "'web:1.json'");
    const csv = await runLogmr(["query", sql, "--node", cluster.nodes[0]?.grpc ?? "", "--output", "csv"]);
    return { answer: answerOf(csv), peaksBytes: cluster.nodes.map(peakBytesOfNode) };
  } finally {
    await cluster.kill();
  }
}

function measure(name: string, [web, app]: readonly string[], memory: string, duckdb: string) {
  const sqlOf = (table: (path?: string) => string): string =>
    (QUERIES[name] ?? "").replace("WEB", table(web)).replace("APP", table(app));
  const flags = ["--threads", "2", "--memory", memory, "--output", "csv"];
  const ours = runOnce({
    name: "logmr",
    command: process.execPath,
    args: ["--import", PEAK_HOOK, builtFile("bin/logmr.js"), "query", sqlOf((path) => `'${path}'`), ...flags],
    answerOf,
  });
  const args = [duckdb, sqlOf((path) => `read_ndjson('${path}')`), "2"];
  const theirs = runOnce({ name: "DuckDB", command: process.execPath, args, answerOf: (text) => text });
  if (ours.answer !== theirs.answer)
    throw new ScriptError(`${name}: logmr has\n${ours.answer}DuckDB has\n${theirs.answer}`);
  return { name, ours, theirs, peakBytes: peakBytesOf(ours.stderr) ?? 0 };
}

await run("check-joins", async () => {
  const flags = readFlags(HELP, {
    requests: { type: "string", default: "400000" },
    memory: { type: "string", default: "256MiB" },
    nodes: { type: "string", default: "3" },
  });
  const [requests, memoryBytes] = [wholeNumber("--requests", flags.requests, 1), byteSize("--memory", flags.memory)];
  const nodes = wholeNumber("--nodes", flags.nodes, 0);
  const duckdb = installEngines((text) => process.stderr.write(`${text}\n`)).get("duckdb");
  if (duckdb === undefined) throw new ScriptError("this check needs DuckDB");
  const workspace = new Workspace(tmpdir());
  const logsOf = (count: number): readonly [string, string] => [
    join(workspace.directory, `web-${count}.json`),
    join(workspace.directory, `app-${count}.json`),
  ];
  try {
    const [small = [], large = []] = [requests, requests * GROWTH].map((count) => {
      const [web, app] = logsOf(count);
      writeLogs(web, app, count);
      return Object.keys(QUERIES).map((name) => ({ count, ...measure(name, [web, app], flags.memory, duckdb) }));
    });
    const rows = [...small, ...large].map(({ name, count, ours, theirs, peakBytes }) => [
      ...[name, String(count)],
      ...[ours.seconds, ours.cpuSeconds, theirs.seconds, theirs.cpuSeconds].map((seconds) => `${seconds.toFixed(2)} s`),
      formatByteSize(peakBytes),
    ]);
    process.stdout.write(`${textTable(["join", "requests", "logmr", "CPU", "DuckDB", "CPU", "logmr's peak"], rows)}\n`);
    for (const [index, { name, ours, peakBytes }] of large.entries()) {
      if (peakBytes > memoryBytes) throw new ScriptError(`${name} exceeded --memory`);
      const ratio = ours.cpuSeconds / (small[index]?.ours.cpuSeconds ?? 0);
      if (ratio > MAX_TIME_RATIO) throw new ScriptError(`${name} took ${ratio.toFixed(0)} times the CPU time`);
    }
    if (nodes === 0) return;
    const { answer, peaksBytes } = await measureCluster(workspace, logsOf(requests * GROWTH), nodes, flags.memory);
    process.stdout.write(`peaks of ${nodes} nodes: ${peaksBytes.map((bytes) => formatByteSize(bytes)).join(", ")}\n`);
    if (answer !== large[0]?.theirs.answer) throw new ScriptError(`the cluster has a different result:\n${answer}`);
    if (Math.max(...peaksBytes) > PROCESS_BYTES + memoryBytes) throw new ScriptError("a node exceeded --memory");
  } finally {
    workspace.clear();
  }
});
