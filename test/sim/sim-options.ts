/**
 * What one seed simulates: the cluster, its jobs, its faults. Every kind of fault is off in at least half of the seeds
 * ("swarm testing": Groce, Zhang, Eide, Chen, Regehr, 2012): bugs hide behind faults that end a run early.
 */

import { RandomStream } from "../support/random-stream.js";

/** The number of each kind of scheduled fault. Most of them last a while. */
export const FAULT_KINDS = [
  "crashes",
  "pauses",
  "diskLosses",
  "gone",
  "leaves",
  "newIssuers",
  "slowNodes",
  "partitions",
  "oneWayCuts",
  "partialCuts",
  "grayLinks",
  "fullDisks",
  "brokenDisks",
  "bitFlips",
  "appends",
  "rotations",
  "truncations",
  "rewrites",
  "zoneOutages",
  "gatewayCrashes",
  "linkCuts",
  "restrictedOutages",
  "clones",
] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

/** Critical moments for a crash, which random timing would almost never hit. */
export const FAILPOINTS = ["afterAcknowledge", "beforeSync", "midRepair", "afterFinish"] as const;
export type Failpoint = (typeof FAILPOINTS)[number];

/** Continuous faults during the fault phase, counted by the messages, writes and nodes that they affect. */
export const NUISANCES = [
  "loss",
  "duplication",
  "reordering",
  "slowTailMs",
  "tornWrites",
  "fsyncMs",
  "skewMs",
  "lateNodes",
  "otherVersions",
  "lateTypes",
] as const;
export type Nuisance = (typeof NUISANCES)[number];

export const FIREWALLS = [
  "only-gossip",
  "one-direction",
  "closed-port",
  "no-inbound",
  "no-outbound",
  "random",
] as const;
export type Firewall = (typeof FIREWALLS)[number];

export type SimOptions = { readonly [kind in FaultKind | Failpoint | Nuisance]: number } & {
  readonly nodes: number;
  /** Nodes are dealt to this many zones. 0 leaves them without a zone. */
  readonly zones: number;
  /** One-way delay between zones. */
  readonly zoneDelayMs: number;
  readonly files: number;
  readonly maxFileLeaves: number;
  /** Consecutive spans are scanned as runs, which stop after half a second. */
  readonly hasRuns: boolean;
  readonly jobs: number;
  /** If not 0, clients run this many snapshots over private files instead of the jobs. See `search-simulation.ts`. */
  readonly searches: number;
  /** The restricted members in those searches, in addition to `nodes`. They hold about half of the files. */
  readonly restrictedNodes: number;
  /** The ports that are blocked in the last phase of those searches. */
  readonly firewall: Firewall | "none";
  /** Whether the firewall rejects connections to gRPC ports, instead of dropping them. */
  readonly rejects: boolean;
  /** Jobs that a client cancels. */
  readonly cancels: number;
  /** Some files are private to one node. */
  readonly hasPrivateFiles: boolean;
  /** Larger partials are merged by hash bucket. 0 uses the protocol's limits. */
  readonly inlineBytes: number;
  /** Retention of finished jobs. 0 uses the protocol's default of one day. */
  readonly retentionMs: number;
  /** Faults begin after `calmMs` and end at `faultsEndMs`. */
  readonly calmMs: number;
  readonly faultsEndMs: number;
  /** Individual faults to omit, such as `crashes#1`, which shrinking found to be irrelevant. */
  readonly without: readonly string[];
};

/** Each version must keep one node even if a node fails permanently. */
const NODES_PER_VERSION = 2;

/** Mostly five: a seed with seven takes 1.6 times as long. */
const USUAL_NODES = [5, 5, 5, 5, 5, 6, 7];

