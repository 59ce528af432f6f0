/** The number of scans that an unknown column takes. */

import { expect, test } from "vitest";
import { NO_COUNTERS } from "../../../src/job/result.js";
import { compileStage, resumeAfter } from "../../../src/planner/compile-stage.js";

/** Counts the scans until the name is refused, if none of them finds a record. */
function scansFor(name: string): number {
  const state = {
    request: { sql: `SELECT "${name}" FROM logs` },
    nowMs: 0,
    formats: ['json:[["msg","string"],["items","string"]]'],
    traitsOf: () => ({ name: "app.log", isEmpty: false, hasUnlistedKeys: true }),
    lookups: new Map(),
    results: new Map(),
  };
  expect(() => {
    for (let scan = 0; scan < 10; scan += 1) {
      const stage = compileStage(state);
      state.results.set(
        stage.plan.part,
        resumeAfter(state, stage, { columns: [], rows: [], counters: NO_COUNTERS }).result,
      );
    }
  }).toThrow("unknown column");
  return state.results.size;
}

test.each(["items.skuu", "usr.id"])("The misspelled name %s takes one scan", (name) => {
  expect(scansFor(name)).toBe(1);
});
