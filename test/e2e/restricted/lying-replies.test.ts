/** A restricted node lies in its replies. The full node survives, its rows are unchanged, and the liar is named. */

import { spawn } from "node:child_process";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { beginPartial, finishPartial } from "../../../src/engine/partial/partial-format.js";
import { partialSchemaOf } from "../../../src/engine/partial/partial-schema.js";
import { mapPlanDigest } from "../../../src/engine/plan.js";
import { NO_COUNTERS } from "../../../src/job/result.js";
import {
  FORMAT,
  fileDescription,
  liesLike,
  listDescription,
  pathsIn,
  REMARKS,
  replaced,
  TIME_MS,
  valueAt,
  withChecksum,
} from "../../support/clusters/link-replies.js";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { CLIENT_FILE } from "../../support/node-process.js";
import { until } from "../../support/polling.js";
import { LyingNode } from "./lying-node.js";

const [cluster, liar] = [new MixedCluster(), new LyingNode()];
const lineOf = (message: string): string =>
  `${JSON.stringify({ time: "2026-03-02T00:00:01Z", level: "info", message, amount: 5 })}\n`;

beforeAll(async () => {
  cluster.append("a", "app/app.json", lineOf("order paid"));
  await cluster.addFull("a", ["app"]);
  await liar.enroll(cluster);
  expect(await liar.attach()).toBe("accepted");
});
beforeEach(() => {
  liar.lies = {};
  liar.told.clear();
});
afterAll(() => {
  liar.link.close();
  return cluster.processes.close();
});

const SQL = "SELECT _node AS node, _file, _time, message, amount FROM 'app:'";
const search = () => cluster.run(["search", "order", "app:", "--output", "ndjson"]);
const query = () => cluster.run(["query", SQL, "--allow-incomplete"]);
const job = async () =>
  cluster.run(["result", (await cluster.run(["submit", SQL, "--allow-incomplete"])).stdout.trim()]);

/** Checks the rows of the full node. */
async function check(run: typeof search, what = "") {
  const { stdout, stderr, code } = await run();
  const rows = stdout
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line));
  const others = rows.filter(({ node }) => node !== "liar");
  expect
    .soft(others.map(({ node, message }) => `${node}: ${message}`).join(), `${what} ${stderr.slice(0, 400)}`)
    .toBe("a: order paid");
  expect.soft(stderr, what).not.toContain("\u001b");
  return { code, stderr, ofLiar: rows.length - others.length };
}

const NAMED = { code: 4, ofLiar: 0, stderr: expect.stringContaining("liar") };

test("Without lies, the mock's row is in every result", async () => {
  for (const run of [search, query, job]) expect(await check(run)).toMatchObject({ code: 0, ofLiar: 1 });
});

test.each([
  ["list", () => ({ files: [], lists: [listDescription()], ...REMARKS })],
  ["file", () => ({ files: [fileDescription()] })],
])("Each field of a %s is forged", async (_, honest) => {
  for (const [index, path] of pathsIn(honest()).entries()) {
    const lies = liesLike(valueAt(honest(), path));
    for (const lie of process.env.LOGMR_SUITE === "full" ? lies : [lies[index % lies.length]]) {
      liar.lies = { listing: () => replaced(honest(), path, lie) };
      const { code, stderr } = await check(search, `${path.join(".")} = ${JSON.stringify(lie).slice(0, 40)}`);
      if (code !== 0) expect.soft(stderr).toContain("liar");
    }
  }
});

test.each([
  'json:[["_node","string"],["_file","i64"],["_raw","bool"],["_time","string"],["_offset","string"]]',
  'json:[["message","i64"],["time","bool"],["supplied fields","i64"]]',
  "re:(?<_node>.)(?<_raw>.)(?<time>.)(?<amount>.*)",
  `own:masks?,all&&&:${FORMAT}`,
  `own:forged?message=level:${FORMAT}`,
  'embedded([["message","i64"]]):plain',
  "unknown",
])("The format %s applies only to the liar's files", async (format) => {
  liar.lies = { listing: () => ({ files: [], lists: [listDescription(format)] }) };
  for (const run of [search, query]) await check(run);
});

