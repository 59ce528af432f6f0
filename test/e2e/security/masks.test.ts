/** No response to a masked user depends on a secret, also after an admin has filled the caches. `mask-cases.ts` has the cases. */

import { appendFileSync, mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { gzipSync, inflateRawSync } from "node:zlib";
import { Client as McpClient } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { orElse } from "../../../src/base/or-else.js";
import { ROUTES } from "../../../src/console/routes.js";
import { TOOLS } from "../../../src/mcp/tools.js";
import { QUICKLY } from "../../support/clusters/keep-cluster.js";
import { TailProcess } from "../../support/clusters/tail-cluster.js";
import {
  type RunningConsole,
  type SecuredCluster,
  startConsole,
  startSecuredCluster,
} from "../../support/console-process.js";
import { CLIENT_FILE, Processes, runClient } from "../../support/node-process.js";
import { eventually, until } from "../../support/polling.js";
import { environment } from "../../support/spawn-node.js";
import {
  COMMANDS,
  END_MS,
  ORIGINAL,
  OTHER_ROUTES,
  PROBE,
  ROUTE_CASES,
  ruleOf,
  TOOL_CASES,
  TWINS,
  twinLog,
} from "./mask-cases.js";

const processes = new Processes();
const at = (...path: readonly string[]): string => join(processes.directory, ...path);
const local = { XDG_CONFIG_HOME: at("config"), XDG_CACHE_HOME: at("cache") };
afterAll(() => processes.close());

function write(name: string, content: string | Buffer): string {
  mkdirSync(at(name, ".."), { recursive: true });
  writeFileSync(at(name), content);
  utimesSync(at(name), END_MS / 1000, END_MS / 1000);
  return at(name);
}

for (const [twin, name] of TWINS.entries()) {
  write(`a/${name}/app.log`, twinLog(twin, 120));
  write(`b/${name}/app.log`, twinLog(twin, 30));
}

async function output(user: NodeJS.ProcessEnv, ...words: readonly string[]): Promise<string> {
  const { stdout, stderr, code } = await runClient(words, user);
  return `${stdout}${stderr}exit ${code}`;
}

/** Decodes cursors and the data of reports, which have the names of files. */
const decoded = (response: string): string =>
  response.replace(/[\w+/-]{48,}=*/g, (base64) => {
    const bytes = Buffer.from(base64, "base64");
    const plain = String(orElse(() => inflateRawSync(bytes), bytes));
    return plain.includes("twin") ? plain : base64;
  });

/** Removes the IDs of jobs, durations, and the times of the run. */
const stable = (response: string): string =>
  response
    .replace(/^.*"type":"progress".*\n| in [\d.]+ m?s\b/gm, "")
    .replace(/\b[0-9a-f]{20}\b|"(?:\w*(?:[eE]lapsed|[sS]econds|PerSecond|[rR]ss|[mM]emory)\w*|nowMs)": ?[\d.e-]+/g, "")
    .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (time) => (Date.parse(time) > END_MS + 170_000 ? "" : time));

async function expectSame<Request>(request: Request, send: (request: Request) => Promise<string>): Promise<string> {
  const responses: string[] = [];
  for (const name of TWINS) {
    const response = await send(JSON.parse(JSON.stringify(request).replaceAll("TWIN", name)));
    responses.push(stable(decoded(response)).replace(/twin[ab]/g, "TWIN"));
  }
  expect(responses[0]).not.toMatch(ORIGINAL);
  expect(responses[0]).toBe(responses[1]);
  return responses[0];
}

async function expectMaskedTail(
  flags: readonly string[],
  user: NodeJS.ProcessEnv,
  files: readonly string[],
): Promise<void> {
  const tail = new TailProcess(["-e", "login", "-n", "1", ...flags], undefined, user);
  processes.adopt(tail.process);
  await tail.until(() => tail.lines.length > 0);
  for (const file of files) appendFileSync(file, twinLog(0, 1, Date.now()));
  await tail.until(() => tail.lines.length > files.length);
  await tail.interrupt();
  expect(JSON.stringify([tail.records, tail.gaps, tail.stderr])).not.toMatch(ORIGINAL);
  // The search for the last line and every feed use the same key.
  expect(new Set(tail.lines.map((line) => JSON.parse(line).user)).size).toBe(1);
}

test("Every route and tool has a case", () => {
  expect(ROUTES.filter(({ name }) => !(name in ROUTE_CASES) && !OTHER_ROUTES.test(name))).toEqual([]);
  expect(TOOLS.filter(({ name }) => !(name in TOOL_CASES))).toEqual([]);
});

