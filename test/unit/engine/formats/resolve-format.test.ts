import { describe, expect, test } from "vitest";
import { fieldOf, formatByName } from "../../../../src/engine/formats/definitions/formats.js";
import { detectFormat, resolveFormat } from "../../../../src/engine/formats/detection/detect-format.js";
import { unifyTypes } from "../../../../src/engine/formats/inference/unify-types.js";
import { bytesOf, plan, run, STATUS, scanned } from "../plans.js";

const sampleOf = (...lines: readonly string[]) => ({
  bytes: bytesOf(lines.map((line) => `${line}\n`).join("")),
  referenceMs: Date.UTC(2024, 11, 31, 12),
});

describe("the types of a file's fields", () => {
  test.each([
    ['{"a":1}|{"a":2}', { a: "i64" }],
    ['{"a":1}|{"a":2.5}|{"a":null}', { a: "f64" }],
    ['{"a":1}|{"a":"x"}', { a: "string" }],
    ['{"a":"1"}|{"a":"2"}', { a: "string" }],
    ['{"a":true,"b":null}|{"a":false}', { a: "bool", b: "string" }],
    ['{"a":"2024-01-15T10:00:00Z"}|{"a":"2024-01-15 10:00:00,5"}', { a: "timestamp" }],
    ['{"a":"2024-01-15T10:00:00Z"}|{"a":""}', { a: "string" }],
    ['{"a":{"b":{"c":1},"d":[1]}}', { "a.b.c": "i64", "a.d": "string" }],
    ['{"a":9223372036854775808}', { a: "string" }],
    ['{"_raw":1,"ä":2}', { _raw: "string", ä: "i64" }],
    ["a=1 b=x|a=2 b=y", { a: "i64", b: "string" }],
    ["zip=01234 n=0 x=0.5 y=-00.5|zip=1234 n=7 x=1 y=1", { zip: "string", n: "i64", x: "f64", y: "string" }],
    ["a,b c|1,x|2.5,", { a: "f64", "b c": "string" }],
    ["a\tb|1\ttrue", { a: "i64", b: "bool" }],
  ])("of %s", (lines, expected) => {
    const format = formatByName(detectFormat(sampleOf(...lines.split("|"))).format);
    for (const [name, type] of Object.entries(expected)) expect(fieldOf(format, name)?.type).toBe(type);
  });
});

describe("a last line without a newline", () => {
  const bytes = bytesOf('{"a":1}\n{"a":1.5,"b":2}');

  test.each([
    [true, 'json:[["a","f64"],["b","i64"]]'],
    [false, 'json:[["a","i64"]]'],
  ])("contributes its fields if the file ends there: %s", (isWhole, format) => {
    expect(detectFormat({ bytes, isWhole, referenceMs: 0 }).format).toBe(format);
  });
});

