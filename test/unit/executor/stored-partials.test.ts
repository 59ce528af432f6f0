import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { afterAll, describe, expect, test, vi } from "vitest";
import type { VertexKey } from "../../../src/base/ids.js";
import { COMBINED } from "../../../src/engine/formats/definitions/known/access-log.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { ALL_GROUPS, type GroupBucket } from "../../../src/engine/partial/group-bucket.js";
import { hasSideTables } from "../../../src/engine/partial/partial-schema.js";
import { isSliceable } from "../../../src/engine/partial/partial-size.js";
import { RowMerger } from "../../../src/engine/partial/row-merger.js";
import { combinePlans, type MapPlan } from "../../../src/engine/plan.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { absorbAll, absorbBucket, writePartial } from "../../../src/executor/stored-partials.js";
import { ALL_BUCKETS, MAX_BUCKET_BITS } from "../../../src/job/hash-bucket.js";
import type { WrittenPartial } from "../../../src/ports/stored-partial.js";
import { SealedFileWriter } from "../../../src/runtime/sealed-file.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../support/logs/generator/log-generator.js";
import { aggregate, BYTES, field, memoryReader, plan, STATUS, wholeRange } from "../engine/plans.js";

const directory = temporaryDirectory("stored");
afterAll(() => removeDirectory(directory));

const options = { ...DEFAULT_LOG_OPTIONS, seed: 3, length: { bytes: 2_000_000 } };
const LOG = Buffer.concat([...generateLog(options)].map((block) => Buffer.from(block)));
const PLANS: readonly (readonly [string, MapPlan])[] = [
  ["groups", plan({ keys: [field("url"), STATUS], aggregates: [aggregate("count"), aggregate("sum", BYTES)] })],
  [
    "groups and details",
    plan({
      keys: [field("remote_addr")],
      aggregates: [aggregate("median", BYTES), aggregate("count_distinct", field("url"))],
    }),
  ],
  [
    "several queries, of which one follows from another",
    combinePlans(
      [
        "SELECT status, count(*) GROUP BY 1",
        "SELECT url, count(*) GROUP BY 1",
        "SELECT url_path(url), count(*) GROUP BY 1",
        "SELECT remote_addr, count(*) GROUP BY 1",
      ].map((sql) => compileQuery(sql, { nowMs: 0, fields: COMBINED.fields })),
    ).map,
  ],
];
const SHARES: readonly GroupBucket[] = [
  { index: 0, of: 1 },
  { index: 0, of: 2 },
  { index: 1, of: 3 },
  { index: 255, of: 256 },
];

