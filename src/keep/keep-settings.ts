/** What a node keeps, and where. */

import { join } from "node:path";
import { parseByteSize } from "../base/byte-size.js";
import { durationMs } from "../base/duration.js";
import type { ServerEncryption } from "../sources/objects/put-object.js";

/** One value of `--keep`. */
export interface KeepRule {
  readonly source: string;
  /** Absent for the rule of the source itself, which covers the logs that no glob matches. */
  readonly glob?: string;
  /** 0 for `off`. */
  readonly ageMs: number;
  /** The limit for this node's segments. Undefined for none. */
  readonly maxBytes: number | undefined;
}

export interface KeepSettings {
  readonly rules: readonly KeepRule[];
  /** An absolute path, an `s3://` URL or {@link CLUSTER_DESTINATION}. Undefined keeps the segments in the data directory. */
  readonly destination: string | undefined;
  /** The server of `ClusterStore`, on a running restricted node. */
  readonly clusterUrl?: string | undefined;
  /** The sources that restricted pods may keep at the destination. */
  readonly podSources?: readonly string[] | undefined;
  /** Requested with each upload to a bucket. */
  readonly encryption?: ServerEncryption;
  /** New lines are committed at least this often. */
  readonly delayMs: number;
  /** Keeping pauses while less of a disk is free, from 0 to 1. Undefined for the defaults in disk-reserve.ts. */
  readonly minFreeShare: number | undefined;
}

/** On a restricted node, this value of `--keep-in` selects that of its gateways. */
export const CLUSTER_DESTINATION = "cluster";

export const DEFAULT_DELAY_MS = 10_000;
/** What a rule may use below the disk's reserve, and the most that awaits its upload. */
export const DISK_BYTES = 2 * 2 ** 30;
const MIN_BYTES = 2 ** 20;
const MIN_AGE_MS = 1_000;

/** Has the segments, or with `--keep-in` those that are not yet merged or uploaded. */
export const keptDirectory = (dataDir: string): string => join(dataDir, "kept");
/** Has copies of the footers at the destination. */
export const footersDirectory = (dataDir: string): string => join(dataDir, "kept-footers");

export const KEEP_RULE_HINT =
  "expected NAME=AGE or NAME=AGE:SIZE, such as web=30d or web=90d:200GiB, with a size of 1MiB or more; for part of a source, NAME:GLOB=AGE[:SIZE] or NAME:GLOB=off";

/** Parses `NAME[:GLOB]=AGE[:SIZE]` or `NAME:GLOB=off`. A glob may contain `=` and `:`. Returns undefined if it is invalid. */
export function parseKeepRule(text: string): KeepRule | undefined {
  const [, source = "", glob, age = "", size] = /^([^=:]+)(?::(.+))?=([^=:]+)(?::([^=]*))?$/.exec(text.trim()) ?? [];
  const logs = { source: source.trim(), ...(glob !== undefined && { glob: glob.trim() }) };
  if (glob !== undefined && age.trim() === "off" && size === undefined)
    return { ...logs, ageMs: 0, maxBytes: undefined };
  const ageMs = durationMs(age.trim().toLowerCase()) ?? 0;
  const maxBytes = size === undefined ? undefined : (parseByteSize(size) ?? 0);
  // `3M` may mean months, and three minutes would delete nearly everything.
  if (ageMs < MIN_AGE_MS || age.trim().endsWith("M") || (maxBytes ?? MIN_BYTES) < MIN_BYTES) return undefined;
  return { ...logs, ageMs, maxBytes };
}
