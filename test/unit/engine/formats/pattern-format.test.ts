import { describe, expect, test } from "vitest";
import { fieldOf, formatByName } from "../../../../src/engine/formats/definitions/formats.js";
import { detectFormat, resolveFormat } from "../../../../src/engine/formats/detection/detect-format.js";
import { bytesOf, field, plan, run, scanned } from "../plans.js";

const LINE = "2026-03-02 10:15:30,123 [main] WARN shop.Cart - order 017 took 9ms";
const PATTERN = String.raw`re:(?<time>\S+ \S+) \[(?<thread>.*?)\] (?<level>\w+) (?<logger>\S+) - (?<message>.*)`;

const valuesOf = (line: string, format: string, names: readonly string[]): readonly unknown[] => {
  const keys = names.map((name) => field(name, fieldOf(formatByName(format), name)?.type));
  return (run(line, plan({ keys }), format)[0] ?? []).slice(0, -1);
};

describe("groups of a pattern are fields", () => {
  test("with the types that their names imply", () => {
    const names = ["time", "thread", "level", "logger", "message"];
    const values = [1772446530123000n, "main", "WARN", "shop.Cart", "order 017 took 9ms"];
    expect(valuesOf(LINE, PATTERN, names)).toEqual(values);
    expect(formatByName(PATTERN).fields.map(({ name }) => name)).toEqual([...names, "_raw", "_file", "_node"]);
  });

  test.each([
    ["2026-03-02T10:15:30+01:00", 1772442930000000n],
    ["02/Mar/2026:10:15:30 +0100", 1772442930000000n],
    ["02/Mar/2026:10:15:30.5", 1772446530500000n],
    ["Mon Mar 02 10:15:30 2026", 1772446530000000n],
    ["1772446530.25", 1772446530250000n],
    ["1772446530250", 1772446530250000n],
    ["1772446530250001", 1772446530250001n],
    ["yesterday", null],
  ])("time is parsed in its own layout: %s", (written, time) => {
    expect(valuesOf(`${written}|`, String.raw`re:(?<time>[^|]*)\|`, ["time"])).toEqual([time]);
  });

  test.each([
    [String.raw`(?<status>\w+)`, "i64", undefined],
    [String.raw`(?<took>\d+ms)`, "string", "numbers"],
    [String.raw`(?<took>-?\d+(?:\.\d+)?)`, "string", "numbers"],
    [String.raw`(?<address>[\d.]+)`, "string", undefined],
    ["(?<took:f64>.*)", "f64", undefined],
    ["(?<status:string>.*)", "string", undefined],
  ])("%s", (pattern, type, holds) => {
    expect(formatByName(`re:${pattern}`).fields[0]).toMatchObject({ type, ...(holds === undefined ? {} : { holds }) });
  });

  test("a request is split into parts", () => {
    const format = String.raw`re:"(?<request>[^"]*)" (?<status>\d+)`;
    expect(valuesOf('"GET /a?b HTTP/1.1" 200', format, ["method", "path", "status"])).toEqual(["GET", "/a", 200n]);
  });
});

test("a line is a row if the pattern matches a prefix, or the whole line with $", () => {
  const counted = (format: string) => scanned("ab\nabc\n\nxab\n", plan({}), format).counters;
  expect(counted("re:(?<x>ab)")).toMatchObject({ lines: 4, unparsed: 1 });
  expect(counted("re:(?<x>ab)$")).toMatchObject({ lines: 4, unparsed: 2 });
});

test("invalid UTF-8 is part of the text", () => {
  const latin1 = new Uint8Array(Buffer.from("caf\xe9 \xe9t\xe9 1\n", "latin1"));
  expect(scanned(latin1, plan({}), String.raw`re:(?<a>\S+) (?<b>...) (?<c>.)$`).counters.unparsed).toBe(0);
});

test("it is serialized verbatim, even inside a wrapper", () => {
  const sample = { bytes: bytesOf(`web-1  | ${LINE}\n`), referenceMs: 0 };
  expect(resolveFormat(`compose:${PATTERN}`, sample).format).toBe(`compose:${PATTERN}`);
  expect(valuesOf(`web-1  | ${LINE}`, `compose:${PATTERN}`, ["service", "level"])).toEqual(["web-1", "WARN"]);
  expect(detectFormat(sample).format).not.toContain("re:");
});

describe("a mistake is shown with its position:", () => {
  test.each([
    [String.raw`(?<time>\S+`, "no closing )", 0],
    ["(?<a>.)(?<a>.)", 'the field "a" is already defined', 7],
    ["(?<a:int>.)", 'unknown type "int"', 0],
    [String.raw`(?<a>.)\1`, "backreferences are not supported", 7],
    [String.raw`\d+`, "has no named groups", 0],
    ["(?<_raw>.)", 'the field "_raw" is already defined', 0],
  ])("%s", (pattern, problem, place) => {
    const lines = [expect.stringContaining(problem), `  re:${pattern}`, `  ${" ".repeat(3 + place)}^`];
    expect(() => formatByName(`re:${pattern}`)).toThrow(expect.objectContaining({ name: "FormatError" }));
    try {
      formatByName(`re:${pattern}`);
    } catch (error) {
      expect(String(error).split("\n")).toEqual(lines);
    }
  });
});
