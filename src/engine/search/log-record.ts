/** A record of a log, as `search` and `tail` return it. */

import { compare } from "../../base/compare.js";
import { type ContainerNames, NAME_COLUMNS, namesOfRow } from "../../job/containers.js";
import { type PodPath, parsePodPath } from "../../job/pods.js";
import type { Value } from "../../job/result.js";
import { isoTimestamp } from "../time/calendar.js";
import { compareFiles } from "./file-order.js";

/** Identifies a record and gives its place in the order of a search. */
export interface RecordPosition {
  /** Unix microseconds. Null if the record has no timestamp. */
  readonly time: bigint | null;
  /** Null for a local file or a shared source. */
  readonly node: string | null;
  readonly file: string;
  /** The offset of the first byte in the decompressed file. */
  readonly offset: number;
}

export interface LogRecord extends RecordPosition {
  /** The original text, including continuation lines, without the final line ending. */
  readonly raw: string;
  readonly level: string | null;
  /** The human-readable text, or else the whole record. */
  readonly message: string;
  /** False for a context record. */
  readonly match: boolean;
  /** The values of {@link valueColumns}, with timestamps in ISO 8601. Absent unless the search selected some. */
  readonly values?: readonly Value[];
  /** Set for a record of a Docker container whose name is known. */
  readonly container?: ContainerNames;
}

export const POSITION_COLUMNS = "_time, _node, _file, _offset";
/** The select list for {@link recordOf}, if the level and message are not needed. */
export const RAW_COLUMNS = `${POSITION_COLUMNS}, _raw`;
/** The select list for {@link recordOf}. */
export const RECORD_COLUMNS = `${RAW_COLUMNS}, _level, _message`;

const RECORD_COLUMN_COUNT = RECORD_COLUMNS.split(",").length;

/** Returns what follows {@link RECORD_COLUMNS} in the select list for `LogRecord.values`. `names` are quoted. */
export const valueColumns = (names: readonly string[]): string =>
  names.map((name) => `, ${name}, typeof(${name}) = 'TIMESTAMP'`).join("");

const valuesOf = (pairs: readonly Value[]): readonly Value[] =>
  pairs.flatMap((value, index) => {
    if (index % 2 === 1) return [];
    return [typeof value === "bigint" && pairs[index + 1] === true ? isoTimestamp(value) : value];
  });

const textOf = (value: Value | undefined): string | null => (value === null || value === undefined ? null : `${value}`);

const NAME_COUNT = Object.keys(NAME_COLUMNS).length;

/**
 * Converts a row of {@link RECORD_COLUMNS}, or of a prefix of them. The pairs of {@link valueColumns} may follow, and then the odd
 * number of columns in `NAMES_SQL`. The query must not set a time zone.
 */
export function recordOf(row: readonly Value[], match = true): LogRecord {
  const [time, node, file, offset, text, level, message] = row;
  const raw = textOf(text) ?? "";
  const end = (row.length - RECORD_COLUMN_COUNT) % 2 === 1 ? row.length - NAME_COUNT : row.length;
  const container = end < row.length ? namesOfRow(row.slice(end)) : undefined;
  return {
    time: typeof time === "bigint" ? time : null,
    node: textOf(node),
    file: textOf(file) ?? "",
    offset: Number(offset),
    raw,
    level: textOf(level),
    message: textOf(message) ?? raw,
    match,
    ...(end > RECORD_COLUMN_COUNT && { values: valuesOf(row.slice(RECORD_COLUMN_COUNT, end)) }),
    ...(container && { container }),
  };
}

/** Returns a key that is equal for the records of one file. */
export const fileKeyOf = ({ node, file }: Pick<RecordPosition, "node" | "file">): string => `${node ?? ""}\0${file}`;

/** Orders by time, node, file and offset. Records without a time come first. */
export function compareRecords(left: RecordPosition, right: RecordPosition): number {
  const byTime =
    left.time === null || right.time === null
      ? Number(left.time !== null) - Number(right.time !== null)
      : compare(left.time, right.time);
  return (
    byTime ||
    compare(left.node ?? "", right.node ?? "") ||
    compareFiles(left.file, right.file) ||
    left.offset - right.offset
  );
}

/** The form of a record in NDJSON and in the library. Only the records of pods and containers have their names. */
export interface RecordJson extends Omit<LogRecord, "time" | "values" | "container">, Partial<Omit<PodPath, "key">> {
  /** ISO 8601 in UTC. */
  readonly time: string | null;
}

export function recordJson({ time, level, message, raw, node, file, offset, match, container }: LogRecord): RecordJson {
  const json = { time: time === null ? null : isoTimestamp(time), level, message, raw, node, file, offset, match };
  if (container !== undefined)
    return { ...json, ...(container.project !== "" && { namespace: container.project }), container: container.name };
  const path = parsePodPath(file);
  return path === undefined ? json : { ...json, namespace: path.namespace, pod: path.pod, container: path.container };
}
