import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { FORMATS } from "../../../src/engine/formats/definitions/formats.js";
import type { MapPlan } from "../../../src/engine/plan.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { LocalPool } from "../../../src/executor/local-pool.js";
import { ThreadPool } from "../../../src/executor/thread-pool.js";
import { THREAD_PROGRAM } from "../../../src/executor/thread-program.js";
import type { Executor, PartialHandle, ScanRange } from "../../../src/ports/executor.js";
import { fieldsOfFormats } from "../../../src/sources/model/format-fields.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const FAULTS = join(packageRoot(), "test/faults/deadly-reads.cjs");
/** Far longer than a step takes on a busy machine, and short enough to wait for four times. */
const STALL_TIMEOUT_MS = 5_000;
const PROGRAM = { ...THREAD_PROGRAM, nodeFlags: ["--require", FAULTS], stallTimeoutMs: STALL_TIMEOUT_MS };
const CHUNK_BYTES = 4 * 1024 * 1024;
const MEMORY_BYTES = 2 ** 30;
const DEADLY_BYTE = CHUNK_BYTES + 1_500_000;
const LINE = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" 200 7 "-" "agent"\n';
const BYTES = LINE.length * Math.floor((3.5 * CHUNK_BYTES) / LINE.length);

const directory = temporaryDirectory("pools");
const logPath = join(directory, "a.log");
beforeAll(() => {
  writeFileSync(logPath, LINE.repeat(BYTES / LINE.length));
  // This process scans too, so it gets the same faults as its threads and children.
  createRequire(import.meta.url)(FAULTS);
});
afterEach(() => {
  delete process.env.DEADLY_READ;
});
afterAll(() => removeDirectory(directory));

const { map } = compileQuery("SELECT status, count(*) GROUP BY status", {
  nowMs: 0,
  fields: fieldsOfFormats(FORMATS.map(({ name }) => name)),
}) as { readonly map: MapPlan };

const range: ScanRange = {
  locator: { kind: "file", path: logPath },
  format: "combined",
  start: 0,
  end: BYTES,
  scanSize: BYTES,
  fileName: logPath,
  nodeName: null,
  fileIndex: 0,
};

const scan = (pool: Executor, ranges = [range]): Promise<PartialHandle> =>
  new Promise((resolve, reject) => {
    pool.scan({ work: "vertex", map, ranges }, { onDone: resolve, onFailed: reject });
  });

/** The sealed partial without any faults. */
async function soundPartial(): Promise<Uint8Array> {
  const pool = new LocalPool(1, MEMORY_BYTES);
  try {
    return (await scan(pool)).encoded();
  } finally {
    pool.close();
  }
}

const harm = (how: string, times?: number): void => {
  const counter = join(directory, `counter-${how}-${times}-${performance.now()}`);
  process.env.DEADLY_READ = JSON.stringify({ how, file: "a.log", at: DEADLY_BYTE, times, counter });
};

const openNodePool = (): ThreadPool =>
  new ThreadPool(1, { bytes: MEMORY_BYTES, directory, wayOut: "" }, { program: PROGRAM });

const POOLS: readonly (readonly [string, () => Executor & { close(): unknown }])[] = [
  ["a node", openNodePool],
  ["a local query", () => new LocalPool(1, MEMORY_BYTES, false, PROGRAM)],
];

describe.each(POOLS)("The pool of %s", (_which, open) => {
  test.each([
    ["hangs", "hang", 1],
    ["traps", "trap", 1],
    ["dies, and then two isolated processes die", "throw", 3],
  ])("gives the same bytes as a fault-free scan when a thread %s", async (_what, how, times) => {
    const sound = await soundPartial();
    harm(how, times);
    const pool = open();
    try {
      const partial = await scan(pool);
      expect(partial.skipped).toEqual([]);
      expect(Buffer.compare(partial.encoded(), sound)).toBe(0);
    } finally {
      await pool.close();
    }
  });

  test("reports a known error unchanged, without retrying", async () => {
    const pool = open();
    try {
      const missing = { ...range, locator: { kind: "file", path: join(directory, "missing.log") } };
      const scanned = new Promise((resolve, reject) => {
        pool.scan({ work: "vertex", map, ranges: [missing] }, { onDone: resolve, onFailed: reject });
      });
      await expect(scanned).rejects.toMatchObject({ name: "InputError", code: "missing" });
    } finally {
      await pool.close();
    }
  });
});

test("A chunk on which every process hangs is skipped", async () => {
  harm("hang");
  const pool = openNodePool();
  try {
    const partial = await scan(pool);
    expect(partial.skipped).toEqual([{ file: 0, start: CHUNK_BYTES, end: 2 * CHUNK_BYTES }]);
  } finally {
    await pool.close();
  }
});

test("Among small files read together, only the one that crashes every process is skipped", async () => {
  const ranges = Array.from({ length: 5 }, (_, fileIndex): ScanRange => {
    const path = join(directory, `small-${fileIndex}.log`);
    writeFileSync(path, LINE.repeat(10));
    const size = 10 * LINE.length;
    return { ...range, locator: { kind: "file", path }, fileName: path, fileIndex, end: size, scanSize: size };
  });
  process.env.DEADLY_READ = JSON.stringify({ how: "throw", file: "small-3.log", at: 0 });
  const pool = new LocalPool(1, MEMORY_BYTES, false, PROGRAM);
  try {
    const partial = await scan(pool, ranges);
    expect(partial.skipped).toEqual([{ file: 3, start: 0, end: 10 * LINE.length }]);
  } finally {
    pool.close();
  }
});
