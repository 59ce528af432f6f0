/** Metrics from logs, from their file to the text of a scrape, without threads. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { DAY_MS } from "../../../src/base/time-units.js";
import { seriesText } from "../../../src/node/adapters/metrics/log-series.js";
import { type MetricDefinition, readMetricsFile } from "../../../src/node/log-metrics/metrics-file.js";
import { SeriesTable } from "../../../src/node/log-metrics/series-table.js";
import { FeedTally } from "../../../src/tail/feed-tally.js";
import { RecordMatcher } from "../../../src/tail/record-matcher.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { samplesOf, totalOf } from "../../support/scrape.js";

const directory = temporaryDirectory("metrics");
afterAll(() => removeDirectory(directory));

function read(text: string): readonly MetricDefinition[] {
  const metricsFile = join(directory, "metrics.yaml");
  writeFileSync(metricsFile, text);
  const sources = ["web", "nginx", "nfs"].map((name) => ({ name, directory, shared: name === "nfs" }));
  return readMetricsFile({ metricsFile, sources });
}

/** Names the metrics `m0`, `m1` and so on. */
const define = (...metrics: readonly object[]): readonly MetricDefinition[] =>
  read(JSON.stringify(metrics.map((metric, index) => ({ name: `m${index}`, sources: "web", ...metric }))));

const textOf = ({ metrics }: SeriesTable): string => metrics.map((one) => seriesText({ ...one, lagMs: 0 })).join("");

/** The first chunk decides the format. */
function count(metrics: readonly MetricDefinition[], ...chunks: readonly (readonly (object | string)[])[]) {
  const [table, tally] = [new SeriesTable(), new FeedTally({ resumed: metrics, joining: [] })];
  const matcher = new RecordMatcher({ search: "", inputs: [], before: 0, after: 0 }, tally.newCounter(undefined));
  table.define(metrics);
  for (const lines of chunks) {
    const bytes = Buffer.from(
      lines.map((line) => `${typeof line === "string" ? line : JSON.stringify(line)}\n`).join(""),
    );
    if (lines === chunks[0]) matcher.detect({ bytes, isWhole: false, referenceMs: Date.now() }, { read: () => 0 });
    matcher.match({ bytes, offset: 0, file: "web:app.log", node: "web-1" });
  }
  const { counts, warnings } = tally.take();
  for (const [name, added] of counts) table.add(name, added, 0);
  return { table, warnings, samples: samplesOf(textOf(table), metrics[0]?.name.charAt(0) ?? "") };
}

test.each([
  ["  lables: {a: b}", 'unknown key "lables"'],
  ["  labels: {le: status}", "reserved"],
  ["  labels: {a-b: status}", "invalid label"],
  ["  labels: {a: count(*)}", "aggregate"],
  ["  labels: {a: lowr(method)}", "lowr"],
  ["  value: bytes FROM logs", "single expression"],
  ["  value: (SELECT 1)", "subquery"],
  ["  search: '(a'", "invalid search"],
  ["  buckets: [1]", 'needs "value"'],
  ["  buckets: [2, 1]\n  value: x", "ascending"],
  ["- {name: a_count, sources: web}", "two metrics"],
  ["- {name: a, sources: web, value: x, buckets: 1}", "two metrics"],
  ["- {name: logmr_jobs, sources: web}", "reserved"],
  ["- {name: a.b, sources: web}", "invalid name"],
  ["- {name: b}", 'needs "sources"'],
  ["- {name: b, sources: nfs}", "is shared"],
  ["- {name: b, sources: wbe}", "does not exist"],
  ["- {name: b, sources: [web, 'web:a']}", "twice"],
  ["- {name: b, sources: 'web:/var/log/a'}", "relative"],
])("%j is refused with its line", (line, problem) => {
  expect(() => read(`- name: a_count\n  sources: [web]\n${line}\n`)).toThrow(
    new RegExp(`metrics.yaml:3: .*${problem}`, "s"),
  );
});

test("A histogram includes its bounds, and skips the values that are NULL, negative or text", () => {
  const chunks = [
    [0, 1, 2],
    [0.5, null, -1],
    ["slow", 7],
  ].map((values) => values.map((took) => ({ msg: "a", took })));
  const { samples, table } = count(define({ value: "took", buckets: [0.5, 2] }, { value: "took" }, {}), ...chunks);
  const buckets = { 'm0_bucket{le="0.5"}': 2, 'm0_bucket{le="2"}': 4, 'm0_bucket{le="+Inf"}': 5 };
  expect(samples).toEqual({ ...buckets, m0_sum: 10.5, m0_count: 5, m1: 10.5, m2: 8 });
  expect(table.metrics.map(({ skipped }) => skipped)).toEqual([3, 3, 0]);
});

