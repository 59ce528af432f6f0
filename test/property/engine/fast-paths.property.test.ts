/** Kernels whose fast paths depend on the other rows of a batch, compared with parsing one line at a time. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { Batch } from "../../../src/engine/batches/batch.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { LineReader } from "../../../src/engine/operators/line-reader.js";
import type { MapPlan } from "../../../src/engine/plan.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { BYTES, field, memoryReader, plan, STATUS, TIME, tableOf, wholeRange } from "../../unit/engine/plans.js";
import { naiveTable } from "./naive-map.js";

function expectSameTableAlone(
  logs: fc.Arbitrary<readonly string[]>,
  format: string,
  map: MapPlan,
  numRuns: number,
): void {
  const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
  fc.assert(
    fc.property(logs, (lines) => {
      const text = new Uint8Array(Buffer.from(lines.join("\n")));
      accumulator.reset();
      accumulator.scan(memoryReader(text), wholeRange(text, format));
      const expected = naiveTable(text, map, format);
      expect(tableOf(accumulator, map)).toEqual(expected.table);
      expect(accumulator.counters).toMatchObject({ lines: expected.lines, unparsed: expected.unparsed });
    }),
    { numRuns },
  );
}

const usually = (usual: string, ...others: readonly string[]): fc.Arbitrary<string> =>
  fc.oneof({ weight: 2, arbitrary: fc.constant(usual) }, fc.constantFrom(...others));
const repeated = (text: string, max: number): fc.Arbitrary<string> => fc.nat(max).map((count) => text.repeat(count));
const joined = (...parts: readonly fc.Arbitrary<string>[]): fc.Arbitrary<string> =>
  fc.tuple(...parts).map((all) => all.join(""));
const many = <Item>(item: fc.Arbitrary<Item>, maxLength: number): fc.Arbitrary<Item[]> =>
  fc.array(item, { maxLength, size: "max" });

test("the line reader reports a NUL byte wherever it is, and none in a text without one", () => {
  const kernels = Kernels.instantiate();
  const { lines, records } = new Batch(kernels);
  const reader = new LineReader(kernels, lines, records);
  const readBytes = fc.integer({ min: 1, max: 50_000 });
  fc.assert(
    fc.property(many(repeated("x", 400), 200), fc.option(fc.nat()), readBytes, (all, place, maxBytes) => {
      const text = Buffer.from(`${all.join("\n")}x`);
      const nul = place === null ? text.length : place % text.length;
      text[nul] = 0;
      let done = 0;
      const onBatch = (_: number, bytes: number): void => {
        done += bytes;
        if (place === null || nul < done) expect(reader.mayHaveNuls).toBe(place !== null);
      };
      reader.read(memoryReader(text, maxBytes), wholeRange(text, "plain"), { onBatch });
      expect(done).toBe(text.length);
    }),
    { numRuns: 300 },
  );
});

const isoTime = joined(
  usually(
    "2026-03-02 10:15",
    "2026-03-02T10:16",
    "2026/03/03 10:15",
    "2026-03-03 24:15",
    "2026-02-30 10:15",
    "1970-01-01T00:00",
  ),
  usually(":30", ":00", ":60", ":61", ":3x", ":3", ".30", ":é"),
  usually(",123", "", ".", ".1", ".12", ".987", ".1234", ",123456789", "-123", "/123", ".12é"),
  usually("", "Z", "z", " Z", "+02:00", " -0700", " CET", " UTC+2", " x", " "),
);

test("timestamps, levels, padding and tokens of any length parse as they do alone", () => {
  const line = joined(
    isoTime,
    fc.constant(" ["),
    repeated("t", 80),
    usually("] ", "]] ", "]", "-] "),
    usually("INFO", "ERROR", "OK", "warn", "INFo", "DEBUG2", "ABCDEFGHIJKL", "ABCDEFGHIJKLM"),
    repeated(" ", 18),
    repeated("c", 80),
    usually(" - saved", " x - saved", " -", " - ", ""),
  );
  const truncated = fc.tuple(line, fc.nat(600)).map(([text, length]) => text.slice(0, length));
  const keys = [TIME, ...["thread", "severity", "logger", "message"].map((name) => field(name))];
  expectSameTableAlone(many(truncated, 30), "logback", plan({ keys }), 300);
});

test("timestamps in JSON parse as they do alone", () => {
  const line = isoTime.map((time) => JSON.stringify({ time }));
  expectSameTableAlone(many(line, 30), 'json:[["time","timestamp"]]', plan({ keys: [TIME] }), 200);
});

test("short strings are grouped like any others, also under similar keys in any order", () => {
  const names = ["name_a", "name_b", "c"];
  const value = fc.option(joined(repeated("v", 15), fc.constantFrom("", "\0", "v", "w")));
  const log = fc.tuple(many(value, 12), usually("", "v".repeat(17))).chain(([values, last]) => {
    const pairs = many(fc.tuple(fc.constantFrom(...names, "other"), fc.constantFrom(last, ...values)), 6);
    return many(
      pairs.map((all) => JSON.stringify(Object.fromEntries(all))),
      1200,
    );
  });
  const format = `json:${JSON.stringify(names.map((name) => [name, "string"]))}`;
  // A long string pauses the fast path, so each log gets a new accumulator.
  for (let run = 0; run < 30; run += 1) {
    expectSameTableAlone(log, format, plan({ keys: names.slice(run % 3).map((name) => field(name)) }), 1);
  }
});

test("an access log line that differs from the previous one in any one place parses as it does alone", () => {
  const valid = '192.0.2.7 - - [02/Mar/2026:10:15:31 +0100] "GET / HTTP/1.1" 200 1234567 "-" "curl"';
  const lines = [...valid].flatMap((_, at) => [
    ...[...'/0569: !"#-]é'].map((other) => valid.slice(0, at) + other + valid.slice(at + 1)),
    valid.slice(0, at),
  ]);
  const log = fc.constant(lines.flatMap((line) => [valid, line]));
  expectSameTableAlone(log, "combined", plan({ keys: [field("_raw"), TIME, STATUS, BYTES] }), 1);
});

/** Returns every copy of `valid` with one byte replaced or removed, and every prefix. Each follows two valid lines. */
function afterValidLines(valid: string, replacements: string): fc.Arbitrary<readonly string[]> {
  const lines = [...valid].flatMap((_, at) => [
    ...[...replacements, ""].map((other) => valid.slice(0, at) + other + valid.slice(at + 1)),
    valid.slice(0, at),
  ]);
  return fc.constant(lines.flatMap((line) => [valid, valid, line]));
}

