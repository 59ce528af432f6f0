import { appendFileSync, copyFileSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { FollowedLogs } from "../../../src/node/embedded/followed-logs.js";
import { inspectInputs } from "../../../src/node/embedded/inputs.js";
import { withWholeLines } from "../../../src/node/embedded/whole-lines.js";

let directory: string;
let log: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "logmr-followed-"));
  log = join(directory, "access.log");
  writeFileSync(log, "monday\n");
  writeFileSync(`${log}.9`, "last week\n");
});
afterEach(() => rmSync(directory, { recursive: true }));

const namesOf = async (logs: FollowedLogs) => (await logs.files()).map((path) => basename(path));

describe("a followed log", () => {
  it("is itself while it grows", async () => {
    const logs = new FollowedLogs([log]);
    await logs.files();
    appendFileSync(log, "noon\n");
    expect(await namesOf(logs)).toEqual(["access.log"]);
  });

  it("is found again when it is renamed, packed, and until it is removed", async () => {
    const logs = new FollowedLogs([log]);
    await logs.files();
    renameSync(log, `${log}.1`);
    expect(await namesOf(logs)).toEqual(["access.log.1"]);
    writeFileSync(log, "tuesday\n");
    expect(await namesOf(logs)).toEqual(["access.log.1", "access.log"]);
    writeFileSync(`${log}.2.gz`, gzipSync(readFileSync(`${log}.1`)));
    expect(await namesOf(logs)).toEqual(["access.log.1", "access.log"]);
    renameSync(log, `${log}.1`);
    writeFileSync(log, "");
    expect(await namesOf(logs)).toEqual(["access.log.2.gz", "access.log.1", "access.log"]);
    rmSync(`${log}.2.gz`);
    expect(await namesOf(logs)).toEqual(["access.log.1", "access.log"]);
  });

  it("is found in its copy when it is cut, also if it has grown past its old size", async () => {
    const logs = new FollowedLogs([log]);
    await logs.files();
    copyFileSync(log, `${log}-20260302`);
    writeFileSync(log, "tuesday, at length\n");
    expect(await namesOf(logs)).toEqual(["access.log-20260302", "access.log"]);
  });

  it("is there once if its predecessor was named too", async () => {
    writeFileSync(`${log}.1`, "sunday\n");
    const logs = new FollowedLogs([log, `${log}.1`]);
    await logs.files();
    renameSync(`${log}.1`, `${log}.2`);
    renameSync(log, `${log}.1`);
    writeFileSync(log, "tuesday\n");
    expect((await namesOf(logs)).sort()).toEqual(["access.log", "access.log.1", "access.log.2"]);
  });

  it("keeps a name that means no file, and a glob", async () => {
    const logs = new FollowedLogs([log]);
    await logs.files();
    rmSync(log);
    expect(await namesOf(logs)).toEqual(["access.log"]);
    expect(await namesOf(new FollowedLogs([`${log}*`, join(directory, "typo")]))).toEqual(["access.log*", "typo"]);
  });
});

describe("a line without its line break", () => {
  const sizeOf = async (text: string, laterMs: number) => {
    writeFileSync(log, text);
    return withWholeLines(await inspectInputs([log]), Date.now() + laterMs)[0]?.size;
  };
  const large = "a whole line\n".repeat(700_000);

  it("waits in a large log that is being written", async () => {
    expect(await sizeOf(`${large}half`, 0)).toBe(large.length);
    expect(await sizeOf(large, 0)).toBe(large.length);
  });

  it("counts in a small log, and in one that has ended", async () => {
    expect(await sizeOf("whole\nhalf", 0)).toBe(10);
    expect(await sizeOf(`${large}half`, 120_000)).toBe(large.length + 4);
  });
});
