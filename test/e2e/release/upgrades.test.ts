/** The procedures of docs/upgrades.md, on one cluster, with two builds that differ in `nfc_normalize`. */

import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { packageVersion } from "../../../src/base/package-root.js";
import { buildNextRelease, NEXT_VERSION } from "../../support/next-release.js";
import { type Finished, type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { reservedAddresses } from "../../support/ports.js";
import { nodeFile } from "../../support/spawn-node.js";

const LINE = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET /a HTTP/1.1" 200 7 "-" "agent"\n';
const LINES = { one: 100, two: 20 } as const;
const COUNT = "SELECT count(*) AS lines FROM 'web:*.log'";
const normalized = (source: string): string =>
  `SELECT nfc_normalize(url) AS url, count(*) AS lines FROM '${source}:*.log' GROUP BY 1`;
type Name = keyof typeof LINES;

const processes = new Processes();
const nodes = new Map<Name, NodeProcess>();
const current = nodeFile();
let next: string;

const pathOf = (name: string): string => join(processes.directory, name);
const nodeNamed = (name: Name): NodeProcess => nodes.get(name) ?? expect.fail(`${name} is not running`);
const at = (name: Name, ...args: string[]): Promise<Finished> => runClient([...args, "--node", nodeNamed(name).grpc]);

async function rowsAt(name: Name, ...args: string[]): Promise<unknown> {
  const { code, stdout, stderr } = await at(name, ...args, "--output", "json");
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout);
}

/** Starts a node, at its previous addresses if it has any, and waits until both nodes list it as alive. */
async function start(name: Name, program: string): Promise<void> {
  const { listen, grpc, http } = nodes.get(name) ?? (await reservedAddresses());
  const node = await processes.command(process.execPath, [
    ...[program, "--listen", listen, "--grpc", grpc, "--http", http, "--name", name, "--threads", "1"],
    ...[
      "--data-dir",
      pathOf(name),
      "--logs",
      `web=${pathOf(`${name}-logs`)}`,
      "--shared-logs",
      `all=${pathOf("one-logs")}`,
    ],
    ...(name === "one" ? [] : ["--join", nodeNamed("one").listen]),
  ]);
  nodes.set(name, node);
  for (const observer of nodes.keys()) {
    await eventually(async () => {
      const seen = (await rowsAt(observer, "members")) as readonly { state: string }[];
      return seen.filter(({ state }) => state === "alive").length === nodes.size ? { found: true, seen } : { seen };
    });
  }
}

async function stop(name: Name): Promise<void> {
  nodeNamed(name).process.kill("SIGTERM");
  expect(await nodeNamed(name).ended).toBe(0);
}

/** Restarts a node while a client queries the other one, and expects only complete results. */
async function restartUnderLoad(name: Name, program: string): Promise<void> {
  let isRestarting = true;
  const queries = async (): Promise<void> => {
    while (isRestarting) expect(await rowsAt(name === "one" ? "two" : "one", "query", COUNT)).toEqual([{ lines: 120 }]);
  };
  const restart = async (): Promise<void> => {
    await stop(name);
    await start(name, program).finally(() => {
      isRestarting = false;
    });
  };
  await Promise.all([queries(), restart()]);
}

beforeAll(async () => {
  next = buildNextRelease(pathOf("next"));
  for (const name of ["one", "two"] as const) {
    mkdirSync(pathOf(`${name}-logs`));
    writeFileSync(join(pathOf(`${name}-logs`), "access.log"), LINE.repeat(LINES[name]));
    await start(name, current);
  }
  expect(await rowsAt("one", "query", normalized("web"))).toEqual([{ url: "/a", lines: 120 }]);
});
afterAll(() => processes.close());

test("a canary is visible, and only queries on which the versions differ are refused", async () => {
  await restartUnderLoad("two", next);
  expect(await rowsAt("one", "members")).toMatchObject([{ version: packageVersion() }, { version: NEXT_VERSION }]);
  expect((await at("one", "members", "--output", "text")).stdout).toMatch(/^two +99\.0\.0 +alive$/m);
  for (const [name, other] of [
    ["one", "two"],
    ["two", "one"],
  ] as const) {
    expect(await rowsAt(name, "query", COUNT)).toEqual([{ lines: 120 }]);
    const stderr = expect.stringMatching(new RegExp(`${other} \\(.*revision of function nfc_normalize`));
    expect(await at(name, "query", normalized("web"))).toEqual({ code: 5, stdout: "", stderr });
  }
  expect(await rowsAt("one", "query", normalized("all"))).toEqual([{ url: "/a", lines: 100 }]);
  expect(await rowsAt("two", "query", normalized("all"))).toEqual([{ url: "/a!", lines: 100 }]);
});

test("a rolling upgrade does not reuse results that the old function cached", async () => {
  await restartUnderLoad("one", next);
  expect(await rowsAt("one", "query", normalized("web"))).toEqual([{ url: "/a!", lines: 120 }]);
});

test("a rollback keeps the jobs of the newer version", async () => {
  const job = (await at("one", "submit", normalized("web"))).stdout.trim();
  await rowsAt("one", "result", job);
  for (const name of ["two", "one"] as const) await restartUnderLoad(name, current);
  expect(await rowsAt("one", "query", normalized("web"))).toEqual([{ url: "/a", lines: 120 }]);
  expect(await rowsAt("two", "result", job)).toEqual([{ url: "/a!", lines: 120 }]);
});

test("a node that is restored from an older backup is the same member, and finds later jobs", async () => {
  const { id } = nodeNamed("two");
  await stop("two");
  cpSync(pathOf("two"), pathOf("backup"), { recursive: true, filter: (path) => !/vertices|\.sock$/.test(path) });
  await start("two", current);
  const job = (await at("two", "submit", COUNT)).stdout.trim();
  await stop("two");
  rmSync(pathOf("two"), { recursive: true });
  cpSync(pathOf("backup"), pathOf("two"), { recursive: true });
  await start("two", current);
  expect(nodeNamed("two").id).toBe(id);
  expect(await rowsAt("two", "result", job)).toEqual([{ lines: 120 }]);
});
