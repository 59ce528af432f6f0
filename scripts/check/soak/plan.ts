/** Scales the periods and sizes of a soak to its length, and draws its faults. */

import { MINUTE_MS } from "../../../src/base/time-units.js";
import { RandomStream } from "../../../test/support/random-stream.js";
import { NODE_NAMES } from "../chaos/arena.js";
import { SOURCES, type Source } from "./model.js";

/** After its upgrade, this node has no fault, so that its resource usage can be compared over time. */
export const STEADY_NODE = NODE_NAMES[0];

/** The size of the cluster and of its load, which must fit the machine. */
export interface Scale {
  /** The number of full nodes. */
  readonly nodes: number;
  /** Per full node, without nginx's and the noise. */
  readonly linesPerSecond: number;
  readonly searchesPerMinute: number;
  /** Multiplies the windows of rules, and the intervals of rules, incidents, jobs, dashboard refreshes and `doctor`. */
  readonly spacing: number;
}

/** At this rate, 90 minutes have over 3,000 searches outside bucket outages. */
export const DEFAULT_SCALE: Scale = { nodes: NODE_NAMES.length, linesPerSecond: 80, searchesPerMinute: 41, spacing: 1 };

/** A blocked port is between two nodes, neither of which is {@link STEADY_NODE}. */
export const MIN_NODES = 3;

/** One zone is ahead of UTC by a fraction of an hour, and the other is behind it and has daylight saving time. */
export const ZONES = ["Asia/Kolkata", "America/New_York"] as const;

/** Returns the zone of the machine on which the node with this index runs. */
export const zoneOf = (index: number): string => (index % 2 === 0 ? ZONES[0] : ZONES[1]);

/** A shorter run has too few searches, and its nodes are still warming up. Only its correctness is judged. */
export const FULL_RUN_MINUTES = 90;

export interface Load {
  /** Per node, without nginx's and the noise. */
  readonly linesPerSecond: number;
  readonly writeEveryMs: number;
  /** Only one in this many turns of each task runs. */
  readonly thinning: Readonly<Record<"query" | "webRequest", number>>;
  /** What half of the rules read. */
  readonly ruleSources: readonly Source[];
}

const fullLoadOf = ({ linesPerSecond }: Scale): Load => ({
  linesPerSecond,
  writeEveryMs: 20,
  thinning: { query: 1, webRequest: 1 },
  ruleSources: SOURCES,
});

const lightLoadOf = ({ linesPerSecond }: Scale): Load => ({
  linesPerSecond: linesPerSecond / 2,
  writeEveryMs: 700,
  thinning: { query: 3, webRequest: 3 },
  ruleSources: ["web"],
});

const FAULT_KINDS = ["kill", "freeze", "bucket"] as const;

export interface PlannedFault {
  readonly kind: (typeof FAULT_KINDS)[number];
  /** A node's name, or `bucket`. */
  readonly target: string;
  /** From the end of the upgrade. */
  readonly afterMs: number;
  readonly durationMs: number;
}

/** Drops the packets from `source` to one port of `target`. */
export interface PlannedBlock extends Omit<PlannedFault, "kind"> {
  readonly kind: "block";
  readonly source: string;
  readonly port: "grpc" | "listen";
}

/** A surge of searches, or a node that is short of CPU. Its duration includes the measurement of the capacity, and the recovery. */
export interface PlannedOverload extends Pick<PlannedFault, "afterMs" | "durationMs"> {
  readonly kind: "overload";
  /** The node to starve. Without one, this is a surge. */
  readonly starved?: string;
}

/** The parts of an overload, as shares of its duration. The rest is for the last answers. In a full run, the peak lasts a minute. */
export const OVERLOAD_SHARES = { capacity: 1 / 6, peak: 1 / 2, recovery: 1 / 4 };

export type Disturbance = PlannedFault | PlannedBlock | PlannedOverload;

