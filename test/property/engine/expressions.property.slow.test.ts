import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { castValue } from "../../../src/engine/functions/scalar/cast.js";
import { DATE_PARTS } from "../../../src/engine/functions/scalar/time-parts.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import type { Expression } from "../../../src/engine/plan.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import type { Value } from "../../../src/job/result.js";
import {
  BYTES,
  bytesOf,
  call,
  field,
  literal,
  memoryReader,
  plan,
  STATUS,
  sortedTable,
  TIME,
  tableOf,
  wholeRange,
} from "../../unit/engine/plans.js";
import { naiveTable } from "./naive-map.js";

const text = (value: string | null): Expression => literal("string", value);
const integer = (value: number | null): Expression => literal("i64", value === null ? null : String(value));
const double = (value: number): Expression => literal("f64", value);
const asDouble = (expression: Expression): Expression => call("f64", "cast", expression);
const URL = field("url");
const AGENT = field("user_agent");
const isOk = call("bool", "eq", STATUS, integer(200));
const isSmall = call("bool", "lt", BYTES, integer(1000));
const moment = literal("timestamp", "951782400000000");

const COMPARISONS = ["eq", "ne", "lt", "le", "gt", "ge"] as const;
const UNITS = ["microsecond", "millisecond", "second", "minute", "hour", "day", "week", "month", "quarter", "year"];
const PATTERNS = [
  "",
  "%",
  "%%",
  "_",
  "/a%",
  "%b",
  "%ab%",
  "/%a%b%",
  "_a%",
  "%_b",
  "%a_b%",
  "/ab",
  "%\u00fc%",
  "_%_",
  "%a%a%a%",
  "%ab_",
  "a%a",
];

