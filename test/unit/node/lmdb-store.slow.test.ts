import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { open } from "lmdb";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { JobId, VertexKey } from "../../../src/base/ids.js";
import { ForeignStoreError } from "../../../src/node/adapters/lmdb/environment.js";
import { openLmdbStore } from "../../../src/node/adapters/lmdb/store.js";
import type { VertexCacheOptions } from "../../../src/node/adapters/lmdb/vertex-cache.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { putRecord, recordsOf } from "../../support/store.js";

const VERTEX = "vertex" as VertexKey;
const PARTIAL = Buffer.from("a partial that is easy to find in the file".repeat(200));

const PAGE_BYTES = 4096;

let dataDir = "";
const storePath = (): string => join(dataDir, "store.lmdb");
const verticesPath = (): string => join(dataDir, "vertices.lmdb");

beforeEach(() => {
  dataDir = temporaryDirectory("store");
});
afterEach(() => {
  vi.unstubAllEnvs();
  removeDirectory(dataDir);
});

async function withStore<Result>(
  use: (opened: Awaited<ReturnType<typeof openLmdbStore>>) => Promise<Result>,
  options: Partial<VertexCacheOptions> = {},
): Promise<Result> {
  const opened = await openLmdbStore(dataDir, options);
  try {
    return await use(opened);
  } finally {
    await opened.store.close();
  }
}

const fill = (): Promise<void> =>
  withStore(async ({ store }) => {
    store.putVertex(VERTEX, PARTIAL);
    for (let index = 0; index < 50; index += 1) await putRecord(store, `job${index}`, "record".repeat(2_000));
  });

const isOnDisk = () => [readFileSync(storePath()).includes("secret"), readFileSync(verticesPath()).includes(PARTIAL)];

test("An open store erases deleted values, and loses no write that overlaps with that", async () => {
  await fill();
  await withStore(async ({ store }) => {
    for (const round of [1, 2]) {
      await putRecord(store, "gone", "secret".repeat(20_000));
      store.putVertex(VERTEX, PARTIAL);
      expect(isOnDisk()).toEqual([true, true]);
      store.deleteRecord("gone" as JobId);
      const writes = [putRecord(store, `before${round}`, "kept")];
      let isErasing = true;
      const erasing = Promise.all([store.eraseDeleted(), store.eraseDeleted()]).finally(() => {
        isErasing = false;
      });
      for (let count = 0; isErasing; count += 1) {
        writes.push(putRecord(store, `during${round}`, String(count)));
        expect(Object.keys(recordsOf(store)).length).toBeGreaterThanOrEqual(50);
        await setImmediate();
      }
      await Promise.all([erasing, ...writes]);
      expect(isOnDisk()).toEqual([false, false]);
      expect(Buffer.from(store.loadRecords().get(`during${round}` as JobId)).toString()).toBe(
        String(writes.length - 2),
      );
    }
    store.putVertex(VERTEX, Buffer.from("new"));
  });
  await withStore(async ({ store, damaged }) => {
    expect([damaged, Object.keys(recordsOf(store)).length, store.hasVertex(VERTEX)]).toEqual([[], 54, true]);
  });
});

test("The next start finishes an erasure, and keeps the other values", async () => {
  await fill();
  await withStore(async ({ store }) => {
    await putRecord(store, "gone", "secret".repeat(20_000));
    store.deleteRecord("gone" as JobId);
    store.clearVertices();
  });
  writeFileSync(join(dirname(storePath()), "erase-free-pages"), "");
  expect(isOnDisk()).toEqual([true, true]);
  await withStore(async ({ store }) => {
    expect(Object.keys(recordsOf(store))).toHaveLength(50);
    store.putVertex(VERTEX, Buffer.from("new"));
  });
  expect(isOnDisk()).toEqual([false, false]);
  await withStore(async ({ store }) => expect(store.hasVertex(VERTEX)).toBe(true));
});

