/** A node's cache never returns data that was removed from a log, and survives appends. */

import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

const at = (path: string): string => join(processes.directory, path);
const lineOf = (path: string, day = 10): string =>
  `10.0.0.1 - - [${day}/Oct/2024:13:00:00 +0000] "GET ${path} HTTP/1.1" 200 7\n`;
const FILLER = lineOf("/public");
/** About 4 MB. The secret is in the first MiB, outside the sampled pages. */
const LOG = FILLER.repeat(1_000) + lineOf("/secret") + FILLER.repeat(60_000);
const MASKED = LOG.replace("/secret", "/xxxxxx");

function writeLog(path: string, text = LOG): string {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text);
  utimesSync(at(path), 1_700_000_000, 1_700_000_000);
  return at(path);
}

/** As `sed -i` does. */
function replace(path: string, text: string): void {
  writeFileSync(`${path}.new`, text);
  renameSync(`${path}.new`, path);
}

const overwrite = (path: string, text: string): void => writeFileSync(path, text, { flag: "r+" });

async function response(node: NodeProcess, sql: string): Promise<number> {
  const { code, stdout, stderr } = await runClient(["query", sql, "--node", node.grpc]);
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  return JSON.parse(stdout).n;
}

const secretsSql = (from: string): string => `SELECT count(*) AS n FROM '${from}' WHERE url = '/secret'`;
const secrets = (node: NodeProcess, from: string): Promise<number> => response(node, secretsSql(from));

async function scannedBytes(...nodes: readonly NodeProcess[]): Promise<number> {
  let total = 0;
  for (const { http } of nodes) {
    const metrics = await (await fetch(`http://${http}/metrics`)).text();
    total += Number(/^logmr_scanned_bytes_total (\d+)$/m.exec(metrics)?.[1]);
  }
  return total;
}

async function stop(node: NodeProcess): Promise<void> {
  node.process.kill("SIGKILL");
  await node.ended;
}

describe("On one node", () => {
  const start = (): Promise<NodeProcess> =>
    processes.node(["--logs", `web=${at("web")}`, "--threads", "1", "--data-dir", at("data")]);
  let node: NodeProcess;
  beforeAll(async () => {
    mkdirSync(at("web"));
    node = await start();
  });

  test.each<[string, (path: string) => void]>([
    ["replaced", (path) => replace(path, MASKED)],
    ["replaced-and-appended", (path) => replace(path, MASKED + FILLER)],
    ["overwritten", (path) => overwrite(path, MASKED)],
    ["overwritten-and-appended", (path) => overwrite(path, MASKED + FILLER)],
    ["shortened", (path) => writeFileSync(path, MASKED.slice(0, -FILLER.length))],
    ["shifted-and-appended", (path) => overwrite(path, LOG.replace("/secret", "/x") + FILLER)],
    [
      "replaced-with-its-old-time",
      (path) => {
        const { atime, mtime } = statSync(path);
        replace(path, MASKED);
        utimesSync(path, atime, mtime);
      },
    ],
  ])("a log that was %s is scanned again", async (name, change) => {
    const path = writeLog(`web/${name}.log`);
    expect(await secrets(node, `web:${name}.log`)).toBe(1);
    change(path);
    expect(await secrets(node, `web:${name}.log`)).toBe(0);
  });

  test("the zone maps of a replaced log are discarded", async () => {
    const path = writeLog("web/times.log");
    const from = (day: number): string => `SELECT count(*) AS n FROM 'web:times.log' WHERE time >= '2024-10-${day}'`;
    expect(await response(node, from(15))).toBe(0);
    replace(path, LOG.replace(lineOf("/secret"), lineOf("/secret", 20)));
    expect(await response(node, from(16))).toBe(1);
  });

  test("after a restart, an appended log keeps its cache and an overwritten one does not", async () => {
    const [grown, edited] = [writeLog("web/grown.log"), writeLog("web/edited.log")];
    expect([await secrets(node, "web:grown.log"), await secrets(node, "web:edited.log")]).toEqual([1, 1]);
    await stop(node);
    appendFileSync(grown, lineOf("/secret"));
    overwrite(edited, MASKED + FILLER);
    node = await start();
    expect(await secrets(node, "web:grown.log")).toBe(2);
    expect(await scannedBytes(node)).toBeLessThan(LOG.length / 2);
    expect(await secrets(node, "web:edited.log")).toBe(0);
  });

  test("cache clear resets the times and the columns that the node has seen, and deletes the indexes", async () => {
    const record = (time: string, key = "cart"): string => `${JSON.stringify({ time, [key]: 7, msg: "done" })}\n`;
    const [old, recent] = ["2024-10-10T13:00:00Z", new Date().toISOString().replace(/\.\d+/, "")];
    const textWith = (line: string): string => record(old).repeat(1_000) + line + record(old).repeat(20_000);
    const path = writeLog("web/app.json", textWith(record(old, "card")));
    const query = async (sql: string, ...flags: readonly string[]): Promise<string> =>
      (await runClient(["query", sql, ...flags, "--node", node.grpc])).stdout;
    const answers = async (): Promise<readonly string[]> => [
      await query("SELECT count(*) AS n FROM 'web:app.json'", "--since", "1h"),
      Object.keys(JSON.parse(await query("SELECT * FROM 'web:app.json' LIMIT 1"))).join(),
    ];
    expect(await answers()).toEqual(['{"n":0}\n', "time,cart,msg,card"]);
    overwrite(path, textWith(record(recent)) + record(old));
    const index = writeLog("data/index/left-over");
    expect(await runClient(["cache", "clear", "--results", "--node", node.grpc])).toMatchObject({ code: 0 });
    expect(await answers()).toEqual(['{"n":1}\n', "time,cart,msg"]);
    expect(existsSync(index)).toBe(false);
  });
});