export interface Plan {
  readonly seed: number;
  /** The names of the full nodes. */
  readonly nodes: readonly string[];
  readonly fullLoad: Load;
  /** Applies while any node runs the previous release. */
  readonly lightLoad: Load;
  /** The length of the full load without the overloads. */
  readonly minutes: number;
  /** The length of the full load with the overloads. */
  readonly durationMs: number;
  readonly retentionMs: number;
  readonly cacheBytes: number;
  readonly rotateEveryMs: number;
  readonly searchEveryMs: number;
  /** See {@link Scale}. */
  readonly spacing: number;
  readonly faults: readonly Disturbance[];
}

/** Of every six slots, the first ends with a blocked gRPC port, and the second with a blocked peer-to-peer port. */
function blocksOf(seed: number, targets: readonly string[], slots: number, slotMs: number): readonly PlannedBlock[] {
  const random = new RandomStream(seed, "blocks");
  return Array.from({ length: slots }).flatMap((_, slot): readonly PlannedBlock[] => {
    const port = (["grpc", "listen"] as const)[slot % 6];
    if (port === undefined) return [];
    const source = random.pick(targets);
    const target = random.pick(targets.filter((name) => name !== source));
    return [{ kind: "block", source, target, port, afterMs: (slot + 0.68) * slotMs, durationMs: 0.3 * slotMs }];
  });
}

/** Puts the overloads between the slots, and postpones the later faults, so that no fault is dropped or shortened. */
function withOverloads(
  faults: readonly Disturbance[],
  starved: string,
  slots: number,
  slotMs: number,
): readonly Disturbance[] {
  const kinds = slots < 10 ? [{}, { starved }] : [{}, { starved }, {}];
  const durationMs = (2 * slotMs) / 3;
  const startsMs = kinds.map((_, index) => Math.floor(((index + 1) * slots) / (kinds.length + 1)) * slotMs);
  const overloads = startsMs.map(
    (startMs, index): PlannedOverload => ({
      kind: "overload",
      ...kinds[index],
      afterMs: startMs + index * durationMs,
      durationMs,
    }),
  );
  const postponed = faults.map((fault) => {
    const earlier = startsMs.filter((startMs) => startMs <= fault.afterMs).length;
    return { ...fault, afterMs: fault.afterMs + earlier * durationMs };
  });
  return [...overloads, ...postponed].sort((left, right) => left.afterMs - right.afterMs);
}

/** From three minutes on, a plan has every kind of fault. */
export function planOf(minutes: number, seed: number, scale = DEFAULT_SCALE): Plan {
  const nodes = NODE_NAMES.slice(0, scale.nodes);
  const targets = nodes.filter((name) => name !== STEADY_NODE);
  const durationMs = minutes * MINUTE_MS;
  const random = new RandomStream(seed, "faults");
  const everyMs = Math.min(3 * MINUTE_MS, Math.max(MINUTE_MS, durationMs / 10));
  const faults: PlannedFault[] = [];
  let unused: readonly PlannedFault["kind"][] = [];
  for (let slotMs = 0; slotMs + everyMs <= durationMs; slotMs += everyMs) {
    if (unused.length === 0) unused = FAULT_KINDS;
    const kind = random.pick(unused);
    unused = unused.filter((other) => other !== kind);
    faults.push({
      kind,
      target: kind === "bucket" ? kind : random.pick(targets),
      afterMs: slotMs + random.integer(everyMs / 10, everyMs / 3),
      durationMs: random.integer(5_000, everyMs / 3),
    });
  }
  const blocks = blocksOf(seed, targets, faults.length, everyMs);
  const starved = new RandomStream(seed, "overloads").pick(targets);
  const all = withOverloads([...faults, ...blocks], starved, faults.length, everyMs);
  return {
    seed,
    nodes,
    fullLoad: fullLoadOf(scale),
    lightLoad: lightLoadOf(scale),
    minutes,
    durationMs: all.reduce((sum, one) => sum + (one.kind === "overload" ? one.durationMs : 0), durationMs),
    retentionMs: Math.max(150_000, durationMs / 4),
    // A node accepts no smaller cache.
    cacheBytes: 64 * 2 ** 20,
    rotateEveryMs: 36_000,
    searchEveryMs: MINUTE_MS / scale.searchesPerMinute,
    spacing: scale.spacing,
    faults: all,
  };
}
