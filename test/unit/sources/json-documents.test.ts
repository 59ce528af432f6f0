import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { jsonLines } from "../../../src/sources/decoding/json-converter.js";
import { jsonFormOf } from "../../../src/sources/decoding/json-form.js";
import type { RecordLocation } from "../../../src/sources/decoding/json-lines.js";

async function* inParts(bytes: Uint8Array, partBytes: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += partBytes) yield bytes.subarray(at, at + partBytes);
}

async function linesOf(text: string, place: RecordLocation, partBytes = 1000, mayBeCut = false): Promise<string[]> {
  const parts: Uint8Array[] = [];
  for await (const part of jsonLines(inParts(Buffer.from(text), partBytes), place, mayBeCut)) parts.push(part);
  const lines = Buffer.concat(parts).toString().split("\n");
  return lines.at(-1) === "" ? lines.slice(0, -1) : lines;
}

const records = fc.array(fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 3 })), { maxLength: 5 });
const indent = fc.constantFrom(0, 2, "\t", "\r\n  ");
const partBytes = fc.integer({ min: 1, max: 50 });

describe("JSON documents as JSON lines", () => {
  test("have the records of an array, regardless of formatting and read size", async () => {
    await fc.assert(
      fc.asyncProperty(records, indent, partBytes, async (rows, space, size) => {
        const lines = await linesOf(`\ufeff${JSON.stringify(rows, null, space)}\n`, "documents", size);
        expect(lines.map((line) => JSON.parse(line))).toEqual(JSON.parse(JSON.stringify(rows)));
      }),
    );
  });

  test("have the records of a member, and none of its siblings", async () => {
    await fc.assert(
      fc.asyncProperty(records, fc.string(), indent, partBytes, async (rows, token, space, size) => {
        const document = JSON.stringify({ token, more: { a: [token] }, Records: rows, next: token }, null, space);
        const lines = await linesOf(document + document, "member", size);
        expect(lines.map((line) => JSON.parse(line))).toEqual(JSON.parse(JSON.stringify([...rows, ...rows])));
      }),
    );
  });

  test("keep objects that have no array of records", async () => {
    expect(await linesOf('{"Records":[{"a":1}]} {"b":"}"} {"Records":[]}', "member")).toEqual(['{"a":1}', '{"b":"}"}']);
  });

  test("keep non-JSON text as separate lines", async () => {
    expect(await linesOf('{"a":1}\nrestarted\n{"a":\n2}\n', "documents")).toEqual(['{"a":1}', "restarted", '{"a":2}']);
  });

  test.each([
    ['[{"a":1},\n{"a":2', "documents"],
    ['[{"a":1},', "documents"],
    ['[{"a":"1},\n', "documents"],
    ['{"Records":[{"a":1}', "member"],
    ['{"Records":[{"a":1}]', "member"],
  ] as const)("are rejected if they are truncated: %s", async (text, place) => {
    await expect(linesOf(text, place)).rejects.toThrow("unexpected end of file");
    await expect(linesOf(text, place, 1000, true)).resolves.toContain(
      '{"a":1}'.slice(0, text.includes('"1}') ? 0 : 7) || '{"a":"1},\\n',
    );
  });

  test("are rejected if an object has two arrays of records", async () => {
    await expect(linesOf('{"a":[{"x":1}],"b":[{"x":2}]}', "member")).rejects.toThrow("more than one array of records");
  });
});

describe("The form of JSON", () => {
  test.each([
    ["an array on one line", '[{"a":1},{"a":2}]', "documents"],
    ["an array on several lines", '\ufeff[\n  {\n    "a": 1\n  }\n]\n', "documents"],
    ["an array without records", "[]\n", "documents"],
    ["multiline objects", '{\n  "a": 1\n}\n{\n  "a": 2\n}\n', "documents"],
    ["an object with one array", '{"Records":[{"a":1},{"a":2}]}', "member"],
    ["one such object per line", '{"Records":[{"a":1}]}\n{"Records":[{"a":2}]}\n', "member"],
    ["an object with an empty array", '{"Records":[]}', "member"],
    ["an array with a few other keys", '{"next":"t",\n"events":[{"a":1},{"a":2},{"a":3}]}\n', "member"],
    [
      "one record with a small array in it",
      '{\n"user":"somebody with a long name",\n"roles":[{"a":1}]}\n',
      "documents",
    ],
    ["JSON lines", '{"a":1}\n{"a":2}\n', undefined],
    ["JSON lines with arrays in them", '{"a":1,"b":[{"c":2},{"c":3}]}\n{"a":2,"b":[]}\n', undefined],
    ["a truncated JSON line", '{"a":"x\n{"a":2}\n', undefined],
    ["a time in brackets", "[2024-01-01 10:00:00] started\n", undefined],
    ["an array of numbers", "[1,2]\n", undefined],
    ["text that is not JSON", "{started}\n", undefined],
    ["nothing", "", undefined],
  ])("of %s", (_name, text, place) => {
    expect(jsonFormOf(Buffer.from(text), true)).toBe(place);
  });

  test("is detected from the start of a large file", () => {
    const rows = JSON.stringify(
      Array.from({ length: 1000 }, (_, index) => ({ index, text: "a,]}" })),
      null,
      1,
    );
    for (let length = 20; length < 400; length += 1) {
      expect(jsonFormOf(Buffer.from(rows.slice(0, length)), false)).toBe("documents");
      expect(jsonFormOf(Buffer.from(`{"Records":${rows}`.slice(0, length)), false)).toBe("member");
    }
  });
});
