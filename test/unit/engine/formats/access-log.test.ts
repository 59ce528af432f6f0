import { describe, expect, test } from "vitest";
import { detectFormat } from "../../../../src/engine/formats/detection/detect-format.js";
import { Kernels } from "../../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../../src/engine/vertex-accumulator.js";
import { RandomStream } from "../../../support/random-stream.js";
import { aggregate, bytesOf, field, memoryReader, plan, tableOf, wholeRange } from "../plans.js";

type Head = readonly [text: string, host: string | null, client: string | null, user: string | null];

const HEADS: readonly Head[] = [
  ["192.0.2.7 - -", null, "192.0.2.7", null],
  ["2001:db8::7 - ada", null, "2001:db8::7", "ada"],
  ["dialup-7.example.net - -", null, "dialup-7.example.net", null],
  ["192.0.2.7 - Ada King Lovelace", null, "192.0.2.7", "Ada King Lovelace"],
  ["192.0.2.7 - Ada - King", null, "192.0.2.7", "Ada - King"],
  ["192.0.2.7 ident ada", null, "192.0.2.7", "ada"],
  ["192.0.2.7 ident Ada King", null, "192.0.2.7", "Ada King"],
  ["192.0.2.7:51234 - -", null, "192.0.2.7", null],
  ["[2001:db8::7]:51234 - -", null, "2001:db8::7", null],
  ["[2001:db8::7] - ada", null, "2001:db8::7", "ada"],
  ["2001:db8:1234:5678:9abc:def0:1234:5678 - -", null, "2001:db8:1234:5678:9abc:def0:1234:5678", null],
  ["host-7.a-rather-long-name.example.net:51234 - -", null, "host-7.a-rather-long-name.example.net", null],
  ["www.example.org 192.0.2.8:51234 - -", "www.example.org", "192.0.2.8", null],
  ["- - ada", null, null, "ada"],
  ["www.example.org 192.0.2.8 - -", "www.example.org", "192.0.2.8", null],
  ["www.example.org:443 192.0.2.8 - ada", "www.example.org", "192.0.2.8", "ada"],
  ["www.example.org:443 192.0.2.8 - Ada King", "www.example.org", "192.0.2.8", "Ada King"],
  ["web01 192.0.2.8 ident ada", "web01", "192.0.2.8", "ada"],
  ["localhost dialup-7.example.net - -", "localhost", "dialup-7.example.net", null],
  ["www.example.org dialup-7.example.net ident ada", "www.example.org", "dialup-7.example.net", "ada"],
  ["www.example.org 2001:db8::7 - -", "www.example.org", "2001:db8::7", null],
  ["[2001:db8::1]:443 2001:db8::7 - -", "[2001:db8::1]", "2001:db8::7", null],
  ["2001:db8::1 2001:db8::7 - -", "2001:db8::1", "2001:db8::7", null],
  ["198.51.100.1:80 192.0.2.8 - -", "198.51.100.1", "192.0.2.8", null],
  ["*:80 192.0.2.8 - -", "*", "192.0.2.8", null],
  ["_ 192.0.2.8 - -", "_", "192.0.2.8", null],
  ["- 192.0.2.8 - -", null, "192.0.2.8", null],
  ["www.example.org - - -", "www.example.org", null, null],
  ["192.0.2.8 www.example.org - ada", "www.example.org", "192.0.2.8", "ada"],
  ["203.0.113.9, 192.0.2.8 - -", null, "203.0.113.9, 192.0.2.8", null],
  ["203.0.113.9, 2001:db8::7, 192.0.2.8 - ada", null, "203.0.113.9, 2001:db8::7, 192.0.2.8", "ada"],
  ["203.0.113.9:443, 192.0.2.8:80 - -", null, "203.0.113.9:443, 192.0.2.8:80", null],
  ["www.example.org 203.0.113.9, 192.0.2.8 - -", "www.example.org", "203.0.113.9, 192.0.2.8", null],
  [`${"long.".repeat(20)}example.org 192.0.2.8 - -`, `${"long.".repeat(20)}example.org`, "192.0.2.8", null],
];

/** Prefixes that no server writes: a container's name, a timestamp and a program. */
const NO_HEADS = [
  "web-1  | 192.0.2.7 - -",
  "web-1 | 192.0.2.7 - -",
  "[web] 192.0.2.7 - -",
  "Mar  2 10:15:30 web1 nginx: 192.0.2.7 - -",
  "Mar  2 10:15:30 web1 nginx[7]: 192.0.2.7 - -",
  "one two 192.0.2.7 - -",
  "192.0.2.7 -",
];

const TAILS = ["", ' "-" "curl/8.5.0"', ' "http://x/" "Mozilla \\"5\\" (X11)" 0.003 "203.0.113.9"', " 0.003"];
const lineOf = (head: string, tail: string): string =>
  `${head} [02/Mar/2026:10:15:30 +0000] "GET /a?b HTTP/1.1" 200 615${tail}`;

