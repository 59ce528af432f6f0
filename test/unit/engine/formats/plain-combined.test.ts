/** Compares the fast detection of plain combined logs with the field program. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { arePlainCombined, COMBINED, validLines } from "../../../../src/engine/formats/definitions/known/access-log.js";
import { splitLines } from "../../../../src/engine/formats/lines/lines.js";
import { runFieldProgram } from "../../../../src/engine/formats/parsing/parse-line.js";
import { logText } from "../../../support/log-text.js";

const line = (time: string, agent = "curl"): Uint8Array =>
  new TextEncoder().encode(`1.2.3.4 - - [${time}] "GET / HTTP/1.1" 200 1 "-" "${agent}"`);

test.each([
  ["28/Feb/2023:23:59:59 +0000", 1],
  ["29/Feb/2024:00:00:00 +0000", 0],
  ["31/Dec/2024:00:00:00 -0530", 1],
  ["31/Apr/2024:00:00:00 +0000", 0],
])("%s is certainly a valid time: %i", (time, valid) => {
  expect(arePlainCombined([line(time)])).toEqual({ areAll: true, valid });
});

test("a user agent with quotes is plain combined, but trailing text is not", () => {
  const time = "28/Feb/2023:23:59:59 +0000";
  expect(arePlainCombined([line(time, 'a \\"b\\" c')])).toEqual({ areAll: true, valid: 1 });
  expect(arePlainCombined([line(time, 'a" "b')]).areAll).toBe(false);
});

test("a request may have escaped bytes, but no escaped quote", () => {
  const withRequest = (request: string): Uint8Array =>
    Buffer.from(`1.2.3.4 - - [28/Feb/2023:23:59:59 +0000] "${request}" 400 1 "-" "-"`);
  for (const escaped of ["\\x16\\x03\\x01", "GET /\\x22 HTTP/1.1", "\\x"].map(withRequest))
    expect([arePlainCombined([escaped]).valid, runFieldProgram(COMBINED, escaped)?.isWhole]).toEqual([1, true]);
  expect(arePlainCombined([withRequest("\\x16\\")]).valid).toBe(0);
});

test("a valid line parses completely", () => {
  fc.assert(
    fc.property(logText(), (text) => {
      for (const line of splitLines(text)) {
        if (arePlainCombined([line]).valid === 1) expect(runFieldProgram(COMBINED, line)?.isWhole).toBe(true);
      }
    }),
    { numRuns: 300 },
  );
});

test("leading valid lines count the same in bulk as one by one", () => {
  fc.assert(
    fc.property(logText(), (text) => {
      const lines = splitLines(text);
      const areValid = lines.length > 0 && arePlainCombined(lines).valid === lines.length;
      expect(validLines(text, 1000)).toBe(areValid ? lines.length : undefined);
    }),
    { numRuns: 300 },
  );
  const valid = Buffer.concat([line("28/Feb/2023:23:59:59 +0000"), Buffer.from("\n")]);
  expect(validLines(Buffer.concat([valid, valid, valid]), 1000)).toBe(3);
  expect(validLines(Buffer.concat([valid, valid, valid]), 2)).toBe(2);
  expect(validLines(Buffer.concat([valid, Buffer.from("no\n"), valid]), 1000)).toBeUndefined();
});
