/** Every command that reads logs accepts a cluster's sources as arguments, and treats them like local files. */

import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openClient } from "../../../src/client/open-client.js";
import { CLIENT_FILE, Processes, runClient, runPiped } from "../../support/node-process.js";

const processes = new Processes();
afterAll(() => processes.close());

const REQUEST = '10.0.0.1 - - [02/Mar/2026:10:00:00 +0000] "GET /a HTTP/1.1" 200 5 "-" "curl/8"\n';
const TRAEFIK =
  '{"ClientHost":"192.0.2.7","DownstreamContentSize":9,"DownstreamStatus":404,"RequestMethod":"GET","RequestPath":"/b","StartUTC":"2026-03-02T10:15:30Z"}\n';
const COUNT = "SELECT count(*) AS n";

function directoryOf(name: string, files: Readonly<Record<string, string>>): string {
  const directory = join(processes.directory, name);
  mkdirSync(directory);
  for (const [file, text] of Object.entries(files)) {
    writeFileSync(join(directory, file), text);
    utimesSync(join(directory, file), new Date(2026, 2, 3), new Date(2026, 2, 3));
  }
  return directory;
}

const web = directoryOf("web", {
  "access.log": REQUEST.repeat(30),
  "proxy.log": TRAEFIK.repeat(7),
  "app.log": '{"time":"2026-03-02T10:00:00Z","level":"info","message":"started"}\n'.repeat(20),
  syslog: "Mar  2 10:00:00 web-1 sshd[7]: session opened\n".repeat(10),
});
const api = directoryOf("api", { "access.log": REQUEST.repeat(4) });
const old = directoryOf("old", { "tokyo.log": REQUEST.replace("+0000", "+0900") });
execFileSync("tar", ["czf", join(old, "all.tgz"), "-C", web, "access.log", "syslog"]);
let node: string;

beforeAll(async () => {
  node = (await processes.node(["--logs", `web=${web}`, "--logs", `api=${api}`, "--logs", `old=${old}`])).grpc;
});

const onCluster = (...flags: readonly string[]) => runClient([...flags, "--node", node]);

test("the report of a source with mixed logs equals that of the local directory", async () => {
  const remote = await onCluster("report", "web:*", "--output", "json");
  const [found, local] = [remote, await runClient(["report", web, "--output", "json"])].map(({ stdout }) =>
    JSON.parse(stdout),
  );
  expect(found.summary).toEqual({ ...local.summary, requests: 37, files: ["web:*"] });
  expect(found.panels.filter(({ id }: { id: string }) => id !== "nodes")).toEqual(local.panels);
  const notes = [expect.stringContaining("not access logs: web:app.log (json), web:syslog (syslog)")];
  expect(found.verdict).toEqual({ ...local.verdict, notes });
  expect(remote.stderr).toContain("skipped 2 files that are not access logs: web:app.log (json), web:syslog (syslog");
});

test.each([
  [["web:access.log"], 30],
  [["web:"], 67],
  [["web:", "--access-logs"], 37],
  [["web:access.log", "api:", "web:acc*"], 34],
])("query reads %j", async (inputs, n) => {
  expect(await onCluster("query", COUNT, ...inputs)).toMatchObject({ code: 0, stdout: `{"n":${n}}\n` });
});

test("submit, detect and a command line without a command take sources", async () => {
  expect((await onCluster("submit", COUNT, "api:", "--wait")).stdout).toBe('{"n":4}\n');
  const [local] = JSON.parse((await runClient(["detect", api, "--output", "json"])).stdout);
  const { stdout } = await onCluster("detect", "api:", "--output", "json");
  expect(JSON.parse(stdout)).toEqual([{ ...local, file: "api:access.log" }]);
  const report = await runClient(["api:", "web:access.log", "--output", "json"], { LOGMR_NODE: node });
  expect(JSON.parse(report.stdout).summary.requests).toBe(34);
});

test.each(["old:", "old:all.tgz"])("detect lists the members of an archive in %s", async (input) => {
  const { stdout } = await onCluster("detect", input, "--output", "json");
  expect(JSON.parse(stdout).slice(0, 2)).toMatchObject([
    { file: "old:all.tgz/access.log", format: "combined", lines: 30, parsed: 30 },
    { file: "old:all.tgz/syslog", format: "syslog", lines: 10, parsed: 10 },
  ]);
});

