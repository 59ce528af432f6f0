import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { VertexKey } from "../../../src/base/ids.js";
import { Batch } from "../../../src/engine/batches/batch.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { BATCH_ROWS, VECTOR } from "../../../src/engine/kernels/layout.js";
import { ZoneMapBuilder } from "../../../src/engine/operators/zone-map-builder.js";
import type { MapPlan } from "../../../src/engine/plan.js";
import { type RangeStats, type TimeSpan, timeLimitsOf } from "../../../src/engine/plan-time.js";
import type { VertexRange } from "../../../src/engine/range-scanner.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import type { Manifest } from "../../../src/job/manifest.js";
import { nodeSummaryStore } from "../../../src/node/driver/times/node-summaries.js";
import { SkipAndCount } from "../../../src/node/driver/times/skip-and-count.js";
import { TimeSummaries } from "../../../src/node/driver/times/time-summaries.js";
import type { ScanRange } from "../../../src/ports/executor.js";
import { logText } from "../../support/log-text.js";
import { manifestOf } from "../../unit/cluster/cluster-cores.js";
import { aggregate, BYTES, call, field, literal, memoryReader, plan, STATUS, TIME } from "../../unit/engine/plans.js";

const kernels = Kernels.instantiate();

/** A file that is a single range regardless of its size, and does not grow. */
function manifestOver(bytes: number): Manifest {
  const manifest = manifestOf([1], { node: null });
  const [file] = manifest.files;
  if (file === undefined) throw new Error("expected a file in the manifest");
  const whole = { ...file, format: "combined", encoding: "gzip" as const, size: bytes, scanSize: bytes };
  return { ...manifest, isClusterJob: true, files: [{ ...whole, generation: "first" }] };
}

const rangeOf = (start: number, end: number, size: number): ScanRange & VertexRange => ({
  locator: { kind: "file", path: "/a.log" },
  format: "combined",
  start,
  end,
  scanSize: size,
  fileName: "web:f0",
  nodeName: null,
  fileIndex: 0,
});

interface Scan {
  readonly sealed: Uint8Array;
  readonly seen: readonly (RangeStats & { readonly fileIndex: number; readonly start: number; readonly end: number })[];
  readonly readBytes: number;
}

function scan(
  text: Uint8Array,
  map: MapPlan,
  ranges: readonly ScanRange[],
  passedOver?: { readonly counters: Parameters<VertexAccumulator["addCounters"]>[0]; readonly coverageBytes: number },
): Scan {
  const accumulator = new VertexAccumulator(kernels, map);
  const seen: Scan["seen"][number][] = [];
  if (passedOver !== undefined) accumulator.addCounters(passedOver.counters, passedOver.coverageBytes);
  for (const { start, end } of ranges) {
    accumulator.scan(memoryReader(text), rangeOf(start, end, text.length), {
      onSeen: (stats) => seen.push({ fileIndex: 0, start, end, ...stats }),
    });
  }
  const readBytes = ranges.reduce((sum, { start, end }) => sum + end - start, 0);
  return { sealed: accumulator.seal(), seen, readBytes };
}

/** Timestamps in microseconds, in and around the range of the arbitrary logs. */
const bound = fc
  .constantFrom("1969-01-01T00:00:00Z", "1999-12-31T18:30:00Z", "2000-10-10T20:55:36Z", "2024-02-29T00:00:00Z")
  .chain((time) => fc.integer({ min: -1, max: 1 }).map((shift) => `${Date.parse(time) * 1000 + shift}`));
const limit = fc
  .tuple(fc.constantFrom("ge", "gt", "le", "lt", "eq"), bound)
  .map(([name, value]) => call("bool", name, TIME, literal("timestamp", value)));
