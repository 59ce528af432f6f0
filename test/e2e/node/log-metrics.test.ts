/** Nodes compute metrics from their logs through rotation, reloads, restarts and crashes. */

import { appendFileSync, copyFileSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { JournalWriter, missingJournalTools } from "../../support/logs/journal-writer.js";
import { type NodeProcess, Processes, runClient, runNode } from "../../support/node-process.js";
import { LONGEST_WAIT_MS, until } from "../../support/polling.js";
import { RandomStream } from "../../support/random-stream.js";
import { scrape } from "../../support/scrape.js";

const processes = new Processes();
afterAll(() => processes.close());

let serial = 0;
const lineOf = (status = 200, path = "/cart", seconds = 0.25): string =>
  `10.0.0.1 - - [10/Oct/2024:13:00:00 +0000] "GET ${path}?${serial++} HTTP/1.1" ${status} 7 "-" "curl/8" ${seconds.toFixed(3)}\n`;

function setUp(name: string, metrics: string) {
  const at = (path: string): string => join(processes.directory, name, path);
  mkdirSync(at("web"), { recursive: true });
  writeFileSync(at("metrics.yaml"), metrics);
  writeFileSync(at("web/access.log"), lineOf(418));
  const flags = ["--insecure", "--logs", `web=${at("web")}`, "--metrics", at("metrics.yaml"), "--data-dir", at("data")];
  return { at, flags, log: at("web/access.log") };
}

const expectSamples = (node: NodeProcess, expected: object): Promise<void> =>
  expect.poll(() => scrape(node.http, "web_"), { timeout: LONGEST_WAIT_MS / 3, interval: 250 }).toEqual(expected);

async function stop(node: NodeProcess, signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
  node.process.kill(signal);
  await node.ended;
}

async function reload(node: NodeProcess, awaited: string): Promise<void> {
  const { length } = node.log();
  node.process.kill("SIGHUP");
  await until(() => node.log().includes(awaited, length), node.log);
}

const SEEDS = Array.from({ length: Number(process.env.METRIC_SEEDS ?? 2) }, (_, seed) => seed);

test.each(SEEDS)("Counters and histograms equal SQL over the same lines, with seed %i", async (seed) => {
  const random = new RandomStream(seed, "log metrics");
  const { at, flags, log } = setUp(
    `history-${seed}`,
    `
- {name: web_requests_total, sources: [web], search: '-path:/healthz', labels: {status: status}}
- {name: web_seconds, sources: ['web:access.log'], value: request_time, buckets: [0.25]}`,
  );
  const [expected, rotated]: [Record<string, number>, string[]] = [{}, []];
  const add = (series: string, amount: number): void => {
    expected[series] = (expected[series] ?? 0) + amount;
  };
  const write = (): void => {
    const lines = Array.from({ length: random.pick([1, 20, 6_000]) }, () => {
      const [status, path, seconds] = [
        random.pick([200, 404, 502]),
        random.pick(["/healthz", "/cart"]),
        random.integer(0, 8) / 8,
      ];
      if (path !== "/healthz") add(`web_requests_total{status="${status}"}`, 1);
      const parts = { 'bucket{le="0.25"}': Number(seconds <= 0.25), 'bucket{le="+Inf"}': 1, count: 1, sum: seconds };
      for (const [part, amount] of Object.entries(parts)) add(`web_seconds_${part}`, amount);
      return lineOf(status, path, seconds);
    });
    appendFileSync(log, lines.join(""));
  };
  const rotate = (): void => {
    rotated.push(`${log}-${20_260_101 + step}`);
    random.pick([renameSync, copyFileSync])(log, rotated.at(-1) ?? "");
    writeFileSync(log, "");
  };
  const compress = (): void => {
    for (const path of rotated.splice(0)) {
      writeFileSync(`${path}.gz`, gzipSync(readFileSync(path)));
      rmSync(path);
    }
  };
  let [node, step] = [await processes.node(flags), 0];
  for (; step < 14; step += 1) {
    write();
    if (step % 7 === 2) await stop(node);
    if (random.chance(0.5)) rotate();
    if (random.chance(0.4)) compress();
    if (step % 7 === 4) node = await processes.node(flags);
    if (node.process.exitCode === null && random.chance(0.3)) await expectSamples(node, expected);
  }
  await expectSamples(node, expected);
  const sql = `SELECT count_if(status = 502 AND path <> '/healthz') AS "web_requests_total{status=""502""}", count(*) AS web_seconds_count,
    sum(request_time) AS web_seconds_sum, count_if(request_time <= 0.25) AS "web_seconds_bucket{le=""0.25""}" WHERE status <> 418`;
  const { stdout } = await runClient(["query", sql, at("web")]);
  expect(await scrape(node.http, "web_")).toMatchObject(JSON.parse(stdout));
  await stop(node, "SIGKILL");
});

test("Only a changed definition or a crash resets a counter, and an invalid file changes nothing", async () => {
  const file = (value: number): string =>
    `- {name: web_a, sources: web}\n- {name: web_b, sources: web, value: ${value}}\n`;
  const { at, flags, log } = setUp("changes", file(2));
  writeFileSync(at("node.yaml"), "");
  let node = await processes.node([...flags, "--config", at("node.yaml")]);
  appendFileSync(log, lineOf());
  writeFileSync(at("metrics.yaml"), `${file(3)}- name: 1`);
  expect(await runNode([...flags, "--check-config"])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("metrics.yaml:3:"),
  });
  await reload(node, "metrics.yaml:3:");
  await expectSamples(node, { web_a: 1, web_b: 2 });

  // Turning on keeping also replaces the thread of the feeds.
  writeFileSync(at("node.yaml"), "keep: [web=1d]");
  writeFileSync(at("metrics.yaml"), file(3));
  appendFileSync(log, lineOf());
  await reload(node, "Computing metrics");
  appendFileSync(log, lineOf());
  await expectSamples(node, { web_a: 3, web_b: 3 });

  await stop(node);
  appendFileSync(log, lineOf());
  writeFileSync(at("metrics.yaml"), file(5));
  node = await processes.node(flags);
  appendFileSync(log, lineOf());
  await expectSamples(node, { web_a: 5, web_b: 5 });

  await stop(node, "SIGKILL");
  appendFileSync(log, lineOf());
  node = await processes.node(flags);
  appendFileSync(log, lineOf());
  await expectSamples(node, { web_a: 1, web_b: 5 });
});

const missing = missingJournalTools();
test.skipIf(missing !== "")(`The entries of a journal are counted across a restart${missing}`, async () => {
  const { at, flags } = setUp("journal", "- {name: web_entries, sources: system, labels: {level: _level}}");
  const journal = new JournalWriter(at("journal"));
  flags.push("--logs", `system=journal:${journal.directory}`);
  journal.write([{ message: "old" }]);
  const node = await processes.node(flags);
  journal.write([{ message: "started" }]);
  await expectSamples(node, { 'web_entries{level="info"}': 1 });
  await stop(node);
  journal.write([{ message: "failed", priority: 3 }]);
  await expectSamples(await processes.node(flags), { 'web_entries{level="info"}': 1, 'web_entries{level="error"}': 1 });
});