const kernels = Kernels.instantiate();
const MAP = plan({ keys: ["host", "remote_addr", "remote_user", "user_agent"].map((name) => field(name)) });

/** Groups the lines, reading them in the ranges that `cuts` defines. */
function groupsOf(lines: readonly string[], format: string, map = MAP, cuts: readonly number[] = []) {
  const text = bytesOf(`${lines.join("\n")}\n`);
  const accumulator = new VertexAccumulator(kernels, map);
  const borders = [0, ...cuts.map((cut) => cut % text.length).sort((a, b) => a - b), text.length];
  borders.slice(1).forEach((end, index) => {
    accumulator.scan(memoryReader(text), { ...wholeRange(text, format), start: borders[index] ?? 0, end });
  });
  return { table: tableOf(accumulator, map), unparsed: accumulator.counters.unparsed };
}

describe.each(["combined", "common", "vcombined", "hostcombined", "forwarded", "docker:combined"])("%s", (format) => {
  const wrap = (line: string): string =>
    format.startsWith("docker")
      ? JSON.stringify({ log: `${line}\n`, stream: "stdout", time: "2026-03-02T10:15:30Z" })
      : line;

  test.each(HEADS)("identifies host, client and user in: %s", (head, ...fields) => {
    const agents = [null, "curl/8.5.0", 'Mozilla \\"5\\" (X11)', null];
    for (const [index, tail] of TAILS.entries()) {
      const { table } = groupsOf([wrap(lineOf(head, tail))], format);
      expect(table).toEqual([[...fields, agents[index] ?? null, 1n]]);
    }
  });

  test.each(NO_HEADS)("finds no client in: %s", (head) => {
    expect(groupsOf([wrap(lineOf(head, TAILS[1] ?? ""))], format)).toEqual({ table: [], unparsed: 1 });
  });
});

test("lines of all formats, shuffled and split anywhere, give the same rows as each does alone", () => {
  const random = new RandomStream(35, "lines");
  const lines = [...HEADS.map(([head]) => head), ...NO_HEADS].flatMap((head) =>
    TAILS.map((tail) => lineOf(head, tail)),
  );
  const count = plan({ keys: [...MAP.keys, field("bytes", "i64")], aggregates: [aggregate("count")] });
  const alone = lines.map((line) => groupsOf([line], "combined", count));
  const rowsOf = (table: readonly (readonly unknown[])[]): readonly string[] =>
    table.flatMap((row) => new Array<string>(Number(row.at(-1))).fill(row.slice(0, -1).join("|"))).sort();
  const expected = rowsOf(alone.flatMap(({ table }) => table));
  for (let round = 0; round < 20; round += 1) {
    const shuffled = lines
      .map((line) => ({ line, place: random.integer(0, 1_000_000) }))
      .sort((left, right) => left.place - right.place)
      .map(({ line }) => line);
    const cuts = Array.from({ length: round }, () => random.integer(0, 1_000_000));
    const { table, unparsed } = groupsOf(shuffled, "combined", count, cuts);
    expect(rowsOf(table)).toEqual(expected);
    expect(unparsed).toBe(NO_HEADS.length * TAILS.length);
  }
});

test.each([
  ["combined", ["192.0.2.7 - -", "192.0.2.7 - -"]],
  ["vcombined", ["192.0.2.7 - -", "192.0.2.7 - -", "www.example.org:80 192.0.2.7 - -"]],
  ["hostcombined", ["www.example.org 192.0.2.7 - -", "192.0.2.7 - -"]],
  ["forwarded", ["203.0.113.9, 192.0.2.7 - -", "192.0.2.7 - -"]],
])("a file is detected as %s from its lines", (format, heads) => {
  const text = heads.map((head) => `${lineOf(head, TAILS[1] ?? "")}\n`).join("");
  expect(detectFormat({ bytes: bytesOf(text), referenceMs: 0 })).toMatchObject({ format, parsed: heads.length });
});

test("the end of a longer file contributes columns too", () => {
  const textOf = (head: string, tail: string): Uint8Array => bytesOf(`${lineOf(head, tail)}\n`.repeat(3));
  const formatOf = (bytes: Uint8Array, end: Uint8Array): string => detectFormat({ bytes, end, referenceMs: 0 }).format;
  const common = textOf("192.0.2.7 - -", "");
  const combined = textOf("192.0.2.7 - -", TAILS[1] ?? "");
  const hosted = textOf("www.example.org 192.0.2.7 - -", TAILS[1] ?? "");
  expect(formatOf(common, combined)).toBe("combined");
  expect(formatOf(combined, hosted)).toBe("hostcombined");
  expect(formatOf(hosted, common)).toBe("hostcombined");
  expect(formatOf(combined, bytesOf("x\ny\n"))).toBe("combined");
});
