/** Converts job requests, statuses and tables to and from the wire format, for both servers and clients. */

import { definedOnly } from "../base/defined-only.js";
import type { JobId, NodeId } from "../base/ids.js";
import { isoTime } from "../base/iso-time.js";
import { decodeResult, encodeResult } from "../cluster/job/result-codec.js";
import { TEXT_CONTENTS } from "../engine/plan.js";
import {
  ColumnType,
  type ResultValue,
  type ScanCounters as WireCounters,
  type LookupTable as WireLookup,
  JobPriority as WirePriority,
  type NodeProgress as WireProgress,
  type JobRequest as WireRequest,
  type JobSelection as WireSelection,
  JobState as WireState,
  type JobStatus as WireStatus,
} from "../generated/logmr/v1/jobs.js";
import type { Note } from "../job/note.js";
import {
  codeDigest,
  DEFAULT_DEADLINE_MS,
  DEFAULT_MAX_RESULT_BYTES,
  type JobPriority,
  type JobRequest,
  type LookupTable,
  MAX_EXPECTED_HOLDERS,
} from "../job/request.js";
import { NO_COUNTERS, type ResultColumn, type ScanCounters, type Value } from "../job/result.js";
import type { JobSelection, JobState, JobStatus, NodeProgress } from "../job/status.js";
import { isJobPhase } from "../job/status.js";
import { loadNotes } from "../job/stored-notes.js";
import type { TimeBounds } from "../job/time-bounds.js";
import { extentFromWire, extentToWire } from "./wire-extent.js";

const MAX_SHOWN_NAME_CHARACTERS = 50;

export function requestToWire(request: JobRequest): WireRequest {
  return {
    sql: request.code === undefined ? request.sql : "",
    code: request.code && { ...request.code, rows: request.sql },
    format: request.format,
    sinceMs: request.sinceMs === undefined ? undefined : BigInt(request.sinceMs),
    untilMs: request.untilMs === undefined ? undefined : BigInt(request.untilMs),
    sinceOffsetMicros: request.sinceOffsetMicros,
    untilOffsetMicros: request.untilOffsetMicros,
    timeZone: request.timeZone,
    allowIncomplete: request.allowIncomplete,
    deadlineMs: BigInt(request.deadlineMs),
    maxResultBytes: BigInt(request.maxResultBytes),
    durability: request.durability,
    expectHolders: request.expectHolders,
    priority: PRIORITIES[request.priority ?? "normal"],
    lookups: (request.lookups ?? []).map(lookupToWire),
    also: [...(request.also ?? [])],
    title: request.title,
    continues: request.continues,
    accessLogsOnly: request.accessLogsOnly ?? false,
    ignoresIndexes: request.ignoresIndexes,
    returnsUtc: request.returnsUtc,
    rangeLacksZone: request.rangeLacksZone,
    countsNearMisses: request.countsNearMisses,
    repeats: request.repeats,
    dropsHolders: request.dropsHolders,
    endsWithCaller: request.endsWithCaller,
    series: request.series,
    inputs: [...(request.inputs ?? [])],
    seekSinceMs: request.seek?.sinceMs === undefined ? undefined : BigInt(Math.floor(request.seek.sinceMs)),
    seekBisects: request.seek?.bisects,
    seekNewestBytes: request.seek?.newestBytes === undefined ? undefined : BigInt(request.seek.newestBytes),
    ...extentToWire(request.extent),
  };
}

function lookupToWire({ name, table }: LookupTable): WireLookup {
  const { columns, rows } = decodeResult(Buffer.from(table));
  return {
    name,
    columns: columns.map((column) => ({ name: column.name, type: columnTypeToWire(column.type) })),
    contents: Object.fromEntries(
      columns.flatMap((column) => ("holds" in column ? [[column.name, String(column.holds)]] : [])),
    ),
    rows: Array.from(rows, (row) => ({
      values: row.map((value, index) => valueToWire(value, columns[index]?.type ?? "string")),
    })),
  };
}

function lookupFromWire({ name, columns, contents, rows }: WireLookup): LookupTable {
  const table = {
    columns: columns.map((column) => ({
      name: column.name,
      type: columnTypeFromWire(column.type),
      ...definedOnly({ holds: TEXT_CONTENTS.find((content) => content === contents[column.name]) }),
    })),
    rows: rows.map(({ values }) => values.map(valueFromWire)),
    counters: NO_COUNTERS,
  };
  return { name, table: Buffer.from(encodeResult(table)).toString() };
}

const PRIORITIES = {
  low: WirePriority.LOW,
  normal: WirePriority.NORMAL,
  high: WirePriority.HIGH,
} as const satisfies Record<JobPriority, WirePriority>;

