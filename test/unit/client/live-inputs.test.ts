import {
  appendFileSync,
  copyFileSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { LiveInputs } from "../../../src/client/local/live-inputs.js";
import { inspectInputs } from "../../../src/sources/local/inputs.js";
import { withWholeLines } from "../../../src/sources/local/whole-lines.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

let directory: string;
let log: string;

beforeEach(() => {
  directory = temporaryDirectory("followed");
  log = join(directory, "access.log");
  writeFileSync(log, "monday\n");
  writeFileSync(`${log}.9`, "last week\n");
});
afterEach(() => removeDirectory(directory));

const namesOf = async (logs: LiveInputs) => (await logs.files()).map((path) => basename(path));

describe("a followed log", () => {
  it("keeps its identity while it grows", async () => {
    const logs = new LiveInputs([log]);
    await logs.files();
    appendFileSync(log, "noon\n");
    expect(await namesOf(logs)).toEqual(["access.log"]);
  });

  it("is found again when it is renamed or compressed, until it is removed", async () => {
    const logs = new LiveInputs([log]);
    await logs.files();
    renameSync(log, `${log}.1`);
    expect(await namesOf(logs)).toEqual(["access.log.1"]);
    writeFileSync(log, "tuesday\n");
    expect(await namesOf(logs)).toEqual(["access.log.1", "access.log"]);
    writeFileSync(`${log}.1.gz`, gzipSync(readFileSync(`${log}.1`)));
    expect(await namesOf(logs)).toEqual(["access.log.1", "access.log"]);
    renameSync(`${log}.1.gz`, `${log}.2.gz`);
    renameSync(log, `${log}.1`);
    writeFileSync(log, "");
    expect((await namesOf(logs)).sort()).toEqual(["access.log", "access.log.1", "access.log.2.gz"]);
    rmSync(`${log}.2.gz`);
    expect(await namesOf(logs)).toEqual(["access.log.1", "access.log"]);
  });

  it("is found in its copy after truncation, even if it has grown past its old size", async () => {
    const logs = new LiveInputs([log]);
    await logs.files();
    copyFileSync(log, `${log}-20260302`);
    writeFileSync(log, "tuesday, at length\n");
    expect(await namesOf(logs)).toEqual(["access.log-20260302", "access.log"]);
  });

  it("appears once if its predecessor was named too", async () => {
    writeFileSync(`${log}.1`, "sunday\n");
    const logs = new LiveInputs([log, `${log}.1`]);
    await logs.files();
    renameSync(`${log}.1`, `${log}.2`);
    renameSync(log, `${log}.1`);
    writeFileSync(log, "tuesday\n");
    expect((await namesOf(logs)).sort()).toEqual(["access.log", "access.log.1", "access.log.2"]);
  });

  it("is found if it was empty, and if there was no poll between two rotations", async () => {
    writeFileSync(log, "");
    const logs = new LiveInputs([log]);
    await logs.files();
    renameSync(log, `${log}.2`);
    appendFileSync(`${log}.2`, "monday\n");
    writeFileSync(`${log}.1`, "tuesday\n");
    writeFileSync(log, "wednesday\n");
    expect((await namesOf(logs)).sort()).toEqual(["access.log", "access.log.1", "access.log.2"]);
  });

  it("is found next to a link's target, and under any name that it is moved to", async () => {
    symlinkSync(log, join(directory, "current"));
    const logs = new LiveInputs([join(directory, "current")]);
    await logs.files();
    renameSync(log, `${log}.old`);
    writeFileSync(log, "tuesday\n");
    expect(await namesOf(logs)).toEqual(["access.log.old", "current"]);
  });

  it("does not mistake a backup, another log or an older file for part of itself", async () => {
    const logs = new LiveInputs([log]);
    await logs.files();
    for (const name of ["access.log.bak", "access.log.tmp", "access-2.log", "access-other.log", "access.log.8.gz"]) {
      copyFileSync(log, join(directory, name));
    }
    utimesSync(`${log}.8.gz`, new Date(2020, 0), new Date(2020, 0));
    writeFileSync(join(directory, "new"), "monday\nnoon\n");
    renameSync(join(directory, "new"), log);
    expect(await namesOf(logs)).toEqual(["access.log"]);
  });

  it("continues without a named file that is removed", async () => {
    writeFileSync(`${log}.1`, "");
    const logs = new LiveInputs([log, `${log}.1`]);
    await logs.files();
    rmSync(`${log}.1`);
    expect(await namesOf(logs)).toEqual(["access.log"]);
  });

  it("keeps a name that matches no file, and a glob", async () => {
    const logs = new LiveInputs([log]);
    await logs.files();
    rmSync(log);
    expect(await namesOf(logs)).toEqual(["access.log"]);
    expect(await namesOf(new LiveInputs([`${log}*`, join(directory, "typo")]))).toEqual(["access.log*", "typo"]);
  });
});

describe("a line without a newline", () => {
  const sizeOf = async (text: string, laterMs: number) => {
    writeFileSync(log, text);
    return withWholeLines(await inspectInputs([log]), Date.now() + laterMs)[0]?.size;
  };
  const large = "a whole line\n".repeat(700_000);

  it("is held back in a large log that is being written", async () => {
    expect(await sizeOf(`${large}half`, 0)).toBe(large.length);
    expect(await sizeOf(large, 0)).toBe(large.length);
  });

  it("counts in a small log, and in one that is no longer written", async () => {
    expect(await sizeOf("whole\nhalf", 0)).toBe(10);
    expect(await sizeOf(`${large}half`, 120_000)).toBe(large.length + 4);
  });
});
