/**
 * The state of a query between two scans. Local and cluster queries go through the same steps:
 *
 * 1. `compileStage` turns the state into the plan of the next scan.
 * 2. If the scan finds values that do not fit the inferred types, {@link widenFormats} changes the formats.
 * 3. If the scan was a subquery or a key search, `resumeAfter` records its result.
 *
 * After step 2 or 3, the query returns to step 1. Each step is a pure function, so every node arrives at the same plan.
 */

import { isDetected, isInferred, widenOwnTypes, withJournalMessages } from "../../engine/front/formats.js";
import { fromClausesOf, type QueryPlan, type UserCode } from "../../engine/plan.js";
import { type Finding, findingsOf } from "../../job/findings.js";
import type { FilePod } from "../../job/pods.js";
import type { JobRequest } from "../../job/request.js";
import type { LazyResultTable } from "../../job/result.js";
import type { TimeBounds } from "../../job/time-bounds.js";

/** The parts of a request that determine its result. */
export type QueryParameters = Pick<
  JobRequest,
  | "sql"
  | "also"
  | "format"
  | keyof TimeBounds
  | "timeZone"
  | "lookups"
  | "inputs"
  | "accessLogsOnly"
  | "returnsUtc"
  | "rangeLacksZone"
  | "countsNearMisses"
  | "arrivals"
>;

/** Maps the text of each FROM clause to the indexes of the files that it selects. */
export type FilesByFrom = ReadonlyMap<string, readonly number[]>;

/** What planning needs to know about a file, apart from its format. */
export interface FileTraits {
  /** The value of `_file`. */
  readonly name: string;
  readonly isEmpty: boolean;
  /** Whether a JSON or logfmt file may have keys that its format does not list. */
  readonly hasUnlistedKeys: boolean;
  /** Set for a local file that is larger than its sample. */
  readonly isPartlySampled?: boolean;
  /** The source that a node serves the file in. Absent for a local file. */
  readonly source?: string | undefined;
  /** See `ManifestFile.pod`. */
  readonly pod?: FilePod | undefined;
  /** See `ManifestFile.doubts`. */
  readonly doubts?: readonly string[] | undefined;
  /** See `FileKind.fieldSets`. Without it, `name` decides. */
  readonly fieldSets?: readonly string[] | undefined;
}

export interface QueryState {
  readonly request: Omit<QueryParameters, "lookups"> & { readonly code?: UserCode | undefined };
  /** The value of `now()`, in milliseconds since the Unix epoch. */
  readonly nowMs: number;
  /** The format of each file, with its own types. */
  readonly formats: readonly string[];
  /** A function rather than an array, because a query can have hundreds of thousands of files. */
  readonly traitsOf: (file: number) => FileTraits;
  /** Undefined if every FROM clause selects all files. */
  readonly filesByFrom: FilesByFrom | undefined;
  /** The small tables that the query joins, by the text of their FROM clause. */
  readonly lookups: ReadonlyMap<string, Pick<LazyResultTable, "columns" | "rows">>;
  /** See `CompileOptions.maxListValues`. A cluster has it only for restricted nodes, and otherwise limits the size of a subquery. */
  readonly maxListValues?: number | undefined;
  /** Set if `formats` has an entry for each kind of file, and there are several files. */
  readonly hasSeveralLogs?: boolean | undefined;
  /** Set if the files are only a part of the logs, so that a column of a computed field may be missing without being a typo. */
  readonly isExcerpt?: boolean;
  /** Set if a column of an object must have one value per record, and therefore ignores arrays. See `array-columns.ts`. */
  readonly skipsArrays?: boolean;
  /** Results of the subqueries and key searches that have run, by ID. They are discarded when a format changes. */
  readonly results: ReadonlyMap<number, Pick<LazyResultTable, "rows">>;
}

/** The part of a query's state that its notes depend on. */
export type NotedState = Pick<QueryState, "request" | "formats" | "traitsOf" | "filesByFrom">;

/** Returns the names of the files to which a condition applies. */
export type NamesWhere = (applies: (format: string, file: number) => boolean) => readonly string[];

type Files = Pick<QueryState, "formats" | "filesByFrom" | "hasSeveralLogs">;

type Clauses = Pick<Files, "filesByFrom"> & { readonly formats: readonly unknown[] };

export const hasSeveralLogs = (files: Files): boolean => files.hasSeveralLogs === true || files.formats.length > 1;

/** Returns the state of a query over one log, before any scan. */
export function singleLogState(
  request: QueryState["request"],
  format: string,
  traits: Omit<FileTraits, "isEmpty">,
  nowMs: number,
): QueryState {
  const all = { ...traits, isEmpty: false };
  return {
    request,
    nowMs,
    formats: [format],
    traitsOf: () => all,
    filesByFrom: undefined,
    lookups: new Map(),
    results: new Map(),
  };
}

