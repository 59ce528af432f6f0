/** What a keeper needs from the input that it copies. Calls do not overlap. */

import type { Gap } from "../../job/gaps.js";
import type { KeeperState } from "../segments/segment-format.js";
import type { TemporaryCopy } from "../temporary-copies.js";
import type { KeeperClock } from "./keeper-ports.js";
import type { StreamCopy } from "./stream-copy.js";
import type { StreamTable } from "./stream-table.js";

export interface CopierContext {
  readonly table: StreamTable;
  readonly clock: KeeperClock;
  readonly state: KeeperState;
  /** Returns the Unix time before which text is too old to keep, by the rule of this log or of the source. */
  horizonMs(log?: string): number;
  /** Whether there is room for the text that predates keeping, and is costly to read. */
  importsOldText(log: string): boolean;
  /** Whether a rule says not to copy this log. */
  isOff(log: string): boolean;
  /** Returns the glob of a log's rule, or undefined for the rule of the source. */
  globOf(log: string): string | undefined;
  onProblem(message: string): void;
  /** Lines of a log that is off, or that `hasForgotten` records, were stored under a `temporary` path. */
  onTemporaryCopy(copy: TemporaryCopy): void;
}

export interface Round {
  /** Returns false once the round must end. */
  hasRoom(): boolean;
  /** While keeping is paused, nothing is copied, and no removed file stays open. */
  readonly isPaused: boolean;
  /** A query waits, so imports are postponed. */
  readonly isUrgent: boolean;
}

/** Text that a keeper will still copy. */
export interface UncopiedText {
  /** A file as queries name it, or a directory of files: `later/`, or an empty string for the top level. */
  readonly path: string;
  readonly offset: number;
}

export interface Copier {
  /** What remains after a round that was paused, has failed or has run out of time. */
  readonly uncopied: readonly UncopiedText[];
  /** The positions from which to resume. */
  readonly saved: Omit<KeeperState, "sinceMs" | "retention" | "retained" | "retainedByGlob">;
  /** For a journal, the position from which it started, in Unix microseconds. */
  readonly startMicros?: number;
  readonly streamsInUse: ReadonlySet<StreamCopy>;
  /** The gaps that will be recorded in a moment, unless their text turns up. */
  readonly likelyGaps: readonly Gap[];
  /** Looks for changes. Returns whether there were any. A quick poll finds only the text that could be lost before the next commit. */
  poll(isQuick?: boolean): Promise<boolean>;
  /** Returns the Unix time before which everything has been read, if all that the last poll found has been. */
  copy(round: Round): Promise<number | undefined>;
  /** Brings the entries of the streams up to date. Never rejects. */
  prepareCommit?(): Promise<void>;
  /** Called when segments have turned up that the copier did not resume from. */
  reconcile(): void;
  close(): void;
}
