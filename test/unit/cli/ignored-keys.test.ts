/** Every part of a rules, dashboards or formats file takes effect, gets a warning or is refused. */

import { expect, test } from "vitest";
import { parseDashboards } from "../../../src/analysis/dashboards/parse-dashboards.js";
import { parseRules } from "../../../src/analysis/rules/parse-rules.js";
import { parseFormatsFile } from "../../../src/cli/options/formats-file.js";

const LONG = "x".repeat(1001);
const rule = (line: string): string => `rules:\n- name: a\n  sources: web\n  above: 1\n  ${line}\n`;
const receiver = (keys: string): string => `receivers: [{name: a, webhook: "http://127.0.0.1", ${keys}}]`;
const format = (field: string, sample = "expect: {}"): string =>
  `a:\n  format: json\n  fields: {request_time: {from: took, ${field}}}\n  samples: [{line: '{"took":1}', ${sample}}]`;

function warningsOf(text: string): readonly string[] {
  const warnings: string[] = [];
  const onWarning = (message: string): void => void warnings.push(message);
  if (text.startsWith("a:")) parseFormatsFile("f", text, onWarning);
  else if (/^(?:views|dashboards):/.test(text)) parseDashboards("f", text, { onWarning });
  else parseRules("f", text, { onWarning });
  return warnings;
}

test.each([
  ["f:5: !healthz is an unsupported YAML tag", rule("search: !healthz")],
  ["f:3: !debug is an unsupported YAML tag", "views:\n- name: a\n  search: !debug timeout"],
  ["f:5: ! is an unsupported YAML tag", rule("search: ! healthz")],
  ["f:5: Map keys must be unique", rule("above: 2")],
  ["f:2: a second YAML document", "rules: []\n---\nreceivers: []"],
  ['f:3: unknown key "units"', format("units: ms")],
])("a file is refused with %s", (message, text) => {
  expect(() => warningsOf(text)).toThrow(message);
});

test.each([
  ['f:5: a value in "description" is cut', rule(`description: ${LONG}`)],
  ['f:5: a value in "labels" is cut', rule(`labels: {team: ${LONG}}`)],
  ['f:1: the header "x-key" is set twice', receiver("headers: {X-Key: a, x-key: b}")],
  ['f:1: "unit" has no effect', "dashboards: [{name: a, panels: [{title: t, search: x, chart: table, unit: ms}]}]"],
  ["f:5: &debug is an unused YAML anchor", rule("search: &debug timeout")],
  ["at most 30 series", "dashboards: [{name: a, panels: [{title: t, search: x, by: y, chart: line, top: 31}]}]"],
  ['f:3: "comment" has no effect', format("unit: ms, comment: latency")],
  ['f:4: "expected" has no effect', format("unit: ms", "expected: {took: 2}")],
])("a file loads with the warning %s", (message, text) => {
  expect(warningsOf(text)).toEqual([expect.stringContaining(message)]);
});

test.each([
  ["a standard tag", rule("search: !!str 500")],
  ["a quoted exclamation mark", rule('description: "!important"')],
  ["a document marker", `---\n${rule("search: timeout")}`],
  ["an anchor with an alias", rule("search: &text timeout\n  description: *text")],
  ["a unit", format("unit: ms")],
])("%s gets no warning", (_, text) => {
  expect(warningsOf(text)).toEqual([]);
});
