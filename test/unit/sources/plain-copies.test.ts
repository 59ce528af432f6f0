/** A file is skipped only if it provably repeats the start of a log that the query reads. */

import { spawnSync } from "node:child_process";
import { mkdirSync, openSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { noteTexts } from "../../../src/job/note.js";
import { PlainCopies } from "../../../src/sources/duplicates/plain-copies.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory("plain-copies");
});
afterEach(() => removeDirectory(directory));

const lines = (count, word = "done") =>
  Array.from(
    { length: count },
    (_, n) => `${new Date(1772445600000 + n * 1000).toISOString()} INFO ${n} ${word}\n`,
  ).join("");

let mtimeSeconds = 1_780_000_000;
function write(files) {
  for (const [name, text] of Object.entries(files)) {
    const path = join(directory, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    mtimeSeconds += 77;
    utimesSync(path, mtimeSeconds, mtimeSeconds);
  }
}

async function count(...names) {
  const files = names.length === 0 ? [join(directory, "**")] : names.map((name) => join(directory, name));
  const { table, notes } = await runLocalQuery({ sql: "SELECT count(*)", files });
  return [Number(table.rows[0][0]), ...noteTexts(notes).map((note) => note.replaceAll(`${directory}/`, ""))];
}

test.each([
  "app.log.bak",
  "app.log.old",
  "app.log~",
  "app.log.1",
  "app.log-20260302",
  "app.log.bak.20260302",
  "app.bak.log",
  "app copy.log",
  "app - Copy.log",
  "app (1).log",
  "backup/app.log",
  "backup/2026-03-02/app.log",
  "app.log.before-upgrade",
  "app.bak",
  "Copy of app.log",
])("%s counts once, also after the log has grown", async (name) => {
  const note = `"${name}" was skipped: "app.log" has all its lines.`;
  for (const [copied, total] of [
    [3, 3],
    [3, 9_000],
    [8_000, 9_000],
  ]) {
    write({ [name]: lines(copied), "app.log": lines(total) });
    expect(await count()).toEqual([total, note]);
    expect(await count(name)).toEqual([copied]);
  }
});

const middleChanged = lines(8_000).replace(" 4000 done", " 4000 lost");

test.each([
  ["a copy that ends within a line", { "a.log": lines(9), "a.log.bak": lines(5).slice(0, -7) }, 9],
  ["a copy of a log that was rotated since", { "a.log": "x\n", "a.log.1": lines(9), "a.log.bak": lines(5) }, 10],
  ["three copies", { "a.log": lines(9), "a.log.bak": lines(9), "a.log.old": lines(4), "a.log~": lines(6) }, 9],
  ["two equal copies without their log", { "a.log.bak": lines(9), "a.log.old": lines(9) }, 9],
  ["a compressed copy of a log that has grown", { "a.log.gz": gzipSync(lines(5)), "a.log": lines(9) }, 9],
  ["a compressed backup", { "a.log.bak.gz": gzipSync(lines(5)), "a.log": lines(9) }, 9],
  ["a compressed backup in a directory", { "backup/a.log.gz": gzipSync(lines(5)), "a.log": lines(9) }, 9],
  ["a compressed backup of other lines", { "a.log.bak.gz": gzipSync(lines(5, "other")), "a.log": lines(9) }, 14],
  ["two replicas with labels", { "a.log.web1": lines(9), "a.log.web2": lines(9) }, 18],
  [
    "a copy of a log that was compressed since",
    { "a.log.1.gz": gzipSync(lines(9_000)), "a.log.bak": lines(8_000) },
    9_000,
  ],
  ["an edited copy of such a log", { "a.log.1.gz": gzipSync(lines(9_000)), "a.log.bak": middleChanged }, 17_000],
  ["a backup that is longer than such a log", { "a.log.1.gz": gzipSync(lines(20)), "a.log.bak": lines(30) }, 50],
  ["a copy of a log with two extensions", { "a.json.log": lines(9), "a.json.log.1": lines(5) }, 9],
  ["two replicas", { "web-1.log": lines(9), "web-2.log": lines(9) }, 18],
  ["two replicas in directories", { "web-1/a.log": lines(9), "web-2/a.log": lines(9) }, 18],
  ["a copy that was edited in the middle", { "a.log": lines(9_000), "a.log.bak": middleChanged }, 17_000],
  [
    "a copy that goes on differently",
    { "a.log": lines(9), "a.log.bak": `${lines(5)}other\n`.replace("other", lines(1)) },
    15,
  ],
  ["two runs without timestamps", { "a.log": "start\nend\n", "a.log.1": "start\nend\n" }, 4],
  ["two runs with one timestamp", { "a.log": lines(1), "a.log.1": lines(1) }, 2],
])("%s", async (_, files, expected) => {
  write(files);
  expect((await count())[0]).toBe(expected);
});

test("A directory of backups opens each file once, and not once per pair", async () => {
  const names = Array.from({ length: 60 }, (_, n) => `archive/app.log.${n + 1}`);
  write(Object.fromEntries(names.map((name, n) => [name, lines(3 + n, `day-${n}`)])));
  const files = names.map((name) => {
    const path = join(directory, name);
    const { ino: inode, size, mtimeMs } = statSync(path);
    return { path, version: { inode, size, mtimeMs, changedMs: undefined, headBytes: size, headCrc32: inode } };
  });
  const open = vi.fn((path: string) => openSync(path, "r"));
  const source = { open, list: vi.fn(), describe: vi.fn() };
  expect(await new PlainCopies().find(files, () => source, Date.now())).toEqual([]);
  expect(open).toHaveBeenCalledTimes(names.length);
});

const hasTar = spawnSync("tar", ["--version"]).status === 0;

test.skipIf(!hasTar)(`An archive beside a log adds only its other members${hasTar ? "" : " (needs tar)"}`, async () => {
  write({ "in/app.log": lines(5), "in/other.log": lines(2, "other"), "logs/app.log": lines(9) });
  spawnSync("tar", ["-czf", "logs/old.tgz", "in"], { cwd: directory });
  expect(await count("logs")).toEqual([11, '"logs/old.tgz/in/app.log" was skipped: "logs/app.log" has all its lines.']);
});
