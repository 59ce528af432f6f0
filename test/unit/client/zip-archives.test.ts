import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { detectFiles } from "../../../src/client/local/detect-files.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { fileWriter, rowsOf } from "../../support/query-text.js";
import { zipOf } from "../../support/zip-file.js";

const write = fileWriter("zip");
const LOG = "2026-03-02T10:00:00Z INFO order placed\n";
const BUNDLE = zipOf([
  { name: "web/", content: "" },
  { name: "web\\app.log", content: LOG.repeat(3) },
  { name: "/../caf\u00e9.json", content: '{"msg":"one"}\n', method: 0 },
  { name: "old.log.gz", content: gzipSync(LOG.replace("order", "refund").repeat(2)) },
  { name: "current", content: "web/app.log", mode: 0o120777 },
  { name: "logo.png", content: "\x89PNG\0\0" },
]);

test.each([
  ["bundle.zip", BUNDLE],
  ["bundle.zip.gz", gzipSync(BUNDLE)],
])("each log in %s is a file", async (name, bytes) => {
  const path = write(name, bytes);
  expect(await rowsOf("SELECT _file, count(*) GROUP BY 1 ORDER BY 1", path)).toEqual([
    `${path}/caf\u00e9.json|1`,
    `${path}/old.log.gz|2`,
    `${path}/web/app.log|3`,
  ]);
});

test("all members are read if their count has wrapped", async () => {
  const directories = Array.from({ length: 2 ** 16 - 1 }, () => ({ name: "d/", content: "", method: 0 }));
  const bytes = zipOf([{ name: "first.log", content: LOG }, ...directories, { name: "last.log", content: LOG }]);
  expect(await rowsOf("SELECT count(*)", write("wrapped.zip", bytes))).toEqual(["2"]);
});

test("an archive whose count of members is too low for another reason is refused", async () => {
  const bytes = zipOf(["a.log", "b.log"].map((name) => ({ name, content: LOG })));
  bytes.writeUInt16LE(1, bytes.length - 12);
  await expect(rowsOf("SELECT count(*)", write("short.zip", bytes))).rejects.toThrow("cannot be read as a ZIP archive");
});

const STORED = zipOf([{ name: "a.log", content: LOG, method: 0 }]);

test.each([
  ["is a truncated ZIP archive", BUNDLE.subarray(0, -30)],
  ["is an encrypted ZIP archive", zipOf([{ name: "a.log", content: LOG, flags: 1 }])],
  ["is compressed with Deflate64", zipOf([{ name: "a.log", content: LOG, method: 9 }])],
  ["has an invalid checksum", Buffer.from(STORED.toString("latin1").replace("order", "ORDER"), "latin1")],
  ["Save it as CSV", zipOf([{ name: "[Content_Types].xml", content: "<Types/>" }])],
  ["is an archive in an archive", zipOf([{ name: "inner.zip", content: STORED }])],
  ["decompression bomb", zipOf([{ name: "a.log", content: Buffer.alloc(80 * 2 ** 20, "\n") }])],
  ["has no logs", zipOf([])],
])("an archive is refused with: %s", async (message, bytes) => {
  await expect(rowsOf("SELECT count(*)", write("bad.zip", bytes))).rejects.toThrow(message);
});

const SUPPORT = zipOf([
  { name: "web/app.log", content: LOG.repeat(3) },
  { name: "db/db.log", content: LOG },
  { name: "lib/agent.jar", content: STORED },
  { name: "System.evtx", content: "ElfFile\0\0\0" },
  { name: "large.txt", content: LOG, method: 9 },
]);

test.each([
  [["web/app.log"], "3"],
  [["web"], "3"],
  [["**/*.log"], "4"],
  [["web/app.log", "db/*", "**/db.log"], "4"],
  [["{web,lib}/*"], "3"],
])("the members %j are read without the others", async (patterns, count) => {
  const path = write("support.zip", SUPPORT);
  const files = patterns.map((pattern) => `${path}/${pattern}`);
  const { table } = await runLocalQuery({ sql: "SELECT count(*)", files });
  expect(table.rows).toEqual([[BigInt(count)]]);
});

test("an archive that is also named itself is read whole", async () => {
  const path = write("whole.zip", BUNDLE);
  const { table } = await runLocalQuery({ sql: "SELECT count(*)", files: [`${path}/web/app.log`, path] });
  expect(table.rows).toEqual([[6n]]);
});

test("a member that cannot be read fails a query unless a condition on _file rules it out", async () => {
  const path = write("support.zip", SUPPORT);
  expect(await rowsOf("SELECT count(*) WHERE _file LIKE '%.log'", path)).toEqual(["4"]);
  for (const sql of [
    "SELECT count(*)",
    "SELECT count(*) WHERE _file LIKE '%.log' OR _level = 'error'",
    "SELECT count(*), (SELECT count(*) FROM logs) FROM logs WHERE _file LIKE '%.log'",
    "SELECT count(*) FROM logs UNION ALL SELECT count(*) FROM logs WHERE _file LIKE '%.log'",
  ])
    await expect(rowsOf(sql, path)).rejects.toThrow("is a Windows event log, which logmr cannot read. Extract");
});

test("a condition on _file also rules out a member if a probe precedes the query", async () => {
  const content = [998, 12000].map((pid) => `2026-03-14T10:00:00Z web cron[${pid}]: started rows=7\n`).join("");
  const members = [
    { name: "cron.log", content },
    { name: "System.evtx", content: "ElfFile\0\0\0" },
  ];
  const path = write("probed.zip", zipOf(members));
  expect(await rowsOf("SELECT max(pid), sum(rows) WHERE _file LIKE '%.log'", path)).toEqual(["12000|14"]);
  await expect(rowsOf("SELECT _file, max(pid) GROUP BY 1", path)).rejects.toThrow("is a Windows event log");
});

test("detect lists the readable members, with a note on each of the others", async () => {
  const path = write("support.zip", SUPPORT);
  const detected = await detectFiles([path], undefined);
  expect(detected.map(({ file }) => file).sort()).toEqual([`${path}/db/db.log`, `${path}/web/app.log`]);
  expect(detected.flatMap(({ notes }) => notes).filter(({ code }) => code === "file-unreadable")).toHaveLength(2);
  await expect(detectFiles([`${path}/System.evtx`], undefined)).rejects.toThrow("is a Windows event log");
});

test.each([
  ["support.zip", SUPPORT],
  ["plain.log", LOG],
])("a path into %s that names no member is an error", async (name, bytes) => {
  await expect(rowsOf("SELECT count(*)", `${write(name, bytes)}/none.log`)).rejects.toThrow("matches none of the logs");
});