test.each([["old:tokyo.log"], [join(old, "tokyo.log")]])(
  "a search of %s names the zone of its range, or takes the log's",
  async (input) => {
    const search = (...flags: readonly string[]) =>
      runClient(["search", "-c", "GET", input, "--since", "2026-03-02 09:30", ...flags], { LOGMR_NODE: node });
    expect(await search()).toMatchObject({ stdout: "0\n", stderr: expect.stringContaining("pass --tz log") });
    expect(await search("--tz", "log")).toMatchObject({ code: 0, stdout: "1\n", stderr: "" });
  },
);

test.each([
  ["why", "--since"],
  ["why", "--from"],
  ["patterns", "--since"],
  ["report", "--since"],
])("%s %s names the zone of its range", async (command, flag) => {
  for (const input of ["old:tokyo.log", join(old, "tokyo.log")]) {
    const run = (...flags: readonly string[]) =>
      runClient([command, input, flag, "2026-03-02 09:30", ...flags], { LOGMR_NODE: node });
    expect((await run()).stderr.match(/pass --tz log/g), input).toHaveLength(1);
    expect(await run("--tz", "log"), input).toMatchObject({ code: 0, stderr: expect.not.stringContaining("--tz") });
  }
});

test("A note calls standard input by its argument", async () => {
  const words = ["search", "GET", "--since", "2026-03-02 09:30"];
  const { stderr } = await runPiped(CLIENT_FILE, join(old, "tokyo.log"), words);
  expect(stderr).toContain("the timestamps in - are at +09:00");
});

test.each([
  ["local and cluster inputs", ["query", COUNT, "web:", api], 2, /cannot read the local input .* together/],
  ["a source and a FROM", ["query", `${COUNT} FROM 'api:*'`, "web:"], 2, /use FROM logs/],
  ["a local file to submit", ["submit", COUNT, api], 2, /submit reads only a cluster's sources/],
  ["one input that matches nothing", ["query", COUNT, "api:", "web:typo.log"], 3, /typo\.log/],
])("%s is an error", async (_, flags, code, message) => {
  expect(await runClient(flags, { LOGMR_NODE: node })).toMatchObject({ code, stderr: expect.stringMatching(message) });
});

test("existing files take precedence over a source with the same name", async () => {
  const [before, directory] = [process.cwd(), directoryOf("local", { "web:access.log": REQUEST })];
  process.chdir(directory);
  try {
    for (const input of ["web:access.log", "web:acc*"]) {
      expect((await runClient(["query", COUNT, input], { LOGMR_NODE: node })).stdout).toBe('{"n":1}\n');
    }
  } finally {
    process.chdir(before);
  }
});

test("query -o writes the format of the extension, and never overwrites an input", async () => {
  const path = join(processes.directory, "count.md");
  expect(await runClient(["query", COUNT, api, "-o", path])).toMatchObject({ code: 0, stdout: "" });
  expect(readFileSync(path, "utf8")).toBe((await runClient(["query", COUNT, api, "--output", "md"])).stdout);
  expect(readFileSync(path, "utf8")).toContain("| 4 |");
  expect((await runClient(["query", COUNT, api, "-o", join(api, "access.log")])).code).toBe(2);
  expect((await runClient(["report", api, "--output", "markdown"])).stdout).toMatch(/^# /);
});

test("a format name after -o is refused instead of creating a file", async () => {
  const refused = await runClient(["query", COUNT, api, "-o", "csv"]);
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining("use --output csv") });
});

test.each(["local", "cluster"])("a %s query rejects with the reason of its signal", async (kind) => {
  const controller = new AbortController();
  const reason = new Error("stopped");
  const abort = (): void => controller.abort(reason);
  // A cluster's client is idle for the first time when the job has been submitted.
  const options =
    kind === "local"
      ? { inputs: [web], observer: { onProgress: abort } }
      : { inputs: ["web:"], node, observer: { onIdle: abort } };
  const client = await openClient(options);
  await expect(client.query({ sql: COUNT, signal: controller.signal }, async () => "consumed")).rejects.toBe(reason);
});