describe("On two nodes with their own copies of a shared source", () => {
  const nodes: NodeProcess[] = [];
  const copiesOf = (name: string): readonly string[] => ["one", "two"].map((host) => writeLog(`${host}/${name}`));
  let one: NodeProcess;
  let two: NodeProcess;

  beforeAll(async () => {
    copiesOf("a.log");
    const flags = (name: string): readonly string[] => [
      "--name",
      name,
      "--shared-logs",
      `app=${at(name)}`,
      "--threads",
      "1",
    ];
    one = await processes.node(flags("one"));
    two = await processes.node([...flags("two"), "--join", one.listen]);
    nodes.push(one, two);
    for (const { grpc } of nodes) {
      await eventually(async () => {
        const { stdout } = await runClient(["members", "--node", grpc, "--output", "json"]);
        return { found: JSON.parse(stdout).length === 2 ? true : undefined, seen: stdout };
      });
    }
  });

  test("the cache is shared, survives an append, and is invalidated by a replacement", async () => {
    const copies = copiesOf("b.log");
    expect(await secrets(one, "app:b.log")).toBe(1);
    const before = await scannedBytes(...nodes);
    for (const path of copies) appendFileSync(path, lineOf("/secret"));
    expect(await secrets(two, "app:b.log")).toBe(2);
    expect((await scannedBytes(...nodes)) - before).toBeLessThan(LOG.length);
    for (const path of copies) replace(path, readFileSync(path, "utf8").replaceAll("/secret", "/xxxxxx"));
    expect(await secrets(one, "app:b.log")).toBe(0);
  });

  test("cache clear keeps finished jobs, and --results removes finished jobs", async () => {
    copiesOf("c.log");
    const job = (await runClient(["submit", secretsSql("app:c.log"), "--node", one.grpc])).stdout.trim();
    const result = (node: NodeProcess) => runClient(["result", job, "--node", node.grpc]);
    expect(await result(two)).toMatchObject({ code: 0, stdout: '{"n":1}\n' });
    const before = await scannedBytes(...nodes);
    expect(await runClient(["cache", "clear", "--node", two.grpc])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("Cleared the cache on 2 of 2 nodes."),
    });
    expect(await secrets(one, "app:c.log")).toBe(1);
    expect((await scannedBytes(...nodes)) - before).toBeGreaterThanOrEqual(LOG.length);
    expect(await result(one)).toMatchObject({ code: 0, stdout: '{"n":1}\n' });
    expect(await runClient(["cache", "clear", "--results", "--node", two.grpc])).toMatchObject({ code: 0 });
    for (const node of nodes) expect(await result(node)).toMatchObject({ code: 3, stdout: "" });
  });

  test("cache clear fails and names a node that is down", async () => {
    await stop(two);
    expect(await runClient(["cache", "clear", "--node", one.grpc])).toMatchObject({
      code: 5,
      stdout: expect.stringContaining("on 1 of 2 nodes"),
      stderr: expect.stringContaining(`not cleared on two (not responding at ${two.grpc})`),
    });
  });
});
