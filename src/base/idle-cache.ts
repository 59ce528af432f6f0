/** A {@link Cache} that also drops what has not been used for a while, so that an idle process holds nothing. */

import { Cache, type CacheOptions } from "./cache.js";

interface Timers {
  nowMs(): number;
  setTimer(delayMs: number, fire: () => void): unknown;
}

export class IdleCache<Value> {
  readonly #clock: Timers;
  readonly #idleMs: number;
  readonly #entries: Cache<string, { readonly value: Value; usedMs: number }>;
  #isSweepDue = false;

  /** A value is dropped between `idleMs` and one and a half times as long after its last use. */
  constructor(
    clock: Timers,
    { idleMs, bytesOf, ...options }: CacheOptions<string, Value> & { readonly idleMs: number },
  ) {
    this.#clock = clock;
    this.#idleMs = idleMs;
    this.#entries = new Cache({ ...options, bytesOf: ({ value }, key) => key.length + bytesOf(value, key) });
  }

  get(key: string): Value | undefined {
    const entry = this.#entries.get(key);
    if (entry !== undefined) entry.usedMs = this.#clock.nowMs();
    return entry?.value;
  }

  set(key: string, value: Value): void {
    this.#entries.set(key, { value, usedMs: this.#clock.nowMs() });
    this.#scheduleSweep();
  }

  #scheduleSweep(): void {
    if (this.#isSweepDue || this.#entries.size === 0) return;
    this.#isSweepDue = true;
    this.#clock.setTimer(this.#idleMs / 2, () => {
      this.#isSweepDue = false;
      for (const [key, { usedMs }] of this.#entries)
        if (this.#clock.nowMs() - usedMs >= this.#idleMs) this.#entries.delete(key);
      this.#scheduleSweep();
    });
  }
}