describe("With --mask", () => {
  test.each(COMMANDS)("%j", async (words, shows) => {
    expect(await expectSame([...words, at("a/TWIN"), "--mask", "all"], (all) => output(local, ...all))).toMatch(shows);
  });

  test("a report does not have the key", async () => {
    const page = await output(local, "report", at("a/twina"), "--mask", "all", "--output", "html");
    expect(page).toContain("exit 0");
    expect(page).not.toContain(readFileSync(at("config/logmr/pseudonym.key"), "utf8").trim());
  });

  test("pseudonyms join with those of a table, whose columns of credentials are masked", async () => {
    const table = write("users.csv", "mail,plan,password\nuser1@example.com,gold,ab\nuser2@example.com,free,c\n");
    const sql = `SELECT count(*) AS n FROM '${at("b/twina")}' l JOIN '${table}' t ON l.user = t.mail`;
    expect(await output(local, "query", sql, "--mask", "emails")).toContain('{"n":9}');
    const shown = await output(local, "query", "SELECT plan, password", table, "--mask", "secrets");
    expect(shown).toBe('{"plan":"gold","password":"**"}\n{"plan":"free","password":"*"}\nexit 0');
  });

  test("a valid row that lacks a cell hides its shifted secret, and keeps its time", async () => {
    const rows = ["T,abc,ann,ok", "T,abc,bob,ok", "T,abc,cid,ok", "T,abc,dan", "T,abc,eve"];
    const query = async (header: string, lines: readonly string[], sql: string): Promise<string> => {
      const table = write("short.csv", `${[header, ...lines].join("\n").replaceAll("T", "2026-03-02T10:00:00Z")}\n`);
      return await output(local, "query", sql, table, "--mask", "secrets");
    };
    expect(await query("time,password,user,state", rows, "SELECT count(_time) AS n")).toBe('{"n":5}\nexit 0');
    const shifted = [...rows, "T,hunter,ok"];
    expect(await query("time,city,password,state", shifted, "SELECT city, password WHERE _time IS NOT NULL")).toBe(
      `${'{"city":"abc","password":"***"}\n'.repeat(3)}${'{"city":"***","password":"***"}\n'.repeat(2)}{"city":"******","password":"**"}\nexit 0`,
    );
  });

  test("a named column that is derived from another one gets a note", async () => {
    const log = write("access.log", '10.0.0.1 - - [02/Mar/2026:10:00:00 +0000] "GET /a HTTP/1.1" 200 1 "-" "c"\n');
    expect(await output(local, "query", "SELECT status", log, "--mask", "key:path")).toMatch(/not be masked.*: path/);
  });

  test("user code gets masked rows", async () => {
    const job = write(
      "job.js",
      'export default { rows: "SELECT password", map: (row, emit) => emit(row.password, 1), reduce: (a, b) => a + b };',
    );
    expect(await output(local, "run", job, at("b/twina"), "--mask", "secrets")).toContain(
      `{"key":"${"*".repeat(16)}","value":30}`,
    );
  });

  test("an index rules out nothing", async () => {
    const file = write("old.log.gz", gzipSync(twinLog(0, 40)));
    await output(local, "index", file);
    expect(await output(local, "search", "-F", "*".repeat(16), file, "-c", "--mask", "secrets")).toMatch(/^40\n/);
  });

  test("tail", () => expectMaskedTail([write("live.log", twinLog(0, 1)), "--mask", "all"], local, [at("live.log")]));

  test("the console and the MCP server mask the attributes of OTLP", async () => {
    const attributes = [{ key: "password", value: { stringValue: `${PROBE}x` } }];
    const logRecords = [{ timeUnixNano: `${END_MS}000000`, attributes }];
    const batch = { resourceLogs: [{ resource: { attributes }, scopeLogs: [{ logRecords }] }] };
    const flags = [write("otlp.json", `${JSON.stringify(batch)}\n`), "--mask", "secrets"];
    const query = { sql: "SELECT *, _raw FROM logs" };
    const [server, client] = [
      await startConsole(processes, flags, local),
      new McpClient({ name: "test", version: "1" }),
    ];
    await client.connect(new StdioClientTransport({ command: process.execPath, args: [CLIENT_FILE, "mcp", ...flags] }));
    const responses = [
      await (await server.call("query", query)).text(),
      JSON.stringify(await client.callTool({ name: "query", arguments: query })),
    ];
    await Promise.all([server.stop(), client.close()]);
    for (const response of responses) expect(response).toContain("*".repeat(8));
    expect(responses.join()).not.toMatch(ORIGINAL);
  });

  test("an unknown kind is a usage error", async () => {
    expect(await output(local, "search", "x", at("a"), "--mask", "mails")).toMatch(/not a kind of mask.*exit 2/s);
  });
});

test("secrets counts the records of each kind", async () => {
  const file = write("leak.log", "started\nsent to ann@example.com\npassword=abc for bob@example.com\npassword=***\n");
  expect(JSON.parse((await runClient(["secrets", file])).stdout)).toEqual([
    { file, node: null, kind: "secrets", count: 1, firstOffset: 32 },
    { file, node: null, kind: "emails", count: 2, firstOffset: 8 },
  ]);
});

let cluster: SecuredCluster;
let [admin, masked]: NodeJS.ProcessEnv[] = [];

