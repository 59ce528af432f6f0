/** `logmr demo`: its logs, its console, and the directories that it must leave alone. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test } from "vitest";
import { CLIENT_FILE, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { environment } from "../../support/spawn-node.js";

const processes = new Processes();
afterAll(() => processes.close());

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(processes.directory, "demo-"));
});

const writeLogs = (...flags: readonly string[]) => runClient(["demo", directory, "--logs-only", ...flags]);

test("The findings are the same whenever and wherever the logs are written, and a later run keeps the user's files", async () => {
  const findingsAt = async (until: string, TZ: string): Promise<unknown> => {
    expect(await runClient(["demo", directory, "--until", until], { TZ })).toMatchObject({ code: 0, stderr: "" });
    const { incidents, findings, window } = JSON.parse(
      (await runClient(["why", directory, "--output", "json"], { TZ })).stdout,
    );
    expect(incidents).toHaveLength(1);
    return {
      matches: window.matches,
      findings: findings.map(({ field, value, share }: Record<string, unknown>) => [field, value, share]),
    };
  };
  const first = await findingsAt("2026-03-10T14:20:00Z", "UTC");
  expect(first).toMatchObject({ findings: expect.arrayContaining([["version", "4.18.0", expect.any(Number)]]) });
  const own = [".dashboards.yaml", "web-1/.notes"].map((name) => join(directory, name));
  for (const path of own) writeFileSync(path, "mine");
  expect(await findingsAt("2027-01-01T00:07:31Z", "Asia/Kathmandu")).toEqual(first);
  expect(own.map((path) => readFileSync(path, "utf8"))).toEqual(["mine", "mine"]);
});

test("With --why, the demo prints what why finds in its logs, and exits", async () => {
  const demo = await runClient(["demo", directory, "--why"]);
  const why = await runClient(["why", directory]);
  expect(why.stdout).toContain("The origin is likely db-pool instance web-2");
  expect(demo).toMatchObject({ code: 0, stdout: expect.stringContaining(why.stdout) });
});

test("A directory with other files is refused and unchanged", async () => {
  mkdirSync(join(directory, "web-1"));
  writeFileSync(join(directory, "web-1/app.log"), "mine\n");
  expect(await writeLogs()).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("name a new or empty directory"),
  });
  expect(readdirSync(directory, { recursive: true })).toEqual(["web-1", "web-1/app.log"]);
});

test("A file or a link that took the place of a demo log is kept", async () => {
  await writeLogs();
  const path = join(directory, "web-3/syslog");
  const refusal = { code: 2, stderr: expect.stringContaining(`${path} is not a log that the demo wrote`) };
  writeFileSync(path, "mine\n");
  expect(await writeLogs()).toMatchObject(refusal);
  expect(readFileSync(path, "utf8")).toBe("mine\n");
  rmSync(path);
  symlinkSync("app.log", path);
  expect(await writeLogs()).toMatchObject(refusal);
  expect(readdirSync(join(directory, "web-1")).sort()).toEqual(["access.log", "app.log", "spans.log", "syslog"]);
});

test("A directory that cannot be created is an error with a way out", async () => {
  writeFileSync(join(directory, "file"), "");
  const { code, stderr } = await runClient(["demo", join(directory, "file/logs")]);
  expect(code).toBe(3);
  expect(stderr).toMatch(/^logmr: cannot write the demo logs to .*; name a writable directory.*\n$/);
});

test("The console serves growing logs despite a default cluster, yields them to a second demo, and stops at Ctrl-C", async () => {
  const env = { ...environment(), LOGMR_NODE: "127.0.0.1:1" };
  const child = spawn(process.execPath, [CLIENT_FILE, "demo", "--listen", "127.0.0.1:0"], { cwd: directory, env });
  processes.adopt(child);
  const [printed] = await once(child.stdout, "data");
  const url = new URL(/http:\S+/.exec(printed)?.[0] ?? "");
  const headers = { Authorization: `Bearer ${url.hash.slice("#token=".length)}` };
  const body = JSON.stringify({ sql: "SELECT count(*) AS lines", output: "ndjson" });
  const count = async (): Promise<number> =>
    JSON.parse(await (await fetch(new URL("api/v1/query", url), { method: "POST", headers, body })).text()).lines;
  const first = await count();
  expect(first).toBeGreaterThan(10_000);
  await eventually(async () => {
    const seen = await count();
    return seen > first ? { found: true, seen } : { seen };
  });

  const noted = once(child.stderr, "data");
  const second = await runClient(["demo", join(directory, "logmr-demo"), "--listen", url.host]);
  expect(second).toMatchObject({ code: 2, stderr: expect.stringContaining("choose another address with --listen") });
  expect(String(await noted)).toContain("replaced by another demo");

  child.kill("SIGINT");
  // The workers share the pipes, so `close` also waits for them.
  expect(await once(child, "close")).toEqual([0, null]);
});
