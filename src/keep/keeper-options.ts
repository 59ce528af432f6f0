/** The settings and ports of a keeper. */

import type { Log } from "../ports/log.js";
import type { GlobRule } from "./glob-rules.js";
import type { KeepSettings } from "./keep-settings.js";
import type { Limits } from "./retention.js";
import type { SegmentArchive } from "./segments/segment-archive.js";
import type { OwnerSettings } from "./segments/segment-format.js";
import type { SegmentStore } from "./stores/segment-store.js";
import type { Copier, CopierContext } from "./streams/copier.js";
import type { KeeperClock, SourceFiles, TextParser } from "./streams/keeper-ports.js";
import type { StreamContainers } from "./streams/stream-containers.js";

export interface KeeperOptions<Input extends Copier = Copier>
  extends Limits,
    Pick<KeepSettings, "delayMs" | "minFreeShare"> {
  readonly source: string;
  readonly globs?: readonly GlobRule[];
  /** What each rule may use below the disk's reserve, if it has less. The default is `DISK_BYTES`. */
  readonly minDiskQuotaBytes?: number;
  readonly node: string;
  readonly zone: string;
  readonly owner?: OwnerSettings;
  readonly clock: KeeperClock;
  readonly files: Pick<SourceFiles, "lastChangeMs" | "changedDirectories" | "watch" | "changes">;
  readonly containers?: StreamContainers;
  readonly parser: TextParser;
  openCopier(context: CopierContext): Input;
  newStreamId(): string;
  /** Whether a file has the output of this process. */
  readonly isOwnLog?: (path: string) => boolean;
  /** Nothing is copied until the saved positions are known, because the input can wait. */
  readonly awaitsPositions?: boolean;
  readonly archive: SegmentArchive;
  /** The archive's local store. */
  readonly local: SegmentStore;
  readonly log: Log;
  onStatus(): void;
}
