/** Small files that share batches give the same results as if each were scanned separately. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { combinePlans, type QueryPlan } from "../../../src/engine/plan.js";
import type { VertexRange } from "../../../src/engine/range-scanner.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { fieldsOfFormats } from "../../../src/sources/model/format-fields.js";
import { logText } from "../../support/log-text.js";
import { bytesOf, memoryReader, wholeRange } from "../../unit/engine/plans.js";

const planOf = (sql: string): QueryPlan =>
  compileQuery(sql, { nowMs: 0, fields: fieldsOfFormats(["combined", "plain", "log4j"]) });

const PLANS: readonly (readonly [string, QueryPlan])[] = [
  ["counts lines", planOf("SELECT count(*)")],
  ["groups rows", planOf("SELECT status, url, count(*), sum(bytes), count(DISTINCT remote_addr) GROUP BY 1, 2")],
  ["groups by file", planOf("SELECT _file, count(*) GROUP BY 1")],
  ["depends on row order", planOf("SELECT status, first(url), last(url) GROUP BY 1")],
  ["returns rows", planOf("SELECT * WHERE status = 404 LIMIT 5")],
  ["searches for text", planOf("SELECT count(*), count(url) WHERE _raw LIKE '%404%'")],
  ["reads unparsed lines", planOf("SELECT _raw, count(*) FROM unparsed() GROUP BY 1")],
  [
    "has several queries",
    combinePlans(["SELECT url, count(*) GROUP BY 1", "SELECT status, sum(bytes) GROUP BY 1"].map(planOf)),
  ],
];

const MARK = Uint8Array.of(0xef, 0xbb, 0xbf);

const fileText = fc
  .tuple(fc.boolean(), fc.oneof({ weight: 6, arbitrary: logText(30) }, fc.constantFrom(bytesOf("\n"), bytesOf("a"))))
  .map(([isMarked, text]) => (isMarked ? Buffer.concat([MARK, text]) : text));

test.each(PLANS)("a plan that %s", (_what, plan) => {
  const together = new VertexAccumulator(Kernels.instantiate(), plan.map);
  const alone = new VertexAccumulator(Kernels.instantiate(), plan.map);
  fc.assert(
    fc.property(
      fc.array(fileText, { minLength: 1, maxLength: 12 }),
      fc.constantFrom("combined", "combined", "plain", "log4j"),
      (texts, format) => {
        together.reset();
        alone.reset();
        const files = texts.map((text, index): VertexRange & { readonly text: Uint8Array } => ({
          ...wholeRange(text, format),
          fileName: `${index}.log`,
          fileIndex: 3 * index,
          text,
        }));
        together.scanFiles(files, ({ text }) => memoryReader(text, 1000));
        for (const file of files) alone.scan(memoryReader(file.text), file);
        expect(together.counters).toEqual(alone.counters);
        expect(together.coverageBytes).toBe(alone.coverageBytes);
        expect(together.firstUnparsed).toEqual(alone.firstUnparsed);
        expect(Buffer.compare(together.seal(), alone.seal())).toBe(0);
      },
    ),
    { numRuns: 60 },
  );
});

test("files that fill several batches", () => {
  const plan = planOf("SELECT url, count(*) GROUP BY 1");
  const together = new VertexAccumulator(Kernels.instantiate(), plan.map);
  const alone = new VertexAccumulator(Kernels.instantiate(), plan.map);
  const line = (index: number): string =>
    `10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET /${index % 97} HTTP/1.1" 200 7 "-" "agent"\n`;
  const files = Array.from({ length: 60 }, (_, file) => {
    const lines = Array.from({ length: file % 7 === 0 ? 1500 : 40 }, (_, index) => line(file * index));
    // Some files lack a final newline, and one has a line that does not parse.
    const text = bytesOf(lines.join("").slice(0, file % 3 === 0 ? -1 : undefined) + (file === 41 ? "\nbanner\n" : ""));
    return { ...wholeRange(text), fileIndex: file, text };
  });
  together.scanFiles(files, ({ text }) => memoryReader(text));
  for (const file of files) alone.scan(memoryReader(file.text), file);
  expect(together.firstUnparsed).toMatchObject({ line: 42 });
  expect(together.firstUnparsed).toEqual(alone.firstUnparsed);
  expect(Buffer.compare(together.seal(), alone.seal())).toBe(0);
});

test("a truncated file is an error", () => {
  const together = new VertexAccumulator(Kernels.instantiate(), planOf("SELECT count(*)").map);
  const text = bytesOf("a\n");
  const files = [{ ...wholeRange(text), end: 3, scanSize: 3 }];
  expect(() => together.scanFiles(files, () => memoryReader(text))).toThrow("ended at byte 2");
});