/** Maps normal priority to undefined, so that omitting it produces an identical request. Throws a RangeError. */
function priorityFromWire(wire: WirePriority): JobPriority | undefined {
  if (wire === WirePriority.UNSPECIFIED || wire === WirePriority.NORMAL) return undefined;
  const names = Object.keys(PRIORITIES) as JobPriority[];
  const name = names.find((candidate) => PRIORITIES[candidate] === wire);
  if (name === undefined) throw new RangeError(`priority is ${wire}; use LOW, NORMAL or HIGH, or omit it`);
  return name;
}

/** Applies the defaults. Throws a RangeError that names the field if a number or the priority is out of range. */
export function requestFromWire(wire: WireRequest): JobRequest {
  const priority = priorityFromWire(wire.priority);
  return {
    sql: wire.sql,
    ...(wire.format === undefined ? {} : { format: wire.format }),
    ...(wire.sinceMs === undefined ? {} : { sinceMs: safeNumber("since_ms", wire.sinceMs) }),
    ...(wire.untilMs === undefined ? {} : { untilMs: safeNumber("until_ms", wire.untilMs) }),
    ...offsetsFromWire(wire),
    ...(wire.timeZone === undefined ? {} : { timeZone: wire.timeZone }),
    allowIncomplete: wire.allowIncomplete,
    deadlineMs: wire.deadlineMs === undefined ? DEFAULT_DEADLINE_MS : positive("deadline_ms", wire.deadlineMs),
    maxResultBytes:
      wire.maxResultBytes === undefined ? DEFAULT_MAX_RESULT_BYTES : positive("max_result_bytes", wire.maxResultBytes),
    ...(wire.durability === undefined ? {} : { durability: positive("durability", BigInt(wire.durability)) }),
    ...(wire.expectHolders === undefined ? {} : { expectHolders: holdersFromWire(wire.expectHolders) }),
    ...(priority === undefined ? {} : { priority }),
    ...(wire.lookups.length === 0 ? {} : { lookups: wire.lookups.map(lookupFromWire) }),
    ...(wire.also.length === 0 ? {} : { also: wire.also }),
    ...(wire.title === undefined ? {} : { title: wire.title }),
    ...(wire.continues === undefined ? {} : { continues: wire.continues as JobId }),
    ...(wire.series ? { series: wire.series as JobId } : {}),
    ...(wire.dropsHolders ? { dropsHolders: true } : {}),
    ...(wire.endsWithCaller ? { endsWithCaller: true } : {}),
    ...(wire.repeats ? { repeats: true } : {}),
    ...(wire.ignoresIndexes ? { ignoresIndexes: true } : {}),
    ...(wire.returnsUtc ? { returnsUtc: true } : {}),
    ...(wire.rangeLacksZone ? { rangeLacksZone: true } : {}),
    ...(wire.countsNearMisses ? { countsNearMisses: true } : {}),
    ...(wire.accessLogsOnly ? { accessLogsOnly: true } : {}),
    ...(wire.inputs.length === 0 ? {} : { inputs: wire.inputs }),
    ...seekFromWire(wire),
    ...extentFromWire(wire),
    ...codeFromWire(wire),
  };
}

/** The title always has the digest, so that listings show which code runs. */
function codeFromWire({ code: wire }: WireRequest): Partial<JobRequest> {
  if (wire === undefined) return {};
  const code = { name: wire.name, bundle: wire.bundle };
  return { sql: wire.rows, code, title: `run ${code.name.slice(0, MAX_SHOWN_NAME_CHARACTERS)} (${codeDigest(code)})` };
}

function offsetsFromWire({ sinceOffsetMicros: since = 0, untilOffsetMicros: until = 0 }: WireRequest): TimeBounds {
  if (since < 0 || since > 999) throw new RangeError(`since_offset_micros is ${since}; use 0 to 999`);
  if (until < -999 || until > 0) throw new RangeError(`until_offset_micros is ${until}; use -999 to 0`);
  return definedOnly({ sinceOffsetMicros: since || undefined, untilOffsetMicros: until || undefined });
}

function seekFromWire({ seekSinceMs, seekBisects, seekNewestBytes }: WireRequest): Pick<JobRequest, "seek"> {
  const seek = {
    ...(seekSinceMs !== undefined && { sinceMs: safeNumber("seek_since_ms", seekSinceMs) }),
    ...(seekSinceMs !== undefined && seekBisects === true && { bisects: true }),
    ...(seekNewestBytes !== undefined && { newestBytes: positive("seek_newest_bytes", seekNewestBytes) }),
  };
  return Object.keys(seek).length === 0 ? {} : { seek };
}