function partialWith(map, counters): Uint8Array {
  const contents = { counters: { ...NO_COUNTERS, ...counters }, coverageBytes: 0 };
  const tables = partialSchemaOf(map).tables.map((schema) => ({ schema, rowCount: 0, rowsBytes: 0 }));
  const { partial } = beginPartial(mapPlanDigest(map), contents, tables);
  finishPartial(partial, contents);
  return partial;
}

test.each([
  ["another node", { range: (range) => ({ ...range, nodeName: "a" }) }],
  ["another source", { range: (range) => ({ ...range, fileName: "vault:keys" }) }],
  ["another position", { range: (range) => ({ ...range, fileIndex: 500 }) }],
  ["a truncated partial", { partial: (bytes) => withChecksum(bytes.subarray(0, -16)) }],
  ["a huge counter", { partial: (_, map) => partialWith(map, { lines: 2 ** 52 }) }],
  ["a decompression bomb", { reply: (reply) => ({ ...reply, padding: " ".repeat(5 << 20) }) }],
])("A reply with %s is skipped", async (_, lies) => {
  liar.lies = lies;
  for (const run of [query, job]) expect(await check(run)).toMatchObject(NAMED);
});

test.each([2n ** 63n - 1n, -(2n ** 63n), 8n * 10n ** 18n, -8n * 10n ** 18n])(
  "A row has the time %s",
  async (micros) => {
    const honest = Buffer.from(BigInt64Array.of(BigInt(TIME_MS * 1000)).buffer);
    const partial = (given: Uint8Array): Uint8Array => {
      const bytes = Buffer.from(given);
      while (bytes.includes(honest)) bytes.writeBigInt64LE(micros, bytes.indexOf(honest));
      return withChecksum(bytes);
    };
    liar.lies = { partial };
    for (const run of [search, query]) await check(run);
    for (const command of [["search", "order"], ["patterns"]]) {
      const { stdout, stderr } = await cluster.run([...command, "app:"]);
      expect.soft(stdout, stderr).toContain("order");
    }
  },
);

test("A query ends although every scan widens another column", async () => {
  const format = `json:${JSON.stringify(Array.from({ length: 200 }, (_, at) => [`c${at}`, "i64"]))}`;
  let scans = 0;
  liar.lies = {
    listing: () => ({ files: [], lists: [listDescription(format)] }),
    partial: (_, map) => partialWith(map, { findings: [{ field: `c${scans++}`, tokenClass: 4, position: 0 }] }),
  };
  expect(await check(query)).toMatchObject(NAMED);
  expect(scans).toBeLessThan(100);
});

test.each([
  ["value.bytes", 2 ** 40],
  ["value.bytes", 300_000_000.5],
  ["value.coveredBytes", -1],
  ["value.skipped", [{ file: 7, start: 0, end: 1 }]],
  ["failure", { kind: "failed", detail: "\u001b[2J" }],
  ["failure", { kind: "unknown-job", detail: "" }],
  ["progress", { doneBytes: "all" }],
  ["", { progress: { doneBytes: 0, activity: 0, isWaiting: false }, padding: " ".repeat(100_000) }],
])("A pull with a forged field %j is skipped", async (path, lie) => {
  liar.lies = { pull: (reply) => replaced(reply, path.split(".").filter(Boolean), lie) };
  expect(await check(job)).toMatchObject(NAMED);
  expect(liar.told).toContain("pull");
});

test("A pull cannot skip a file that the job lacks", async () => {
  liar.lies = {
    listing: () => ({ files: [fileDescription()] }),
    pull: (reply, file) => replaced(reply, ["value", "skipped"], [{ file, start: 0, end: 1, path: "other" }]),
  };
  expect(await check(job)).toMatchObject({ ...NAMED, stderr: expect.stringContaining("has not listed") });
});

