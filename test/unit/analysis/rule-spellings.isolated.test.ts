import { expect, test } from "vitest";
import { backtestRules } from "../../../src/analysis/rules/backtest.js";
import { evaluateRules } from "../../../src/analysis/rules/evaluate-rules.js";
import { parseRules } from "../../../src/analysis/rules/parse-rules.js";
import { RandomStream } from "../../support/random-stream.js";
import { plainSql, respelledSql } from "./respelled-sql.js";
import { logOf, minute, ruleOf } from "./rule-logs.js";

const SEED = Number(process.env.LOGMR_SEED ?? 1);

/** Two hosts log twice a minute. Host b stops at minute 10. */
const { run } = logOf(
  Array.from({ length: 84 }, (_, n) => ({ timeMs: minute(n / 4), host: n % 2 === 0 ? "a" : "b", ms: 3 })).filter(
    ({ host, timeMs }) => host === "a" || timeMs < minute(10),
  ),
);
const RECENT = "[[_time] >= [now|get_current_timestamp|current_timestamp()] - INTERVAL 5 MINUTE]";

test.each([
  ["SELECT [host], [count(*)] GROUP BY [host]", { below: 5 }, "b", 0],
  ["FROM logs SELECT [host], [count(*)] GROUP BY ALL ORDER BY [2] LIMIT ALL", { below: 1 }, "b", 0],
  ["SELECT [host], [round([[count(*)] / 5])] GROUP BY [1]", { below: 1 }, "b", 0],
  ["SELECT [host], [[count_if|countif([ms] > 0)] + 2] WHERE [[ms] > 0] GROUP BY ALL", { below: 3 }, "b", 2],
  ["SELECT [host], max(_time), [sum(ms)] AS n_, [[n_] - 7] AS value GROUP BY 1", { below: 0 }, "b", -7],
  ["SELECT [host], [coalesce|ifnull([avg|mean(ms)], 1)] GROUP BY 1", { below: 2 }, "b", 1],
  ["SELECT [host], [count(*) + if|iff([host] = 'b', 4, 0)] GROUP BY 1", { below: 5 }, "b", 4],
  [`SELECT [host], [count(*)] WHERE ${RECENT} GROUP BY 1`, { above: 5 }, "a", 10],
  [`SELECT [host], [count(*) FILTER (WHERE ${RECENT})] GROUP BY 1`, { above: 5 }, "a", 10],
  ["SELECT [host], [count(*)] WHERE _time > [today|current_date()] GROUP BY 1", { above: 30 }, "a", 40],
  ["WITH t AS (SELECT host, [count(*)] AS n_ GROUP BY 1) SELECT [host], [t.n_] FROM t", { above: 5 }, "a", 10],
])("every spelling of %s with %j raises the same alerts", async (template, bounds, host, value) => {
  const random = new RandomStream(SEED, template);
  const spellings = [plainSql(template), ...Array.from({ length: 6 }, () => respelledSql(template, random))];
  let expected: unknown;
  for (const sql of spellings) {
    const rule = ruleOf({ sql, every: "5m", ...bounds });
    expect(await evaluateRules([rule], minute(20), run), sql).toMatchObject([
      { breaches: [{ labels: { host }, value }] },
    ]);
    const [backtest] = await backtestRules([rule], {}, run);
    expect(
      backtest?.episodes.map(({ labels }) => labels),
      sql,
    ).toContainEqual({ host });
    expected ??= backtest;
    expect(backtest, sql).toEqual(expected);
  }
});

test.each([
  ["SELECT host, round(count(*) / 5) GROUP BY 1", undefined],
  ["SELECT host, count(*) / length(host) GROUP BY 1", undefined],
  ["SELECT avg(ms)", undefined],
  ["SELECT host, avg(ms) GROUP BY 1", "the value of such a group is undefined"],
  ["SELECT host, count_if(ms > 1) / count(*) GROUP BY 1", "the value of such a group is undefined"],
  ["SELECT host, count(*) + 9 GROUP BY 1", "the value of such a group is 9"],
  ["SELECT host, count(*) GROUP BY 1 LIMIT 9", "it needs one SELECT"],
  ["SELECT * FROM (SELECT host, count(*) AS n GROUP BY 1)", "it needs one SELECT"],
])("%s has a warning exactly if it misses a silent host", async (sql, cause) => {
  const rule = ruleOf({ sql, below: 5 });
  const warnings: string[] = [];
  parseRules("rules.yaml", `rules:\n${rule.yaml}`, { onWarning: (warning) => void warnings.push(warning) });
  expect(warnings).toEqual(cause === undefined ? [] : [expect.stringContaining(cause)]);
  const [observation] = await evaluateRules([rule], minute(20), run);
  expect(observation?.breaches.some(({ labels }) => labels.host !== "a")).toBe(cause === undefined);
});
