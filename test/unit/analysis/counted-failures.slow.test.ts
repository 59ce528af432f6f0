/** What counts as a failure, as a duration and as one incident. */

import { expect, test } from "vitest";
import { backtestLogs } from "../../../src/client/backtest-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { ruleOf } from "./rule-logs.js";
import { json, type Line, logsOf, servicesOf, timeOf, why } from "./scripted-logs.js";

const plain = (second: number): string => timeOf(second).slice(0, 19).replace("T", " ");

const REQUESTS: Readonly<Record<string, (second: number, status: number) => string>> = {
  Lograge: (second, status) =>
    `I, [${timeOf(second).slice(0, -1)}000 #2211]  INFO -- : method=GET path=/cart status=${status} duration=12.5`,
  pino: (second, statusCode) =>
    JSON.stringify({
      level: 30,
      time: Date.parse(timeOf(second)),
      req: { method: "GET", url: "/cart" },
      res: { statusCode },
      msg: "request completed",
    }),
  Serilog: (second, status) => `${plain(second)}.000 +00:00 [INF] HTTP GET /cart responded ${status} in 12.5 ms`,
};

const failingRequests = (name: string) =>
  logsOf(3600, (second) => [["app.log", REQUESTS[name](second, second >= 3000 && second % 2 === 0 ? 503 : 200)]]);

test.each(Object.keys(REQUESTS))("A request that %s logs as information fails with its status", async (name) => {
  const logs = failingRequests(name);
  const { incidents } = await why(logs);
  expect(incidents).toMatchObject([{ kind: "errors", onset: timeOf(3000), perMinute: 30 }]);
  const searched = await why(logs, { search: parseSearch(incidents[0].search) });
  expect(searched.window?.matches).toBe(300);
});

test("An anomaly rule on errors counts such requests, and a threshold counts only the level", async () => {
  const rules = [{ anomaly: true }, { above: 5 }].map((keys) =>
    ruleOf({ search: "level:>=error", window: "1m", ...keys }),
  );
  const { backtests } = await backtestLogs(failingRequests("pino"), rules, {});
  expect(backtests.map(({ episodes }) => episodes.length)).toEqual([1, 0]);
});

test.each([
  ["a job", (code: number) => `job finished status=${code}`],
  ["a query string", (code: number) => `GET /orders?status=${code} was served`],
  ["an upstream that was retried", (code: number) => `method=GET upstream_status=${code} status=200`],
])("The status of %s is no failure", async (_, message) => {
  const logs = logsOf(600, (second) => [json("api", second, "info", message(second >= 500 ? 503 : 200))]);
  expect((await why(logs)).incidents).toEqual([]);
});

test.each([
  [(ms: number) => `{"route":"/cart","duration_ms":${ms}} []`, "duration_ms"],
  [(ms: number) => `route=/cart took=${ms / 1000}s [] []`, "took"],
])("A duration inside the text is examined: %#", async (fields, name) => {
  const logs = logsOf(600, (second) => [
    [
      "shop.log",
      `[${timeOf(second)}] shop.INFO: Request handled ${fields((second >= 480 ? 2000 : 30) + (second % 17))}`,
    ],
  ]);
  const { incidents } = await why(logs);
  expect(incidents).toMatchObject([{ kind: "slow", onset: timeOf(480) }]);
  expect(incidents[0].summary[0]).toContain(`(${name} ≥`);
});

test("A broker's warning explains the calls that time out 15 s later", async () => {
  const logs = logsOf(600, (second) => [
    json("rabbitmq", second, "info", "accepting connection"),
    second === 500 && json("rabbitmq", second, "warn", "disk resource limit alarm set"),
    json("shop", second, "info", "served"),
    second >= 515 && json("shop", second, "error", "AMQPTimeoutException: The connection timed out after 15 sec"),
  ]);
  expect((await why(logs)).summary[0]).toBe(
    'The origin is likely rabbitmq, which logged "disk resource limit alarm set".',
  );
});

test("A request in Apache's access and error logs counts once, and neither the log nor its writer is a finding", async () => {
  const logs = logsOf(1800, (second): (Line | false)[] => {
    const [clock, fails] = [timeOf(second).slice(11, 19), second >= 1500];
    const request = (path: string, status: number): Line => [
      "access.log",
      `10.0.0.${second % 50} - - [02/Mar/2026:${clock} +0000] "GET ${path} HTTP/1.1" ${status} 12 "-" "curl"`,
    ];
    const error = (module: string, pid: number, text: string): Line => [
      "error.log",
      `[Mon Mar 02 ${clock}.000000 2026] [${module}] [pid ${pid}] [client 10.0.0.${second % 50}:4000] ${text}`,
    ];
    return [
      request("/", 200),
      request("/cart", fails ? 500 : 200),
      error("ssl:info", 900, "AH01964: Connection to child 1 established"),
      fails && error("php:error", 901, "PHP Fatal error: no such class"),
    ];
  });
  const [incident] = (await why(logs)).incidents;
  expect(incident).toMatchObject({
    perMinute: 60,
    summary: expect.arrayContaining([expect.stringContaining("60 per minute")]),
  });
  expect(incident.findings.map(({ field }) => field)).toEqual(["path"]);
});

const twoFaults = (seconds: number, delay: number, later: string) =>
  logsOf(seconds, (second) => {
    const billing = (level: string, text: string): Line => json("host-1", second, level, text, { service: "billing" });
    const thumbnails = (level: string, text: string): Line =>
      json("host-2", second, level, text, { service: "thumbnails" });
    return [
      billing("info", "invoice sent"),
      thumbnails("info", "image resized"),
      second >= seconds - 290 && billing("error", "tax table is corrupt"),
      second >= seconds - 290 + delay && thumbnails("error", later),
    ];
  });

test.each([
  [900, 20],
  [3600, 30],
  [3600, 100],
])("In %d s of logs, unrelated faults %d s apart on two machines are two incidents", async (seconds, delay) => {
  const { incidents } = await why(twoFaults(seconds, delay, "no space left on device"));
  const outlines = incidents.map(({ onset, chain }) => [onset, ...chain.map(({ service }) => service)]);
  expect(outlines.sort()).toEqual([
    [timeOf(seconds - 290), "billing"],
    [timeOf(seconds - 290 + delay), "thumbnails"],
  ]);
});

test.each([
  [5, "no space left on device"],
  [30, "billing returned no invoice"],
  [30, "request timed out"],
])("A fault after %d s that logs %j is part of the first", async (delay, message) => {
  const result = await why(twoFaults(900, delay, message));
  expect(result.incidents).toHaveLength(1);
  expect(servicesOf(result)).toEqual(["billing", "thumbnails"]);
});
