/** `logmr report --node` over two machines gives the same report as over the same logs on one. */

import { randomUUID } from "node:crypto";
import { appendFileSync, mkdirSync, readFileSync, renameSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { JobId } from "../../../src/base/ids.js";
import { NodeClient, type ResultOfJob } from "../../../src/client/remote/node-client.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, type JobRequest } from "../../../src/job/request.js";
import type { Cube } from "../../../src/report/cube/cube.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../support/logs/generator/log-generator.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
const log = join(processes.directory, "access.log");
let node: string;
let second: NodeProcess;

beforeAll(async () => {
  const text = Buffer.concat([...generateLog({ ...DEFAULT_LOG_OPTIONS, length: { lines: 2000 } })]).toString("latin1");
  const half = text.indexOf("\n", text.length / 2) + 1;
  writeFileSync(log, text, "latin1");
  const folders = [text.slice(0, half), text.slice(half)].map((part, index) => {
    const folder = join(processes.directory, `logs-${index}`);
    mkdirSync(folder);
    writeFileSync(join(folder, "access.log"), part, "latin1");
    // Old enough for the last line to count as complete.
    utimesSync(join(folder, "access.log"), new Date(2026, 0), new Date(2026, 0));
    const messages = `[main] INFO  com.example.Pay - web-${index + 1} started\n2026-03-02 10:15:31,000 [main] ERROR com.example.Pay - payment ${index} failed\n`;
    writeFileSync(join(folder, "shop.log"), `2026-03-02 10:15:30,000 ${messages}`);
    utimesSync(join(folder, "shop.log"), new Date(2026, 0), new Date(2026, 0));
    return folder;
  });
  const first = await processes.node(["--name", "web-1", "--logs", `web=${folders[0]}`]);
  second = await processes.node(["--name", "web-2", "--logs", `web=${folders[1]}`, "--join", first.listen]);
  node = first.grpc;
  await eventually(async () => {
    const { stdout } = await runClient(["sources", "--node", node, "--output", "json"]);
    const seen = (JSON.parse(stdout || "[]") as unknown[]).length;
    return seen === 4 ? { found: true, seen } : { seen };
  });
});

afterAll(() => processes.close());

test("the report over two nodes equals the local report over the same logs", async () => {
  const together = await runClient(["report", log, "--output", "json"]);
  const { code, stdout } = await runClient(["report", "--node", node, "web:access*", "--output", "json"]);
  expect(code).toBe(0);
  const [whole, found] = [together.stdout, stdout].map((text) => JSON.parse(text));
  const nodes = found.panels.find(({ id }: { id: string }) => id === "nodes");
  expect(nodes.rows.map(({ label }: { label: string }) => label).sort()).toEqual(["web-1", "web-2"]);
  expect(found.panels.filter(({ id }: { id: string }) => id !== "nodes")).toEqual(whole.panels);
  expect(found.summary).toEqual({ ...whole.summary, files: ["web:access*"] });
  expect(found.verdict).toEqual(whole.verdict);
});

/** The page's data, without the file names. */
function cubeOf(page: string): Omit<Cube, "name" | "fields" | "arguments" | "unparsedLines"> {
  const [, text = ""] = /id="cube">([^<]*)/.exec(readFileSync(page, "utf8")) ?? [];
  const {
    name,
    fields,
    arguments: _,
    from,
    unparsedLines,
    ...cube
  } = JSON.parse(inflateRawSync(Buffer.from(text, "base64")).toString());
  return cube;
}

test("the page for two nodes equals the local one, and appears as one titled job", async () => {
  const [whole, found] = ["whole.html", "cluster.html"].map((name) => join(processes.directory, name)) as [
    string,
    string,
  ];
  await runClient(["report", log, "-o", whole]);
  await runClient(["report", "--node", node, "web:access*", "-o", found]);
  const {
    tables: { node: nodes, ...tables },
    who,
    ...cube
  } = cubeOf(found);
  const { node: _, ...members } = who.members;
  expect({ ...cube, tables, who: { ...who, members } }).toEqual(cubeOf(whole));
  const sum = (hits: readonly number[] = []) => hits.reduce((all, more) => all + more, 0);
  expect(nodes?.names.toSorted()).toEqual(["web-1", "web-2"]);
  expect(sum(nodes?.hits)).toBe(sum(tables.total?.hits));
  const { stdout } = await runClient(["jobs", "--node", node, "--output", "table"]);
  const reports = stdout.split("\n").filter((line) => line.includes("report of web:access*"));
  expect(reports).toHaveLength(2);
  expect(stdout).not.toContain("SELECT");
});

test("a continued job reads the same snapshot, through any node", async () => {
  const path = join(processes.directory, "logs-0", "grown.log");
  writeFileSync(path, "one\ntwo\n");
  utimesSync(path, new Date(2026, 0), new Date(2026, 0));
  const limits = { deadlineMs: DEFAULT_DEADLINE_MS, maxResultBytes: DEFAULT_MAX_RESULT_BYTES };
  const request = { sql: "SELECT count(*) FROM 'web:grown.log*'", format: "plain", allowIncomplete: false, ...limits };
  const runQuery = async (at: string, more: Pick<JobRequest, "also" | "continues"> = {}): Promise<ResultOfJob> => {
    const client = new NodeClient(at);
    const { jobId } = await client.submit(randomUUID(), { ...request, ...more });
    return await client.result(jobId).finally(() => client.close());
  };
  const { status, table } = await runQuery(node);
  expect(table.rows).toEqual([[2n]]);
  appendFileSync(path, "three\n");
  renameSync(path, `${path}.1`);
  writeFileSync(path, "four\n");
  const also = ["SELECT max(_raw) FROM logs"];
  const continued = await runQuery(second.grpc, { also, continues: status.id });
  expect([continued.table, ...(continued.table.also ?? [])].map(({ rows }) => rows)).toEqual([[[2n]], [["two"]]]);
  expect(continued.status).toMatchObject({ state: "COMPLETED", continues: status.id });
  expect((await runQuery(second.grpc)).table.rows).toEqual([[4n]]);
  await expect(runQuery(node, { continues: "0".repeat(20) as JobId })).rejects.toThrow(/cannot continue job 0000/);
});

test("a source of message logs gets a message report", async () => {
  const { code, stdout } = await runClient(["report", "--node", node, "web:shop*", "--output", "json"]);
  expect(code).toBe(0);
  const { summary, panels } = JSON.parse(stdout);
  expect(summary).toMatchObject({ records: 4, errors: 2 });
  const [message] = panels.find(({ id }: { id: string }) => id === "error-messages").rows;
  expect(message).toMatchObject({ label: "payment <*> failed", hits: 2 });
  expect(message.example).toMatchObject({ file: "web:shop.log", before: [expect.stringContaining("started")] });
});

test("user-defined panels query the source too", async () => {
  const panels = join(processes.directory, "panels.yaml");
  writeFileSync(panels, "- title: Nodes\n  sql: SELECT _node AS node, count(*) AS requests FROM logs GROUP BY 1\n");
  const args = ["report", "--node", node, "web:access*", "--panels", panels, "--output", "json"];
  const { summary, panels: found } = JSON.parse((await runClient(args)).stdout);
  const own = found.find(({ id }: { id: string }) => id === "own-1");
  expect(own.rows.map((row: object) => Object.keys(row))).toEqual([
    ["node", "requests"],
    ["node", "requests"],
  ]);
  const requests = own.rows.reduce((sum: number, row: { requests: number }) => sum + row.requests, 0);
  expect(requests).toBe(summary.requests);
});

test("a report that allows a missing node consistently uses the others, and says so", async () => {
  second.process.kill("SIGKILL");
  const args = ["report", "--node", node, "web:access*", "--allow-incomplete", "--output", "json"];
  const { code, stdout, stderr } = await runClient(args);
  expect({ code, stderr }).toMatchObject({
    code: 4,
    stderr: expect.stringContaining("missing: web:access.log on web-2"),
  });
  const { verdict, summary, panels } = JSON.parse(stdout);
  expect(verdict.tone).not.toBe("ok");
  expect(verdict.missing).toEqual([
    { evidence: "files", text: "This report is incomplete. It lacks web:access.log on web-2." },
  ]);
  const nodes = panels.find(({ id }: { id: string }) => id === "nodes");
  expect(nodes.rows).toMatchObject([{ label: "web-1", hits: summary.requests }]);
});

test("a report does not claim that the missing node has a file that was never seen there", async () => {
  writeFileSync(join(processes.directory, "logs-0/redis.log"), "7:M 02 Mar 2026 12:00:00.000 * Ready\n");
  const args = ["report", "--node", node, "web:redis.log", "--allow-incomplete", "--output", "json"];
  expect(JSON.parse((await runClient(args)).stdout).verdict.missing).toEqual([
    {
      evidence: "files",
      text: "This report is incomplete. It lacks the logs on web-2, which may include web:redis.log.",
    },
  ]);
});
