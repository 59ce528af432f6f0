import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FORMATS } from "../../../../src/engine/formats/definitions/formats.js";
import { mayParse, recordStarts } from "../../../../src/engine/formats/detection/prefilter.js";
import { hasShape } from "../../../../src/engine/formats/lines/line-kinds.js";
import { acceptsAny, readLine } from "../../../../src/engine/formats/parsing/parse-line.js";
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

test("testing a batch of lines gives the same result as testing each", () => {
  const groups = Array.from({ length: 60 }, (_, group) => LINES.slice(5 * group, 5 * group + 5));
  const wrong = FORMATS.filter((format) =>
    groups.some((lines) => {
      const { startShapes } = format;
      const starts = lines.filter((line) => startShapes === undefined || hasShape(line, startShapes));
      const isAccepted = lines.some((line) => readLine(format, line) !== "unparsed");
      return acceptsAny(format, lines) !== isAccepted || recordStarts(format, lines).join() !== starts.join();
    }),
  );
  expect(wrong.map(({ name }) => name)).toEqual([]);
});
