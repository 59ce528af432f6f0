import fc from "fast-check";
import { expect, test } from "vitest";
import { Batch } from "../../../src/engine/batches/batch.js";
import { formatByName } from "../../../src/engine/formats/definitions/formats.js";
import { linesInPiece, xmlPiecesOf } from "../../../src/engine/formats/lines/xml-elements.js";
import { recordsOf } from "../../../src/engine/formats/parsing/split-records.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { rangeReader } from "./ranges.js";

const format = formatByName("xml:event,time,level,message");
const kernels = Kernels.instantiate();
const batch = new Batch(kernels);
const read = rangeReader(kernels, batch, { elements: format.elements }, (row, word) => [
  word(batch.lines + row * 8),
  word(batch.lines + row * 8 + 4),
]);

const TIME = "2026-03-02T10:00:00Z";
const QUOTED = `<event time="${TIME}" level="WARN"></event>`;
const RECORDS: readonly ((name: string) => string)[] = [
  (name) => `<${name} time="${TIME}" level="INFO" message="a > b"/>`,
  (name) => `<${name} time='${TIME}'><message>ready</message></${name}>`,
  (name) => `<${name}>\n<time>${TIME}</time>\n\n<level>INFO</level>\r\n<data a="1"/><data a="2"/>\n</${name}>`,
  (name) => `<${name} time="${TIME}"><message><![CDATA[</${name}> <${name}>]]></message><!-- <a> --></${name}>`,
  (name) => `<${name} time="${TIME}"><message><![CDATA[<a/>${QUOTED}\n${QUOTED}]]></message></${name}>`,
  (name) => `<${name} time="${TIME}" level="INFO"><${name}>a</${name}><${name}>b</${name}></${name}>`,
  (name) => `<${name} time = "${TIME}"\n  level="it's"><message><![CDATA[ready!]]></message ></${name} >`,
];

const record = fc
  .tuple(fc.constantFrom(...RECORDS), fc.constantFrom("event", "event", "alert", "events"))
  .map(([write, name]) => write(name));
const gap = fc.constantFrom(
  "",
  "",
  "\n",
  "\r\n",
  "\n\n",
  "\n      ",
  "\n<!-- restart -->\n",
  `\n<!--\n${QUOTED}\n-->\n`,
  " ",
);
const wrappers = fc.constantFrom(
  ["", ""],
  ['<?xml version="1.0"?>\n<log>', "</log>\n"],
  ['<?xml version="1.0"?>\n<!DOCTYPE log SYSTEM "log.dtd">\n<log>\n <batch id="1">\n', "\n"],
);

/** Reads a text in ranges, and compares its rows with the records that it was written from. */
function expectRecords(text: string, records: readonly string[], cuts: readonly number[]): void {
  const bytes = new Uint8Array(Buffer.from(text));
  const borders = [0, ...cuts.map((cut) => cut % (bytes.length + 1)).sort((a, b) => a - b), bytes.length];
  const parts = borders.slice(1).map((end, index) => read(bytes, borders[index] ?? 0, end, 50_000));
  const rows = parts.flatMap((part) => part.records);
  expect(rows.map((row) => row.text.trim()).filter(Boolean)).toEqual(records);
  expect(rows).toEqual(read(bytes, 0, bytes.length, Infinity).records);
  expect(parts.reduce((sum, part) => sum + part.bytes, 0)).toBe(bytes.length);
  const reference = recordsOf(format, bytes).map((one) => Buffer.from(one.text).toString().trim());
  expect(reference.filter(Boolean)).toEqual(records);
}

test("XML records are found with any names, wrappers and line breaks, in any split into ranges", () => {
  const parts = fc.array(fc.tuple(record, gap), { maxLength: 20 });
  fc.assert(
    fc.property(wrappers, parts, fc.array(fc.nat(), { maxLength: 4 }), ([before, after], all, cuts) => {
      const records = all.map(([one]) => one);
      expectRecords(before + all.flat().join("") + after, records, cuts);
    }),
    { numRuns: 300, seed: 1 },
  );
});

test.each(RECORDS.map((write) => write("alert")))("a wrapper is not the record if its only child is %j", (only) => {
  expectRecords(`<log>${only}</log>\n`, [only], []);
});

test.each(["", "\n", "\n    "])("a long run of other elements is read in any split, with %j between them", (gap) => {
  const names = (index: number): string => (index < 500 || index > 6500 ? "event" : index % 3 ? "alert" : "audit");
  const records = Array.from({ length: 7000 }, (_, index) => RECORDS[index % RECORDS.length]?.(names(index)) ?? "");
  const cuts = fc.sample(fc.nat(), { numRuns: 6, seed: 1, unbiased: true });
  expectRecords(`<log>${gap}${records.join(gap)}${gap}</log>`, records, cuts);
});

test.each(["event", "*"])("damaged records of xml:%s are the same in any split", (element) => {
  const { elements } = formatByName(`xml:${element},time,level,message`);
  const readRows = rangeReader(kernels, batch, { elements, batchRows: 7 }, (row, word) => [
    word(batch.lines + row * 8),
    word(batch.lines + row * 8 + 4),
  ]);
  const whole = [...RECORDS.map((write) => write("event")), `<event><time>${TIME}</time></event>`, "<event>a</event>"];
  const damage = "<event|<event>|</event>|<other>|<![CDATA[|]]>|<!--|-->|'|\"|/>|>|!| |\t|\r\n|\n".split("|");
  const piece = fc.oneof(
    { weight: 4, arbitrary: fc.tuple(fc.constantFrom(...whole), fc.constantFrom("\n", "\n", "\r\n", "", " \n\n  ")) },
    fc.tuple(fc.constantFrom(...damage), fc.constant("")),
  );
  const edits = fc.array(fc.tuple(fc.nat(), fc.constantFrom(...damage)), { maxLength: 2 });
  fc.assert(
    fc.property(fc.array(piece, { maxLength: 25, size: "max" }), edits, (pieces, inserted) => {
      const text = inserted.reduce((all, [at, part]) => {
        const offset = at % (all.length + 1);
        return all.slice(0, offset) + part + all.slice(offset);
      }, pieces.flat().join(""));
      const expected = xmlPiecesOf(elements, text).map(({ start, end, isMarkup }) => ({
        start,
        text: isMarkup ? "" : text.slice(start, end),
        lines: linesInPiece(text.slice(start, end)),
      }));
      expect(readRows(new Uint8Array(Buffer.from(text)), 0, text.length, Infinity).records).toEqual(expected);
    }),
    { numRuns: 500, seed: 1 },
  );
});
