/** Small queries on real nodes: what they cost, and that they answer as jobs do. */

import { appendFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openClient } from "../../../src/client/open-client.js";
import { KeepCluster } from "../../support/clusters/keep-cluster.js";
import { eventually } from "../../support/polling.js";

const NODES = ["a", "b", "c"];
const cluster = new KeepCluster();
const line = (fields) =>
  `${JSON.stringify({ time: new Date().toISOString(), level: "info", msg: "paid", ...fields })}\n`;
const append = (node, fields, file = "app.log") => appendFileSync(join(cluster.logs(node), file), line(fields));

beforeAll(async () => {
  for (const node of NODES) {
    for (const file of ["app.log", "db.log"])
      for (let n = 0; n < 20; n += 1) append(node, { msg: `${node} ${file} ${n}` }, file);
    await cluster.start(node);
  }
  await cluster.converge();
});
afterAll(() => cluster.close());

async function metric(node: string, name: string): Promise<number> {
  const text = await (await fetch(`http://${cluster.node(node).http}/metrics`)).text();
  return text
    .split("\n")
    .reduce((sum, row) => sum + (row.startsWith(`logmr_${name}`) ? Number(row.split(" ").at(-1)) : 0), 0);
}

/** Any write to LMDB changes one of these times. */
const storedFiles = (node: string) =>
  ["store.lmdb", "vertices.lmdb"].map((name) => statSync(join(cluster.directory, node, name)).mtimeMs);

const costs = () =>
  Promise.all(
    NODES.map(async (node) => ({
      requests: await metric(node, "small_requests_served_total"),
      scans: await metric(node, 'work_duration_seconds_count{kind="scan"}'),
      others: (await metric(node, "pulls_served_total")) + (await metric(node, 'jobs{state="COMPLETED"')),
    })),
  );

const search = (...words: string[]) => cluster.run("a", ["search", ...words, "--since", "15m", "--lines", "50"]);

const smallClient = () =>
  openClient({ inputs: ["web:"], node: cluster.node("a").grpc, allowIncomplete: true, dropsHolders: true });
const jobIds = async (node = "a") =>
  JSON.parse((await cluster.run(node, ["jobs", "--output", "json"])).stdout).map(({ id }) => id);

test("a search is one request and one scan per holder, and stores nothing", async () => {
  await search("warm-up");
  // The nodes store their member list a moment after it has changed.
  await eventually(async () => {
    const [before, stored] = [await costs(), NODES.map(storedFiles)];
    const id = `order-${Date.now()}`;
    for (const node of NODES) append(node, { msg: id });
    expect((await search(id)).stdout.split(id)).toHaveLength(1 + NODES.length);
    expect(await costs()).toEqual(
      before.map(({ requests, scans }, index) => ({
        requests: requests + (index === 0 ? 0 : 1),
        scans: scans + 1,
        others: 0,
      })),
    );
    return { ...(JSON.stringify(NODES.map(storedFiles)) === JSON.stringify(stored) && { found: true }), seen: stored };
  });
});

test("a search finds a field of a new file, although the node had guessed the fields without it", async () => {
  await search("level:info");
  writeFileSync(
    join(cluster.logs("c"), "new.log"),
    `time=${new Date().toISOString()} level=warn tenant=acme msg=new\n`,
  );
  const { stdout, stderr } = await search("tenant:acme");
  expect(stdout).toContain("tenant=acme");
  expect(stderr).not.toContain("not a field");
});

test("rows without ORDER BY are in the order of a job, also when the holders have scanned a guess", async () => {
  const sql = "SELECT _node, _file, _offset FROM logs";
  const client = await smallClient();
  const rows = () => client.query({ sql }, async ({ table }) => Array.from(table.rows, (row) => row.map(String)));
  const ofJob = (await cluster.rows("a", sql, ["web:"])).map((row) => Object.values(row).map(String));
  expect([await rows(), await rows()]).toEqual([ofJob, ofJob]);
});

test("a query that is too large continues as a job over the same snapshot", async () => {
  const lines = Array.from({ length: 30_000 }, (_, n) => line({ msg: `${n}`.padEnd(200, "x") }));
  writeFileSync(join(cluster.logs("b"), "large.log"), lines.join(""));
  const before = await jobIds();
  await (await smallClient()).snapshot("test", async ({ query }) => {
    const count = async () => Number((await query({ sql: "SELECT count(*) FROM logs" })).table.rows[0]?.[0]);
    const first = await count();
    expect(await jobIds()).toEqual(before);
    for (const node of NODES) for (const file of ["app.log", "large.log"]) append(node, {}, file);
    expect((await query({ sql: "SELECT _raw FROM logs" })).table.rows).toHaveLength(first);
    expect(await jobIds()).toHaveLength(before.length + 1);
    expect(await count()).toBe(first);
  });
});

test("a query that waits for a frozen holder is listed on another node, and can be followed and canceled there", async () => {
  const before = await jobIds("b");
  cluster.node("c").process.kill("SIGSTOP");
  try {
    const searching = search("paid");
    const { id } = await eventually(async () => {
      const seen = JSON.parse((await cluster.run("b", ["jobs", "--output", "json"])).stdout);
      return { found: seen.find(({ id, state }) => state === "RUNNING" && !before.includes(id)), seen };
    });
    const following = ["a", "b"].map((node) => cluster.run(node, ["status", id, "--follow"]));
    expect((await cluster.run("b", ["cancel", id])).code).toBe(0);
    expect((await searching).stderr).toContain("CANCELLED");
    for (const { code, stdout, stderr } of await Promise.all(following))
      expect([code, JSON.parse(stdout.trimEnd().split("\n").at(-1)).state], stderr).toEqual([0, "CANCELLED"]);
  } finally {
    cluster.node("c").process.kill("SIGCONT");
  }
  await cluster.converge();
});

test("a snapshot outlives the node that planned it", async () => {
  await (await smallClient()).snapshot("test", async ({ query }) => {
    const counts = () => query({ sql: "SELECT _node, count(*) FROM logs GROUP BY 1 ORDER BY 1" });
    const first = await counts();
    for (const node of NODES) append(node, {});
    await cluster.kill("a");
    const { table, status } = await counts();
    expect([table.rows, status.absentHolders]).toEqual([first.table.rows.slice(1), ["a"]]);
  });
});
