/** Everything besides its text that determines the meaning of a query. */

import type { LazyResultTable, Value } from "../../job/result.js";
import type { QueryError } from "../errors/query-error.js";
import type { FieldSet } from "../formats/model/computed-fields.js";
import { type Expression, innerName } from "../plan.js";
import type { SyntaxLogs } from "./parsing/syntax.js";
import type { FieldName, PerLogOptions } from "./scope.js";

/** The key in `lookups` of a custom table for `country()`. Its only value is the table in base64. */
export const CUSTOM_COUNTRIES = innerName("countries");

/** Replaces the rows of a subquery that are too many to become constants. No result has a row without values. */
export const TOO_MANY_ROWS: readonly (readonly Value[])[] = [[]];

/** Like {@link TOO_MANY_ROWS}, for the subquery of an IN. A second row says that one of the values was NULL. */
export const tooManyValues = (hasNull: boolean): readonly (readonly Value[])[] => (hasNull ? [[], []] : TOO_MANY_ROWS);

/** The options that depend on the input files. */
export type FieldsOfFiles = Pick<CompileOptions, "fields" | "areFieldsOpen" | "hasTime" | "isLog" | "computed">;

/** The computed fields of some files. */
export interface AppliedFields {
  readonly set: FieldSet;
  /** Selects the rows of those files. Undefined if the query reads no others. */
  readonly condition: Expression | undefined;
  /** Says what it means that an expression names an unknown column. A scan may still find an `unsearched` one. */
  absenceOf(column: string): "unsearched" | "null" | "mistake";
}

export interface CompileOptions {
  /** The value of `now()`, in milliseconds since the Unix epoch. */
  readonly nowMs: number;
  /** Inclusive lower bound on `_time`, in milliseconds since the Unix epoch. */
  readonly sinceMs?: number;
  /** Exclusive upper bound on `_time`, in milliseconds since the Unix epoch. */
  readonly untilMs?: number;
  /**
   * The zone for calendar functions and for timestamps without an offset, such as `Europe/Berlin` or `+02:00`. Default:
   * UTC.
   */
  readonly timeZone?: string;
  /** Whether instants stay timestamps in the result, instead of becoming text with the offset of `timeZone`. */
  readonly returnsUtc?: boolean;
  /** The union of the fields of the files' formats. `*` omits hidden ones. */
  readonly fields: readonly FieldName[];
  /** In the order in which they replace each other. */
  readonly computed?: readonly AppliedFields[];
  /** The columns for each FROM string, if the query has several. */
  readonly fieldsOf?: ReadonlyMap<string | null, FieldsOfFiles>;
  /** Whether unknown names are NULL columns. Set when there are no rows to infer columns from. */
  readonly areFieldsOpen?: boolean;
  /**
   * Whether the files may have a column of this name that is not in `fields`. In a clause that reads rows, such a name is
   * reported as unknown instead of being resolved as an alias, because the column would take precedence.
   */
  readonly mayBeColumn?: (name: string, searchesText?: boolean) => boolean;
  /** Whether a search of these logs may still find a column of this name. See own-logs.ts. */
  readonly mayHaveColumn?: (name: string, logs: readonly SyntaxLogs[]) => boolean;
  /**
   * Called for each name that any other clause resolves as an alias, although a column would take precedence. `search` is set if
   * the name precedes its definition, and its logs have not been searched for it. Throwing it starts that search.
   */
  readonly onAlias?: (alias: FieldName, search: QueryError | undefined) => void;
  /** Applies to the fields that have `variants`. */
  readonly perLog?: PerLogOptions;
  /** The keys of JSON logs, in lowercase, whose values `length` and `contains` read as lists if they are arrays. */
  readonly arrayKeys?: ReadonlySet<string>;
  /** Whether the format of any file has a source for `_time`. Default: true. */
  readonly hasTime?: boolean;
  /** Whether the files are logs, as opposed to tables of reference data. It matters only on the right of a JOIN. */
  readonly isLog?: boolean;
  /** Lookup tables sent with the query, by their FROM string. */
  readonly lookups?: ReadonlyMap<string, Pick<LazyResultTable, "columns" | "rows">>;
  /** If `IN (SELECT …)` has more distinct values, it becomes a hash join where possible. By default, it never does. */
  readonly maxListValues?: number;
  /** The subquery results computed so far, by the number in {@link QueryPlan.part}. See also {@link TOO_MANY_ROWS}. */
  readonly parts?: ReadonlyMap<number, Pick<LazyResultTable, "rows">>;
}
