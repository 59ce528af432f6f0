/** The current failures of a keeper's tasks. Each is logged once, and so is its end. */

import type { KeeperOptions } from "./keeper-options.js";

type Observer = Pick<KeeperOptions, "source" | "log" | "onStatus">;

export class Problems {
  readonly #observer: Observer;
  readonly #reasons = new Map<string, string>();

  constructor(observer: Observer) {
    this.#observer = observer;
  }

  get failures(): readonly { readonly task: string; readonly reason: string }[] {
    return Array.from(this.#reasons, ([task, reason]) => ({ task, reason }));
  }

  get(task: string): string | undefined {
    return this.#reasons.get(task);
  }

  has(task: string): boolean {
    return this.#reasons.has(task);
  }

  /** `reason` is undefined if the task has succeeded. */
  report(task: string, reason: string | undefined): void {
    const { log, source, onStatus } = this.#observer;
    const isKnown = this.#reasons.has(task);
    if (reason === undefined) this.#reasons.delete(task);
    else this.#reasons.set(task, reason);
    if (reason !== undefined && !isKnown) log.error({ source, task, reason }, "Keeping has failed; retrying");
    if (reason === undefined && isKnown) log.info({ source, task }, "Keeping has recovered");
    if (isKnown !== (reason !== undefined) || task === "upload") onStatus();
  }
}
