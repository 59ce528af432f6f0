import {
  appendFileSync,
  closeSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { unrotatedPath } from "../../../src/base/rotated-names.js";
import type { FilePosition } from "../../../src/sources/follow/followed-file.js";
import { Follower } from "../../../src/sources/follow/follower.js";
import { type LogPlace, localPlace, sourcePlace } from "../../../src/sources/follow/log-place.js";

/** Reads everything that a follower yields, and keeps its positions as a client would. */
class Reader {
  text = "";
  readonly gaps: string[] = [];
  readonly gapPaths: string[] = [];
  readonly #place: LogPlace;
  readonly #positions = new Map<number, FilePosition>();
  readonly #startedAtMs = Date.now();
  #follower: Follower;

  constructor(place: LogPlace, ageMs?: number) {
    this.#place = place;
    this.#follower = new Follower(place, { temporaryDirectory: tmpdir(), ageMs });
    readers.push(this);
  }

  async poll(maxBytes = 1 << 20): Promise<void> {
    await this.#follower.poll();
    for (const file of this.#follower.unread()) {
      const read = file.read(maxBytes);
      const count = (read?.bytes.lastIndexOf("\n") ?? -1) + 1;
      this.text += read?.bytes.toString("utf8", 0, count) ?? "";
      read?.advance(count);
    }
    const { positions, removed, gaps } = this.#follower.takeChanges();
    for (const position of positions) this.#positions.set(position.id, position);
    for (const id of removed) this.#positions.delete(id);
    this.gaps.push(...gaps.map(({ kind }) => kind));
    this.gapPaths.push(...gaps.map(({ path }) => path));
  }

  /** Polls until every timeout has passed. */
  async settle(): Promise<void> {
    for (let second = 0; second < 9; second += 1) {
      await this.poll();
      vi.advanceTimersByTime(1_000);
    }
  }

  /** Forgets everything but the positions, like a node that restarts. */
  restart(): void {
    this.close();
    const start = { positions: [...this.#positions.values()], ageMs: Date.now() - this.#startedAtMs };
    this.#follower = new Follower(this.#place, { temporaryDirectory: tmpdir(), ...start });
  }

  close(): void {
    this.#follower.close();
  }
}

let directory: string;
let log: string;
const readers: Reader[] = [];

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["performance"] });
  directory = mkdtempSync(join(tmpdir(), "logmr-follower-"));
  log = join(directory, "app.log");
  writeFileSync(log, "before\n");
});
afterEach(() => {
  vi.useRealTimers();
  for (const reader of readers.splice(0)) reader.close();
  rmSync(directory, { recursive: true });
});

async function follow(...patterns: string[]): Promise<Reader> {
  const reader = new Reader(localPlace(patterns));
  await reader.poll();
  return reader;
}

function compress(path: string): void {
  writeFileSync(`${path}.gz`, gzipSync(readFileSync(path)));
  rmSync(path);
}

