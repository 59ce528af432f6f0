/** The notes on near misses: records that a filter rejected, although the user may have meant them. */

import { sqlName } from "../base/sql-text.js";
import { GUESS_CAUSES, type GuessCause } from "./guess-causes.js";
import { type Note, type NoteCode, noteOf } from "./note.js";

/**
 * The rules are in engine/operators/plan-near-misses.ts.
 *
 * - `unparsed`: the record has no fields.
 * - `no-level`: it has no level.
 * - `case`: its value differs from a compared one only in case.
 * - `list`: its value is a list that has a compared one.
 * - `repeated`: it stands for several equal lines, but counts once.
 */
export const NEAR_MISS_CAUSES = ["unparsed", "no-level", "case", "list", "repeated", ...GUESS_CAUSES] as const;
export type NearMissCause = (typeof NEAR_MISS_CAUSES)[number];

export const isNearMiss = (cause: string): cause is NearMissCause => NEAR_MISS_CAUSES.some((one) => one === cause);

/** The values in a note. `column` and `example` are printable. */
interface NearMisses {
  readonly count: number;
  readonly column: string;
  readonly example: string;
}

const SEARCH_FOR_WORD = "search for a word to include them";
const LINE_COUNT =
  "sum(coalesce(TRY_CAST(regexp_extract(message, 'message repeated ([0-9]+) times', 1) AS BIGINT), 1))";

const quoted = (column: string): string => (/^\w+$/.test(column) ? column : sqlName(column));

const valueIn = ({ column, example, count }: NearMisses): string =>
  count === 1
    ? `in 1 record, ${column} is '${example}'`
    : `in ${count} records, ${column} has a value such as '${example}'`;

const WORDING: Readonly<
  Record<Exclude<NearMissCause, GuessCause>, readonly [NoteCode, (found: NearMisses) => string]>
> = {
  unparsed: [
    "unparsed-lines",
    ({ count }) =>
      count === 1
        ? "1 line that might match did not parse, so it has no fields; search for a word to include it"
        : `${count} lines that might match did not parse, so they have no fields; ${SEARCH_FOR_WORD}`,
  ],
  "no-level": [
    "unleveled-records",
    ({ count }) =>
      count === 1
        ? "1 record has no level, so level: cannot match it; search for a word to include it"
        : `${count} records have no level, so level: cannot match them; ${SEARCH_FOR_WORD}`,
  ],
  case: [
    "other-case",
    (found) =>
      `${valueIn(found)}, which differs from a compared value only in case; to ignore case, compare lower(${quoted(found.column)}) with lowercase values`,
  ],
  list: [
    "value-in-list",
    (found) =>
      `${valueIn(found)}, a list that has a compared value; to test its elements, write list_contains(regexp_extract_all(${quoted(found.column)}, '[^\\[\\]", ]+'), VALUE)`,
  ],
  repeated: [
    "repeated-lines",
    ({ count }) =>
      `${count === 1 ? "1 line stands" : `${count} lines stand`} for several, as "message repeated 5 times" does, but each counts once; to add them up, use ${LINE_COUNT}`,
  ],
};

export function nearMissNote(cause: keyof typeof WORDING, found: NearMisses): Note {
  const [code, textOf] = WORDING[cause];
  return noteOf(code, textOf(found), [], { nearMisses: `${found.count}` });
}

/** Returns the number of records that a note on near misses counts, or undefined for any other note. */
export const nearMissesOf = ({ parameters }: Note): number | undefined =>
  parameters.nearMisses === undefined ? undefined : Number(parameters.nearMisses);
