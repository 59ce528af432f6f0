import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { digestOf } from "../../../src/base/digest.js";
import { withNode } from "../../../src/client/remote/connect.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { runLiveSearches } from "../../differential/invariance/live-searches.js";
import { Processes } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { freeListeners, nodeFile } from "../../support/spawn-node.js";

const SEED = Number(process.env.LOGMR_SEED ?? 1);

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
  const idOf = (n: number): string => digestOf(String(n)).slice(0, 16);
  const lineOf = (n: number): string =>
    `${JSON.stringify({ time: new Date(Date.UTC(2026, 2, 2) + n * 1000), id: idOf(n), msg: "the order was paid ".repeat(12) })}\n`;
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
