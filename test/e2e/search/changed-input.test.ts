import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { numberedLines } from "../../support/clusters/keep-cluster.js";
import { TailCluster } from "../../support/clusters/tail-cluster.js";

const cluster = new TailCluster();
afterAll(() => cluster.close());

test("A search of a cluster starts over if a log is truncated between its jobs", async () => {
  const log = join(cluster.logs("a"), "app.log");
  writeFileSync(log, numberedLines(0, 100));
  const { grpc } = await cluster.start("a");
  const seen: string[] = [];
  const { status } = await searchLogs(
    { inputs: ["web:"], node: grpc },
    { search: parseSearch("paid") },
    {
      onStart() {
        seen.push("start");
        writeFileSync(log, numberedLines(100, 101));
      },
      onRecords: (records) => void seen.push(...records.map(({ raw }) => raw)),
    },
  );
  expect([status.state, seen]).toEqual(["COMPLETED", ["start", numberedLines(100, 101).trim()]]);
});

test("A search of a cluster succeeds if a log is truncated after its last match", async () => {
  const log = join(cluster.logs("b"), "levels.log");
  writeFileSync(log, '{"time":"2026-03-02T10:00:00Z","level":"error","msg":"declined"}\n'.repeat(3));
  const { grpc } = await cluster.start("b");
  const { status, matches } = await searchLogs(
    { inputs: ["web:levels.log"], node: grpc },
    { search: parseSearch("level:error") },
    { onRecords: (records) => void (records.length > 0 && writeFileSync(log, "")) },
  );
  expect([status.state, matches]).toEqual(["COMPLETED", 3]);
});
