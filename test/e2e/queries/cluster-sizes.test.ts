import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { NodeClient, NodeClientError } from "../../../src/client/remote/node-client.js";
import { encodeResult } from "../../../src/cluster/job/result-codec.js";
import { tokenize } from "../../../src/engine/sql/parsing/tokens.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, type JobRequest } from "../../../src/job/request.js";
import { NO_COUNTERS, type ResultTable } from "../../../src/job/result.js";
import { caseFiles } from "../../query-cases/read-cases.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../support/logs/generator/log-generator.js";
import { type NodeProcess, Processes } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

/** Two spans, a few lines, and one span, with the shop's lines in the middle. */
const FILE_BYTES = [1_300_000, 0, 500_000] as const;
const AT_ONCE = 4;

/** `npm run test:full` runs every query on every cluster size, which takes minutes. Otherwise each runs on one size. */
const isWhole = process.env.LOGMR_SUITE === "full";
const TIMEOUT_MS = isWhole ? 1_200_000 : 300_000;

/**
 * The query cases, except those that depend on the node, the file or the current time. Ties are broken by file name,
 * which differs here, so `min_by` and `string_agg` are excluded too.
 */
const QUERIES = caseFiles()
  .filter(({ input }) => input.endsWith("shop.log"))
  .flatMap(({ cases }) => cases)
  .filter(
    ({ sql, expected }) => !expected.startsWith("error ") && !/_node|_file|\bnow\(|\bmin_by\(|\bstring_agg\(/.test(sql),
  )
  .map(({ sql }) => sql)
  // A node refuses a query that reads no log.
  .filter((sql) => !/\bFROM\s*\(VALUES/i.test(sql) || /\blogs\b/.test(sql));

const processes = new Processes();
const logs = join(processes.directory, "logs");
const names = FILE_BYTES.map((_, index) => `${index}.log`);

beforeAll(async () => {
  mkdirSync(logs);
  const shop = readFileSync(caseFiles().find(({ input }) => input.endsWith("shop.log"))?.input ?? "");
  for (const [index, bytes] of FILE_BYTES.entries()) {
    const options = { ...DEFAULT_LOG_OPTIONS, seed: index + 1, length: { bytes } };
    const text = bytes === 0 ? [shop] : [...generateLog(options)].map((block) => Buffer.from(block));
    writeFileSync(join(logs, names[index] ?? ""), Buffer.concat(text));
  }
});
afterAll(() => processes.close());

/** Formats a table without its counters, which vary when a LIMIT stops a scan. */
const textOf = (table: ResultTable): string =>
  Buffer.from(encodeResult({ ...table, counters: NO_COUNTERS })).toString();

/** Sets the query's FROM clause to the files, inserting it before the first top-level clause if necessary. */
function fromFiles(sql: string, files: string): string {
  if (/\b(FROM|JOIN)\s+(logs|unparsed\()/i.test(sql)) {
    return sql
      .replace(/\b(FROM|JOIN)\s+logs/gi, `$1 '${files}'`)
      .replace(/\bunparsed\((logs)?\)/i, `unparsed('${files}')`);
  }
  let depth = 0;
  for (const { kind, text, start } of tokenize(sql)) {
    if (text === "(" && kind === "symbol") depth += 1;
    if (text === ")" && kind === "symbol") depth -= 1;
    const isClause =
      kind === "end" || (kind === "word" && /^(WHERE|GROUP|HAVING|QUALIFY|ORDER|LIMIT|OFFSET)$/i.test(text));
    if (depth === 0 && isClause) return `${sql.slice(0, start)} FROM '${files}' ${sql.slice(start)}`;
  }
  return sql;
}

/** Half of the queries run in local time, with days of 23 and 25 hours. */
const zoneOf = (sql: string): Pick<JobRequest, "timeZone"> =>
  sql.length % 2 === 0 ? { timeZone: "Europe/Berlin" } : {};

async function localResults(directory: string, queries: readonly string[]): Promise<readonly string[]> {
  const results: string[] = [];
  for (const sql of queries) {
    const question = { sql: fromFiles(sql, `${directory}/*.log`), files: [], format: "combined", ...zoneOf(sql) };
    const { table } = await runLocalQuery(question);
    results.push(textOf(table));
  }
  return results;
}

/** A disk shared by many nodes may be too slow to acknowledge in time. Retrying with the same key is idempotent. */
const submitted = (client: NodeClient, key: string, request: JobRequest): Promise<string> =>
  eventually(async () => {
    try {
      return { found: (await client.submit(key, request)).jobId, seen: "" };
    } catch (error) {
      if (error instanceof NodeClientError && error.code === "unavailable") return { seen: error.message };
      throw error;
    }
  }, TIMEOUT_MS);

/** Queries all nodes in turn, several queries at a time. */
async function clusterAnswers(
  nodes: readonly NodeProcess[],
  files: string,
  queries: readonly string[],
): Promise<readonly string[]> {
  const clients = nodes.map(({ grpc }) => new NodeClient(grpc));
  const results: string[] = [];
  const runQuery = async (index: number): Promise<void> => {
    const client = clients[index % clients.length];
    const sql = queries[index];
    if (client === undefined || sql === undefined) return;
    const limits = { deadlineMs: DEFAULT_DEADLINE_MS, maxResultBytes: DEFAULT_MAX_RESULT_BYTES };
    const request = {
      ...{ sql: fromFiles(sql, files), format: "combined", allowIncomplete: false },
      ...limits,
      ...zoneOf(sql),
    };
    const jobId = await submitted(client, `${files} ${nodes.length} ${index}`, request);
    results[index] = textOf((await client.result(jobId)).table);
    await runQuery(index + AT_ONCE);
  };
  try {
    await Promise.all(Array.from({ length: AT_ONCE }, (_, first) => runQuery(first)));
  } finally {
    for (const client of clients) client.close();
  }
  return results;
}

async function startCluster(
  size: number,
  flagsOf: (index: number) => readonly string[],
): Promise<readonly NodeProcess[]> {
  const first = await processes.node(flagsOf(0));
  const joining = Array.from({ length: size - 1 }, (_, index) =>
    processes.node([...flagsOf(index + 1), "--join", first.listen]),
  );
  const nodes = [first, ...(await Promise.all(joining))];
  for (const { grpc } of nodes) {
    const client = new NodeClient(grpc);
    await eventually(async () => {
      const seen = (await client.members()).map(({ state }) => state);
      return seen.filter((state) => state === "alive").length === size ? { found: true, seen } : { seen };
    });
    client.close();
  }
  return nodes;
}

/** A self-join on a column with few values compares almost all pairs of lines, so only the full suite runs it. */
const QUADRATIC = /ON a\.method = b\.method/;

/** Clusters of these sizes use tiny hash buckets, so that the suite also covers merging by bucket. */
const IN_PARTS: readonly number[] = [3, 9];

/** Gives each node some of the files as a private source, in addition to the shared source. */
async function startNodes(size: number): Promise<readonly NodeProcess[]> {
  const directoryOf = (index: number): string => join(processes.directory, `own-${size}-${index}`);
  for (let index = 0; index < size; index += 1) mkdirSync(directoryOf(index));
  for (const [index, name] of names.entries()) copyFileSync(join(logs, name), join(directoryOf(index % size), name));
  return await startCluster(size, (index) => [
    ...["--shared-logs", `web=${logs}`, "--logs", `app=${directoryOf(index)}`, "--threads", "1"],
    ...(IN_PARTS.includes(size) ? ["--part-size", "16KiB"] : []),
  ]);
}

/** The private files in one directory, in the cluster's order: by node, then by path. */
function gatherOwn(nodes: readonly NodeProcess[]): string {
  const ranks = nodes.map(({ id }) => id).sort();
  const directory = join(processes.directory, `alike-${nodes.length}`);
  mkdirSync(directory);
  for (const [index, name] of names.entries()) {
    const rank = ranks.indexOf(nodes[index % nodes.length]?.id ?? "");
    copyFileSync(join(logs, name), join(directory, `${rank}-${name}`));
  }
  return directory;
}

describe("The query suite gives byte-identical results to local queries", () => {
  const sizes = [1, 2, 3, 5, 9];

  test("and is large even after the exclusions", () => {
    expect(QUERIES.length).toBeGreaterThan(75);
  });

  test.each(sizes)(
    "on %i nodes, with a shared source and with private files",
    async (size) => {
      const part = sizes.indexOf(size);
      const queries = isWhole
        ? QUERIES
        : QUERIES.filter((sql, index) => index % sizes.length === part && !QUADRATIC.test(sql));
      const nodes = await startNodes(size);
      expect(await clusterAnswers(nodes, "web:*.log", queries)).toEqual(await localResults(logs, queries));
      const own = gatherOwn(nodes);
      expect(await clusterAnswers(nodes, "app:*.log", queries)).toEqual(await localResults(own, queries));
      for (const node of nodes) node.process.kill("SIGKILL");
      await Promise.all(nodes.map(({ ended }) => ended));
    },
    TIMEOUT_MS,
  );
});
