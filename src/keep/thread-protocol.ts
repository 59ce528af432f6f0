/** The messages between a node's main thread and its keepers, which run on the thread of the file table. */

import type { Log } from "../ports/log.js";
import type { SourceScope } from "../sources/files/confined-directory.js";
import type { JournalSelection } from "../sources/journal/journal-name.js";
import type { KeepRule, KeepSettings } from "./keep-settings.js";
import type { KeeperStatus } from "./keeper-status.js";

export interface KeptSource extends KeepRule {
  /** The rules for parts of it, in order. */
  readonly globs: readonly Required<KeepRule>[];
  readonly input: SourceScope | JournalSelection;
  /** The value of `--log-tz`. */
  readonly logZone: string | undefined;
}

/** Indexes into {@link ThreadStart.counters}. */
export const COUNTERS = {
  /** Counts the changes in whether a stream is read from its file or from segments. */
  changes: 0,
  /** Counts the changes that outdate a locator. */
  removals: 1,
} as const;

export interface ThreadStart extends Omit<KeepSettings, "rules"> {
  readonly node: string;
  readonly zone: string;
  readonly dataDir: string;
  /** The part of the cache that stored columns may take. */
  readonly maxColumnBytes: number;
  readonly sources: readonly KeptSource[];
  /** Shared with the main thread. */
  readonly counters: Int32Array;
}

export interface KeepingOperations {
  /** Called at most once for each thread. */
  startKeepers(start: ThreadStart): Promise<void>;
  /** Calls one of `KeeperOperations`. */
  callKeepers(call: { readonly operation: string; readonly request: unknown }): Promise<unknown>;
}

export type ThreadMessage =
  | { readonly kind: "status"; readonly statuses: readonly KeeperStatus[]; readonly columnBytes: number }
  | {
      readonly kind: "log";
      readonly level: keyof Log;
      readonly fields: Record<string, unknown>;
      readonly message: string;
    };

/** What the retention of absent nodes needs from membership. */
export interface RetentionDuty {
  /** The names of the members that are running. */
  readonly running: readonly string[];
  /** The sources for which this node is the first stand-in. */
  readonly sources: readonly string[];
}
