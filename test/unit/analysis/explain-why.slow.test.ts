import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { dimensionsOf, durationsOf } from "../../../src/analysis/series/fields.js";
import type { WhyResult } from "../../../src/analysis/series/why-model.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { type WhyLogsRequest, whyLogs } from "../../../src/client/why-logs.js";
import type { IncidentOptions } from "../../../src/demo/incident.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { writeIncident } from "../../support/logs/write-incident.js";

const root = temporaryDirectory("why");
afterAll(() => removeDirectory(root));
const newDirectory = (): string => mkdtempSync(join(root, "case-"));

const why = async (directory: string, request: WhyLogsRequest = {}): Promise<WhyResult> =>
  (await whyLogs({ inputs: [directory], threads: 1 }, request)).value;

const pairsOf = ({ findings }: WhyResult): readonly string[] => findings.map(({ field, value }) => `${field}=${value}`);

test.each<[string, Omit<IncidentOptions, "seed">, WhyLogsRequest?]>([
  ["a bad deploy in mixed formats", { scenario: "deploy" }],
  ["a spike that is over, in plain text", { scenario: "spike", formats: ["text"] }],
  ["a failing route during a crawl, in access logs", { scenario: "surge", formats: ["access"] }],
  ["slow requests without a threshold", { scenario: "slow", formats: ["logfmt"] }, { slow: true }],
  [
    "slow requests with a threshold",
    { scenario: "slow", formats: ["json"] },
    { search: parseSearch("duration_ms:>1000") },
  ],
  ["one tenant among thousands", { scenario: "tenant", formats: ["json"] }],
  ["a silent node", { scenario: "silent", formats: ["access"] }],
])("The onset and exactly the planted values are found for %s", async (_, options, request) => {
  const directory = newDirectory();
  const truth = writeIncident(directory, { seed: 1, hours: 2, requestsPerMinute: 50, ...options });
  const result = await why(directory, request);
  expect(Math.abs(Date.parse(result.onset ?? "") - Date.parse(truth.onset ?? ""))).toBeLessThan(120_000);
  expect(pairsOf(result).toSorted()).toEqual(
    Object.entries(truth.values)
      .map((pair) => pair.join("="))
      .sort(),
  );
  expect(result.end === null).toBe(options.scenario !== "spike");
});

test("Healthy logs have no onset and no findings", async () => {
  const directory = newDirectory();
  writeIncident(directory, { scenario: "healthy", seed: 1, hours: 30, requestsPerMinute: 6, formats: ["json"] });
  for (const request of [{}, { slow: true }])
    expect(await why(directory, request)).toMatchObject({ onset: null, findings: [] });
});

const START_MS = Date.UTC(2026, 2, 2, 10);
/** With one record per second, the 50th minute. */
const ONSET = 3000;
const timeOf = (second: number): string => new Date(START_MS + second * 1000).toISOString();

/** Writes an hour of records. `line` returns the file and the text of the record of each second. */
function writeLog(line: (second: number) => readonly [file: string, text: string]): string {
  const directory = newDirectory();
  const files = new Map<string, string>();
  for (let second = 0; second < 3600; second++) {
    const [file, text] = line(second);
    files.set(file, `${files.get(file) ?? ""}${text}\n`);
  }
  for (const [file, text] of files) {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), text);
  }
  return directory;
}

const json = (second: number, hasFailed: boolean, fields: object = {}): string =>
  JSON.stringify({
    time: timeOf(second),
    level: hasFailed ? "error" : "info",
    msg: hasFailed ? "broke" : "done",
    ...fields,
  });

test("The shares are exact, and the search of a finding selects its records, whatever the value contains", async () => {
  const value = `it's "50%" (a*b)`;
  const directory = writeLog((second) => {
    const fields = { "my key": second % 4 === 0 ? value : `user ${second}` };
    return [`web-${second % 3}.log`, json(second, second >= ONSET && second % 12 === 0, fields)];
  });
  const { onset, findings } = await why(directory);
  expect(onset).toBe(timeOf(ONSET));
  expect(findings).toMatchObject([
    { field: "my key", value, share: 1, baselineShare: 100 / 550, matches: 50, baseline: "same-time" },
    { field: "node", value: "web-0", share: 1, baselineShare: 150 / 550 },
  ]);
  const count = async (text: string): Promise<number> =>
    (
      await searchLogs(
        { inputs: [directory], threads: 1 },
        { search: parseSearch(text) },
        { onRecords: () => undefined },
      )
    ).matches;
  expect([await count(findings[0]?.search ?? ""), await count(findings[1]?.search ?? "")]).toEqual([900, 1200]);
});

