import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Batch } from "../../../src/engine/batches/batch.js";
import { formatByName } from "../../../src/engine/formats/definitions/formats.js";
import { readRecord, recordsOf } from "../../../src/engine/formats/interpreter/join-records.js";
import { joinWrapped } from "../../../src/engine/formats/interpreter/join-texts.js";
import { TextJoiner } from "../../../src/engine/formats/steps/text-joiner.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { bytesOf, field, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";
import { expectSameInAnySplit, rangeReader } from "./ranges.js";

const textOf = (line: fc.Arbitrary<string>, maxLength: number): fc.Arbitrary<Uint8Array> =>
  fc.array(line, { maxLength, size: "max" }).map((lines) => bytesOf(lines.map((one) => `${one}\n`).join("")));

const decoded = (value: unknown): string | null => (value instanceof Uint8Array ? Buffer.from(value).toString() : null);

function expectReferenceValues(text: fc.Arbitrary<Uint8Array>, format: string, names: readonly string[]): void {
  const map = plan({ keys: [...names, "_raw"].map((name) => field(name)) });
  const wanted = new Set(names);
  const property = fc.property(text, (bytes) => {
    const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
    accumulator.scan(memoryReader(bytes), wholeRange(bytes, format));
    const expected = recordsOf(formatByName(format), bytes).map((record) => {
      const parsed = readRecord(formatByName(format), record, wanted);
      const values = names.map((name) => (typeof parsed === "string" ? null : parsed.values.get(name)));
      return JSON.stringify([...values, record.text].map(decoded));
    });
    const found = tableOf(accumulator, map).map((row) => JSON.stringify(row.slice(0, -1)));
    expect(new Set(found)).toEqual(new Set(expected));
  });
  fc.assert(property, { numRuns: 60 });
}

test("the kernel finds the same fields inside text as the reference implementation", () => {
  const piece = fc.constantFrom(
    ...[
      " a=",
      " A=",
      ",a=",
      ' "a"=',
      " b=",
      ",b=",
      "a.b=",
      ", a: ",
      '{"a":',
      '{"b":',
      '"a.b":',
      ',"a":',
      "null",
      "<\n\t",
      "\n >",
    ],
    ...[" ; a=", " ; b=", "\ta=", ", a=", "|a=", " CEF:0|", "x y"],
    ...[...'ab1é \t,;|:=<>()[]{}\'""\\.', "\n ", String.raw`\"`, String.raw`\u0041`],
  );
  const line = fc
    .array(piece, { maxLength: 14, size: "max" })
    .map((pieces) => `[2026-03-02 10:15:30] x.INFO: ${pieces.join("")}.`);
  expectReferenceValues(textOf(line, 100), 'embedded([["a","string"],["a.b","string"]]):monolog', ["a", "a.b"]);
});

const linesOf = (prefix: string, pieces: readonly string[]): fc.Arbitrary<Uint8Array> =>
  textOf(
    fc.array(fc.constantFrom(...pieces), { maxLength: 10, size: "max" }).map((some) => `${prefix}${some.join("")}`),
    150,
  );
const MONOLOG = "[2026-03-02 10:15:30] x.INFO: ";

test("the kernel finds the same labeled values", () => {
  const pieces = ["a: ", "a: ", "b: ", ", ", ". ", " - ", " a=", "WARN ", "St", ..."xQ1  .!?;,|()[]>'\"\t"];
  expectReferenceValues(linesOf(MONOLOG, pieces), 'embedded([["a","string"]]):monolog', ["a"]);
});

test("the kernel finds the same statements and durations", () => {
  const labels = [
    "sql: ",
    "sql: select ",
    "sql: UPDATE ",
    "statement: ",
    "STATEMENT:  ",
    "parameters: $",
    "a: 1.5",
    "b: ",
  ];
  const pieces = [...labels, " ms", "  ", "  ", "bind", ", ", " a=", " and", "b=", "\n ", ..."x1 .;,|()''"];
  const names = ["a", "sql", "statement", "parameters"];
  const format = `embedded(${JSON.stringify(names.map((name) => [name, "string"]))}):monolog`;
  expectReferenceValues(linesOf(MONOLOG, pieces), format, names);
});

test("the kernel finds the same labels of several words", () => {
  const pieces = [
    "A B: ",
    "A B: ",
    "B: ",
    "a: ",
    "A ",
    "1 ms ",
    "2MB ",
    "1 s ",
    "1 ",
    ", ",
    "  ",
    " a=",
    ..."x1. ()\t",
  ];
  expectReferenceValues(linesOf(MONOLOG, pieces), 'embedded([["A B","string"],["B","string"]]):monolog', ["A B", "B"]);
});

test("the kernel prefers the same field among those in brackets", () => {
  const pieces = [" a=1", " a=2", "a=3", " a: 4", ", a: 5", '{"a":6}', " b=f(", ...'()[]{}" '];
  expectReferenceValues(linesOf(MONOLOG, pieces), 'embedded([["a","string"]]):monolog', ["a"]);
});

