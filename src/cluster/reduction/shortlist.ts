/**
 * The few groups that can be in the answer, told from the leaders of all partials. What a partial has of a group that is none of
 * its leaders is no more than what the last of these has. So it is known how much any group has at most, and how much the last
 * row of the answer has at least. After Cao, Wang: Efficient top-k query calculation in distributed networks (2004).
 */

import {
  type FinishedVertex,
  type HashPart,
  LEADER_BITS,
  type LeadingOrder,
  MAX_PART_BITS,
} from "../../job/hash-part.js";

/** To read as many small pieces of each partial takes as long as to read it whole. */
const MAX_PREFIXES = 48;

/** Sums of doubles are that exact, and far better. */
const EXACTNESS = 1e-9;

/** Groups that have all of the answer among them. */
export interface Shortlist extends Required<Pick<HashPart, "only" | "least">> {
  /** Partials that merged have all rows of the answer. Undefined if some of its groups are not among the rows that came. */
  readonly partials: readonly Uint8Array[] | undefined;
}

/** Undefined where the leaders do not tell, or not of this aggregate. */
export function shortlistOf(finished: readonly FinishedVertex[], { by, rows }: LeadingOrder): Shortlist | undefined {
  /** What a group has that leads nowhere. */
  let mostUnnamed = 0;
  const known = new Map<number, { least: number; most: number }>();
  for (const { leaders, groups } of finished) {
    if (leaders?.by !== by) return undefined;
    const { groups: named, values } = leaders;
    const unnamed = groups > named.length ? Math.max(0, values.at(-1) ?? 0) : 0;
    mostUnnamed += unnamed;
    for (const [index, group] of named.entries()) {
      const value = values[index] ?? 0;
      const sum = known.get(group) ?? { least: 0, most: 0 };
      sum.least += value;
      sum.most += value - unnamed;
      known.set(group, sum);
    }
  }
  const sums = [...known.values()].map((sum) => sum.least).sort((left, right) => right - left);
  const least = (sums[rows - 1] ?? 0) * (1 - EXACTNESS);
  if (least <= mostUnnamed) return undefined;
  // The counts come with the groups of the first prefix.
  const only = new Set([0]);
  const few = new Set<number>();
  for (const [group, { most }] of known) {
    if (most + mostUnnamed < least) continue;
    few.add(group);
    only.add(Math.floor(group / 2 ** (LEADER_BITS - MAX_PART_BITS)));
  }
  return only.size > MAX_PREFIXES ? undefined : { only: [...only], least, partials: partialsWith(few, finished) };
}

/**
 * The rows that came with all partials, if they have each of these groups in every partial. They have parts of other groups too.
 * Those are no harm: nothing of a group is negative, so that a part of one is less than the answer's groups have.
 */
function partialsWith(
  few: ReadonlySet<number>,
  finished: readonly FinishedVertex[],
): readonly Uint8Array[] | undefined {
  const partials: Uint8Array[] = [];
  for (const { leaders, groups: count } of finished) {
    const { rows, groups = [], values = [] } = leaders ?? {};
    const isNegative = (values.at(-1) ?? 0) < 0;
    // Groups of one partial that these bits of their hashes do not tell apart.
    const hasTwins = new Set(groups).size < groups.length;
    if (rows === undefined || isNegative || hasTwins) return undefined;
    const sent = new Set(groups.slice(0, rows.count));
    if (count > rows.count && [...few].some((group) => !sent.has(group))) return undefined;
    partials.push(rows.partial);
  }
  return partials;
}
