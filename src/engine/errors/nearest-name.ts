/** Suggests corrections for misspelled names. */

/** Names up to this length are allowed one edit, because two edits turn `size` into `time`. */
const SHORT_NAME = 4;

/**
 * Returns the first candidate with the fewest edits from `name`, ignoring case. The limit is a third of the name's
 * length, but at least one edit for short names and two for others. Returns undefined if no candidate is that close.
 */
export function nearestName(name: string, candidates: readonly string[]): string | undefined {
  const allowed = Math.max(name.length > SHORT_NAME ? 2 : 1, Math.floor(name.length / 3));
  let best: string | undefined;
  let bestDistance = Math.min(allowed, name.length - 1) + 1;
  for (const candidate of candidates) {
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** Returns a suffix for an error message, or an empty string if nothing is close. */
export function suggestion(name: string, candidates: readonly string[]): string {
  const nearest = nearestName(name, candidates);
  return nearest === undefined ? "" : `; did you mean "${nearest}"?`;
}

/** Longer names are never close to a known one, and comparing them takes quadratic time. */
const MAX_COMPARED_LENGTH = 64;

/**
 * Returns the optimal string alignment distance, which counts insertions, deletions, substitutions and adjacent
 * transpositions. Returns infinity for very long names.
 */
export function editDistance(left: string, right: string): number {
  if (Math.max(left.length, right.length) > MAX_COMPARED_LENGTH) return Number.POSITIVE_INFINITY;
  let beforePrevious: number[] = [];
  let previous = Array.from({ length: right.length + 1 }, (_, column) => column);
  for (let row = 1; row <= left.length; row += 1) {
    const current = [row];
    for (let column = 1; column <= right.length; column += 1) {
      const same = left[row - 1] === right[column - 1];
      let cost = Math.min(
        (previous[column] ?? 0) + 1,
        (current[column - 1] ?? 0) + 1,
        (previous[column - 1] ?? 0) + (same ? 0 : 1),
      );
      const swapped = left[row - 1] === right[column - 2] && left[row - 2] === right[column - 1];
      if (row > 1 && column > 1 && swapped) cost = Math.min(cost, (beforePrevious[column - 2] ?? 0) + 1);
      current.push(cost);
    }
    beforePrevious = previous;
    previous = current;
  }
  return previous[right.length] ?? 0;
}
