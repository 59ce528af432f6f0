/** `logmr search` and `search()` as their users see them. `search-like-grep.test.ts` checks which lines are found. */

import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { search } from "../../../src/client/library/query.js";
import { CLIENT_FILE, type Finished, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { environment } from "../../support/spawn-node.js";

const processes = new Processes();
afterAll(() => processes.close());

function write(name: string, lines: readonly string[]): string {
  const path = join(processes.directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${lines.join("\n")}\n`);
  return path;
}

const APP = [
  String.raw`{"ts":"2026-03-02T10:00:00Z","level":"info","msg":"caf\u00e9 opened","id":12345678901234567890}`,
  String.raw`{"ts":"2026-03-02T10:00:02.05Z","level":"error","msg":"timeout","stack":"Error\n\tat pool.js","db":{"pool":2}}`,
  "panic: timeout",
  '{"ts":"2026-03-02T10:00:04Z","level":"info","msg":"healthz"}',
] as const;
const ACCESS = ['10.0.0.1 - - [02/Mar/2026:10:00:03 +0000] "GET /timeout HTTP/1.1" 504 0 "-" "curl"'] as const;
const [app, access] = [write("one/app.log", APP), write("two/access.log", ACCESS)];

const run = (...flags: readonly string[]): Promise<Finished> => runClient(["search", ...flags]);
const linesOf = ({ stdout }: Finished): readonly string[] => stdout.split("\n").slice(0, -1);

test.each([
  [["timeout"], [APP[1], APP[2], ACCESS[0]]],
  [["café"], [APP[0]]],
  [["level:error -status:504"], [APP[1]]],
  [["-timeout"], [APP[0], APP[3]]],
  [["-e", "db.pool:>1"], [APP[1]]],
  [
    ["-e", "timeout level:error -curl", "-e", "healthz"],
    [APP[1], APP[3]],
  ],
  [["timeout", "--since", "2026-03-02T10:00:03Z"], [ACCESS[0]]],
  [["panic", "--since", "2026-03-02T10:00:02Z"], [APP[2]]],
  [
    ["", "-n", "3"],
    [APP[2], ACCESS[0], APP[3]],
  ],
  [
    ["healthz OR curl", "-B1"],
    [ACCESS[0], "--", APP[2], APP[3]],
  ],
  [["status:503.9"], []],
  [["nowhere"], []],
])("search %j prints the original lines in a pipe", async (flags, expected) => {
  const finished = await run(...flags, access, app);
  expect({ code: finished.code, lines: linesOf(finished) }).toEqual({ code: 0, lines: expected });
});

test("NDJSON has the position of each record, and marks context", async () => {
  const records = linesOf(await run("panic", app, "-A", "1", "--output", "ndjson")).map((line) => JSON.parse(line));
  const offset = APP[0].length + APP[1].length + 2;
  const common = { node: null, file: app };
  expect(records).toEqual([
    { ...common, time: null, level: null, message: APP[2], raw: APP[2], offset, match: true },
    {
      ...common,
      time: "2026-03-02T10:00:04Z",
      level: "info",
      message: "healthz",
      raw: APP[3],
      offset: offset + 15,
      match: false,
    },
  ]);
});

test("text shows JSON as a message with fields, and a stack trace on its own lines", async () => {
  const finished = await runClient(["search", "opened OR pool", app, "--output", "text", "--tz", "+01:00"], {
    LC_ALL: "C.UTF-8",
  });
  expect(linesOf(finished)).toEqual([
    "2026-03-02 +01:00",
    "11:00:00.000   info  café opened id=12345678901234567890",
    "11:00:02.050 ■ error timeout db.pool=2",
    "                     stack: Error",
    "                         at pool.js",
  ]);
});

test("text tells files of the same name apart by their directories", async () => {
  const finished = await run("healthz", app, write("copy/app.log", [APP[3]]), "--output", "text");
  expect(finished.stdout).toMatch(/ copy\/app\.log healthz\n.* one\/app\.log {2}healthz\n$/);
});

test("a note counts the lines that a field test cannot match", async () => {
  const auth = write("auth.log", ["Mar  2 10:15:01 web-1 sshd[2101]: no such user"]);
  const { stderr } = await run("level:error", app, auth);
  expect(stderr).toContain("1 line that might match did not parse");
  expect(stderr).toContain("1 record has no level");
  const trace = write("trace.log", ["Traceback (most recent call last):", '  File "a.py", line 8, in <module>']);
  expect((await run("level:error", trace)).stderr).toMatch(/records? ha(?:s|ve) no level/);
});

test("a CIDR range matches the addresses in it, and its own text", async () => {
  const lines = ["10.1.2.3", "10.0.0.0/8", "11.0.0.1", "2001:db8::5"].map((ip) => JSON.stringify({ ip }));
  const path = write("addresses.log", lines);
  expect(linesOf(await run("ip:10.0.0.0/8", path))).toEqual(lines.slice(0, 2));
  expect(linesOf(await run("NOT ip:2001:db8::/32", path))).toEqual(lines.slice(0, 3));
});

test("a name that is not a field is searched for as text, with a note", async () => {
  const finished = await run("10.0.0.1 OR statsu:504 OR panic:*", access, app);
  expect(linesOf(finished)).toEqual([APP[2], ACCESS[0]]);
  expect(finished.stderr).toContain(
    '"statsu" is not a field, so the term was searched for as text; did you mean "status"?',
  );
});

test.each([
  ["JSON", '{"msg":"a","id":"req-4711"}', '{"msg":"b"}'],
  [
    "multiline text",
    "2026-03-02 10:00:00,100 INFO [main] a.B - req-4711",
    "2026-03-02 10:00:01,100 INFO [main] a.B - b",
  ],
])("a word is found in %s where a container runtime split the line", async (name, split, other) => {
  const cut = split.indexOf("11");
  const lines = [`P ${split.slice(0, cut)}`, `F ${split.slice(cut)}`, `F ${other}`].map(
    (line) => `2026-03-02T10:00:00Z stdout ${line}`,
  );
  const file = write(`${name}.log`, lines);
  expect(linesOf(await run("req-4711", file, access))).toEqual(lines.slice(0, 2));
  expect(linesOf(await run("-req-4711", file, access, "-n", "1"))).toEqual(ACCESS);
});

test("keys that are named like canonical columns do not disturb a search", async () => {
  const lines = [1, 2].map((id) => JSON.stringify({ _time: "yesterday", _level: 5, _offset: 99, _message: id, id }));
  const finished = await run("id:2 OR level:error", write("own.log", lines), "-B1", "--output", "ndjson");
  expect(linesOf(finished).map((line) => JSON.parse(line))).toMatchObject([
    { raw: lines[0], time: null, offset: 0, match: false },
    { raw: lines[1], time: null, message: "2", match: true },
  ]);
});

test("standard input is searched with context", () => {
  const flags = [CLIENT_FILE, "search", "panic", "-", "-B", "1", "--output", "ndjson"];
  const { stdout } = spawnSync(process.execPath, flags, {
    input: APP.join("\n"),
    encoding: "utf8",
    env: environment(),
  });
  expect(
    stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line)),
  ).toMatchObject([
    { file: "-", raw: APP[1] },
    { file: "-", raw: APP[2] },
  ]);
});

test.each([
  [["url:>5", access], 2, "\n  url:>5\n       ^"],
  [["status:>high", access], 2, "\n  status:>high\n          ^"],
  [["a (b", app], 2, 'this "(" is not closed'],
  [["a", app, join(processes.directory, "absent.log")], 3, "absent.log"],
  [["a", app, "-n", "1", "--cursor", "x"], 2, "is not a cursor"],
])("search %j is refused", async (flags, code, problem) => {
  expect(await run(...flags)).toMatchObject({ code, stdout: "", stderr: expect.stringContaining(problem) });
});

test("the SQL from --explain finds the same records", async () => {
  const sql = (await run("timeout", app, "--explain")).stdout;
  const rows = linesOf(await runClient(["query", sql, app])).map((line) => JSON.parse(line));
  expect(rows).toMatchObject([{ _raw: APP[2], _time: null }, { _raw: APP[1] }]);
});

test("the library returns records and a cursor", async () => {
  const pages: string[][] = [];
  for (let cursor: string | null | undefined; cursor !== null; ) {
    const result = search("timeout", { files: [app, access], limit: 2, ...(cursor && { cursor }) });
    const page: string[] = [];
    for await (const { raw } of result) page.push(raw);
    pages.push(page);
    cursor = result.summary?.cursor ?? null;
  }
  expect(pages).toEqual([[APP[2], ACCESS[0]], [APP[1]]]);
});

describe("on a cluster", () => {
  test("all sources are searched by default, and a missing node is named with exit code 4", async () => {
    const one = await processes.node(["--name", "one", "--logs", `app=${dirname(app)}`, "--threads", "1"]);
    const two = await processes.node([
      "--name",
      "two",
      "--logs",
      `web=${dirname(access)}`,
      "--threads",
      "1",
      "--join",
      one.listen,
    ]);
    const onCluster = (...flags: readonly string[]): Promise<Finished> => run(...flags, "--node", one.grpc);
    await eventually(async () => {
      const seen = await onCluster("timeout");
      return linesOf(seen).length === 3 ? { found: true, seen } : { seen };
    });
    expect(linesOf(await onCluster("node:two"))).toEqual(ACCESS);
    two.process.kill("SIGKILL");
    await two.ended;
    const named = { code: 4, stderr: expect.stringMatching(/\btwo\b/) };
    expect(await onCluster("timeout")).toMatchObject({ ...named, stdout: `${APP[1]}\n${APP[2]}\n` });
    expect(await onCluster("timeout", "web:")).toMatchObject({ ...named, stdout: "" });
  });
});
