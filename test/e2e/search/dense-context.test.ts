import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { TailCluster } from "../../support/clusters/tail-cluster.js";

const cluster = new TailCluster();
afterAll(() => cluster.close());

test("A node returns the context of many matches, which may lack a timestamp", async () => {
  const linesOf = (day: number): string[] =>
    Array.from({ length: 20_000 }, (_, index) => {
      const time = new Date(Date.UTC(2026, 2, day) + index * 1000).toISOString();
      const message = `${index % 10 === 5 ? "needle" : "hay"} ${day} ${index}`;
      return JSON.stringify(index % 20 === 5 ? { message } : { time, message });
    });
  const [older, newer] = [linesOf(1), linesOf(2)];
  writeFileSync(join(cluster.logs("a"), "app.log.1.gz"), gzipSync(`${older.join("\n")}\n`));
  writeFileSync(join(cluster.logs("a"), "app.log"), `${newer.join("\n")}\n`);
  const { grpc } = await cluster.start("a");
  const hunks: string[] = [];
  await searchLogs(
    { inputs: ["web:"], node: grpc },
    { search: parseSearch("needle"), before: 2, after: 1 },
    { onRecords: (records) => void hunks.push(records.map(({ raw }) => raw).join()) },
  );
  const lines = [...older, ...newer];
  expect(hunks).toEqual(
    lines.flatMap((line, at) => (line.includes("needle") ? lines.slice(at - 2, at + 2).join() : [])),
  );
});
