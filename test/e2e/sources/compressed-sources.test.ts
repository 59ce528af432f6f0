import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";

const LINE = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" 200 7 "-" "agent"\n';
const zipped = gzipSync(
  Array.from({ length: 50_000 }, (_, index) => LINE.replace("/ HTTP", `/${index * 7919} HTTP`)).join(""),
);

const processes = new Processes();
let node: NodeProcess;
beforeAll(async () => {
  const logs = join(processes.directory, "logs");
  mkdirSync(logs);
  const files: Record<string, Uint8Array> = {
    "good.gz": zipped,
    "cut.gz": zipped.subarray(0, zipped.length / 2),
    "broken.gz": Buffer.from(zipped).fill(0xff, zipped.length / 2, zipped.length / 2 + 64),
    "bomb.gz": gzipSync(Buffer.alloc(2 ** 27, "\n")),
    "other.zip": Buffer.from("PK\x03\x04"),
  };
  for (const [name, bytes] of Object.entries(files)) writeFileSync(join(logs, name), bytes);
  node = await processes.node(["--logs", `app=${logs}`, "--threads", "2", "--name", "one"]);
});
afterAll(() => processes.close());

const runQuery = (file: string): ReturnType<typeof runClient> =>
  runClient(["query", `SELECT count(*) AS n FROM 'app:${file}'`, "--node", node.grpc, "--output", "json"]);

describe("A node that offers compressed files", () => {
  test("reads their contents", async () => {
    expect(await runQuery("good.gz")).toMatchObject({ code: 0, stdout: expect.stringContaining('"n":50000') });
  });

  test.each([
    ["cut.gz", /app:cut\.gz" ends in the middle of its gzip data/],
    ["broken.gz", /app:broken\.gz" is damaged/],
    ["bomb.gz", /app:bomb\.gz" expands to more than 64 MiB of nearly empty lines/],
    ["other.zip", /app:other\.zip on one .*ZIP archive/],
  ])("fails a job over %s, and gives the reason", async (file, message) => {
    const outcome = await runQuery(file);
    expect(outcome).toMatchObject({ code: 5, stdout: "" });
    expect(outcome.stderr).toMatch(message);
  });

  test("reads the lines of a truncated file only for an incomplete result", async () => {
    const sql = "SELECT count(*) AS n FROM 'app:cut.gz'";
    const outcome = await runClient(["query", sql, "--node", node.grpc, "--output", "json", "--allow-incomplete"]);
    expect(outcome).toMatchObject({ code: 4, stdout: expect.stringMatching(/"n":[1-9]/) });
    expect(await runQuery("cut.gz")).toMatchObject({ code: 5, stderr: expect.stringContaining("ends in the middle") });
  });

  test("reports the number of threads that it used", async () => {
    const sql = "SELECT count(*) FROM 'app:good.gz'";
    const { stderr } = await runClient(["query", sql, "--node", node.grpc, "--stats"]);
    expect(JSON.parse(stderr.trim().split("\n").at(-1) ?? "")).toMatchObject({ threads: 2, lines: 50_000 });
  });

  test("is still alive afterward", async () => {
    expect(await runQuery("good.gz")).toMatchObject({ code: 0 });
  });
});