const isOk = call("bool", "eq", STATUS, literal("i64", "200"));
const limitedPlan = fc
  .record({
    limits: fc.array(limit, { minLength: 1, maxLength: 2 }),
    others: fc.constantFrom([], [isOk], [call("bool", "is_null", field("referer"))]),
    keys: fc.constantFrom([], [STATUS], [field("url"), TIME], [field("user_agent")]),
    // A cast in an aggregate's argument counts failed conversions only for rows that pass the filter.
    aggregates: fc.constantFrom(
      [aggregate("count")],
      [aggregate("sum", BYTES), aggregate("last", field("referer"))],
      [aggregate("max", call("i64", "cast", field("url")))],
    ),
  })
  .map(({ limits, others, keys, aggregates }) =>
    plan({ filter: [...others, ...limits].reduce((all, next) => call("bool", "and", all, next)), keys, aggregates }),
  );

function memory(): {
  getVertex(key: VertexKey): Uint8Array | undefined;
  putVertex(key: VertexKey, bytes: Uint8Array): void;
} {
  const values = new Map<VertexKey, Uint8Array>();
  return { getVertex: (key) => values.get(key), putVertex: (key, bytes) => void values.set(key, bytes) };
}

/** Scans ranges as a node does, which extends its summaries. */
function scanWith(
  summaries: TimeSummaries,
  manifest: Manifest,
  text: Uint8Array,
  map: MapPlan,
  all: readonly ScanRange[],
): Scan {
  const skip = new SkipAndCount(summaries, manifest, map);
  const { ranges, passedOver } = skip.prune({ ranges: all, passedOver: undefined });
  const result = scan(text, map, ranges, passedOver);
  skip.record(result.seen);
  return result;
}

describe("A time summary", () => {
  test("gives every later plan the same bytes and counters as a full scan, also after a restart", () => {
    let passedOverBytes = 0;
    fc.assert(
      fc.property(
        logText(),
        fc.array(fc.nat(), { maxLength: 4 }),
        fc.array(limitedPlan, { minLength: 1, maxLength: 3 }),
        limitedPlan,
        fc.boolean(),
        (text, cuts, earlier, later, restarts) => {
          fc.pre(text.length > 0);
          const manifest = manifestOver(text.length);
          const store = nodeSummaryStore(memory());
          const known = new TimeSummaries(store);
          const edges = [0, ...cuts.map((cut) => cut % text.length), text.length].sort((left, right) => left - right);
          const pieces = edges.slice(1).flatMap((end, at) => {
            const start = edges[at] ?? 0;
            return end > start ? [rangeOf(start, end, text.length)] : [];
          });
          for (const map of earlier) scanWith(known, manifest, text, map, pieces);
          const all = [rangeOf(0, text.length, text.length)];
          const rest = scanWith(restarts ? new TimeSummaries(store) : known, manifest, text, later, all);
          passedOverBytes += text.length - rest.readBytes;
          expect(Buffer.compare(rest.sealed, scan(text, later, all).sealed)).toBe(0);
        },
      ),
      { numRuns: 400 },
    );
    expect(passedOverBytes).toBeGreaterThan(0);
  });

  test("covers only the scanned part of a file, and its unsealed end only until an append", () => {
    const text = Buffer.from('1.2.3.4 - - [10/Oct/2000:13:55:36 -0700] "GET / HTTP/1.1" 200 7 "-" "a"\n'.repeat(20));
    const late = plan({ filter: call("bool", "ge", TIME, literal("timestamp", `${Date.parse("2024-01-01") * 1000}`)) });
    const manifest = manifestOver(text.length);
    const versionOf = (changes: object): Manifest => ({
      ...manifest,
      files: manifest.files.map(({ encoding: _, ...file }) => ({ ...file, sealedSize: text.length, ...changes })),
    });
    const readAfter = (scannedEnd: number, changes: object): number => {
      const known = new TimeSummaries(nodeSummaryStore(memory()));
      const pieces = [rangeOf(0, 700, text.length), rangeOf(700, scannedEnd, text.length)];
      scanWith(known, versionOf({}), text, late, pieces);
      return scanWith(known, versionOf(changes), text, late, [rangeOf(0, text.length, text.length)]).readBytes;
    };
    expect(readAfter(text.length, {})).toBe(0);
    expect(readAfter(1000, {})).toBe(text.length - 1000);
    expect(readAfter(text.length, { mtimeMs: 12_345 })).toBe(text.length - 700);
    expect(readAfter(text.length, { generation: "second" })).toBe(text.length);
  });
});

