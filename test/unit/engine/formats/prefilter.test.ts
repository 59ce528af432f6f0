import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FORMATS } from "../../../../src/engine/formats/definitions/formats.js";
import { mayParse } from "../../../../src/engine/formats/detection/prefilter.js";
import { readLine } from "../../../../src/engine/formats/parsing/parse-line.js";
import { SAMPLES } from "./sample-lines.js";

const CORPUS = join(import.meta.dirname, "corpus");

const LINES = [
  ...FORMATS.flatMap(({ sample }) => sample ?? []),
  ...SAMPLES.flatMap(({ lines }) => lines),
  ...readdirSync(CORPUS).flatMap((name) => readFileSync(join(CORPUS, name, "input.log"), "utf8").split("\n")),
].map((line) => Buffer.from(line));

test("the prefilter rules out most pairs of a format and a line, and only those that do not parse", () => {
  const ruledOut = FORMATS.flatMap((format) =>
    LINES.filter((line) => !mayParse(format, line)).map((line) => ({ format, line })),
  );
  expect(ruledOut.length).toBeGreaterThan((FORMATS.length * LINES.length) / 2);
  const wrong = ruledOut.filter(({ format, line }) => readLine(format, line) !== "unparsed");
  expect(wrong.map(({ format, line }) => `${format.name}: ${line}`)).toEqual([]);
});
