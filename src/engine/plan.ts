/**
 * The query plan, produced by the SQL compiler. It is plain JSON, so that it can be hashed and sent between threads.
 *
 * The map phase determines the bytes of a partial and is part of every vertex key. The finish phase (HAVING, ORDER BY,
 * LIMIT and output expressions) runs once on the merged root and does not affect any key.
 */

import { assert } from "../base/assert.js";
import { CONTENT_DIGEST, canonicalJson } from "../base/canonical-json.js";
import { digestOf } from "../base/digest.js";
import type { Digest } from "../base/ids.js";
import type { Value } from "../job/result.js";

/**
 * - `i64`: signed 64-bit integer.
 * - `f64`: double.
 * - `string`: bytes, UTF-8 by convention.
 * - `timestamp`: i64 Unix microseconds.
 * - `interval`: i64 microseconds. It occurs only in plans, never as a result column.
 */
export type ValueType = "i64" | "f64" | "bool" | "string" | "timestamp" | "interval";

/** An i64, timestamp or interval is a decimal string, an f64 is a number, and NULL is null. */
export interface LiteralExpression {
  readonly kind: "literal";
  readonly type: ValueType;
  readonly value: string | number | boolean | null;
  /** Set for a lookup table. See `canonicalJson`. */
  readonly [CONTENT_DIGEST]?: Digest;
}

/** Timestamps that CAST does not parse: with an obvious order of day and month, or with the order that the sample proves. */
export const WRITTEN_TIMES = ["written-times", "month-first", "day-first"] as const;
type WrittenTimes = (typeof WRITTEN_TIMES)[number];
export const isWrittenTimes = (type: unknown): type is WrittenTimes => WRITTEN_TIMES.some((name) => name === type);

/**
 * What the sampled values of a string column contain: numbers, timestamps or booleans (`truths`). `commas` and `dates`
 * only resemble numbers and timestamps. `codes` are identifiers, some of which look like numbers. `nothing` means that
 * the sample had no value.
 *
 * Only the binder assigns the others. `elements` come from inside JSON, and behave like `codes`. So do `several`, which are the
 * values of a name that passes through arrays. `lists` and `text-lists` are JSON arrays, and `clocks` are times of day.
 */
export type TextContent = (typeof TEXT_CONTENTS)[number] | "elements" | "several" | "lists" | "text-lists" | "clocks";
export const TEXT_CONTENTS = [
  "numbers",
  "codes",
  "times",
  "truths",
  "commas",
  "dates",
  "nothing",
  ...WRITTEN_TIMES,
] as const;

/** A field of the format, by its public name (`status`, `url`, `time`, `_raw`, …). */
export interface FieldExpression {
  readonly kind: "field";
  readonly type: ValueType;
  readonly name: string;
  /** Only for strings. See sql/text-values.ts. */
  readonly holds?: TextContent;
}

/**
 * The position of a row in the input: its file's manifest index times {@link POSITION_FILE_BYTES}, plus its line's
 * offset. Valid only as a key of a plan with `rows`.
 */
export interface PositionExpression {
  readonly kind: "position";
  readonly type: "i64";
}

/** A scalar function or operator, by its name in the catalog (`functions/`), such as `eq`, `and` or `date_trunc`. */
export interface CallExpression {
  readonly kind: "call";
  readonly type: ValueType;
  readonly function: string;
  readonly arguments: readonly Expression[];
  /** Only for strings, such as a column of a lookup table. */
  readonly holds?: TextContent;
  /**
   * The condition of `has_element`, or the value of `map_elements`. Its key 0 is the text of an element of the first argument,
   * and key N is argument N.
   */
  readonly test?: Expression;
}

/** The group key at `index`. Valid only in the finish phase. */
export interface KeyExpression {
  readonly kind: "key";
  readonly type: ValueType;
  readonly index: number;
}

/** The final value of the aggregate at `index`. Valid only in the finish phase. */
export interface AggregateExpression {
  readonly kind: "aggregate";
  readonly type: ValueType;
  readonly holds?: TextContent;
  readonly index: number;
}

export type Expression =
  | LiteralExpression
  | FieldExpression
  | PositionExpression
  | CallExpression
  | KeyExpression
  | AggregateExpression;

/**
 * `function` names an aggregate in `functions/`. `argument` is null for `count(*)`, and `filter` is FILTER (WHERE …).
 */
export interface AggregateCall {
  readonly function: string;
  readonly argument: Expression | null;
  readonly filter: Expression | null;
  /** Constant arguments after the first, such as the fraction of a quantile. */
  readonly parameters?: readonly number[];
  /** A 64-bit sort key that `first`, `last` and `list` use instead of the column `time`. */
  readonly order?: Expression;
}