describe("a follower", () => {
  it("starts after the last complete line, and reads new files from their start", async () => {
    appendFileSync(log, "ha");
    const reader = await follow(directory);
    appendFileSync(log, "lf\n");
    writeFileSync(join(directory, "other.log"), "before\nhalf\n");
    await reader.settle();
    expect([reader.text, reader.gaps]).toEqual(["half\nbefore\nhalf\n", []]);
  });

  it("keeps reading a file that is moved away or removed while its writer has it open", async () => {
    const reader = await follow(log);
    const writer = openSync(log, "a");
    rmSync(log);
    await reader.poll();
    writeSync(writer, "late\n");
    closeSync(writer);
    await reader.settle();
    expect([reader.text, reader.gaps]).toEqual(["late\n", []]);
  });

  it.each([
    ["a longer text", "before\nafter\n", "after\n"],
    ["another text", "other\nafter\n", "other\nafter\n"],
    ["the same text, as after a job's next run", "before\n", "before\n"],
  ])("reads what is new if a short file is replaced by %s", async (_, text, expected) => {
    const reader = await follow(log);
    writeFileSync(join(directory, ".new"), text);
    utimesSync(join(directory, ".new"), new Date(), new Date(Date.now() + 1_000));
    renameSync(join(directory, ".new"), log);
    await reader.settle();
    expect([reader.text, reader.gaps]).toEqual([expected, []]);
  });

  it("reads each line once if a short file is delivered again and again", async () => {
    const reader = await follow(directory);
    for (const count of [1, 2, 2, 3]) {
      writeFileSync(join(directory, ".new"), ["10:00:01 a\n", "10:00:02 b\n", "10:00:03 c\n"].slice(0, count).join(""));
      renameSync(join(directory, ".new"), join(directory, "copy.log"));
      await reader.poll();
    }
    await reader.settle();
    expect([reader.text, reader.gaps]).toEqual(["10:00:01 a\n10:00:02 b\n10:00:03 c\n", []]);
  });

  it("reads the rest of a truncated file from its copy, and shows a gap", async () => {
    const reader = await follow(directory);
    appendFileSync(log, "one\n");
    copyFileSync(log, `${log}.1`);
    writeFileSync(log, "two, which is longer than the old file\n");
    await reader.settle();
    expect(reader.text.split("\n").sort()).toEqual(["", "one", "two, which is longer than the old file"]);
    expect(reader.gaps).toEqual(["truncated"]);
  });

  it("does not repeat a copy that lacks the last lines read", async () => {
    const reader = await follow(directory);
    copyFileSync(log, `${log}.1`);
    appendFileSync(log, "one\n");
    await reader.poll();
    writeFileSync(log, "two\n");
    await reader.settle();
    expect(reader.text).toBe("one\ntwo\n");
  });

  it.each([
    ["the whole log", "before\n"],
    ["its start", "bef"],
  ])("does not follow a file with a similar name that has %s, as the output of tee does", async (_name, copied) => {
    writeFileSync(log, "");
    const reader = await follow(log);
    appendFileSync(log, "before\n");
    await reader.poll();
    const output = join(directory, "app.out");
    writeFileSync(output, copied);
    writeFileSync(log, "one\n");
    await reader.poll();
    appendFileSync(output, "one\n");
    await reader.settle();
    expect([reader.text, reader.gaps]).toEqual(["before\none\n", ["truncated"]]);
  });

  it("ignores a binary file that grows", async () => {
    const record = Buffer.from("\x07\0\0\0\n\x91\0\0pts/0\0\0root\0\0\x01\n\0\0", "latin1");
    writeFileSync(join(directory, "wtmp"), record);
    const reader = await follow(directory);
    appendFileSync(join(directory, "wtmp"), record);
    await reader.settle();
    expect([reader.text, reader.gaps]).toEqual(["", []]);
  });

  it("follows a binary file once lines are appended to it", async () => {
    writeFileSync(log, "\x01\0\x02\n");
    const reader = await follow(directory);
    appendFileSync(log, "one\n");
    await reader.settle();
    expect([reader.text, reader.gaps]).toEqual(["one\n", []]);
  });

  it("skips the hole that a writer without O_APPEND leaves after a truncation", async () => {
    const writer = openSync(log, "w");
    writeSync(writer, "before\n");
    const reader = await follow(log);
    for (const line of ["one\n", "two\n"]) {
      truncateSync(log);
      writeSync(writer, line);
      await reader.poll();
    }
    closeSync(writer);
    expect([reader.text, reader.gaps]).toEqual(["one\ntwo\n", ["truncated", "truncated"]]);
  });

  it("shows a gap if a file is removed while nobody follows it", async () => {
    const reader = await follow(log);
    reader.restart();
    appendFileSync(log, "lost\n");
    rmSync(log);
    await reader.settle();
    expect([reader.text, reader.gaps]).toEqual(["", ["removed"]]);
  });

  it.each([true, false])("names the parent of a removed pod only after an interruption: %s", async (isInterrupted) => {
    const pods = join(directory, "pods/");
    const podLog = join(pods, "shop_api-1/api/0.log");
    mkdirSync(join(podLog, ".."), { recursive: true });
    writeFileSync(podLog, "one\n");
    const reader = await follow(pods);
    if (isInterrupted) reader.restart();
    rmSync(join(pods, "shop_api-1"), { recursive: true });
    await reader.settle();
    expect(reader.gapPaths).toEqual(isInterrupted ? [podLog, pods] : []);
  });

  it("continues in a longer file that replaces the log", async () => {
    writeFileSync(log, "a line\n".repeat(1_000));
    const reader = await follow(log);
    writeFileSync(join(directory, "new"), `${"a line\n".repeat(1_000)}one\n`);
    renameSync(join(directory, "new"), log);
    await reader.settle();
    expect([reader.text, reader.gaps]).toEqual(["one\n", []]);
  });

  it("resumes in another copy of a shared directory", async () => {
    const mounts = ["a", "b"].map((name) => join(directory, name));
    for (const mount of mounts) mkdirSync(mount);
    const append = (line: string) => mounts.map((mount) => appendFileSync(join(mount, "app.log"), line));
    const [first, second] = mounts.map((mount) => sourcePlace({ directory: mount, linkTargets: [] }, ["**"]));
    const place = { ...first } as LogPlace;
    append("before\n");
    const reader = new Reader(place);
    await reader.poll();
    append("one\n");
    Object.assign(place, second);
    reader.restart();
    await reader.settle();
    expect([reader.text, reader.gaps]).toEqual(["one\n", []]);
  });

  it("reports a file that is not UTF-8, and ignores old archives", async () => {
    writeFileSync(join(directory, "windows.log"), Buffer.from("\ufeffbefore\n", "utf16le"));
    const reader = await follow(directory);
    writeFileSync(join(directory, "old.log.gz"), gzipSync("old\n"));
    utimesSync(join(directory, "old.log.gz"), new Date(2020, 0), new Date(2020, 0));
    await reader.settle();
    expect([reader.text, reader.gaps]).toEqual(["", ["unreadable"]]);
  });

  it("reads a file that was created since a tail began, on a node that joins later", async () => {
    const reader = new Reader(localPlace([directory]), 60_000);
    await reader.settle();
    expect([reader.text, reader.gaps]).toEqual(["before\n", []]);
  });

  it("reads a log that was written and rotated since a tail began, on a node that joins later", async () => {
    await setTimeout(20);
    appendFileSync(log, "during\n".repeat(50_000));
    renameSync(log, `${log}.1`);
    const reader = new Reader(localPlace([log]), 0);
    writeFileSync(log, "after\n");
    await reader.settle();
    expect([...new Set(reader.text.split("\n"))].sort()).toEqual(["", "after", "during"]);
    expect([reader.gaps, reader.gapPaths]).toEqual([["joined"], [`${log}.1`]]);
  });

  it("reads every line once through any series of rotations, pauses and restarts", async () => {
    const steps = ["write", "write", "burst", "poll", "sip", "wait", "restart", "rename", "copy", "compress"] as const;
    type Plan = (typeof steps)[number][];
    const REUSED_INODE: [Plan, boolean] = [["rename", "compress", "restart", "sip", "write", "copy"], false];
    let run = 0;
    const check = async (plan: Plan, isNamed: boolean): Promise<void> => {
      run += 1;
      const path = join(directory, `${run}`, "app.log");
      mkdirSync(join(path, ".."));
      writeFileSync(path, "before\n");
      const reader = await follow(isNamed ? path : join(path, ".."));
      const written: string[] = [];
      const write = (count: number): void => {
        const lines = Array.from({ length: count }, (_, index) => `line ${written.length + index} of the log`);
        written.push(...lines);
        appendFileSync(path, `${lines.join("\n")}\n`);
      };
      const shift = (): void => {
        for (let age = plan.length; age > 0; age -= 1) {
          for (const suffix of ["", ".gz"]) {
            if (existsSync(`${path}.${age}${suffix}`))
              renameSync(`${path}.${age}${suffix}`, `${path}.${age + 1}${suffix}`);
          }
        }
      };
      for (const step of plan) {
        if (step === "write" || step === "burst") write(step === "write" ? 1 : 400);
        else if (step === "poll" || step === "sip") await reader.poll(step === "sip" ? 1_000 : undefined);
        else if (step === "wait") vi.advanceTimersByTime(6_000);
        else if (step === "restart") reader.restart();
        else if (step === "compress")
          for (const age of [1, 2]) existsSync(`${path}.${age}`) && compress(`${path}.${age}`);
        else {
          shift();
          (step === "rename" ? renameSync : copyFileSync)(path, `${path}.1`);
          writeFileSync(path, "");
        }
      }
      await reader.settle();
      reader.close();
      expect(reader.text.split("\n").slice(0, -1).sort()).toEqual(written.sort());
      if (!plan.includes("copy")) expect(reader.gaps).toEqual([]);
    };
    const plans = fc.array(fc.constantFrom(...steps), { maxLength: 25, size: "max" });
    await fc.assert(fc.asyncProperty(plans, fc.boolean(), check), { numRuns: 100, examples: [REUSED_INODE] });
  });
});

it.each([
  ["access.log.2.gz", "access.log"],
  ["access.log-20260302", "access.log"],
  ["access.1.log", "access.log"],
  ["access-2026-03-02.log.zst", "access.log"],
  ["0.log.20260302-101010", "0.log"],
  ["syslog.1", "syslog"],
  ["app.log-20260302T101500Z", "app.log"],
  ["app.log-20260302T101500Z-d5cc2a68", "app.log"],
  ["access-2.log", "access-2.log"],
  ["access.log.bak", "access.log.bak"],
])("%s was rotated from %s", (name, original) => {
  expect(unrotatedPath(`logs/${name}`)).toBe(`logs/${original}`);
});
