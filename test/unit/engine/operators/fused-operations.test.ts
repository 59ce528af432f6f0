import { describe, expect, test } from "vitest";
import type { FieldOperation } from "../../../../src/engine/formats/model/format.js";
import { type FusedOperation, fuseOperations } from "../../../../src/engine/formats/steps/fused-operations.js";

const until = (delimiter: string, field: string | null = null): FieldOperation => ({ kind: "until", delimiter, field });
const literal = (text: string): FieldOperation => ({ kind: "literal", text });
const QUOTED = { kind: "quoted", field: "request" } as const;
const TIME = { kind: "clf-time", field: "time" } as const;
const BYTES = { kind: "integer", delimiter: " ", mayEnd: true, field: "bytes" } as const;
const ACCESS_LINE: readonly FieldOperation[] = [
  until(" ", "a"),
  until(" "),
  until(" [", "b"),
  TIME,
  literal("] "),
  QUOTED,
  literal(" "),
  { kind: "integer", delimiter: " ", mayEnd: false, field: "status" },
  BYTES,
];

/** A summary of the operations: delimited fields with their delimiters, and anything fused after them. */
function shapeOf(operation: FusedOperation): string {
  switch (operation.kind) {
    case "delimited":
      return `${operation.fields.map((field) => field ?? "_").join(",")} until "${operation.first}" "${operation.second}"`;
    case "suffixed":
      return `${operation.operation.kind}+"${operation.suffix}"`;
    case "access-line":
      return `${operation.fields.map((field) => field ?? "_").join(",")} [${operation.time}] "${operation.request}" ${operation.status} ${operation.bytes}`;
    case "literal":
      return `literal "${operation.text}"`;
    default:
      return operation.kind;
  }
}

describe("fused operations", () => {
  test.each<[string, readonly FieldOperation[], readonly string[]]>([
    ["fields that end at the same byte", [until(" ", "a"), until(" "), until(" ", "b")], ['a,_,b until " " ""']],
    [
      "fields whose last one ends at a two-byte delimiter",
      [until(" ", "a"), until(" [", "b"), until(" ", "c")],
      ['a,b until " " "["', 'c until " " ""'],
    ],
    ["at most four fields", Array.from({ length: 5 }, () => until("\t")), ['_,_,_,_ until "\t" ""', '_ until "\t" ""']],
    ["not fields with different delimiters", [until(" "), until(":")], ['_ until " " ""', '_ until ":" ""']],
    ["not fields with a three-byte delimiter", [until(" "), until(" - ")], ['_ until " " ""', "until"]],
    [
      "not fields that end at the end of the line",
      [until(" "), { kind: "until", delimiter: " ", mayEnd: true, field: null }],
      ['_ until " " ""', "until"],
    ],
    ["a literal with the quoted text before it", [QUOTED, literal(" "), QUOTED], ['quoted+" "', 'quoted+""']],
    ["a literal with the time before it", [TIME, literal("] "), literal("x")], ['clf-time+"] "', 'literal "x"']],
    ["not a literal with anything else", [until(" "), literal("x")], ['_ until " " ""', 'literal "x"']],
  ])("are %s", (_name, operations, shapes) => {
    expect(fuseOperations(operations, false).map(shapeOf)).toEqual(shapes);
  });

  test.each<[string, readonly FieldOperation[], readonly string[]]>([
    ["whole", ACCESS_LINE, ['a,_,b [time] "request" status bytes']],
    [
      "after other fields",
      [until(":", "host"), ...ACCESS_LINE],
      ['host until ":" ""', 'a,_,b [time] "request" status bytes'],
    ],
    [
      "with another field before it",
      [until(" "), ...ACCESS_LINE],
      ['_ until " " ""', 'a,_,b [time] "request" status bytes'],
    ],
    [
      "but not with only two fields",
      ACCESS_LINE.slice(1),
      ['_,b until " " "["', 'clf-time+"] "', 'quoted+" "', "integer", "integer"],
    ],
    [
      "but not with another operation in between",
      ACCESS_LINE.toSpliced(7, 0, literal("- ")),
      ['a,_,b until " " "["', 'clf-time+"] "', 'quoted+" "', 'literal "- "', "integer", "integer"],
    ],
    [
      "but not where the bytes field cannot end the line",
      [...ACCESS_LINE.slice(0, -1), { ...BYTES, mayEnd: false }],
      ['a,_,b until " " "["', 'clf-time+"] "', 'quoted+" "', "integer", "integer"],
    ],
  ])("match an access log line, %s", (_name, operations, shapes) => {
    expect(fuseOperations(operations, false).map(shapeOf)).toEqual(shapes);
  });

  test("are only quoted strings and literals if everything is optional, since a line may end between any two", () => {
    const operations = [until(" "), until(" "), QUOTED, literal(" ")];
    expect(fuseOperations(operations, true).map(shapeOf)).toEqual(["until", "until", 'quoted+" "']);
  });
});
