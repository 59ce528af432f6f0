import fc from "fast-check";
import { expect, test } from "vitest";
import { classOfToken } from "../../../../src/engine/formats/inference/token-classes.js";
import { TOKEN_CLASS, typeOfClasses, widened } from "../../../../src/engine/formats/model/guessed-types.js";
import type { GuessedType } from "../../../../src/engine/plan.js";
import { bytesOf, field, plan, scanned } from "../plans.js";

/** The classes that a scan detects. */
const CLASSES = Object.values(TOKEN_CLASS).filter((tokenClass) => tokenClass !== TOKEN_CLASS.date);

test.each([
  ["bare", "12", "whole"],
  ["bare", "-9223372036854775808", "large"],
  ["bare", "9007199254740993", "large"],
  ["bare", "18446744073709551615", "huge"],
  ["bare", "1.50", "fraction"],
  ["bare", "2e3", "fraction"],
  ["text", "12", "quantity"],
  ["text", "007", "code"],
  ["bare", "-01.5", "code"],
  ["bare", "9ms", "quantity"],
  ["text", "2m3.5s", "quantity"],
  ["bare", "250\u00c2\u00b5s", "quantity"],
  ["text", "5 apples", "text"],
  ["text", "3rd", "text"],
  ["text", "3d", "quantity"],
  ["text", "1.2 GiB", "quantity"],
  ["text", "N/A", "placeholder"],
  ["text", "", "placeholder"],
  ["bare", "--", "placeholder"],
  ["bare", "true", "truth"],
  ["text", "true", "text"],
  ["bare", "1,5", "comma"],
  ["bare", "1.234,50", "comma"],
  ["text", "2026-01-31 12:00:00", "time"],
  ["nested", "[1]", "text"],
] as const)("a %s token %s has the class %s", (kind, text, name) => {
  expect(classOfToken({ kind, text })).toBe(TOKEN_CLASS[name]);
});

test("widening never returns to an earlier type, so a query restarts only a few times", () => {
  // Only samples have the later classes.
  const scanned = CLASSES.filter((tokenClass) => tokenClass < TOKEN_CLASS.written);
  const typesBeyond = (type: GuessedType): readonly GuessedType[] =>
    scanned.map((tokenClass) => widened(type, tokenClass)).filter((wider) => wider !== type);
  for (const start of new Set(Array.from({ length: 2 ** CLASSES.length }, (_, classes) => typeOfClasses(classes)))) {
    let next: ReadonlySet<GuessedType> = new Set(typesBeyond(start));
    for (let round = 0; next.size > 0; round += 1) {
      expect(next).not.toContain(start);
      expect(round).toBeLessThan(8);
      next = new Set([...next].flatMap(typesBeyond));
    }
  }
});

const part = fc.constantFrom("0", "7", "12", ".", "-", ",", "e", "ms", "s", "m", "h", "µs", "n/a", "null", "true", "x");
const UNITS = "B b kB KB MiB gib Mi K G k bytes Bytes micros nanos Micros sec min hours d days microseconds µs x";
const written = fc.oneof(
  fc.array(part, { minLength: 1, maxLength: 5 }).map((parts) => parts.join("")),
  fc
    .tuple(fc.constantFrom("5", "-1.5", "2 ", "1."), fc.constantFrom(...UNITS.split(" ")))
    .map((parts) => parts.join("")),
  fc.bigInt({ min: -(2n ** 65n), max: 2n ** 65n }).map(String),
  fc.constantFrom("2026-01-31T12:00:00Z", "2026-01-31 12:00:00,5", "2026-13-31T12:00:00Z", "", "NIL", "NaN"),
);

test("the kernel finds the same classes as the reference implementation", () => {
  fc.assert(
    fc.property(fc.array(written, { minLength: 1, maxLength: 30 }), (texts) => {
      // No value fits an untyped column, so the scan reports the class of each value.
      const names = texts.map((_, index) => `x${index}`);
      const format = `logfmt:${JSON.stringify(names.map((name) => [name, "nothing"]))}`;
      const line = texts.map((text, index) => `x${index}="${text}"`).join(" ");
      const map = plan({ keys: names.map((name) => field(name, "string")) });
      const { findings = [] } = scanned(line, map, format).counters;
      const found = new Map(findings.map((finding) => [finding.field, finding.tokenClass]));
      for (const [index, text] of texts.entries()) {
        const token = { kind: "text", text: Buffer.from(bytesOf(text)).toString("latin1") } as const;
        expect([text, found.get(`x${index}`)]).toEqual([text, classOfToken(token)]);
      }
    }),
    { numRuns: 50 },
  );
});