test.each([
  ["just before the onset is a finding", ONSET - 60, ["version=v2"]],
  ["long before the onset is not", ONSET - 1800, []],
])("A version that reached all machines %s", async (_, deployed, expected) => {
  const line = (second: number): string =>
    json(second, second >= ONSET && second % 5 === 0, { version: second < deployed ? "v1" : "v2" });
  expect(pairsOf(await why(writeLog((second) => ["app.log", line(second)])))).toEqual(expected);
});

test("A value whose errors the total hides is found", async () => {
  const directory = writeLog((second) => {
    const isTenant = second % 20 === 1;
    return [
      "app.log",
      json(second, second % 4 === 0 || (isTenant && second >= ONSET - 600), {
        tenant: isTenant ? "acme" : `t${second}`,
      }),
    ];
  });
  const result = await why(directory);
  expect(result.summary.slice(0, 2).join(" ")).toBe(
    'Errors with tenant acme began at 10:40: 3 per minute, up from 0. The first was "broke".',
  );
  expect(pairsOf(result)).toEqual(["tenant=acme"]);
});

test("In a log without levels, errors are recognized by their words, and names in the message are compared", async () => {
  const directory = writeLog((second) => {
    const outcome = second >= ONSET && second % 4 === 2 ? "failed" : "done";
    const message = second === ONSET - 20 ? "config reloaded" : `write to db-${second % 4} ${outcome}`;
    return ["syslog", `${timeOf(second)} web store[7]: ${message}`];
  });
  const result = await why(directory);
  expect(result.onset).toBe(timeOf(ONSET + 2));
  expect(pairsOf(result)).toEqual(["text=db-2"]);
  expect(result.justBefore).toMatchObject([{ time: timeOf(ONSET - 20), message: "config reloaded" }]);
});

test("A message is not new just because its records began to match", async () => {
  const directory = writeLog((second) => ["app.log", json(second, false, { took: second < ONSET ? "9ms" : "2.5s" })]);
  expect(await why(directory, { slow: true })).toMatchObject({
    cause: null,
    patterns: [{ pattern: "done", firstSeen: null }],
  });
});

test("A message is not new if it occurred before the baseline, and a period of several days has both dates", async () => {
  const directory = writeLog((second) => [
    "app.log",
    second < 10 ? json(second - 86_400, true) : json(second, second >= ONSET),
  ]);
  expect((await why(directory)).patterns).toMatchObject([{ pattern: "broke", firstSeen: null }]);
  expect((await why(directory, { search: parseSearch("py.lgo") })).summary).toEqual([
    'There are no matches for "py.lgo" from 2026-03-01 10:00 to 2026-03-02 10:59.',
  ]);
});

test.each([
  [false, "There are no errors from 2026-03-02 10:00 to 2026-03-02 10:59."],
  [true, expect.stringMatching(/^Errors show no unusual rise from 2026-03-02 10:00 to 2026-03-02 10:59: /)],
])("A calm verdict has dates, and says that older records were ignored (errors: %s)", async (hasErrors, verdict) => {
  const directory = writeLog((second) => [
    "app.log",
    json(second % 2 === 0 ? second : second - 40 * 86_400, hasErrors && second % 100 === 0),
  ]);
  expect((await why(directory)).summary).toEqual([
    verdict,
    'Earlier records were ignored, because an analysis covers at most 28 days. To analyze them, pass --until "2026-03-02 10:00".',
  ]);
});

test("A longer period is searched back to its latest incident, whose onset has a date", async () => {
  const daysAgo = (second: number): number => 40 * (second % 3);
  const directory = writeLog((second) => [
    `app-${daysAgo(second)}.log`,
    json(second - daysAgo(second) * 86_400, daysAgo(second) === 80 && second >= ONSET),
  ]);
  const since = (days: number): Promise<WhyResult> =>
    why(directory, { sinceMs: START_MS - days * 86_400_000, searchesEarlier: true });
  const calm = ["2026-03-02", "2026-01-21"].map((day) => `There are no errors from ${day} 10:00 to ${day} 10:59.`);
  expect((await since(60)).summary).toEqual(calm);
  const { onset, summary } = await since(90);
  expect(onset).toBe("2025-12-12T10:50:02.000Z");
  expect(summary[0]).toMatch(/^Errors began at 2025-12-12 10:50: /);
  expect(summary).toEqual(expect.arrayContaining(calm));
});