test("A key counts from its first record on, and is reported while the log lacks it", () => {
  const metrics = define({ labels: { user: "upper(who.name)" } }, { search: "code>=500" }, { value: "size * 2" });
  const plain = [{ msg: "a" }];
  const { samples, warnings } = count(
    metrics,
    plain,
    plain,
    [{ msg: "b", who: { name: "ann" }, code: 503, size: 4 }],
    plain,
  );
  expect(samples).toEqual({ m0: 3, 'm0{user="ANN"}': 1, m1: 1, m2: 8 });
  expect(warnings.map(({ reason }) => /"(.*)"/.exec(reason)?.[1])).toEqual(["who.name", "code", "size"]);
});

test("Labels may be constant, repeated, or inside text", () => {
  const lines = ["2026-03-02T10:00:00Z ERROR payment failed gateway=adyen"];
  const metrics = define({ labels: { a: "'x'", b: "_level", c: "_level", d: "gateway", e: "_node", f: 1 } });
  expect(count(metrics, lines).samples).toEqual({ 'm0{a="x",b="error",c="error",d="adyen",e="web-1",f="1"}': 1 });
});

test("Log text in a label stays text, and a long label counts as overflow", () => {
  const lines = ['a"} 1\nm9 5\\', "é".repeat(64), "é".repeat(65), "", null].map((user) => ({ msg: "a", user }));
  expect(count(define({ labels: { user: "user" } }), lines).samples).toEqual({
    'm0{user="a\\"} 1\\nm9 5\\\\"}': 1,
    [`m0{user="${"é".repeat(64)}"}`]: 1,
    'm0{overflow="true"}': 1,
    m0: 2,
  });
});

test("Only a search for text counts the lines that do not parse", () => {
  const { samples, table } = count(define({}, { search: "panic" }), [{ msg: "a" }], ["panic: no cart", { msg: "b" }]);
  expect(samples).toEqual({ m0: 2, m1: 1 });
  expect(table.metrics.map(({ unparsed }) => unparsed)).toEqual([1, 0]);
});

test("A metric that fails has a gap, and the others go on", () => {
  const metrics = define({ value: "size * 9223372036854775807" }, { value: "_time * 2" }, { value: "size" });
  const { samples, table } = count(metrics, [{ time: "2026-03-02T10:00:00Z", msg: "a", size: 5 }]);
  expect(samples).toEqual({ m0: 0, m1: 0, m2: 5 });
  expect(table.metrics.map(({ gaps, skipped }) => gaps + skipped)).toEqual([1, 1, 0]);
});

test("The example for nginx counts its access log", () => {
  const metrics = read(readFileSync(join(packageRoot(), "deploy/prometheus/nginx-metrics.yaml"), "utf8"));
  const line = '10.0.0.1 - - [10/Oct/2024:13:00:00 +0000] "GET / HTTP/1.1" 502 7 "-" "curl/8" 0.250';
  expect(count(metrics, [line, line])).toMatchObject({
    warnings: [],
    samples: {
      'nginx_requests_total{status="502",method="GET"}': 2,
      nginx_response_bytes_total: 14,
      nginx_request_seconds_sum: 0.5,
    },
  });
});

const distinct = (from: number, length: number, totals: number[]) => ({
  series: new Map(Array.from({ length }, (_, index) => [`id="${from + index}"`, totals])),
});

test("A million label values leave 1,000 label sets and an exact total, and idle ones make room", () => {
  const table = new SeriesTable();
  table.define(define({ labels: { id: "id" } }, {}));
  for (let from = 0; from < 1e6; from += 5_000) table.add("m0", distinct(from, 5_000, [1]), 0);
  const samples = samplesOf(textOf(table), "m0");
  expect([Object.keys(samples).length, totalOf(samples)]).toEqual([1_001, 1e6]);
  table.add("m0", distinct(0, 1, [1]), 1);
  table.expire(DAY_MS);
  table.add("m0", distinct(5_000, 1, [1]), DAY_MS);
  expect(samplesOf(textOf(table), "m")).toEqual({ 'm0{id="0"}': 2, 'm0{id="5000"}': 1, m1: 0 });
});

test("A node has at most 20,000 series, and each total stays exact", () => {
  const [table, buckets] = [new SeriesTable(), [1, 2, 3, 4, 5, 6, 7]];
  const metrics = define(...Array(3).fill({ labels: { id: "id" }, value: "x", buckets }));
  table.define(metrics);
  for (const { name } of metrics) table.add(name, distinct(0, 1_500, Array(9).fill(1)), 0);
  expect(Object.keys(samplesOf(textOf(table), "m"))).toHaveLength(20_000);
  for (const { name } of metrics) expect(totalOf(samplesOf(textOf(table), `${name}_count`))).toBe(1_500);
});

test("A whole number keeps its label after a fraction has widened its column", () => {
  const metrics = define({ labels: { version: "version", text: "text" } });
  const record = (version: number) => ({ version, text: "1.0" });
  const { table } = count(metrics, [record(2)], [record(1.1), record(2)]);
  expect(textOf(table)).toContain('m0{version="2",text="1.0"} 2\n');
  expect(textOf(table)).toContain('m0{version="1.1",text="1.0"} 1\n');
});
