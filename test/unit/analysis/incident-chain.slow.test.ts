import { expect, test } from "vitest";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { whyLogs } from "../../../src/client/why-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { json, type Line, type Logs, logsOf, servicesOf, timeOf, why } from "./scripted-logs.js";

const routine = (at: number): readonly Line[] =>
  ["api", "store", "broker"].map((name) => json(name, at, "info", "done"));

test("The summary has the origin, its error, a change in another service, and the noisier caller", async () => {
  const result = await why(
    logsOf(1800, (at) => [
      ...routine(at),
      at === 1498 && json("broker", at, "warn", "queue is paused"),
      at >= 1500 && at % 10 === 0 && json("store", at, "error", "cannot append"),
      at >= 1505 && json("api", at, "error", "order was lost"),
    ]),
  );
  expect(result.summary).toEqual([
    'The origin is likely store, which logged "cannot append".',
    "Errors began at 10:25: 65 per minute, up from 0.",
    '2 s earlier, broker logged "queue is paused".',
    "The incident spread to api.",
  ]);
  expect(result.findings[0]).toMatchObject({ field: "node", value: "store", matches: 30 });
  expect(result.incidents).toMatchObject([
    { evidence: "order", chain: [{ time: timeOf(1500) }, { time: timeOf(1505) }] },
  ]);
});

test("An order within the skew of two clocks names no origin", async () => {
  const failures = (at: number): Line[] => [
    json("api", at + 0.1, "error", "no order"),
    json("store", at + 0.4, "error", "no row"),
  ];
  const result = await why(logsOf(1800, (at) => [...routine(at), ...(at >= 1500 ? failures(at) : [])]));
  expect(result.incidents).toMatchObject([{ evidence: null }]);
  expect(result.summary[1]).toMatch(/^The origin is unclear/);
});

test.each([1, 2, 3, 4, 5, 6])("Traces lead to the planted service, whatever the clocks say (seed %i)", async (seed) => {
  const random = new SeededRandom(seed);
  const path = ["ant", "bee", "cat", "dog", "elk"]
    .map((name) => ({ name, rank: random.next(), skew: (random.next() % 10_000) / 1000 }))
    .sort((left, right) => left.rank - right.rank);
  const [culprit, isSlow] = [1 + (random.next() % 4), seed % 2 === 0];
  const logs = logsOf(1500, (at) => [
    ...path.map(({ name, skew }, depth) => {
      const isHit = at >= 1200 && at % 2 === 0 && depth <= culprit;
      const ids = { trace_id: `t${at}`, span_id: `s${depth}`, parent_id: `s${depth - 1}` };
      const fields = { ...ids, duration_ms: 50 - 10 * depth + (isHit && isSlow ? 900 : 0) };
      return json(name, at + skew, isHit && !isSlow ? "error" : "info", "finished", fields);
    }),
    // Each of these is the parent of the other.
    ...[0, 1].map((id) =>
      json("fox", at, "info", "finished", {
        trace_id: `t${at}`,
        span_id: `c${id}`,
        parent_id: `c${1 - id}`,
        duration_ms: 3,
      }),
    ),
  ]);
  const result = await why(logs);
  expect(servicesOf(result)).toEqual(
    path
      .slice(0, culprit + 1)
      .map(({ name }) => name)
      .reverse(),
  );
  expect(result.incidents[0]).toMatchObject({ kind: isSlow ? "slow" : "errors", evidence: "traces" });
  expect(result.findings[0]?.value).toBe(path[culprit]?.name);
});

test("A delay on the way to a rarely called service is found among requests that are often as slow", async () => {
  const logs = logsOf(240, (at) => {
    const span = (service: string, id: number, ms: number): Line =>
      json(service, at, "info", "span", {
        trace_id: `t${at}`,
        span_id: `s${id}`,
        parent_id: `s${id - 1}`,
        duration_ms: ms,
      });
    const delay = at >= 120 ? 300 : 2;
    return at % 15 === 0
      ? [span("api", 1, 12 + delay), span("api", 2, 10 + delay), span("store", 3, 10)]
      : [span("batch", 1, 100 * (at % 9))];
  });
  expect(servicesOf(await why(logs))).toEqual(["store", "api"]);
});

const TRACES = {
  KeyError: [
    "Traceback (most recent call last):",
    '  File "job.py", line 9, in run',
    "    return rows[key]",
    "KeyError: 'id'",
  ],
  "java.io.IOException": ["java.io.IOException: closed", "\tat a.Job.run(Job.java:9)", "\tat a.Main.main(Main.java:3)"],
};
const text = (at: number, level: string, message: string): Line => ["job.log", `${timeOf(at)} ${level} ${message}`];