export function optionsOf(seed: number): SimOptions {
  const stream = (concern: string): RandomStream => new RandomStream(seed, `options ${concern}`);
  const sometimes = (kind: string, value: (random: RandomStream) => number): number => {
    const random = stream(kind);
    return random.chance(0.5) ? value(random) : 0;
  };
  const upTo = (kind: string, max: number): number => sometimes(kind, (random) => random.integer(1, max));
  const random = stream("cluster");
  const nodes = random.integer(1, 10) === 1 ? random.integer(1, 4) : random.pick(USUAL_NODES);
  const gone = upTo("gone", 1);
  const otherVersions = nodes >= 2 * NODES_PER_VERSION && random.chance(0.2) ? NODES_PER_VERSION : 0;
  const changesInput = random.chance(0.3);
  const change = (kind: string): number => (changesInput ? upTo(kind, 2) : 0);
  const zones = sometimes("zones", (drawn) => drawn.pick([2, 2, 3]));
  return {
    nodes,
    zones,
    zoneDelayMs: stream("zoneDelayMs").pick([0, 50, 150]),
    zoneOutages: zones > 0 ? upTo("zoneOutages", 1) : 0,
    files: random.integer(gone > 0 ? 2 : 1, 4),
    maxFileLeaves: random.pick([1, 4, 20, 40]),
    hasRuns: stream("runs").chance(0.5),
    jobs: random.integer(1, 3),
    searches: 0,
    restrictedNodes: 0,
    firewall: stream("firewall").pick(FIREWALLS),
    rejects: stream("rejects").chance(0.3),
    cancels: random.chance(0.1) ? 1 : 0,
    hasPrivateFiles: otherVersions === 0 && (gone > 0 || random.chance(0.5)),
    inlineBytes: sometimes("inlineBytes", (drawn) => drawn.pick([1, 1, 170])),
    retentionMs: random.chance(0.05) ? 8000 : 0,
    calmMs: random.pick([100, 1000, 2000]),
    faultsEndMs: random.between(3000, 8500),
    without: [],
    loss: sometimes("loss", (drawn) => drawn.between(0.01, 0.2)),
    duplication: sometimes("duplication", (drawn) => drawn.between(0.01, 0.1)),
    reordering: sometimes("reordering", (drawn) => drawn.between(0.01, 0.1)),
    slowTailMs: sometimes("slowTailMs", (drawn) => drawn.between(5, 300)),
    crashes: upTo("crashes", 4),
    pauses: upTo("pauses", 3),
    diskLosses: upTo("diskLosses", 1),
    gone,
    leaves: upTo("leaves", 2),
    newIssuers: upTo("newIssuers", 2),
    slowNodes: upTo("slowNodes", 2),
    partitions: upTo("partitions", 3),
    oneWayCuts: upTo("oneWayCuts", 2),
    partialCuts: upTo("partialCuts", 2),
    grayLinks: upTo("grayLinks", 1),
    gatewayCrashes: upTo("gatewayCrashes", 2),
    linkCuts: upTo("linkCuts", 2),
    restrictedOutages: upTo("restrictedOutages", 3),
    clones: upTo("clones", 1),
    fullDisks: upTo("fullDisks", 2),
    brokenDisks: upTo("brokenDisks", 2),
    bitFlips: upTo("bitFlips", 3),
    appends: change("appends"),
    rotations: change("rotations"),
    truncations: change("truncations"),
    rewrites: change("rewrites"),
    afterAcknowledge: upTo("afterAcknowledge", 1),
    beforeSync: upTo("beforeSync", 2),
    midRepair: upTo("midRepair", 2),
    afterFinish: upTo("afterFinish", 1),
    tornWrites: sometimes("tornWrites", () => 0.5),
    fsyncMs: sometimes("fsyncMs", (drawn) => drawn.between(5, 800)),
    skewMs: sometimes("skewMs", () => 86_400_000),
    lateNodes: nodes > 1 ? upTo("lateNodes", Math.min(2, nodes - 1)) : 0,
    otherVersions,
    lateTypes: sometimes("lateTypes", () => 1),
  };
}

export const NO_ZONES = { zones: 0, zoneOutages: 0 } as const;

/** Options without any faults. */
export const CALM: Partial<SimOptions> = {
  ...Object.fromEntries([...FAULT_KINDS, ...FAILPOINTS, ...NUISANCES].map((kind) => [kind, 0])),
  cancels: 0,
  retentionMs: 0,
};

/** Whether these options have no faults. */
export const isCalm = (options: SimOptions): boolean =>
  [...FAULT_KINDS, ...FAILPOINTS, ...NUISANCES].every((kind) => options[kind] === 0) && options.cancels === 0;
