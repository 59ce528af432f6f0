import fc from "fast-check";
import { expect, test } from "vitest";
import { scalarFunction } from "../../../src/engine/functions/catalog.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { aggregate, call, field, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";

const FORMAT = 'json:[["message","string"]]';
const keys = [field("_offset", "i64"), call("string", "message_template", field("message", "string"))];
const map = plan({ keys, aggregates: [aggregate("count")] });
const accumulator = new VertexAccumulator(Kernels.instantiate(), map);

function templatesOf(messages: readonly (string | null)[]): readonly unknown[] {
  const text = Buffer.from(messages.map((message) => JSON.stringify({ message })).join("\n"));
  accumulator.reset();
  accumulator.scan(memoryReader(text), wholeRange(text, FORMAT));
  const rows = tableOf(accumulator, map).toSorted(([left], [right]) => Number(left) - Number(right));
  return rows.map(([, template]) => template);
}

const alone = (message: string | null) =>
  scalarFunction("message_template")?.evaluate([message], { arguments: ["string"], result: "string" });

const PARTS = [
  ...' \t\n".,:/-+_)]>7aFxZ0',
  ...["::", "ab:", "0b:", "C3-", "fe80:", "0x", "12", "345", "beef", "deadbee1", "0b5c7c1e", "-8f0e", "-3a1f2b4c5d6e"],
  ...["0b5c7c1e-8f0e-4c3c-9d0e-3a1f2b4c5d6e", "aa:0b:cc:dd:ee:ff", "1:2:3:4", "02/Mar/2026", "/Mar/", "<*>", '":'],
  ...["Jun ", "Fri, ", "Fri ", "Jun 17", "ssh2", "word ".repeat(40), "1 ".repeat(125)],
];

test.each([
  ["job 0b5c7c1e-8f0e-4c3c-9d0e-3a1f2b4c5d6e at 0x7f3a", "job <*> at <*>"],
  ["from aa:0b:cc:dd:ee:ff and fe80:0:0:1 with deadbee1", "from <*> and <*> with <*>"],
  ["[02/Mar/2026:10:15:30] Fri Jul 1 10:15:30 2005", "[<*>] <*>"],
  ["took -1.5 ms on web-2, ssh2 and pod12345", "took <*> ms on web-<*>, ssh2 and pod<*>"],
  ['{"user":"ada"}\n  at frame', '{"user":<*>}'],
  ["用户123登录失败\u00a0", "用户<*>登录失败"],
  ["é".repeat(600), "é".repeat(500)],
])("the template of %j is %j", (message, template) => {
  expect(templatesOf([message])).toEqual([template]);
});

test("a message has the same template in a batch as on its own", () => {
  const part = fc.oneof(
    { arbitrary: fc.constantFrom(...PARTS), weight: 200 },
    { arbitrary: fc.string(), weight: 5 },
    { arbitrary: fc.constantFrom("é", "\u00a0"), weight: 1 },
  );
  const message = fc.array(part, { maxLength: 30, size: "max" }).map((parts) => parts.join(""));
  const property = fc.property(fc.array(fc.option(message), { maxLength: 200, size: "max" }), (messages) => {
    expect(templatesOf(messages)).toEqual(messages.map(alone));
  });
  fc.assert(property, { numRuns: 100, seed: 7 });
});
