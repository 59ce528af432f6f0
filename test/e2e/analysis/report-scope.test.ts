/** A report on several logs says what its verdict does not cover. */

import { utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Processes, runClient } from "../../support/node-process.js";

const processes = new Processes();
afterAll(() => processes.close());

const END_MS = Date.parse("2026-03-02T17:00:00Z");

function log(name: string, count: number, lineOf: (index: number) => string): string {
  const path = join(processes.directory, name);
  writeFileSync(path, Array.from({ length: count }, (_, index) => `${lineOf(index)}\n`).join(""));
  utimesSync(path, END_MS / 1000, END_MS / 1000);
  return path;
}

const REQUEST = '10.0.0.1 - - [02/Mar/2026:13:00:00 +0000] "GET / HTTP/1.1" 200 5 "-" "-"';
const access = log("access.log", 20, () => REQUEST);
const pino = log("pino.log", 240, (index) =>
  JSON.stringify({ level: 30, time: END_MS - (239 - index) * 60_000, pid: 1, hostname: "vm", msg: "ok" }),
);

const reportOf = async (...args: readonly string[]) =>
  JSON.parse((await runClient(["report", "--output", "json", ...args])).stdout);

test.each(["terminal", "md", "html"])("an access report names the logs that it omits, as %s", async (format) => {
  const { code, stdout } = await runClient(["report", access, pino, "--check", "--quiet", "--output", format]);
  expect(code).toBe(0);
  expect(stdout.replace(/\s+/g, " ")).toMatch(/omits 1 file that is not an access log: .*without any access log/);
  expect(stdout).toContain("pino.log");
});

test("logs that have the fields of an access log only between them get the application report", async () => {
  const uvicorn = log("uvicorn.log", 40, (index) =>
    index % 2 === 0
      ? 'INFO:     127.0.0.1:51608 - "GET /ok HTTP/1.1" 200 OK'
      : 'INFO:     127.0.0.1:51608 - "GET /pay HTTP/1.1" 500 Internal Server Error',
  );
  expect(await reportOf(pino, uvicorn)).toMatchObject({
    summary: { records: 280, errors: 20 },
    verdict: {
      tone: "unknown",
      findings: [],
      notes: [`Errors are 50.0% of the messages in ${uvicorn}.`],
      missing: [{ evidence: "time", text: expect.stringContaining(`The records in ${uvicorn} have no time`) }],
    },
  });
});

const crash = log("crash.log", 2, (index) => ["Traceback (most recent call last):", '  File "app.py"'][index] ?? "");
const syslog = log("syslog", 5, () => "Mar  2 17:00:00 vm cron[1]: done");

test.each([
  ["levels", syslog, [], ["level"]],
  ["times or levels", crash, [], ["time", "level"]],
  ["times, which a time range excludes,", crash, ["--since", "2026-03-01"], ["time"]],
])("a file without %s makes the verdict unknown", async (_, file, flags, evidence) => {
  const { code, stdout } = await runClient(["report", pino, file, ...flags, "--check", "--output", "json"]);
  const missing = evidence.map((name) => ({ evidence: name, text: expect.stringContaining(file) }));
  expect(JSON.parse(stdout).verdict).toMatchObject({ tone: "unknown", missing });
  expect(code).toBe(8);
});

test.each([
  ["an empty file", 0, ["--since", "2026-03-01"]],
  ["a file of empty lines", 2, []],
])("%s does not affect the verdict", async (_, lines, flags) => {
  const { verdict } = await reportOf(
    pino,
    log("empty.log", lines, () => ""),
    ...flags,
  );
  expect(verdict).toMatchObject({ tone: "ok", missing: [], notes: [] });
});

/** Ten records within a second, one of which is an error. */
const burst = (name: string, minutesAgo: number): string =>
  log(name, 10, (index) =>
    JSON.stringify({
      level: index === 0 ? 50 : 30,
      time: END_MS - minutesAgo * 60_000,
      pid: 2,
      hostname: "vm",
      msg: "db",
    }),
  );

test("errors that the totals hide are a finding in the compared period, and a note before it", async () => {
  const [old, recent] = [burst("old.log", 200), burst("recent.log", 10)];
  const notes = [`Errors are 10.0% of the messages in ${old}, including those outside the compared period.`];
  expect((await reportOf(pino, old)).verdict).toMatchObject({ tone: "ok", notes });
  expect((await reportOf(pino, old, recent)).verdict).toMatchObject({
    tone: "warn",
    findings: [{ subject: "Errors", text: `are 10.0% of the messages in ${recent}` }],
    notes,
  });
});

test("an access report names a file whose server errors the totals hide", async () => {
  const failing = log("api.log", 2, (index) => REQUEST.replace("200", index === 0 ? "502" : "200"));
  expect((await reportOf(access, failing)).verdict).toMatchObject({
    tone: "warn",
    findings: [{ subject: "Server errors", text: `are 50.0% of the requests in ${failing}` }],
  });
});

const JSON_REQUEST = { time: "2026-03-02T13:00:00Z", remote_addr: "10.0.0.1", method: "GET", url: "/", status: 200 };

test.each([
  ["time", () => ({ time: undefined, status: 502 })],
  ["status", (index: number) => (index === 0 ? {} : { status: undefined })],
])("an access log in which most requests have no %s makes the verdict unknown", async (evidence, changesOf) => {
  const healthy = log("healthy.json", 90, () => JSON.stringify(JSON_REQUEST));
  const file = log(`no-${evidence}.json`, 5, (index) => JSON.stringify({ ...JSON_REQUEST, ...changesOf(index) }));
  expect((await reportOf(healthy, file)).verdict).toMatchObject({
    tone: "unknown",
    missing: [{ evidence, text: expect.stringContaining(file) }],
  });
});

test("the verdict notes the records that a time range excludes because they have no time", async () => {
  const file = log("partly-timed.log", 20, (index) =>
    JSON.stringify(
      index < 2 ? { time: "2026-03-02T16:00:00Z", level: "info", msg: "ok" } : { level: "error", msg: "db" },
    ),
  );
  const { verdict } = await reportOf(pino, file, "--since", "2026-03-01");
  expect(verdict.notes).toEqual([expect.stringContaining(`exclude lines without a time: some records in ${file}`)]);
});

test("an empty report shows its time range", async () => {
  const { verdict } = await reportOf(
    pino,
    "--since",
    "2030-01-01",
    "--until",
    "2030-01-02T00:00:00Z",
    "--tz",
    "+02:00",
  );
  expect(verdict.notes).toEqual([
    "The time range starts at 2030-01-01 00:00:00 +02:00 and ends at 2030-01-02 02:00:00 +02:00.",
  ]);
});

test.each([["report"], ["search", "o"], ["search", "o", "-n", "1"]])(
  "%s notes a file whose time zone is unknown among others",
  async (...command) => {
    const redis = log("redis.log", 5, () => "7:M 02 Mar 2026 12:07:00.000 * Ready to accept connections");
    const notesOf = async (...args: readonly string[]) => (await runClient([...command, ...args])).stderr;
    expect(await notesOf(redis, pino)).toMatch(/redis\.log have no time zone/);
    expect(await notesOf(redis, pino, "--log-tz", "-05:00")).not.toContain("time zone");
  },
);
