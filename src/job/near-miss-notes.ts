/** The notes on near misses: records that a filter rejected, although the user may have meant them. */

import { type Note, type NoteCode, noteOf } from "./note.js";

/** `unparsed`: the record has no fields. `no-level`: it has no level. See engine/operators/near-miss-rules.ts. */
export const NEAR_MISS_CAUSES = ["unparsed", "no-level"] as const;
export type NearMissCause = (typeof NEAR_MISS_CAUSES)[number];

export const isNearMiss = (cause: string): cause is NearMissCause => NEAR_MISS_CAUSES.some((one) => one === cause);

/** The values in a note. `column` and `example` are printable. */
interface NearMisses {
  readonly count: number;
  readonly column: string;
  readonly example: string;
}

const SEARCH_FOR_WORD = "search for a word to include them";

const WORDING: Readonly<Record<NearMissCause, readonly [NoteCode, (found: NearMisses) => string]>> = {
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
};

export function nearMissNote(cause: NearMissCause, found: NearMisses): Note {
  const [code, textOf] = WORDING[cause];
  return noteOf(code, textOf(found), [], { nearMisses: `${found.count}` });
}

/** Returns the number of records that a note on near misses counts, or undefined for any other note. */
export const nearMissesOf = ({ parameters }: Note): number | undefined =>
  parameters.nearMisses === undefined ? undefined : Number(parameters.nearMisses);