test.each([
  [MONOLOG, "monolog"],
  ["<e>", "xml:e,t,l,m"],
])("the kernel finds the same fields of XML after %j", (prefix, format) => {
  const tags = "<a>|<a>|</a>|</a>|<n:a>|</n:a>|<a b='1'>|<b|<b Name='a'>|</b>| a='| n:a=\"|<![CDATA[|]]>|<!--|-->";
  const pieces = [
    ...tags.split("|"),
    ..."&lt; &amp; &#233; &#x1F600; &#x20ac; &#xd800; &#; &own;".split(" "),
    ..."x <>'\"",
  ];
  expectReferenceValues(linesOf(prefix, pieces), `embedded([["a","string"]]):${format}`, ["a"]);
});

test("the kernel finds the same entries, qualified names and data of events", () => {
  const pieces = [
    ..."<a>1</a >|<a >|</a>|<b>|</b>|<b a = '2'/>|<a value='3'/>|<Data Name='a'>4</Data>|<i value='5' key='a'/>".split(
      "|",
    ),
    ..."<b xmlns:a='6'>|</System><EventData>|</System> <UserData>|</EventData>|<?p <a>?>|<!-- c -->|<![CDATA[ 7\r]]>".split(
      "|",
    ),
    ..."<a>8<b/> |<b a='\t9\r'/>|&#0065;|<\xe9 a='0'>|x| ".split("|"),
  ];
  const format = 'embedded([["a","string"],["b.a","string"]]):xml:e,t,l,a';
  expectReferenceValues(linesOf("<e>", pieces), format, ["a", "b.a", "message"]);
});

test("the kernels find the same clients and users", () => {
  const addresses =
    "192.0.2.7|10.0.0.0|0.0.0.0|1.2.3.456|2001:db8::5|::1|::ffff:|a:b:c:1:|from |client| to |ip |version |host";
  expectReferenceValues(linesOf(MONOLOG, [...addresses.split("|"), ..."   .:/-[(=@_a1+~"]), "monolog", ["_client"]);
  const lookups = "192.0.2.7|192.0.2.7|::1|a.b |reply |/h |is |is |60 |IN |A |-> |x";
  expectReferenceValues(linesOf(MONOLOG, [...lookups.split("|"), " ", " "]), "monolog", ["_client"]);
  const pairs =
    "192.0.2.7|192.0.2.8|192.0.2.7,|,192.0.2.9|2001:db8::5|:25|]:25|->|->1|read tcp |write udp6 | I=[| H=a [| => ";
  expectReferenceValues(linesOf(MONOLOG, [...pairs.split("|"), ..." [],;."]), "monolog", ["_client"]);
  const words =
    "user|user |User_Name|invalid |for |password |failed |account|ada|ada|input|requested| from | : |TTY|name|null|=[unknown]";
  expectReferenceValues(linesOf(MONOLOG, [...words.split("|"), ..."   =:\"'`<>[]().@/-?1é"]), "monolog", ["_user"]);
});

describe("an export with a timestamp before the first line of each event", () => {
  const format = "prefix(time,0):monolog";
  const line = fc.constantFrom(
    `2026-03-02T10:15:31Z ${MONOLOG}a`,
    "2026-03-02T10:15:31Z \tat b",
    "\tat c",
    "FROM d",
    "",
    `${MONOLOG}e`,
  );

  test("forms the same records in any split into ranges and reads", () => {
    const { joins } = formatByName(format);
    if (joins === undefined) throw new Error("expected multiline records");
    const kernels = Kernels.instantiate();
    const batch = new Batch(kernels);
    const readRecords = rangeReader(kernels, batch, { joiner: new TextJoiner(batch, joins, 100) }, (row, word) => {
      const raw = word(batch.joinedRaws + row * 8);
      return [raw, raw + word(batch.joinedRaws + row * 8 + 4)];
    });
    expectSameInAnySplit(textOf(line, 30), readRecords, (lines) => joinWrapped(joins, lines, 100), 300);
  });
});

describe("journal entries", () => {
  const format = 'journald:json:[["MESSAGE","string"],["PRIORITY","numbers"],["__REALTIME_TIMESTAMP","numbers"]]';
  const entry = fc
    .record({
      MESSAGE: fc.constantFrom(
        "ERROR up",
        '{"level":"warn","msg":"x"}',
        "a.BError: x",
        "\tat a",
        "\tat a",
        "  b",
        "}",
        undefined,
      ),
      PRIORITY: fc.constantFrom("6", "6", "6", "3"),
      _PID: fc.constantFrom("1", "1", "2"),
      __REALTIME_TIMESTAMP: fc.constantFrom(0, 0, 0, 1, 2).map((second) => String((1_772_446_530 + second) * 1e6)),
    })
    .map((fields) => JSON.stringify(fields));

  test("form the same records in any split into ranges and reads", () => {
    const { joins } = formatByName(format);
    if (joins === undefined) throw new Error("expected multiline records");
    const kernels = Kernels.instantiate();
    const batch = new Batch(kernels);
    const reachBytes = 600;
    const readRecords = rangeReader(
      kernels,
      batch,
      { joiner: new TextJoiner(batch, joins, reachBytes) },
      (row, word) => {
        const raw = word(batch.joinedRaws + row * 8);
        return [raw, raw + word(batch.joinedRaws + row * 8 + 4)];
      },
    );
    expectSameInAnySplit(textOf(entry, 30), readRecords, (lines) => joinWrapped(joins, lines, reachBytes), 500);
  });

  test("have the values of the reference implementation", () => {
    expectReferenceValues(textOf(entry, 40), format, ["MESSAGE", "_level", "_message"]);
  });
});
