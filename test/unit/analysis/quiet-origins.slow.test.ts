import { expect, test } from "vitest";
import { whyLogs } from "../../../src/client/why-logs.js";
import { json, type Line, logsOf, timeOf, why } from "./scripted-logs.js";

const [FAULT_AT, SECONDS] = [120, 180];

const request = (at: number, status: number, client: string, path: string, seconds = 0.005): Line => [
  "nginx/access.log",
  `${client} - - [02/Mar/2026:${timeOf(at).slice(11, 19)} +0000] "GET ${path} HTTP/1.1" ${status} 145 "-" "curl" rt=${seconds}`,
];
const parts = (at: number, count = 4): readonly number[] =>
  Array.from({ length: count }, (_, part) => at + part / count);
const visitor = (at: number): string => `192.0.2.${Math.floor(4 * at) % 97}`;

/** `api` calls `stock` four times per second. `during` replaces their lines after the fault. */
const callsOf = (during: (at: number) => readonly (Line | false)[]) =>
  logsOf(SECONDS, (second) => [
    second === 0 && json("api", 0, "info", "listening on 127.0.0.1:8000"),
    second === 0 && json("stock", 0, "info", "listening on 127.0.0.1:9443"),
    ...parts(second).flatMap((at) =>
      at < FAULT_AT
        ? [
            json("stock", at, "info", "looked up"),
            json("api", at, "info", "placed"),
            json("mailer", at, "info", "sent"),
          ]
        : during(at),
    ),
  ]);

test("An error with the address of another service is a failed call, whatever its wording", async () => {
  const error = "GET https://127.0.0.1:9443/v1/stock: PKIX path validation did not succeed";
  const { incidents } = await why(
    callsOf((at) => [json("api", at, "error", error), json("stock", at, "info", "tick")]),
  );
  expect(incidents[0]?.chain[0]).toMatchObject({ instance: "stock", call: { from: "api", outcome: "failed" } });
});

test("A busy service whose log stops is the origin of timeouts, and the idle consumer of a queue is not", async () => {
  const { summary } = await why(callsOf((at) => [json("api", at, "error", "Net::ReadTimeout with #<TCPSocket>")]));
  expect(summary[0]).toMatch(/^The origin is likely stock, where the log stopped after 24\d records per minute/);
});

test("A caller that waits for a callee outside the logs is only possibly the origin", async () => {
  const { summary } = await why(
    callsOf((at) => [json("api", at, "error", "the gateway timed out"), json("stock", at, "info", "looked up")]),
  );
  expect(summary[0]).toMatch(/^The origin is possibly api/);
  expect(summary.join(" ")).toContain("these logs do not show the callee");
});

test("A crash without a timestamp has the time of the record before it, although the log continues", async () => {
  const { summary } = await why(
    callsOf((at) => [
      at === FAULT_AT && ["stock/out.log", "Segmentation fault (core dumped)"],
      at >= SECONDS - 2 && json("stock", at, "info", "looked up"),
      json("api", at, "error", "dial tcp 127.0.0.1:9443: connection refused"),
    ]),
  );
  expect(summary[0]).toBe('The origin is likely stock, which logged "Segmentation fault (core dumped)".');
});

test("A new stack trace is an incident at any level", async () => {
  const trace = "job failed\nTypeError: price is undefined\n    at total (/srv/mailer/total.js:9:3)";
  const { incidents, summary } = await why(
    callsOf((at) => [
      json("stock", at, "info", "looked up"),
      json("api", at, "info", "placed"),
      json("mailer", at, "warn", trace),
    ]),
  );
  expect(summary[0]).toMatch(/^The origin is likely mailer, which logged ".*price is undefined"/);
  expect(incidents).toMatchObject([{ window: { matches: 240 } }]);
});

test.each([
  ["client 203.0.113.9", () => "203.0.113.9"],
  ["path /export", (at: number) => `198.51.100.${Math.floor(12 * at) % 200}`],
])("The origin of an exhausted pool is the %s, whose requests rose just before", async (name, clientAt) => {
  const { summary, findings } = await why(
    logsOf(SECONDS, (second) => [
      ...parts(second).flatMap((at) => [
        request(at, at < FAULT_AT ? 200 : 500, visitor(at), "/items"),
        at < FAULT_AT
          ? json("api", at, "info", "done")
          : json("api", at, "error", "could not obtain a connection from the pool"),
      ]),
      ...(second >= FAULT_AT - 3 ? parts(second, 12).map((at) => request(at, 200, clientAt(at), "/export")) : []),
    ]),
  );
  expect(summary[0]).toContain(`The origin is likely ${name}, where requests rose from 0 to `);
  expect(findings[0]?.value).toBe(name.split(" ")[1]);
});

const statement = (at: number): Line => [
  "postgresql/main.log",
  `${timeOf(at).replace("T", " ").replace("Z", " UTC")} [7] LOG:  duration: 1302.5 ms  statement: SELECT * FROM catalog`,
];

