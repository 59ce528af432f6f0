/** Finds the machines and logs that stopped logging while others continued. */

import { dirname } from "node:path";
import { groupBy } from "../../base/group-by.js";
import { unrotatedPath } from "../../base/rotated-names.js";
import { sqlString } from "../../base/sql-text.js";
import { MINUTE_MS } from "../../base/time-units.js";
import type { ResultTable } from "../../job/result.js";
import type { Spread } from "../series/baseline.js";
import { type Buckets, bucketsOf, type LogSpan, perMinute, whereClause, widened } from "../series/buckets.js";
import { MAX_PARTS, type Part, type SilenceScope } from "../series/origins-query.js";
import { fraction, sum } from "../series/statistics.js";
import { countsOf, rowsByBucket } from "../series/timeline.js";
import { findAnomalies } from "./detector.js";

export interface SilentOrigin {
  /** A `file` includes its rotated files, and is named as it was before rotation. */
  readonly field: "node" | "host" | "directory" | "file";
  readonly value: string;
  /** Set if the directory or file has all logs of a machine. */
  readonly machine: string | undefined;
  /** The time of its last record. */
  readonly lastMs: number;
  /** Its fraction of all records while it was logging. */
  readonly share: number;
  /** Records per minute. */
  readonly expected: Spread;
  /** Where its last record is. */
  readonly lastFile: Pick<Part, "file" | "node">;
  /** Selects its records. */
  readonly condition: string;
  readonly histogram: Pick<Buckets, "startMs" | "stepMs"> & { readonly matches: readonly number[] };
}

interface Origin extends LogSpan, Pick<SilentOrigin, "field" | "value" | "machine"> {
  readonly parts: readonly Part[];
  readonly records: number;
}

/** Buffered writers and copies of files can lag by this much. */
export const MIN_SILENCE_MS = 2 * MINUTE_MS;
/** Buckets are widened until they usually have this many records, so that an empty one is significant. */
const MIN_RECORDS = 20;
/** An origin that starts within this time of another's end has replaced it, as a new pod does. */
export const HANDOVER_MS = 5 * MINUTE_MS;
const MAX_SUSPECTS = 12;

/** The query for the past of the origins that ended early, and the function that reads its result. */
export interface SilenceCheck {
  readonly sql: string;
  /** Returns the origins that are silent at the end of the logs, machines first. */
  silentIn(table: ResultTable): readonly SilentOrigin[];
}

/** Returns undefined if no origin ended early. */
export function silenceCheck(origins: readonly Part[], scope: SilenceScope): SilenceCheck | undefined {
  const parts = origins.length > MAX_PARTS ? [] : origins.filter(({ records }) => records > 0);
  const suspects = suspectsOf(parts, scope).slice(0, MAX_SUSPECTS);
  if (suspects.length === 0) return undefined;
  const buckets = bucketsOf(scope);
  const { startMs, stepMs } = buckets;
  const aggregates = suspects.map((origin) => `count_if(${conditionOf(origin, scope)})`).join(", ");
  const silentIn = (table: ResultTable): readonly SilentOrigin[] => {
    const rows = rowsByBucket(table.rows, buckets);
    const reported = new Set<Part>();
    return suspects.flatMap((origin, index) => {
      if (origin.parts.every((part) => reported.has(part))) return [];
      const matches = countsOf(rows, index + 2);
      const expected = expectedRate(origin, matches, buckets);
      if (expected === undefined) return [];
      for (const part of origin.parts) reported.add(part);
      const { field, value, machine, lastMs } = origin;
      const active = [matches.findIndex(Boolean), matches.findLastIndex(Boolean) + 1] as const;
      const share = fraction(sum(matches), sum(countsOf(rows, 1).slice(...active)));
      const [condition, histogram] = [conditionOf(origin, scope), { startMs, stepMs, matches }];
      const lastFile = origin.parts.reduce((last, part) => (part.lastMs > last.lastMs ? part : last));
      return { field, value, machine, lastMs, lastFile, share, expected, condition, histogram };
    });
  };
  const where = whereClause(scope.where, buckets.condition);
  return {
    sql: `SELECT ${buckets.sql}, count(*), ${aggregates} FROM ${scope.table ?? "logs"} ${where} GROUP BY 1`,
    silentIn,
  };
}

