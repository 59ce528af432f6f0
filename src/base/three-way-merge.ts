/** Merges two edits of one record. `base` is the version from which both began. */

export type Side = "mine" | "theirs";

/** A thing that both edits changed, in different ways. The values are texts for people. */
export interface Conflict extends Readonly<Record<Side, string>> {
  readonly subject: string;
}

export interface Versions<Value> extends Readonly<Record<Side, Value>> {
  readonly base: Value;
}

const sortedJson = (value: unknown): string | undefined =>
  JSON.stringify(value, (_, part) =>
    part?.constructor === Object ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))) : part,
  );

/** Compares JSON values. The order of keys and undefined properties do not count. */
export const isSameValue = (left: unknown, right: unknown): boolean => sortedJson(left) === sortedJson(right);

/** For example, `search: level:error; by: node`. A record with one key is shown as its value. */
export function describeValue(value: unknown): string {
  if (Array.isArray(value)) return value.map(describeValue).join(", ") || "(none)";
  if (typeof value !== "object" || value === null) return String(value ?? "") || "(none)";
  const entries = Object.entries(value).filter(([, part]) => part !== undefined);
  if (entries.length < 2) return describeValue(entries[0]?.[1]);
  return entries.map(([key, part]) => `${key}: ${describeValue(part)}`).join("; ");
}

/** Collects the conflicts of one merge. The preferred side wins each of them. */
export class Merge {
  readonly conflicts: Conflict[] = [];
  readonly #preferred: Side;

  constructor(preferred: Side = "mine") {
    this.#preferred = preferred;
  }

  /** Merges a value that has no parts. */
  value<Value>(subject: string, versions: Versions<Value>, describe: (value: Value) => string = describeValue): Value {
    const { base, mine, theirs } = versions;
    if (isSameValue(mine, base) || isSameValue(mine, theirs)) return theirs;
    if (isSameValue(theirs, base)) return mine;
    this.conflicts.push({ subject, mine: describe(mine), theirs: describe(theirs) });
    return versions[this.#preferred];
  }

  /** Merges each group of keys as one value, and omits all other keys. `groups` has them by their subjects. */
  record<Value extends object>(
    { base, mine, theirs }: Versions<Value>,
    groups: Readonly<Record<string, readonly (keyof Value)[]>>,
    prefix = "",
  ): Value {
    const parts = Object.entries(groups).map(([subject, keys]) => {
      const pick = (value: Value): object =>
        Object.fromEntries(keys.flatMap((key) => (value[key] === undefined ? [] : [[key, value[key]]])));
      return this.value(prefix + subject, { base: pick(base), mine: pick(mine), theirs: pick(theirs) });
    });
    return Object.assign({}, ...parts);
  }
}
