/** Runs alert rules through crashes, freezes, partitions and wrong clocks, and checks what the receiver got. */

import { canonicalJson } from "../../src/base/canonical-json.js";
import { keyOf } from "../../src/cluster/alerts/entries.js";
import { applyRules, deleteRule, type Editor } from "../../src/cluster/alerts/rule-changes.js";
import type { Protocol } from "../../src/cluster/protocol.js";
import type { AlertRule } from "../../src/job/alert-rule.js";
import { AlertCluster, type Incident, START_MS } from "./alert-cluster.js";
import { RandomStream } from "./random-stream.js";
import { type Direction, NO_NUISANCE } from "./simulated-network.js";
import type { SimulatedNode } from "./simulated-node.js";

export const ALERT_FAULTS = ["crash", "blackout", "freeze", "partition", "loss", "skew", "receiver", "older"] as const;
export type AlertFault = (typeof ALERT_FAULTS)[number];

export const ADMIN: Editor = { applier: undefined, isAdmin: true };
export const EVERY_MS = 5_000;
const FAULTS_FROM_MS = 15_000;
const FAULTS_UNTIL_MS = 100_000;
const MAX_FAULT_MS = 20_000;
/** A run ends between these times, as soon as everything has converged. */
const MIN_END_MS = 140_000;
const END_MS = 190_000;
const DAY_MS = 86_400_000;

export const ruleOf = (name: string, changes: Partial<AlertRule> = {}): AlertRule => ({
  ...{ name, condition: { kind: "threshold", search: name, above: 0 }, sources: ["web:**"], yaml: "" },
  ...{ everyMs: EVERY_MS, windowMs: EVERY_MS, forMs: 0, notify: ["hook"], labels: {}, ...changes },
});

/** The first two share a scan. */
const RULES = [ruleOf("a"), ruleOf("b", { forMs: EVERY_MS }), ruleOf("c", { sources: ["app:**"] })];
const DOOMED = "doomed";

/** Applies rules with the receiver `hook`, at a time by the node's own clock. */
export function apply(cluster: AlertCluster, node: SimulatedNode, rules: readonly AlertRule[], skewMs = 0): void {
  const alerts = cluster.alertsOf(node);
  const receivers = [{ name: "hook", kind: "webhook", url: "" } as const];
  const planned = alerts && applyRules(alerts.table, { rules, receivers, file: "" }, ADMIN, cluster.wallMs + skewMs);
  if (planned !== undefined && "entries" in planned) alerts?.change(planned.entries, () => undefined);
}

export interface AlertOutcome {
  readonly violations: readonly string[];
  readonly faults: readonly AlertFault[];
  readonly incidents: number;
  /** The incidents that were reported as firing. The others lacked logs, and were reported as unknown. */
  readonly fired: number;
}

export const simulateAlerts = (seed: number, protocol: Partial<Protocol> = {}): AlertOutcome =>
  new AlertSimulation(seed, protocol).run();

class AlertSimulation {
  readonly #random: RandomStream;
  readonly #faults: readonly AlertFault[];
  readonly #skewsMs: readonly number[];
  readonly #cluster: AlertCluster;
  readonly #violations = new Set<string>();
  #isDeleted = false;