test("Stored values survive closing and reopening", async () => {
  await fill();
  await withStore(async ({ store, damaged }) => {
    expect(damaged).toEqual([]);
    expect(Object.keys(recordsOf(store))).toHaveLength(50);
    expect(Buffer.compare(store.getVertex(VERTEX) ?? Buffer.alloc(0), PARTIAL)).toBe(0);
  });
});

test("A vertex with a flipped bit is treated as absent", async () => {
  await fill();
  const file = readFileSync(verticesPath());
  const at = file.indexOf("easy to find");
  expect(at).toBeGreaterThan(0);
  file[at] = (file[at] ?? 0) ^ 1;
  writeFileSync(verticesPath(), file);
  await withStore(async ({ store }) => {
    expect(store.hasVertex(VERTEX)).toBe(false);
    expect(store.getVertex(VERTEX)).toBeUndefined();
  });
});

test.each([
  ["truncated to half its size", () => truncateSync(storePath(), 256 * 1024)],
  ["truncated to a few bytes", () => truncateSync(storePath(), 10)],
  ["overwritten with other bytes", () => writeFileSync(storePath(), Buffer.alloc(400_000, "not a database "))],
  ["zeroed", () => writeFileSync(storePath(), Buffer.alloc(400_000))],
])("A store that was %s is moved aside or comes up empty, and the node starts", async (_how, damage) => {
  await fill();
  damage();
  await withStore(async ({ store, damaged }) => {
    if (damaged[0] !== undefined) {
      expect(damaged[0].reason).not.toBe("");
      expect(readdirSync(dataDir)).toContain("store.lmdb.damaged-1");
    }
    expect(recordsOf(store)).toEqual({});
    expect(await putRecord(store, "new", "record")).toBe(true);
    expect(recordsOf(store)).toEqual({ new: "record" });
  });
});

test("A truncated store is reported as damaged, with the reason", async () => {
  await fill();
  truncateSync(storePath(), 256 * 1024);
  await withStore(async ({ damaged }) => {
    expect(damaged[0]?.reason).toMatch(/truncated|SIGBUS|corrupt/i);
  });
});

test("A store with a damaged free list is moved aside, since it would be readable but not writable", async () => {
  await fill();
  await withStore(async ({ store }) => {
    for (let index = 0; index < 50; index += 1) await putRecord(store, `job${index}`, "other".repeat(3_000));
  });
  zeroFreeList(storePath());
  await withStore(async ({ store, damaged }) => {
    expect(damaged[0]?.reason).toMatch(/MDB_|SIG/);
    for (let index = 0; index < 50; index += 1) expect(await putRecord(store, `new${index}`, "record")).toBe(true);
  });
});

/** LMDB's two meta pages have the root of the list of free pages at byte 88 and the transaction's number at byte 152. */
function zeroFreeList(path: string): void {
  const file = readFileSync(path);
  const metas = [0, PAGE_BYTES].map((at) => ({
    transaction: file.readBigUInt64LE(at + 152),
    root: Number(file.readBigUInt64LE(at + 88)),
  }));
  const newest = metas.reduce((one, other) => (other.transaction > one.transaction ? other : one));
  expect(newest.root).toBeGreaterThan(1);
  file.fill(0, newest.root * PAGE_BYTES, (newest.root + 1) * PAGE_BYTES);
  writeFileSync(path, file);
}

test("A vertex store with a damaged value length is moved aside, since reading it would crash", async () => {
  await fill();
  lengthenValue(verticesPath(), VERTEX);
  await withStore(async ({ store, damaged }) => {
    expect(damaged).toEqual([{ movedTo: `${verticesPath()}.damaged-1`, reason: expect.stringMatching(/SIG/) }]);
    expect(Object.keys(recordsOf(store))).toHaveLength(50);
    expect(store.hasVertex(VERTEX)).toBe(false);
    store.putVertex(VERTEX, PARTIAL);
    expect(store.hasVertex(VERTEX)).toBe(true);
  });
});