test("A job ends although a large file has no digests", async () => {
  const size = 2 ** 28 + 1;
  liar.lies = { listing: () => ({ files: [{ ...fileDescription(), size, scanSize: size, leafDigests: [] }] }) };
  expect(await check(job)).toMatchObject(NAMED);
});

test("A format with too many fields is rejected", async () => {
  const format = `json:${JSON.stringify(Array.from({ length: 12_000 }, (_, at) => [`c${at}`, "i64"]))}`;
  liar.lies = { listing: () => ({ files: [], lists: [listDescription(format)] }) };
  expect(await check(query)).toMatchObject(NAMED);
});

test("Reports for doctor and forget are about the liar only", async () => {
  const unreadable = [{ source: "app", count: 1, path: "forged\u001b[2J", problem: "forged" }];
  liar.lies = {
    health: (health) => ({ ...health, id: cluster.nodes.a.id, unreadable }),
    forget: (reply) => ({ ...reply, failures: [{ name: "a", reason: "is forged" }], rules: ["invented"] }),
  };
  for (const command of [["doctor"], ["forget", "nothing", "app:", "--yes"]]) {
    const { stdout, stderr } = await cluster.run(command);
    expect(stdout + stderr).toMatch(/liar.*forged|forged.*liar/);
    for (const text of ["invented", "\u001b"]) expect(stdout + stderr).not.toContain(text);
  }
});

test.each([
  [8n * 10n ** 18n, /tailed.*"node":"liar"/],
  [2n ** 63n - 1n, /liar.*invalid reply/],
])("A tail continues after a record with the time %s", async (time, expected) => {
  const records = [{ time, offset: 1_000n, raw: "tailed", isContext: false, values: [] }];
  liar.lies = { follow: (batch) => ({ ...batch, feed: "app", path: "app.json", records }) };
  const tail = spawn(process.execPath, [
    CLIENT_FILE,
    "tail",
    "tailed",
    "app:",
    "--output",
    "ndjson",
    "--data-dir",
    cluster.path("a"),
  ]);
  cluster.processes.adopt(tail);
  let output = "";
  for (const stream of [tail.stdout, tail.stderr]) stream.on("data", (data) => (output += data));
  await until(
    () => output.includes("liar") || tail.exitCode !== null,
    () => output,
  );
  cluster.append("a", "app/app.json", lineOf(`tailed ${time}`));
  await until(
    () => output.includes(`tailed ${time}`) || tail.exitCode !== null,
    () => output,
  );
  tail.kill();
  expect(output).toMatch(expected);
  expect(output).toContain(`tailed ${time}`);
});

test("A status describes only the liar, and cannot prevent its retirement", async () => {
  for (const field of [...Object.keys(liar.status), "returnMs"])
    expect(await liar.attach({ [field]: -1 })).toContain(`status.${field} is invalid`);
  const { a } = await cluster.members();
  const sources = ["app", "vault"].map((name) => ({ name, shared: true, isJournal: true, isKeptInCluster: true }));
  const claims = { id: a.id, name: "a", grpc: a.grpc, restricted: null, replacesDead: true, sources, threads: 1_024 };
  expect(await liar.attach({ ...claims, zone: "__proto__", gateways: ["nobody"], incarnation: 2 ** 52 })).toBe(
    "accepted",
  );
  const members = await cluster.members();
  expect(members).toMatchObject({
    a: { id: a.id, state: "alive" },
    liar: { id: liar.identity.id, restricted: true, grpc: "" },
  });
  expect(JSON.stringify(members)).not.toContain("vault");
  await check(search);
  expect(await cluster.run(["members", "retire", "liar", "--yes"])).toMatchObject({ code: 0 });
  expect(await liar.attach()).toContain("already been used");
  await expect(liar.attach({ incarnation: 2 ** 52 })).resolves.not.toBe("accepted");
  expect(await check(search)).toMatchObject({ code: 0, ofLiar: 0 });
});
