import { utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { backfillRules } from "../../../src/analysis/rules/backfill-rules.js";
import { backtestRules } from "../../../src/analysis/rules/backtest.js";
import { evaluateRules, observeRules, type RunRuleQuery } from "../../../src/analysis/rules/evaluate-rules.js";
import { backtestLogs } from "../../../src/client/backtest-logs.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { noteOf } from "../../../src/job/note.js";
import { incidentRecords, logOf, minute, ruleOf } from "./rule-logs.js";

const { path, run, requests } = logOf(incidentRecords());

const withoutNode: RunRuleQuery = async (request) => ({
  ...(await run(request)),
  status: { state: "INCOMPLETE", missing: ["web:**"], absentHolders: ["web-3"] },
});

const ERRORS = { search: "level:error", above: 25 };
const BY_PATH = "SELECT path, code, count(*) AS errors, max(time) WHERE code >= 500 GROUP BY 1, 2 HAVING errors > 25";

describe("evaluateRules", () => {
  test("a window includes its start and excludes its tick", async () => {
    const rules = [ruleOf({ above: 29, window: "1m" }), ruleOf({ above: 45, window: "90s" })];
    expect(await evaluateRules(rules, minute(10), run)).toMatchObject([
      { value: 30, breaches: [{ value: 30 }] },
      { value: 45, breaches: [] },
    ]);
  });

  test("100 rules share one query, which is the same at the next tick", async () => {
    const rules = Array.from({ length: 100 }, (_, index) => ruleOf({ search: `"after ${3901 + index} ms"`, above: 0 }));
    requests.length = 0;
    await evaluateRules(rules, minute(33), run);
    const observations = await evaluateRules(rules, minute(34), run);
    expect(observations.map(({ value }) => value)).toEqual(rules.map((_, index) => Number(index % 3 === 0)));
    expect(requests).toEqual([requests[0], requests[0]]);
  });

  test("a search that does not fit the logs affects only its own rule", async () => {
    const searches = ["level:error", "cdoe:>=500", "user:ada", "code:>slow"];
    const rules = searches.map((search) => ruleOf({ search, above: 0 }));
    expect(await evaluateRules(rules, minute(35), run)).toMatchObject([
      { value: 50 },
      { value: null, unknown: expect.stringContaining('unknown column "cdoe"; did you mean "code"?') },
      { value: 0, note: expect.stringContaining('"user" is not a field') },
      { value: null, unknown: expect.stringContaining("slow") },
    ]);
  });

  test("without a node's logs every rule is unknown, and only an above count still breaches", async () => {
    const keys = [
      ERRORS,
      { below: 1000 },
      { sql: BY_PATH },
      { "new-pattern": true },
      { ...ERRORS, above: undefined, anomaly: true, window: "1m" },
    ];
    const rules = keys.map(ruleOf);
    const counts = async (query: RunRuleQuery) =>
      (await evaluateRules(rules, minute(34), query)).map(({ breaches, unknown }) => [breaches.length, unknown]);
    expect(await counts(run)).toEqual(rules.map(() => [1, undefined]));
    expect(await counts(withoutNode)).toEqual([1, 0, 0, 0, 0].map((count) => [count, "no logs from web-3"]));
  });

  test("a gap in the window can hide a breach, and does not make a count too low", async () => {
    const gaps = [{ fromMs: minute(6), toMs: minute(10), node: "web-3" }];
    const withGap: RunRuleQuery = async (request) => ({
      ...(await run(request)),
      status: { state: "COMPLETED", missing: [], typedNotes: [{ ...noteOf("gaps", ""), gaps }] },
    });
    const rules = [ERRORS, { sql: BY_PATH }, { below: 200 }, { below: 1 }].map((keys) =>
      ruleOf({ ...keys, window: "5m" }),
    );
    const observe = async (tick: number) =>
      (await evaluateRules(rules, minute(tick), withGap)).map(({ breaches, gapFromMs }) => [
        breaches.length,
        gapFromMs,
      ]);
    expect(await observe(10)).toEqual([minute(6), minute(6), minute(6), undefined].map((fromMs) => [0, fromMs]));
    expect(await observe(16)).toEqual([0, 0, 1, 0].map((breaches) => [breaches, undefined]));
  });

  test("logs without timestamps or levels, or in another time zone, do not pass for healthy", async () => {
    const search = "failed OR level:error";
    const evaluate = async (
      texts: Readonly<Record<string, string>>,
      modifiedMs: number,
      keys: Readonly<Record<string, unknown>> = { search, above: 0 },
    ) => {
      const files = Object.entries(texts).map(([name, text]) => {
        const file = join(dirname(path), name);
        writeFileSync(file, text.repeat(20));
        utimesSync(file, new Date(modifiedMs), new Date(modifiedMs));
        return file;
      });
      const query: RunRuleQuery = async ({ inputs: _, ...request }) => {
        const result = await runLocalQuery({ ...request, files, threads: 1 });
        // A cluster reports the notes in the status.
        return { ...result, status: { ...result.status, typedNotes: result.notes } };
      };
      return (await evaluateRules([ruleOf(keys)], modifiedMs + 1000, query))[0];
    };
    const [undated, dated] = ["the job failed\n", "2026-03-10 12:00:00,000 ERROR shop: the job failed\n"];
    expect(await evaluate({ undated }, minute(0))).toMatchObject({
      value: null,
      unknown: expect.stringContaining("no recognized timestamps"),
    });
    for (const text of [undated, "12:00:00.000 ERROR shop: the job failed\n"]) {
      expect(await evaluate({ undated: text, dated }, minute(0))).toMatchObject({
        value: 20,
        note: expect.stringMatching(/^records in \S+undated have no timestamp, so a replay ignores them$/),
      });
    }
    const unleveled = "2026-03-10 12:00:00,000 shop: the job is done\n";
    for (const condition of [{ above: 0 }, { "new-pattern": true }]) {
      expect(await evaluate({ unleveled, dated }, minute(0), { search, ...condition })).toMatchObject({
        note: "20 of 40 records have no level",
      });
    }
    const sql = "SELECT count(*) WHERE _level = 'error'";
    expect(await evaluate({ undated, dated }, minute(0), { sql })).toMatchObject({
      note: expect.stringMatching(/^records in \S+undated have no timestamp.*undated have no level$/),
    });
    for (const hours of [-2, 5]) expect(await evaluate({ dated }, minute(60 * hours))).toMatchObject({ value: 20 });
    expect(await evaluate({ dated }, minute(307))).toMatchObject({ note: expect.stringContaining("log-tz") });
  });

  test("SQL without labels reports its value while the condition does not hold", async () => {
    const rule = ruleOf({ sql: "SELECT count(*) AS value", below: 100 });
    expect(await evaluateRules([rule], minute(10), run)).toMatchObject([{ value: 150, breaches: [] }]);
  });

  test("a query that fails makes its rules unknown, and is not repeated for each of them", async () => {
    let calls = 0;
    const refuse = (): Promise<never> => Promise.reject(new Error(`refused ${++calls}`));
    expect(await evaluateRules([ruleOf(ERRORS), ruleOf({ below: 1 })], 0, refuse)).toMatchObject([
      { unknown: "refused 1", breaches: [] },
      { unknown: "refused 1", breaches: [] },
    ]);
  });

  test.each([
    [BY_PATH, { path: "/cart", code: "503" }, 50],
    ["SELECT code, count(*) FROM 'web:app.log' WHERE code > 200 GROUP BY code;", { code: "503" }, 50],
    [
      "WITH t AS (SELECT code, count(*) AS n GROUP BY 1) SELECT code, n * 2, n FROM t WHERE n < 99",
      { code: "503" },
      100,
    ],
    ["SELECT count(*) AS n, 7 AS value -- all", {}, 7],
    ["SELECT count(*) WHERE time >= now() - INTERVAL 20 MINUTE", {}, 600],
  ])("the keys of %s identify its alert", async (sql, labels, value) => {
    const [observation] = await evaluateRules([ruleOf({ sql })], minute(35), run);
    expect(observation?.unknown).toBeUndefined();
    expect(observation?.breaches.map((breach) => [breach.labels, breach.value])).toEqual([[labels, value]]);
  });

  test.each([
    [{ ...ERRORS, window: "210s" }, 1],
    [{ search: "level:error", anomaly: true, window: "1m" }, 1],
    [{ "new-pattern": true }, 1],
    [{ sql: BY_PATH }, 1],
    [
      {
        sql: "SELECT path, count(*) AS n FROM logs GROUP BY ALL ORDER BY max(code) DESC, path LIMIT 1",
        window: "150s",
      },
      1,
    ],
    [{ sql: "SELECT avg(code)", above: 250 }, 2],
    [{ sql: "SELECT count(*) HAVING count(*) < 60" }, 15],
  ])("a replay of %j observes what live evaluations do, with %d queries", async (keys, queries) => {
    const rule = ruleOf({ every: "2m", ...keys });
    requests.length = 0;
    const [observe] = await observeRules([rule], () => ({ firstMs: minute(30), lastMs: minute(56) }), run);
    expect(requests).toHaveLength(queries);
    if (typeof observe !== "function") throw observe;
    const ticks = [30, 32, 34, 36, 38, 54, 56].map(minute);
    for (const tickMs of ticks) expect([observe(tickMs)]).toEqual(await evaluateRules([rule], tickMs, run));
    expect(ticks.some((tickMs) => observe(tickMs).breaches.length > 0)).toBe(true);
  });
});

test("a backfill observes what live evaluations do, from each rule's own first tick", async () => {
  const rules = [ERRORS, { below: 1 }, { sql: BY_PATH }].map(ruleOf);
  const missedMs = [[32, 33, 34].map(minute), [], [minute(34)]];
  const [errors, none, paths] = await backfillRules(rules, missedMs, run, () => true);
  const live = await Promise.all([32, 33, 34].map((count) => evaluateRules(rules, minute(count), run)));
  expect([errors, none, paths]).toEqual([live.map(([first]) => first), [], [live[2]?.[2]]]);
});

describe("a group that disappears", () => {
  // pc-2 stops after 10 minutes, and pc-3 starts after 40.
  const heartbeats = logOf(
    Array.from({ length: 60 }, (_, at) =>
      ["pc-1", at < 10 ? "pc-2" : [], at >= 40 ? "pc-3" : []]
        .flat()
        .map((host) => ({ timeMs: minute(at), host, load: 9 })),
    ).flat(),
  );
  const silent = [{ firedAt: "2026-03-10T12:20:00.000Z", resolvedAt: null, labels: { host: "pc-2" }, peak: 0 }];

  test.each([
    ["SELECT host, count(*) AS n GROUP BY host", silent],
    ["SELECT sum(load), host, max(time) WHERE load > 0 GROUP BY ALL ORDER BY host;", silent],
    ["SELECT host, avg(load) GROUP BY host", []],
    ["SELECT date_trunc('minute', time), sum(load) GROUP BY 1", []],
  ])("counts as 0 only where it has a count: %s", async (sql, episodes) => {
    const rule = ruleOf({ sql, below: 1, every: "5m", window: "10m" });
    expect(await backtestRules([rule], {}, heartbeats.run)).toMatchObject([{ episodes, error: null }]);
    const [live] = await evaluateRules([rule], minute(30), heartbeats.run);
    expect(live?.breaches).toMatchObject(episodes.map(({ labels }) => ({ labels, value: 0 })));
  });

  test.each([
    { sql: "SELECT host, count(*) AS n GROUP BY host HAVING n < 1" },
    { sql: "SELECT host GROUP BY host HAVING count(*) = 0" },
    { sql: "SELECT host, count(*) GROUP BY host LIMIT 5", below: 1 },
    { sql: "SELECT host, count(*) WHERE _time > now() - INTERVAL 1 HOUR GROUP BY host", below: 1 },
  ])("cannot be found by %j, so that rule is refused", (keys) => {
    expect(() => ruleOf(keys)).toThrow(/could never fire; write "SELECT host, count/);
  });
});

describe("a backtest", () => {
  const clock = (time: string | null): string | undefined => time?.slice(11, 16);

  test("says when each rule would have fired", async () => {
    const rules = [
      { ...ERRORS, for: "1m" },
      { below: 1, window: "2m" },
      { sql: BY_PATH },
      { "new-pattern": true },
      { search: "level:error", anomaly: true, window: "1m" },
      { below: 20, search: "-level:error", window: "45m" },
    ].map(ruleOf);
    const { backtests } = await backtestLogs({ inputs: [path], threads: 1 }, rules, {});
    expect(
      backtests.map(({ episodes }) => episodes.map((one) => [clock(one.firedAt), clock(one.resolvedAt), one.peak])),
    ).toEqual([
      [["12:34", "12:38", 50]],
      [["12:52", "12:56", 0]],
      [["12:33", "12:38", 50]],
      [["12:31", "12:36", null]],
      [[expect.stringMatching(/12:3[12]/), "12:37", 10]],
      [],
    ]);
    expect(backtests[0]?.points).toHaveLength(60);
  });

  test("reports missing logs, a rule that fails, and a period without records", async () => {
    const rules = [ERRORS, { sql: "SELECT nothing, count(*) GROUP BY 1" }].map(ruleOf);
    expect(await backtestRules(rules, {}, withoutNode)).toMatchObject([
      { unknown: "no logs from web-3", episodes: [{ peak: 50 }] },
      { error: expect.stringContaining('unknown column "nothing"') },
    ]);
    expect(await backtestRules(rules.slice(0, 1), { sinceMs: minute(90) }, run)).toMatchObject([{ from: null }]);
  });
});