/** Returns the origins of each kind, broadest first. */
function originsByKind(parts: readonly Part[], { machineOf }: SilenceScope): readonly (readonly Origin[])[] {
  const machines = originsOf(parts, "directory", ({ node, file }) => (node === null && machineOf?.(file)) || null);
  return [
    originsOf(parts, "node", ({ node }) => node),
    machines.map((machine) => ({ ...machine, machine: machine.value, ...placeOf(machine.parts, machineOf) })),
    originsOf(parts, "host", ({ host }) => host),
    originsOf(parts, "directory", ({ node, file }) => (node === null ? dirname(file) : null)),
    originsOf(parts, "file", ({ node, file }) =>
      node === null ? unrotatedPath(file) : `${unrotatedPath(file)} on ${node}`,
    ),
  ];
}

/** Names a machine by the deepest directory that has all of its files, or by its file if it shares that directory. */
function placeOf(parts: readonly Part[], machineOf: SilenceScope["machineOf"]): Pick<Origin, "field" | "value"> {
  const file = parts[0]?.file ?? "";
  let directory = dirname(file);
  if (machineOf?.(`${directory}/`) !== machineOf?.(file)) return { field: "file", value: unrotatedPath(file) };
  const hasAll = (): boolean => parts.every((part) => part.file.startsWith(`${directory}/`));
  while (directory !== dirname(directory) && !hasAll()) directory = dirname(directory);
  return { field: "directory", value: directory };
}

/** Returns the origins that ended early and were not replaced. */
function suspectsOf(parts: readonly Part[], logs: SilenceScope): readonly Origin[] {
  return originsByKind(parts, logs).flatMap((origins) => {
    const starts = origins.map(({ firstMs }) => firstMs).filter((firstMs) => firstMs > logs.firstMs + HANDOVER_MS);
    return origins
      .filter(({ firstMs, lastMs, records }) => {
        const [activeMs, silentMs] = [lastMs - firstMs, logs.lastMs - lastMs];
        // An origin that has been silent for longer than it was active is history, not an incident.
        return silentMs >= MIN_SILENCE_MS && silentMs <= activeMs && (records * silentMs) / activeMs >= MIN_RECORDS;
      })
      .filter(({ lastMs }) => !starts.some((startMs) => Math.abs(startMs - lastMs) <= HANDOVER_MS))
      .sort((one, other) => other.records - one.records || (one.value < other.value ? -1 : 1));
  });
}

function originsOf(parts: readonly Part[], field: Origin["field"], nameOf: (part: Part) => string | null): Origin[] {
  const groups = groupBy(
    parts.filter((part) => nameOf(part) !== null),
    (part) => nameOf(part) ?? "",
  );
  return Array.from(groups, ([value, group]) => ({
    field,
    value,
    machine: undefined,
    parts: group,
    records: sum(group.map(({ records }) => records)),
    firstMs: group.reduce((first, part) => Math.min(first, part.firstMs), Number.POSITIVE_INFINITY),
    lastMs: group.reduce((last, part) => Math.max(last, part.lastMs), Number.NEGATIVE_INFINITY),
  }));
}

function conditionOf({ field, value, parts }: Origin, { host }: SilenceScope): string {
  if (field === "node") return `_node = ${sqlString(value)}`;
  if (field === "host") return `CAST(${host} AS text) = ${sqlString(value)}`;
  const node = parts[0]?.node ?? null;
  const files = `_file IN (${[...new Set(parts.map(({ file }) => sqlString(file)))].join(", ")})`;
  return node === null ? files : `${files} AND _node = ${sqlString(node)}`;
}

/** Returns the rate that the origin's own past predicts, or undefined if its past explains the silence. */
function expectedRate(origin: Origin, counts: readonly number[], { startMs, stepMs }: Buckets): Spread | undefined {
  const indexOf = (timeMs: number): number => Math.max(0, Math.floor((timeMs - startMs) / stepMs));
  const [first, silent] = [indexOf(origin.firstMs), indexOf(origin.lastMs) + 1];
  const width = Math.ceil((MIN_RECORDS * (origin.lastMs - origin.firstMs)) / origin.records / stepMs);
  // The last bucket of the logs is incomplete.
  const values = widened(counts.slice(first, -1), width, silent - first);
  const fromIndex = Math.floor((silent - first) / width);
  const series = { startMs: 0, stepMs: width * stepMs, values, kind: "count" } as const;
  const drop = findAnomalies(series, { fromIndex }).find(({ direction }) => direction === "down");
  return drop && perMinute(drop.expected, series.stepMs);
}
