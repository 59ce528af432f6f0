/**
 * For values that do not fit the type inferred from a file's sample, a cluster gives the same result as a local query.
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { NodeClient } from "../../../src/client/remote/node-client.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES } from "../../../src/job/request.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

/** Larger than the sample that is read during planning. */
const FILLER = `{"filler":"${"x".repeat(150_000)}"}\n`;

/** Several spans of lines, where only the last ones have a different type. */
function textOf(lines: number, seed: number): string {
  const early = Array.from({ length: lines }, (_, n) => `{"n":${n},"took":${(n * seed) % 97},"host":"h${n % 5}"}\n`);
  return `${early.join("")}${FILLER}{"n":${lines},"took":2.5,"host":"h1"}\n{"n":${lines + 1},"took":"n/a","host":"h2"}\n`;
}

const QUERIES = [
  "SELECT sum(took), max(took), count(took)",
  "SELECT host, sum(took) AS total, count(DISTINCT took) AS kinds WHERE took < 90 GROUP BY host ORDER BY host",
  "SELECT n, took WHERE took > 2 AND took < 3 ORDER BY n",
  "SELECT n, took WHERE n > 39990 LIMIT 9",
  "SELECT n, took LIMIT 3",
];

/** Runs the query over a cluster source or over the local files. */
const over = (sql: string, from: string): string => sql.replace(/( WHERE| GROUP| ORDER| LIMIT|$)/, ` FROM '${from}'$1`);

/** With LIMIT, the counts in a note depend on how far the scan got before it stopped. */
const withoutCounts = (notes: string): string => notes.replace(/\d+ values/g, "N values");

async function clusterOf(size: number, logs: string): Promise<readonly NodeProcess[]> {
  const flags = ["--shared-logs", `app=${logs}`, "--threads", "1"];
  const first = await processes.node(flags);
  const others = Array.from({ length: size - 1 }, () => processes.node([...flags, "--join", first.listen]));
  return [first, ...(await Promise.all(others))];
}

describe.each([1, 3])("on %i nodes", (size) => {
  test("integers that turn into fractions give the local result, cold and warm, through every node", async () => {
    const logs = join(processes.directory, `logs-${size}`);
    mkdirSync(logs);
    for (const file of [1, 2]) writeFileSync(join(logs, `${file}.jsonl`), textOf(40_000, file));
    const nodes = await clusterOf(size, logs);
    for (const sql of QUERIES) {
      const local = await runClient(["query", over(sql, `${logs}/*`), "--output", "json"]);
      expect(local.stdout).toMatch(/^\[\n\{/);
      for (const { grpc } of nodes) {
        const result = await runClient(["query", over(sql, "app:*"), "--output", "json", "--node", grpc]);
        expect(result, sql).toMatchObject({ code: 0, stdout: local.stdout });
        expect(withoutCounts(result.stderr), sql).toBe(withoutCounts(local.stderr));
      }
    }
  });
});

test("a node failure while the job restarts does not change the result", async () => {
  const logs = join(processes.directory, "logs-killed");
  mkdirSync(logs);
  for (const file of [1, 2, 3]) writeFileSync(join(logs, `${file}.jsonl`), textOf(60_000, file));
  const nodes = await clusterOf(3, logs);
  const clients = nodes.map(({ grpc }) => new NodeClient(grpc));
  const [requested, other] = clients;
  if (requested === undefined || other === undefined) throw new Error("expected three nodes");
  await eventually(async () => {
    const seen = (await requested.members()).filter(({ state }) => state === "alive").length;
    return seen === nodes.length ? { found: seen, seen } : { seen };
  });
  const sql = "SELECT host, sum(took) AS total, max(n) AS last GROUP BY host ORDER BY host";
  const { table: right } = await runLocalQuery({ sql: over(sql, `${logs}/*`), files: [] });

  const limits = { deadlineMs: DEFAULT_DEADLINE_MS, maxResultBytes: DEFAULT_MAX_RESULT_BYTES };
  const request = { sql: over(sql, "app:*"), allowIncomplete: false, durability: 2, ...limits };
  const { jobId } = await requested.submit("killed", request);
  const planned = await requested.status(jobId);
  const again = await eventually(async () => {
    const seen = await other.status(jobId);
    return seen.manifestDigest === planned.manifestDigest ? { seen } : { found: seen, seen };
  });
  const victim = nodes.findIndex(({ id }) => id === again.root);
  nodes[victim]?.process.kill("SIGKILL");
  for (const [index, client] of clients.entries()) {
    if (index === victim) continue;
    const { table, status } = await client.result(jobId);
    expect(status).toMatchObject({ id: jobId, state: "COMPLETED", coverage: 1, missing: [], unfitting: [] });
    expect(table.rows).toEqual(right.rows);
  }
  for (const client of clients) client.close();
});

test("declared types are kept, and the result names the columns whose values did not fit", async () => {
  const logs = join(processes.directory, "given");
  mkdirSync(logs);
  writeFileSync(join(logs, "app.jsonl"), `{"took":1,"size":1}\n${FILLER}{"took":2.5,"size":2}\n`);
  const [node] = await clusterOf(1, logs);
  const runQuery = (...words: readonly string[]) => runClient([...words, "--node", node?.grpc ?? ""]);
  const noted = "1 value of took does not fit its type and is NULL";
  const format = ["--format", 'json:[["took","i64"],["size","i64"]]'];
  const sql = "SELECT sum(took) AS took, sum(size) AS size FROM 'app:*'";

  const result = await runQuery("query", sql, ...format);
  expect(result.stdout).toBe('{"took":1,"size":3}\n');
  expect(result.stderr).toContain(noted);
  expect((await runQuery("query", "SELECT sum(size) FROM 'app:*'", ...format)).stderr).toBe("");
  expect((await runQuery("query", sql, "--quiet", ...format)).stderr).toBe("");

  const id = (await runQuery("submit", sql, ...format)).stdout.trim();
  expect((await runQuery("result", id)).stderr).toContain(noted);
  const status = await runQuery("status", id, "--output", "json");
  expect(status.stderr).toContain(noted);
  expect(JSON.parse(status.stdout)).toMatchObject({ state: "COMPLETED", unfitting: ["took"] });
});
