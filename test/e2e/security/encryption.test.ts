/** Encryption at rest on a real node, and logs that the `age` program has encrypted. */

import { spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, realpathSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { MarkerSearch } from "../../support/find-marker.js";
import { type Finished, type NodeProcess, Processes, runClient, runNode } from "../../support/node-process.js";
import { freeListeners } from "../../support/spawn-node.js";
import { tarOf } from "../../unit/sources/tar-archive.js";

const processes = new Processes();
afterAll(() => processes.close());

const at = (path: string): string => join(realpathSync(processes.directory), path);
const MARKER = "zq7marker";
const LINES = 20_000;
const LOG = Array.from({ length: LINES }, (_, n) => `{"n":${n},"user":"${MARKER}-${n}"}\n`).join("");
const ARCHIVE = gzipSync(
  tarOf([
    { name: "a.log", text: LOG },
    { name: "b.log.gz", text: gzipSync(LOG) },
  ]),
);
const SUM = "SELECT count(*) AS lines, sum(n) AS total";
const sumOf = (copies: number): string => `{"lines":${copies * LINES},"total":${(copies * LINES * (LINES - 1)) / 2}}\n`;

function write(path: string, content: string | Uint8Array): string {
  mkdirSync(join(at(path), ".."), { recursive: true });
  writeFileSync(at(path), content, { mode: 0o600 });
  utimesSync(at(path), 1e9, 1e9);
  return at(path);
}

async function stop(node: NodeProcess): Promise<void> {
  node.process.kill("SIGTERM");
  await node.ended;
}

test.runIf(process.platform === "linux")("With a key, a node's files no longer show its logs or queries", async () => {
  write("logs/app.log", LOG);
  write("logs/old.tar.gz", ARCHIVE);
  const listeners = freeListeners();
  const flags = [
    ...listeners,
    "--new-cluster",
    "--data-dir",
    at("data"),
    "--logs",
    `app=${at("logs")}`,
    "--threads",
    "1",
  ];
  const client = (...words: readonly string[]): Promise<Finished> => runClient([...words, "--data-dir", at("data")]);
  async function queryAndSearch({ process: { pid } }: NodeProcess): Promise<MarkerSearch> {
    const users = `SELECT user, count(*) AS n FROM 'app:*' WHERE user LIKE '${MARKER}%' GROUP BY 1 ORDER BY 1 LIMIT 1`;
    expect(await client("query", users)).toMatchObject({ stdout: `{"user":"${MARKER}-0","n":3}\n` });
    expect(await client("query", "SELECT max(user) AS u FROM 'app:app.log'")).toMatchObject({ code: 0 });
    return new MarkerSearch(MARKER, at("data")).search(pid);
  }
  const kinds = ["audit.log", "logmr-temporary", "store.lmdb", "vertices.lmdb", "vertices/"];

  const plain = await processes.nodeWith(flags);
  expect([...(await queryAndSearch(plain)).withMarker].sort()).toEqual(kinds);
  const job = (await client("submit", `${SUM} FROM 'app:app.log'`)).stdout.trim();
  expect(await client("result", job)).toMatchObject({ stdout: sumOf(1) });
  await stop(plain);

  expect(await runClient(["encryption", "keygen", at("key")])).toMatchObject({ code: 0 });
  expect(await runClient(["encryption", "keygen", at("key")])).toMatchObject({ code: 2 });
  const encrypted = await processes.nodeWith([...flags, "--encryption-key-file", at("key")]);
  expect(encrypted.id).toBe(plain.id);
  expect(await client("result", job)).toMatchObject({ stdout: sumOf(1) });
  const { written, withMarker } = await queryAndSearch(encrypted);
  expect([...written]).toEqual(expect.arrayContaining(kinds));
  expect([...withMarker]).toEqual([]);
  await stop(encrypted);

  const audit = (key: string) => runClient(["encryption", "audit-log", at("data/audit.log"), "--key-file", key]);
  expect((await audit(at("key"))).stdout.split("\n").filter((line) => line.includes(MARKER))).toHaveLength(2);
  appendFileSync(at("data/audit.log"), '{"call":"forged"}\n');
  expect(await audit(at("key"))).toMatchObject({ code: 3, stdout: expect.not.stringContaining("forged") });
  const wrong = write("wrong", "0".repeat(64));
  expect(await audit(wrong)).toMatchObject({
    code: 3,
    stdout: "",
    stderr: expect.stringContaining("is not their key"),
  });
  expect(await runNode([...flags, "--encryption-key-file", wrong])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("is encrypted with a different key"),
  });
});

