/**
 * A generated log together with its expected values. logmr parses the text, and the other engine receives the typed
 * values. The generator defines what each line means, independently of both parsers.
 */

import type { ValueType } from "../../src/engine/plan.js";
import type { RandomStream } from "../support/random-stream.js";
import { combinedLog } from "./combined-log.js";
import { recordLog } from "./record-log.js";

/** Integers and times (microseconds) are bigints. */
export type Cell = bigint | number | boolean | string | null;

export interface LogField {
  readonly name: string;
  readonly type: Exclude<ValueType, "interval">;
  /** Numbers that cannot overflow in arithmetic, and whose sums are exact as doubles. */
  readonly isTame: boolean;
  /** Numbers mixed with text. logmr orders them numerically and DuckDB does not, so queries cast them to text. */
  readonly isMixed?: boolean;
  /** logmr's expression for the field, if that is not its name. */
  readonly sql?: string;
}

export interface GeneratedLog {
  readonly format: "combined" | "json" | "csv" | "logfmt";
  readonly fields: readonly LogField[];
  /** If set, DuckDB reads the text with these types, instead of `fields` and `rows`. */
  readonly jsonColumns?: Readonly<Record<string, string>>;
  readonly text: string;
  readonly rows: readonly (readonly Cell[])[];
  /** Lines that do not parse. */
  readonly unparsed: number;
}

export const LOG_FORMATS = ["combined", "json", "csv", "logfmt"] as const;

export function generateLog(format: GeneratedLog["format"], random: RandomStream): GeneratedLog {
  return format === "combined" ? combinedLog(random) : recordLog(format, random);
}
