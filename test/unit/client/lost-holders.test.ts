/** Answers that take several queries name each node that one of them lacked. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { analyzeSnapshot } from "../../../src/client/analyze-logs.js";
import type { QueryResult, Snapshot } from "../../../src/client/query-client.js";
import { countMatches } from "../../../src/client/search/histogram.js";
import { MatchQuery } from "../../../src/client/search/match-query.js";
import { newestMatches } from "../../../src/client/search/newest-matches.js";
import { withReachableLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { buildReport } from "../../../src/report/build-report.js";
import { queryArguments } from "../../../src/report/query-arguments.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("lost-holders");
afterAll(() => removeDirectory(directory));

/** Each file stands for a node. Later ones have newer lines. */
const NODES = ["a", "b", "c"];
const fileOf = (node: string): string => join(directory, `${node}.log`);
for (const [hour, node] of NODES.entries()) {
  const lines = Array.from({ length: 20 }, (_, n) =>
    JSON.stringify({ time: new Date(Date.UTC(2026, 0, 1, hour, n)), level: "error", msg: `${node} ${n}` }),
  );
  writeFileSync(fileOf(node), `${lines.join("\n")}\n${node === "c" ? "crash\n" : ""}`);
}

function without<Output>(absent: string | undefined, use: (logs: Snapshot) => Promise<Output>): Promise<Output> {
  const inputs = NODES.filter((node) => node !== absent).map(fileOf);
  return withReachableLogs({ inputs, threads: 1 }, "test", use);
}

function lacking<Result extends QueryResult>(node: string | undefined, result: Result): Result {
  if (node === undefined) return result;
  return { ...result, status: { state: "INCOMPLETE", coverage: 0.6, missing: [node], absentHolders: [node] } };
}

/** Returns logs whose query number `index` lacks the node that `absentAt` returns. */
function failingLogs(absentAt: (index: number) => string | undefined): Promise<Snapshot> {
  let index = 0;
  const query: Snapshot["query"] = (request) => {
    const absent = absentAt(index++);
    return without(absent, async (logs) => lacking(absent, await logs.query(request)));
  };
  const stream: Snapshot["stream"] = async (request, consume) => await consume(await query(request));
  return without(undefined, async (logs) => ({ ...logs, query, stream, peek: query }));
}

/** From this size, a search first probes the ends of the files. */
const LARGE = { bytes: 2 ** 21 };
const ERRORS = { search: parseSearch("error") };

test("A search names a node that returns before the matches are counted", async () => {
  const query = new MatchQuery(await failingLogs((index) => ["c"][index]), ERRORS);
  await newestMatches(query, 2);
  await countMatches(query);
  expect(query.coverage.status).toMatchObject({ state: "INCOMPLETE", absentHolders: ["c"] });
});

test("A search names a node that fails while a match without a timestamp is placed", async () => {
  const logs = await failingLogs((index) => (index > 0 ? "c" : undefined));
  const query = new MatchQuery(logs, { search: parseSearch("crash") });
  await newestMatches(query, 2);
  expect(query.coverage.status.absentHolders).toEqual(["c"]);
});

test("A search returns older matches if the node with the newest ones fails after the probe", async () => {
  const logs = await failingLogs((index) => (index > 0 ? "c" : undefined));
  const matches = await newestMatches(new MatchQuery({ ...logs, ...LARGE }, ERRORS), 2);
  expect(matches.map(({ record }) => record.message)).toEqual(["b 18", "b 19"]);
});

test("A search is complete if only its probe lacked a node", async () => {
  const query = new MatchQuery({ ...(await failingLogs((index) => ["c"][index])), ...LARGE }, ERRORS);
  expect((await newestMatches(query, 2)).map(({ record }) => record.message)).toEqual(["c 18", "c 19"]);
  expect(query.coverage.status.state).toBe("COMPLETED");
});

test("An analysis names the nodes that any of its queries lacked", async () => {
  const { status } = await analyzeSnapshot(await failingLogs((index) => ["a", "b"][index]), {}, async (run) => {
    for (const _ of NODES) await run({ sql: "SELECT count(*) FROM logs" });
  });
  expect(status).toMatchObject({ state: "INCOMPLETE", absentHolders: ["a", "b"], missing: ["a", "b"] });
});

test("An analysis starts over if a node fails between its queries", async () => {
  const { value } = await analyzeSnapshot(
    await failingLogs((index) => (index > 0 ? "c" : undefined)),
    {},
    async (run) => {
      const count = async () => (await run({ sql: "SELECT count(*) FROM logs" })).table.rows[0]?.[0];
      return [await count(), await count()];
    },
  );
  expect(value).toEqual([40n, 40n]);
});

test("A report names a node that fails after its first scan", async () => {
  let absent: string | undefined;
  const lost: unknown[] = [];
  const logs = await failingLogs(() => absent);
  const { report } = await buildReport(logs, {
    kind: "data",
    times: {},
    top: 10,
    isLive: false,
    panels: undefined,
    command: queryArguments(logs.equivalent, {}),
    onFirstResult() {
      absent = "c";
    },
    onNodeLost: ({ status }) => void lost.push(status.absentHolders),
  });
  expect(lost).toEqual([["c"]]);
  expect(report.verdict.notes).toContain("Parts of this report lack the logs on c.");
});
