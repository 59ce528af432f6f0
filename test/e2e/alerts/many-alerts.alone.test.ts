import { afterAll, expect, test } from "vitest";
import { MAX_ALERTS_PER_RULE } from "../../../src/job/alert-status.js";
import { RuleCluster } from "../../support/clusters/rule-cluster.js";
import { LONGEST_WAIT_MS } from "../../support/polling.js";

const cluster = new RuleCluster();
afterAll(() => cluster.close());

test("Every row up to the limit is notified and replicated, and one more alert counts the rest", async () => {
  for (const name of ["one", "two"]) await cluster.start(name);
  const time = new Date(Date.now() - 10_000);
  const hosts = Array.from({ length: MAX_ALERTS_PER_RULE + 7 }, (_, host) => `app-${host}`);
  cluster.append(hosts.map((host) => `${JSON.stringify({ time, status: 500, message: "request", host })}\n`).join(""));
  const sql = "SELECT host, count(*) AS value WHERE status = 500 GROUP BY host";
  const rules = [{ name: "hosts", sql, sources: ["web"], every: "5s", window: "1h", notify: ["hook"] }];
  const receivers = [{ name: "hook", webhook: await cluster.listen() }];
  await cluster.run(["alerts", "apply", cluster.file(JSON.stringify({ receivers, rules }))]);
  await expect
    .poll(() => new Set(cluster.posted.map(({ id }) => id)).size, { timeout: LONGEST_WAIT_MS })
    .toBe(MAX_ALERTS_PER_RULE + 1);
  expect(cluster.posted).toContainEqual(expect.objectContaining({ labels: { overflow: "true" }, value: 7 }));
  for (const node of ["one", "two"])
    await cluster.untilRule("hosts", ({ alerts }) => alerts.length === MAX_ALERTS_PER_RULE + 1, node);
});
