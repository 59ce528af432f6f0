import { describe, expect, test } from "vitest";
import { formatByName, shortName } from "../../../../src/engine/formats/definitions/formats.js";
import { detectFormat } from "../../../../src/engine/formats/detection/detect-format.js";
import { Kernels } from "../../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../../src/engine/vertex-accumulator.js";
import { formatOfSegments, formatWithin, segmentsOf } from "../../../../src/job/format-segments.js";
import { findDirectives } from "../../../../src/sources/sampling/find-directives.js";
import { RandomStream } from "../../../support/random-stream.js";
import { bytesOf, field, memoryReader, plan, TIME, tableOf, wholeRange } from "../plans.js";

const COLUMNS = ["date time c-ip sc-status", "date time sc-status sc-bytes c-ip", "time c-ip sc-bytes date", "c-ip"];
const VALUES: Readonly<Record<string, string>> = { date: "2026-03-02", time: "10:15:30", "sc-status": "200" };
const MAP = plan({ keys: [TIME, field("remote_addr"), field("status", "i64"), field("bytes", "i64")] });
const kernels = Kernels.instantiate();

interface Log {
  readonly text: string;
  /** The expected row for each line: client, status and bytes. */
  readonly rows: readonly string[];
}

/** Lines under changing directives, some of them repeated. */
function changingLog(random: RandomStream, count: number): Log {
  const lines: string[] = ["#Software: Server", `#Fields: ${COLUMNS[0]}`];
  const rows: string[] = [];
  let columns = COLUMNS[0]?.split(" ") ?? [];
  for (let number = 0; number < count; number += 1) {
    if (random.chance(0.2)) {
      columns = random.pick(COLUMNS).split(" ");
      lines.push(`#Fields: ${columns.join(" ")}`);
    }
    const values = { ...VALUES, "c-ip": `192.0.2.${number % 250}`, "sc-bytes": `${number}` };
    const written = (column: string): string => values[column as keyof typeof values] ?? "-";
    lines.push(columns.map(written).join(" "));
    const has = (column: string): string => (columns.includes(column) ? written(column) : "null");
    rows.push(`${has("c-ip")}|${has("sc-status")}|${has("sc-bytes")}`);
  }
  return { text: `${lines.join(random.chance(0.5) ? "\n" : "\r\n")}\n`, rows: rows.sort() };
}

function scanned(text: Uint8Array, format: string, borders: readonly number[]): readonly string[] {
  const accumulator = new VertexAccumulator(kernels, MAP);
  borders.slice(1).forEach((end, index) => {
    const range = { ...wholeRange(text, format), start: borders[index] ?? 0, end };
    const isStream = end === Number.POSITIVE_INFINITY;
    accumulator.scan(memoryReader(text, isStream ? 700 : undefined), isStream ? { ...range, scanSize: end } : range);
  });
  expect(accumulator.counters.unparsed).toBe(0);
  return tableOf(accumulator, MAP)
    .flatMap((row) => new Array<readonly unknown[]>(Number(row.at(-1))).fill(row.slice(1, -1)))
    .map((values) => values.map((value) => value ?? "null").join("|"))
    .sort();
}

describe("a W3C log whose columns change", () => {
  test("has the same rows for any split, and as a stream whose columns are discovered during the scan", () => {
    const random = new RandomStream(7, "directives");
    for (let round = 0; round < 60; round += 1) {
      const { text, rows } = changingLog(random, random.integer(1, 60));
      const bytes = bytesOf(text);
      const { format } = detectFormat({ bytes, isWhole: true, referenceMs: 0 });
      const starts = segmentsOf(format).map(({ start }) => start);
      // Splits at directives, just before and after them, and at arbitrary offsets.
      const cuts = starts.flatMap((start) => [start - 1, start, start + 1]).filter(() => random.chance(0.3));
      const others = Array.from({ length: 3 }, () => random.integer(0, bytes.length));
      const borders = [...cuts, ...others].filter((cut) => cut > 0).sort((left, right) => left - right);
      expect(scanned(bytes, format, [0, ...borders, bytes.length])).toEqual(rows);
      const [first] = segmentsOf(format);
      expect(scanned(bytes, first?.format ?? "", [0, Number.POSITIVE_INFINITY])).toEqual(rows);
    }
  });

  test("has the columns of all directives", () => {
    const text = "#Fields: date time c-ip\n2026-03-02 10:15:30 192.0.2.7\n#Fields: c-ip sc-bytes\n192.0.2.8 5\n";
    const { format, parsed } = detectFormat({ bytes: bytesOf(text), referenceMs: 0 });
    expect(format).toBe('changing:[[0,"w3c:date time c-ip"],[54,"w3c:c-ip sc-bytes"]]');
    expect(parsed).toBe(2);
    expect(shortName(format)).toBe("w3c");
    expect(formatByName(format).fields.map(({ name }) => name)).toEqual(
      expect.arrayContaining(["time", "remote_addr", "bytes"]),
    );
  });
});

test("a range's format lists only the changes within it, so a new change does not affect earlier ranges", () => {
  const format = formatOfSegments([
    { start: 0, format: "w3c:date" },
    { start: 100, format: "w3c:time" },
    { start: 200, format: "w3c:c-ip" },
  ]);
  expect(formatWithin(format, { start: 0, end: 100 })).toBe("w3c:date");
  expect(formatWithin(format, { start: 100, end: 200 })).toBe("w3c:time");
  expect(formatWithin(format, { start: 150, end: 201 })).toBe('changing:[[0,"w3c:time"],[200,"w3c:c-ip"]]');
  expect(formatWithin(format, { start: 300, end: 400 })).toBe("w3c:c-ip");
  expect(formatWithin("combined", { start: 0, end: 1 })).toBe("combined");
});

test.each(["changing:", "changing:[]", 'changing:[[5,"w3c:a"],[1,"w3c:b"]]', 'changing:[[0,"w3c:a"],[1,7]]'])(
  "an invalid list of changes is rejected: %s",
  (text) => {
    expect(() => formatByName(text)).toThrow(expect.objectContaining({ name: "FormatError" }));
  },
);

test("directives are found across block boundaries, and only at line starts", () => {
  const mebibyte = 1024 * 1024;
  for (const shift of [-12, -9, -8, -1, 0, 1]) {
    const before = `#Fields: a\n${"x".repeat(mebibyte + shift - 12)}\n`;
    const text = bytesOf(`${before}#Fields: b c\r\n #Fields: no\n#Fields: d`);
    expect(findDirectives(memoryReader(text), "#Fields:")).toEqual([
      { start: 0, text: "#Fields: a" },
      { start: before.length, text: "#Fields: b c" },
      { start: before.length + 27, text: "#Fields: d" },
    ]);
    expect(findDirectives(memoryReader(text), "#Fields:", before.length)).toHaveLength(2);
  }
});
