import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TailCluster, TailProcess } from "../../support/clusters/tail-cluster.js";

const cluster = new TailCluster();
afterAll(() => cluster.close());

const START_NANOS = 1772446530000000000n;
const attribute = (key: string, stringValue: string) => ({ key, value: { stringValue } });

/** One line of the Collector's file exporter, in which the records with even numbers are errors. */
function batch(first: number, count: number): string {
  const logRecords = Array.from({ length: count }, (_, index) => first + index).map((number) => ({
    timeUnixNano: String(START_NANOS + BigInt(number) * 1000n),
    severityNumber: number % 2 === 0 ? 17 : 9,
    body: { stringValue: `event ${number}` },
    attributes: [attribute("query", "x".repeat(2000))],
  }));
  const resource = {
    attributes: [attribute("service.name", "cart"), attribute("process.command_line", "x".repeat(16_000))],
  };
  return `${JSON.stringify({ resourceLogs: [{ resource, scopeLogs: [{ scope: {}, logRecords }] }] })}\n`;
}

test("A tail of OTLP batches prints each matching record once, before and after it starts", async () => {
  const log = join(cluster.logs("web-1"), "logs.json");
  // The records take more bytes than their batch, because each repeats the resource.
  writeFileSync(log, batch(0, 10));
  const { grpc } = await cluster.start("web-1");
  const flags = ["level:error resource.attributes.service.name:cart", "web:", "--node", grpc, "-n", "10"];
  const running = await cluster.adopt(new TailProcess(flags)).started();
  appendFileSync(log, `{"resourceSpans":[]}\n${batch(10, 10)}`);
  await running.until(() => running.records.length >= 10);
  // This line is longer than a chunk, and its matches exceed a gRPC message.
  appendFileSync(log, batch(20, 600) + batch(620, 1));
  await running.until(() => running.records.at(-1)?.message === "event 620");
  expect(running.records.map(({ message }) => message)).toEqual(
    Array.from({ length: 311 }, (_, n) => `event ${2 * n}`),
  );
  expect([await running.interrupt(), running.gaps]).toEqual([0, []]);
});