test.each(Object.entries(TRACES))("A trace of %s with a header on each line is one error", async (type, lines) => {
  const failure = (at: number): Line[] => ["import broke", ...lines].map((line) => text(at, "ERROR", line));
  const once = await why(logsOf(300, (at) => (at === 299 ? failure(at) : [text(at, "INFO", "step done")])));
  expect(once).toMatchObject({
    onset: timeOf(299),
    window: { matches: 1 },
    findings: [{ field: "exception", value: type }],
  });
  expect(once.summary.join(" ")).toContain(`1 in all. The first was "import broke; ${type}: `);
  const often = await why(
    logsOf(1800, (at) => (at >= 1500 && at % 5 === 0 ? failure(at) : [text(at, "INFO", "step done")])),
  );
  expect(often.incidents).toMatchObject([{ perMinute: 12, patterns: [{ pattern: "import broke" }] }]);
  const survived = await why(logsOf(600, (at) => (at === 299 ? failure(at) : [text(at, "INFO", "step done")])));
  expect(survived.incidents).toEqual([]);
  expect(survived.summary[1]).toMatch(/too short to tell .* "import broke" in job \(1 since 10:04:59\)/);
});

test("A rare error that is new for its service is an incident, although another service logs it all the time", async () => {
  const logs = logsOf(3000, (at) => [
    ...routine(at),
    at % 2 === 0 && json("api", at, "error", "bad input"),
    at >= 2700 && at % 60 === 0 && json("store", at, "error", "bad input"),
  ]);
  const { incidents } = await why(logs);
  expect(incidents).toMatchObject([{ onset: timeOf(2700), chain: [{ service: "store", message: "bad input" }] }]);
  const search = parseSearch(incidents[0]?.search ?? "");
  expect((await searchLogs(logs, { search }, { onRecords: () => undefined })).matches).toBe(5);
});

test("A request log that starts later than another log is not slow", async () => {
  const logs = logsOf(450, (at) => [
    ...routine(at),
    at > 80 && json("web", at, "info", "ok", { duration_ms: 5 + (at % 40) }),
  ]);
  expect((await why(logs)).incidents).toEqual([]);
});

test("An incident that has ended does not take the errors of the next, and names the server that failed", async () => {
  const logs = logsOf(1800, (at) => {
    const request = { method: "GET", upstream: `http://10.0.0.${at % 2}:80/items/${at}`, server: "" };
    return [
      json("web", at, "info", "ok", request),
      at >= 1320 && at < 1440 && at % 4 === 1 && json("web", at, "error", "no answer", request),
      at >= 1620 && json("web", at, "error", "no permission", request),
    ];
  });
  expect((await why(logs)).incidents).toMatchObject([
    { onset: timeOf(1620), end: null },
    { end: timeOf(1440), window: { matches: 30 }, findings: [{ field: "upstream", value: "10.0.0.1:80" }] },
  ]);
});

test("Healthy logs show which errors of a short run are normal", async () => {
  const run = (hasFailed: boolean): Logs =>
    logsOf(20, (at) => [
      ...routine(at),
      at % 5 === 0 && json("api", at, "error", `retry ${at} was needed`),
      hasFailed && at === 3 && json("store", at, "error", "schema is outdated"),
    ]);
  const baselineLogs = run(false);
  expect((await why(run(true))).incidents).toEqual([]);
  expect((await why(run(true), { baselineLogs })).incidents).toMatchObject([
    { onset: timeOf(3), window: { matches: 1 }, chain: [{ service: "store", message: "schema is outdated" }] },
  ]);
  expect((await why(run(false), { baselineLogs })).summary).toEqual([
    expect.stringContaining("no errors beyond the baseline"),
  ]);
  await expect(why(baselineLogs, { baselineLogs, slow: true })).rejects.toThrow("cannot be combined");
});

test("With too many files and hosts, the summary says that silence was not checked", async () => {
  const result = await why(logsOf(50_001, (at) => [json("api", at / 10, "info", "done", { hostname: `h${at}` })]));
  expect(result.unchecked).toEqual([expect.stringContaining("not checked for silence")]);
  expect(result.summary.at(-1)).toBe(result.unchecked[0]);
});

test("A trace ID in the text shows the callee, whose lines take less time than those of its caller", async () => {
  const logs = logsOf(1800, (at) => {
    const id = `(traceId: ${(at * 7919).toString(16).padStart(32, "a")})`;
    const call = (service: string, from: number, to: number): Line[] => [
      json(service, at + from, "info", `received ${id}`),
      json(service, at + to, at >= 1500 ? "error" : "info", `${service} is done ${id}`),
    ];
    return [...call("api", 0.1, 0.3), ...call("store", 0.7, 0.75)];
  });
  expect((await why(logs)).incidents).toMatchObject([
    { evidence: "traces", chain: [{ service: "store" }, { service: "api" }] },
  ]);
});