test.each([
  ["hadoop", "2026-03-02T10:15:50.987Z INFO [worker-1] shop.cart: saved", ["thread", "logger", "message"]],
  ["hadoop", `2026-03-02T10:15:09.001Z INFO [${"t".repeat(32)}] shop.cart: saved`, ["thread", "logger"]],
  ["hadoop", "2026-03-02 10:15:50+0200 INFO [t] shop.cart: saved", []],
  ["syslog:2026-12", "Mar  2 10:15:30 web-1 Google Chrome[17]: saved", ["host", "program", "message"]],
  ["syslog:2026-12", "Mar 2 10:15:30 1 cron[17]: saved", ["host", "program", "message"]],
])("a line of %s that differs in one place from %s parses as it does alone", (format, valid, names) => {
  const keys = [field("_raw"), TIME, ...names.map((name) => field(name))];
  expectSameTableAlone(afterValidLines(valid, "/0569:., Zz[]-é"), format, plan({ keys }), 1);
});

test("the record time in JSON is the same after a similar timestamp as after a different one", () => {
  const map = plan({ keys: [field("_raw"), field("_time", "timestamp")], aggregates: [] });
  const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
  const timesAfter = (previous: string, times: readonly string[]): unknown => {
    const lines = times.flatMap((time) => [previous, time]).map((time) => JSON.stringify({ time }));
    const text = new Uint8Array(Buffer.from(lines.join("\n")));
    accumulator.reset();
    accumulator.scan(memoryReader(text), wholeRange(text, 'json:[["time","timestamp"]]'));
    return tableOf(accumulator, map);
  };
  const [similar, different] = ["2026-03-02T10:15:50.987Z", "1999-12-31 23:59:59"];
  fc.assert(
    fc.property(afterValidLines(similar, "/0569:., Zz-é"), (times) => {
      const all = [different, ...times];
      expect(timesAfter(similar, all)).toEqual(timesAfter(different, all));
    }),
    { numRuns: 1 },
  );
});
