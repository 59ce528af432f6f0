/** A planted secret reaches no assistant, HTML report or receiver, unless the user turns masks off. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { text } from "node:stream/consumers";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { RuleCluster } from "../../support/clusters/rule-cluster.js";
import { CLIENT_FILE, runClient } from "../../support/node-process.js";
import { until } from "../../support/polling.js";
import { environment } from "../../support/spawn-node.js";

const SECRET = "hunterhunter";
const cluster = new RuleCluster();
afterAll(() => cluster.close());

const failure = (timeMs: number): string =>
  `${JSON.stringify({ time: new Date(timeMs), level: "error", password: SECRET, msg: `cannot connect to postgres://shop:${SECRET}@db/shop` })}\n`;

/** Two hours of requests, which fail in the last ten minutes. */
function applicationLog(): string {
  const lines = Array.from({ length: 1_440 }, (_, step) => {
    const timeMs = Date.now() - (1_440 - step) * 5_000;
    return step > 1_320 ? failure(timeMs) : `${JSON.stringify({ time: new Date(timeMs), level: "info", msg: "ok" })}\n`;
  });
  return lines.join("");
}

beforeAll(async () => {
  cluster.append(applicationLog());
  writeFileSync(
    cluster.path("web", "users.csv"),
    `user,password,note\nann,${SECRET},imported\nbob,${SECRET},imported\n`,
  );
  mkdirSync(cluster.path("nginx"));
  const request = `10.0.0.1 - - [02/Mar/2026:10:00:00 +0000] "GET /login?password=${SECRET} HTTP/1.1" 500 7 "https://example.com/?token=${SECRET}" "curl/8"\n`;
  writeFileSync(cluster.path("nginx", "access.log"), request.repeat(300));
  await cluster.start("one");
});

/** Returns the answers of all tools. */
async function toolAnswers(args: readonly string[]): Promise<readonly string[]> {
  const env = environment() as Record<string, string>;
  const client = new Client({ name: "test", version: "1" });
  onTestFinished(() => client.close());
  await client.connect(
    new StdioClientTransport({ command: process.execPath, args: [CLIENT_FILE, "mcp", ...args], env }),
  );
  const called = new Set<string>();
  const call = async (name: string, parameters: object = {}): Promise<string> => {
    called.add(name);
    const options = { timeout: 250_000 };
    const { isError, content } = await client.callTool({ name, arguments: { ...parameters } }, undefined, options);
    const answer = (content as { text: string }[])[0]?.text ?? "";
    expect(isError, answer).not.toBe(true);
    return answer;
  };
  const [found, imported] = [await call("search", { text: "connect" }), await call("search", { text: "imported" })];
  expect([JSON.parse(found), JSON.parse(imported)]).toMatchObject([
    { matches: 119, shown: 10 },
    { matches: 2, shown: 2 },
  ]);
  const [{ file, records }] = JSON.parse(found).logData;
  const answers = [
    ...[found, imported, await call("search", { text: "msg:*connect*" })],
    await call("context", { file, offset: records[0].offset }),
    await call("query", { sql: "SELECT DISTINCT password, lower(_message)" }),
    ...[await call("patterns"), await call("why"), await call("sources")],
  ];
  expect((await client.listTools()).tools.map(({ name }) => name).sort()).toEqual([...called].sort());
  return answers;
}

test.each([
  ["local files", () => [cluster.path("web")]],
  ["a cluster", () => ["web:", "--data-dir", cluster.path("one")]],
  ["local files with another mask", () => [cluster.path("web"), "--mask", "cards"]],
])("No tool of MCP shows a secret of %s", async (_inputs, argsOf) => {
  expect((await toolAnswers(argsOf())).filter((answer) => answer.includes(SECRET))).toEqual([]);
});

test("With --mask none, MCP shows the original text", async () => {
  const answers = await toolAnswers([cluster.path("web"), "--mask", "none"]);
  expect(answers.slice(0, 5).filter((answer) => !answer.includes(SECRET))).toEqual([]);
});

