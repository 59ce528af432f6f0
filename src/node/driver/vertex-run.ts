/** One executor task for a vertex, and its callbacks. */

import type { VertexKey } from "../../base/ids.js";
import { messageOf } from "../../base/message-of.js";
import type { VertexFailure } from "../../cluster/reduction/reduction-events.js";
import type { SkippedRange } from "../../job/skipped.js";
import type { ByteRange } from "../../job/tree.js";
import type { Cancel } from "../../ports/clock.js";
import type { PartialHandle, ScanRange, ScanStop, TaskEvents } from "../../ports/executor.js";

export interface WorkEvents {
  onProgress(doneBytes: number): void;
  /** `stoppedAt` is set if a scan ended early. Its value then has the key of that place. */
  onDone(stoppedAt?: ScanStop): void;
  onFailed(failure: VertexFailure, detail: string): void;
}

export interface MergeEvents extends WorkEvents {
  /** These input values are no longer available. */
  onLost(keys: readonly VertexKey[]): void;
}

/** The events of a task that reads stored values. */
export interface BorrowEvents<Result> extends TaskEvents<Result> {
  /** One of the values is missing or damaged. */
  onLost(): void;
}

/** A scan whose partial goes to the caller, and is not cached. One of the `on` callbacks is called, unless it is canceled. */
export interface TransientScan {
  /** For each file, the only ranges in which a matching record can start, if they are known. */
  readonly ranges: readonly (readonly ByteRange[] | undefined)[];
  /** Whether it may use and extend time summaries. Unlike block filters, they are never compared with the file again. */
  readonly usesZones: boolean;
  /** Receives the ranges that are left after skipping. `oldBytes` is what time summaries have ruled out. It may be called twice. */
  admits(ranges: readonly ScanRange[], oldBytes: number): boolean;
  /** More bytes have been read. It is not one of the final callbacks. */
  onProgress(): void;
  onDone(partial: Uint8Array): void;
  /** The ranges were not admitted, or some must be skipped, which only a job can report. */
  onTooLarge(): void;
  onFailed(): void;
}

type Keep = (handle: PartialHandle, skipped: readonly SkippedRange[]) => void;

/** Reports its outcome at most once, and nothing after {@link end}. */
export class VertexRun {
  readonly #events: WorkEvents;
  readonly #keep: Keep;
  readonly #onEnd: () => void;
  isOver = false;
  /** Set if the run is for a {@link TransientScan}. */
  transient: TransientScan | undefined;
  /** Each releases a file that the run reads. */
  readonly leases: (() => void)[] = [];
  /** Cancels the executor task, once there is one. */
  cancel: Cancel = () => undefined;
  /** Set for the scan of a run. See `ScanStops.isDue`. */
  stopFlag: Int32Array | undefined;

  constructor(events: WorkEvents, keep: Keep, onEnd: () => void) {
    this.#events = events;
    this.#keep = keep;
    this.#onEnd = onEnd;
  }

  progress(doneBytes: number): void {
    if (!this.isOver) this.#events.onProgress(doneBytes);
  }

  done(handle: PartialHandle, skipped: readonly SkippedRange[]): void {
    if (!this.end()) return;
    try {
      this.#keep(handle, skipped);
    } catch (error) {
      // The store had no space for the file, and reading it into memory failed too.
      this.#events.onFailed("failed", messageOf(error));
      return;
    }
    this.#events.onDone(handle.stoppedAt);
  }

  fail(failure: VertexFailure, detail: string): void {
    if (this.end()) this.#events.onFailed(failure, detail);
  }

  /** Returns false if the run had already ended. */
  end(): boolean {
    const isFirst = !this.isOver;
    this.isOver = true;
    for (const release of this.leases.splice(0)) release();
    if (isFirst) this.#onEnd();
    return isFirst;
  }
}

/** Returns the kind of failure for an error of the executor. */
export const failureOfError = ({ name }: Error): VertexFailure => (name === "CodeError" ? "code-failed" : "failed");
