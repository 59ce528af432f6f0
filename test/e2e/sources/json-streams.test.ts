import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { CLIENT_FILE } from "../../support/node-process.js";
import { processes, rows, server } from "../../support/servers/object-fixture.js";

const COUNT = 6000;
const TIME_MS = Date.parse("2026-03-02T10:00:00Z");
const events = Array.from({ length: COUNT }, (_, at) => ({ id: `e${at}`, timestamp: TIME_MS + at, message: `m${at}` }));
const objects = events.map((event) => JSON.stringify(event)).join("");
/** The first batch is larger than the sample. */
const batches = [events.slice(0, -2), [], events.slice(-2)].map((logEvents) =>
  JSON.stringify({ logEvents, logGroup: "shop", logStream: "a", messageType: "DATA_MESSAGE", owner: "1" }),
);
const FILES: Readonly<Record<string, Buffer>> = {
  objects: Buffer.from(objects),
  "objects.gz": gzipSync(objects),
  batches: Buffer.from(batches.join("\n")),
  "batches.gz": Buffer.concat(batches.map((batch) => gzipSync(batch))),
  "batches.gz.gz": gzipSync(Buffer.concat(batches.map((batch) => gzipSync(batch)))),
};
const SQL = "SELECT count(*) AS n, count(DISTINCT _message) AS messages, max(_time) AS last";
const expected = (files: number): unknown => [{ n: files * COUNT, messages: COUNT, last: "2026-03-02T10:00:05.999Z" }];

const piped = (sql: string, input: Buffer | string): unknown =>
  JSON.parse(
    execFileSync(process.execPath, [CLIENT_FILE, "query", sql, "-", "--output", "json"], { input }).toString(),
  );

test("What Firehose writes has one row per record, in files, in a bucket and on a node", async () => {
  const directory = join(processes.directory, "firehose");
  mkdirSync(directory);
  for (const [index, [name, bytes]] of Object.entries(FILES).entries()) {
    writeFileSync(join(directory, `${index}-${name}`), bytes);
    server.put(`logs/firehose/${index}-${name}`, bytes);
  }
  const flags = ["--logs", `disk=${directory}`, "--shared-logs", "bucket=s3://logs/firehose/", "--threads", "1"];
  const { grpc } = await processes.node(flags, "127.0.0.1", server.environment);
  for (const input of [[directory], ["s3://logs/firehose/"], ["disk:", "--node", grpc], ["bucket:", "--node", grpc]]) {
    expect(await rows(SQL, ...input), input[0]).toEqual(expected(Object.keys(FILES).length));
  }
});

test("What Firehose writes has one row per record on standard input", () => {
  expect(piped(SQL, objects)).toEqual(expected(1));
  expect(piped(`${SQL} WHERE logGroup = 'shop'`, batches.join(""))).toEqual(expected(1));
});

test("OTLP has its columns even if spans fill the sample and the resource comes last", async () => {
  const pairs = (values: object): object[] => Object.entries(values).map(([key, value]) => ({ key, value }));
  const body = { kvlistValue: { values: pairs({ message: { stringValue: "paid" }, cents: { intValue: "5" } }) } };
  const record = {
    timeUnixNano: `${TIME_MS}000000`,
    body,
    attributes: pairs({ id: { intValue: "1234567890123456789" } }),
  };
  const resource = { attributes: pairs({ "service.name": { stringValue: "shop" } }) };
  const text = [
    { resourceSpans: Array(COUNT).fill({ scopeSpans: [{ spans: [{ name: "GET /" }] }] }) },
    { resourceLogs: [{ scopeLogs: [{ logRecords: Array(1000).fill(record) }], resource }] },
  ]
    .map((batch) => `${JSON.stringify(batch)}\n`)
    .join("");
  const path = join(processes.directory, "otlp.jsonl");
  writeFileSync(path, text);
  const sql = `SELECT "resource.attributes.service.name" AS service, _message AS message, "attributes.id"::text AS id,
    count(*) AS n, sum("body.cents") AS cents GROUP BY ALL`;
  const result = [{ service: "shop", message: "paid", id: "1234567890123456789", n: 1000, cents: 5000 }];
  expect(await rows(sql, path)).toEqual(result);
  expect(piped(sql, text)).toEqual(result);
});