test("In a log of several days, an onset on the last day has a date", async () => {
  const directory = writeLog((second) => ["app.log", json(second < 600 ? second - 86_400 : second, second >= ONSET)]);
  expect((await why(directory)).summary[0]).toMatch(/^Errors began at 2026-03-02 10:50: /);
});

test("A window without records is named with its dates", async () => {
  const directory = writeLog((second) => ["app.log", json(second, false)]);
  const window = { fromMs: Date.UTC(2026, 2, 2, 12), untilMs: Date.UTC(2026, 2, 2, 13) };
  expect((await why(directory, { window })).summary).toEqual([
    "There are no records with a timestamp from 2026-03-02 12:00 until 2026-03-02 13:00 UTC.",
  ]);
});

const DURING_HANDLING = "During handling of the above exception, another exception occurred:";
const pythonTrace = (type: string): string =>
  `Traceback (most recent call last):\n  File "db.py", line 9, in get\n    raise Error\n${type}: no`;

test.each<[string, string, (type: string) => string]>([
  ["Python", "db.Busy", (type) => `${pythonTrace(type)}\n\n${DURING_HANDLING}\n\n${pythonTrace("OSError")}`],
  ["Java", "java.io.IOException", (type) => `${type}: Server Error\n\tat a.B.c(B.java:4)`],
  [
    "Java with a cause",
    "a.Busy",
    (type) => `a.WebException\n\tat a.B.c(B.java:4)\nCaused by: ${type}: no\n\t... 1 more`,
  ],
  ["JavaScript", "TypeError", (type) => `${type} [ERR_ARG]: no\n    at get (/app/db.js:9:3)`],
])("The type of an exception is compared in a stack trace of %s, as text and in JSON", async (_, type, trace) => {
  for (const isJson of [false, true]) {
    const directory = writeLog((second) => {
      const stack = second % 60 === 1 ? trace("KeyError") : second >= ONSET && second % 4 === 0 ? trace(type) : "";
      const text = `${timeOf(second)} ${stack ? `ERROR broke\n${stack}` : "INFO done"}`;
      return ["app.log", isJson ? json(second, stack !== "", { stack }) : text];
    });
    expect((await why(directory)).cause).toContain(`Most have exception ${type} (94%`);
  }
});

test("A given window is compared with the chosen baseline, and has no onset", async () => {
  const directory = writeLog((second) => [
    "app.log",
    json(second, second % 9 === 0, { client: second >= ONSET && second % 2 === 0 ? "bot" : "web" }),
  ]);
  const window = { fromMs: START_MS + ONSET * 1000, untilMs: Number.POSITIVE_INFINITY };
  expect(await why(directory, { window })).toMatchObject({
    onset: null,
    window: { matches: 66 },
    findings: [],
    notDifferent: ["client"],
  });
  expect(pairsOf(await why(directory, { window, baseline: "before" }))).toEqual(["client=bot"]);
});

test("Records with a wrong or missing timestamp do not hide the incident", async () => {
  const times: Readonly<Record<number, string | undefined>> = {
    10: "2036-01-01T00:00:00Z",
    20: "2001-01-01T00:00:00Z",
    30: undefined,
  };
  const directory = writeLog((second) => [
    "app.log",
    json(second, second === 30 || second >= ONSET, second in times ? { time: times[second] } : {}),
  ]);
  const { onset, end, summary } = await why(directory);
  expect([onset, end, summary.at(-1)]).toEqual([timeOf(ONSET), null, "Errors without a timestamp were ignored: 1."]);
});

test("Logs without timestamps or durations are refused with advice", async () => {
  await expect(why(writeLog(() => ["notes", "hello"]))).rejects.toThrow("these logs have no timestamps");
  await expect(
    why(
      writeLog((second) => ["app.log", json(second, false)]),
      { slow: true },
    ),
  ).rejects.toThrow("--duration");
});

test("Columns are classified by their names and types", () => {
  const texts = ["cache_status", "k8s.ns", "runtime", "log.level", "err.stack"].map(
    (name) => ({ name, type: "string" }) as const,
  );
  const numbers = ["batch_size", "res.statusCode", "body_bytes_sent", "db_ms", "responseTime", "latency_us"].map(
    (name) => ({ name, type: "i64" }) as const,
  );
  expect(dimensionsOf([...texts, ...numbers])).toEqual(["cache_status", "k8s.ns", "runtime", "batch_size"]);
  expect(durationsOf([...texts, ...numbers]).map(({ sql }) => sql)).toEqual(['"responseTime"', '"latency_us" * 0.001']);
});
