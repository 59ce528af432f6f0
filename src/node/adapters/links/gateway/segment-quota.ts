/** Limits the number of segments in the directory of a restricted node, because full nodes list it whole. */

import { BoundedMap } from "../../../../base/bounded-map.js";
import type { SegmentStore } from "../../../../keep/stores/segment-store.js";
import { monotonicMs } from "../../../../runtime/clock.js";

/** That is over ten years of hourly segments, or 3 TiB of full ones. */
export const MAX_SEGMENTS = 100_000;
/** Other gateways store segments too, so a count is trusted only for this many uploads. */
const UPLOADS_PER_COUNT = 1_000;
const RECOUNT_WHEN_FULL_MS = 60_000;
const MAX_DIRECTORIES = 16_384;

export class SegmentQuota {
  /** By location. `recountAtMs` is on the monotonic clock. */
  readonly #rooms = new BoundedMap<string, { uploads: number; readonly recountAtMs: number }>(MAX_DIRECTORIES);

  /** Counts one upload. Throws if the directory is full, or cannot be listed. Calls for one directory must take turns. */
  async take(store: Pick<SegmentStore, "location" | "list">): Promise<void> {
    let room = this.#rooms.get(store.location);
    if (room === undefined || (room.uploads <= 0 && monotonicMs() >= room.recountAtMs)) {
      const free = MAX_SEGMENTS - (await store.list()).length;
      const pauseMs = free > UPLOADS_PER_COUNT ? 0 : RECOUNT_WHEN_FULL_MS;
      room = { uploads: Math.min(free, UPLOADS_PER_COUNT), recountAtMs: monotonicMs() + pauseMs };
      this.#rooms.set(store.location, room);
    }
    if (room.uploads <= 0)
      throw new Error(`a restricted node may store ${MAX_SEGMENTS} segments per source; lower its --keep`);
    room.uploads -= 1;
  }
}
