import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { AttemptNotes } from "../../../src/executor/isolation/attempt-notes.js";
import { ThreadPool } from "../../../src/executor/thread-pool.js";
import { warmThreads, warmUpLines } from "../../../src/node/warm-threads.js";
import type { Executor, PartialHandle, ScanTask } from "../../../src/ports/executor.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("warm");
afterAll(() => removeDirectory(directory));

/** A pool whose scans are given to `scan`. */
function poolOf(threads: number, scan: (task: ScanTask) => Error | undefined): Executor {
  const events: Executor["scan"] = (task, { onDone, onFailed }) => {
    const error = scan(task);
    if (error === undefined) onDone({ encoded: () => new Uint8Array() } satisfies PartialHandle);
    else onFailed(error);
    return () => undefined;
  };
  const never = (): never => {
    throw new Error("only scans are expected");
  };
  const slices = {
    ...{ isSliceable: never, hasSideTables: never, topKOrder: never },
    ...{ sizeOf: never, topKCandidatesOf: never, minResultBytes: never },
  };
  return { threads, scan: events, merge: never, finish: never, slices };
}

test("Each thread scans the built-in lines, which all parse, and no file is left", async () => {
  const pool = new ThreadPool(2, { bytes: 2 ** 28, directory, wayOut: "" });
  const tasks: ScanTask[] = [];
  const scans = poolOf(2, (task) => void tasks.push(task));
  await warmThreads(scans, directory);
  expect(tasks).toHaveLength(2);
  const [task] = tasks;
  expect(readdirSync(directory)).toEqual([]);
  const path = join(directory, "again.log");
  writeFileSync(path, warmUpLines());
  try {
    const ranges = task?.ranges.map((range) => ({ ...range, locator: { kind: "file", path } })) ?? [];
    const { map, work } = task ?? { map: undefined, work: "" };
    if (map === undefined) throw new Error("nothing was scanned");
    const partial = new Promise<PartialHandle>((onDone, onFailed) => {
      pool.scan({ work, map, ranges }, { onDone, onFailed });
    });
    expect((await partial).encoded().length).toBeGreaterThan(1_000);
  } finally {
    await pool.close();
    rmSync(path);
  }
});

test("A node starts even if its threads cannot scan, or its directory is not writable", async () => {
  await warmThreads(
    poolOf(1, () => new Error("no memory")),
    directory,
  );
  expect(readdirSync(directory)).toEqual([]);
  await warmThreads(
    poolOf(1, () => undefined),
    join(directory, "missing"),
  );
});

test("A crash during warm-up implicates no file, because no chunk is recorded", async () => {
  const notes = new AttemptNotes(join(directory, "attempts"), 1);
  const pool = new ThreadPool(1, { bytes: 2 ** 28, directory, wayOut: "" }, { notes });
  try {
    writeFileSync(notes.path, "untouched");
    await warmThreads(pool, directory);
    expect(readFileSync(notes.path, "utf8")).toBe("untouched");
  } finally {
    await pool.close();
    rmSync(notes.path);
  }
});
