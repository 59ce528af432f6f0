import { expect, test } from "vitest";
import { formatByName } from "../../../../src/engine/formats/definitions/formats.js";
import { CONTAINER_WRAPPERS } from "../../../../src/engine/formats/definitions/known/container-logs.js";
import { hasMonth, mapMonths } from "../../../../src/engine/formats/model/format-spec.js";
import { parseSpec, printSpec } from "../../../../src/engine/formats/model/spec-syntax.js";

const MIXED = String.raw`syslog:2024-11:or(["klog:2024-11","plain:{\"time\":\"(%b %d %T\u0029\",\"reach\":9,\"month\":\"2024-11\"}"]):gin`;

test.each([
  ["combined", "named"],
  ["timed:requests", "named"],
  ["syslog:2024-11", "yearless"],
  ["syslog:json", "wrapper named"],
  ['tz(Europe/Berlin):ansi:docker:json:[["a","b","i64"],["t","_time"]]', "zone cleanup wrapper records"],
  ["own:shop?time=a%20b,ms&level=lvl:re:(?<a>.*):x", "custom pattern"],
  ["prefix(time,2):pairs(rt#,#):combined", "wrapper pairs named"],
  ["w3c:date time", "columns"],
  ["$remote_addr:$status", "template"],
  ['changing:[[0,"w3c:date"],[9,"w3c:time"]]', "changing"],
  ['tz(UTC):detect:["own:a:json"]', "zone detect"],
  [MIXED, "wrapper mixed named"],
  ["docker:json:[", "wrapper invalid"],
  ["ansi:or(gin):json", "cleanup invalid"],
  ["own:a?time=%zz:json", "invalid"],
  ["detect:{", "invalid"],
  ["cri:cri:cri:cri:cri:gin", "wrapper wrapper wrapper wrapper invalid"],
  ...CONTAINER_WRAPPERS.map(({ name }) => [`${name}:gin`, "wrapper named"]),
])("%s is parsed as %s, and printed unchanged", (text, kinds) => {
  const spec = parseSpec(text);
  expect([...spec.prefixes, spec.base].map(({ kind }) => kind).join(" ")).toBe(kinds);
  expect(printSpec(spec)).toBe(text);
});

test("a syntax error is reported when the format is built", () => {
  expect(() => formatByName("ansi:or(gin):json")).toThrow('"or(gin)" needs up to 8 formats');
});

test("months are replaced at every depth, but not inside a pattern", () => {
  const moved = (text: string): string => printSpec(mapMonths(parseSpec(text), () => "2020-01"));
  expect(moved(MIXED)).toBe(MIXED.replaceAll("2024-11", "2020-01"));
  expect(moved("re:(?<a>.):syslog:2024-11")).toBe("re:(?<a>.):syslog:2024-11");
  expect(hasMonth(parseSpec("re:(?<a>.):syslog:2024-11"))).toBe(false);
});