/** LMDB writes the low half of a value's length, its high half, flags and the length of the key in front of the key. */
function lengthenValue(path: string, key: string): void {
  const file = readFileSync(path);
  const header = file.indexOf(key) - 8;
  expect(file.readUInt16LE(header) + 65_536 * file.readUInt16LE(header + 2)).toBe(PARTIAL.length + 4);
  file.writeUInt16LE(0x2000, header + 2);
  writeFileSync(path, file);
}

test("A vertex is in the file as soon as it is put, even if the process is killed then", async () => {
  const left = temporaryDirectory("left");
  await withStore(({ store }) => {
    for (let index = 0; index < 20; index += 1) store.putVertex(`vertex-${index}` as VertexKey, PARTIAL);
    copyFileSync(verticesPath(), join(left, "vertices.lmdb"));
    return Promise.resolve();
  });
  removeDirectory(dataDir);
  dataDir = left;
  await withStore(({ store, damaged }) => {
    expect(damaged).toEqual([]);
    for (let index = 0; index < 20; index += 1) {
      expect(Buffer.compare(store.getVertex(`vertex-${index}` as VertexKey) ?? Buffer.alloc(0), PARTIAL)).toBe(0);
    }
    return Promise.resolve();
  });
});

test("Another program's file is rejected by name, and left untouched", async () => {
  const foreign = open({ path: storePath(), noSubdir: true });
  await foreign.put("hello", { of: "somebody else" });
  await foreign.close();
  const before = readFileSync(storePath());
  await expect(openLmdbStore(dataDir)).rejects.toThrow(ForeignStoreError);
  await expect(openLmdbStore(dataDir)).rejects.toThrow(
    /store\.lmdb is an LMDB file but not a logmr store .*hello.*--data-dir/,
  );
  expect(Buffer.compare(readFileSync(storePath()), before)).toBe(0);
});

test("A module that the node preloads does not affect the check", async () => {
  await fill();
  vi.stubEnv("NODE_OPTIONS", "--require ./not-in-the-package.cjs");
  await withStore(async ({ store }) => expect(Object.keys(recordsOf(store))).toHaveLength(50));
});

