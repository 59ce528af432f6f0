/** The job of a search ends with its client, and any other job goes on. All times are simulated. */

import { expect, test } from "vitest";
import { jobIdOf } from "../../src/job/request.js";
import { SimulatedFleet } from "./simulated-fleet.js";
import { countSql, searchRequest } from "./simulated-snapshot.js";

/** Submits a job that takes about two minutes. Its client waits at each of `nodes` in turn for 20 s, and then leaves. */
function endOf(changes, nodes, options = {}) {
  const fleet = new SimulatedFleet({ members: 4, filesEach: 1, leavesEach: 60, ...options });
  for (const { id } of fleet.nodes) fleet.scanMs.set(id, 4000);
  const pass = (ms) => fleet.time.runUntil(fleet.time.nowMs + ms);
  const id = jobIdOf("key");
  fleet.nodes[0].driver.submit("key", { ...searchRequest(countSql("key")), ...changes }, () => undefined);
  pass(1000);
  for (const index of nodes) {
    const hangUp = fleet.nodes[index].driver.result(id, () => undefined);
    pass(20_000);
    hangUp();
  }
  pass(300_000);
  const states = [];
  for (const { driver } of fleet.nodes) driver.status(id, (status) => states.push(status.state));
  pass(5000);
  return [...new Set(states)];
}

test.each([
  ["a search whose client never waits", { endsWithCaller: true }, [], "CANCELLED"],
  ["a search whose client leaves", { endsWithCaller: true }, [0], "CANCELLED"],
  ["a query whose client leaves", {}, [0], "COMPLETED"],
  ["a search with a durability", { endsWithCaller: true, durability: 1 }, [0], "COMPLETED"],
])("The job of %s is %s", (_, changes, nodes, state) => {
  expect(endOf(changes, nodes)).toEqual([state]);
});

test.each([0, 1, 2, 3])("The job of a search goes on while its client waits at node %i", (index) => {
  expect(endOf({ endsWithCaller: true }, [0, ...Array(14).fill(index)])).toEqual(["COMPLETED"]);
});
