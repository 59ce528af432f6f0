import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const QUERY = "SELECT status, count(*) AS hits FROM 'app:*.log' GROUP BY status ORDER BY status";
const LINES = 1000;
const NAMES = ["one", "two", "three"] as const;

const processes = new Processes();
afterAll(() => processes.close());

/** Each node has a private file with the same name: status 200 on one, 201 on two, and 202 on three. */
async function startNode(index: number, joined: readonly string[]): Promise<NodeProcess> {
  const directory = join(processes.directory, `logs-${index}`);
  mkdirSync(directory, { recursive: true });
  const line = `10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" ${200 + index} 7 "-" "agent"\n`;
  writeFileSync(join(directory, "access.log"), line.repeat(LINES));
  const joins = joined.flatMap((address) => ["--join", address]);
  return await processes.node(["--logs", `app=${directory}`, "--name", NAMES[index] ?? "", "--threads", "1", ...joins]);
}

test("A query over a dead node's private source fails, or skips it with a note", async () => {
  const first = await startNode(0, []);
  const second = await startNode(1, [first.listen]);
  const third = await startNode(2, [first.listen]);
  const all = await eventually(async () => {
    const seen = await runClient(["query", QUERY, "--node", second.grpc, "--output", "json"]);
    const rows = JSON.parse(seen.stdout || "[]") as readonly object[];
    return rows.length === NAMES.length ? { found: rows, seen } : { seen };
  });
  expect(all).toEqual(NAMES.map((_, index) => ({ status: 200 + index, hits: LINES })));

  third.process.kill("SIGKILL");
  await third.ended;
  const refused = await runClient(["query", QUERY, "--node", second.grpc]);
  expect(refused).toMatchObject({ code: 5, stdout: "" });
  expect(refused.stderr).toMatch(/three .*app:access\.log.* is not responding.*--allow-incomplete/);

  const part = await runClient(["query", QUERY, "--node", second.grpc, "--allow-incomplete", "--output", "json"]);
  expect(part.code).toBe(4);
  expect(JSON.parse(part.stdout)).toEqual(all.slice(0, 2));
  expect(part.stderr).toMatch(/incomplete.*66\.6%.*app:access\.log on three/);

  const searches: readonly (readonly [flags: readonly string[], code: number])[] = [
    [["node:one", "-c"], 0],
    [["node:one GET", "-n", "2", "-C", "1"], 0],
    [["node:(one OR two)", "-c"], 0],
    [["node:o*", "-c"], 0],
    [["GET -node:three", "-c"], 0],
    [["node:one OR status:202", "-c"], 4],
    [["GET -node:one", "-c"], 4],
    [["node:t*", "-c"], 4],
    [["node:THREE OR node:one", "-i", "-n", "2"], 4],
  ];
  for (const [flags, code] of searches) {
    const found = await runClient(["search", ...flags, "app:", "--node", second.grpc]);
    expect([found.code, found.stderr.includes("incomplete")], flags.join(" ")).toEqual([code, code === 4]);
  }

  const submitted = await runClient(["submit", QUERY, "--node", first.grpc, "--allow-incomplete", "--id", "part"]);
  const job = submitted.stdout.trim();
  expect((await runClient(["result", job, "--node", second.grpc])).code).toBe(4);
  const status = await runClient(["status", job, "--node", second.grpc, "--output", "json"]);
  expect(JSON.parse(status.stdout)).toMatchObject({ state: "INCOMPLETE", holders: 2, absentHolders: ["three"] });
});
