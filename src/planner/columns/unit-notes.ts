/** Notes for a query that uses a bare number with a column whose values have units such as `ms`. Such a number counts seconds or bytes. */

import { sqlName } from "../../base/sql-text.js";
import type { Measure, QueryFacts } from "../../engine/front/sql.js";
import { type Note, noteOf } from "../../job/note.js";

const UNITS = { duration: { base: "seconds", usual: "ms" }, size: { base: "bytes", usual: "MB" } } as const;

/** `measureOf` returns what a column's values measure, unless they are plain numbers, seconds or bytes. */
export function unitNotes(facts: QueryFacts, measureOf: (column: string) => Measure | undefined): readonly Note[] {
  // A search has a note of its own.
  const uses = facts.readsRecords ? [] : facts.bareUses;
  const comparisonsFirst = uses.toSorted((left, right) => Number(!left.number) - Number(!right.number));
  const noted = new Set<string>();
  return comparisonsFirst.flatMap(({ column, number }) => {
    const measure = measureOf(column);
    // Nobody mistakes a total of bytes for another unit.
    if (measure === undefined || noted.has(column.toLowerCase()) || (measure === "size" && !number)) return [];
    noted.add(column.toLowerCase());
    const [{ base, usual }, name] = [UNITS[measure], /^\w+$/.test(column) ? column : sqlName(column)];
    const text =
      number === undefined
        ? `Aggregates of ${name} are in seconds, although the log writes other units. For milliseconds, multiply them by 1000.`
        : `${name} is compared with ${number} ${base}, because that number has no unit. For another unit, write it as in '${number}${usual}'.`;
    return noteOf("missing-unit", text, [], { column });
  });
}
