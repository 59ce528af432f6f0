import fc from "fast-check";
import { expect, test } from "vitest";
import { maskMessage } from "../../../src/engine/functions/scalar/pattern-of.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { aggregate, field, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";

const FORMAT = 'json:[["message","string"]]';
const map = plan({ keys: [field("_offset", "i64"), field("_pattern", "string")], aggregates: [aggregate("count")] });
const accumulator = new VertexAccumulator(Kernels.instantiate(), map);

function patternsOf(messages: readonly string[]): readonly unknown[] {
  const text = Buffer.from(messages.map((message) => JSON.stringify({ message })).join("\n"));
  accumulator.reset();
  accumulator.scan(memoryReader(text), wholeRange(text, FORMAT));
  const rows = tableOf(accumulator, map).toSorted(([left], [right]) => Number(left) - Number(right));
  return rows.map(([, pattern]) => pattern);
}

test.each([
  ["timeout after 3000 ms.", "timeout after <*> ms."],
  ["Failed password for root from 192.0.2.7 port 2222 ssh2", "Failed password for root from <*> port <*> ssh2"],
  ["job 0b5c7c1e-8f0e-4c3c-9d0e-3a1f2b4c5d6e took -1.5s on web-2:8080.", "job <*> took <*> on <*>."],
  ["GET /cart?item=lamp and https://example.com/a, I/O in C:\\logs", "GET <*> and <*>, I/O in C:<*>"],
  ["GET /cart?expand=images,stock&n=2 answered 200", "GET <*> answered <*>"],
  ["url=/cart?a=b,result=failed, or http://shop/cart,retrying", "url=<*>,result=failed, or <*>,retrying"],
  ["mail to ada@example.com at Fri Jun 17 07:07:00 2005", "mail to <*> at <*>"],
  ['can\'t drop \'users\': err="no such table" db="shop"', 'can\'t drop \'users\': err="no such table" db="<*>"'],
  ['{"user":"ada","ids":[1, 2, 3]}', '{"user":"<*>","ids":[<*>]}'],
  ["\n  two \t spaces \r\n  at frame", "two spaces"],
  ["from fe80::beef:1 and aa:0b:cc:dd:ee:ff to db:main", "from <*> and <*> to db:main"],
  ["<id>7</id>", "<id><*></id>"],
  ["用户123登录失败", "用户<*>登录失败"],
  [`x${"é".repeat(300)}`, `x${"é".repeat(199)}`],
])("the pattern of %j is %j", (message, pattern) => {
  expect(patternsOf([message])).toEqual([pattern]);
});

test("a message has the same pattern in a batch as on its own", () => {
  const PARTS = [
    ..." \t\n\"'.,:/\\@?=<>(-_é7aZ",
    ", ",
    "://",
    "/a?b",
    ",c",
    "::",
    "ab:",
    "7:",
    "<*>",
    "Jun ",
    "Fri, ",
    "ssh2",
    "12",
    "word ".repeat(40),
  ];
  const part = fc.oneof(
    { arbitrary: fc.constantFrom(...PARTS, "x".repeat(199)), weight: 9 },
    { arbitrary: fc.string(), weight: 1 },
  );
  const message = fc.array(part, { maxLength: 30, size: "max" }).map((parts) => `${parts.join("")}!`);
  const alone = (text: string): string =>
    Buffer.from(maskMessage(Buffer.from(text).toString("latin1")), "latin1").toString();
  const property = fc.property(fc.array(message, { maxLength: 60, size: "max" }), (messages) => {
    expect(patternsOf(messages)).toEqual(messages.map(alone));
  });
  fc.assert(property, { numRuns: 200, seed: 7 });
});
