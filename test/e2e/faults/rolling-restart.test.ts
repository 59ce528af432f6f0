import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startConsole } from "../../support/console-process.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { reservedAddresses } from "../../support/ports.js";

const NAMES = ["one", "two", "three"] as const;
const LINES = [1000, 200, 30];
const ALL_LINES = 1230;
const LINE = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" 200 7 "-" "agent"\n';
const COUNT = "SELECT count(*) AS lines FROM 'web:*.log'";

const processes = new Processes();
const nodes: NodeProcess[] = [];
afterAll(() => processes.close());

/** A node with private logs, fixed addresses and a persistent data directory. */
const start = (index: number, { listen, grpc, http }: Pick<NodeProcess, "listen" | "grpc" | "http">) => {
  const name = NAMES[index] ?? "";
  const seed = nodes.find((_, other) => other !== index)?.listen;
  return processes.nodeWith([
    ...["--listen", listen, "--grpc", grpc, "--http", http, "--name", name, "--threads", "1"],
    ...["--data-dir", join(processes.directory, name), "--logs", `web=${join(processes.directory, `logs-${name}`)}`],
    ...(seed === undefined ? [] : ["--join", seed]),
  ]);
};

/** Queries a node, falling back to the others if it is down. */
function runQuery(index: number, ...flags: string[]) {
  const addresses = [...nodes.slice(index), ...nodes.slice(0, index)].flatMap(({ grpc }) => ["--node", grpc]);
  return runClient(["query", COUNT, ...addresses, "--output", "json", ...flags]);
}

beforeAll(async () => {
  for (const [index, name] of NAMES.entries()) {
    mkdirSync(join(processes.directory, `logs-${name}`));
    writeFileSync(join(processes.directory, `logs-${name}`, "access.log"), LINE.repeat(LINES[index] ?? 0));
    nodes.push(await start(index, await reservedAddresses()));
  }
  for (const index of NAMES.keys()) {
    await eventually(async () => {
      const seen = (await runQuery(index)).stdout;
      return seen.includes(`${ALL_LINES}`) ? { found: true, seen } : { seen };
    });
  }
});

test("Every result includes all nodes during a rolling restart", async () => {
  let isRestarting = true;
  const results: string[] = [];
  const loop = async (): Promise<void> => {
    for (let turn = 0; isRestarting || turn < 3; turn += 1) {
      const { code, stdout, stderr } = await runQuery(turn % 3);
      results.push(code === 0 ? stdout.replaceAll(/\s/g, "") : `refused: ${stderr}`);
    }
  };
  const queryLoop = loop();
  for (const [index, node] of [...nodes.entries()]) {
    node.process.kill("SIGTERM");
    expect(await node.ended).toBe(0);
    nodes[index] = await start(index, node);
  }
  isRestarting = false;
  await queryLoop;
  const given = results.filter((result) => !result.startsWith("refused"));
  expect(new Set(given)).toEqual(new Set([`[{"lines":${ALL_LINES}}]`]));
  expect(given.length).toBeGreaterThan(results.length / 2);
});

test("A query waits for a restarting node with a note, and an incomplete result is returned immediately", async () => {
  const [, two] = nodes;
  if (two === undefined) throw new Error("expected three nodes");
  two.process.kill("SIGTERM");
  await two.ended;
  const waiting = runQuery(0);
  const incomplete = await runQuery(0, "--allow-incomplete");
  expect(incomplete.code).toBe(4);
  expect(JSON.parse(incomplete.stdout)).toEqual([{ lines: ALL_LINES - 200 }]);
  nodes[1] = await start(1, two);
  const { code, stdout, stderr } = await waiting;
  expect([code, JSON.parse(stdout)]).toEqual([0, [{ lines: ALL_LINES }]]);
  expect(stderr).toMatch(/^waiting for two to restart: \d+ s of at most 60 s\n$/);
});

test("A query through the HTTP API waits for a restarting node, unless it allows an incomplete result", async () => {
  const [one, two] = nodes;
  const ui = await startConsole(processes, ["--node", one.grpc]);
  two.process.kill("SIGTERM");
  await two.ended;
  const waiting = ui.call("query", { sql: COUNT });
  const incomplete = await ui.call("query", { sql: COUNT, allowIncomplete: true });
  expect(await incomplete.json()).toEqual([{ lines: ALL_LINES - 200 }]);
  nodes[1] = await start(1, two);
  expect(await (await waiting).json()).toEqual([{ lines: ALL_LINES }]);
});
