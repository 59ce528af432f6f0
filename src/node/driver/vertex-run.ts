/** One piece of work for a vertex, and what is told of it. */

import type { VertexKey } from "../../base/ids.js";
import type { VertexFailure } from "../../cluster/reduction/reduction-events.js";
import type { AnswerTable } from "../../job/result.js";
import type { SkippedRange } from "../../job/skipped.js";
import type { Cancel } from "../../ports/clock.js";
import type { PartialHandle, TaskEvents } from "../../ports/executor.js";

export interface WorkEvents {
  onProgress(doneBytes: number): void;
  onDone(): void;
  onFailed(failure: VertexFailure, detail: string): void;
}

export interface MergeEvents extends WorkEvents {
  /** Values that were to be merged, and are no longer there. */
  onLost(keys: readonly VertexKey[]): void;
}

export interface FinishEvents extends TaskEvents<AnswerTable> {
  /** The value is no longer there. */
  onLost(): void;
}

export interface CutEvents extends TaskEvents<Uint8Array> {
  /** A value that was to be cut is no longer there. */
  onLost(): void;
}

type Keep = (handle: PartialHandle, skipped: readonly SkippedRange[]) => void;

/** It tells its end once, and nothing after {@link end}. */
export class VertexRun {
  readonly #events: WorkEvents;
  readonly #keep: Keep;
  readonly #onEnd: () => void;
  isOver = false;
  /** Stops the work at the map pool, once there is some. */
  cancel: Cancel = () => undefined;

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
      // There was no room for its file, which does not read either.
      this.#events.onFailed("failed", error instanceof Error ? error.message : String(error));
      return;
    }
    this.#events.onDone();
  }

  fail(failure: VertexFailure, detail: string): void {
    if (this.end()) this.#events.onFailed(failure, detail);
  }

  /** False if it was over before. */
  end(): boolean {
    const isFirst = !this.isOver;
    this.isOver = true;
    if (isFirst) this.#onEnd();
    return isFirst;
  }
}
