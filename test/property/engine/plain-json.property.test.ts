/** Fast detection of JSON lines finds the same format as full detection. */

import fc from "fast-check";
import { expect, it } from "vitest";
import { detectFormat } from "../../../src/engine/formats/detection/detect-format.js";

const key = fc.constantFrom("a", "time", "stream", "log", "uri", "level", "msg", "request", "é", "2", "a.b");
const scalar = fc.oneof(
  fc.constantFrom<unknown>(null, true, "", "x", "2026-03-02T00:00:01.123Z", "log", "10.0.0.1", "3f", "n/a", 'q"'),
  fc.integer(),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
);
const value = fc.oneof(
  { weight: 6, arbitrary: scalar },
  fc.array(scalar, { maxLength: 2 }),
  fc.dictionary(key, scalar, { maxKeys: 3 }),
);
const line = fc.oneof(
  { weight: 20, arbitrary: fc.dictionary(key, value, { maxKeys: 6 }).map((object) => JSON.stringify(object)) },
  fc.constantFrom("{}", '{"a":{}}', '{"a":null}', '{"a": 1}', '{"a":1,"a":2}', "some words", "", "# ignored", '{"a":'),
);

it("for any lines", () => {
  fc.assert(
    fc.property(
      fc.array(line, { minLength: 1, maxLength: 30 }),
      fc.boolean(),
      fc.boolean(),
      (lines, isEnded, isWhole) => {
        // The only line is kept, although it may be truncated.
        fc.pre(isWhole || isEnded || lines.length > 1);
        const text = `${lines.join("\n")}${isEnded ? "\n" : ""}`;
        const formatOf = (written: string): string =>
          detectFormat({ bytes: Buffer.from(written), isWhole, referenceMs: 0 }).format;
        // A carriage return is not part of a line, but forces the slow path.
        const other = text.includes("\n") ? text.replace("\n", "\r\n") : `${text}\r\n`;
        expect(formatOf(text)).toBe(formatOf(other));
      },
    ),
    { numRuns: 2000 },
  );
});
