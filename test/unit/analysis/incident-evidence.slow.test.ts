import { expect, test } from "vitest";
import { json, type Line, logsOf, servicesOf, timeOf, why } from "./scripted-logs.js";

const times = (count: number, lineAt: (part: number) => Line): Line[] =>
  Array.from({ length: count }, (_, index) => lineAt(index / count));

test.each([
  [1, 90, 0],
  [4, 90, 0],
  [2, 1500, 0],
  [25, 70, 0],
  [25, 90, 1],
  [25, 1500, 1],
])("%i slow seconds of %i are %i incidents", async (length, seconds, count) => {
  const msAt = (at: number): number => (at >= seconds - 50 && at < seconds - 50 + length ? 200 : 20);
  const result = await why(
    logsOf(seconds, (at) => times(25, (part) => json("api", at + part, "info", "ok", { duration_ms: msAt(at) }))),
  );
  expect(result.incidents).toHaveLength(count);
  expect(result.summary.join(" ").includes(`at ${timeOf(seconds - 50).slice(11, 19)} is too brief`)).toBe(count === 0);
});

test("A long stall is an incident, although its requests are logged in one second", async () => {
  const requests = (at: number): Line[] =>
    times(at === 240 ? 200 : 5, (part) =>
      json("api", at, "info", "ok", { duration_ms: at === 240 ? Math.round(40_000 * part) : 20 }),
    );
  expect((await why(logsOf(300, (at) => (at > 200 && at < 240 ? [] : requests(at))))).incidents).toMatchObject([
    { kind: "slow" },
  ]);
});

test.each([
  ["bad input", 0],
  ["disk is full", 1],
])("Among occasional bad input, one second of %j is %i incidents", async (message, count) => {
  const logs = logsOf(1800, (at) => [
    json("api", at, "info", "ok"),
    at % 100 === 0 && json("api", at, "error", "bad input"),
    ...times(at === 1510 ? 40 : 0, (part) => json("api", at + part, "error", message)),
  ]);
  expect((await why(logs)).incidents).toHaveLength(count);
});

test.each([
  [["a", "b", "c"], "gateway"],
  [["b"], "b"],
])("Delayed calls to %j start in %s, and each request counts once", async (delayed, origin) => {
  const trace = (at: number): Line[] => {
    const span = (service: string, span_id: string, parent_id: string, duration_ms: number): Line =>
      json(service, at, "info", "span", { trace_id: `t${at}`, span_id, parent_id, duration_ms });
    const calls = ["a", "a", "a", "b", "c"].map((name) => ({ name, ms: at >= 90 && delayed.includes(name) ? 97 : 5 }));
    return [
      span(
        "gateway",
        "top",
        "",
        calls.reduce((total, { ms }) => total + ms, 1),
      ),
      ...calls.flatMap(({ name, ms }, id) => [span("gateway", `c${id}`, "top", ms), span(name, `s${id}`, `c${id}`, 2)]),
    ];
  };
  const result = await why(logsOf(180, (at) => [...trace(at), ...trace(at + 0.5)]));
  expect(servicesOf(result)[0]).toBe(origin);
  expect(result.incidents).toMatchObject([{ perMinute: 120, evidence: "traces" }]);
  expect(result.incidents[0]?.chain[0]?.trace).toBe("t90");
});

test("A burst of an error that occurred days ago is not new, and ends with its last record", async () => {
  const failures = (hour: number): number => (hour === 200 ? 80 : hour % 29 === 3 ? 8 : 0);
  const logs = logsOf(300, (hour) => [
    json("api", 3600 * hour, "info", "ok", { user: "cron" }),
    ...times(failures(hour), (part) =>
      json("api", 3600 * hour + failures(hour) * part, "error", "denied", { user: "root" }),
    ),
  ]);
  const result = await why(logs);
  expect(result).toMatchObject({ end: timeOf(720_120), findings: [{ value: "root", firstSeen: null }] });
  expect(result.summary[0]).toMatch(/^Errors rose at/);
});

test("A few more of a recurring error do not outrank a large incident", async () => {
  const logs = logsOf(7200, (at) => [
    json("api", at, "info", "ok"),
    at >= 6000 && json("api", at, "error", "wrong password"),
    at % 3600 >= 3480 && at % 3 === 0 && json("api", at, "error", "peer left"),
  ]);
  expect((await why(logs)).onset).toBe(timeOf(6000));
});

test.each([
  ["a", []],
  ["c", ["b"]],
])("If %s takes over from host b, next to a steady host c, %j is silent", async (heir, silent) => {
  const line = (at: number, host: string): Line => ["syslog", `${timeOf(5 * at)} ${host} cron[7]: job done`];
  const result = await why(logsOf(2160, (at) => [line(at, at < 204 ? "a" : at < 1800 ? "b" : heir), line(at, "c")]));
  expect(result.incidents.map(({ scope }) => scope[0]?.value)).toEqual(silent);
});

test("Logs without errors mention their warnings about exceptions", async () => {
  const logs = logsOf(100, (at) => [
    at % 10 ? json("api", at, "info", "ok") : json("api", at, "warn", "got exception"),
  ]);
  expect((await why(logs)).summary[1]).toMatch(/^10 warnings have .*"got exception"/);
});
