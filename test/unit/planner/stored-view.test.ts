import { expect, test } from "vitest";
import { createEntry } from "../../../src/cluster/job/job-entry.js";
import { runningRecord } from "../../../src/cluster/job/job-record.js";
import { statusOf } from "../../../src/cluster/job/job-status.js";
import { permitFor } from "../../../src/node/security/rights.js";
import { clusterOf, expectManifest, file } from "./planned-cluster.js";

test.each([
  ["web:*", "read", true],
  ["web:@kept/*", "read", false],
  ["web:@kept/*", "admin", true],
])("The result over %s is visible to the role %s: %s", async (input, role, isVisible) => {
  const { plan, view } = clusterOf([{ name: "a", own: ["web"], files: { web: [file("a.log")] } }]);
  const manifest = expectManifest(await plan(`SELECT _raw FROM '${input}'`));
  const status = statusOf(createEntry(runningRecord(manifest), 0), view, () => new Map());
  const permit = permitFor({ kind: "user", name: "reader", roles: [role], sources: "all" }, "/logmr.v1.Jobs/GetResult");
  expect(permit?.allowsJob(status)).toBe(isVisible);
});