test.skipIf(process.platform === "win32").each([
  ["is killed from outside", "kill -KILL $$"],
  ["crashes with any file", "kill -SEGV $$"],
  ["fails with any file", "echo 'Error: cannot load the addon' >&2; exit 1"],
  ["cannot start", undefined],
])("If the check %s, the store stays in place and the error names it", async (_how, script) => {
  await fill();
  const [before, program] = [readFileSync(storePath()), join(dataDir, "program")];
  if (script !== undefined) writeFileSync(program, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const { execPath } = process;
  process.execPath = program;
  try {
    await expect(openLmdbStore(dataDir)).rejects.toThrow(/^cannot check .*\.lmdb: .*The file was not changed/);
  } finally {
    process.execPath = execPath;
  }
  expect(readdirSync(dataDir).filter((name) => name.includes("damaged"))).toEqual([]);
  expect(Buffer.compare(readFileSync(storePath()), before)).toBe(0);
});

test("A store whose lock file cannot be opened stays in place", async () => {
  await fill();
  rmSync(`${storePath()}-lock`);
  mkdirSync(`${storePath()}-lock`);
  await expect(openLmdbStore(dataDir)).rejects.toThrow(/^cannot check .*store\.lmdb: EISDIR/);
  expect(readdirSync(dataDir).filter((name) => name.includes("damaged"))).toEqual([]);
});

test("A store that was opened but never written is recognized as ours", async () => {
  await withStore(() => Promise.resolve());
  await withStore(async ({ damaged }) => expect(damaged).toEqual([]));
});

test.each([
  ["5% of a small disk", 20_000_000, 1_000_000],
  ["1 GiB of a large disk", 2 ** 40, 2 ** 30],
])("Vertices leave %s free, and records are still stored", async (_what, totalBytes, spared) => {
  const other = "other" as VertexKey;
  const next = "next" as VertexKey;
  const disk = () => ({ freeBytes: spared + PARTIAL.length + 1, totalBytes });
  await withStore(
    async ({ store }) => {
      store.putVertex(other, PARTIAL);
      store.putVertex(next, PARTIAL);
      expect([store.hasVertex(other), store.hasVertex(next)]).toEqual([true, false]);
      expect(await putRecord(store, "still", "kept")).toBe(true);
    },
    { disk },
  );
});

test("Nothing is written to a full disk, and records are refused", async () => {
  let freeBytes = 10 * 1024 ** 2;
  const disk = () => ({ freeBytes, totalBytes: 20 * 1024 ** 2 });
  await withStore(
    async ({ store }) => {
      expect(await putRecord(store, "before", "kept")).toBe(true);
      freeBytes = 100_000;
      expect(await putRecord(store, "full", "refused")).toBe(false);
      expect(recordsOf(store)).toEqual({ before: "kept" });
      freeBytes = 1024 ** 2;
      expect(await putRecord(store, "after", "kept again")).toBe(true);
      expect(recordsOf(store)).toEqual({ before: "kept", after: "kept again" });
    },
    { disk },
  );
});

test("Over its quota the store keeps records and no more vertices", async () => {
  await fill();
  const other = "other" as VertexKey;
  await withStore(
    async ({ store }) => {
      store.putVertex(other, PARTIAL);
      expect(store.hasVertex(other)).toBe(false);
      expect(await putRecord(store, "still", "kept")).toBe(true);
    },
    { vertexQuotaBytes: 1_000 },
  );
});

/** Flushes pending writes, which reach the disk in call order. */
const written = (store: Parameters<typeof putRecord>[0]): Promise<boolean> => putRecord(store, "behind", "them");

test("Over its quota, the least recently used vertices are evicted, even across restarts", async () => {
  const keys = Array.from({ length: 12 }, (_, index) => `vertex-${index}` as VertexKey);
  const [first, second, ...others] = keys;
  if (first === undefined || second === undefined) throw new Error("expected keys");
  await withStore(async ({ store }) => {
    store.putVertex(first, PARTIAL);
    store.putVertex(second, PARTIAL);
    await written(store);
  });
  await withStore(
    async ({ store }) => {
      for (const key of others) {
        expect(store.getVertex(first)).toBeDefined();
        store.putVertex(key, PARTIAL);
        await written(store);
      }
      expect(store.hasVertex(first)).toBe(true);
      expect(store.hasVertex(second)).toBe(false);
      const kept = others.map((key) => store.hasVertex(key));
      expect(kept.at(-1)).toBe(true);
      expect(kept.indexOf(true)).toBeGreaterThan(0);
      expect(kept.slice(kept.indexOf(true))).not.toContain(false);
    },
    { vertexQuotaBytes: 8 * PARTIAL.length },
  );
});

test("Vertices without usage history are evicted in rotation", async () => {
  const keys = Array.from({ length: 40 }, (_, index) => `vertex-${String(index).padStart(2, "0")}` as VertexKey);
  await withStore(
    async ({ store }) => {
      for (const key of keys) {
        store.putVertex(key, PARTIAL);
        await written(store);
      }
      const kept = keys.filter((key) => store.hasVertex(key));
      expect(kept.slice(-3)).toEqual(keys.slice(-3));
      expect(kept.length).toBeGreaterThan(3);
      expect(kept.length).toBeLessThan(8);
    },
    { vertexQuotaBytes: 8 * PARTIAL.length, lruSize: 3 },
  );
});

test("A vertex is silently not stored if the disk cannot be inspected", async () => {
  const disk = (): never => {
    throw new Error("ENOENT: no such file or directory, statfs");
  };
  await withStore(
    async ({ store }) => {
      store.putVertex(VERTEX, PARTIAL);
      expect(store.hasVertex(VERTEX)).toBe(false);
    },
    { disk },
  );
});
