/**
 * Limits the chunks that have been read from files for one peer and not yet written to its connection. A stream alone
 * would buffer 16 chunks for each of any number of pulls.
 *
 * A slot is held only while its chunk waits for the network, never while a vertex is computed, so there is no deadlock.
 * Every peer has its own window, so a frozen peer delays no other.
 */

import { getOrCreate } from "../../../../base/get-or-create.js";

/** Enough to keep the connection busy while the next chunk is read. */
export const WINDOW_CHUNKS = 4;

/** Sends one chunk. It must call `release` once the chunk is written or abandoned. Further calls have no effect. */
type Send = (release: () => void) => void;

export class SendWindows {
  /** Only peers with chunks in flight have an entry. */
  readonly #windows = new Map<string, { inFlight: number; readonly waiting: Send[] }>();

  /** Calls `send` once the peer's window has a free slot, in FIFO order. */
  enqueue(peer: string, send: Send): void {
    const window = getOrCreate(this.#windows, peer, () => ({ inFlight: 0, waiting: [] }));
    if (window.inFlight >= WINDOW_CHUNKS) {
      window.waiting.push(send);
      return;
    }
    window.inFlight += 1;
    const run = (next: Send | undefined): void => {
      if (next === undefined) {
        window.inFlight -= 1;
        if (window.inFlight === 0) this.#windows.delete(peer);
        return;
      }
      let isReleased = false;
      next(() => {
        // Deferred, so that thousands of canceled pulls do not recurse.
        if (!isReleased) queueMicrotask(() => run(window.waiting.shift()));
        isReleased = true;
      });
    };
    run(send);
  }
}
