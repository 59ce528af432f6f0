/** Two clusters have the same logs. In one of them, two of the three nodes are restricted. */

import { writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";

const [mixed, full] = [new MixedCluster(), new MixedCluster()];
afterAll(() => Promise.all([mixed.processes.close(), full.processes.close()]));

const lines = (count: number, lineOf: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${lineOf(index)}\n`).join("");
const timeOf = (second: number): string => new Date(Date.UTC(2026, 2, 2) + second * 1000).toISOString();

function writeLogs(cluster: MixedCluster, name: string, node: number): void {
  const request = (at: number): string =>
    `10.0.${node}.${at % 50} - u${at % 7} [02/Mar/2026:${timeOf(3 * at + node).slice(11, 19)} +0000] "GET /item/${at * (node + 1)} HTTP/1.1" ${at % 97 === 0 ? 500 : 200} ${at % 1000} "-" "curl/8"`;
  cluster.append(name, "web/access.log", lines(20_000, request));
  cluster.append(name, "web/access.log.1.gz", gzipSync(lines(500, (at) => request(20_000 + at))));
  const event = (at: number): string =>
    JSON.stringify({
      ...{
        time: timeOf(3 * at + node),
        level: at > 2_500 && node === 1 ? "error" : "info",
        message: `order ${at} paid`,
      },
      ...{ user: `u${at % 5}`, amount: at === 1_500 && node === 2 ? 0.5 : at, items: [{ price: at % 3 }] },
      ...(at === 1_501 && node === 0 && { coupon: "spring" }),
    });
  cluster.append(name, "app/app.json", lines(3_000, event));
}

beforeAll(async () => {
  for (const cluster of [mixed, full]) {
    for (const [node, name] of ["a", "b", "c"].entries()) writeLogs(cluster, name, node);
    cluster.append("shared", "people.csv", `name,team\n${lines(4, (at) => `u${at},team${at % 2}`)}`);
    await cluster.addFull(
      "a",
      ["web", "app"],
      ["--shared-logs", `staff=${cluster.path("logs", "shared")}`, "--zone", "core"],
    );
    const add = cluster === mixed ? "addRestricted" : "addFull";
    await Promise.all([cluster[add]("b", ["web", "app"]), cluster[add]("c", ["web", "app"], ["--zone", "edge"])]);
    await cluster.members();
  }
  writeFileSync(mixed.path("codes.csv"), "status,meaning\n200,ok\n500,broken\n");
});

const QUERIES = [
  "SELECT _node, _zone, _file, count(*), sum(bytes) FROM 'web:' GROUP BY ALL ORDER BY 1, 3",
  "SELECT url, count(*) FROM 'web:' GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 5",
  "SELECT count(DISTINCT url), median(bytes), p99(bytes), stddev(bytes), approx_count_distinct(remote_addr), min(url) FROM 'web:'",
  "SELECT time, _node, url FROM 'web:' ORDER BY time",
  "SELECT url FROM 'web:access.log' WHERE _node = 'c' LIMIT 3",
  "SELECT count(*) FROM 'web:' WHERE bytes > (SELECT avg(bytes) FROM 'web:')",
  "SELECT count(*) FROM 'web:' WHERE remote_user IN (SELECT user FROM 'app:' WHERE amount < 2)",
  "SELECT count(*) FROM 'web:' WHERE remote_user NOT IN (SELECT user FROM 'app:')",
  "SELECT team, count(*) FROM 'app:' AS a LEFT JOIN 'staff:people.csv' AS p ON a.user = p.name GROUP BY 1 ORDER BY 1",
  `SELECT meaning, count(*) FROM 'web:' JOIN '${mixed.path("codes.csv")}' USING (status) GROUP BY 1 ORDER BY 1`,
  "SELECT user, count(*) FROM 'app:' GROUP BY 1 UNION ALL SELECT remote_user, count(*) FROM 'web:' GROUP BY 1 ORDER BY 1, 2",
  "SELECT sum(amount), count(coupon), sum(items[1].price) FROM 'app:'",
];

const COMMANDS = [
  ...QUERIES.map((sql) => ["query", sql]),
  ["search", "status:500", "web:", "-n", "20", "-C", "1", "--output", "ndjson"],
  ["search", "coupon:spring", "app:", "--output", "ndjson"],
  ["search", "-c", "u1"],
  ["search", "node:b paid", "app:", "--since", timeOf(8_900), "--output", "ndjson"],
  ["patterns", "app:", "--output", "json"],
  ["why", "app:", "--output", "json"],
  ["report", "web:", "--output", "csv"],
];

test.each(COMMANDS.map((command) => [command.join(" "), command]))("%s", async (_, command) => {
  const [actual, expected] = await Promise.all([mixed.run(command), full.run(command)]);
  expect(expected, expected.stderr).toMatchObject({ code: 0, stdout: expect.stringMatching(/\w/) });
  expect(actual.code, actual.stderr).toBe(0);
  expect(actual.stdout).toBe(expected.stdout);
});

test("Pseudonyms are the same on full and restricted nodes", async () => {
  for (const name of ["a", "b"]) mixed.append(name, "app/mail.log", "sent to ada@example.com\n");
  for (const command of [
    ["search", "sent", "--output", "ndjson"],
    ["query", "SELECT _raw AS raw"],
  ]) {
    const { stdout, stderr } = await mixed.run([...command, "app:mail.log", "--mask", "emails"]);
    const [first, ...others] = stdout
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line).raw);
    expect(others, stderr).toEqual([first]);
    expect(first).not.toContain("ada@example.com");
  }
});

test("The format of a restricted node hides no value of another machine", async () => {
  const access = '10.0.0.1 - - [02/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 503 5 "-" "curl/8"\n';
  const events = (statusOf) =>
    lines(3_000, (at) => JSON.stringify({ time: timeOf(at), status: statusOf(at), text: "x".repeat(200) }));
  const logs = {
    words: events((at) => (at === 700 ? "failed" : "ok")),
    late: events((at) => (at === 700 ? "failed" : 200)),
    quoted: events(() => "200"),
  };
  for (const [directory, text] of Object.entries(logs)) {
    mixed.append("b", `app/${directory}/access.log`, access);
    mixed.append("c", `app/${directory}/events.json`, text);
  }
  const statusesIn = async (directory: string, filter = "true") => {
    const sql = `SELECT DISTINCT status FROM 'app:${directory}/*' WHERE ${filter}`;
    const { stdout, stderr } = await mixed.run(["query", sql]);
    expect(stdout, stderr).not.toBe("");
    return stdout
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line).status)
      .sort();
  };
  expect(await statusesIn("words")).toEqual(["503", "failed", "ok"]);
  expect(await statusesIn("words", "status >= 500")).toEqual(["503"]);
  expect(await statusesIn("late")).toEqual(["200", "503", "failed"]);
  expect(await statusesIn("quoted")).toEqual([200, 503]);
  for (const input of ["app:words/*", "app:late/*"])
    expect((await mixed.run(["search", "-c", "status:failed OR status:503", input])).stdout).toBe("2\n");
});

const requestLine = (request = "GET / HTTP/1.1"): string =>
  `10.0.0.1 - - [02/Mar/2026:10:00:00 +0000] "${request}" 503 5 "-" "curl/8"\n`;
const jsonLine = (record: object): string => `${JSON.stringify(record)}\n`;
const jsonRequest = (keys: object): string =>
  jsonLine({ time: timeOf(0), remote_addr: "10.0.0.2", request: "GET / HTTP/1.1", status: "200", ...keys });

test.each([
  {
    name: "a key outside the sample",
    other: lines(1_500, (at) => JSON.stringify({ text: "x".repeat(400), ...(at === 400 && { status: "failed" }) })),
    sql: "SELECT count(status) AS value",
    value: 2,
  },
  {
    name: "a field inside text",
    other: `${timeOf(0)} web-1 app[1]: done status=failed\n`,
    sql: "SELECT count(status) AS value",
    value: 2,
  },
  {
    name: "a widened number in a subquery",
    other: jsonLine({ status: "ok" }),
    sql: "SELECT count(*) AS value FROM (SELECT status FROM logs GROUP BY 1) WHERE status >= 500",
    value: 1,
  },
  {
    name: "the zone of a widened time",
    other: jsonLine({ time: 1772445600000 }),
    sql: "SELECT time AS value WHERE status = 503",
    value: "2026-03-02T10:00:00Z",
  },
  {
    name: "the order of _time",
    own: jsonLine({ _time: 5 }),
    other: requestLine(),
    sql: "SELECT min(_time) AS value",
    value: "2026-03-02T10:00:00Z",
  },
  {
    name: "the namespace of a pod",
    own: jsonLine({ namespace: true }),
    other: `${timeOf(0)} stdout F paid\n`,
    sql: "SELECT namespace AS value WHERE _node = 'a'",
    value: "shop",
  },
  {
    name: "the type of a quoted status, despite a malformed request",
    own: requestLine().repeat(20) + requestLine("\\x16\\x03"),
    other: jsonRequest({}) + jsonRequest({ status: "-" }),
    sql: "SELECT status AS value WHERE url = '/' AND status < 500",
    value: 200,
  },
])("Next to a restricted node's log, a query keeps $name", async ({ name, own = requestLine(), other, sql, value }) => {
  const directory = name.replace(/\W/g, "-");
  mixed.append("b", `app/${directory}/access.log`, own);
  mixed.append("a", `app/${directory}/shop_api_0a1b2c3d-0000-4000-8000-000000000000/api/0.log`, other);
  const { stdout, stderr } = await mixed.run(["query", sql, `app:${directory}/**`]);
  expect(stdout, stderr).toBe(jsonLine({ value }));
});

test("The access logs of full and restricted nodes hide no value of another log", async () => {
  mixed.append("a", "app/declared/access.log", requestLine());
  mixed.append("a", "app/declared/job.json", jsonLine({ status: "ok" }));
  mixed.append("b", "app/declared/access.log", requestLine());
  const { stdout, stderr } = await mixed.run(["query", "SELECT status ORDER BY status", "app:declared/*"]);
  expect(stdout, stderr).toBe(["503", "503", "ok"].map((status) => jsonLine({ status })).join(""));
});

test("A restricted node's value fails no search, and no query that excludes the node", async () => {
  const record = (took: unknown): string => jsonLine({ took, text: "x".repeat(400) });
  mixed.append("a", "app/commas/app.json", record(5_000));
  mixed.append(
    "b",
    "app/commas/app.json",
    lines(1_500, (at) => record(at === 400 ? "1,500" : 7).trim()),
  );
  const named = 'took is "1,500" in app:commas/app.json on b';
  const found = await mixed.run(["search", "-c", "took:>1000", "app:commas/*"]);
  expect(found).toMatchObject({ code: 0, stdout: "1\n", stderr: expect.stringContaining(named) });
  const sum = (filter: string) => mixed.run(["query", `SELECT sum(took) AS took WHERE ${filter}`, "app:commas/*"]);
  expect(JSON.parse((await sum("_node = 'a'")).stdout)).toEqual({ took: 5_000 });
  expect(await sum("true")).toMatchObject({ code: 2, stderr: expect.stringContaining(named) });
});

test("A report sums sizes whose type was widened", async () => {
  mixed.append("a", "app/sizes/access.log", requestLine());
  mixed.append("b", "app/sizes/other.log", jsonRequest({ bytes: "large" }));
  expect((await mixed.run(["report", "app:sizes/*", "--output", "csv"])).stdout).toContain("status,503,1,0.5,5,");
});

test("A subquery whose rows would reach a restricted node is refused", async () => {
  const { code, stderr } = await mixed.run([
    "query",
    "SELECT count(*) FROM records('web:') WHERE remote_user IN (SELECT user FROM 'app:')",
  ]);
  expect([code, stderr]).toEqual([2, expect.stringContaining('to the restricted nodes that hold "web"')]);
});

test("The commands for operators cover restricted nodes", async () => {
  expect(await mixed.members()).toMatchObject({ b: { restricted: true, grpc: "", gateways: [mixed.nodes.a.id] } });
  const holders = JSON.parse((await mixed.run(["sources", "--output", "json"])).stdout).flatMap((file) => file.holders);
  expect(new Set(holders)).toEqual(new Set(["a", "b", "c"]));
  const { problems } = JSON.parse((await mixed.run(["doctor", "--output", "json"])).stdout);
  expect(problems.filter(({ code }) => code.startsWith("node-"))).toEqual([]);
  expect(await mixed.run(["cache", "clear"])).toMatchObject({ code: 0 });
  expect(mixed.nodes.b.log()).toContain("Cache cleared");
  expect(mixed.nodes.a.log()).not.toContain("invalid reply");
});

test("On a restricted node, commands read only its own logs, and say so", async () => {
  const own = await mixed.run(["query", "SELECT DISTINCT _node FROM 'web:'"], "b");
  expect(own).toMatchObject({
    code: 0,
    stdout: '{"_node":"b"}\n',
    stderr: expect.stringContaining("only its own logs"),
  });
  expect((await mixed.run(["cluster", "token"], "b")).stderr).toContain("run the command on a full node");
});
