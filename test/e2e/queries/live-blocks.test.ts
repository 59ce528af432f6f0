import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { digestOf } from "../../../src/base/digest.js";
import { openClient } from "../../../src/client/open-client.js";
import { withNode } from "../../../src/client/remote/connect.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { runLiveSearches } from "../../differential/invariance/live-searches.js";
import { Processes } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { freeListeners, nodeFile } from "../../support/spawn-node.js";

const SEED = Number(process.env.LOGMR_SEED ?? 1);

const idOf = (n: number): string => digestOf(String(n)).slice(0, 16);
const timeOf = (n: number): string => new Date(Date.UTC(2026, 2, 2) + n * 1000).toISOString();
const lineOf = (n: number): string =>
  `${JSON.stringify({ time: timeOf(n), id: idOf(n), msg: "the order was paid ".repeat(12) })}\n`;

/** Starts a node with one log of about 2 MiB, as the source `web`. */
async function serveLog(): Promise<{ readonly node: string; readonly path: string }> {
  const processes = new Processes();
  onTestFinished(() => processes.close());
  const logs = join(processes.directory, "logs");
  const path = join(logs, "app.log");
  mkdirSync(logs);
  writeFileSync(path, Array.from({ length: 7000 }, (_, n) => lineOf(n)).join(""));
  const flags = ["--data-dir", join(processes.directory, "data"), "--logs", `web=${logs}`];
  const { grpc } = await processes.command(process.execPath, [nodeFile(), ...freeListeners(), ...flags]);
  return { node: grpc, path };
}

test("A search for the newest matches finds an ID that is far from the end of its file", async () => {
  const { node } = await serveLog();
  for (const n of [0, 3000, 6999]) {
    const found: string[] = [];
    const { ruledOutBytes } = await searchLogs(
      { inputs: ["web:"], node },
      { search: parseSearch(idOf(n)), limit: 5 },
      { onRecords: (records) => void found.push(...records.map(({ raw }) => `${raw}\n`)) },
    );
    expect(found).toEqual([lineOf(n)]);
    expect(ruledOutBytes).toBeGreaterThan(2 ** 20);
  }
}, 300_000);

test("A search for a common word skips the blocks before its start time", async () => {
  const { node, path } = await serveLog();
  // A line is found by its own time, even if it was written late.
  appendFileSync(path, lineOf(10) + lineOf(7000));
  const found: string[] = [];
  const { bytes } = await searchLogs(
    { inputs: ["web:"], node },
    { search: parseSearch("paid"), limit: undefined, sinceMs: Date.parse(timeOf(6990)) },
    { onRecords: (records) => void found.push(...records.map(({ raw }) => `${raw}\n`)) },
  );
  expect(found).toEqual(Array.from({ length: 11 }, (_, n) => lineOf(6990 + n)));
  expect(bytes).toBeLessThan(2 ** 20);
}, 300_000);

test("A small query without a start time sees an edit in place that an append has followed", async () => {
  const { node, path } = await serveLog();
  const client = await openClient({ inputs: ["web:"], node, allowIncomplete: true, dropsHolders: true });
  const sql = `SELECT count(*) FROM logs WHERE _time >= TIMESTAMP '${timeOf(6990)}'`;
  const count = (): Promise<unknown> => client.query({ sql }, async ({ table }) => [...table.rows][0]?.[0]);
  expect([await count(), await count()]).toEqual([10n, 10n]);
  writeFileSync(path, readFileSync(path, "latin1").replace(timeOf(2000), timeOf(6995)), { flag: "r+" });
  appendFileSync(path, lineOf(7000));
  expect(await count()).toBe(12n);
}, 300_000);

test("Searches of logs that grow, rotate and are edited find what a ledger says, although they skip text", async () => {
  const cases = [0, 1, 2, 3, 4].map((number) => ({ seed: SEED, number }));
  const comparisons = await runLiveSearches(cases, undefined);
  const problems = comparisons.flatMap(({ subject, check, problem }) =>
    problem === undefined ? [] : `source ${subject.number}, check ${check.number}, "${check.ours}": ${problem}`,
  );
  expect(problems).toEqual([]);
  const withMatches = comparisons.filter(({ verdict, omittedBytes }) => verdict === "equal" && omittedBytes > 0);
  const dated = withMatches.filter(({ check }) => "range" in check && check.range.sinceMs !== undefined);
  expect(withMatches.length).toBeGreaterThan(comparisons.length / 2);
  expect(dated.length).toBeGreaterThan(5);
}, 300_000);

test("A long kept file is searched through the indexes of its segments, and its newest line is found", async () => {
  const processes = new Processes();
  onTestFinished(() => processes.close());
  const logs = join(processes.directory, "logs");
  const text = Array.from({ length: 80_000 }, (_, n) => lineOf(n)).join("");
  mkdirSync(logs);
  writeFileSync(join(logs, "app.log"), text);
  const node = await processes.command(process.execPath, [
    ...[nodeFile(), ...freeListeners(), "--data-dir", join(processes.directory, "data"), "--logs", `web=${logs}`],
    ...["--keep", "web=7d", "--keep-min-free", "0", "--keep-delay", "1s"],
  ]);
  const find = async (n: number, usesIndexes = true) => {
    const found: string[] = [];
    const request = { search: parseSearch(idOf(n)), limit: undefined };
    const { bytes } = await searchLogs({ inputs: ["web:"], node: node.grpc, usesIndexes }, request, {
      onRecords: (records) => void found.push(...records.map(({ raw }) => `${raw}\n`)),
    });
    return { found, bytes };
  };
  await eventually(async () => {
    await withNode(node.grpc, (client) => client.clearCache(true));
    await find(1);
    const metrics = await (await fetch(`http://${node.http}/metrics`)).text();
    const seen = Number(/^logmr_cache_bytes\{cache="live-blocks"\} (\d+)/m.exec(metrics)?.[1]);
    // Filters of the whole file would take 2%.
    return { found: (seen > 0 && seen < 0.005 * text.length) || undefined, seen };
  });
  appendFileSync(join(logs, "app.log"), lineOf(80_000));
  for (const n of [0, 40_000, 79_999, 80_000]) {
    const { found, bytes } = await find(n);
    expect(found).toEqual([lineOf(n)]);
    expect(bytes).toBeLessThan(text.length / 4);
  }
  expect(await find(7, false)).toEqual({ found: [lineOf(7)], bytes: text.length + lineOf(80_000).length });
}, 300_000);
