import { sqlString } from "../../base/sql-text.js";

/**
 * Returns an ILIKE test for an ASCII pattern that folds case as grep does. A plain ILIKE also matches `İ` for `i` and the Kelvin
 * sign for `k`, so prefilters and indexes could not use those two letters.
 */
export const asciiLike = (text: string, pattern: string): string =>
  `${text} ILIKE ${sqlString(pattern)}${/[ik]/i.test(pattern) ? ' COLLATE "C"' : ""}`;