test.each(["web", "nginx"])("An HTML report of %s has a secret only with --mask none", async (input) => {
  const pageWith = async (...flags: string[]): Promise<string> => {
    const path = cluster.path("report.html");
    expect(await runClient(["report", cluster.path(input), "-o", path, ...flags])).toMatchObject({ code: 0 });
    return readFileSync(path, "utf8");
  };
  expect(await pageWith()).not.toContain(SECRET);
  expect(await pageWith("--mask", "none")).toContain(SECRET);
});

const RULES = {
  counted: { search: "level:error", above: 0 },
  grouped: { sql: "SELECT password, _message, count(*) AS value WHERE _level = 'error' GROUP BY ALL" },
  leaked: {
    sql: "SELECT password, _message, count(*) AS value WHERE sensitive_kinds(_raw) LIKE '%secrets%' GROUP BY ALL",
  },
  novel: { search: "level:error", "new-pattern": true },
  original: { search: "level:error", above: 0, mask: "none", notify: ["original"] },
};

test("No kind of receiver gets a secret, unless its rule has mask: none", async () => {
  const posted: { readonly path: string; readonly body: string }[] = [];
  const server = createServer(async (request, response) => {
    posted.push({ path: request.url ?? "", body: await text(request) });
    response.end();
  });
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const urlOf = (name: string): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}/${name}/`;
  // The part of the NATS protocol that a publisher needs.
  const nats = createTcpServer((socket) => {
    socket.on("error", () => undefined).write('INFO {"version":"2.10.0","headers":true,"max_payload":1048576}\r\n');
    socket.on("data", (data) => {
      posted.push({ path: "/nats/", body: String(data) });
      if (data.includes("PING\r\n")) socket.write("PONG\r\n");
    });
  });
  onTestFinished(() => void nats.close());
  await new Promise<void>((resolve) => nats.listen(0, "127.0.0.1", resolve));
  const kinds = ["webhook", "slack", "google-chat", "discord", "teams", "alertmanager"];
  const receivers = [
    ...kinds.map((kind) => ({ name: kind, [kind]: urlOf(kind) })),
    { name: "pagerduty", pagerduty: { routing_key: "a".repeat(32), url: urlOf("pagerduty") } },
    { name: "nats", nats: { url: `nats://127.0.0.1:${(nats.address() as AddressInfo).port}`, subject: "alerts" } },
    { name: "original", webhook: urlOf("original") },
  ];
  const notify = [...kinds, "pagerduty", "nats"];
  const rules = Object.entries(RULES).map(([name, rule]) => ({
    name,
    sources: ["web:requests.log"],
    every: "2s",
    window: "1h",
    notify,
    ...rule,
  }));
  expect(await cluster.run(["alerts", "apply", cluster.file(JSON.stringify({ receivers, rules }))])).toMatchObject({
    code: 0,
  });

  const bodiesOf = (receiver: string): string =>
    posted.flatMap(({ path, body }) => (path.startsWith(`/${receiver}/`) ? body : [])).join();
  await until(
    () =>
      bodiesOf("original") !== "" &&
      notify.every((kind) => ["counted", "grouped", "leaked", "novel"].every((name) => bodiesOf(kind).includes(name))),
    () => posted,
  );
  expect(notify.filter((kind) => bodiesOf(kind).includes(SECRET))).toEqual([]);
  expect(bodiesOf("webhook")).toContain(`postgres://shop:${"*".repeat(SECRET.length)}@db`);
  expect(bodiesOf("original")).toContain(SECRET);
  expect((await cluster.list()).find(({ name }) => name === "leaked")).toMatchObject({ state: "firing" });
});

test("A token cannot have the mask none", async () => {
  expect(await cluster.run(["cluster", "token", "--user", "ada", "--mask", "none"])).toMatchObject({ code: 2 });
});
