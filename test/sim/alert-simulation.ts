/** Runs alert rules through restarts, freezes, partitions, wrong clocks, overload and failing receivers, and checks the notifications. */

import { canonicalJson } from "../../src/base/canonical-json.js";
import { keyOf } from "../../src/cluster/alerts/entries.js";
import { isPending } from "../../src/cluster/alerts/notifications.js";
import { applyRules, deleteRule, type Editor } from "../../src/cluster/alerts/rule-changes.js";
import type { Protocol } from "../../src/cluster/protocol.js";
import type { AlertRule } from "../../src/job/alert-rule.js";
import type { AlertEvent } from "../../src/job/alert-status.js";
import { RandomStream } from "../support/random-stream.js";
import { AlertCluster, type Evaluated, QUICK_QUERY_MS, START_MS } from "./alert-cluster.js";
import { type Direction, NO_NUISANCE } from "./simulated-network.js";
import type { SimulatedNode } from "./simulated-node.js";

export const ALERT_FAULTS = [
  "crash",
  "blackout",
  "freeze",
  "partition",
  "loss",
  "skew",
  "receiver",
  "older",
  "restart",
  "late",
  "rejection",
  "overload",
] as const;
export type AlertFault = (typeof ALERT_FAULTS)[number];

export const ADMIN: Editor = { applier: undefined, isAdmin: true };
export const EVERY_MS = 5_000;
const FAULTS_FROM_MS = 15_000;
const FAULTS_UNTIL_MS = 100_000;
const MAX_FAULT_MS = 20_000;
/** A late node and an overload last this much longer. */
const LATE_MS = 60_000;
const SLOW_QUERY_MS = [1_000, 15_000] as const;
/** Every tick waits for 2 s, by a clock that may be off. */
const MAX_TICK_DELAY_MS = 3_000;
/** A run ends between these times, as soon as everything has converged. */
const MIN_END_MS = 140_000;
const END_MS = 250_000;
const DAY_MS = 86_400_000;

export const ruleOf = (name: string, changes: Partial<AlertRule> = {}): AlertRule => ({
  ...{ name, condition: { kind: "threshold", search: name, above: 0 }, sources: ["web:**"], yaml: "" },
  ...{ everyMs: EVERY_MS, windowMs: EVERY_MS, forMs: 0, notify: ["hook"], labels: {}, ...changes },
});

/** Its condition often holds at every other tick, which is never long enough. */
const FLAPPING = ruleOf("flapping", { forMs: 2 * EVERY_MS });
/** All but `c` share a scan. */
const RULES = [ruleOf("a"), ruleOf("b", { forMs: EVERY_MS }), ruleOf("c", { sources: ["app:**"] }), FLAPPING];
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
  /** The episodes of a backtest over all logs. */
  readonly episodes: number;
  /** Those that the receiver accepted as firing. */
  readonly fired: number;
}

/** An episode of a backtest. It lasts from its first tick in breach up to, but not including, `untilMs`. */
interface Episode {
  readonly rule: string;
  readonly fromMs: number;
  /** The tick at which `for` has passed. */
  readonly firesMs: number;
  readonly untilMs: number;
}

export const simulateAlerts = (seed: number, protocol: Partial<Protocol> = {}): AlertOutcome =>
  new AlertSimulation(seed, protocol).run();

class AlertSimulation {
  readonly #random: RandomStream;
  readonly #faults: readonly AlertFault[];
  readonly #skewsMs: readonly number[];
  readonly #cluster: AlertCluster;
  readonly #violations = new Set<string>();
  readonly #isPrivate: boolean;
  #isDeleted = false;
  /** The number of faults in progress. */
  #active = 0;