/**
 * The inferred type of a JSON, logfmt or CSV column. Any type that is not a {@link ValueType} is stored as a string:
 * - `numbers`, `decimals` (some have a fraction), `times` and `truths` are converted where a query needs such values.
 * - `codes`, such as `007` or a few numbers among words, are converted too, but are ordered as text.
 * - `commas`, `dates` and `ids` are never converted.
 * - `nothing` means that no value has been seen yet.
 */
export type GuessedType =
  | Exclude<ValueType, "interval">
  | "numbers"
  | "decimals"
  | "times"
  | WrittenTimes
  | "truths"
  | "commas"
  | "dates"
  | "codes"
  | "ids"
  | "nothing";

/** A column to look up in every JSON and logfmt record, whether or not the file's sample had it. */
export interface RecordKey {
  readonly name: string;
  readonly type: GuessedType;
  /** Other spellings that the query uses for it, such as `LEVEL` or `severity` for `level`. */
  readonly aliases?: readonly string[];
  /** Where it is also looked up as a field inside text: in the formats that `mayEmbed` it, or in any that has free text. */
  readonly embedded?: "text" | "anywhere";
  /** See `EmbeddedColumn` for these two. */
  readonly isInferred?: boolean;
  readonly typesOthers?: boolean;
  /** Set if the formats of the scan differ in this column. Where a format has another type, its values are converted. */
  readonly varies?: {
    /** Whether inferred columns with values keep their own types. Otherwise they are read as `type`. */
    readonly keepsOwnTypes: boolean;
    /** Whether a finding says which logs have the value. See `withOwner`. */
    readonly marksFindings: boolean;
    /** Whether it is also looked up as a field inside text where a sample lacks it, even in JSON, logfmt and CSV records. */
    readonly mayBeInText: boolean;
    /** Set if `name` is how some logs spell the column, and the query spells it differently. */
    readonly isLogSpelling?: true;
  };
}

/** A user's map and reduce functions. */
export interface UserCode {
  /** A `CodeBundle` as JSON. */
  readonly bundle: string;
  /** Set if `console.log` goes to standard error, as it does in a local job. */
  readonly showsLog?: true;
}

export interface CodePlan extends UserCode {
  /** The row that `map` receives, as expressions over fields. */
  readonly columns: readonly OutputColumn[];
}

/** Repeats each row for the elements of a list, and adds two fields. */
export interface Unnest {
  /** A valid JSON array, or NULL. */
  readonly list: Expression;
  /** The element as JSON. */
  readonly element: FieldExpression;
  /** Its position in the list, from 1. */
  readonly ordinal: FieldExpression;
  /** Whether a row without elements is kept, with NULL in both fields. */
  readonly keepsEmpty: boolean;
}

export interface MapPlan {
  /** Applied in order, before everything else. */
  readonly unnests?: readonly Unnest[];
  /** The WHERE condition, including `--since` and `--until`. Null keeps all rows. */
  readonly filter: Expression | null;
  readonly keys: readonly Expression[];
  readonly aggregates: readonly AggregateCall[];
  /** The plan reads the unparsed lines instead of the parsed records. */
  readonly ofUnparsed?: true;
  /**
   * The plan reads every record, as `FROM records()` does. One that does not parse has NULL fields and is not counted as
   * unparsed. Input that the filter excludes need not be read.
   */
  readonly withUnparsed?: true;
  /** The scan also counts the records that the plan almost matches. See operators/plan-near-misses.ts. */
  readonly countsNearMisses?: true;
  /** With `countsNearMisses`, it also counts the rows that call the reading of their log into question. See operators/guess-rules.ts. */
  readonly checksGuesses?: true;
  /** The formats were detected, so they adapt to the records that no sample shows. See formats/definitions/adaptive-formats.ts. */
  readonly isAdaptive?: true;
  /** The scan reports the keys of its selected records that their formats do not list. See operators/unlisted-keys.ts. */
  readonly findsKeys?: true;
  /** Set for a query without aggregation. Each row is its own group, because its position is one of the keys. */
  readonly rows?: RowSelection;
  /** Additional plans that share the scan: other queries, or the other sides of joins. They cannot be nested. */
  readonly also?: readonly MapPlan[];
  /**
   * Set for each side of a join: its FROM clause, and the names of the files that it reads. The planner sets `files` unless all
   * sides read the same files. A range that names its own clauses is selected by those instead.
   */
  readonly input?: { readonly from: string | null; readonly files?: readonly string[] };
  /** Covers the plans in `also` too. Absent if no file is JSON or logfmt, and no column is looked up in text. */
  readonly recordKeys?: readonly RecordKey[];
  /** If set, the rows go to user code, and the keys and aggregates read the pairs that it emits. */
  readonly code?: CodePlan;
}

