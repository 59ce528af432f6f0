/** The flags of `logmr search` that users of grep expect, and its tabular outputs. */

import { spawn } from "node:child_process";
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { ignoringCase } from "../../../src/engine/search/ignore-case.js";
import { CLIENT_FILE, type Finished, Processes, runClient } from "../../support/node-process.js";
import { until } from "../../support/polling.js";
import { environment } from "../../support/spawn-node.js";

const processes = new Processes();
afterAll(() => processes.close());

const LOG = `{"time":"2026-03-02T10:00:00Z","msg":"Timeout, again","status":504,"at":"2026-03-01T00:00:00Z"}
{"time":"2026-03-02T10:01:00Z","msg":"ok","status":200}
{"time":"2026-03-02T10:02:00Z","msg":"TIMEOUT","status":503}
`;
const path = join(processes.directory, "app.log");
writeFileSync(path, LOG);
const search = (...args: string[]): Promise<Finished> => runClient(["search", ...args, path]);

test.each([
  [["-c", "Timeout"], "1\n"],
  [["-c", "-i", "Timeout", "--since", "2026-03-02 10:01"], "1\n"],
  [["-c", "nothing"], "0\n"],
  [["-c", "-C", "2", "504"], "1\n"],
  [["504", "--fields", "status,status"], '{"status":504}\n'],
  [
    ["-i", "Timeout", "--fields", "status, message", "--output", "csv"],
    'status,message\r\n504,"Timeout, again"\r\n503,TIMEOUT\r\n',
  ],
  [
    ["504", "--fields", "at,status", "-A", "1"],
    '{"at":"2026-03-01T00:00:00Z","status":504}\n{"at":null,"status":200}\n',
  ],
  [["timeout", "--fields", "message,status", "--output", "text", "-n", "1"], "message  status\nTIMEOUT  503\n"],
  [["nothing", "--output", "json"], "[]\n"],
  [["nothing", "--output", "csv"], "time,level,message,raw,node,file,offset,match\r\n"],
])("search %j", async (args, stdout) => {
  expect(await search(...args)).toMatchObject({ code: 0, stdout });
});

test.each([
  [["-ci", "timeout"], "write -c -i"],
  [["ok", "--fields", "statsu"], '"statsu" in --fields is not a field; did you mean "status"?'],
  [["ok", "-f", "--output", "json"], "use --output ndjson"],
  [["ok", "-o", path], "it is one of the input files"],
])("search %j is refused", async (args, message) => {
  const { code, stderr } = await search(...args);
  expect([code === 0, stderr, readFileSync(path, "utf8")]).toEqual([false, expect.stringContaining(message), LOG]);
});

test.each([
  ["localhost:8080", false],
  ["level:error", false],
  ["status:500", true],
])("a search for %s has the note about plain text: %s", async (text, isNoted) => {
  const plain = join(processes.directory, "plain.txt");
  writeFileSync(plain, "connecting to localhost:8080\n");
  expect((await runClient(["search", text, plain])).stderr.includes("read as plain")).toBe(isNoted);
});

test("-o writes the format of its extension, and a failed search leaves the file as it was", async () => {
  const file = join(processes.directory, "found.json");
  expect(await search("timeout", "-o", file)).toMatchObject({ code: 0, stdout: "" });
  expect(await search("status:>many", "-o", file)).toMatchObject({ code: 2 });
  expect(JSON.parse(readFileSync(file, "utf8"))).toMatchObject([{ message: "Timeout, again" }, { message: "TIMEOUT" }]);
  expect(readdirSync(processes.directory).filter((name) => name.endsWith(".new"))).toEqual([]);
});

test("-f follows like tail", async () => {
  const live = join(processes.directory, "live.log");
  writeFileSync(live, "old ERROR\n");
  const child = spawn(process.execPath, [CLIENT_FILE, "search", "-f", "-i", "Error", live], { env: environment() });
  processes.adopt(child);
  let stdout = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
  });
  await until(
    () => stdout === "old ERROR\n",
    () => stdout,
  );
  appendFileSync(live, "fine\nnew error\n");
  await until(
    () => stdout === "old ERROR\nnew error\n",
    () => stdout,
  );
});

test.each([
  ['Pool OR NOT "Is Full" -Ошибка', 'pool OR NOT "is full" -ошибка'],
  ["Host:(Web OR DB) Level:Info at>2026-03-02T10:00:00Z", "host:(web OR db) Level:info at>2026-03-02T10:00:00Z"],
  ['"To İzmir/TR" -İz*R', String.raw`/(?i)To İzmir\/TR/ -/(?i)İz.*R/`],
  [String.raw`/^Fail\S+(?P<n>X)/ /\x4A/`, String.raw`/^fail\S+(?P<n>x)/ /\x4a/`],
])("-i turns %s into %s", (text, expected) => {
  expect(ignoringCase(text)).toBe(expected);
});

test("forget --yes refuses a range whose ends are swapped, before it contacts a node", async () => {
  const { code, stderr } = await runClient(["forget", "x", "web:", "--since", "Mar 5", "--until", "Mar 2", "--yes"]);
  expect([code, stderr]).toEqual([2, expect.stringContaining("nothing was removed")]);
});
