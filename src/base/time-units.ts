/** Units of time, and the conversions between the milliseconds of code and the microseconds of results. */

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

export const MONTH_ABBREVIATIONS: readonly string[] = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ");

/** Converts a timestamp in a result, which is in Unix microseconds, to Unix milliseconds. */
export const msOf = (micros: unknown): number => Math.floor(Number(micros) / 1000);
