import { describe, expect, test } from "vitest";
import { parseFormatsFile } from "../../../src/cli/options/formats-file.js";
import { fieldOf, formatByName, shortName } from "../../../src/engine/formats/definitions/formats.js";
import { detectionRequest } from "../../../src/engine/formats/detection/detect-custom.js";
import { resolveFormat } from "../../../src/engine/formats/detection/detect-format.js";
import { bytesOf, field, plan, run } from "../engine/plans.js";

const FILE = String.raw`
shop:
  format: 're:(?<time>\S+ \S+) <(?<level>\w+)> (?<message>.*)'
  samples:
    - line: 2026-03-02 10:15:30 <warn> payment 17 refused
      expect: { time: 2026-03-02T10:15:30Z, level: warn }
worker:
  format: json
  fields:
    time: { from: ts, unit: ms }
    level: lvl
    request_time: { from: took, unit: ms }
  samples:
    - line: '{"ts":1772446530250,"lvl":"warn","took":12}'
      expect: { time: 2026-03-02T10:15:30.25Z, level: warn, request_time: 0.012 }
`;
const SHOP_LINE = "2026-03-02 10:15:31 <error> payment 18 refused";
const WORKER_LINE = '{"ts":1772446531250,"lvl":"info","took":7.5}';

const own = parseFormatsFile("own.yaml", FILE);
const requested = detectionRequest(own.map(({ text }) => text));
const resolved = (text: string, line: string): string =>
  resolveFormat(text, { bytes: bytesOf(`${line}\n${line}\n`), referenceMs: 0 }).format;

describe("a user-defined format is detected and read", () => {
  test.each([
    [SHOP_LINE, "shop", { time: 1772446531000000n, level: "error" }],
    [`web-1  | ${SHOP_LINE}`, "compose:shop", { service: "web-1", level: "error" }],
    [WORKER_LINE, "worker", { time: 1772446531250000n, level: "info", request_time: 0.0075, lvl: "info" }],
    ['{"a":1}', "json", { a: 1n }],
  ])("%s", (line, name, fields) => {
    const format = resolved(requested, line);
    expect(shortName(format)).toBe(name);
    const keys = Object.keys(fields).map((key) => field(key, fieldOf(formatByName(format), key)?.type));
    expect(run(line, plan({ keys }), format)).toEqual([[...Object.values(fields), 1n]]);
  });
});

test("a node needs no formats file, because the format string is self-contained", () => {
  const [, worker] = own;
  const format = resolved(worker?.text ?? "", WORKER_LINE);
  expect(run(WORKER_LINE, plan({ keys: [field("level")] }), format)).toEqual([["info", 1n]]);
});

describe("a mistake is rejected with its line number:", () => {
  test.each([
    ["a: [", "own.yaml:1: "],
    ["A:\n  format: plain", "own.yaml:2: invalid format name"],
    ["a:\n  formt: x", 'own.yaml:2: unknown key "formt"'],
    ["a:\n  samples: []", 'own.yaml:2: a has no "format"'],
    ["a:\n  format: plain", 'own.yaml:2: a needs "samples"'],
    ["a:\n  format: 're:(?<x>'\n  samples:\n    - line: x", "own.yaml:2: The format's pattern is invalid"],
    ["a:\n  format: 're:(?<x>a)'\n  samples:\n    - line: b", "own.yaml:4: this line does not match the format"],
    ["a:\n  format: 're:(?<x>a)'\n  samples:\n    - line: a\n      expect: { x: b }", 'own.yaml:5: x is "a", not "b"'],
    ["a:\n  format: json\n  fields:\n    time: { from: t, unit: h }\n  samples: []", 'own.yaml:4: unknown unit "h"'],
  ])("%j", (content, message) => {
    expect(() => parseFormatsFile("own.yaml", content)).toThrow(message);
  });
});