describe("a requested format is resolved against the file:", () => {
  test.each([
    ["COMBINED", ["x"], "combined"],
    ["syslog", ["x"], "syslog:2025-01"],
    ["json", ['{"a":1}'], 'json:[["a","i64"]]'],
    ["csv", ["a,b", "1,2"], 'csv:{"columns":[["a","i64"],["b","i64"]],"delimiter":",","header":"a,b"}'],
    [
      "csv",
      ["a,a,a_1,a", "1,x,2,y"],
      'csv:{"columns":[["a","i64"],["a_2","string"],["a_1","i64"],["a_3","string"]],"delimiter":",","header":"a,a,a_1,a"}',
    ],
    [
      "csv",
      ["id;price, EUR;qty", "1;5;2", "2;6;3"],
      'csv:{"columns":[["id","i64"],["price, EUR","i64"],["qty","i64"]],"delimiter":";","header":"id;price, EUR;qty"}',
    ],
    ["csv", ["a;b", "1;2,5"], 'csv:{"columns":[["a","i64"],["b","commas"]],"delimiter":";","header":"a;b"}'],
    [
      "csv",
      ['"a ""b""",c""', "1,2"],
      'csv:{"columns":[["a \\"b\\"","i64"],["c\\"\\"","i64"]],"delimiter":",","header":"\\"a \\"\\"b\\"\\"\\",c\\"\\""}',
    ],
    ["w3c", ["#Version: 1.0", "#Fields: date time c-ip", "2024-01-15 10:00:00 ::1"], "w3c:date time c-ip"],
    [
      "docker",
      ['{"log":"{\\"a\\":1}\\n","stream":"stdout","time":"2024-01-15T10:00:00Z"}'],
      'docker:json:[["a","i64"]]',
    ],
    ["cri:plain", ["2016-10-06T00:17:09Z stdout F hello"], "cri:plain"],
    ["json", [], "plain"],
  ])("%s", (asked, lines, text) => {
    expect(resolveFormat(asked, sampleOf(...lines)).format).toBe(text);
  });

  test.each(["docker:plain", "cri:plain"])("%s has the text as a field", (text) => {
    expect(
      formatByName(text)
        .fields.slice(0, 3)
        .map(({ name }) => name),
    ).toEqual(["message", "container_time", "stream"]);
  });

  test("a directive without fields is not a format", () => {
    expect(detectFormat(sampleOf('#Fields: """"', "hello")).format).toBe("plain");
    expect(detectFormat(sampleOf("#Fields: ", "hello")).format).toBe("plain");
  });

  test.each([
    ["json", "hello"],
    ["csv", '"hello'],
    ["w3c", "hello"],
    ["logfmt", "hello"],
  ])("%s is rejected for a file of another format", (asked, line) => {
    expect(() => resolveFormat(asked, sampleOf(line))).toThrow("Cannot infer the fields");
  });

  test("requested CSV may have one column, but detection needs two names", () => {
    const text = 'csv:{"columns":[["a","i64"]],"delimiter":",","header":"a"}';
    expect(resolveFormat("csv", sampleOf("a", "1")).format).toBe(text);
    expect(detectFormat(sampleOf("a", "1")).format).toBe("plain");
  });

  test("an unnamed CSV column is named by its position", () => {
    const text = 'csv:{"columns":[["column0","i64"],["a","i64"],["b","i64"]],"delimiter":",","header":",a,b"}';
    expect(detectFormat(sampleOf(",a,b", "0,1,2")).format).toBe(text);
  });

  test.each(["json:{}", "json:[[1]]", 'json:[["a","u8"]]', "csv:[]", "w3c:", "syslog:2024-13", "csv:{"])(
    "the malformed format string %s is rejected",
    (text) => expect(() => formatByName(text)).toThrow(expect.objectContaining({ name: "FormatError" })),
  );
});

describe("fields of several files get one type", () => {
  test.each([
    [
      "whole numbers and fractions",
      ['json:[["a","i64"]]', 'json:[["a","f64"]]'],
      ['json:[["a","f64"]]', 'json:[["a","f64"]]'],
    ],
    [
      "numbers and text",
      ['json:[["a","i64"]]', 'logfmt:[["a","string"]]'],
      ['json:[["a","numbers"]]', 'logfmt:[["a","numbers"]]'],
    ],
    [
      "a known format's and others",
      ["combined", 'docker:json:[["status","string"]]'],
      ["combined", 'docker:json:[["status","i64"]]'],
    ],
  ])("%s", (_name, texts, expected) => {
    expect(unifyTypes(texts)).toEqual(expected);
  });
});

test("a quoted number is a number if another file's format declares one", () => {
  const [, format = ""] = unifyTypes(["combined", 'json:[["status","string"],["request_time","string"]]']);
  const status = plan({ keys: [STATUS] });
  expect(run('{"status":"500"}\n{"status":500}', status, format)).toEqual([[500n, 2n]]);
  expect(scanned('{"status":"500"}\n{"status":"none"}\n', status, format).counters.malformedFields).toBe(1);
});

test("a change of W3C fields stops the scan, wherever a range starts, but a repeated directive does not", () => {
  const row = "2024-01-15 10:00:00 ::1";
  const text = `#Fields: date time c-ip\n${row}\n#Fields: date time c-ip \n${row}\n`;
  expect(scanned(text, plan({}), "w3c:date time c-ip").counters).toMatchObject({ lines: 4, unparsed: 0 });
  expect(() => scanned(`${text}#Fields: date time s-ip\n${row}\n`, plan({}), "w3c:date time c-ip")).toThrow(
    expect.objectContaining({ name: "ScanError", code: "fields-changed" }),
  );
});