const EXPRESSIONS: readonly (readonly [string, Expression])[] = [
  ...COMPARISONS.flatMap((name) => [
    [`${name} of integers`, call("bool", name, BYTES, STATUS)] as const,
    [`${name} with a constant`, call("bool", name, integer(404), STATUS)] as const,
    [`${name} of times`, call("bool", name, TIME, moment)] as const,
    [`${name} of texts`, call("bool", name, URL, AGENT)] as const,
    [`${name} with a text`, call("bool", name, URL, text("/ab"))] as const,
    [
      `${name} of doubles`,
      call("bool", name, asDouble(BYTES), call("f64", "div", asDouble(STATUS), double(0))),
    ] as const,
    [`${name} of bools`, call("bool", name, isOk, isSmall)] as const,
    [`${name} with NULL`, call("bool", name, BYTES, integer(null))] as const,
  ]),
  ["and", call("bool", "and", isOk, isSmall)],
  ["or", call("bool", "or", isOk, isSmall)],
  ["or with three operands", call("bool", "or", isOk, isSmall, literal("bool", null))],
  ["not", call("bool", "not", isSmall)],
  ["is_null", call("bool", "is_null", AGENT)],
  ["in integers", call("bool", "in", STATUS, integer(200), integer(404))],
  ["in integers and NULL", call("bool", "in", STATUS, integer(200), integer(null))],
  ["in doubles", call("bool", "in", asDouble(BYTES), double(3), double(999))],
  ["in fields", call("bool", "in", BYTES, STATUS, integer(null), integer(1))],
  ["in strings", call("bool", "in", URL, text("/ab"), text("/"), text(""))],
  ["in strings and NULL", call("bool", "in", URL, text("/ab"), text(null))],
  ...(["add", "sub", "mul", "mod"] as const).flatMap((name) => [
    [`${name} of integers`, call("i64", name, STATUS, BYTES)] as const,
    [`${name} of doubles`, call("f64", name, asDouble(STATUS), asDouble(BYTES))] as const,
  ]),
  ["division", call("f64", "div", asDouble(STATUS), asDouble(BYTES))],
  ["negation of integers", call("i64", "neg", BYTES)],
  ["negation of doubles", call("f64", "neg", asDouble(BYTES))],
  ["time and interval", call("timestamp", "add", TIME, literal("interval", "3600000000"))],
  ...UNITS.map((unit) => [`date_trunc to ${unit}`, call("timestamp", "date_trunc", text(unit), TIME)] as const),
  ...PATTERNS.flatMap((pattern) => [
    [`like ${pattern}`, call("bool", "like", URL, text(pattern))] as const,
    [`ilike ${pattern}`, call("bool", "ilike", URL, text(pattern.replace("\u00fc", "B")))] as const,
  ]),
  ["contains", call("bool", "contains", URL, text("ab"))],
  ["contains the empty string", call("bool", "contains", URL, text(""))],
  ["contains a field", call("bool", "contains", URL, AGENT)],
  [
    "an empty part contains the empty string",
    call("bool", "contains", call("string", "substring", URL, integer(1), integer(0)), text("")),
  ],
  ["starts_with", call("bool", "starts_with", URL, text("/a"))],
  ["ends_with", call("bool", "ends_with", URL, text("b"))],
  ["lower", call("string", "lower", URL)],
  ["upper", call("string", "upper", AGENT)],
  ["length", call("i64", "length", URL)],
  ["status_class", call("string", "status_class", STATUS)],
  ["coalesce of strings", call("string", "coalesce", AGENT, field("query"), text("none"))],
  ["coalesce of integers", call("i64", "coalesce", BYTES, STATUS)],
  ["coalesce of bools", call("bool", "coalesce", isSmall, isOk)],
  ["case of integers", call("i64", "case", isOk, BYTES, isSmall, STATUS, integer(null))],
  ["case of strings", call("string", "case", isSmall, URL, text("big"))],
  ["case of bools", call("bool", "case", isOk, isSmall, isOk)],
  ["join", call("string", "join", call("string", "join", URL, text(" ")), AGENT)],
  ["integer division", call("i64", "int_div", BYTES, STATUS)],
  ["greatest", call("i64", "greatest", BYTES, STATUS, integer(300))],
  ["least of strings", call("string", "least", URL, AGENT)],
  ["concat", call("string", "concat", AGENT, URL)],
  ["substring", call("string", "substring", URL, integer(2), integer(2))],
  ["substring from a field", call("string", "substring", AGENT, integer(-3), BYTES)],
  ["replace", call("string", "replace", URL, text("a"), text("$&"))],
  ["replace with the empty string", call("string", "replace", URL, text("ab"), text(""))],
  ["replace with a longer string", call("string", "replace", URL, text("\u00fc"), text("[a letter beyond ASCII]"))],
  ["replace of an absent substring", call("string", "replace", URL, text("?"), text("!"))],
  ["replace of the empty string", call("string", "replace", URL, text(""), text("!"))],
  ["strpos", call("i64", "strpos", URL, text("b"))],
  ["strpos of the empty string", call("i64", "strpos", URL, text(""))],
  ["strpos of a field", call("i64", "strpos", URL, AGENT)],
  ["split_part", call("string", "split_part", URL, text("a"), integer(-1))],
  ["trim", call("string", "trim", AGENT)],
  ["ltrim of characters", call("string", "ltrim", URL, text("/a"))],
  ["rtrim of a non-ASCII letter", call("string", "rtrim", URL, text("b\u00fc"))],
  ...[-9, -2, -1, 0, 1, 2, 9].flatMap((place) => [
    [`left ${place}`, call("string", "left", URL, integer(place))] as const,
    [`right ${place}`, call("string", "right", URL, integer(place))] as const,
    [`substring from ${place}`, call("string", "substring", URL, integer(place))] as const,
    [`substring of 3 from ${place}`, call("string", "substring", URL, integer(place), integer(3))] as const,
    [`split_part ${place}`, call("string", "split_part", URL, text("a"), integer(place))] as const,
  ]),
  ["reverse", call("string", "reverse", URL)],
  ["concat with one argument", call("string", "concat", AGENT)],
  ...["", "^/([aA]+)", "(a|b)+?", "a(x)?b", "\u00fc.", "[^a]$", "\\bab\\b", "(a*)(b*)", "ab*(.)", "a\\b(b)?"].flatMap(
    (pattern) => [
      [`regexp_extract ${pattern}`, call("string", "regexp_extract", URL, text(pattern))] as const,
      [`the group of ${pattern}`, call("string", "regexp_extract", URL, text(pattern), integer(1))] as const,
    ],
  ),
  ...[
    "b",
    "a*",
    "^/a",
    "(a|b)+$",
    "\u00fc|_",
    "(a)?(b)",
    "\\bab",
    "x",
    "A(.*)B",
    "ab(a)?",
    "a\\B(.)",
    "\\b",
    "\\B",
    "^.",
    "\\b[ab]+\\b",
  ].flatMap((pattern) =>
    ["", "g"].map((options) => {
      const replacement = pattern.includes("(") ? "<\\1|\\0\\\\>" : "<\\0>";
      const given = [pattern, replacement, options].map(text);
      return [`regexp_replace ${pattern} ${options}`, call("string", "regexp_replace", URL, ...given)] as const;
    }),
  ),
  ["in many integers", call("bool", "in", BYTES, ...Array.from({ length: 300 }, (_, index) => integer(index)))],
  ["in many doubles", call("bool", "in", asDouble(BYTES), ...Array.from({ length: 99 }, (_, at) => double(at)))],
  [
    "in many strings and NULL",
    call("bool", "in", URL, text(null), ...Array.from({ length: 40 }, (_, at) => text(`/${"ab".repeat(at)}`))),
  ],
  ["url_param", call("string", "url_param", URL, text("x"))],
  ["is_bot", call("bool", "is_bot", AGENT)],
  ["a function of a memoized function", call("i64", "length", call("string", "reverse", URL))],
  ["a filter on a memoized function", call("bool", "not", call("bool", "is_bot", call("string", "trim", AGENT)))],
  ["time_bucket", call("timestamp", "time_bucket", literal("interval", "420000000"), TIME)],
  ...DATE_PARTS.map((part) => [`date_part of ${part}`, call("i64", "date_part", text(part), TIME)] as const),
  ...["%Y-%j %a %I%p", "%d.%m.", "%F at %T", "%T on day %j, %S.%f", "%s %M", "100 %%", "", "%S"].map(
    (format) => [`strftime ${format}`, call("string", "strftime", TIME, text(format))] as const,
  ),
  ["dayname", call("string", "dayname", TIME)],
  ["epoch_us", call("i64", "epoch_us", TIME)],
  ["last_day", call("timestamp", "last_day", TIME)],
  ["cast of integer to text", call("string", "cast", BYTES)],
  ["cast of time to text", call("string", "cast", TIME)],
  ["cast of text to double", call("f64", "cast", AGENT)],
  ["cast of text to bool", call("bool", "cast", AGENT)],
  ["cast of bool to text", call("string", "cast", isSmall)],
  ["cast of text to integer", call("i64", "cast", AGENT)],
  ["cast of double to integer", call("i64", "cast", call("f64", "div", asDouble(BYTES), double(2)))],
  ["cast of bool to integer", call("i64", "cast", isOk)],
  ["cast of bool to double", call("f64", "cast", isOk)],
];

