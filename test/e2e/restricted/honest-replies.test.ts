/** The guard accepts what an honest node sends about many kinds of logs. A full and a restricted node read the same files. */

import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { DockerContainer } from "../../support/logs/docker-container.js";
import { CLIENT_FILE } from "../../support/node-process.js";
import { until } from "../../support/polling.js";

const cluster = new MixedCluster();
afterAll(() => cluster.processes.close());

const SOURCES = ["app", "pods", "docker"];
const pathOf = (name: string): string => cluster.path("logs", "both", name);

beforeAll(async () => {
  const time = new Date().toISOString();
  const json = `{"time":"${time}","level":"warn","message":"paid","items":[1,2],"_node":"other"}\n`;
  const files = {
    "app/app.json": `${json.repeat(15_000)}not JSON\n`,
    "app/empty.log": "",
    "app/old.log.gz": gzipSync(`${time} INFO paid before\n`),
    "app/wide é:1.log": Buffer.from(`\ufeff${time} INFO paid in UTF-16\n`, "utf16le"),
    "app/iis.log": "#Fields: date time c-ip sc-status\n2026-03-02 00:00:00 10.0.0.1 200\n",
    "app/typed/access.log": '10.0.0.1 - - [02/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 503 5 "-" "curl/8"\n',
    "app/typed/events.json": '{"status":"failed"}\n',
    "app/untimed.txt": "paid at some time\n",
    "pods/shop_api-5d9c7b6f4-x2k8q_0a1b2c3d-0000-4000-8000-000000000000/api/1.log": `${time} stdout F paid in a pod\n`,
  };
  for (const [name, text] of Object.entries(files)) cluster.append("both", name, text);
  const parquet = ["query", "SELECT time, message LIMIT 3", pathOf("app/app.json"), "--output", "parquet"];
  cluster.append(
    "both",
    "app/table.parquet",
    execFileSync(process.execPath, [CLIENT_FILE, ...parquet], { stdio: "pipe" }),
  );
  new DockerContainer(pathOf("docker"), "shop-api-1", "api").write("paid in a container");
  const flags = SOURCES.flatMap((name) => ["--logs", `${name}=${pathOf(name)}`, "--keep", `${name}=1d`]);
  flags.push("--keep-delay", "200ms", "--keep-min-free", "0%", "--keep-in");
  const { listen } = await cluster.addFull("a", [], [...flags, cluster.path("bucket")]);
  const token = await cluster.token("--restricted", "--sources", SOURCES.join());
  cluster.nodes.edge = await cluster.processes.nodeWith([
    ...flags,
    "cluster",
    "--name",
    "edge",
    "--threads",
    "1",
    "--join",
    listen,
    "--token",
    token,
  ]);
  await cluster.members();
});

test.each([
  ...SOURCES.map(
    (name) => `SELECT _node, _file, count(*), max(_message) FROM records('${name}:') GROUP BY ALL ORDER BY 2`,
  ),
  "SELECT _node, _file, _raw FROM unparsed('app:app.json')",
  "SELECT _node, unnest(items) AS item FROM 'app:app.json' WHERE _offset = 0",
  "SELECT _node, item, count(*) FROM 'app:app.json', unnest(items) AS u(item) GROUP BY ALL ORDER BY 2",
  "SELECT _node, pod, _message FROM 'pods:'",
  "SELECT _node, container, _message FROM 'docker:'",
  "SELECT p._node, d._file FROM 'pods:' AS p JOIN 'docker:' AS d ON p._node = d._node",
])("%s", async (sql) => {
  const job = (await cluster.run(["submit", sql])).stdout.trim();
  for (const command of [
    ["query", sql],
    ["result", job],
  ]) {
    const { code, stdout, stderr } = await cluster.run(command);
    expect(code, stderr).toBe(0);
    const rows = stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    const rowsOf = (node: string) => rows.flatMap(({ _node, ...row }) => (_node === node ? row : []));
    expect(rowsOf("edge")).toEqual(rowsOf("a"));
    expect(rowsOf("edge")).not.toEqual([]);
  }
});

test("Its segments, listings and reports are accepted", async () => {
  const isUploaded = (source: string): boolean =>
    readdirSync(cluster.path("bucket"), { recursive: true }).some(
      (name) => name.startsWith(`${source}/edge`) && name.endsWith(".zst"),
    );
  await until(() => SOURCES.every(isUploaded), cluster.nodes.edge.log);
  for (const command of [["sources"], ["forget", "before", "app:", "--yes"]]) {
    const { stdout, stderr } = await cluster.run(command);
    expect(stdout, stderr).toContain("edge");
  }
  expect((await cluster.run(["doctor"])).stdout).toContain("2 of 2 nodes");
  expect(cluster.nodes.a.log()).not.toContain("invalid reply");
});

test("Its formats hide no value while a full node stands in for it", async () => {
  expect(await cluster.run(["members", "retire", "edge", "--yes"])).toMatchObject({ code: 0 });
  const { stdout, stderr } = await cluster.run(["search", "-c", "status:failed", "app:typed/*"]);
  expect(stdout, stderr).toBe("2\n");
});
