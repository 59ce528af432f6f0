import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { reservedAddresses } from "../../support/ports.js";

const MIB = 1024 * 1024;

const processes = new Processes();
const logs = join(processes.directory, "logs");
afterAll(() => processes.close());

/** A node with fixed addresses and its own data directory, so that it can be restarted. */
const flagsOf = (name: string, seed: string, { listen, grpc, http }: Pick<NodeProcess, "listen" | "grpc" | "http">) => [
  ...["--listen", listen, "--grpc", grpc, "--http", http],
  ...["--name", name, "--data-dir", join(processes.directory, name), "--join", seed],
  ...["--shared-logs", `web=${logs}`, "--threads", "1"],
];

test("After all nodes are killed, they reconnect and finish a job even though their seed stays down", async () => {
  mkdirSync(logs);
  const line = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" 200 7 "-" "agent"\n';
  writeFileSync(join(logs, "access.log"), line.repeat(5000));
  const seed = await processes.node(["--name", "seed", "--shared-logs", `web=${logs}`, "--threads", "1"]);
  const two = await processes.nodeWith(flagsOf("two", seed.listen, await reservedAddresses()));
  const three = await processes.nodeWith(flagsOf("three", seed.listen, await reservedAddresses()));
  const alive = async (grpc: string, names: readonly string[]): Promise<void> => {
    await eventually(async () => {
      const { stdout } = await runClient(["members", "--node", grpc, "--output", "json"]);
      const seen = JSON.parse(stdout || "[]") as readonly { name: string; state: string }[];
      const found = seen.filter(({ state }) => state === "alive").map(({ name }) => name);
      return names.every((name) => found.includes(name)) ? { found, seen } : { seen };
    });
  };
  await alive(two.grpc, ["seed", "two", "three"]);
  await alive(three.grpc, ["seed", "two", "three"]);
  const sql = "SELECT count(*) AS lines FROM 'web:*.log'";
  const before = await runClient(["submit", sql, "--node", two.grpc, "--id", "before", "--durability", "3"]);
  expect(before.code).toBe(0);
  // A node persists its member list within a second of a change.
  await eventually(async () => {
    const { stdout } = await runClient(["status", before.stdout.trim(), "--node", three.grpc, "--output", "json"]);
    const seen = JSON.parse(stdout || "{}") as { readonly state?: string };
    return seen.state === "COMPLETED" ? { found: true, seen } : { seen };
  });
  for (const node of [seed, two, three]) node.process.kill("SIGKILL");
  await Promise.all([seed, two, three].map((node) => node.ended));

  const again = await processes.nodeWith(flagsOf("two", seed.listen, two));
  await processes.nodeWith(flagsOf("three", seed.listen, three));
  await alive(again.grpc, ["two", "three"]);
  const old = await runClient(["result", before.stdout.trim(), "--node", again.grpc, "--output", "json"]);
  expect(JSON.parse(old.stdout)).toEqual([{ lines: 5000 }]);
  const fresh = await runClient(["query", sql, "--node", again.grpc, "--output", "json"]);
  expect(fresh).toMatchObject({ code: 0, stderr: "" });
  expect(JSON.parse(fresh.stdout)).toEqual([{ lines: 5000 }]);
});

/** The bytes that the node reports having scanned since it started. */
async function scannedBytes({ http }: NodeProcess): Promise<number> {
  const metrics = await (await fetch(`http://${http}/metrics`)).text();
  return Number(/^logmr_scanned_bytes_total (\d+)$/m.exec(metrics)?.[1]);
}

/** Kills a new node once it has scanned `bytes`, and restarts it. Returns the job's rows, and the bytes that each process has scanned. */
async function interruptJob(sql: string, directory: string, bytes: number) {
  const dataDirectory = mkdtempSync(join(processes.directory, "killed-"));
  const flags = ["--data-dir", dataDirectory, "--shared-logs", `web=${directory}`, "--threads", "1"];
  const first = await processes.node(flags);
  const { stdout } = await runClient(["submit", sql, "--node", first.grpc]);
  const before = await eventually(async () => {
    const seen = await scannedBytes(first);
    return seen >= bytes ? { found: seen, seen } : { seen };
  });
  first.process.kill("SIGKILL");
  await first.ended;

  const second = await processes.node(flags);
  const result = await runClient(["result", stdout.trim(), "--node", second.grpc, "--output", "json"]);
  return { rows: JSON.parse(result.stdout), before, after: await scannedBytes(second) };
}

test("A killed and restarted node rescans at most one span per thread", async () => {
  const directory = join(processes.directory, "long");
  mkdirSync(directory);
  const line = (n: number): string => `10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET /${n} HTTP/1.1" 200 7 "-" "a"\n`;
  const lines = Array.from({ length: 800_000 }, (_, n) => line(n));
  const size = Buffer.byteLength(lines.join(""));
  writeFileSync(join(directory, "access.log"), lines.join(""));
  // The function is evaluated per line, so that a span takes some time.
  const sql = "SELECT count(*) AS lines FROM 'web:*.log' WHERE regexp_extract(_raw, 'GET /([0-9]+)', 1) <> 'none'";
  // On a busy machine, the job can end before the node is killed. Such a run must be right too, but it has resumed nothing.
  await eventually(async () => {
    const seen = await interruptJob(sql, directory, size / 4);
    expect(seen.rows).toEqual([{ lines: lines.length }]);
    expect(seen.before + seen.after - size).toBeLessThanOrEqual(MIB);
    return { found: seen.after > 0 || undefined, seen };
  });
});
