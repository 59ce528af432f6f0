/**
 * Runs searches of a cluster in the server's own process. They mostly wait for the nodes, so a surge of them needs no further process.
 * One that turns out to have a large result starts over in a worker, where it cannot block or crash the others.
 */

import { actAs } from "../client/remote/acting.js";
import { SharedConnections } from "../client/remote/shared-connections.js";
import { isPlainSearch } from "./plain-search.js";
import { RequestSlots } from "./request-slots.js";
import type { Reply, Route } from "./route.js";
import type { Assignment } from "./worker-messages.js";

const LIMITS = { slots: 32, burstMs: 3_000 };
/** Decoding and formatting this much takes a few tens of milliseconds. */
const MAX_RECEIVED_BYTES = 4 * 2 ** 20;
/** A longer request may be slow to compile. */
const MAX_BODY_CHARACTERS = 4_096;

export class LightRequests {
  readonly #slots = new RequestSlots(LIMITS);
  readonly #connections = new SharedConnections();
  readonly #running = new Map<AbortController, Promise<void>>();

  static accepts(route: Route, { json, scope }: Assignment): boolean {
    return (
      scope.cluster !== undefined &&
      JSON.stringify(json).length <= MAX_BODY_CHARACTERS &&
      route.isLight?.(Object(json)) === true &&
      isPlainSearch(Object(json).text)
    );
  }

  /** Returns `too-large` if the request must start over. It has then written nothing but progress. Throws what the route throws. */
  async run(route: Route, { json, scope }: Assignment, reply: Reply, left: AbortSignal): Promise<"done" | "too-large"> {
    const own = new AbortController();
    const leave = (): void => own.abort(left.reason);
    let [receivedBytes, hasWritten, isTooLarge] = [0, false, false];
    const onReceived = (bytes: number): void => {
      receivedBytes += bytes;
      isTooLarge ||= receivedBytes > MAX_RECEIVED_BYTES && !hasWritten;
      if (isTooLarge) own.abort();
    };
    const watched: Reply = {
      start: (...given) => (isTooLarge ? undefined : reply.start(...given)),
      async write(text, isProgress) {
        if (own.signal.aborted) return;
        hasWritten ||= isProgress !== true;
        await reply.write(text);
      },
    };
    const caller = {
      signal: own.signal,
      omitsLateNodes: route.omitsLateNodes,
      isInSurge: () => this.#slots.isInSurge,
      onReceived,
      connections: this.#connections,
      isAdmitted: false,
    };
    const handle = (): Promise<void> =>
      actAs(scope.person ?? "self", () => route.handle(json, { ...scope, caller }, watched));
    left.throwIfAborted();
    left.addEventListener("abort", leave);
    const running = this.#slots.run(scope, false, own.signal, handle);
    this.#running.set(own, running);
    try {
      await running;
      // Its last writes were dropped.
      own.signal.throwIfAborted();
    } catch (error) {
      if (!isTooLarge) throw error;
    } finally {
      left.removeEventListener("abort", leave);
      this.#running.delete(own);
      // A failure may have left queries running.
      own.abort();
    }
    return isTooLarge ? "too-large" : "done";
  }

  /** Cancels all requests. Resolves when their jobs are canceled. */
  async close(): Promise<void> {
    for (const controller of this.#running.keys()) controller.abort();
    await Promise.allSettled(this.#running.values());
  }
}
