/** `_exception` in the formats and commands that users have. */

import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { logPatterns } from "../../../src/client/log-patterns.js";
import { openClient } from "../../../src/client/open-client.js";
import { whyLogs } from "../../../src/client/why-logs.js";
import { automaticDashboard } from "../../../src/console/dashboards/automatic.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { searchPredicate } from "../../../src/engine/search/search-sql.js";
import { buildReport } from "../../../src/report/build-report.js";
import { renderJson } from "../../../src/report/json-report.js";
import { type Logs, logsOf, timeOf, why } from "../analysis/scripted-logs.js";
import { recordedTrace } from "../engine/traces/recorded-traces.js";

const rowsOf = async (sql: string, { inputs: files }: Logs) =>
  (await runLocalQuery({ sql, files, threads: 1 })).table.rows;
const countOf = async (search: string, logs: Logs): Promise<number> =>
  Number((await rowsOf(`SELECT count(*) FROM records() WHERE ${searchPredicate(parseSearch(search))}`, logs))[0]?.[0]);
const BY_TYPE = "SELECT _exception, count(*) FROM records() WHERE _exception IS NOT NULL GROUP BY 1 ORDER BY 1";

describe("formats", () => {
  const TRACES = ["python-uncaught", "java-suppressed", "node-code", "ruby-uncaught", "dotnet-uncaught"].map(
    recordedTrace,
  );
  const TYPES = [
    "Errno::ECONNREFUSED",
    "KeyError",
    "System.Net.Sockets.SocketException",
    "TypeError",
    "java.lang.NumberFormatException",
  ];
  type Writer = (time: string, trace: string | undefined) => string;
  const text: Writer = (time, trace) =>
    `${time} ${trace === undefined ? "INFO shop - done" : `ERROR shop - failed\n${trace}`}`;
  const json: Writer = (time, stack) =>
    JSON.stringify({ time, level: stack ? "error" : "info", msg: "request", err: { stack } });
  const wrapped =
    (inner: Writer, wrap: (time: string, line: string) => string): Writer =>
    (time, trace) =>
      inner(time, trace)
        .split("\n")
        .map((line) => wrap(time, line))
        .join("\n");
  const docker = (time: string, line: string): string => JSON.stringify({ log: `${line}\n`, stream: "stderr", time });
  const cri = (time: string, line: string): string => `${time} stderr F ${line}`;
  const split = (time: string, line: string): string =>
    `${time} stderr P ${line.slice(0, 150)}\n${cri(time, line.slice(150))}`;
  const journal = (time: string, MESSAGE: string): string =>
    JSON.stringify({
      __CURSOR: "s=1",
      __REALTIME_TIMESTAMP: `${Date.parse(time)}000`,
      PRIORITY: "6",
      _PID: "7",
      MESSAGE,
    });

  test.each<[string, Writer]>([
    ["text", text],
    ["a JSON field", json],
    ["a JSON message", (time, trace) => JSON.stringify({ time, level: "error", message: `failed\n${trace ?? ""}` })],
    ["logfmt", (time, trace) => `time=${time} level=error msg=failed stack=${JSON.stringify(trace ?? "")}`],
    ["CSV", (time, trace) => `${time},error,"failed\n${(trace ?? "").replaceAll('"', '""')}"`],
    ["syslog", (time, trace) => `${time} web-1 shop[7]: failed#012${(trace ?? "").replaceAll("\n", "#012")}`],
    ["Docker's text", wrapped(text, docker)],
    ["Docker's JSON", wrapped(json, docker)],
    ["CRI text", wrapped(text, cri)],
    ["split CRI lines", wrapped(json, split)],
    ["the journal's JSON", wrapped(json, journal)],
  ])("finds the root causes in %s", async (name, write) => {
    const logs = logsOf(100, (second) => [
      name === "CSV" && second === 0 && ["app.log", "time,level,message"],
      ["app.log", write(timeOf(second), second % 10 === 5 ? TRACES[Math.floor(second / 10) % 5] : undefined)],
    ]);
    expect(await rowsOf(BY_TYPE, logs)).toEqual(TYPES.map((type) => [type, 2n]));
    expect(await countOf("_exception:KeyError", logs)).toBe(2);
  });

  test("a line that does not parse has an exception in records()", async () => {
    const logs = logsOf(50, (second) => [
      ["app.log", second === 30 ? json(timeOf(second), TRACES[0]).slice(0, -2) : json(timeOf(second), undefined)],
    ]);
    expect(await rowsOf("SELECT count(*), count(_exception)", logs)).toEqual([[49n, 0n]]);
    expect(await rowsOf(BY_TYPE, logs)).toEqual([["KeyError", 1n]]);
  });

  test("a key called facility does not make JSON a syslog", async () => {
    const logs = logsOf(50, (second) => [
      ["app.log", JSON.stringify({ time: timeOf(second), level: "info", facility: "shop", msg: "request" })],
      second === 30 && ["app.log", TRACES[0].trimEnd()],
    ]);
    expect(await rowsOf("SELECT count(*), max(_exception) FROM records()", logs)).toEqual([[51n, "KeyError"]]);
  });

  test("SELECT * omits the columns, and a log's own key wins only in that log", async () => {
    const logs = logsOf(1, () => [
      ["a.log", json(timeOf(0), TRACES[0])],
      ["b.log", JSON.stringify({ time: timeOf(1), _exception: "own" })],
    ]);
    expect(await rowsOf("SELECT _exception ORDER BY _time", logs)).toEqual([["KeyError"], ["own"]]);
    const { table } = await runLocalQuery({ sql: "SELECT *", files: [`${logs.inputs[0]}/a.log`], threads: 1 });
    expect(table.columns.map(({ name }) => name)).toEqual(["time", "level", "msg", "err.stack"]);
  });
});

