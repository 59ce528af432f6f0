import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { VertexKey } from "../../../src/base/ids.js";
import { sealValue } from "../../../src/base/sealed-value.js";
import { type OpenedStore, openLmdbStore } from "../../../src/node/adapters/lmdb/store.js";
import type { VertexCacheOptions } from "../../../src/node/adapters/lmdb/vertex-cache.js";
import type { StoredPartial } from "../../../src/ports/stored-partial.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const PARTIAL = Buffer.alloc(100_000, "a large partial ");
const key = (name: string): VertexKey => name as VertexKey;

let dataDir = "";
beforeEach(() => {
  dataDir = temporaryDirectory("files");
});
afterEach(() => removeDirectory(dataDir));

type Opened = OpenedStore["store"];

async function withStore(use: (store: Opened) => unknown, options: Partial<VertexCacheOptions> = {}): Promise<void> {
  const { store } = await openLmdbStore(dataDir, options);
  try {
    await use(store);
  } finally {
    await store.close();
  }
}

/** Writes a draft, as a thread would. */
function write(store: Opened, name: string): StoredPartial {
  const { path } = store.files.draft(key(name));
  writeFileSync(path, sealValue(name, PARTIAL));
  return { key: key(name), path, bytes: PARTIAL.length };
}

const keep = (store: Opened, name: string): StoredPartial | undefined => store.files.keep(write(store, name));
const filesLeft = (): readonly string[] => readdirSync(join(dataDir, "vertices")).sort();

describe("A vertex in a separate file", () => {
  test("exists once its draft is kept, even after a restart, unlike other drafts", async () => {
    await withStore((store) => {
      write(store, "given up");
      const draft = write(store, "kept");
      expect(store.hasVertex(key("kept"))).toBe(false);
      store.files.keep(draft);
      expect(store.hasVertex(key("kept"))).toBe(true);
    });
    await withStore((store) => {
      expect(filesLeft()).toEqual(["kept"]);
      expect(PARTIAL.equals(store.getVertex(key("kept")) ?? PARTIAL.subarray(1))).toBe(true);
      expect(store.files.hold(key("kept"))?.bytes).toBe(PARTIAL.length);
      expect(store.hasVertex(key("given up"))).toBe(false);
    });
  });

  test("is absent if its bytes are damaged or belong to another vertex", async () => {
    await withStore((store) => {
      for (const name of ["flipped", "cut", "renamed"]) keep(store, name);
    });
    const pathOf = (name: string): string => join(dataDir, "vertices", name);
    const bytes = readFileSync(pathOf("flipped"));
    writeFileSync(pathOf("flipped"), bytes.fill(0, 5000, 5001));
    writeFileSync(pathOf("cut"), readFileSync(pathOf("cut")).subarray(0, 5000));
    writeFileSync(pathOf("other"), readFileSync(pathOf("renamed")));
    await withStore((store) => {
      for (const name of ["flipped", "cut", "other"]) {
        expect([name, store.hasVertex(key(name)), store.files.hold(key(name))]).toEqual([name, false, undefined]);
      }
      expect(store.hasVertex(key("renamed"))).toBe(true);
    });
    expect(filesLeft()).toEqual(["renamed"]);
  });
});

test("If the disk cannot be inspected, a vertex silently gets no space", async () => {
  const disk = (): never => {
    throw new Error("ENOENT: no such file or directory, statfs");
  };
  await withStore(
    (store) => {
      expect(store.files.draft(key("any")).maxBytes).toBe(0);
      expect(keep(store, "any")).toBeUndefined();
    },
    { disk },
  );
});

describe("Under the quota", () => {
  const options = { vertexQuotaBytes: 3.5 * PARTIAL.length };

  test("the least recently used files are evicted, but none that is being read", async () => {
    await withStore((store) => {
      for (const name of ["read", "old", "new"]) keep(store, name);
      store.files.release(key("old"));
      store.files.release(key("new"));
      keep(store, "newest");
      expect(filesLeft()).toEqual(["new", "newest", "read"]);
    }, options);
  });

  test("a draft gets no space if every file is being read", async () => {
    await withStore((store) => {
      for (const name of ["a", "b", "c"]) keep(store, name);
      expect(store.files.draft(key("d")).maxBytes).toBe(0.5 * PARTIAL.length);
      const draft = write(store, "d");
      expect(store.files.keep(draft)).toBeUndefined();
      expect(existsSync(draft.path)).toBe(true);
      store.files.discard(draft);
      expect(filesLeft()).toEqual(["a", "b", "c"]);
    }, options);
  });

  test("files are evicted for small vertices too, and the disk's reserve is never used", async () => {
    await withStore(
      (store) => {
        keep(store, "large");
        store.files.release(key("large"));
        store.putVertex(key("small"), PARTIAL.subarray(0, 50_000));
        expect([store.hasVertex(key("large")), store.hasVertex(key("small"))]).toEqual([false, true]);
      },
      { vertexQuotaBytes: 1.2 * PARTIAL.length },
    );
    const disk = () => ({ freeBytes: 1_000_007, totalBytes: 20_000_000 });
    await withStore((store) => expect(store.files.draft(key("any")).maxBytes).toBe(7), { disk });
  });
});

describe("The LMDB file of a full cache", () => {
  const vertexQuotaBytes = 32 * 2 ** 20;
  function fill(store: Opened) {
    for (let index = 0; index < 1000; index += 1) store.putVertex(key(`first-${index}`), PARTIAL.subarray(0, 30_000));
  }

  test("counts its free pages toward the quota when larger vertices replace smaller ones", async () => {
    await withStore(
      (store) => {
        fill(store);
        // Using every other vertex leaves gaps that are too small for the new ones.
        for (let index = 0; index < 1000; index += 2) store.hasVertex(key(`first-${index}`));
        for (let index = 0; index < 1000; index += 1) store.putVertex(key(`next-${index}`), PARTIAL);
        expect(store.diskUse().storeBytes.vertices).toBeLessThan(1.25 * vertexQuotaBytes);
        expect(store.hasVertex(key("next-820"))).toBe(true);
      },
      { vertexQuotaBytes },
    );
  });

  test("does not keep out files that are in use", async () => {
    await withStore(
      (store) => {
        fill(store);
        for (let index = 0; index < 330; index += 1) expect(keep(store, `held-${index}`)).toBeDefined();
      },
      { vertexQuotaBytes },
    );
  });

  test.runIf(process.platform === "linux")("is mapped only once", async () => {
    await withStore((store) => {
      fill(store);
      const maps = readFileSync("/proc/self/maps", "utf8").split("\n");
      expect(maps.filter((line) => line.endsWith(join(dataDir, "vertices.lmdb")))).toHaveLength(1);
    });
  });
});
