import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import type { RuleRequest } from "../../../src/analysis/rules/rule-query.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import type { Observed } from "../../../src/cluster/alerts/rule-progress.js";
import type { Observation } from "../../../src/job/alert-status.js";
import { lateTicksOf, ticksFrom } from "../../../src/job/late-records.js";
import type { EffectOf } from "../../../src/node/alerts/alert-driver.js";
import { ruleWorker } from "../../../src/node/alerts/rule-worker.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { ruleOf } from "../analysis/rule-logs.js";
import { checkHistory, countIn, type History, historyOf, type LateRecord, START_MS } from "./late-history.js";

const directory = temporaryDirectory("late");
afterAll(() => removeDirectory(directory));

function countDirectly({ rule, above }: History, task: EffectOf<"evaluate">, arrived: readonly LateRecord[]): Observed {
  const observe = (tickMs: number): Observation => {
    const value = countIn(arrived, tickMs - rule.windowMs, tickMs);
    return { tickMs, value, breaches: value > above ? [{ labels: {}, value }] : [] };
  };
  const [check = { firstMs: task.tickMs, counts: [], startMs: 0 }] = task.lateChecks;
  const counts = ticksFrom(check.firstMs, task.tickMs, rule.everyMs).map((ms) =>
    countIn(arrived, ms - rule.everyMs, ms),
  );
  const latest = { ...observe(task.tickMs), counts };
  const corrected = lateTicksOf(rule, check, latest, check.startMs).neededMs.map(observe);
  return { latest, earlier: (task.missedMs[0] ?? []).map(observe), corrected };
}

test.each([
  { every: "1m", window: "1m", above: 0 },
  { every: "30s", window: "2m", above: 2 },
  { every: "30s", window: "1m", above: 0, for: "1m" },
  { every: "3m", window: "9m", above: 1 },
])("Late records give the values and episodes of the oracle for %j", async (keys) => {
  let foundLate = 0;
  for (let seed = 0; seed < 50; seed += 1) {
    const history = historyOf(seed, ruleOf(keys), keys.above, 90);
    foundLate += await checkHistory(history, (task, arrived) => countDirectly(history, task, arrived));
  }
  expect(foundLate).toBeGreaterThan(10);
});

/** Evaluates a history as a node does, with queries over a log that grows. */
async function checkWithQueries(history: History, requests: RuleRequest[] = []): Promise<number> {
  const path = join(directory, "app.log");
  const lineOf = (timeMs: number, level: string): string => `${JSON.stringify({ time: new Date(timeMs), level })}\n`;
  writeFileSync(path, lineOf(START_MS - 1000, "info"));
  const run = async ({ inputs: _, arrivals: _arrivals, format: _format, ...query }: RuleRequest) => {
    requests.push({ ...query, inputs: [] });
    return await runLocalQuery({ ...query, files: [path], threads: 1 });
  };
  const worker = ruleWorker({ run }, { send: vi.fn(), refresh: vi.fn() }, () => undefined, { nowMs: () => 0 });
  let written = 0;
  return await checkHistory(history, (task, arrived) => {
    appendFileSync(
      path,
      arrived
        .slice(written)
        .map(({ timeMs }) => lineOf(timeMs, "error"))
        .join(""),
    );
    written = arrived.length;
    return new Promise((resolve) =>
      worker.evaluate(task, { onBackfilling: () => undefined, onDone: ([observed]) => observed && resolve(observed) }),
    );
  });
}

const RULES = [
  { search: "level:error" },
  { sql: "SELECT count(*) AS value WHERE level = 'error'", tz: "Asia/Kolkata" },
  { sql: "SELECT n AS value FROM (SELECT count(*) AS n FROM logs WHERE level = 'error')" },
];

test.each(RULES)("The queries of %j find late records", async (keys) => {
  const rule = ruleOf({ ...keys, every: "2m", window: "4m", above: 0 });
  expect(await checkWithQueries(historyOf(3, rule, 0, 24))).toBeGreaterThan(0);
});

test.each(RULES.slice(0, 2))(
  "Without late records, %j runs one query per tick, and one more per sweep at most",
  async (keys) => {
    const { records, ...history } = historyOf(1, ruleOf({ ...keys, every: "1m", window: "5m", above: 0 }), 0, 12);
    const prompt = records
      .map(({ timeMs }) => ({ timeMs, arrivalMs: timeMs }))
      .sort((left, right) => left.timeMs - right.timeMs);
    const requests: RuleRequest[] = [];
    await checkWithQueries({ ...history, records: prompt, downMs: new Set() }, requests);
    expect(requests.length).toBeLessThanOrEqual(history.ticksMs.length * 1.2);
  },
);
