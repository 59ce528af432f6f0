/** Alert rules in the simulator. `npm run tool -- sim-alerts` runs more seeds. */

import { expect, test } from "vitest";
import { ruleProblems } from "../../src/client/doctor/rule-problems.js";
import type { LiveRule } from "../../src/cluster/alerts/alert-table.js";
import { deleteRule, type Planned, silenceRule } from "../../src/cluster/alerts/rule-changes.js";
import { RULES_SUBMITTER } from "../../src/job/submitter.js";
import { listedRule, shownState } from "../../src/node/alerts/rule-listing.js";
import { AlertCluster, type AlertSetup, QUICK_QUERY_MS, START_MS } from "./alert-cluster.js";
import { ADMIN, apply, ruleOf, simulateAlerts } from "./alert-simulation.js";
import { FaultFreeCluster } from "./fault-free-cluster.js";

const seeds = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index + 1);

test("No alert is missed, no rule is ok without its logs, and no deleted rule comes back", () => {
  // In seed 54, a backfill finds that an alert ended and began again while its rule was unknown.
  expect([...seeds(10), 54].flatMap((seed) => simulateAlerts(seed).violations)).toEqual([]);
});

test("Without the backfill of ticks, the simulation finds a missed alert", () => {
  const isMissed = (seed: number): boolean =>
    simulateAlerts(seed, { alertBackfillTicks: 0 }).violations.some((violation) => violation.includes("missed"));
  expect(seeds(60).some(isMissed)).toBe(true);
});

