/** Stores in memory, and a parser that is much faster than the engine. */

import type { DiskSpace } from "../../../src/base/disk-space.js";
import type { SegmentStore } from "../../../src/keep/stores/segment-store.js";
import type { TextParser } from "../../../src/keep/streams/keeper-ports.js";
import { detectFormat, textInMemory } from "../../../src/keep/streams/stream-format.js";
import { readRange } from "../../../src/sources/files/read-at.js";

/** `check` runs before and after each call, and throws to make it fail. */
export function memoryStore(
  location: string,
  objects: Map<string, Buffer>,
  check: () => void,
  diskSpace?: () => DiskSpace,
): SegmentStore {
  const call = async <Result>(work: () => Result): Promise<Result> => {
    check();
    const result = work();
    check();
    return result;
  };
  const store: SegmentStore = {
    location,
    below: () => store,
    directories: () => call(() => []),
    list: () => call(() => [...objects].map(([name, { length }]) => ({ name, bytes: length, version: "" }))),
    read: ({ name }, start, end) => call(() => objects.get(name)?.subarray(start, end) ?? Buffer.alloc(0)),
    async put(name, content) {
      const parts: Uint8Array[] = [];
      for await (const part of content) parts.push(part);
      const bytes = Buffer.concat(parts);
      return await call(() => {
        if (objects.has(name)) return "exists";
        objects.set(name, bytes);
        return { name, bytes: bytes.length, version: "" };
      });
    },
    delete: (name) => call(() => void objects.delete(name)),
    locate: ({ name }) => ({ kind: "file", path: name }),
    ...(diskSpace && { diskSpace: async () => diskSpace() }),
  };
  return store;
}

export async function toyParser(): Promise<TextParser> {
  const sample = Buffer.from("2026-03-02T00:00:01.000Z INFO paid\n".repeat(9));
  const timed = await detectFormat({ path: "app.log", mtimeMs: 0, ...textInMemory(sample) }, undefined);
  const boundsOf: TextParser["boundsOf"] = (text, format) => {
    const times = format === "plain" ? [] : (text.toString("latin1").match(/2026-\S{18}Z/g) ?? []).map(Date.parse);
    return times.length === 0 ? undefined : [Math.min(...times), Math.max(...times)];
  };
  const detect: TextParser["detect"] = async ({ read, size }) => {
    const hasTimes = readRange(read, 0, Math.min(size, 16_384)).includes("2026-");
    return { ...timed, format: hasTimes ? timed.format : "plain", sampledBytes: size };
  };
  return { detect, boundsOf };
}
