import { describe, expect, test } from "vitest";
import { LinearMemory } from "../../../../src/engine/kernels/linear-memory.js";

function emptyMemory(): LinearMemory {
  const memory = new LinearMemory();
  memory.startAt(1024);
  return memory;
}

describe("kernel memory", () => {
  test("allocates disjoint regions after the module's own data", () => {
    const memory = emptyMemory();
    const regions = [1, 64, 65, 10_000_000].map((size) => memory.allocate(size));
    let free = 1025;
    for (const region of regions) {
      expect(region.address).toBeGreaterThanOrEqual(free);
      expect(memory.bytes.length).toBeGreaterThan(region.address + region.sizeBytes);
      free = region.address + region.sizeBytes;
    }
  });

  test("an arena returns only its own regions, and sees the memory grow", () => {
    const memory = emptyMemory();
    const arena = new LinearMemory(memory);
    const [own, other] = [arena.allocate(5000), memory.allocate(10_000_000)];
    expect(arena.bytes.length).toBeGreaterThan(other.address + other.sizeBytes);
    const small = Array.from({ length: 3000 }, () => arena.allocate(64).address);
    expect(new Set(small).size).toBe(small.length);
    arena.releaseAll();
    expect(memory.allocate(5000)).toEqual({ ...own, isFresh: false });
    expect(memory.allocate(10_000_000).address).toBeGreaterThan(other.address);
  });

  test("tracks which regions were used before", () => {
    const memory = emptyMemory();
    expect(memory.allocate(100).isFresh).toBe(true);
    memory.releaseAll();
    expect(memory.allocate(64).isFresh).toBe(false);
    expect(memory.allocate(64).isFresh).toBe(false);
    expect(memory.allocate(64).isFresh).toBe(true);
  });

  test("reuses a released region for a request of the same size", () => {
    const memory = emptyMemory();
    const [first, other] = [memory.allocate(1000), memory.allocate(1000)];
    memory.release(first);
    expect(memory.allocate(2000).address).toBeGreaterThan(other.address);
    expect(memory.allocate(1000)).toEqual({ ...first, isFresh: false });
    expect(memory.allocate(1000).address).not.toBe(first.address);
    memory.release(other);
    memory.releaseAll();
    expect(memory.allocate(1000).address).toBe(first.address);
    expect(memory.allocate(1000).address).toBe(other.address);
    expect(memory.allocate(1000).address).toBeGreaterThan(other.address);
  });

  test("enlarges a region that is too small, to a reusable size", () => {
    const memory = emptyMemory();
    const small = memory.enlarge(undefined, 1000);
    expect(small.sizeBytes).toBe(1024);
    expect(memory.enlarge(small, 1024)).toBe(small);
    const large = memory.enlarge(small, 1025);
    expect(large.sizeBytes).toBe(2048);
    expect(memory.enlarge(undefined, 700).address).toBe(small.address);
  });

  test("fails at 4 GiB with an actionable error", () => {
    const memory = emptyMemory();
    memory.allocate(2 ** 31);
    expect(() => memory.allocate(2 ** 31)).toThrow(
      "A scan thread could not allocate 4097 MiB of memory (the limit is 4096 MiB): the query has too many groups, or a line is too long. Group by fewer distinct values, or filter with WHERE",
    );
  });
});