test.each([
  ["slow", false],
  ["errors", true],
])("A database whose slow log fills is the origin of an incident of the kind %s", async (kind, fails) => {
  const { incidents, summary } = await why(
    logsOf(SECONDS, (second) =>
      parts(second).flatMap((at) => [
        at < FAULT_AT
          ? request(at, 200, visitor(at), "/items")
          : request(at, fails ? 504 : 200, visitor(at), "/items", 1.31),
        at >= FAULT_AT && statement(at),
      ]),
    ),
  );
  expect(incidents).toMatchObject([{ kind, evidence: "activity" }]);
  expect(summary[0]).toMatch(
    /^The origin is likely postgresql, where 240 operations took about 1000 ms, such as .*FROM catalog/,
  );
});

test("Each log has its own unit, even for a field of the same name", async () => {
  const { summary } = await why(
    logsOf(SECONDS, (second) =>
      parts(second).flatMap((at) => [
        json("api", at, "info", "done", { duration: (at < FAULT_AT ? 9 : 409) + (second % 3) }),
        json("stock", at, "info", "done", { duration: (at < FAULT_AT ? 200_000 : 400_000_000) + second }),
      ]),
    ),
  );
  expect(summary[0]).toMatch(/^The origin is possibly stock, where 240 operations took about 400 ms instead of 0.2 ms/);
  expect(summary[1]).toMatch(/duration ≥ \d{8,9} or duration ≥ \d{2,3}\b|duration ≥ \d{2,3}\b.* or duration ≥ \d{8,9}/);
});

test("Errors are not back to normal while an instance is down", async () => {
  const { summary } = await why(
    logsOf(1800, (at) => [
      json("web-1", at, "info", "done"),
      at < 1500 && json("web-2", at, "info", "done"),
      at >= 1500 && at < 1560 && json("web-1", at, "error", "the session is unknown"),
    ]),
  );
  expect(summary.join(" ")).toMatch(/had stopped by .*, but web-2 has logged nothing since\./);
});

test("A value that every record with its field has is not a finding", async () => {
  const { findings } = await why(
    logsOf(SECONDS, (at) => [
      json("api", at, "info", "done"),
      at >= FAULT_AT && json("api", at, "error", "no cart", { channel: "log" }),
    ]),
  );
  expect(findings.map(({ field }) => field)).not.toContain("channel");
});

test("Durations in messages count, although another log has a field for them", async () => {
  const { incidents } = await why(
    logsOf(SECONDS, (second) => [
      ...parts(second).map((at) => json("web", at, "info", `Completed 200 OK in ${at < FAULT_AT ? 12 : 900}ms`)),
      json("jobs", second, "info", "done", { elapsed: 0.01 }),
    ]),
  );
  expect(incidents).toMatchObject([{ kind: "slow", window: { matches: 240 } }]);
});

test("A crawler is not the origin of errors that only one tenant has", async () => {
  const { summary } = await why(
    logsOf(SECONDS, (second) => [
      ...parts(second).flatMap((at, part) => [
        request(at, 200, visitor(at), "/items"),
        at >= FAULT_AT && part === 0
          ? json("api", at, "error", "could not obtain a connection from the pool", { tenant: "t0" })
          : json("api", at, "info", "done", { tenant: `t${part}` }),
      ]),
      ...(second >= FAULT_AT - 3 ? parts(second, 12).map((at) => request(at, 200, "203.0.113.9", "/export")) : []),
    ]),
  );
  expect(summary[0]).toMatch(/^The origin is \w+ api/);
});

test("A crawler is not the origin of slow requests that only one route has", async () => {
  const { summary } = await why(
    logsOf(SECONDS, (second) => [
      ...parts(second).flatMap((at, part) => {
        const isSlow = at >= FAULT_AT && part === 0;
        return [
          request(at, 200, visitor(at), part === 0 ? "/catalog" : "/items", isSlow ? 1.31 : 0.005),
          isSlow && statement(at),
        ];
      }),
      ...(second >= FAULT_AT - 3 ? parts(second, 12).map((at) => request(at, 200, "203.0.113.9", "/export")) : []),
    ]),
  );
  expect(summary[0]).toMatch(/^The origin is likely postgresql/);
});

const rackRequest = (service: string, at: number, seconds: number): Line => [
  `${service}/out.log`,
  `127.0.0.1 - - [02/Mar/2026:${timeOf(at).slice(11, 19)} +0000] "GET /quote HTTP/1.1" 200 14 ${seconds.toFixed(4)}`,
];

/** nginx calls `web`. Both slow down, and Redis logs no durations. */
const slowWeb = (more: (at: number) => readonly Line[]) =>
  logsOf(SECONDS, (second) => [
    second === 0 && ["redis/redis.log", "7:M 02 Mar 2026 10:00:00.123 * Ready to accept connections"],
    ...parts(second).flatMap((at): readonly Line[] => [
      request(at, 200, visitor(at), "/items", at < FAULT_AT ? 0.005 : 1.31),
      rackRequest("web", at, at < FAULT_AT ? 0.004 : 1.305),
      ...more(at),
    ]),
  ]);

