/**
 * Compares the CPU time of a node with and without an encryption key. Also searches both data directories for a marker
 * that most log lines have. Exits with code 1 if the results differ, the marker is found with the key or is not found
 * without it, or encryption costs more than 15%. Needs Linux and tar.
 */

import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { formatByteSize } from "../../src/base/byte-size.js";
import { MarkerSearch } from "../../test/support/find-marker.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../test/support/logs/generator/log-generator.js";
import { type NodeProcess, Processes, runClient } from "../../test/support/node-process.js";
import { cpuSecondsOf } from "../../test/support/process-usage.js";
import { byteSize, onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { median, timeText } from "./local/measure.js";

const HELP = `Usage: npm run tool -- bench-encryption [options]

  --size SIZE    the size of the log, at least 96MiB so that a query spills (default 512MiB)
  --runs N       the number of measured runs (default 5)
`;

const MARKER = "zq7marker";
const MAX_RATIO = 1.15;
const MANY_GROUPS = "FROM 'web:access.log' GROUP BY 1, 2, 3 HAVING count(*) > 1 ORDER BY 4 DESC, 1, 2, 3 LIMIT 10";
/** In this order, after the cache has been cleared. */
const QUERIES = {
  "few groups": "SELECT url, count(*) FROM 'web:access.log' GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 10",
  "many groups": `SELECT remote_addr, url, status, count(*) ${MANY_GROUPS}`,
  "the same, cached": `SELECT remote_addr, url, status, count(*) ${MANY_GROUPS}`,
  "every line spills": "SELECT count(DISTINCT _raw) FROM 'web:access.log'",
  "a .tar.gz": "SELECT status, count(*) FROM 'web:old.tar.gz' GROUP BY 1 ORDER BY 1",
};
/** The kinds of files in which the node without a key must show the marker, or the search proves nothing. */
const EXPECTED = ["store.lmdb", "vertices/", "logmr-spill", "logmr-temporary"];

const flags = readFlags(HELP, { size: { type: "string", default: "512MiB" }, runs: { type: "string", default: "5" } });
const sizeBytes = byteSize("--size", flags.size);
const runs = wholeNumber("--runs", flags.runs, 1);
const processes = new Processes();
const at = (name: string): string => join(processes.directory, name);

const cpuSeconds = (node: NodeProcess): number => cpuSecondsOf(node.process.pid).own;

async function logmr(...words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runClient(words);
  if (code !== 0) throw new ScriptError(`logmr ${words.join(" ")} failed: ${stderr}`);
  return stdout;
}

function writeLogs(): void {
  mkdirSync(at("logs"));
  let bytes = 0;
  for (const part of generateLog({ ...DEFAULT_LOG_OPTIONS, length: { bytes: sizeBytes } })) {
    const text = Buffer.from(part).toString("latin1").replaceAll('"GET /', `"GET /${MARKER}/`);
    appendFileSync(at("logs/access.log"), text, "latin1");
    if (bytes < sizeBytes / 4) appendFileSync(at("old.log"), text, "latin1");
    bytes += part.length;
  }
  execFileSync("tar", ["-cf", "logs/old.tar.gz", "-I", "gzip -1", "old.log"], { cwd: processes.directory });
}

/** Returns the result of a query, and the CPU time that the node spent on it. */
async function measure(node: NodeProcess, sql: string): Promise<{ readonly result: string; readonly seconds: number }> {
  const before = cpuSeconds(node);
  const result = await logmr("query", sql, "--node", node.grpc);
  return { result, seconds: cpuSeconds(node) - before };
}

async function clearCaches(nodes: readonly NodeProcess[]): Promise<void> {
  for (const { grpc } of nodes) await logmr("cache", "clear", "--results", "--node", grpc);
  // A node keeps an unpacked archive until the file changes.
  execFileSync("touch", ["-d", "1 hour ago", at("logs/old.tar.gz")]);
}

async function startAndSearch(
  name: string,
  ...more: readonly string[]
): Promise<{ node: NodeProcess; search: MarkerSearch }> {
  const limits = ["--threads", "1", "--memory", "96MiB"];
  const node = await processes.node(["--data-dir", at(name), "--logs", `web=${at("logs")}`, ...limits, ...more]);
  const search = new MarkerSearch(MARKER, at(name));
  for (const sql of Object.values(QUERIES)) await search.during(node.process.pid, measure(node, sql));
  console.log(`${name}: the marker is in ${[...search.withMarker].sort().join(", ") || "no file"}`);
  return { node, search };
}

async function main(): Promise<void> {
  writeLogs();
  await logmr("encryption", "keygen", at("data.key"));
  const plain = await startAndSearch("plain");
  const encrypted = await startAndSearch("encrypted", "--encryption-key-file", at("data.key"));
  const unproven = EXPECTED.filter((kind) => !plain.search.withMarker.has(kind) || !encrypted.search.written.has(kind));
  if (unproven.length > 0) throw new ScriptError(`the queries did not write ${unproven.join(", ")}; raise --size`);
  if (encrypted.search.withMarker.size > 0) throw new ScriptError("the encrypted data directory has the marker");

  const rows = Object.entries(QUERIES).map(([name, sql]) => ({
    name,
    sql,
    without: [] as number[],
    withKey: [] as number[],
  }));
  for (let done = 0; done < runs; done += 1) {
    await clearCaches([plain.node, encrypted.node]);
    for (const row of rows) {
      // Both nodes run at the same time, so that other load affects them equally.
      const [without, withKey] = await Promise.all([measure(plain.node, row.sql), measure(encrypted.node, row.sql)]);
      if (without.result !== withKey.result) throw new ScriptError(`${row.name}: the results differ`);
      row.without.push(without.seconds);
      row.withKey.push(withKey.seconds);
    }
  }
  const sum = (side: "without" | "withKey"): number => rows.reduce((total, row) => total + median(row[side]), 0);
  const total = { name: "total", without: [sum("without")], withKey: [sum("withKey")] };
  console.log(`\nCPU time of the node for ${formatByteSize(sizeBytes)}, median of ${runs} runs: no key, key, ratio`);
  for (const { name, without, withKey } of [...rows, total]) {
    console.log(
      `${name.padEnd(20)}${timeText(without)}  ${timeText(withKey)}  ${(median(withKey) / median(without)).toFixed(2)}`,
    );
  }
  if (sum("withKey") > MAX_RATIO * sum("without")) throw new ScriptError(`the total is over ${MAX_RATIO} times`);
}

onSignals((code) => void processes.close().then(() => process.exit(code)));
await run("bench-encryption", () => main().finally(() => processes.close()));
