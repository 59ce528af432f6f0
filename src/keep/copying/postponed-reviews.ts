/** The comparisons that lacked a frame, as during a bucket outage. Frames are probed in the background, so copying never waits. */

import type { CopierContext } from "../streams/copier.js";
import { type StreamCopy, textOf } from "../streams/stream-copy.js";
import type { Unread } from "./stream-matcher.js";

/** The pause between two probes is this share of the time since the comparison, because a frame may be damaged for good. */
const BACKOFF = { share: 0.1, maxMs: 60_000 };

/** Times are monotonic. */
interface Postponed<Review> {
  readonly review: Review;
  /** The streams that have an unreadable frame. */
  readonly unread: readonly Unread[];
  readonly sinceMs: number;
  /** Infinity during a probe. */
  probeAtMs: number;
  /** Whether one of the frames can be read now, or has expired. */
  isReady: boolean;
}

export class PostponedReviews<Review> {
  readonly waiting = new Map<StreamCopy, Postponed<Review>>();
  readonly #context: CopierContext;

  constructor(context: CopierContext) {
    this.#context = context;
  }

  /** Does nothing if every frame was read. */
  add(copy: StreamCopy, review: Review, compared: readonly Unread[]): void {
    const unread = compared.filter(({ unreadableAt }) => unreadableAt !== undefined);
    const sinceMs = this.#context.clock.nowMs();
    if (unread.length > 0) this.waiting.set(copy, { review, unread, sinceMs, probeAtMs: sinceMs, isReady: false });
  }

  /** Starts the probes that are due. */
  probe(): void {
    for (const one of this.waiting.values())
      if (!one.isReady && one.probeAtMs <= this.#context.clock.nowMs()) void this.#probe(one);
  }

  async #probe(one: Postponed<Review>): Promise<void> {
    const { table, clock } = this.#context;
    one.probeAtMs = Number.POSITIVE_INFINITY;
    // Merging replaces frames, so they are looked up each time.
    const frames = one.unread.map(({ stream, unreadableAt = 0 }) =>
      table
        .find(stream.id)
        ?.sealedFrames()
        .find(({ offset, bytes }) => offset + bytes > unreadableAt),
    );
    for (const frame of frames) one.isReady ||= frame === undefined || (await textOf(frame).then(Boolean, () => false));
    one.probeAtMs = clock.nowMs() + Math.min(BACKOFF.maxMs, BACKOFF.share * (clock.nowMs() - one.sinceMs));
  }
}