describe("a new exception with the message of an old one", () => {
  const failure = (second: number, name: string, thrown: string): [path: string, text: string] => [
    "app/out.log",
    `${timeOf(second)} ERROR app - Exception on /cart/${second}\nTraceback (most recent call last):\n` +
      `  File "/srv/shop.py", line ${second}, in ${name}\n    run()\n${thrown}`,
  ];
  const OLD = ["add", "list", "pay", "ship", "show"];
  const logsUntil = (seconds: number, hook?): Logs =>
    logsOf(
      seconds,
      (second) => [
        ["app/out.log", `${timeOf(second)} INFO app - order ${second} placed`],
        second % 600 === 7 && ["app/out.log", `${timeOf(second)} ERROR app - Exception on /cart/7`],
        second % 60 === 30 && failure(second, OLD[Math.floor(second / 60) % 5] ?? "", `KeyError: ${second}`),
        second >= 3300 && second % 3 === 0 && failure(second, "present", "KeyError: 'currency'"),
      ],
      hook,
    );
  const logs = logsUntil(3600, afterAll);
  const SIGNATURE = "KeyError in present (shop.py)";

  test("patterns lists it as new, keeps similar exceptions apart, and has exact searches", async () => {
    const { patterns } = (await logPatterns(logs, {})).value;
    expect(patterns.map(({ pattern, signature, lines, new: isNew }) => [signature ?? pattern, lines, isNew])).toEqual([
      [SIGNATURE, 100, true],
      ...OLD.map((name) => [`KeyError in ${name} (shop.py)`, 12, false]),
      ["Exception on <*>", 6, false],
      ["order <*> placed", 3600, false],
    ]);
    expect(patterns[0]?.pattern).toBe("Exception on <*>");
    expect(patterns[0]?.exception).toEqual({ type: "KeyError", message: "'currency'" });
    for (const { search, lines } of patterns) expect(await countOf(search ?? "", logs), search ?? "").toBe(lines);
    expect(await countOf('_pattern:"Exception on <*>"', logs)).toBe(166);
  });

  test("an exception with two messages has an entry for each, unless it is merged", async () => {
    const twice = logsOf(60, (second) => {
      const [path, text] = failure(second, "pay", "KeyError: 'card'");
      return [[path, second % 3 === 0 ? text.replace(/Exception on \S+/, "payment failed") : text]];
    });
    const signature = "KeyError in pay (shop.py)";
    const split = (await logPatterns(twice, {})).value.patterns;
    const merged = (await logPatterns(twice, { mergesExceptions: true })).value.patterns;
    expect(split).toMatchObject([
      { pattern: "Exception on <*>", signature, lines: 40 },
      { pattern: "payment failed", signature, lines: 20 },
    ]);
    expect(merged).toMatchObject([{ pattern: "Exception on <*>", signature, lines: 60 }]);
    for (const { search, lines } of [...split, ...merged]) expect(await countOf(search ?? "", twice)).toBe(lines);
  });

  test("why names it, and not the old ones", async () => {
    const { patterns, incidents } = await why(logs);
    expect(patterns).toMatchObject([
      { pattern: "Exception on <*>", signature: SIGNATURE, matches: 100, firstSeen: timeOf(3300) },
    ]);
    expect(incidents[0]?.chain[0]).toMatchObject({
      time: timeOf(3300),
      message: expect.stringContaining("'currency'"),
    });
  });

  test("a healthy run with the old exceptions does not excuse it", async () => {
    const { incidents } = (await whyLogs(logsUntil(3304), { baselineLogs: logsUntil(3000) })).value;
    expect(incidents).toMatchObject([{ window: { matches: 2 }, patterns: [{ signature: SIGNATURE }] }]);
  });

  test("the automatic dashboard lists exceptions apart from the other patterns", async () => {
    const { panels } = await (await openClient(logs)).snapshot("dashboard", (snapshot) =>
      automaticDashboard(snapshot, "app"),
    );
    const [exceptions, patterns] = panels.filter(({ title }) => title.startsWith("Top "));
    expect(exceptions).toMatchObject({ title: "Top exceptions", by: "_exception_signature" });
    expect(await countOf(exceptions?.search ?? "", logs)).toBe(160);
    expect(await countOf(patterns?.search ?? "", logs)).toBe(3606);
  });

  test("a report lists it as a new error", async () => {
    const request = { kind: "data", top: 5, times: {}, isLive: false, panels: undefined } as const;
    const { report } = await (await openClient(logs)).snapshot("report", (snapshot) =>
      buildReport(snapshot, { ...request, command: { arguments: "", range: "" }, onFirstResult: () => undefined }),
    );
    const labelsOf = (id: string) => report.panels.find((panel) => panel.id === id)?.rows.map(({ label }) => label);
    expect(labelsOf("new-messages")).toEqual([SIGNATURE]);
    expect(labelsOf("error-messages")?.slice(0, 2)).toEqual([SIGNATURE, "KeyError in add (shop.py)"]);
    const { panels } = JSON.parse(renderJson(report));
    expect(panels.find(({ id }: { id: string }) => id === "new-messages").rows).toMatchObject([
      { label: "Exception on <*>", signature: SIGNATURE, hits: 100 },
    ]);
  });
});
