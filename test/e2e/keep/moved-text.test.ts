/** The text of a job moves after a scan has located it. The node runs in this process, so that the test can delay the scan. */

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { ThreadPool } from "../../../src/executor/thread-pool.js";
import type { KeeperHealth } from "../../../src/generated/logmr/v1/cluster.js";
import { KeptCatalog } from "../../../src/keep/kept-catalog.js";
import { parseGeneration } from "../../../src/keep/serving/kept-version.js";
import { parseNodeConfig } from "../../../src/node/settings/config.js";
import { type RunningNode, startNode } from "../../../src/node/start-node.js";
import type { Listing } from "../../../src/ports/source-catalog.js";
import { NodeCatalog } from "../../../src/sources/catalog/node-catalog.js";
import { numberedLines } from "../../support/clusters/keep-cluster.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { runClient } from "../../support/node-process.js";

const directory = temporaryDirectory("moved-text");
const at = (name: string): string => join(directory, "logs", name);
const ignore = (): void => undefined;
let node: RunningNode;
let catalog: KeptCatalog;

beforeAll(async () => {
  mkdirSync(at(""));
  const values = {
    logs: `web=${at("")}`,
    "data-dir": join(directory, "data"),
    keep: "web=7d",
    "keep-delay": "1m",
    "keep-min-free": "0",
    threads: 1,
  };
  const configure = vi.spyOn(KeptCatalog.prototype, "configure");
  const listeners = { listen: "127.0.0.1:0", grpc: "127.0.0.1:0", http: "127.0.0.1:0" };
  node = await startNode(
    parseNodeConfig([{ label: (name) => `--${name}`, values }]),
    listeners,
    { info: ignore, warn: ignore, error: ignore },
    ignore,
  );
  catalog = configure.mock.contexts[0] as KeptCatalog;
  await stored("*");
  // One segment has all of them.
  for (const [index, name] of ["removed", "neighbor", "truncated", "overwritten", "rotated"].entries())
    writeFileSync(at(`${name}.log`), numberedLines(0, 100, Date.UTC(2026, 2, 2 + index)));
});
afterEach(() => vi.restoreAllMocks());
afterAll(async () => {
  await node.stop();
  removeDirectory(directory);
});

const stored = (glob: string): Promise<Listing> =>
  new Promise((resolve) => catalog.describe({ source: "web", glob: `@kept/${glob}`, detail: "names" }, resolve));

/** Runs `change` before the first scan reads. Returns for each scan whether it has read segments. */
async function scansOf(name: string, change: () => unknown): Promise<readonly boolean[]> {
  const { scan } = ThreadPool.prototype;
  const scans = vi.spyOn(ThreadPool.prototype, "scan").mockImplementationOnce(function (this: ThreadPool, ...given) {
    void Promise.resolve(change()).then(() => scan.apply(this, given));
    return ignore;
  });
  const { code, stdout, stderr } = await runClient([
    "query",
    "SELECT count(*) AS n, sum(n) AS sum",
    `web:${name}`,
    "--output",
    "json",
    "--node",
    node.self.grpc,
  ]);
  expect(code, stderr).toBe(0);
  expect(JSON.parse(stdout)).toEqual([{ n: 100, sum: 4_950 }]);
  return scans.mock.calls.map(([{ ranges }]) => ranges.every(({ locator }) => locator.kind === "kept"));
}

test("A scan locates its frames again if their segment is replaced", async () => {
  const { stream = "" } = parseGeneration((await stored("neighbor.log")).files[0]?.generation ?? "") ?? {};
  rmSync(at("removed.log"));
  const request = {
    source: "web",
    records: new Map([[stream, [0]]]),
    isAdaptive: true,
    removes: true,
    members: undefined,
  };
  expect(await scansOf("removed.log", () => catalog.forget(request))).toEqual([true, true]);
});

test.each([
  ["truncated", ""],
  ["overwritten", numberedLines(1_000, 1_200)],
])("A scan falls back to the segments if its file is %s", async (name, text) => {
  await stored("*");
  expect(await scansOf(`${name}.log`, () => writeFileSync(at(`${name}.log`), text))).toEqual([false, true]);
});

test("A job keeps its fallback if another query lists the file just before it is truncated", async () => {
  await stored("*");
  const { describe } = NodeCatalog.prototype;
  const overlappingQuery = (): Promise<Listing> => {
    vi.spyOn(NodeCatalog.prototype, "describe").mockImplementationOnce(function (this: NodeCatalog, request, done) {
      describe.call(this, request, (listing) => {
        writeFileSync(at("rotated.log"), "");
        done(listing);
      });
    });
    return new Promise((resolve) => catalog.describe({ source: "web", glob: "*", detail: "versions" }, resolve));
  };
  expect(await scansOf("rotated.log", overlappingQuery)).toEqual([false, true]);
});

test("Doctor reports a damaged frame once a query has failed on it, and until it is restored", async () => {
  writeFileSync(at("damaged.log"), numberedLines(0, 100, Date.UTC(2026, 3, 1)));
  await stored("*");
  rmSync(at("damaged.log"));
  const query = () => runClient(["query", "SELECT sum(n)", "web:damaged*", "--node", node.self.grpc]);
  const kept = join(directory, "data/kept");
  const names = readdirSync(kept, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".zst"));
  const path = join(kept, names.sort().at(-1) ?? "");
  const intact = readFileSync(path);
  const damagedSegments = async () =>
    ((await catalog.health("all")) as KeeperHealth[]).map((one) => one.damagedSegment);
  writeFileSync(path, Buffer.from(intact).fill(0, 20, 30));
  expect((await query()).stderr).toContain("is damaged");
  expect(await damagedSegments()).toEqual([path]);
  writeFileSync(path, intact);
  expect(await damagedSegments()).toEqual([""]);
});