test("The seconds at the end of a line of the Common Log Format show which service slowed", async () => {
  const { summary } = await why(slowWeb((at) => [rackRequest("pricing", at, at < FAULT_AT ? 0.0006 : 1.3004)]));
  expect(summary[0]).toMatch(
    /^The origin is possibly pricing, where 240 operations took about 1000 ms instead of 0.6 ms/,
  );
  expect(summary.join(" ")).toContain("a callee that logs no durations, such as redis");
});

test("The only service behind a proxy is not the origin of a delay, if a store logs no durations", async () => {
  const { incidents } = await why(slowWeb(() => []));
  expect(incidents).toMatchObject([{ kind: "slow", evidence: null }]);
});

test("Slow requests are detected in Rack's log alone", async () => {
  const { summary } = await why(
    logsOf(SECONDS, (second) => parts(second).map((at) => rackRequest("web", at, at < FAULT_AT ? 0.004 : 1.3))),
  );
  expect(summary[0]).toMatch(/^Slow requests \(seconds ≥ [\d.]+\) began at 10:02: 240 per minute/);
});

test.each([
  [30, [{ kind: "slow", scope: [{ value: "auth" }] }]],
  [2, []],
])("A quiet, fast service has a threshold of its own, and now takes %i ms", async (laterMs, expected) => {
  const { incidents } = await why(
    logsOf(600, (second) => [
      ...parts(second, 80).map((at, part) => json("shop", at, "info", "served", { duration_ms: 20 + 9 * part })),
      second % 5 === 0 && json("auth", second, "info", "checked", { duration_ms: second < 420 ? 2 : laterMs }),
    ]),
  );
  expect(incidents).toMatchObject(expected);
});

const warningsOf = (...messages: readonly string[]) =>
  callsOf((at) => [
    json("stock", at, "info", "looked up"),
    json("api", at, "info", "placed"),
    ...messages.map((message) => json("mailer", at, "warn", message)),
  ]);

test("A new exception in warnings is an incident if its frames follow in another record", async () => {
  const frames = "/app/jobs.rb:10:in `fetch'\n/app/jobs.rb:10:in `perform'";
  const { summary } = await why(warningsOf("job failed", "KeyError: key not found: :subject", frames));
  expect(summary[0]).toBe('The origin is likely mailer, which logged "KeyError: key not found: :subject".');
  expect(summary.join(" ")).not.toContain("warnings have a word");
});

test("A new warning that only names a handled exception is not an incident", async () => {
  expect((await why(warningsOf("ValidationError: email is missing"))).incidents).toEqual([]);
});

test("An exception is quoted once, although its heading has other punctuation", async () => {
  const trace =
    "ZeroDivisionError - divided by 0:\n\tpricing.ru:7:in `/'\n\tpricing.ru:7:in `block in <class:Pricing>'";
  const { summary } = await why(
    callsOf((at) => [json("stock", at, "error", trace), json("api", at, "info", "placed")]),
  );
  expect(summary[0]).toBe('The origin is likely stock, which logged "ZeroDivisionError: divided by 0".');
});

test("A value that only marks the records of one log is not a finding", async () => {
  const { findings } = await why(
    logsOf(SECONDS, (second) =>
      parts(second).flatMap((at): readonly (Line | false)[] => [
        json("api", at, "info", "served", { client: visitor(at), duration_ms: at < FAULT_AT ? 5 : 1310 }),
        json("api", at, "info", "served", { client: visitor(at), duration_ms: 5 }),
        second === 0 && ["mysql/error.log", json("mysql", at, "info", "ready for connections")[1]],
        at >= FAULT_AT && [
          "mysql/slow.log",
          json("mysql", at, "info", "query", { client: "10.0.0.5", duration_ms: 1300 })[1],
        ],
      ]),
    ),
  );
  expect(findings.map(({ value }) => value)).toContain("mysql");
  expect(findings.map(({ field }) => field)).not.toContain("client");
});

test("A proxy's error names its callee, although the record also has a method and a status", async () => {
  const fields = {
    logger: "http.log.error",
    request: { remote_ip: "192.0.2.7", proto: "HTTP/1.1", method: "GET", host: "shop", uri: "/items" },
    duration: 0.001,
    status: 502,
    err_trace: "reverseproxy.statusError (reverseproxy.go:1299)",
  };
  const msg = "dial tcp 127.0.0.1:8999: connect: connection refused";
  const { summary } = await why(
    callsOf((at) => [
      ["caddy/caddy.log", JSON.stringify({ level: "error", ts: Date.parse(timeOf(at)) / 1000, msg, ...fields })],
    ]),
  );
  expect(summary[0]).toMatch(/^The origin is likely 127\.0\.0\.1:8999, for which caddy logged/);
});

test("Lines that do not parse are not reported as skipped, because they are read", async () => {
  const logs = logsOf(20, (at) => [
    at === 0 && ["nginx/access.log", "Use Ctrl-C to stop"],
    request(at, 200, visitor(at), "/items"),
  ]);
  expect((await whyLogs(logs, {})).leftOut).toBeUndefined();
});
