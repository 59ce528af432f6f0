/** A report on a cluster submits one job per scan, each over the files of its snapshot. */

import { afterEach, beforeEach, expect, test } from "vitest";
import type { JobId } from "../../../src/base/ids.js";
import type { Snapshot } from "../../../src/client/query-client.js";
import { RemoteQueryClient } from "../../../src/client/remote/remote-client.js";
import type { JobRequest } from "../../../src/job/request.js";
import { NO_COUNTERS, type ResultTable } from "../../../src/job/result.js";
import type { JobStatus } from "../../../src/job/status.js";
import { withoutContinued } from "../../../src/job/status.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { type GrpcServer, openGrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import { answerWith } from "../node/answering-node.js";
import { runningStatus } from "../node/running-status.js";

const QUERIES = {
  sql: "SELECT count(*) FROM logs",
  also: ["SELECT max(bytes) FROM logs", "SELECT min(bytes) FROM logs"],
};
const TABLE: ResultTable = {
  columns: [{ name: "url", type: "string" }],
  rows: [["/"]],
  counters: NO_COUNTERS,
};

let server: GrpcServer;
beforeEach(async () => {
  server = await openGrpcServer("127.0.0.1:0", new GrpcExchange().server);
});
afterEach(() => server.stop(0));

const SNAPSHOT = "99".padStart(20, "0");

/** A node that declines to open the snapshot so many times. Returns the jobs that it received. */
function serve(declines = 0): readonly JobRequest[] {
  const requested: JobRequest[] = [];
  const facts = { fields: ["url"], traits: undefined, bytes: 1, files: 1, holders: 1, sources: ["web"] };
  const run = ({ snapshot }, done) => {
    const opened = { id: SNAPSHOT, facts, isGuess: false, runsJobs: snapshot.isForJobs };
    done(requested.length < declines ? { kind: "declined" } : { kind: "opened", opened });
    return () => undefined;
  };
  answerWith(
    server,
    {
      submit: (_key, request, done) => {
        requested.push(request);
        done({ jobId: `${requested.length}`.padStart(20, "0") as JobId, copies: 1 });
      },
      result: (id, done) => {
        const { sql, also } = requested[Number(id) - 1] as JobRequest;
        const table = { ...TABLE, groups: 7 };
        const status: JobStatus = { ...runningStatus, id, sql, state: "COMPLETED" };
        done({ status, table: also !== undefined ? { ...table, also: also.map(() => table) } : TABLE });
        return () => undefined;
      },
    },
    undefined,
    { run },
  );
  return requested;
}

const withSnapshot = (source: string, use: (snapshot: Snapshot) => Promise<unknown>): Promise<unknown> =>
  new RemoteQueryClient({ inputs: [source], node: server.address }).snapshot("report", use);

test("the queries of a scan are one job, which continues the previous one", async () => {
  const requested = serve();
  await withSnapshot("web:*", async ({ query, fields }) => {
    expect([...fields]).toEqual(["url", "_node"]);
    const { stats, also } = await query(QUERIES);
    expect([stats, ...also].map(({ groups }) => groups)).toEqual([7, 7, 7]);
    await query({ sql: "SELECT sum(bytes) FROM logs" });
  });
  expect(
    requested.map(({ sql, also, continues, title }) => ({ sql, also, continues: Number(continues), title })),
  ).toEqual([
    { sql: "SELECT count(*) FROM 'web:*'", also: QUERIES.also, continues: 99, title: "report of web:*" },
    { sql: "SELECT sum(bytes) FROM 'web:*'", also: undefined, continues: 1, title: "report of web:*" },
  ]);
});

test("a title is shortened to the nodes' limit, however long the source is", async () => {
  const requested = serve();
  await withSnapshot(`web:{${"ä.log,".repeat(100)}}`, ({ query }) => query(QUERIES));
  expect(requested.map(({ title }) => title?.slice(0, 20))).toEqual(["report of web:{ä.log"]);
});

test("if the node cannot list the files yet, a job waits, and the snapshot is then opened", async () => {
  const requested = serve(1);
  await withSnapshot("web:*", ({ query }) => query(QUERIES));
  expect(requested.map(({ sql, continues }) => [sql, continues])).toEqual([
    ["SELECT * FROM 'web:*' LIMIT 1", undefined],
    ["SELECT count(*) FROM 'web:*'", SNAPSHOT],
  ]);
});

test("a node that never opens the snapshot is not asked forever", async () => {
  serve(Number.POSITIVE_INFINITY);
  await expect(withSnapshot("web:*", ({ query }) => query(QUERIES))).rejects.toThrow("run logmr doctor");
});

test("a listing shows only the last of a chain of jobs, unless another user continued one", () => {
  const job = (id: string, continues: string | null, submitter: string | null = null): JobStatus => {
    return { ...runningStatus, id: id as JobId, continues: continues as JobId | null, submitter };
  };
  const jobs = [job("c", "b"), job("b", "a"), job("a", null), job("d", null), job("e", "d", "eve")];
  expect(withoutContinued(jobs).map(({ id }) => id)).toEqual(["c", "d", "e"]);
});
