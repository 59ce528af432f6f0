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

/** Returns the query whose result {@link silenceCheck} starts from, for callers that add it to a scan of their own. */
export function originsQuery({ hasNodes, host, table = "logs", where }: RecordScope): string {
  const keys = ["_file", hasNodes ? "_node" : "''", host === undefined ? "''" : `CAST(${host} AS text)`];
  return `SELECT ${keys.join(", ")}, count(_time), min(_time), max(_time) FROM ${table} ${whereClause(where)}
    GROUP BY 1, 2, 3 LIMIT ${MAX_PARTS + 1}`;
}

/** Takes the result of {@link originsQuery}. Returns a sentence if it has too many rows for the check. */
export const silenceLimitSentences = ({ rows }: ResultTable): readonly string[] =>
  rows.length > MAX_PARTS
    ? [
        `Machines and logs were not checked for silence, because there are over ${MAX_PARTS.toLocaleString("en-US")} files and hosts. Select fewer inputs or a shorter period.`,
      ]
    : [];