  constructor(seed: number, protocol: Partial<Protocol>) {
    const random = new RandomStream(seed, "alerts");
    this.#random = random;
    this.#faults = ALERT_FAULTS.filter(() => random.chance(0.45));
    const count = random.integer(3, 5);
    const wrong = this.#has("skew") ? random.integer(0, count - 1) : -1;
    const skewOf = (index: number): number =>
      Math.round(random.between(-1, 1) * (index === wrong ? random.pick([8_000, 120_000, DAY_MS]) : 500));
    this.#skewsMs = Array.from({ length: count }, (_, index) => skewOf(index));
    const isPrivate = random.chance(0.5);
    this.#cluster = new AlertCluster(seed, {
      skewsMs: this.#skewsMs,
      hasOlderNode: this.#has("older"),
      isPrivate,
      protocol,
    });
    for (const { name } of RULES) {
      for (
        let fromMs = random.between(15_000, 35_000);
        fromMs < FAULTS_UNTIL_MS;
        fromMs += random.between(45_000, 60_000)
      ) {
        const untilMs = fromMs + random.between(3, 5) * EVERY_MS;
        const holder = isPrivate ? random.pick(this.#cluster.nodes) : undefined;
        this.#cluster.incidents.push({ rule: name, fromMs: START_MS + fromMs, untilMs: START_MS + untilMs, holder });
      }
    }
  }

  run(): AlertOutcome {
    const cluster = this.#cluster;
    const { time, nodes, incidents } = cluster;
    for (const node of nodes) cluster.start(node);
    time.schedule(5_000, () => nodes[0] && apply(cluster, nodes[0], [...RULES, ruleOf(DOOMED)]));
    for (const fault of this.#faults) this.#schedule(fault);
    this.#scheduleDeletion();
    for (let atMs = 1000; atMs <= END_MS; atMs += 1000) {
      time.runUntil(atMs);
      this.#checkStates();
      if (atMs >= MIN_END_MS && this.#unsettled().length === 0) break;
    }
    const fired = incidents.filter((incident) => this.#checkIncident(incident)).length;
    return {
      violations: [...this.#violations, ...this.#unsettled()],
      faults: this.#faults,
      incidents: incidents.length,
      fired,
    };
  }

  #has(fault: AlertFault): boolean {
    return this.#faults.includes(fault);
  }

  #schedule(fault: AlertFault): void {
    const { time } = this.#cluster;
    for (let count = fault === "blackout" ? 1 : this.#random.integer(1, 4); count > 0; count -= 1) {
      const durationMs = this.#random.between(500, MAX_FAULT_MS);
      time.schedule(this.#random.between(FAULTS_FROM_MS, FAULTS_UNTIL_MS), () => {
        time.schedule(durationMs, this.#begin(fault));
      });
    }
  }

  /** Starts a fault, and returns the function that ends it. */
  #begin(fault: AlertFault): () => void {
    const cluster = this.#cluster;
    const { nodes, network, time } = cluster;
    const node = this.#random.pick(nodes);
    switch (fault) {
      case "crash":
        node.crash();
        return () => cluster.start(node);
      case "blackout":
        for (const each of nodes) each.crash();
        return () => {
          for (const each of nodes) time.schedule(this.#random.between(0, 4000), () => cluster.start(each));
        };
      case "freeze":
        if (node.isReachable) node.process.freeze();
        return () => node.process.isFrozen && node.process.thaw();
      case "partition": {
        const isInside = nodes.map((each) => each === node || this.#random.chance(0.3));
        const isOneWay = this.#random.chance(0.2);
        const crosses = ([from, to]: Direction): boolean =>
          isInside[from] !== isInside[to] && (!isOneWay || !isInside[to]);
        return network.cut(nodes.flatMap((_, from) => nodes.map((_, to): Direction => [from, to])).filter(crosses));
      }
      case "loss":
        network.options = { loss: 0.1, duplication: 0.05, reordering: 0.05, slowTailMs: 50 };
        return () => (network.options = NO_NUISANCE);
      case "receiver":
        cluster.isReceiverUp = false;
        return () => (cluster.isReceiverUp = true);
      default:
        return () => undefined;
    }
  }

  /** Deletes a rule on one node, while nodes that have not received the deletion keep updating it. */
  #scheduleDeletion(): void {
    const cluster = this.#cluster;
    const atAnyNode = (act: (node: SimulatedNode, skewMs: number) => void): void => {
      cluster.time.schedule(this.#random.between(FAULTS_FROM_MS, FAULTS_UNTIL_MS), () => {
        const node = this.#random.pick(cluster.nodes);
        if (node.isReachable && cluster.alertsOf(node)?.table.rule(DOOMED)) {
          act(node, this.#skewsMs[cluster.nodes.indexOf(node)] ?? 0);
        }
      });
    };
    for (let update = 1; update <= 20; update += 1) {
      atAnyNode((node, skewMs) => apply(cluster, node, [ruleOf(DOOMED, { description: String(update) })], skewMs));
    }
    atAnyNode((node, skewMs) => {
      const alerts = cluster.alertsOf(node);
      const planned = alerts && deleteRule(alerts.table, DOOMED, ADMIN, cluster.wallMs + skewMs);
      if (planned === undefined || !("entries" in planned)) return;
      alerts?.change(planned.entries, ({ copies }) => (this.#isDeleted ||= copies > 0));
    });
  }

  /** A tick that has passed is `ok` only if a query read all logs, and they had no errors. */
  #checkStates(): void {
    const cluster = this.#cluster;
    for (const alerts of cluster.nodes.flatMap((node) => cluster.alertsOf(node) ?? [])) {
      for (const rule of RULES) {
        const { state, tickMs = 0 } = alerts.table.get("evaluation", rule.name)?.value.status ?? {};
        if (state !== "ok" || tickMs > cluster.wallMs) continue;
        const isCovered = cluster.observed.findLast(
          (each) => each.rule === rule.name && each.tickMs === tickMs && !each.unknown,
        );
        if (!isCovered || cluster.incidentsAt(rule, tickMs).length > 0) {
          this.#violations.add(`${rule.name} is ok at ${tickMs - START_MS} without full coverage`);
        }
      }
    }
  }

  /** Returns whether the incident was reported as firing. */
  #checkIncident({ rule, fromMs, untilMs }: Incident): boolean {
    const { received, observed } = this.#cluster;
    const name = `the incident of ${rule} at ${Math.round(fromMs - START_MS)}`;
    const lastTickMs = untilMs + EVERY_MS;
    const endOf = (id: string): number =>
      Math.max(...received.map((event) => (event.alert.id === id && event.state === "resolved" ? event.tickMs : 0)));
    const reports = received.filter((event) => {
      return (
        event.rule === rule && event.state !== "resolved" && event.tickMs < lastTickMs && endOf(event.alert.id) > fromMs
      );
    });
    const firing = new Set(reports.flatMap(({ state, alert }) => (state === "firing" ? [alert.id] : [])));
    const lacksLogs = observed.some(({ tickMs, unknown }) => unknown && tickMs > fromMs && tickMs < lastTickMs);
    const mayLackTime = this.#has("skew") && (this.#has("crash") || this.#has("blackout"));
    if (firing.size === 0 && !(reports.length > 0 && (lacksLogs || mayLackTime)))
      this.#violations.add(`${name} was missed`);
    const agree = !(["partition", "loss", "freeze"] as const).some((fault) => this.#has(fault)) && !mayLackTime;
    if (agree && firing.size > 1) this.#violations.add(`${name} has ${firing.size} IDs`);
    return firing.size > 0;
  }

  /** Returns what has not converged yet. */
  #unsettled(): readonly string[] {
    const problems = new Set<string>();
    const { nodes, received } = this.#cluster;
    const tables = nodes.flatMap((node) => this.#cluster.alertsOf(node)?.table ?? []);
    // Each tick replaces the evaluations, so they can be in transit.
    const contents = tables.map((table) => {
      const lasting = table.all().filter(({ kind }) => kind !== "evaluation");
      return canonicalJson(Object.fromEntries(lasting.map((entry) => [keyOf(entry), entry])));
    });
    if (new Set(contents).size !== 1) problems.add("the replicas differ");
    if (this.#isDeleted && tables.some((table) => table.rule(DOOMED))) problems.add("a deleted rule came back");
    for (const { name } of RULES) {
      const statuses = tables.map((table) => table.get("evaluation", name)?.value.status);
      const isCurrent = (tickMs = 0): boolean => Math.abs(this.#cluster.wallMs - tickMs) <= 2 * EVERY_MS;
      if (statuses.some((status) => status?.state !== "ok" || !isCurrent(status.tickMs)))
        problems.add(`${name} does not end ok`);
    }
    const resolved = new Set(received.flatMap(({ state, alert }) => (state === "resolved" ? [alert.id] : [])));
    for (const { rule, state, tickMs, alert } of received) {
      if (rule !== DOOMED && !resolved.has(alert.id)) problems.add(`${rule} stays ${state} since ${tickMs - START_MS}`);
    }
    return [...problems];
  }
}
