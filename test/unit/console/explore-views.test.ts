import fc from "fast-check";
import { expect, test } from "vitest";
import { orderedFacets } from "../../../src/console/explore/facet-order.js";
import type { Facet, Line } from "../../../src/console/explore/model.js";
import { waterfallOf } from "../../../src/console/explore/waterfall.js";

const LINE = { node: null, file: "a.log", offset: 0, level: null, message: "", details: "", folded: 0, raw: "" };

function span(id: string, parent: string, timeMs = 0, ms = 1): Line {
  const fields = Object.entries({ parent_span_id: parent, span_id: id, duration_us: String(1000 * ms) });
  return { ...LINE, marks: [], timeMs, fields };
}

test.each([
  ["start", [span("c", "a", 50, 40), span("b", "a", 10, 20), span("a", "", 0, 100)]],
  ["end", [span("c", "a", 90, 40), span("b", "a", 30, 20), span("a", "0000", 100, 100)]],
])("Spans that are stamped with their %s nest in their parent", (_, lines) => {
  expect(waterfallOf(lines)).toMatchObject([
    { name: "a", depth: 0, startMs: 0, durationMs: 100, isDetached: false },
    { name: "b", depth: 1, startMs: 10, durationMs: 20 },
    { name: "c", depth: 1, startMs: 50, durationMs: 40 },
  ]);
});

test("With missing parents and cycles, each span appears once, below its parent or marked", () => {
  const holds = fc.property(fc.array(fc.nat(12), { minLength: 8 }), (parents) => {
    const rows = waterfallOf(parents.map((parent, id) => span(`s${id}`, `s${parent}`)));
    expect(rows.map(({ name }) => name).sort()).toEqual(parents.map((_, id) => `s${id}`).sort());
    for (const [index, { name, depth, isDetached }] of rows.entries()) {
      const above = rows.slice(0, index).findLast((row) => row.depth < depth);
      expect(above?.name).toBe(isDetached ? undefined : `s${parents[Number(name.slice(1))]}`);
    }
  });
  fc.assert(holds, { seed: 1 });
});

test("A deep trace does not exhaust the stack", () => {
  const lines = Array.from({ length: 20_000 }, (_, id) => span(`s${id}`, `s${id - 1}`));
  expect(waterfallOf(lines).at(-1)?.depth).toBe(19_999);
});

test("A field that separates the errors leads, and one with only rare values comes last", () => {
  const facet = (column: string, errors: readonly number[], lines = 5000): Facet => ({
    column,
    distinct: 10_000 / lines,
    values: errors.map((count) => ({ value: "", term: "", lines, errors: count, firstMs: null })),
  });
  const others = [facet("_file", [0, 400]), facet("route", [190, 210]), facet("status", [0, 400])];
  const ordered = orderedFacets([facet("tenant", [1, 0], 5), ...others, facet("version", [4, 396])], 10_000);
  expect(ordered.map(({ column }) => column)).toEqual(["version", "_file", "route", "status", "tenant"]);
});
