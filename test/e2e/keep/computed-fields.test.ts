/** Computed fields on a cluster, over live, compressed and kept logs. */

import { appendFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { Client as McpClient } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { afterAll, beforeAll, expect, test } from "vitest";
import { KeepCluster, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { TailProcess } from "../../support/clusters/tail-cluster.js";
import { startConsole } from "../../support/console-process.js";
import { CLIENT_FILE, Processes } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { environment } from "../../support/spawn-node.js";

const cluster = new KeepCluster();
const processes = new Processes();
afterAll(() => Promise.all([cluster.close(), processes.close()]));

const time = new Date(Date.now() - 120_000).toISOString();
const door = (name: string, code: number): string => `${time} gate|${name}|192.0.2.${code}|203.0.113.9|S${code}\n`;

function formatsFile(name: string, user: string): readonly string[] {
  const path = join(cluster.directory, name);
  const level = "CASE WHEN _raw LIKE '%S1' THEN 'error' ELSE 'info' END";
  const fields = { _user: { sql: user }, _level: { sql: level } };
  const calls = { format: "json", fields: { _user: { sql: "upper(caller)" } }, samples: [{ line: '{"caller":"x"}' }] };
  writeFileSync(path, JSON.stringify({ door: { format: "auto", files: "door*.log", fields }, calls }));
  return ["--formats", path];
}

const FORMATS = formatsFile("own.yaml", "'staff-' || split_part(_raw, '|', 2)");
const USERS = "SELECT _user AS u, count(*) AS n FROM 'web:*' GROUP BY 1 ORDER BY 1";
const EXPECTED = Object.entries({ DI: 1, eve: 1, "staff-ada": 40, "staff-bob": 1, "staff-cy": 1 }).map(([u, n]) => ({
  u,
  n,
}));

beforeAll(async () => {
  // Node a has so many files that it lists only their kinds.
  for (let n = 0; n < 40; n += 1) writeFileSync(join(cluster.logs("a"), `door${n}.log`), door("ada", 10 + n));
  writeFileSync(join(cluster.logs("a"), "other.log"), `${time} gate|login|user=eve|x|S1\n`);
  writeFileSync(join(cluster.logs("b"), "door.log.2.gz"), gzipSync(door("bob", 1)));
  writeFileSync(join(cluster.logs("b"), "door-gone.log"), door("cy", 1));
  writeFileSync(join(cluster.logs("b"), "calls.json"), `${JSON.stringify({ time, caller: "di" })}\n`);
  await cluster.start("a");
  await cluster.start("b", ["--keep", "web=7d", ...QUICKLY]);
  await cluster.converge();
  await cluster.poll("b");
  rmSync(join(cluster.logs("b"), "door-gone.log"));
  await cluster.poll("b");
});

test("a query has the computed values, and a cache does not return those of another definition", async () => {
  for (const node of ["a", "b"]) expect(await cluster.rows(node, USERS, FORMATS)).toEqual(EXPECTED);
  expect(await cluster.rows("a", USERS, formatsFile("other.yaml", "'staff'"))).toContainEqual({ u: "staff", n: 42 });
  expect(await cluster.rows("a", USERS)).toContainEqual({ u: null, n: 43 });
});

test.each([
  ["_user:staff-bob", 1],
  ["_user:staff-cy", 1],
  ["level:error", 2],
  ["_user:DI", 1],
])("the search %s has %d matches, although no text has the value", async (text, count) => {
  // The second search is planned from the listing of the first.
  for (const _ of [1, 2])
    expect(await cluster.run("a", ["search", "-c", text, "web:", ...FORMATS])).toMatchObject({ stdout: `${count}\n` });
});

test("the console and MCP use them", async () => {
  const flags = ["--node", cluster.node("a").grpc, ...FORMATS];
  const server = await startConsole(processes, flags);
  expect(await (await server.call("query", { sql: USERS })).text()).toContain("staff-cy");
  await server.stop();
  const mcp = new McpClient({ name: "test", version: "1" });
  await mcp.connect(
    new StdioClientTransport({ command: process.execPath, args: [CLIENT_FILE, "mcp", ...flags], env: environment() }),
  );
  expect(JSON.stringify(await mcp.callTool({ name: "search", arguments: { text: "_user:staff-cy" } }))).toContain(
    "gate|cy|",
  );
  await mcp.close();
});

test("a rule keeps the formats that it was applied with", async () => {
  const path = join(cluster.directory, "rules.yaml");
  const rule = { sources: ["web"], every: "1s", window: "1h", above: 0 };
  const rules = [
    { name: "denied", search: "level:error _user:staff-*", ...rule },
    { name: "staff", sql: "SELECT count(*) AS value WHERE _user LIKE 'staff-%'", ...rule },
  ];
  writeFileSync(path, JSON.stringify({ rules }));
  expect(await cluster.run("a", ["alerts", "apply", path, ...FORMATS])).toMatchObject({ code: 0 });
  await eventually(async () => {
    const seen = JSON.parse((await cluster.run("b", ["alerts", "list", "--output", "json"])).stdout);
    return { ...(seen.map(({ value }) => value).join() === "2,42" && { found: true }), seen };
  });
  expect((await cluster.run("a", ["alerts", "apply", path])).stderr).toContain("denied no longer uses custom formats");
});

test("tail tests them in new lines", async () => {
  const flags = ["-n", "0", "-e", "_user:staff-flo", "web:", "--node", cluster.node("b").grpc, ...FORMATS];
  const tail = await cluster.adopt(new TailProcess(flags)).started();
  appendFileSync(join(cluster.logs("a"), "other.log"), door("flo", 1));
  appendFileSync(join(cluster.logs("a"), "door0.log"), door("ada", 1) + door("flo", 1));
  await tail.until(() => tail.records.length > 0);
  expect(tail.records).toMatchObject([{ file: "web:door0.log", level: "error", raw: door("flo", 1).trim() }]);
});

test("without a definition, a note names the files that seem to have clients", async () => {
  const path = join(cluster.logs("b"), "gate.txt");
  writeFileSync(path, `${time} pass 203.0.113.9 443 192.0.2.7 50100\n${time} drop 203.0.113.9 22 192.0.2.9 50101\n`);
  const { stderr } = await cluster.run("a", ["query", "SELECT count(_client)", "web:gate.txt"]);
  expect(stderr).toMatch(/_client is NULL in the first records of .*gate.txt.*files: "gate.txt"/);
});