/** Starts two nodes with the rule `a`, whose logs have errors in these periods, in seconds. */
function clusterWith(incidents: readonly (readonly [number, number])[], setup: Partial<AlertSetup> = {}) {
  const cluster = new AlertCluster(1, { skewsMs: [0, 0], ...setup });
  const [first, second] = cluster.nodes;
  if (first === undefined || second === undefined) throw new Error("two nodes are needed");
  for (const [from, until] of incidents) {
    cluster.incidents.push({
      rule: "a",
      fromMs: START_MS + from * 1000,
      untilMs: START_MS + until * 1000,
      holder: setup.isPrivate ? second : undefined,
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

test.each([
  ["a match in a tick that it missed is notified", [16, 17], 24, ["firing", "resolved"]],
  ["a rule that is still firing says so again", [10, 200], 60, ["firing", "unknown", "firing"]],
  ["a burst in the logs that were missing is notified", [30, 31], 60, ["unknown", "resolved", "firing", "resolved"]],
] as const)("When a node returns, %s", (_, incident, returnsAt, expected) => {
  const { cluster, second, statesAt } = clusterWith([incident], { isPrivate: true });
  statesAt(19);
  cluster.stop(second);
  statesAt(returnsAt);
  second.crash();
  cluster.start(second);
  expect(statesAt(90)).toEqual(expected);
});

test("A tick that lacked logs is evaluated again before the next tick", () => {
  const { cluster, first, second, statesAt } = clusterWith([[90, 91]], { isPrivate: true });
  // The ticks are at 100 s and 400 s.
  apply(cluster, first, [ruleOf("a", { everyMs: 300_000, windowMs: 300_000 })]);
  statesAt(95);
  second.crash();
  expect(statesAt(160)).toEqual([]);
  cluster.start(second);
  expect(statesAt(180)).toEqual(["firing"]);
});

/** Returns the notifications with the seconds of their ticks. */
const notifiedIn = ({ received }: AlertCluster): readonly string[] =>
  received.map(({ state, tickMs }) => `${state} ${(tickMs - START_MS) / 1000}`);

/** Makes the evaluation of the tick at 15 s end at 57 s, so that the ticks from 20 to 50 s are missed. */
function stall({ cluster, statesAt }: ReturnType<typeof clusterWith>): void {
  statesAt(16);
  cluster.queryMs = [40_000, 40_000];
  statesAt(18);
  cluster.queryMs = QUICK_QUERY_MS;
}

test.each([
  ["a burst is notified once", 0, [[26, 34]], ["firing 30", "resolved 40"]],
  ["an alert that still fires keeps its first tick", 0, [[26, 64]], ["firing 30", "resolved 70"]],
  ["an alert resolves at its own tick", 0, [[11, 24]], ["firing 15", "resolved 30"]],
  ["`for` is reached", 10_000, [[11, 29]], ["firing 25", "resolved 35"]],
  [
    "`for` is not reached across a pause",
    10_000,
    [
      [11, 12],
      [51, 52],
    ],
    [],
  ],
] as const)("Within missed ticks, %s", (_, forMs, incidents, expected) => {
  const setUp = clusterWith(incidents);
  const { cluster, first, statesAt } = setUp;
  apply(cluster, first, [ruleOf("a", { forMs })]);
  stall(setUp);
  statesAt(90);
  expect(notifiedIn(cluster)).toEqual(expected);
  const late = cluster.evaluations.filter(({ startedMs }) => startedMs > START_MS + 18_000);
  expect(late.slice(0, 2).map(({ task }) => [task.tickMs - START_MS, task.missedMs.flat().length])).toEqual([
    [55_000, 7],
    [60_000, 0],
  ]);
});

test("The newest tick fires while the backfill is still running", () => {
  const setUp = clusterWith([
    [21, 22],
    [51, 120],
  ]);
  const { cluster, statesAt } = setUp;
  stall(setUp);
  statesAt(56);
  cluster.queryMs = [10_000, 10_000];
  statesAt(72);
  expect(cluster.evaluations.at(-1)?.endedMs).toBeUndefined();
  expect(notifiedIn(cluster)).toEqual(["firing 55"]);
  expect(cluster.received[0]?.unknown).toBeUndefined();
  cluster.queryMs = QUICK_QUERY_MS;
  statesAt(140);
  // Receivers that know an alert by its labels must end up with its current state.
  expect(notifiedIn(cluster)).toEqual(["firing 55", "firing 25", "resolved 30", "firing 55", "resolved 125"]);
  expect(new Set(cluster.received.map(({ alert }) => alert.id)).size).toBe(2);
});

test("A backfill that runs out of time continues after later ticks, and evaluates each tick once", () => {
  const setUp = clusterWith([[26, 34]]);
  const { cluster, statesAt } = setUp;
  cluster.backfillTicks = 1;
  stall(setUp);
  statesAt(120);
  expect(notifiedIn(cluster)).toEqual(["firing 30", "resolved 40"]);
  const missed = cluster.observed.map(({ tickMs }) => (tickMs - START_MS) / 1000).filter((at) => at > 15 && at < 55);
  expect(missed).toEqual([20, 25, 30, 35, 40, 45, 50]);
});

test("A SQL rule that can never catch up reports that once, and then skips ticks until it is fast again", () => {
  const { cluster, first, table, statesAt } = clusterWith([[200, 260]]);
  apply(cluster, first, [ruleOf("a", { condition: { kind: "sql", sql: "SELECT 1" } })]);
  cluster.queryMs = [12_000, 12_000];
  cluster.backfillTicks = 1;
  expect(statesAt(300)).toEqual(["unknown", "resolved", "firing", "resolved"]);
  expect(table.get("evaluation", "a")?.value.status.note).toMatch(/^ticks were skipped/);
  cluster.queryMs = QUICK_QUERY_MS;
  statesAt(330);
  expect(table.get("evaluation", "a")?.value).not.toHaveProperty("isOverloaded");
});

test("Rules that must wait take turns, and each evaluates the tick that is then the newest", () => {
  const { cluster, first, statesAt } = clusterWith([], { protocol: { alertEvaluations: 1 } });
  const names = seeds(8).map((index) => `rule-${index}`);
  apply(
    cluster,
    first,
    names.map((name) => ruleOf(name, { sources: [`${name}:**`] })),
  );
  cluster.queryMs = [4_000, 4_000];
  statesAt(200);
  const late = cluster.evaluations.filter(({ startedMs }) => startedMs > START_MS + 150_000);
  expect(new Set(late.map(({ task }) => task.rules[0]?.name))).toEqual(new Set(["a", ...names]));
  expect(late.filter(({ task, startedMs }) => startedMs - task.tickMs >= 7_000)).toEqual([]);
  expect(late.length).toBeLessThanOrEqual(2 * Math.ceil(50 / 4));
});

test("The evaluation of a rule that was changed is canceled, and its successor does not share its job", () => {
  const setUp = clusterWith([]);
  const { cluster, first, statesAt } = setUp;
  stall(setUp);
  const stalled = cluster.evaluations.length - 1;
  apply(cluster, first, [ruleOf("a", { description: "changed" })]);
  statesAt(20);
  expect(cluster.evaluations.slice(stalled)).toMatchObject([
    { endedMs: expect.any(Number) },
    { task: { tickMs: START_MS + 15_000, retry: expect.any(Number) } },
  ]);
});

test("An incomplete tick is not retried if that would delay the next one", () => {
  const { cluster, first, second, statesAt } = clusterWith([], { isPrivate: true });
  apply(cluster, first, [ruleOf("a", { everyMs: 20_000 })]);
  second.crash();
  cluster.queryMs = [9_000, 9_000];
  statesAt(200);
  const late = cluster.evaluations.filter(({ startedMs }) => startedMs > START_MS + 100_000);
  expect(late.map(({ task }) => (task.tickMs - START_MS) / 1000)).toEqual([100, 120, 140, 160, 180]);
});

test("The delay of a rule grows while its tick is late, and doctor reports it", () => {
  const setUp = clusterWith([]);
  const { cluster, table, statesAt } = setUp;
  const seenAt = (second: number): readonly [number, readonly string[]] => {
    statesAt(second);
    const rule = table.rule("a") as LiveRule;
    const problems = ruleProblems([listedRule(table, rule, cluster.wallMs)], cluster.wallMs);
    return [Math.floor(shownState(table, rule, cluster.wallMs).delayMs / 1000), problems.map(({ code }) => code)];
  };
  expect(seenAt(14)).toEqual([2, []]);
  stall(setUp);
  expect(seenAt(45)).toEqual([30, ["rule-behind"]]);
  expect(seenAt(74)).toEqual([2, []]);
});

test("Every node lists a failing delivery until the receiver accepts a notification", () => {
  const { cluster, statesAt } = clusterWith([
    [10, 30],
    [60, 90],
  ]);
  const failingAt = (second: number) => {
    statesAt(second);
    return cluster.nodes.flatMap((node) => {
      const table = cluster.alertsOf(node)?.table;
      const rule = table?.rule("a");
      if (table === undefined || rule === undefined) return [];
      return [[shownState(table, rule, cluster.wallMs).failing, listedRule(table, rule, cluster.wallMs).failing]];
    });
  };
  const onBoth = (count: number, failing: readonly object[]) => cluster.nodes.map(() => [count, failing]);
  cluster.receiver = "down";
  expect(failingAt(25)).toMatchObject(onBoth(1, [{ receiver: "hook", isRetrying: true, error: "connection refused" }]));
  cluster.receiver = "rejecting";
  expect(failingAt(55)).toMatchObject(onBoth(2, [{ isRetrying: false, error: "status 404" }]));
  cluster.receiver = "up";
  expect(failingAt(80)).toMatchObject(onBoth(0, []));
});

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
  const { table, statesAt } = clusterWith([], { skewsMs: [0, 3_600_000] });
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

test("In a strained cluster, slow rules leave most of the time to searches, and still notify every incident", () => {
  const [usual, strained] = [false, true].map((isStrained) => {
    const { cluster, statesAt } = clusterWith([[100, 101]]);
    Object.assign(cluster, { isStrained, queryMs: [4000, 4000] });
    const states = statesAt(400);
    const busyMs = cluster.evaluations.reduce(
      (sum, { startedMs, endedMs = startedMs }) => sum + endedMs - startedMs,
      0,
    );
    return { states, busyShare: busyMs / 400_000 };
  });
  expect([usual.states, strained.states]).toEqual(Array(2).fill(["firing", "resolved"]));
  expect(usual.busyShare).toBeGreaterThan(0.35);
  expect(strained.busyShare).toBeLessThan(0.22);
});
