/** Chooses among the date layouts that fit the lines or the values of a sample. */

import { DAY_MS } from "../../../base/time-units.js";

export interface Candidate {
  readonly layout: string;
  /** For each line that has a time: its offset in the line, and its value. */
  readonly found: readonly { readonly start: number; readonly micros: bigint }[];
}

/** `texts` are some of the lines or values. Returns undefined if there is no candidate, or no evidence of the order. */
export function chooseLayout(
  candidates: readonly Candidate[],
  texts: readonly string[],
  referenceMs: number,
): Candidate | undefined {
  // Without `%p`, a layout would also match afternoon times, and read them as morning times.
  const [best, ...others] = candidates.toSorted(
    (left, right) =>
      Number(right.layout.includes("%p")) - Number(left.layout.includes("%p")) ||
      right.found.length - left.found.length,
  );
  const isAmerican = texts.some((text) => /[^A-Z][AP]M\b/.test(text));
  return best && disambiguate(best, others, referenceMs, isAmerican);
}

/**
 * `03/02/2026` is ambiguous if no sampled day is above 12. Uppercase AM or PM then implies the US order. Otherwise the file's
 * modification time must single out one order, except that `26-03-02` starts with the year, and `02/03/2026, 15:00:00` with the day,
 * as in JavaScript's locales with a 24-hour clock. A guess gets a note; see doubts.ts.
 */
function disambiguate(
  best: Candidate,
  others: readonly Candidate[],
  referenceMs: number,
  isAmerican: boolean,
): Candidate | undefined {
  const shapeOf = ({ layout }: Candidate): string => layout.replace(/%[dmy]/g, "%n");
  const rivals = others.filter(
    (other) =>
      shapeOf(other) === shapeOf(best) &&
      other.found.length === best.found.length &&
      other.found.some(({ micros }, index) => micros !== best.found[index]?.micros),
  );
  if (rivals.length === 0) return best;
  const ageMs = ({ found }: Candidate): number => referenceMs - Number((found.at(-1)?.micros ?? 0n) / 1000n);
  const past = [best, ...rivals].filter((candidate) => ageMs(candidate) > -2 * DAY_MS);
  const recent = past.filter((candidate) => ageMs(candidate) < 2 * DAY_MS);
  if (recent.length === 1) return recent[0];
  if (isAmerican && best.layout.includes("%p")) return best;
  return past.length === 1 ? past[0] : past.find(({ layout }) => /^(?:%y-|%d\/%m\/%Y, )/.test(layout));
}