/** The rows that a partial of a row query keeps: the first ones in a total order. */
export interface RowSelection {
  /** LIMIT plus OFFSET. Null keeps all rows. */
  readonly limit: number | null;
  /** Sort keys over the group keys, as in the finish phase. The position is the final tiebreaker. */
  readonly orderBy: readonly SortKey[];
}

export interface OutputColumn {
  readonly name: string;
  readonly expression: Expression;
}

export interface SortKey {
  readonly expression: Expression;
  readonly descending: boolean;
  readonly nullsFirst: boolean;
}

export const ascending = (expression: Expression): SortKey => ({ expression, descending: false, nullsFirst: false });

/** One end of a window frame. An offset is a constant; integers are decimal strings. */
export type FrameBound =
  | { readonly kind: "unbounded-preceding" | "current-row" | "unbounded-following" }
  | { readonly kind: "preceding" | "following"; readonly offset: string | number };

/** The frame of a window function: ROWS, RANGE or GROUPS. */
export interface WindowFrame {
  readonly unit: "rows" | "range" | "groups";
  readonly start: FrameBound;
  readonly end: FrameBound;
}

/** `function` names a function in `functions/windows`. `arguments` are indexes of output columns. */
export interface WindowCall {
  readonly name: string;
  readonly type: ValueType;
  readonly function: string;
  readonly arguments: readonly number[];
  readonly frame: WindowFrame;
  /** If set, the value does not depend on the rows after the current row's peers. */
  readonly takesRuns: boolean;
}

/** Window functions that share their partitioning and order. The input rows are already sorted that way. */
export interface WindowStep {
  /** Indexes of output columns. */
  readonly partition: readonly number[];
  readonly order: readonly {
    readonly column: number;
    readonly descending: boolean;
    readonly nullsFirst: boolean;
  }[];
  readonly calls: readonly WindowCall[];
}

export interface FinishPlan {
  readonly columns: readonly OutputColumn[];
  readonly having: Expression | null;
  /** As written. Ties are broken by the remaining output columns and then the group keys, ascending with NULLS LAST. */
  readonly orderBy: readonly SortKey[];
  readonly limit: number | null;
  readonly offset: number;
  /** Window results are appended to the output columns for the next stage. */
  readonly windows?: WindowStep;
}

const INNER_MARK = "\u0000";

/** Returns the name of a column that is internal to one SELECT. It cannot collide with a log's columns. */
export const innerName = (name: string): string => `${INNER_MARK}${name}`;

export const isInnerName = (name: string): boolean => name.startsWith(INNER_MARK);

const OWN_TYPE = "\u0001type of ";

/** Returns a field that is constant in each format, and says what a name means there. See `ownTypeOf`. */
export const ownTypeField = (column: string): FieldExpression => ({
  kind: "field",
  type: "string",
  name: OWN_TYPE + column,
});

/** Returns the argument of {@link ownTypeField}, or undefined for any other expression. */
export const columnOfOwnType = (expression: Expression): string | undefined =>
  expression.kind === "field" && expression.name.startsWith(OWN_TYPE)
    ? expression.name.slice(OWN_TYPE.length)
    : undefined;

/** Whether an expression is a CASE with a branch for each type that the logs give a column. */
export function isPerLog(expression: Expression): boolean {
  if (expression.kind !== "call" || expression.function !== "case") return false;
  let [subject] = expression.arguments;
  while (subject?.kind === "call") [subject] = subject.arguments;
  return subject !== undefined && columnOfOwnType(subject) !== undefined;
}

/** A column passed between two stages. */
export interface RowColumn {
  readonly name: string;
  readonly type: ValueType;
}

/** Which unmatched rows a join keeps: none, or those of one or both sides in LEFT, RIGHT and FULL JOIN. */
export type PreservedSides = "matches" | "left" | "right" | "both";

/** The left rows that a SEMI or ANTI JOIN returns, once each: those with a match, or those without. */
export type JoinFilter = "semi" | "anti";

/** The inequality of an ASOF JOIN. */
export interface ClosestMatch {
  /** Whether the right value is the greater one, as in `a.time <= b.time`. */
  readonly looksAhead: boolean;
  /** Whether equal values do not match. */
  readonly isStrict: boolean;
}

/** A hash join. Each side ends in a row query without a limit, whose output columns are keys of its rows. */
export interface JoinStep {
  readonly keeps: PreservedSides;
  readonly filter?: JoinFilter;
  /** This many output columns of each side, from the first, must be equal. */
  readonly keyCount: number;
  /**
   * Set for ASOF JOIN, whose inequality compares the next output column of each side. The `tieCount` columns after that of the
   * right side order its rows, and the last of several closest rows matches.
   */
  readonly closest?: ClosestMatch & { readonly tieCount: number };
  /** The rest of ON, over the columns of the stage. */
  readonly condition: Expression;
  readonly right: QueryPlan;
  /** The index of the right side's scan in {@link MapPlan.also}. Absent if it reads no logs. */
  readonly scan?: number;
}

