/**
 * What is in a log, but missing from a result: the values that a query read as NULL, and the near misses of its filter. They travel
 * with the counters of a scan, and become notes.
 */

import { isGuessCause } from "./guess-causes.js";
import { isNearMiss, NEAR_MISS_CAUSES, nearMissNote } from "./near-miss-notes.js";
import { type Note, noteOf } from "./note.js";

/**
 * `type`: the value did not convert. `layout`: the line stopped matching its format before the value. A partial stores the index of a
 * cause, so add new ones at the end.
 */
export const DROP_CAUSES = ["type", "layout", ...NEAR_MISS_CAUSES] as const;
export type DropCause = (typeof DROP_CAUSES)[number];

export interface DroppedValues {
  /** At most {@link MAX_COLUMN_LENGTH} characters. */
  readonly column: string;
  readonly cause: DropCause;
  readonly count: number;
  /**
   * The first {@link MAX_EXAMPLE_BYTES} bytes of one value as the scan read it, and thus after any mask, as a Latin-1 string.
   * It is the shortest, and then the least, so that it does not depend on how the scan was split.
   */
  readonly example: string;
}

/** A result lists the columns whose names sort first. */
const MAX_DROPPED_COLUMNS = 20;
export const MAX_COLUMN_LENGTH = 100;
export const MAX_EXAMPLE_BYTES = 60;

const keyOf = ({ column, cause }: DroppedValues): string => `${column}\0${cause}`;

const leastExample = (one: string, other: string): string =>
  one.length < other.length || (one.length === other.length && one < other) ? one : other;

/**
 * Merges the entries of each column and cause. The operation is associative and commutative, and its result is sorted.
 * `combine` merges two counts: pass `Math.max` for scans of the same rows.
 */
export function mergeDropped(
  left: readonly DroppedValues[] = [],
  right: readonly DroppedValues[] = [],
  combine: (one: number, other: number) => number = (one, other) => one + other,
): readonly DroppedValues[] {
  if (right.length === 0) return left;
  const merged = new Map<string, DroppedValues>();
  for (const entry of [...left, ...right]) {
    const known = merged.get(keyOf(entry));
    const count = known === undefined ? entry.count : combine(known.count, entry.count);
    const example = leastExample(entry.example, known?.example ?? entry.example);
    merged.set(keyOf(entry), { ...entry, count, example });
  }
  return [...merged]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .slice(0, MAX_DROPPED_COLUMNS)
    .map(([, entry]) => entry);
}

/** Returns an object to spread into counters, which omit an empty list. */
export const droppedField = (
  dropped: readonly DroppedValues[] = [],
): { readonly dropped?: readonly DroppedValues[] } => (dropped.length === 0 ? {} : { dropped });

/** Whether a list from an untrusted node is within the limits that every scan observes. */
export const areDroppedValid = (dropped: readonly DroppedValues[], maxCount: number): boolean =>
  dropped.length <= MAX_DROPPED_COLUMNS &&
  dropped.every(
    ({ column, count, example }) =>
      column.length <= MAX_COLUMN_LENGTH &&
      example.length <= MAX_EXAMPLE_BYTES &&
      Number.isInteger(count) &&
      count > 0 &&
      count < maxCount,
  );

/** A log's text must not control a terminal, or start a line that looks like another note. */
const printable = (text: string): string =>
  text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`);

function exampleText(example: string): string {
  const isCut = example.length === MAX_EXAMPLE_BYTES;
  const bytes = Uint8Array.from(example, (character) => character.charCodeAt(0));
  // As part of a stream, a character that was cut in two is omitted.
  return printable(new TextDecoder().decode(bytes, { stream: isCut })) + (isCut ? "…" : "");
}

function textOf({ cause, count }: DroppedValues, column: string, example: string): string {
  if (cause === "layout") {
    const values =
      count === 1
        ? `1 value of ${column} is NULL, because its line stops matching the format at`
        : `${count} values of ${column} are NULL, because their lines stop matching the format, as at`;
    return `${values} '${example}'. To see such lines, select _raw where ${column} is NULL.`;
  }
  const values =
    count === 1
      ? `1 value of ${column} does not fit its type and is NULL:`
      : `${count} values of ${column} do not fit their type and are NULL, such as`;
  return `${values} '${example}'. Use --explain to see the types, or --format to set them.`;
}

/** Returns one note for each entry, with the parameters `column`, `count` and `example`, and another if the list is full. */
export function droppedNotes(dropped: readonly DroppedValues[]): readonly Note[] {
  const notes = dropped.flatMap((entry) => {
    if (isGuessCause(entry.cause)) return [];
    const [column, example] = [printable(entry.column), exampleText(entry.example)];
    if (isNearMiss(entry.cause)) return nearMissNote(entry.cause, { count: entry.count, column, example });
    return noteOf("malformed-values", textOf(entry, column, example), [], { column, count: `${entry.count}`, example });
  });
  const full = `More columns may have such values, because only ${MAX_DROPPED_COLUMNS} are listed. Query fewer columns.`;
  return dropped.length < MAX_DROPPED_COLUMNS ? notes : [...notes, noteOf("malformed-values", full)];
}