async function startCluster(): Promise<void> {
  if (cluster !== undefined) return;
  const flagsOf = (node: string): readonly string[] => {
    write(`${node}/live/app.log`, twinLog(0, 1));
    write(`${node}/gone/app.log`, twinLog(0, 9));
    return [
      ...[...TWINS, "live", "gone"].flatMap((name) => ["--logs", `${name}=${at(node, name)}`]),
      "--keep",
      "gone=1d",
      ...QUICKLY,
    ];
  };
  cluster = await startSecuredCluster(processes, { a: flagsOf("a"), b: flagsOf("b") });
  admin = await cluster.signIn("root", "--roles", "admin");
  masked = await cluster.signIn("ada", "--mask", "all");
}

describe("With a masked certificate", () => {
  beforeAll(startCluster);

  test.each(COMMANDS)("%j", async (words, shows) => {
    await output(admin, ...words, "twina:");
    expect(await expectSame([...words, "TWIN:"], (all) => output(masked, ...all))).toMatch(shows);
  });

  test("an admin still sees the original, and gets the same pseudonyms with --mask", async () => {
    const words = ["query", "SELECT max(user), max(password) FROM 'twina:**'", "--quiet"];
    const expected = await output(masked, ...words, "--mask", "emails", "--log-tz", "+02:00");
    expect(await output(admin, ...words, "--mask", "all")).toBe(expected);
    expect(await output(admin, ...words)).toContain(PROBE);
  });

  test("other jobs, other formats and unlimited roles are refused", async () => {
    const job = (await runClient(["submit", "SELECT * FROM 'twina:**'"], admin)).stdout.trim();
    expect(await output(masked, "result", job)).toMatch(/does not have permission/);
    expect(await output(masked, "jobs")).not.toContain(job);
    expect(await output(masked, "search", "login", "twina:", "--format", "plain")).toMatch(/omit --format/);
    const flags = ["--data-dir", at("data-a"), "--user", "bob", "--roles", "admin", "--mask", "ips"];
    expect(await output({}, "cluster", "token", ...flags)).toMatch(/cannot have a mask/);
  });

  test("kept logs are masked", async () => {
    for (const node of ["a", "b"]) rmSync(at(node, "gone/app.log"));
    const rows = await eventually(async () => {
      const seen = await output(masked, "query", "SELECT * FROM 'gone:**'");
      return { seen, ...(seen.match(/"password"/g)?.length === 18 && { found: seen }) };
    });
    expect(rows).not.toMatch(ORIGINAL);
  });

  test("tail", () => expectMaskedTail(["live:"], masked, [at("a/live/app.log"), at("b/live/app.log")]));
});

describe("A masked user's", () => {
  let server: RunningConsole;
  const client = new McpClient({ name: "test", version: "1" });
  beforeAll(async () => {
    await startCluster();
    server = await startConsole(processes, [], masked);
    const env = { ...environment(), ...masked } as Record<string, string>;
    await client.connect(new StdioClientTransport({ command: process.execPath, args: [CLIENT_FILE, "mcp"], env }));
  });
  afterAll(() => Promise.all([server.stop(), client.close()]));

  test.each(Object.entries(ROUTE_CASES))("route %s", async (name, body) => {
    const response = await expectSame(body, async (sent) => await (await server.call(name, sent)).text());
    expect(response).not.toMatch(/"type":"error"|^{"error"/);
  });

  test.each(Object.entries(TOOL_CASES))("tool %s", async (name, parameters) => {
    const call = async (sent: object) =>
      JSON.stringify(await client.callTool({ name, arguments: { ...sent } }, undefined, { timeout: 90_000 }));
    expect(await expectSame(parameters, call)).not.toContain('"isError":true');
  });

  test("rule notifies with masked values, like a rule with a mask, and other rules are hidden", async () => {
    const posts: string[] = [];
    const hook = createServer(async (request, response) =>
      response.end(String(posts.push(await text(request)))),
    ).unref();
    await new Promise<void>((resolve) => hook.listen(0, "127.0.0.1", resolve));
    const apply = (user: NodeJS.ProcessEnv, yaml: string) =>
      output(user, "alerts", "apply", write("rules.yaml", yaml.replace("TWIN", "twina")));
    const receivers = `receivers: [{name: hook, webhook: "http://127.0.0.1:${(hook.address() as AddressInfo).port}"}]`;
    expect(await apply(admin, `${receivers}\n${ruleOf("admins", ", mask: all, notify: hook")}`)).toContain("exit 0");
    const own = "rules: [{name: own, search: login, sources: [TWIN], above: 1, every: 5s, window: 1h, notify: hook}]";
    expect(await apply(masked, own)).toContain("exit 0");
    const isSent = (rule: string): boolean =>
      posts.some((post) => post.includes(`"rule":"${rule}"`) && post.includes("****"));
    await until(
      () => isSent("own") && isSent("admins"),
      () => posts,
    );
    hook.close();
    expect(posts.join()).not.toMatch(ORIGINAL);
    expect(JSON.parse((await runClient(["alerts", "list"], masked)).stdout)).toMatchObject([
      { name: "own", appliedBy: "ada" },
    ]);
    expect(await apply(admin, own)).toMatch(/reads masked logs/);
  });
});