function safeNumber(field: string, value: bigint): number {
  const number = Number(value);
  if (!Number.isSafeInteger(number)) throw new RangeError(`${field} is ${value}, which exceeds 2^53`);
  return number;
}

function positive(field: string, value: bigint): number {
  const number = safeNumber(field, value);
  if (number <= 0) throw new RangeError(`${field} is ${value}; use a positive number, or omit it`);
  return number;
}

function holdersFromWire(wire: number): number {
  const holders = positive("expect_holders", BigInt(wire));
  if (holders > MAX_EXPECTED_HOLDERS) {
    throw new RangeError(`expect_holders is ${holders}; the maximum is ${MAX_EXPECTED_HOLDERS}`);
  }
  return holders;
}

const STATES = {
  RUNNING: WireState.RUNNING,
  FAILED: WireState.FAILED,
  CANCELLED: WireState.CANCELLED,
  INCOMPLETE: WireState.INCOMPLETE,
  COMPLETED: WireState.COMPLETED,
} as const satisfies Record<JobState, WireState>;

function stateFromWire(wire: WireState): JobState {
  const names = Object.keys(STATES) as JobState[];
  return names.find((name) => STATES[name] === wire) ?? "RUNNING";
}

export function statusToWire(status: JobStatus): WireStatus {
  return {
    id: status.id,
    state: STATES[status.state],
    sql: status.sql,
    selection: status.selection && selectionToWire(status.selection),
    submittedMs: timeToWire(status.submitted),
    endedMs: timeToWire(status.ended),
    format: status.format ?? "",
    coverage: status.coverage,
    missingSizeUnknown: status.isMissingSizeUnknown ?? false,
    bytesDone: BigInt(Math.round(status.bytesDone)),
    bytesTotal: BigInt(status.bytesTotal),
    bytesRuledOut: BigInt(status.bytesRuledOut ?? 0),
    bytesSkipped: BigInt(status.bytesSkipped ?? 0),
    chunksDone: BigInt(status.chunksDone),
    chunksTotal: BigInt(status.chunksTotal),
    nodes: [...status.nodes],
    copies: status.copies,
    missing: [...status.missing],
    unparsed: BigInt(status.unparsed),
    unfitting: [...status.unfitting],
    notes: [...status.notes],
    typedNotes: status.typedNotes.map((note) => ({ ...note, files: [...note.files], gaps: [...(note.gaps ?? [])] })),
    manifestDigest: status.manifestDigest,
    root: status.root ?? "",
    error: status.error ?? "",
    holders: status.holders,
    holdersTotal: status.holdersTotal,
    absentHolders: [...status.absentHolders],
    hasUnreadableInput: status.hasUnreadableInput === true,
    hasSeveralAccessLogs: status.hasSeveralAccessLogs,
    countsNearMisses: status.countsNearMisses,
    phase: status.phase,
    slowestNode: status.slowestNode,
    nodeProgress: status.nodeProgress.map(progressToWire),
    submitter: status.submitter ?? "",
    sources: [...status.sources],
    title: status.title ?? "",
    continues: status.continues ?? "",
  };
}

const selectionToWire = ({ inputs = [], sinceMs, untilMs, timeZone }: JobSelection): WireSelection => ({
  inputs: [...inputs],
  sinceMs: sinceMs === undefined ? undefined : BigInt(sinceMs),
  untilMs: untilMs === undefined ? undefined : BigInt(untilMs),
  timeZone,
});

const selectionFromWire = ({ inputs, sinceMs, untilMs, timeZone }: WireSelection): JobSelection =>
  definedOnly({
    inputs: inputs.length === 0 ? undefined : inputs,
    sinceMs: sinceMs === undefined ? undefined : Number(sinceMs),
    untilMs: untilMs === undefined ? undefined : Number(untilMs),
    timeZone,
  });

const timeToWire = (iso: string | null): bigint | undefined => (iso === null ? undefined : BigInt(Date.parse(iso)));

const timeFromWire = (ms: bigint | undefined): string | null => (ms === undefined ? null : isoTime(Number(ms)));

const progressToWire = ({ node, bytesDone, bytesTotal }: NodeProgress): WireProgress => ({
  node,
  bytesDone: BigInt(Math.round(bytesDone)),
  bytesTotal: BigInt(bytesTotal),
});