const DAYS = ["01/Jan/1970", "31/Dec/1969", "29/Feb/2000", "28/Feb/1900", "10/Oct/2026", "05/Jan/2025", "31/Mar/0001"];

/** Lines that all parse, with values that exercise the expressions. */
const goodLog = fc
  .array(
    fc.record({
      day: fc.constantFrom(...DAYS),
      clock: fc.constantFrom("00:00:00", "23:59:59", "12:34:56"),
      // Excludes the sharp s and the dotted I, because kernels fold only ASCII case.
      path: fc.stringMatching(/^\/[abAB\u00fc_]{0,6}$/),
      query: fc.constantFrom("", "?x=ab"),
      status: fc.constantFrom("-", "0", "99", "100", "200", "404", "599", "600"),
      bytes: fc.constantFrom("-", "0", "1", "3", "200", "999", "1000", "123456789012"),
      agent: fc.constantFrom(
        "-",
        "",
        "12",
        " -7 ",
        "+5",
        "9223372036854775808",
        "-9223372036854775808",
        "1x",
        "-3.50",
        "25e-1",
        "1e18",
        ".",
        "/ab",
        "ab",
      ),
    }),
    { maxLength: 30 },
  )
  .map((lines) =>
    bytesOf(
      lines
        .map(
          ({ day, clock, path, query, status, bytes, agent }) =>
            `h - - [${day}:${clock} +0000] "GET ${path}${query} HTTP/1.1" ${status} ${bytes} "-" "${agent}"\n`,
        )
        .join(""),
    ),
  );

