/** Scales the periods and sizes of a soak to its length, and draws its faults. */

import { MINUTE_MS } from "../../../src/base/time-units.js";
import { RandomStream } from "../../../test/support/random-stream.js";
import { NODE_NAMES } from "../chaos/arena.js";
import { SOURCES, type Source } from "./model.js";

/** After its upgrade, this node has no fault, so that its resource usage can be compared over time. */
export const STEADY_NODE = NODE_NAMES[0];

/** 90 minutes then have over 3,000 searches outside bucket outages. */
export const SEARCHES_PER_MINUTE = 41;

export interface Load {
  /** Per node, without nginx's and the noise. */
  readonly linesPerSecond: number;
  readonly writeEveryMs: number;
  /** Only one in this many turns of each task runs. */
  readonly thinning: Readonly<Record<"query" | "webRequest", number>>;
  /** What half of the rules read. */
  readonly ruleSources: readonly Source[];
}

export const FULL_LOAD: Load = {
  linesPerSecond: 80,
  writeEveryMs: 20,
  thinning: { query: 1, webRequest: 1 },
  ruleSources: SOURCES,
};

/** Applies while any node runs the previous release. */
export const LIGHT_LOAD: Load = {
  linesPerSecond: 40,
  writeEveryMs: 700,
  thinning: { query: 3, webRequest: 3 },
  ruleSources: ["web"],
};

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

export interface Plan {
  readonly seed: number;
  /** Without the upgrade and the rollback. */
  readonly durationMs: number;
  readonly retentionMs: number;
  readonly cacheBytes: number;
  readonly rotateEveryMs: number;
  readonly searchEveryMs: number;
  readonly faults: readonly (PlannedFault | PlannedBlock)[];
}

/** Of every six slots, the first ends with a blocked gRPC port, and the second with a blocked peer-to-peer port. */
function blocksOf(seed: number, slots: number, slotMs: number): readonly PlannedBlock[] {
  const random = new RandomStream(seed, "blocks");
  return Array.from({ length: slots }).flatMap((_, slot): readonly PlannedBlock[] => {
    const port = (["grpc", "listen"] as const)[slot % 6];
    if (port === undefined) return [];
    const source = random.pick(NODE_NAMES.filter((name) => name !== STEADY_NODE));
    const target = random.pick(NODE_NAMES.filter((name) => name !== STEADY_NODE && name !== source));
    return [{ kind: "block", source, target, port, afterMs: (slot + 0.68) * slotMs, durationMs: 0.3 * slotMs }];
  });
}

/** From three minutes on, a plan has every kind of fault. */
export function planOf(minutes: number, seed: number, searchesPerMinute = SEARCHES_PER_MINUTE): Plan {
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
      target: kind === "bucket" ? kind : random.pick(NODE_NAMES.filter((name) => name !== STEADY_NODE)),
      afterMs: slotMs + random.integer(everyMs / 10, everyMs / 3),
      durationMs: random.integer(5_000, everyMs / 3),
    });
  }
  return {
    seed,
    durationMs,
    retentionMs: Math.max(150_000, durationMs / 4),
    // A node accepts no smaller cache.
    cacheBytes: 64 * 2 ** 20,
    rotateEveryMs: 36_000,
    searchEveryMs: MINUTE_MS / searchesPerMinute,
    faults: [...faults, ...blocksOf(seed, faults.length, everyMs)].sort((left, right) => left.afterMs - right.afterMs),
  };
}