export function statusFromWire(wire: WireStatus): JobStatus {
  return {
    id: wire.id as JobId,
    state: stateFromWire(wire.state),
    sql: wire.sql,
    ...(wire.selection && { selection: selectionFromWire(wire.selection) }),
    title: wire.title === "" ? null : wire.title,
    continues: wire.continues === "" ? null : (wire.continues as JobId),
    submitted: timeFromWire(wire.submittedMs),
    ended: timeFromWire(wire.endedMs),
    format: wire.format === "" ? null : wire.format,
    coverage: wire.coverage,
    ...(wire.missingSizeUnknown && { isMissingSizeUnknown: true }),
    bytesDone: Number(wire.bytesDone),
    bytesTotal: Number(wire.bytesTotal),
    ...(wire.bytesRuledOut > 0n && { bytesRuledOut: Number(wire.bytesRuledOut) }),
    ...(wire.bytesSkipped > 0n && { bytesSkipped: Number(wire.bytesSkipped) }),
    chunksDone: Number(wire.chunksDone),
    chunksTotal: Number(wire.chunksTotal),
    nodes: wire.nodes,
    copies: wire.copies,
    missing: wire.missing,
    unparsed: Number(wire.unparsed),
    unfitting: wire.unfitting,
    notes: wire.notes,
    typedNotes: loadNotes({
      notes: wire.notes,
      typedNotes: wire.typedNotes.map(({ gaps, ...note }) => (gaps.length === 0 ? note : { ...note, gaps }) as Note),
    }),
    manifestDigest: wire.manifestDigest,
    root: wire.root === "" ? null : (wire.root as NodeId),
    error: wire.error === "" ? null : wire.error,
    holders: wire.holders,
    holdersTotal: wire.holdersTotal,
    absentHolders: wire.absentHolders,
    ...(wire.missing.length > 0 &&
      wire.hasUnreadableInput !== false && { hasUnreadableInput: wire.hasUnreadableInput ?? null }),
    ...(wire.hasSeveralAccessLogs && { hasSeveralAccessLogs: true }),
    ...(wire.countsNearMisses && { countsNearMisses: true }),
    submitter: wire.submitter === "" ? null : wire.submitter,
    sources: wire.sources,
    ...(isJobPhase(wire.phase) && { phase: wire.phase }),
    ...(wire.slowestNode !== undefined && { slowestNode: wire.slowestNode }),
    nodeProgress: wire.nodeProgress.map(({ node, bytesDone, bytesTotal }) => ({
      node,
      bytesDone: Number(bytesDone),
      bytesTotal: Number(bytesTotal),
    })),
  };
}

const COLUMN_TYPES = {
  i64: ColumnType.INT64,
  f64: ColumnType.DOUBLE,
  bool: ColumnType.BOOL,
  string: ColumnType.STRING,
  timestamp: ColumnType.TIMESTAMP,
} as const satisfies Record<ResultColumn["type"], ColumnType>;

export const columnTypeToWire = (type: ResultColumn["type"]): ColumnType => COLUMN_TYPES[type];

/** Treats unknown types from newer versions as strings. */
export function columnTypeFromWire(wire: ColumnType): ResultColumn["type"] {
  const names = Object.keys(COLUMN_TYPES) as ResultColumn["type"][];
  return names.find((name) => COLUMN_TYPES[name] === wire) ?? "string";
}

export function valueToWire(value: Value, type: ResultColumn["type"]): ResultValue {
  if (value === null) return { kind: undefined };
  switch (typeof value) {
    case "bigint":
      if (BigInt.asIntN(64, value) !== value) return { kind: { $case: "bigInteger", value: value.toString() } };
      return { kind: { $case: type === "timestamp" ? "timestampMicros" : "int64Value", value } };
    case "number":
      return { kind: { $case: "doubleValue", value } };
    case "boolean":
      return { kind: { $case: "boolValue", value } };
    case "string":
      return { kind: { $case: "stringValue", value } };
  }
}

export function valueFromWire({ kind }: ResultValue): Value {
  if (kind === undefined) return null;
  return kind.$case === "bigInteger" ? BigInt(kind.value) : kind.value;
}

export function countersToWire(counters: ScanCounters): WireCounters {
  return {
    lines: BigInt(counters.lines),
    bytes: BigInt(counters.bytes),
    unparsed: BigInt(counters.unparsed),
    malformedFields: BigInt(counters.malformedFields),
  };
}

export function countersFromWire(wire: WireCounters | undefined): ScanCounters {
  if (wire === undefined) return NO_COUNTERS;
  return {
    lines: Number(wire.lines),
    bytes: Number(wire.bytes),
    unparsed: Number(wire.unparsed),
    malformedFields: Number(wire.malformedFields),
  };
}
