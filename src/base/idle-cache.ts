/** A {@link Cache} that also drops what has not been used for a while, so that an idle process holds nothing. */

import { Cache, type CacheOptions } from "./cache.js";

interface Timers {
  nowMs(): number;
  setTimer(delayMs: number, fire: () => void): unknown;
}

interface IdleOptions<Value> extends Omit<CacheOptions<string, Value>, "onEvicted"> {
  readonly idleMs: number;
  /** Also receives the time since the value's last use. */
  readonly onEvicted?: (key: string, value: Value, idleMs: number) => void;
}

export class IdleCache<Value> {
  readonly #clock: Timers;
  readonly #idleMs: number;
  readonly #entries: Cache<string, { readonly value: Value; usedMs: number }>;
  #isSweepDue = false;

  /** A value is dropped between `idleMs` and one and a half times as long after its last use. */
  constructor(clock: Timers, { idleMs, bytesOf, onEvicted, ...options }: IdleOptions<Value>) {
    this.#clock = clock;
    this.#idleMs = idleMs;
    this.#entries = new Cache({
      ...options,
      bytesOf: ({ value }, key) => key.length + bytesOf(value, key),
      onEvicted: (key, { value, usedMs }) => onEvicted?.(key, value, clock.nowMs() - usedMs),
    });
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

  usedWithin(ageMs: number): readonly (readonly [key: string, value: Value])[] {
    const sinceMs = this.#clock.nowMs() - ageMs;
    return [...this.#entries].filter(([, { usedMs }]) => usedMs >= sinceMs).map(([key, { value }]) => [key, value]);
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
