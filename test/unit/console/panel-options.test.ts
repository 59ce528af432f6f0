import { expect, test } from "vitest";
import { sourcesOfItem } from "../../../src/analysis/dashboards/panel-sql.js";
import { thresholdLines } from "../../../src/charts/time-chart.js";
import { heightOn, logarithmicAxis } from "../../../src/charts/units.js";
import { AlertTable } from "../../../src/cluster/alerts/alert-table.js";
import { applyItems, visibleItems } from "../../../src/cluster/alerts/item-changes.js";
import { definitionOf } from "../../../src/console/dashboards/definitions.js";
import { ADMIN } from "../../sim/alert-simulation.js";

const PLAIN = { title: "Errors", search: "level:error", sources: ["web"] };

test("A stored dashboard keeps the options of its panels", () => {
  const panels = [
    { title: "Runbook", text: "Call us." },
    { ...PLAIN, thresholds: [0.5, 100], per: "1m", scale: "log" },
  ];
  const item = { kind: "dashboard", definition: definitionOf("dashboard", { name: "a", panels }, {}) } as const;
  const [table, sources] = [new AlertTable(), sourcesOfItem(item)];
  expect(sources).toEqual(["web"]);
  const planned = applyItems(table, { items: [{ ...item, sources }], version: undefined, node: "n" }, ADMIN, 0);
  table.merge("entries" in planned ? planned.entries : []);
  expect(visibleItems(table, ADMIN)[0]?.definition).toEqual({ name: "a", panels });
});

test.each([
  [{ text: "Hello" }, 'remove "search"'],
  [{ thresholds: ["1s"] }, '"1s" is not a number'],
  [{ thresholds: 0, scale: "log" }, "must be above 0"],
  [{ thresholds: 1, chart: "stat" }, "thresholds need"],
  [{ per: "1m" }, 'needs "thresholds"'],
  [{ thresholds: 1, per: "60" }, "expected an interval"],
  [{ scale: "log", chart: "bars" }, 'needs "chart: line"'],
])("A panel with %j is refused", (keys, message) => {
  expect(() => definitionOf("dashboard", { name: "a", panels: [{ ...PLAIN, ...keys }] }, {})).toThrow(message);
});

test("A logarithmic axis spans whole decades, and has no place for 0", () => {
  const axis = logarithmicAxis(3, 4000, "ms", 4);
  expect(axis.ticks.map(({ text }) => text)).toEqual(["1 ms", "10 ms", "100 ms", "1 s", "10 s"]);
  expect(heightOn(axis, 100)).toBeCloseTo(0.5);
  expect(heightOn(axis, 0)).toBeNull();
});

test("Only a threshold with an interval follows the width of the buckets", () => {
  const chart = { thresholds: [10], width: { ms: 15 * 60_000 }, unit: "count" } as const;
  expect(thresholdLines(chart)).toEqual([{ value: 10, text: "10" }]);
  expect(thresholdLines({ ...chart, per: "1m" })).toEqual([{ value: 150, text: "10 per 1m" }]);
});
