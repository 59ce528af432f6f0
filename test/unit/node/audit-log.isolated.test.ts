import { appendFileSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type AuditEntry, AuditLog } from "../../../src/node/data-dir/audit-log.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const disk = vi.hoisted(() => ({ freeBytes: Number.POSITIVE_INFINITY }));

// A full disk stores as much of a write as fits.
vi.mock("node:fs", async (original) => {
  const fs = await original<typeof import("node:fs")>();
  const appendFileSync: typeof fs.appendFileSync = (path, data, options) => {
    fs.appendFileSync(path, data.slice(0, disk.freeBytes), options);
    if (data.length > disk.freeBytes) throw Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
  };
  return { ...fs, appendFileSync };
});

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory("audit");
});
afterEach(() => removeDirectory(directory));

const entryOf = (job: string): AuditEntry => ({
  ...{ time: "2026-03-02T10:00:00.000Z", name: "ada", from: "10.0.0.9:1", call: "Jobs.Submit", job, sql: "SELECT 1" },
  ...{ sources: ["web"], outcome: "OK" },
});
const jobsIn = (file: string): readonly string[] =>
  readFileSync(join(directory, file), "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => (JSON.parse(line) as { job: string }).job);

test("Eight files are kept, the oldest lines are dropped, and a restart appends", () => {
  const twoLines = 2 * Buffer.byteLength(`${JSON.stringify(entryOf("10"))}\n`);
  for (let job = 10; job < 40; job += 1) new AuditLog(directory, twoLines).write(entryOf(String(job)));
  const older = [1, 2, 3, 4, 5, 6, 7].map((age) => `audit.log.${age}`);
  expect(readdirSync(directory).sort()).toEqual(["audit.log", ...older]);
  expect(jobsIn("audit.log")).toEqual(["38", "39"]);
  expect(jobsIn("audit.log.7")).toEqual(["24", "25"]);
});

const gapsAndJobs = (): readonly unknown[] =>
  readFileSync(join(directory, "audit.log"), "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as AuditEntry)
    .map(({ missing, job }) => missing ?? job);

test.each([false, true])(
  "A full disk tears no line, and one entry counts the missing ones (restart: %s)",
  (restarts) => {
    let log = new AuditLog(directory);
    log.write(entryOf("a"));
    disk.freeBytes = 30;
    for (const job of ["b", "c", "d"]) expect(() => log.write(entryOf(job))).toThrow("no space");
    expect(gapsAndJobs()).toEqual(["a"]);
    if (restarts) log = new AuditLog(directory);
    disk.freeBytes = Number.POSITIVE_INFINITY;
    log.write(entryOf("e"));
    new AuditLog(directory).write(entryOf("f"));
    expect(gapsAndJobs()).toEqual(["a", 3, "e", "f"]);
  },
);

test("A line that a crash cut off counts as a missing entry", () => {
  new AuditLog(directory).write(entryOf("a"));
  appendFileSync(join(directory, "audit.log"), '{"time":"2026-');
  new AuditLog(directory).write(entryOf("b"));
  expect(gapsAndJobs()).toEqual(["a", 1, "b"]);
});
