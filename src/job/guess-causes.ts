/**
 * The rows that call the reading of their log into question. The rules are in engine/operators/guess-rules.ts.
 *
 * - `timeless`, `levelless`: the row has no time, or no level.
 * - `foreign`: it is a crash or a record of another format. The `column` of its count is the name of the log's format.
 */
export const GUESS_CAUSES = ["timeless", "levelless", "foreign"] as const;
export type GuessCause = (typeof GUESS_CAUSES)[number];

export const isGuessCause = (cause: string): cause is GuessCause => GUESS_CAUSES.some((one) => one === cause);
