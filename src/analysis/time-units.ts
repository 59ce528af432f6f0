/** The units in which analyses measure time. */

import type { Value } from "../job/result.js";

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** Converts a timestamp in a result to Unix milliseconds. */
export const msOf = (micros: Value | undefined): number => Math.floor(Number(micros) / 1000);
