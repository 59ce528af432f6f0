/** A submission waits for missing members only while its caller is connected. */

import { expect, test } from "vitest";
import type { JobInput } from "../../../src/cluster/job/job-events.js";
import { requestOf, viewOf } from "./cluster-cores.js";
import { coreOf, JOB, kinds } from "./job-node.js";

const submit = (caller: number): JobInput => ({
  ...{ kind: "submit", caller, jobId: JOB, clientKey: "job" },
  ...{ request: requestOf(), waitLimits: { waitMs: 3_600_000 } },
});
const gone = (caller: number): JobInput => ({ kind: "caller-gone", caller });
const MISSING: JobInput = {
  kind: "planned",
  jobId: JOB,
  outcome: { code: "holders-missing", message: "a holder is missing", absent: [[]] },
};

test.each([
  ["during planning", [gone(1), MISSING]],
  ["while it waits", [MISSING, gone(1)]],
])("A submission is dropped if its caller disconnects %s", (_, inputs) => {
  const node = coreOf(viewOf("a", "a b c"));
  node.nobodyKnows(node.step(submit(1)));
  for (const input of inputs) node.step(input);
  expect(kinds(node.at(60_000))).not.toContain("plan");
  expect(node.core.isBusy).toBe(false);
});

test("Another caller of the same job keeps waiting", () => {
  const node = coreOf(viewOf("a", "a b c"));
  node.nobodyKnows(node.step(submit(1)));
  node.step(submit(2));
  node.step(gone(1));
  expect(node.step(MISSING)).toMatchObject([{ kind: "waiting", callers: [2] }]);
  expect(kinds(node.at(60_000))).toContain("plan");
});

test("A job that need not wait starts although its caller has disconnected", () => {
  const node = coreOf(viewOf("a", "a b c"));
  node.nobodyKnows(node.step(submit(1)));
  node.step(gone(1));
  expect(kinds(node.planned())).toContain("publish");
});