const number = fc.stringMatching(
  /^[ +-]?[0-9]{0,3}(922337203685477580)?[0-9]{0,2}[.]?[0-9]{0,3}([eE][+-]?[0-9]{1,3})?[ x]?$/,
);

describe("kernels agree with the catalog:", () => {
  const kernels = Kernels.instantiate();

  test("casting numeric-looking strings to integers", () => {
    const map = plan({ keys: [call("i64", "cast", field("_raw"))] });
    const accumulator = new VertexAccumulator(kernels, map);
    fc.assert(
      fc.property(fc.array(number, { maxLength: 20 }), (texts) => {
        const log = bytesOf(texts.map((line) => `${line}\n`).join(""));
        accumulator.reset();
        accumulator.scan(memoryReader(log), wholeRange(log, "plain"));
        const counts = new Map<Value, bigint>();
        for (const line of texts) {
          const value = castValue(line, "string", "i64");
          counts.set(value, (counts.get(value) ?? 0n) + 1n);
        }
        expect(tableOf(accumulator, map)).toEqual(sortedTable([...counts]));
      }),
      { numRuns: 1000 },
    );
  });

  test.each(EXPRESSIONS)("%s", (_name, expression) => {
    const map = plan({ keys: [expression] });
    const accumulator = new VertexAccumulator(kernels, map);
    fc.assert(
      fc.property(goodLog, (log) => {
        accumulator.reset();
        accumulator.scan(memoryReader(log), wholeRange(log));
        expect(tableOf(accumulator, map)).toEqual(naiveTable(log, map).table);
      }),
      { numRuns: 60 },
    );
  });

  test.each([
    ["WHERE", plan({ filter: isSmall, keys: [URL] })],
    ["WHERE with NULLs", plan({ filter: call("bool", "not", call("bool", "or", isSmall, isOk)), keys: [URL] })],
    [
      "FILTER",
      plan({
        keys: [STATUS],
        aggregates: ["count", "sum", "min", "max"].map((name) => ({
          function: name,
          argument: BYTES,
          filter: isSmall,
        })),
      }),
    ],
    ["FILTER of count(*)", plan({ aggregates: [{ function: "count", argument: null, filter: isOk }] })],
    [
      "min and max of every type",
      plan({
        keys: [URL],
        aggregates: [BYTES, TIME, isOk, call("f64", "div", asDouble(BYTES), asDouble(STATUS))].flatMap((argument) =>
          ["min", "max"].map((name) => ({ function: name, argument, filter: null })),
        ),
      }),
    ],
    [
      "count of every type",
      plan({
        aggregates: [AGENT, BYTES, isSmall, asDouble(BYTES)].map((argument) => ({
          function: "count",
          argument,
          filter: null,
        })),
      }),
    ],
  ])("%s", (_name, map) => {
    const accumulator = new VertexAccumulator(kernels, map);
    fc.assert(
      fc.property(goodLog, (log) => {
        accumulator.reset();
        accumulator.scan(memoryReader(log), wholeRange(log));
        expect(tableOf(accumulator, map)).toEqual(naiveTable(log, map).table);
      }),
      { numRuns: 60 },
    );
  });
});