/**
 * A query over the rows of the previous stage, used for subqueries and multi-stage queries. It runs where the result is
 * finished.
 */
export interface RowStage {
  /** The input columns, which are the fields of the map phase. */
  readonly columns: readonly RowColumn[];
  /** Rows to prepend to those of the previous stage. */
  readonly before?: readonly (readonly Value[])[];
  /** If set, the input is the join of the previous stage's rows with those of another query. */
  readonly join?: JoinStep;
  readonly map: MapPlan;
  readonly finish: FinishPlan;
}

export interface QueryPlan {
  readonly map: MapPlan;
  readonly finish: FinishPlan;
  /** Further stages. The first reads the output of `finish`, and each of the others reads its predecessor's. */
  readonly steps?: readonly RowStage[];
  /** Plans of additional queries computed in the same scan. Their map phases are also in {@link MapPlan.also}. */
  readonly also?: readonly QueryPlan[];
  /** Set if this plan computes a subquery whose result the outer query needs: the ID of that subquery. */
  readonly part?: number;
  /** Set if that subquery is the right side of a JOIN. Its result is needed only if it has at most this many rows. */
  readonly maxPartRows?: number;
  /** Set if that subquery is the list of an IN. Its result is needed only if it has at most this many distinct values. */
  readonly maxListValues?: number;
  /** The argument of FROM, a path glob or `NAME:glob`. Null for `logs` or no FROM. */
  readonly from: string | null;
}

export const lastStageOf = (plan: QueryPlan): Pick<RowStage, "map" | "finish"> => plan.steps?.at(-1) ?? plan;

export const hasJoin = ({ steps = [] }: QueryPlan): boolean => steps.some(({ join }) => join !== undefined);

/** Returns the FROM clauses whose files a plan scans. */
export const fromClausesOf = ({ from, map }: QueryPlan): readonly (string | null)[] => [
  ...new Set([from, ...(map.also ?? []).flatMap(({ input }) => (input === undefined ? [] : [input.from]))]),
];

/** Reads a column that holds `nothing` as another type. A field stays a field, so that the scan notices if it has values. */
export const retyped = (column: Expression, type: ValueType): Expression =>
  column.kind === "field" ? { kind: "field", type, name: column.name } : { kind: "literal", type, value: null };

/** Replaces each field in an expression. */
export function withFields(expression: Expression, replace: (field: FieldExpression) => Expression): Expression {
  if (expression.kind === "field") {
    const replaced = replace(expression);
    return replaced.type === expression.type ? replaced : retyped(replaced, expression.type);
  }
  if (expression.kind !== "call") return expression;
  return { ...expression, arguments: expression.arguments.map((operand) => withFields(operand, replace)) };
}

/**
 * Combines aggregate queries into one scan. The first plan gives the main result, and the others are attached to it.
 */
export function combinePlans(plans: readonly QueryPlan[]): QueryPlan {
  const [first, ...also] = plans;
  assert(first !== undefined, "there is a query");
  if (also.length === 0) return first;
  const areGrouped = plans.every(({ map }) => map.rows === undefined && map.ofUnparsed === undefined);
  assert(areGrouped, "only aggregate queries can share a scan");
  return { ...first, map: { ...first.map, also: also.map(({ map }) => map) }, also };
}

/** Maximum file size that positions can represent, and the multiplier of the file index in a position. */
export const POSITION_FILE_BYTES = 2 ** 44;

/**
 * Returns the LIMIT of a plan whose rows are in input order, which lets the scan stop early. Otherwise returns
 * undefined.
 */
export function inputOrderLimit({ keys, rows, also }: MapPlan): number | undefined {
  if (also !== undefined) return undefined;
  const [first] = rows?.orderBy ?? [];
  if (rows === undefined || rows.limit === null || first?.expression.kind !== "key" || first.descending)
    return undefined;
  return keys[first.expression.index]?.kind === "position" ? rows.limit : undefined;
}

/** Whether a plan keeps the rows with the latest times or positions, which are usually at the end of a log. */
export function keepsNewest({ keys, rows }: MapPlan): boolean {
  const [first] = rows?.orderBy ?? [];
  const key = first?.expression.kind === "key" && first.descending ? keys[first.expression.index] : undefined;
  return rows?.limit !== null && (key?.type === "timestamp" || key?.kind === "position");
}

export const mapPlanDigest = (map: MapPlan): Digest => digestOf("logmr map plan\0", canonicalJson(map));
