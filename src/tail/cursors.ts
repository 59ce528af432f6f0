/** The positions of a tail in all of its feeds. The client keeps them, and so does the node that serves the client. */

import { getOrCreate } from "../base/get-or-create.js";
import type { FeedBatch, FeedCursor, FilePosition } from "../generated/logmr/v1/tail.js";

export class Cursors {
  /** Positions by feed, then by ID. */
  readonly #feeds = new Map<string, Map<number, FilePosition>>();

  apply({ feed, positions, removed = [] }: FeedCursor & Partial<Pick<FeedBatch, "removed">>): void {
    const known = getOrCreate(this.#feeds, feed, () => new Map());
    for (const position of positions) known.set(position.id, position);
    for (const id of removed) known.delete(id);
  }

  /** Returns undefined if the feed has never been read. */
  of(feed: string): FeedCursor | undefined {
    const known = this.#feeds.get(feed);
    return known && { feed, positions: [...known.values()] };
  }

  get all(): readonly FeedCursor[] {
    return [...this.#feeds.keys()].flatMap((feed) => this.of(feed) ?? []);
  }
}
