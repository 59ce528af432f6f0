/** What operators do around a restricted machine: they run commands on it, reuse its name, and replace it. The tests run in order. */

import { cpSync, existsSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { runNode } from "../../support/node-process.js";
import { eventually, until } from "../../support/polling.js";

const cluster = new MixedCluster();
afterAll(() => cluster.processes.close());

const KEEP = ["--keep", "app=1d", "--keep-delay", "200ms", "--keep-min-free", "0%", "--keep-in"];
const inBucket = (...parts: string[]): string => cluster.path("bucket", "app", ...parts);
const segmentsIn = (directory: string): string[] =>
  existsSync(inBucket(directory))
    ? readdirSync(inBucket(directory), { recursive: true }).filter((name) => name.endsWith(".zst"))
    : [];

const log = (word: string): void =>
  cluster.append("edge", `app/${word}.log`, `${new Date().toISOString()} INFO ${word}\n`);

const untilRead = (words: readonly string[]) =>
  eventually(async () => {
    const sql = "SELECT _message FROM 'app:' WHERE _node = 'edge' ORDER BY 1";
    const seen = await cluster.run(["query", sql, "--output", "csv"]);
    const read = seen.stdout.match(/[a-z]+(?=\r?$)/gm)?.slice(1);
    return { found: String(read) === String(words) ? seen : undefined, seen };
  });

beforeAll(async () => {
  log("before");
  await cluster.addFull("a", ["app"], [...KEEP, cluster.path("bucket")]);
  await cluster.addRestricted("edge", ["app"], [...KEEP, "cluster"]);
  writeFileSync(cluster.path("rules.yaml"), 'rules: [{name: errors, sources: [app], search: "level:error", above: 0}]');
});

test.each([
  [["forget", "before", "app:", "--yes"]],
  [["alerts", "apply", cluster.path("rules.yaml")]],
  [["cluster", "revoke", "ada"]],
])("On its machine, %j is refused", async (command) => {
  const { code, stderr } = await cluster.run(command, "edge");
  expect([code === 0, stderr]).toEqual([false, expect.stringContaining("this is a restricted node")]);
});

test.each([["doctor"], ["members"], ["sources"], ["alerts list"], ["cache clear"]])(
  "On its machine, %s says that it covers only that node",
  async (command) => {
    const [there, elsewhere] = await Promise.all(["edge", "a"].map((node) => cluster.run(command.split(" "), node)));
    expect([there.code, there.stdout + there.stderr]).toEqual([0, expect.stringContaining("is a restricted node")]);
    expect(elsewhere.stdout + elsewhere.stderr).not.toContain("is a restricted node");
  },
);

test("A full node cannot join under its name", async () => {
  const joining = ["--join", cluster.nodes.a.listen, "--token", await cluster.token()];
  const ports = ["--listen", "--grpc", "--http"].flatMap((flag) => [flag, "127.0.0.1:0"]);
  const ended = await runNode([...joining, ...ports, "--name", "Edge", "--data-dir", cluster.path("other")]);
  expect([ended.code, ended.stderr]).toEqual([2, expect.stringContaining("a restricted node is already named edge")]);
});

test("Results and doctor name a full node that takes its name later", async () => {
  const path = cluster.path("b");
  await cluster.addFull("b", []);
  await cluster.stop("b", "SIGTERM");
  const renamed = await cluster.processes.nodeWith([
    "--name",
    "edge",
    "--data-dir",
    path,
    "--join",
    cluster.nodes.a.listen,
  ]);
  delete cluster.nodes.b;
  await cluster.members(({ b }) => b === undefined);
  expect((await untilRead(["before"])).stderr).toContain("share the name edge");
  const { problems } = JSON.parse((await cluster.run(["doctor", "--output", "json"])).stdout);
  expect(problems).toContainEqual(expect.objectContaining({ code: "duplicate-name", node: "edge" }));
  expect(await cluster.run(["members", "retire", "edge", "--yes"])).toMatchObject({ code: 2 });
  expect(await cluster.run(["members", "retire", renamed.id, "--yes"])).toMatchObject({ code: 0 });
});

test("Its successor continues a directory that was renamed to NAME@ID, and restarts without an error", async () => {
  const former = `edge%40${cluster.nodes.edge.id}`;
  await until(() => segmentsIn(former).length > 0, cluster.nodes.edge.log);
  await cluster.stop("edge", "SIGTERM");
  expect(await cluster.run(["members", "retire", "edge", "--yes"])).toMatchObject({ code: 0 });
  for (const path of [["edge"], ["logs", "edge"]]) rmSync(cluster.path(...path), { recursive: true });
  const { id } = await cluster.addRestricted("edge", ["app"]);
  await cluster.stop("edge", "SIGTERM");
  renameSync(inBucket(former), inBucket(`edge@${id}`));
  const before = segmentsIn(`edge@${id}`);
  log("later");
  await cluster.addRestricted("edge", ["app"], [...KEEP, "cluster"]);
  await until(() => segmentsIn(`edge@${id}`).some((name) => !before.includes(name)), cluster.nodes.edge.log);
  await untilRead(["before", "later"]);
  expect(segmentsIn(`edge%40${id}`)).toEqual([]);
  expect(cluster.nodes.edge.log()).not.toContain("Unhandled");
});

test("A stand-in reads that directory, and names those that no query reads", async () => {
  const directory = `edge@${cluster.nodes.edge.id}`;
  await cluster.stop("edge", "SIGTERM");
  cpSync(inBucket(directory), inBucket("old edge"), { recursive: true });
  cpSync(inBucket("old edge"), inBucket(directory, "moved"), { recursive: true });
  expect(await cluster.run(["members", "retire", "edge", "--yes"])).toMatchObject({ code: 0 });
  const { stderr } = await untilRead(["before", "later"]);
  expect(stderr.replace(/\s+/g, " ")).toMatch(/No query reads the kept logs in \S+old edge/);
  expect(stderr.replace(/\s+/g, " ")).toContain("No query reads the kept logs in moved");
});
