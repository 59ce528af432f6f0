/** Errors that share a signature, because one function throws them all. */

import { afterAll, describe, expect, test } from "vitest";
import { collectEvidence } from "../../../src/analysis/rules/alert-evidence.js";
import { evaluateRules } from "../../../src/analysis/rules/evaluate-rules.js";
import type { RunRuleQuery } from "../../../src/analysis/rules/rule-query.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { logPatterns } from "../../../src/client/log-patterns.js";
import { openClient } from "../../../src/client/open-client.js";
import { whyLogs } from "../../../src/client/why-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { searchPredicate } from "../../../src/engine/search/search-sql.js";
import type { AlertEvent } from "../../../src/job/alert-status.js";
import { buildReport } from "../../../src/report/build-report.js";
import { renderJson } from "../../../src/report/json-report.js";
import { ruleOf } from "../analysis/rule-logs.js";
import { type Logs, logsOf, timeOf, why } from "../analysis/scripted-logs.js";

const SIGNATURE = "Error in request (http.js)";
const EXPIRED = "certificate of <*> has expired (TLS)";

const failure = (second: number, message: string): [path: string, text: string] => [
  "app/out.log",
  `${timeOf(second)} ERROR app - Payment failed\nError: ${message}\n    at request (/app/src/http.js:41:11)`,
];
/** Returns a distinct word without digits, which no mask recognizes as a variable. */
const nameOf = (index: number): string => `x${[...String(index)].map((digit) => "abcdefghij"[Number(digit)]).join("")}`;

async function countOf(search: string | null, { inputs: files }: Logs): Promise<number> {
  const sql = `SELECT count(*) FROM records() WHERE ${searchPredicate(parseSearch(search ?? ""))}`;
  return Number((await runLocalQuery({ sql, files, threads: 1 })).table.rows[0]?.[0]);
}

/** From second 3300 on, the new message occurs every `interval` seconds. */
const logsWith = (interval: number, seconds = 3600, hook?): Logs =>
  logsOf(
    seconds,
    (second) => [
      ["app/out.log", `${timeOf(second)} INFO app - order ${second} placed`],
      second % 5 === 1 && failure(second, `the card of ${nameOf(second % 7)} was declined`),
      second >= 3300 &&
        second % interval === 0 &&
        failure(second, `certificate of 10.0.0.${second % 9} has expired (TLS)`),
    ],
    hook,
  );

describe("a new message with the signature of an old one", () => {
  const logs = logsWith(2, 3600, afterAll);

  test.each([true, false])("patterns lists it as new, with exact searches (merged: %s)", async (mergesExceptions) => {
    const { patterns } = (await logPatterns(logs, { mergesExceptions })).value;
    expect(patterns.slice(0, 2)).toMatchObject([
      { signature: SIGNATURE, exception: { message: expect.stringContaining("has expired") }, lines: 150, new: true },
      { signature: SIGNATURE, exception: { message: expect.stringContaining("declined") }, lines: 720, new: false },
    ]);
    for (const { search, lines } of patterns) expect(await countOf(search, logs), search ?? "").toBe(lines);
  });

  test("why names it, and not the old one", async () => {
    const { patterns, incidents } = await why(logs);
    expect(patterns).toMatchObject([{ signature: SIGNATURE, exceptionTemplate: EXPIRED, firstSeen: timeOf(3300) }]);
    expect(incidents[0]?.chain[0]?.message).toContain("has expired");
  });

  test("why finds it even if the rate of errors hardly rises", async () => {
    const { incidents } = await why(logsWith(20));
    expect(incidents).toMatchObject([{ window: { matches: 15 }, scope: [{ value: `${SIGNATURE}: ${EXPIRED}` }] }]);
  });

  test("a healthy run with the old message does not excuse it", async () => {
    const baselineLogs = logsWith(2, 3000);
    expect((await whyLogs(logsWith(2, 3304), { baselineLogs })).value.incidents).toHaveLength(1);
    expect((await whyLogs(logsWith(2, 3200), { baselineLogs })).value.incidents).toEqual([]);
  });

  test("a report lists it as a new error", async () => {
    const request = { kind: "data", top: 5, times: {}, isLive: false, panels: undefined } as const;
    const { report } = await (await openClient(logs)).snapshot("report", (snapshot) =>
      buildReport(snapshot, { ...request, command: { arguments: "", range: "" }, onFirstResult: () => undefined }),
    );
    const isNew = ({ id }: { id: string }): boolean => id === "new-messages";
    expect(report.panels.find(isNew)?.rows).toMatchObject([{ label: `${SIGNATURE}: ${EXPIRED}` }]);
    expect(JSON.parse(renderJson(report)).panels.find(isNew).rows).toMatchObject([
      { label: "Payment failed", signature: SIGNATURE, exceptionTemplate: EXPIRED, hits: 150 },
    ]);
  });
});

