/** Writes the same fields in many legal spellings of XML, and compares the values with those of Python's parser. */

import { spawnSync } from "node:child_process";
import fc from "fast-check";
import { expect, test } from "vitest";
import { query } from "../../unit/client/query-lines.js";

const python = process.env.LOGMR_TEST_PYTHON ?? "python3";
const hasPython = spawnSync(python, ["-c", "import pyexpat"]).status === 0;

const PARSE = `
import json, sys, xml.etree.ElementTree as tree
print(json.dumps([
  "|".join([event.get("level"), event.get("note"), "".join(event.find("{*}message").itertext()), event.find("{*}gr\\xf6\\xdfe").text])
  for event in tree.parse(sys.stdin.buffer).getroot()]))`;

const space = fc.constantFrom("", "", " ", "\t", "\n", "\r\n  ");
const TEXTS = ["a", "é", " ", "\t", "\n", "\r\n", ">", "&lt;", "&amp;", "&quot;", "&apos;", "&#10;", "&#x000000020AC;"];
const MARKUP = [
  "<![CDATA[ <b>&amp;\r\n]]]]>",
  "<![CDATA[]]>",
  "<!-- <message> -->",
  "<?pi a > b?>",
  "<b c='>'>d</b>",
  "<br/>",
];
/** logmr drops the white space around a text, so it starts and ends with a letter. */
const textOf = (pieces: readonly string[]): fc.Arbitrary<string> =>
  fc.array(fc.constantFrom(...pieces), { maxLength: 5 }).map((some) => `x${some.join("")}y`);

const attribute = (name: string, value: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc
    .tuple(space, space, space, fc.constantFrom('"', "'"), value)
    .map(([lead, before, after, quote, text]) => ` ${lead}${name}${before}=${after}${quote}${text}${quote}`);

const element = (name: string, text: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc
    .tuple(fc.constantFrom("", "n:"), fc.constantFrom("", " xml:lang='en'", ' name="m"'), space, text, space)
    .map(
      ([prefix, extra, before, value, after]) =>
        `<${prefix}${name}${extra}${before}>${value}</${prefix}${name}${after}>`,
    );

const event = fc
  .tuple(
    fc.constant("<event xmlns:note='urn:a'"),
    attribute("time", fc.constant("2026-03-02T10:00:00Z")),
    attribute("level", fc.constantFrom("INFO", "WARN")),
    attribute("note", textOf(TEXTS)),
    space.map((text) => `${text}>`),
    element("message", textOf([...TEXTS, ...MARKUP])),
    space,
    element("größe", textOf(TEXTS)),
    space.map((text) => `</event${text}>`),
    space,
  )
  .map((parts) => parts.join(""));

test.skipIf(!hasPython)("legal spellings have the values that Python's parser reads (needs Python)", async () => {
  const log = `<log xmlns:n="urn:n">\n${fc.sample(event, { numRuns: 2000, seed: 1 }).join("")}</log>`;
  const expected = JSON.parse(spawnSync(python, ["-c", PARSE], { input: log, encoding: "utf8" }).stdout);
  const found = await query([log], 'SELECT level, note, message, "größe" WHERE _time IS NOT NULL');
  expect(found).toEqual({ rows: expected, notes: "", unparsed: 0 });
});
