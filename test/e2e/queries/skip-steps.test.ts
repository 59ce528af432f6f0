import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Processes, runClient } from "../../support/node-process.js";
import { scrape } from "../../support/scrape.js";

const processes = new Processes();
const logs = join(processes.directory, "logs");
afterAll(() => processes.close());

const LINES = 200_000;
const START_MS = Date.parse("2024-02-28T00:00:00Z");
const timeOf = (line) => new Date(START_MS + line * 1000).toISOString();

beforeAll(() => {
  mkdirSync(logs);
  const lineOf = (line) => JSON.stringify({ time: timeOf(line), level: "info", msg: `order ${line}x was paid` });
  writeFileSync(join(logs, "app.log"), Array.from({ length: LINES }, (_, line) => `${lineOf(line)}\n`).join(""));
});

/** Returns the output of a search and of a query, and the steps that have skipped something. */
async function runWithout(disabled) {
  const node = await processes.node(["--logs", `app=${logs}`], "127.0.0.1", { LOGMR_DISABLED_SKIPS: disabled.join() });
  const count = ["query", "SELECT count(*)", "app:", "--since", timeOf(LINES - 100)];
  const outputs = [];
  for (const words of [
    // The first search summarizes the log, and the second uses block filters for the part that is left.
    ["search", "190007x", "app:", "--since", timeOf(LINES / 2)],
    ["search", "190008x", "app:", "--since", timeOf(LINES / 2)],
    count,
    [...count, "--until", timeOf(LINES - 50)],
  ])
    outputs.push((await runClient([...words, "--node", node.grpc, "--output", "json"])).stdout);
  const samples = Object.entries(await scrape(node.http, "logmr_skipped_bytes_total"));
  return { outputs, steps: samples.flatMap(([series, bytes]) => (bytes > 0 ? series.split('"')[1] : [])) };
}

test("Each step counts what it skips, and disabling it changes no answer", async () => {
  const usual = await runWithout([]);
  expect(usual.outputs[0]).toContain("order 190007x");
  expect(usual.steps).toEqual(expect.arrayContaining(["time-summary", "block-filters", "prefilter"]));
  const without = await runWithout(usual.steps);
  expect(without.outputs).toEqual(usual.outputs);
  expect(without.steps.filter((step) => usual.steps.includes(step))).toEqual([]);
});

test("An unknown step is refused with the names", async () => {
  const started = processes.node([], "127.0.0.1", { LOGMR_DISABLED_SKIPS: "blocks" });
  await expect(started).rejects.toThrow(/has \\?"blocks\\?"; use some of seeking, substring-index/);
});

test("A last line without a newline is not skipped silently", async () => {
  const directory = join(processes.directory, "crashing");
  mkdirSync(directory);
  const node = await processes.node(["--logs", `app=${directory}`]);
  const path = join(directory, "app.log");
  writeFileSync(path, "started\nfatal: out of");
  // The file stays fresh however long the command takes.
  const writer = setInterval(() => appendFileSync(path, "."), 500);
  const search = runClient(["search", "fatal", "app:", "--node", node.grpc]);
  expect((await search.finally(() => clearInterval(writer))).stderr).toContain(
    'the last line of "app.log" has no newline',
  );
});
