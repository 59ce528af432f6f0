import { msOf } from "../../base/time-units.js";
import type { ResultTable } from "../../job/result.js";
import type { RecordTable } from "../run-query.js";
import { type LogSpan, whereClause } from "./buckets.js";

/** The records that a scan reads, and the fields that name their machine. */
export interface RecordScope {
  /** A SQL condition that limits the records. */
  readonly where?: string | undefined;
  /** What the scan reads. The default is `logs`. */
  readonly table?: RecordTable | undefined;
  readonly hasNodes: boolean;
  /** SQL for the machine that wrote a record, if the log names it. */
  readonly host?: string | undefined;
}

export interface SilenceScope extends LogSpan, RecordScope {
  /** Returns the machine that a local path belongs to, if the path identifies one. */
  readonly machineOf?: ((path: string) => string | undefined) | undefined;
}

/** With more files and hosts than this, silence is not checked. */
export const MAX_PARTS = 50_000;

/** The records of one host in one file. `records` counts those with a time. */
export interface Part extends LogSpan {
  readonly file: string;
  readonly node: string | null;
  readonly host: string | null;
  readonly records: number;
  /** The offset of the last record. */
  readonly bytes: number;
}

/** Returns the query for {@link partsOf}. */
export function originsQuery({ hasNodes, host, table = "logs", where }: RecordScope): string {
  const keys = ["_file", hasNodes ? "_node" : "''", host === undefined ? "''" : `CAST(${host} AS text)`];
  return `SELECT ${keys.join(", ")}, count(_time), min(_time), max(_time), max(_offset)
    FROM ${table} ${whereClause(where)} GROUP BY 1, 2, 3 LIMIT ${MAX_PARTS + 1}`;
}

export const partsOf = ({ rows }: ResultTable): readonly Part[] =>
  rows.map(([file, node, host, records, first, last, offset]) => {
    const origin = { file: String(file), node: node ? String(node) : null, host: host ? String(host) : null };
    return { ...origin, records: Number(records), firstMs: msOf(first), lastMs: msOf(last), bytes: Number(offset) };
  });

/** Returns a sentence if there are too many parts for the check. */
export const silenceLimitSentences = (parts: readonly Part[]): readonly string[] =>
  parts.length > MAX_PARTS
    ? [
        `Machines and logs were not checked for silence, because there are over ${MAX_PARTS.toLocaleString("en-US")} files and hosts. Select fewer inputs or a shorter period.`,
      ]
    : [];
