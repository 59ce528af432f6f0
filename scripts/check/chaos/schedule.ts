/** Derives a schedule from a seed: which queries go to which nodes, and when each fault starts and ends. */

import { SeededRandom } from "../../../src/base/seeded-random.js";
import type { DrawnFault, FaultKind } from "./fault.js";
import { FAULT_KINDS } from "./faults.js";
import type { Capability } from "./host.js";
import { drawQuery, type Query, type SourceName } from "./queries.js";
import { drawSearch, type Search, searchArguments } from "./searches.js";

/** A fault starts at a fixed time, when a query is acknowledged, or when a query has made progress. */
export type Trigger =
  | { readonly kind: "time"; readonly atMs: number }
  | { readonly kind: "acknowledged" | "progress"; readonly queryIndex: number };

export interface PlannedQuery {
  readonly number: number;
  readonly atMs: number;
  /** Index of the node that receives the query. */
  readonly via: number;
  readonly query: Query;
  readonly allowIncomplete: boolean;
  readonly durability: number | undefined;
  /** Delay between the acknowledgment and the cancellation. */
  readonly cancelAfterMs: number | undefined;
}

interface PlannedSearch extends Pick<PlannedQuery, "atMs" | "via"> {
  readonly search: Search;
}

export interface PlannedFault {
  readonly trigger: Trigger;
  readonly durationMs: number;
  readonly fault: DrawnFault;
}

export interface Schedule {
  readonly seed: number;
  readonly durationMs: number;
  readonly queries: readonly PlannedQuery[];
  readonly searches: readonly PlannedSearch[];
  readonly faults: readonly PlannedFault[];
}

export interface ScheduleLimits {
  readonly nodes: number;
  readonly capabilities: ReadonlySet<Capability>;
  /** If set, restricts the kinds of fault. */
  readonly only: readonly string[] | undefined;
}

const DURATION_MS = [4_000, 7_000] as const;
const QUERIES = [4, 7] as const;
const SEARCHES = [3, 5] as const;
const FAULTS = [2, 5] as const;
/** Each kind of fault is disabled in this many out of ten schedules. */
const ABSENT_OF_TEN = 3;
const SOURCES: readonly SourceName[] = ["web", "web", "web", "app", "app", "live"];
const FAULT_DURATION_MS = [300, 4_000] as const;

export function drawSchedule(seed: number, { nodes, capabilities, only }: ScheduleLimits): Schedule {
  // Separate random streams keep the queries the same when the kinds of fault change.
  const queryRandom = new SeededRandom(seed);
  const faultRandom = new SeededRandom(seed + 2 ** 32);
  const durationMs = queryRandom.between(...DURATION_MS);
  const queries = Array.from({ length: queryRandom.between(...QUERIES) }, (_, number) =>
    drawPlannedQuery(queryRandom, number, nodes, durationMs),
  );
  const searches = Array.from({ length: queryRandom.between(...SEARCHES) }, () => ({
    atMs: queryRandom.below(durationMs),
    via: queryRandom.below(nodes),
    search: drawSearch(queryRandom),
  }));
  const kinds = FAULT_KINDS.filter(
    ({ kind, needs }) =>
      needs.every((capability) => capabilities.has(capability)) && (only === undefined || only.includes(kind)),
  );
  const present = kinds.filter(() => faultRandom.below(10) >= ABSENT_OF_TEN);
  const faults = drawFaults(faultRandom, present.length === 0 ? kinds : present, queries.length, nodes, durationMs);
  return { seed, durationMs, queries, searches, faults };
}

function drawPlannedQuery(random: SeededRandom, number: number, nodes: number, durationMs: number): PlannedQuery {
  const source = SOURCES[random.below(SOURCES.length)] ?? "web";
  return {
    number,
    atMs: random.below(Math.round(durationMs * 0.7)),
    via: random.below(nodes),
    query: drawQuery(random, source),
    allowIncomplete: random.chance(0.5),
    durability: random.chance(0.3) ? random.between(2, 3) : undefined,
    cancelAfterMs: random.chance(0.05) ? random.below(500) : undefined,
  };
}

function drawFaults(
  random: SeededRandom,
  kinds: readonly FaultKind[],
  queries: number,
  nodes: number,
  durationMs: number,
): readonly PlannedFault[] {
  const faults: PlannedFault[] = [];
  const taken = new Set<string>();
  const count = random.between(...FAULTS);
  for (let draw = 0; draw < count; draw += 1) {
    const kind = kinds[random.below(kinds.length)];
    const trigger = drawTrigger(random, queries, durationMs);
    const faultDurationMs = random.between(...FAULT_DURATION_MS);
    const fault = kind?.draw(random, nodes);
    if (kind === undefined || fault === undefined || (kind.isExclusive && taken.has(kind.kind))) continue;
    taken.add(kind.kind);
    faults.push({ trigger, durationMs: faultDurationMs, fault });
  }
  return faults;
}

function drawTrigger(random: SeededRandom, queries: number, durationMs: number): Trigger {
  const atMs = random.below(Math.round(durationMs * 0.8));
  const queryIndex = random.below(queries);
  const choice = random.below(4);
  if (choice === 0) return { kind: "acknowledged", queryIndex };
  if (choice === 1) return { kind: "progress", queryIndex };
  return { kind: "time", atMs };
}

/** Formats a schedule for display. */
export function describeSchedule({ seed, durationMs, queries, searches, faults }: Schedule): string {
  const queryLines = queries.map(({ number, atMs, via, query, allowIncomplete, durability, cancelAfterMs }) => {
    const flags = [
      ...(allowIncomplete ? ["incomplete allowed"] : []),
      ...(durability === undefined ? [] : [`durability ${durability}`]),
      ...(cancelAfterMs === undefined ? [] : [`canceled after ${cancelAfterMs} ms`]),
    ];
    return `  ${atMs} ms: query ${number} at node ${via}, ${query.source}: ${query.sql} ${flags.join(", ")}`;
  });
  const searchLines = searches.map(
    ({ atMs, via, search }) => `  ${atMs} ms: at node ${via}: ${searchArguments(search).join(" ")}`,
  );
  const faultLines = faults.map(({ trigger, durationMs: faultMs, fault }) => {
    const when = trigger.kind === "time" ? `${trigger.atMs} ms` : `query ${trigger.queryIndex} in ${trigger.kind}`;
    return `  ${when}: ${fault.kind}, ${fault.detail}, for ${faultMs} ms`;
  });
  return [`schedule ${seed}, ${durationMs} ms`, ...queryLines, ...searchLines, ...faultLines].join("\n");
}