  constructor(seed: number, protocol: Partial<Protocol>) {
    const random = new RandomStream(seed, "alerts");
    this.#random = random;
    this.#faults = ALERT_FAULTS.filter(() => random.chance(0.35));
    const count = random.integer(3, 5);
    const wrong = this.#has("skew") ? random.integer(0, count - 1) : -1;
    const skewOf = (index: number): number =>
      Math.round(random.between(-1, 1) * (index === wrong ? random.pick([8_000, 120_000, DAY_MS]) : 500));
    this.#skewsMs = Array.from({ length: count }, (_, index) => skewOf(index));
    const isPrivate = random.chance(0.5);
    this.#isPrivate = isPrivate;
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
        fromMs += random.between(15_000, 45_000)
      ) {
        // A single line is in the window of only one tick.
        const untilMs = fromMs + (random.chance(0.5) ? 1 : random.between(3, 8) * EVERY_MS);
        const holder = isPrivate ? random.pick(this.#cluster.nodes) : undefined;
        this.#cluster.incidents.push({ rule: name, fromMs: START_MS + fromMs, untilMs: START_MS + untilMs, holder });
      }
    }
    for (let fromMs = START_MS + 16_000; fromMs < START_MS + FAULTS_UNTIL_MS; fromMs += 2 * EVERY_MS)
      this.#cluster.incidents.push({ rule: FLAPPING.name, fromMs, untilMs: fromMs + 1, holder: undefined });
  }

  run(): AlertOutcome {
    const cluster = this.#cluster;
    const { time, nodes } = cluster;
    for (const node of nodes) cluster.start(node);
    time.schedule(5_000, () => nodes[0] && apply(cluster, nodes[0], [...RULES, ruleOf(DOOMED)]));
    for (const fault of this.#faults) this.#schedule(fault);
    this.#scheduleDeletion();
    for (let atMs = 1000; atMs <= END_MS; atMs += 1000) {
      time.runUntil(atMs);
      this.#checkStates();
      this.#checkLastNotifications();
      if (atMs >= MIN_END_MS && this.#active === 0 && this.#unsettled().length === 0) break;
    }
    const episodes = RULES.flatMap((rule) => this.#backtest(rule));
    const fired = episodes.filter((episode) => this.#checkEpisode(episode)).length;
    this.#checkTransitions(episodes);
    this.#checkEvaluations();
    return {
      violations: [...this.#violations, ...this.#unsettled()],
      faults: this.#faults,
      episodes: episodes.length,
      fired,
    };
  }

  #has(fault: AlertFault): boolean {
    return this.#faults.includes(fault);
  }

  #schedule(fault: AlertFault): void {
    const { time } = this.#cluster;
    const isLong = fault === "late" || fault === "overload";
    const isSingle = fault === "blackout" || isLong;
    for (let count = isSingle ? 1 : this.#random.integer(1, 4); count > 0; count -= 1) {
      const durationMs = this.#random.between(500, MAX_FAULT_MS) + (isLong ? LATE_MS : 0);
      time.schedule(this.#random.between(FAULTS_FROM_MS, FAULTS_UNTIL_MS), () => {
        const end = this.#begin(fault);
        this.#active += 1;
        time.schedule(durationMs, () => {
          end();
          this.#active -= 1;
        });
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
      case "restart":
      case "late": {
        const stopped = fault === "late" && this.#random.chance(0.3) ? nodes : [node];
        for (const each of stopped) if (each.isReachable) cluster.stop(each);
        return () => {
          for (const each of stopped) {
            // A shutdown that takes too long ends with SIGKILL.
            each.crash();
            cluster.start(each);
          }
        };
      }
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
      case "rejection":
        cluster.receiver = fault === "receiver" ? "down" : "rejecting";
        return () => (cluster.receiver = "up");
      case "overload":
        cluster.queryMs = SLOW_QUERY_MS;
        cluster.isErratic = true;
        return () => {
          cluster.queryMs = QUICK_QUERY_MS;
          cluster.isErratic = false;
        };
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

  /** Whether a node may have used a wrong clock, for lack of others to compare with. */
  get #mayLackTime(): boolean {
    return this.#has("skew") && (["crash", "blackout", "restart", "late"] as const).some((fault) => this.#has(fault));
  }

  /** Whether the nodes always agree on the time and on the owner of a rule. */
  get #agree(): boolean {
    return !(["partition", "loss", "freeze"] as const).some((fault) => this.#has(fault)) && !this.#mayLackTime;
  }

  /** Once the outbox of a firing rule is empty, the receiver's last notification is `firing`. */
  #checkLastNotifications(): void {
    const cluster = this.#cluster;
    if (!this.#agree || this.#active > 0 || this.#has("rejection")) return;
    const tables = cluster.nodes.flatMap((node) => cluster.alertsOf(node)?.table ?? []);
    for (const { name } of RULES) {
      const isSettled = tables.every(
        (table) =>
          table.get("evaluation", name)?.value.status.state === "firing" &&
          table.get("notifications", name)?.value.some(isPending) === false,
      );
      const last = cluster.received.findLast(({ rule }) => rule === name)?.state;
      if (tables.length > 0 && isSettled && last !== "firing")
        this.#violations.add(`${name} is firing, but was last sent ${last}`);
    }
  }

  /** Uses none of the code under test. */
  #backtest(rule: AlertRule): readonly Episode[] {
    const episodes: Episode[] = [];
    let fromMs: number | undefined;
    for (let tickMs = START_MS; tickMs <= START_MS + END_MS; tickMs += EVERY_MS) {
      if (this.#cluster.incidentsAt(rule, tickMs).length > 0) fromMs ??= tickMs;
      else if (fromMs !== undefined) {
        const firesMs = fromMs + rule.forMs;
        if (firesMs < tickMs) episodes.push({ rule: rule.name, fromMs, firesMs, untilMs: tickMs });
        fromMs = undefined;
      }
    }
    return episodes;
  }

  /** While no logs are missing, an alert fires only within an episode, and resolves only after it. */
  #checkTransitions(episodes: readonly Episode[]): void {
    const { received } = this.#cluster;
    if (!this.#agree || this.#isPrivate) return;
    for (const { rule, state, tickMs, alert } of received.filter((event) => event.rule !== DOOMED)) {
      if (state !== "firing") continue;
      const episode = episodes.find((each) => each.rule === rule && each.firesMs <= tickMs && tickMs < each.untilMs);
      const end = received.find((event) => event.alert.id === alert.id && event.state === "resolved");
      if (episode === undefined) this.#violations.add(`${rule} fired falsely at ${tickMs - START_MS}`);
      else if (end !== undefined && end.tickMs < episode.untilMs)
        this.#violations.add(`${rule} resolved early at ${end.tickMs - START_MS}`);
    }
  }

  /** An evaluation has the newest tick, and its group's previous one on that node has ended, unless the node crashed. */
  #checkEvaluations(): void {
    const previous = new Map<string, Evaluated>();
    for (const evaluation of this.#cluster.evaluations) {
      const { node, task, startedMs } = evaluation;
      const key = `${node.id} ${task.group}`;
      if ((previous.get(key)?.endedMs ?? 0) > startedMs) this.#violations.add("the evaluations of a rule overlap");
      previous.set(key, evaluation);
      if (!this.#has("skew") && startedMs - task.tickMs > EVERY_MS + MAX_TICK_DELAY_MS)
        this.#violations.add(`the tick at ${task.tickMs - START_MS} was not the newest`);
    }
  }

  /** Every episode is notified as firing, or listed as rejected by the receiver. Returns whether it was notified. */
  #checkEpisode({ rule, fromMs, untilMs }: Episode): boolean {
    const cluster = this.#cluster;
    const name = `the episode of ${rule} at ${fromMs - START_MS}`;
    const isFiring = ({ state, tickMs }: AlertEvent): boolean =>
      state === "firing" && tickMs >= fromMs && tickMs < untilMs;
    const received = cluster.received.filter((event) => event.rule === rule);
    const ids = new Set(received.filter(isFiring).map(({ alert }) => alert.id));
    const [alerts] = cluster.nodes.flatMap((node) => cluster.alertsOf(node) ?? []);
    const isListedAsFailed = (alerts?.table.get("notifications", rule)?.value ?? []).some(
      ({ event, deliveries }) => isFiring(event) && deliveries.some(({ error }) => error?.message === "status 404"),
    );
    if (ids.size === 0 && !isListedAsFailed) this.#violations.add(`${name} was missed`);
    const first = new Set(
      received.filter((event) => isFiring(event) && !event.alert.round).map(({ alert }) => alert.id),
    );
    if (this.#agree && first.size > 1) this.#violations.add(`${name} has ${first.size} IDs`);
    return ids.size > 0;
  }

  /** Returns what has not converged yet. */
  #unsettled(): readonly string[] {
    const problems = new Set<string>();
    const { nodes, received, rejected } = this.#cluster;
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
    if (tables.some((table) => RULES.some(({ name }) => table.get("notifications", name)?.value.some(isPending))))
      problems.add("a notification stays pending");
    const resolved = new Set(
      [...received, ...rejected].flatMap(({ state, alert }) => (state === "resolved" ? [alert.id] : [])),
    );
    for (const { rule, state, tickMs, alert } of received) {
      if (rule !== DOOMED && !resolved.has(alert.id)) problems.add(`${rule} stays ${state} since ${tickMs - START_MS}`);
    }
    return [...problems];
  }
}
