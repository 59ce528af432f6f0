import { describe, expect, it } from "vitest";
import { MUTATIONS } from "./mutations.js";
import { simulate } from "./search-simulation.js";
import { NO_ZONES } from "./sim-options.js";

describe("The simulator finds known fatal bugs", () => {
  it.each(Object.keys(MUTATIONS))("%s", (name) => {
    const mutation = MUTATIONS[name];
    if (mutation === undefined) throw new Error(`no mutation ${name}`);
    // `withinSeeds` was measured without zones.
    const options = { ...NO_ZONES, ...mutation.options };
    for (let seed = 1; seed <= mutation.withinSeeds; seed += 1) {
      const { failure } = simulate(seed, mutation, options);
      if (failure === undefined) continue;
      expect(failure).toMatch(mutation.found);
      const baseline = simulate(seed, {}, options);
      expect(baseline.failure, "passes without the mutation").toBeUndefined();
      return;
    }
    expect.fail(`not detected within ${mutation.withinSeeds} seeds`);
  });
});
