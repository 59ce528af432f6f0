/** The backup and the restore of docs/upgrades.md. */

import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Finished, type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { reservedAddresses } from "../../support/ports.js";
import { nodeFile } from "../../support/spawn-node.js";

const LINE = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET /a HTTP/1.1" 200 7 "-" "agent"\n';
const LINES = { one: 100, two: 20 } as const;
const COUNT = "SELECT count(*) AS lines FROM 'web:*.log'";
type Name = keyof typeof LINES;

const processes = new Processes();
const nodes = new Map<Name, NodeProcess>();

const pathOf = (name: string): string => join(processes.directory, name);
const nodeNamed = (name: Name): NodeProcess => nodes.get(name) ?? expect.fail(`${name} is not running`);
const at = (name: Name, ...args: string[]): Promise<Finished> => runClient([...args, "--node", nodeNamed(name).grpc]);

async function rowsAt(name: Name, ...args: string[]): Promise<unknown> {
  const { code, stdout, stderr } = await at(name, ...args, "--output", "json");
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout);
}

/** Starts a node, at its previous addresses if it has any, and waits until both nodes list it as alive. */
async function start(name: Name): Promise<void> {
  const { listen, grpc, http } = nodes.get(name) ?? (await reservedAddresses());
  const node = await processes.command(process.execPath, [
    ...[nodeFile(), "--listen", listen, "--grpc", grpc, "--http", http, "--name", name, "--threads", "1"],
    ...["--data-dir", pathOf(name), "--logs", `web=${pathOf(`${name}-logs`)}`],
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

beforeAll(async () => {
  for (const name of ["one", "two"] as const) {
    mkdirSync(pathOf(`${name}-logs`));
    writeFileSync(join(pathOf(`${name}-logs`), "access.log"), LINE.repeat(LINES[name]));
    await start(name);
  }
});
afterAll(() => processes.close());

test("a node that is restored from an older backup is the same member, and finds later jobs", async () => {
  const { id } = nodeNamed("two");
  await stop("two");
  cpSync(pathOf("two"), pathOf("backup"), { recursive: true, filter: (path) => !/vertices|\.sock$/.test(path) });
  await start("two");
  const job = (await at("two", "submit", COUNT)).stdout.trim();
  await stop("two");
  rmSync(pathOf("two"), { recursive: true });
  cpSync(pathOf("backup"), pathOf("two"), { recursive: true });
  await start("two");
  expect(nodeNamed("two").id).toBe(id);
  expect(await rowsAt("two", "result", job)).toEqual([{ lines: 120 }]);
});
