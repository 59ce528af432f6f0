/** Alert rules in the simulator. `npm run sim:alerts` runs more seeds. */

import { expect, test } from "vitest";
import { deleteRule, type Planned, silenceRule } from "../../src/cluster/alerts/rule-changes.js";
import { RULES_SUBMITTER } from "../../src/job/submitter.js";
import { AlertCluster, START_MS } from "./alert-cluster.js";
import { ADMIN, apply, ruleOf, simulateAlerts } from "./alert-simulation.js";
import { FaultFreeCluster } from "./fault-free-cluster.js";

const seeds = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index + 1);

test("No alert is missed, no rule is ok without its logs, and no deleted rule comes back", () => {
  expect(seeds(10).flatMap((seed) => simulateAlerts(seed).violations)).toEqual([]);
});

test("Without the replay of missed ticks, the simulation finds a missed alert", () => {
  const isMissed = (seed: number): boolean =>
    simulateAlerts(seed, { alertReplayTicks: 0 }).violations.some((violation) => violation.includes("missed"));
  expect(seeds(60).some(isMissed)).toBe(true);
});

/** Starts two nodes with the rule `a`, whose logs have errors in these periods, in seconds. */
function clusterWith(incidents: readonly (readonly [number, number])[], skewsMs = [0, 0]) {
  const cluster = new AlertCluster(1, { skewsMs });
  const [first, second] = cluster.nodes;
  if (first === undefined || second === undefined) throw new Error("two nodes are needed");
  for (const [from, until] of incidents) {
    cluster.incidents.push({
      rule: "a",
      fromMs: START_MS + from * 1000,
      untilMs: START_MS + until * 1000,
      holder: undefined,
    });
  }
  for (const node of cluster.nodes) cluster.start(node);
  cluster.time.runUntil(2_000);
  apply(cluster, first, [ruleOf("a")]);
  const alerts = cluster.alertsOf(first);
  if (alerts === undefined) throw new Error("the node is down");
  const change = (planned: Planned | { readonly message: string }): void => {
    if (!("entries" in planned)) throw new Error(planned.message);
    alerts.change(planned.entries, () => undefined);
  };
  const statesAt = (second: number): readonly string[] => {
    cluster.time.runUntil(second * 1000);
    return cluster.received.map(({ state }) => state);
  };
  return { cluster, first, second, table: alerts.table, change, statesAt };
}

test("A silence drops the alerts that resolve during it, and delays the others", () => {
  const { cluster, table, change, statesAt } = clusterWith([
    [10, 15],
    [30, 70],
  ]);
  change(silenceRule(table, { name: "a", durationMs: 50_000 }, ADMIN, cluster.wallMs));
  expect(statesAt(50)).toEqual([]);
  expect(statesAt(60)).toEqual(["firing"]);
  change(silenceRule(table, { name: "a", durationMs: 50_000 }, ADMIN, cluster.wallMs));
  expect(statesAt(90)).toEqual(["firing", "resolved"]);
});

test("Deleting a firing rule resolves its alert, and a new rule of that name has no history", () => {
  const { cluster, first, table, change, statesAt } = clusterWith([[10, 25]]);
  expect(statesAt(20)).toEqual(["firing"]);
  change(deleteRule(table, "a", ADMIN, cluster.wallMs));
  expect(statesAt(40)).toEqual(["firing", "resolved"]);
  apply(cluster, first, [ruleOf("a")]);
  statesAt(50);
  expect(table.get("evaluation", "a")?.value.status.state).toBe("ok");
  expect(table.get("notifications", "a")).toBeUndefined();
});

test("A rule that is deleted and applied again within one tick fires under a new ID", () => {
  const { cluster, first, table, change, statesAt } = clusterWith([[10, 60]]);
  let second = 10;
  while (statesAt(second).length === 0 && second < 30) second += 0.1;
  statesAt(second + 0.5);
  change(deleteRule(table, "a", ADMIN, cluster.wallMs));
  apply(cluster, first, [ruleOf("a")]);
  statesAt(30);
  const [before, after] = cluster.received.filter(({ state }) => state === "firing").map(({ alert }) => alert);
  expect(after?.startMs).toBe(before?.startMs);
  expect(after?.id).not.toBe(before?.id);
});

test("A resolution that is pruned as soon as it is delivered is not sent again", () => {
  const { table, change, statesAt } = clusterWith([]);
  const value = seeds(21).flatMap((tickMs) =>
    (["firing", "resolved"] as const).map((state) => ({
      event: { state, tickMs, alert: { id: String(tickMs), startMs: tickMs, labels: {}, value: 1 } },
      deliveries: [{ receiver: "hook", outcome: tickMs === 1 && state === "resolved" ? "pending" : "sent" } as const],
    })),
  );
  change({ entries: [{ kind: "notifications", name: "a", epoch: table.rule("a")?.epoch ?? 0, version: 0, value }] });
  expect(statesAt(90)).toEqual(["resolved"]);
});

test("Rules are unknown if two nodes disagree about the time", () => {
  const { table, statesAt } = clusterWith([], [0, 3_600_000]);
  expect(statesAt(30)).toEqual(["unknown"]);
  expect(table.get("evaluation", "a")?.value.status.unknown).toMatch(/clocks differ by 1 h/);
});

test("A node that was down receives more rules than fit in one message", () => {
  const { cluster, first, second, statesAt } = clusterWith([]);
  second.crash();
  const large = { description: "é".repeat(20_000), everyMs: 3_600_000 };
  apply(
    cluster,
    first,
    seeds(70).map((index) => ruleOf(`rule-${index}`, large)),
  );
  statesAt(3);
  cluster.start(second);
  statesAt(15);
  expect(cluster.alertsOf(second)?.table.rules()).toHaveLength(71);
});

test("The jobs of rules do not evict those of users", () => {
  const files = [{ source: "web", path: "f0", node: null, sizeBytes: 1000 }];
  const cluster = new FaultFreeCluster(files, 1, { endedJobs: 2, endedEvaluations: 3 });
  const node = cluster.start("a");
  for (const index of seeds(12)) {
    const submitter = { name: index <= 2 ? "ada" : RULES_SUBMITTER, sources: "all" } as const;
    const request = {
      sql: "SELECT key, count(*)",
      allowIncomplete: false,
      deadlineMs: 1000,
      maxResultBytes: 1e6,
      submitter,
    };
    node.driver?.submit(String(index), request, () => undefined);
    cluster.time.runUntil(index * 2000);
  }
  expect(node.driver?.jobs().map(({ submitter }) => submitter)).toEqual(["ada", "ada"]);
  expect(node.disk.open(node.process).loadRecords().size).toBe(5);
});