describe.each(PLANS)("A partial of %s in a file", (name, map) => {
  const key = name.replaceAll(" ", "-") as VertexKey;
  const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
  accumulator.scan(memoryReader(LOG), wholeRange(LOG));
  const inMemory = accumulator.seal();
  const written = writePartial(accumulator.beginSeal(), accumulator, map, {
    key,
    path: join(directory, key),
    maxBytes: 1e9,
  });
  if (written === undefined) throw new Error("expected a partial stored in a file");

  const merged = (share: GroupBucket, partial: Uint8Array | WrittenPartial, isInTurn = false): Uint8Array => {
    accumulator.reset();
    absorbAll(accumulator, [partial], share, isInTurn);
    return accumulator.seal();
  };

  test("from a peer is validated like one in memory", () => {
    const received = (name: string, bytes: Uint8Array): WrittenPartial => {
      const path = join(directory, `${key}-${name}`);
      const writer = new SealedFileWriter(key, path);
      writer.write(bytes);
      writer.finish(crc32(bytes));
      const { marks: _, ...file } = written;
      return { ...file, path, isReceived: true };
    };
    expect(Buffer.compare(merged(ALL_GROUPS, received("valid", inMemory)), inMemory)).toBe(0);
    const invalid = Buffer.from(inMemory).fill(0xff, 1000, 1200);
    expect(() => merged(ALL_GROUPS, received("checksum", invalid))).toThrow("has a wrong checksum");
    invalid.writeUInt32LE(crc32(invalid.subarray(0, -8)), invalid.length - 8);
    expect(() => merged(ALL_GROUPS, received("rows", invalid))).toThrow("has an invalid row");
  });

  test.each(SHARES)("gives the same bucket $index of $of as in memory, with and without marks", (share) => {
    const expected = merged(share, inMemory);
    const { marks, ...unmarked } = written;
    expect(marks).toBeDefined();
    expect(Buffer.compare(merged(share, written), expected)).toBe(0);
    expect(Buffer.compare(merged(share, written, true), expected)).toBe(0);
    expect(Buffer.compare(merged(share, unmarked), expected)).toBe(0);
  });

  if (isSliceable(map) && !hasSideTables(map)) {
    test("gives the same few groups out of many as in memory", () => {
      const part = { ...ALL_BUCKETS, only: [0, 900, 7, 8, 300, 1023, 16, 512] };
      const { marks: _, ...unmarked } = written;
      const [expected, ...others] = [inMemory, written, unmarked].map((partial) => {
        accumulator.reset();
        absorbBucket(accumulator, [partial], part);
        expect(accumulator.groupCount).toBeGreaterThan(0);
        return accumulator.seal();
      });
      for (const other of others) expect(Buffer.compare(other, expected ?? inMemory)).toBe(0);
    });

    test.each([[[900, 0, 7, 300, 1023, 16, 512]], [[1, 2, 3, 4, 5, 6, 7, 8]]])(
      "is validated once in memory for the prefixes %j, and gives the same groups and counters as each in turn",
      (only) => {
        accumulator.reset();
        for (const index of only) accumulator.absorb(inMemory, { index, of: 2 ** MAX_BUCKET_BITS });
        expect(accumulator.groupCount).toBeGreaterThan(0);
        const expected = accumulator.seal();
        accumulator.reset();
        const checks = vi.spyOn(RowMerger.prototype, "check");
        accumulator.absorb(inMemory);
        const once = checks.mock.calls.length;
        checks.mockClear();
        accumulator.reset();
        absorbBucket(accumulator, [inMemory], { ...ALL_BUCKETS, only });
        const count = checks.mock.calls.length;
        checks.mockRestore();
        expect(count).toBe(once);
        expect(Buffer.compare(accumulator.seal(), expected)).toBe(0);
      },
    );

    test("is rejected in memory if it is invalid, also for several prefixes", () => {
      const absorb = (partial: Uint8Array): void => {
        accumulator.reset();
        absorbBucket(accumulator, [partial], { ...ALL_BUCKETS, only: [1, 2] });
      };
      const invalid = Buffer.from(inMemory).fill(0xff, 1000, 1200);
      expect(() => absorb(invalid)).toThrow("has a wrong checksum");
      invalid.writeUInt32LE(crc32(invalid.subarray(0, -8)), invalid.length - 8);
      expect(() => absorb(invalid)).toThrow("has an invalid row");
    });
  }

  test("is reported lost by any reader of a corrupt byte", () => {
    const path = join(directory, `${key}-damaged`);
    const offsets = written.marks?.at(-1)?.offsets ?? [];
    const damages = [8, offsets[1] ?? 0, (offsets[40] ?? 0) + 20, written.bytes - 4];
    for (const offset of damages) {
      const bytes = readFileSync(written.path);
      bytes[4 + offset] = (bytes[4 + offset] ?? 0) ^ 1;
      writeFileSync(path, bytes);
      const isRead = ({ index, of }: GroupBucket): boolean => {
        try {
          merged({ index, of }, { ...written, path });
          return false;
        } catch (error) {
          expect(error).toMatchObject({ code: "partials-lost", keys: [key] });
          return true;
        }
      };
      const lost = [0, 1, 2, 3].filter((index) => isRead({ index, of: 4 }));
      expect(lost.length).toBeGreaterThan(0);
      expect(isRead({ index: 0, of: 1 })).toBe(true);
    }
  });
});