test("An error that comes with each of two restarts is not an incident", async () => {
  const logs = logsOf(1440, (minute) => [
    ...routine(60 * minute),
    ...[1, 2, 3, 4, 5].map((at) => [1200, 1400].includes(minute) && json("api", 60 * minute + at, "error", "closed")),
  ]);
  expect((await why(logs)).incidents).toEqual([]);
});

test.each(["KeyError: 'id'", "ValueError: empty row"])(
  "Tracebacks count once if only some have a heading: %s",
  async (exception) => {
    const failure = (at: number): readonly string[] =>
      at % 10 === 0 ? ["import broke", ...TRACES.KeyError] : [...TRACES.KeyError.slice(0, -1), exception];
    const { incidents, summary } = await why(
      logsOf(1805, (at) =>
        at >= 1505 && at % 5 === 0
          ? failure(at).map((line) => text(at, "ERROR", line))
          : [text(at, "INFO", "step done")],
      ),
    );
    expect(incidents).toMatchObject([{ window: { matches: 60 } }]);
    expect(summary[1]).toContain(`The first was "${exception}"`);
  },
);

test("Nothing is new in a window that starts with the logs", async () => {
  const logs = logsOf(1800, (at) => [
    ...routine(at),
    at % 60 === 7 && json("api", at, "error", "no row", { table: "users" }),
  ]);
  const { findings, justBefore } = await why(logs, {
    window: { fromMs: Date.parse(timeOf(-30)), untilMs: Date.parse(timeOf(1800)) },
  });
  expect(findings).toMatchObject([{ field: "node", value: "api", firstSeen: null }]);
  expect(justBefore).toEqual([]);
});

test("An incident of some errors starts with one of those", async () => {
  const { incidents } = await why(
    logsOf(7200, (at) => [
      json("api", at, "info", "done"),
      json("api", at, "error", "bad password"),
      at === 6595 && json("api", at, "error", "unknown option"),
      at >= 6600 && at % 10 === 0 && json("api", at, "error", "disk is full"),
    ]),
  );
  expect(incidents).toMatchObject([{ scope: [{ value: "disk is full" }], chain: [{ message: "disk is full" }] }]);
});

test("Long tracebacks cause no note on their format, wherever the sample of their file is cut", async () => {
  const frames = Array.from({ length: 9 }, () => TRACES.KeyError.slice(1, 3)).flat();
  const trace = [TRACES.KeyError[0], ...frames, "db.errors.UniqueError: duplicate key", "DETAIL:  Key exists."];
  const lines = [...trace, "", "During handling of the above exception, another exception occurred:", "", ...trace];
  for (const seconds of [3, 200, 201]) {
    const logs = logsOf(seconds, (at) => [
      [
        "app.log",
        [`[2026-03-02 ${timeOf(at).slice(11, 19)},000] ERROR in app: Exception on /a [GET]`, ...lines].join("\n"),
      ],
    ]);
    expect((await whyLogs(logs, {})).notes.map(({ code }) => code)).toEqual(["zone-unknown"]);
  }
});

test("The field of the origin is not also listed as not different", async () => {
  const logs = logsOf(1800, (at) =>
    ["store", "api"].map((service, index) =>
      at >= 1500 + 6 * index && at % 2 === 0
        ? json(service, at, "error", index === 0 ? "cannot append" : "order was lost", { service })
        : json(service, at, "info", "done", { service }),
    ),
  );
  const { findings, notDifferent } = await why(logs);
  expect(findings[0]).toMatchObject({ field: "service", value: "store" });
  expect(notDifferent).not.toContain("service");
});

test.each([
  ["one new client", (): string => "203.0.113.9", { field: "rhost", value: "203.0.113.9" }],
  ["many clients", (at: number): string => `192.0.2.${at % 20}`, { field: "app", value: "sshd" }],
])("The first finding of failed logins from %s is what sets them apart", async (_name, clientAt, first) => {
  const line = (at: number, text: string): Line => ["auth.log", `${timeOf(at)} web-1 ${text}`];
  const failure = (at: number, client: string): Line =>
    line(at, `sshd[${at}]: authentication failure; uid=0 rhost=${client}`);
  const logs = logsOf(1800, (at) => [
    line(at, "CRON[7]: session opened for user root"),
    at % 100 === 0 && at < 1500 && failure(at, `192.0.2.${at / 100}`),
    at >= 1500 && failure(at, clientAt(at)),
  ]);
  expect((await why(logs)).findings[0]).toMatchObject(first);
});