describe.skipIf(spawnSync("age", ["--version"]).status !== 0)("Logs encrypted with age (skipped without age)", () => {
  const newIdentity = (): string => spawnSync("age-keygen", { encoding: "utf8" }).stdout;
  const age = (input: string | Uint8Array, ...flags: readonly string[]): Buffer =>
    spawnSync("age", ["--encrypt", "--identity", at("identity"), ...flags], { input, maxBuffer: 2 ** 24 }).stdout;
  const query = (path: string, identity = "identity"): Promise<Finished> =>
    runClient(["query", SUM, at(path), `--age-identity=${at(identity)}`]);

  beforeAll(() => {
    write("identity", newIdentity());
    write("other", newIdentity());
    write("age/binary.log.age", age(LOG));
    write("age/armored.log.age", age(LOG, "--armor").toString().replaceAll("\n", "\r\n"));
    write("age/compressed.log.gz.age", age(gzipSync(LOG)));
    write("age/archive.tar.gz.age", age(ARCHIVE));
    write("age/empty.log.age", age(""));
  });

  test("are read locally, with any identity of the file", async () => {
    const both = ["other", "identity"].map((name) => readFileSync(at(name), "utf8")).join("\n");
    const variables = { LOGMR_AGE_IDENTITY: write("both", `\uFEFF${both.replaceAll("\n", "\r\n")}`) };
    expect(await runClient(["query", SUM, at("age")], variables)).toMatchObject({ code: 0, stdout: sumOf(5) });
  });

  test("are read on a node, which writes neither the identity nor an unpacked archive in the clear", async () => {
    const flags = ["--data-dir", at("age-data"), "--logs", `old=${at("age")}`, "--threads", "1"];
    const node = await processes.node([...flags, "--age-identity", at("identity")]);
    expect(await runClient(["query", SUM, "old:", "--node", node.grpc])).toMatchObject({ code: 0, stdout: sumOf(5) });
    for (const text of process.platform === "linux" ? ["AGE-SECRET-KEY", at("identity"), `${MARKER}-19999`] : []) {
      const { written, withMarker } = new MarkerSearch(text, at("age-data")).search(node.process.pid);
      expect([written.has("logmr-temporary"), [...withMarker]]).toEqual([true, []]);
    }
  });

  test("are not counted twice next to their original", async () => {
    const compressed = gzipSync(LOG);
    const withTime = Buffer.from(compressed);
    withTime.writeUInt32LE(1e9, 4);
    write("pair/a.log", LOG);
    write("pair/a.log.age", age(LOG));
    write("pair/a.log.gz.age", age(compressed));
    write("pair/b.log.gz", compressed);
    write("pair/b.log.gz.age", age(compressed));
    // Only the gzip header shows that these two are copies.
    write("pair/c.log", LOG);
    utimesSync(write("pair/c.log.gz.age", age(withTime)), 1.1e9, 1.1e9);
    write("pair/d.log.gz", withTime);
    utimesSync(write("pair/d.log.gz.age", age(withTime)), 1.1e9, 1.1e9);
    expect(await query("pair")).toMatchObject({ stdout: sumOf(4), stderr: expect.stringContaining("was skipped") });
  });

  test("are counted with a note if their time differs from that of their original", async () => {
    write("later/a.log", LOG);
    utimesSync(write("later/a.log.gz.age", age(gzipSync(LOG))), 1.1e9, 1.1e9);
    expect(await query("later")).toMatchObject({
      stdout: sumOf(2),
      stderr: expect.stringContaining("both are counted"),
    });
  });

  test("keys in a source cannot be queried, and a reload notices another identity", async () => {
    write("mixed/a.log", "one line\n");
    symlinkSync(write("mixed/identity.txt", newIdentity()), at("identity-link"));
    const config = write("node.yaml", `age-identity: ${at("identity-link")}`);
    const key = ["--encryption-key-file", write("mixed/key.txt", "1".repeat(64))];
    const flags = ["--data-dir", at("mixed-data"), "--logs", `mixed=${at("mixed")}`, "--threads", "1"];
    const node = await processes.node([...flags, ...key, "--config", config]);
    const { stdout } = await runClient(["query", "SELECT _raw", "mixed:*", "--node", node.grpc]);
    expect(stdout).toBe('{"_raw":"one line"}\n');

    let log = "";
    node.process.stderr?.on("data", (text) => {
      log += text;
    });
    write("node.yaml", `age-identity: ${at("other")}`);
    node.process.kill("SIGHUP");
    await expect.poll(() => log, { timeout: 20_000 }).toContain("Reloaded the configuration");
    expect(log).toContain('"needRestart":["ageIdentity"]');
  });

  test("fail without the right identity, and never quote the identity file", async () => {
    write("mistyped", "# a comment\nAGE-SECRET-KEY-1QQQQQQQQQQ\n");
    write("public", "age1qqqqqqqqqq\n");
    for (const [outcome, message] of [
      [await runClient(["query", SUM, at("age/binary.log.age")]), "no identity was given"],
      [await query("age/archive.tar.gz.age", "other"), "matches its recipients"],
      [await query("age/binary.log.age", "mistyped"), "line 2 of"],
      [await query("age/binary.log.age", "public"), "is not an identity"],
    ] as const) {
      expect(outcome).toMatchObject({ code: 3, stdout: "", stderr: expect.stringContaining(message) });
      expect(outcome.stderr).not.toMatch(/qqqq/i);
    }
  });

  test.each<[string, () => Uint8Array, string]>([
    // The last chunk has the rest of the text and a tag of 16 bytes.
    ["without its last chunk", () => age(LOG).subarray(0, -((LOG.length % 65_536) + 16)), "damaged or truncated"],
    ["with half of its armor", () => age(LOG, "--armor").subarray(0, 500_000), "ends in the middle"],
    ["followed by another", () => Buffer.concat([age(LOG, "--armor"), age(LOG, "--armor")]), "unexpected text"],
  ])("a file %s fails", async (_, content, message) => {
    write("damaged.age", content());
    expect(await query("damaged.age")).toMatchObject({ code: 3, stdout: "", stderr: expect.stringContaining(message) });
  });
});
