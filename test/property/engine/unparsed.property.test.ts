import fc from "fast-check";
import { expect, test } from "vitest";
import { finishQuery } from "../../../src/engine/finish/finish-query.js";
import { COMBINED } from "../../../src/engine/formats/definitions/known/access-log.js";
import { splitLines } from "../../../src/engine/formats/lines/lines.js";
import { readLine } from "../../../src/engine/formats/parsing/parse-line.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { logText } from "../../support/log-text.js";
import { memoryReader, wholeRange } from "../../unit/engine/plans.js";

test("every line is a row, empty, or unparsed", () => {
  const plan = compileQuery("SELECT _raw FROM unparsed()", { nowMs: 0, fields: COMBINED.fields });
  const accumulator = new VertexAccumulator(Kernels.instantiate(), plan.map);
  fc.assert(
    fc.property(logText(), (text) => {
      accumulator.reset();
      accumulator.scan(memoryReader(text), wholeRange(text));
      const expected = splitLines(text)
        // NUL bytes before a line are not part of it.
        .map((line) => line.subarray([...line, 1].findIndex((byte) => byte !== 0)))
        .filter((line) => readLine(COMBINED, line) === "unparsed")
        .map((line) => [new TextDecoder("utf-8", { ignoreBOM: true }).decode(line)]);
      const { rows, counters } = finishQuery(plan, accumulator.rows(), accumulator.counters);
      expect(rows).toEqual(expected);
      expect(counters.unparsed).toBe(expected.length);
    }),
    { numRuns: 100 },
  );
});