/** Returns the indexes of the files that a FROM clause selects. */
export const filesOf = ({ formats, filesByFrom }: Clauses, from: string | null): Iterable<number> =>
  filesByFrom?.get(from ?? "") ?? formats.keys();

/** Whether `--format` lists the columns and their types, as in `json:[["level","string"]]`. Those are never changed. */
export const hasDeclaredColumns = ({ format }: Pick<QueryParameters, "format">): boolean =>
  format !== undefined && isInferred(format);

/** Returns the formats in which to scan files that were described in `formats`. `--format json` keeps journal entries apart. */
export const formatsToScan = (formats: readonly string[], requested: string | undefined): readonly string[] =>
  isDetected(requested)
    ? replaceFormats(formats, [...formats.keys()], (distinct) => distinct.map(withJournalMessages))
    : formats;

/** Returns the indexes of the files that a plan scans, in order. */
export function scannedFiles(files: Clauses, plan: QueryPlan): readonly number[] {
  const scanned = new Set(fromClausesOf(plan).flatMap((from) => [...filesOf(files, from)]));
  return [...scanned].sort((left, right) => left - right);
}

/** Returns the formats with types wide enough for what a scan of some FROM clauses found, or undefined if no type changes. */
export function widenFormats(
  state: Files & Pick<QueryState, "request">,
  clauses: readonly (string | null)[],
  findings: readonly Finding[],
): readonly string[] | undefined {
  if (findings.length === 0 || hasDeclaredColumns(state.request)) return undefined;
  const formats = clauses.reduce((known, from) => {
    const [scanned = 0] = filesOf(state, from);
    const group = fileGroups(state).find((files) => files.includes(scanned)) ?? [];
    const found = findingsOf(findings, from);
    return replaceFormats(known, group, (texts) =>
      texts.map((text) => widenOwnTypes(text, found, hasSeveralLogs(state))),
    );
  }, state.formats);
  return formats === state.formats ? undefined : formats;
}

/**
 * Applies `change` to the distinct formats of some files; thousands of files usually have only a few. Returns `formats` itself
 * if none changes.
 */
export function replaceFormats(
  formats: readonly string[],
  files: readonly number[],
  change: (distinct: readonly string[]) => readonly string[],
): readonly string[] {
  const before = [...new Set(files.map((file) => formats[file] ?? "plain"))];
  const after = change(before);
  if (after.every((format, index) => format === before[index])) return formats;
  const replacements = new Map(before.map((format, index) => [format, after[index]]));
  const changed = [...formats];
  for (const file of files) changed[file] = replacements.get(formats[file] ?? "plain") ?? "plain";
  return changed;
}

/** Groups the files whose types must agree: those of one FROM clause, and those of clauses that have a file in common. */
function fileGroups({ formats, filesByFrom }: Files): readonly (readonly number[])[] {
  let groups: (readonly number[])[] = [];
  for (const files of filesByFrom?.values() ?? [formats.keys()]) {
    const selected = new Set(files);
    const overlapping = groups.filter((group) => group.some((file) => selected.has(file)));
    const merged = [...new Set([...overlapping.flat(), ...selected])];
    groups = [...groups.filter((group) => !overlapping.includes(group)), merged];
  }
  return groups;
}

/** Merges the files of several FROM clauses into one list, in which a file that several clauses select appears once. */
export function mergeSelections<File>(
  selections: readonly { readonly from: string; readonly files: readonly File[] }[],
  keyOf: (file: File) => string,
  compare: (left: File, right: File) => number = () => 0,
): { readonly files: readonly File[]; readonly filesByFrom: FilesByFrom | undefined } {
  const distinct = new Map<string, File>();
  for (const file of selections.flatMap(({ files }) => files))
    if (!distinct.has(keyOf(file))) distinct.set(keyOf(file), file);
  const files = [...distinct.values()].sort(compare);
  if (selections.length === 1) return { files, filesByFrom: undefined };
  const indexes = new Map(files.map((file, index) => [keyOf(file), index]));
  const indexesOf = (selected: readonly File[]): readonly number[] =>
    selected.flatMap((file) => indexes.get(keyOf(file)) ?? []).sort((left, right) => left - right);
  return { files, filesByFrom: new Map(selections.map(({ from, files: selected }) => [from, indexesOf(selected)])) };
}

/** Like {@link distinctFormats}, but includes the formats of empty files. */
export function formatsOf(state: Files, from: string | null): readonly string[] {
  return [...new Set(Array.from(filesOf(state, from), (file) => state.formats[file] ?? "plain"))];
}

/** An empty file has no lines to detect a format from, so it contributes none. */
export function distinctFormats(state: QueryState, from: string | null): readonly string[] {
  const formats = new Set<string>();
  for (const file of filesOf(state, from)) {
    const format = state.formats[file] ?? "plain";
    if (!formats.has(format) && !state.traitsOf(file).isEmpty) formats.add(format);
  }
  return [...formats];
}