describe("a new-pattern rule", () => {
  const TRACED = "java.lang.NullPointerException: no cart\n\tat com.shop.Cart.size(Cart.java:7)";
  const FRAMELESS = "java.lang.NullPointerException: null";
  const elsewhere = ([path, text]: [string, string]): [string, string] => [path, text.replace("request", "retry")];
  const logs = logsOf(
    3600,
    (second) => [
      second % 5 === 1 && failure(second, `the card of ${nameOf(Math.floor(second / 100))} was declined`),
      second % 50 === 0 && ["app/out.log", `${timeOf(second)} ERROR app - Crash\n${second < 900 ? TRACED : FRAMELESS}`],
      second >= 1800 && second % 7 === 0 && elsewhere(failure(second, "timeout")),
      second >= 2400 && second % 7 === 0 && failure(second, `order ${second} is unknown`),
      second >= 3000 && ["app/out.log", failure(second, "no route")[1].replace("Payment failed", "Cannot ship")],
    ],
    afterAll,
  );
  const run: RunRuleQuery = async ({ inputs: _, ...request }) => ({
    also: [],
    ...(await runLocalQuery({ ...request, files: logs.inputs, threads: 1 })),
    status: { state: "COMPLETED", missing: [] },
  });
  const rule = ruleOf({ search: "level:error", "new-pattern": true });
  const pattern = "Payment failed";

  test.each([
    ["the JVM omits the frames of an old exception", 960, []],
    ["only a name is new", 1560, []],
    ["a signature is new", 1860, [{ pattern, exception: "Error in retry (http.js)" }]],
    ["a message is new", 2460, [{ pattern, exception: SIGNATURE, exception_message: "order <*> is unknown" }]],
    ["the template is new too", 3060, [{ pattern: "Cannot ship" }]],
  ])("has the labels of what is new if %s", async (_, second, labels) => {
    const [observation] = await evaluateRules([rule], Date.parse(timeOf(second)), run);
    expect(observation?.unknown).toBeUndefined();
    expect(observation?.breaches.map((breach) => breach.labels)).toEqual(labels);
  });

  test("quotes only the records of the new message", async () => {
    const labels = { pattern, exception: SIGNATURE, exception_message: "order <*> is unknown" };
    const event = { alert: { labels }, tickMs: Date.parse(timeOf(2460)) } as unknown as AlertEvent;
    const steps: unknown[] = [];
    await collectEvidence(rule, event, run, (evidence) => steps.push(evidence));
    expect(steps[0]).toEqual({ samples: Array(5).fill(expect.stringContaining("is unknown")) });
  });
});

test.each([100, 12_000])("%i messages that are only names are one error", async (count) => {
  const logs = logsOf(count, (second) => [failure(second, nameOf(second))]);
  const { patterns } = (await logPatterns(logs, { mergesExceptions: true })).value;
  expect(patterns).toMatchObject([{ signature: SIGNATURE, lines: count }]);
});
