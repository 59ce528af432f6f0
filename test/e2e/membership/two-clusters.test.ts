import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { CLUSTER_STATE_KEY } from "../../../src/cluster/identity/own-cluster.js";
import { openLmdbStore } from "../../../src/node/adapters/lmdb/store.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

const namesAt = async ({ grpc }: NodeProcess): Promise<readonly string[]> => {
  const members = JSON.parse((await runClient(["members", "--node", grpc])).stdout) as {
    name: string;
    state: string;
  }[];
  return members.filter(({ state }) => state === "alive").map(({ name }) => name);
};

const dataDirOf = (name: string): string => join(processes.directory, name);

const start = (name: string, joined: readonly string[]): Promise<NodeProcess> =>
  processes.node(["--name", name, "--data-dir", dataDirOf(name), ...joined.flatMap((address) => ["--join", address])]);

const untilSeen = (node: NodeProcess, names: readonly string[]) =>
  eventually(async () => {
    const seen = await namesAt(node);
    return names.every((name) => seen.includes(name)) ? { found: seen, seen } : { seen };
  });

/** The state of a data directory after a minute in a cluster. */
async function belongTo(cluster: string, name: string): Promise<void> {
  mkdirSync(dataDirOf(name));
  const { store } = await openLmdbStore(dataDirOf(name));
  store.putState(CLUSTER_STATE_KEY, Buffer.from(JSON.stringify({ cluster, isGrown: true })));
  await store.close();
}

test("A node with --join to another cluster stays in its own, and explains how to move", async () => {
  await belongTo("a".repeat(20), "web-1");
  await Promise.all(["db-1", "db-2"].map((name) => belongTo("d".repeat(20), name)));
  const [web, db] = await Promise.all([start("web-1", []), start("db-1", [])]);
  const wrong = await start("db-2", [db.listen, web.listen]);
  await untilSeen(wrong, ["db-1", "db-2"]);
  const log = await eventually(async () => {
    const seen = wrong.log();
    return seen.includes("remove it from --join") ? { found: seen, seen } : { seen };
  });
  expect(log).toMatch(/127\.0\.0\.1:\d+ belongs to cluster a{20}, but this node belongs to d{20}; .*--new-identity/);
  expect(await namesAt(web)).toEqual(["web-1"]);
  expect(await namesAt(db)).toEqual(["db-1", "db-2"]);
  // With a new identity it is a new node, and joins the other cluster.
  wrong.process.kill("SIGTERM");
  await wrong.ended;
  const dataDir = dataDirOf("db-2");
  const moved = await processes.node([
    "--name",
    "web-3",
    "--data-dir",
    dataDir,
    "--join",
    web.listen,
    "--new-identity",
  ]);
  await untilSeen(web, ["web-1", "web-3"]);
  expect(moved.id).not.toBe(wrong.id);
  expect(await namesAt(db)).toEqual(["db-1"]);
});
