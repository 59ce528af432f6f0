/** Chooses the fields that hold how long a request took. */

import { sqlString } from "../../base/sql-text.js";
import { fieldTerm } from "../../engine/front/search.js";
import type { ResultColumn } from "../../job/result.js";
import { type Duration, durationOf, durationsOf } from "../series/fields.js";

const MAX_FIELDS = 3;
const IN_MESSAGE = `CAST(nullif(regexp_extract(_message, ${sqlString(String.raw`\b(\d+(?:\.\d+)?) ?ms\b`)}, 1), '') AS DOUBLE)`;

export interface Timing {
  /** SQL for the duration in milliseconds, or NULL for a record that is not a timed request. */
  readonly sql: string;
  /** Returns text such as `duration_ms ≥ 512`. */
  describe(thresholdMs: number): string;
  /** Returns the search for the requests that took at least that long, or null if no search can select them. */
  search(thresholdMs: number): string | null;
}

export interface TimingOptions {
  /** The duration's field. The default is the first of the likely fields that a record has, or else a number in its message. */
  readonly field?: string | undefined;
  /** Selects the requests. */
  readonly condition?: string | undefined;
}

export function timingOf(columns: readonly ResultColumn[], { field, condition }: TimingOptions = {}): Timing {
  const named = field && durationOf(columns.find(({ name }) => name === field) ?? { name: field, type: "f64" });
  const fields = named ? [named] : durationsOf(columns).slice(0, MAX_FIELDS);
  const first = fields.length > 1 ? `coalesce(${fields.map(({ sql }) => sql).join(", ")})` : fields[0]?.sql;
  const duration = first ?? IN_MESSAGE;
  const inUnit = (ms: number, { msPerUnit }: Duration): number => Number((ms / msPerUnit).toPrecision(3));
  return {
    sql: condition === undefined ? `(${duration})` : `CASE WHEN ${condition} THEN ${duration} END`,
    describe: (ms) =>
      fields.map((one) => `${one.name} ≥ ${one.isText ? `${ms} ms` : inUnit(ms, one)}`).join(" or ") ||
      `milliseconds ≥ ${ms}`,
    search(ms) {
      if (fields.length === 0 || fields.some(({ isText }) => isText)) return null;
      const terms = fields.map((one) => `${fieldTerm(one.name, "x").slice(0, -1)}>=${inUnit(ms, one)}`);
      return terms.length === 1 ? terms.join() : `(${terms.join(" OR ")})`;
    },
  };
}
