/**
 * The persisted retention state: the age of each finished job, and tombstones of expired jobs. It keeps a restart from
 * resetting the retention period.
 */

import type { JobId } from "../../base/ids.js";
import { decodeFields, encodeJson } from "../../base/json-bytes.js";

/** Key in the store. */
export const RETENTION_STATE_KEY = "jobs";

export interface RetentionState {
  /** How long each finished job has been retained, in milliseconds of uptime. */
  readonly ages: ReadonlyMap<JobId, number>;
  /** Manifest digests of expired jobs, oldest first. */
  readonly tombstones: ReadonlyMap<JobId, string>;
}

export const encodeRetentionState = ({ ages, tombstones }: RetentionState): Uint8Array =>
  encodeJson({ ages: [...ages], tombstones: [...tombstones] });

/** Skips malformed entries, which another version may have written. */
export function decodeRetentionState(bytes: Uint8Array): RetentionState {
  const { ages, tombstones } = decodeFields(bytes);
  return {
    ages: new Map(pairsOf(ages, (age): age is number => typeof age === "number" && age >= 0)),
    tombstones: new Map(pairsOf(tombstones, (digest): digest is string => typeof digest === "string")),
  };
}

function pairsOf<Value>(list: unknown, isValue: (value: unknown) => value is Value): readonly [JobId, Value][] {
  if (!Array.isArray(list)) return [];
  return list.flatMap((pair: unknown) => {
    if (!Array.isArray(pair) || typeof pair[0] !== "string" || !isValue(pair[1])) return [];
    return [[pair[0] as JobId, pair[1]]];
  });
}