describe("A plan's time bounds", () => {
  const at = (name: string, micros: string) => call("bool", name, TIME, literal("timestamp", micros));
  const limits = (filter: MapPlan["filter"], parts: Partial<MapPlan> = {}): TimeSpan | undefined =>
    timeLimitsOf(plan({ filter, ...parts }));

  test("are the narrowest bounds that all rows must satisfy", () => {
    expect(limits(call("bool", "and", at("ge", "5"), call("bool", "and", isOk, at("lt", "9"))))).toEqual({
      min: 5n,
      max: 8n,
    });
    expect(limits(call("bool", "and", at("gt", "5"), at("eq", "7")))).toEqual({ min: 7n, max: 7n });
  });

  test("cover the bounds of every plan that shares the scan", () => {
    const also = [plan({ filter: at("ge", "2") }), plan({ filter: call("bool", "and", at("ge", "7"), at("lt", "9")) })];
    const filter = call("bool", "and", at("ge", "5"), at("lt", "7"));
    expect(limits(filter, { also: also.slice(1) })).toEqual({ min: 5n, max: 8n });
    expect(limits(filter, { also })).toEqual({ min: 2n, max: 2n ** 63n - 1n });
    expect(limits(filter, { also: [...also, plan({ filter: isOk })] })).toBeUndefined();
  });

  test("are absent if a row may pass at any time, or if dropping one may hide a malformed value", () => {
    expect(limits(null)).toBeUndefined();
    expect(limits(isOk)).toBeUndefined();
    expect(limits(call("bool", "or", at("ge", "5"), isOk))).toBeUndefined();
    expect(limits(at("ge", "5"), { ofUnparsed: true })).toBeUndefined();
    const cast = call("bool", "eq", call("i64", "cast", field("url")), literal("i64", "1"));
    expect(limits(call("bool", "and", at("ge", "5"), cast))).toBeUndefined();
  });
});

test("The kernel widens bounds to the live non-NULL values, like a plain loop", () => {
  const batch = new Batch(kernels);
  const column = batch.newColumn("timestamp");
  const watch = new ZoneMapBuilder(batch, column);
  const i64 = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n });
  const row = fc.record({ value: fc.oneof(i64, fc.constantFrom(0n, -1n)), isNull: fc.boolean(), isLive: fc.boolean() });
  fc.assert(
    fc.property(fc.array(fc.array(row, { maxLength: 40 }), { maxLength: 3 }), (batches) => {
      const { view, bytes } = kernels.memory;
      watch.begin(true);
      for (const rows of batches) {
        for (const [index, { value, isNull, isLive }] of rows.entries()) {
          view.setBigInt64(view.getUint32(column.vector + VECTOR.values, true) + index * 8, value, true);
          bytes[view.getUint32(column.vector + VECTOR.nulls, true) + index] = isNull ? 1 : 0;
          bytes[batch.live + index] = isLive ? 1 : 0;
        }
        watch.add(rows.length);
      }
      const values = batches.flat().flatMap(({ value, isNull, isLive }) => (isLive && !isNull ? [value] : []));
      const sorted = values.sort((left, right) => (left < right ? -1 : 1));
      const [min, max] = [sorted[0], sorted.at(-1)];
      expect(watch.times).toEqual(min === undefined ? null : { min, max });
    }),
  );
  expect(BATCH_ROWS).toBeGreaterThan(40);
});
