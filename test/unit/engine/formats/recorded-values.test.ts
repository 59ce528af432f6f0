/**
 * Pins the values of odd lines, which were drawn at random from the pieces that each rule reacts to. In recorded-values.txt, a
 * line `# [format, names]` starts a section, and each other line is `text => rows`. To add a case, add its text, run this file with
 * `--update`, and review the result.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../../../src/base/package-root.js";
import { formatByName } from "../../../../src/engine/formats/definitions/formats.js";
import { type FieldValue, readRecord } from "../../../../src/engine/formats/parsing/parse-line.js";
import { recordsOf } from "../../../../src/engine/formats/parsing/split-records.js";

const PATH = join(packageRoot(), "test/unit/engine/formats/recorded-values.txt");
const JSON_STRING = /^"(?:[^"\\]|\\.)*"/s;

function shown(value: FieldValue = null): string | number | boolean | null {
  if (value instanceof Uint8Array) return Buffer.from(value).toString();
  return typeof value === "bigint" ? String(value) : value;
}

function rowsOf(formatName: string, names: readonly string[], text: string): unknown {
  const format = formatByName(formatName);
  return recordsOf(format, Buffer.from(text)).map((record) => {
    const row = readRecord(format, record, new Set(names));
    return typeof row === "string" ? row : names.map((name) => shown(row.values.get(name)));
  });
}

test("odd lines have their recorded values", async () => {
  let section: readonly [string, readonly string[]] = ["plain", []];
  const lines = readFileSync(PATH, "utf8")
    .split("\n")
    .map((line) => {
      if (line.startsWith("# ")) section = JSON.parse(line.slice(2));
      const [text] = JSON_STRING.exec(line) ?? [];
      return text === undefined ? line : `${text} => ${JSON.stringify(rowsOf(...section, JSON.parse(text)))}`;
    });
  await expect(lines.join("\n")).toMatchFileSnapshot(PATH);
});
