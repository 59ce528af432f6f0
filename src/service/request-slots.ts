/** Admits the requests of a console or an MCP server by the rule of the nodes. */

import { Admission } from "../runtime/admission/admission.js";
import { processClock } from "../runtime/clock.js";
import { busyError } from "./failure.js";
import type { Scope } from "./scope.js";

const MAX_WAITING = 200;
/** This leaves slots for other people, and is the default limit of the nodes on the queries of one user. */
const SLOTS_PER_USER = 16;

export class RequestSlots {
  readonly #admission: Admission;
  readonly #burstMs: number;

  /** `burstMs` is the time over which a burst of requests arrives. */
  constructor({ slots, burstMs }: Readonly<Record<"slots" | "burstMs", number>>) {
    this.#admission = new Admission(processClock, {
      slots,
      slotsPerUser: SLOTS_PER_USER,
      maxWaiting: MAX_WAITING,
      // A request may run for minutes, so those of a burst wait for as long as their clients do.
      maxWaitMs: Number.POSITIVE_INFINITY,
    });
    this.#burstMs = burstMs;
  }

  get isInSurge(): boolean {
    return this.#admission.isStanding;
  }

  /**
   * Runs `work` in a slot. Throws an `HttpError` with the code `busy` if it is refused, and the reason of `signal` if that is aborted
   * while it waits.
   */
  async run({ person }: Scope, isAdmitted: boolean, signal: AbortSignal, work: () => Promise<void>): Promise<void> {
    signal.throwIfAborted();
    let [leave, onAbort] = [(): void => undefined, (): void => undefined];
    try {
      await new Promise<void>((onAdmitted, reject) => {
        onAbort = () => reject(signal.reason);
        signal.addEventListener("abort", onAbort);
        const onRefused = (): void => reject(busyError("the console has too many requests"));
        const [priority, user] = [isAdmitted ? "follow-up" : "new", person?.certificate ?? ""] as const;
        this.#admission.enter({ priority, user, burstMs: this.#burstMs, onAdmitted, onRefused }, (cancel) => {
          leave = cancel;
        });
      });
      await work();
    } finally {
      signal.removeEventListener("abort", onAbort);
      leave();
    }
  }
}
